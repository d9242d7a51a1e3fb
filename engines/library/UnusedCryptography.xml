<!--
  A handshake uses only P-256 and X25519: see Handshake.cs in Egregore.WebRtc. These methods of BouncyCastle are never
  called, but the compiler would keep them, and all the algorithms that they choose from. It makes them throw instead.
  The format: https://github.com/dotnet/runtime/blob/main/docs/tools/illink/data-formats.md#substitution-format
-->
<linker>
  <assembly fullname="BouncyCastle.Cryptography">
    <type fullname="Org.BouncyCastle.Tls.Crypto.Impl.BC.BcTlsRawKeyCertificate">
      <method
        signature="Org.BouncyCastle.Crypto.AsymmetricKeyParameter GetPublicKey()"
        body="remove"
      />
      <method
        signature="Org.BouncyCastle.Tls.Crypto.Tls13Verifier CreateVerifier(System.Int32)"
        body="remove"
      />
    </type>
    <type fullname="Org.BouncyCastle.Tls.Crypto.Impl.BC.BcTlsCrypto">
      <method
        signature="Org.BouncyCastle.Tls.Crypto.TlsKemDomain CreateKemDomain(Org.BouncyCastle.Tls.Crypto.TlsKemConfig)"
        body="remove"
      />
    </type>
    <!-- All curves but SecP256R1. The compiler takes no wildcards here. -->
    <type fullname="Org.BouncyCastle.Crypto.EC.CustomNamedCurves/SM2P256V1Holder">
      <method signature="Org.BouncyCastle.Math.EC.ECCurve CreateCurve()" body="remove" />
    </type>
    <type fullname="Org.BouncyCastle.Crypto.EC.CustomNamedCurves/SecP128R1Holder">
      <method signature="Org.BouncyCastle.Math.EC.ECCurve CreateCurve()" body="remove" />
    </type>
    <type fullname="Org.BouncyCastle.Crypto.EC.CustomNamedCurves/SecP160K1Holder">
      <method signature="Org.BouncyCastle.Math.EC.ECCurve CreateCurve()" body="remove" />
    </type>
    <type fullname="Org.BouncyCastle.Crypto.EC.CustomNamedCurves/SecP160R1Holder">
      <method signature="Org.BouncyCastle.Math.EC.ECCurve CreateCurve()" body="remove" />
    </type>
    <type fullname="Org.BouncyCastle.Crypto.EC.CustomNamedCurves/SecP160R2Holder">
      <method signature="Org.BouncyCastle.Math.EC.ECCurve CreateCurve()" body="remove" />
    </type>
    <type fullname="Org.BouncyCastle.Crypto.EC.CustomNamedCurves/SecP192K1Holder">
      <method signature="Org.BouncyCastle.Math.EC.ECCurve CreateCurve()" body="remove" />
    </type>
    <type fullname="Org.BouncyCastle.Crypto.EC.CustomNamedCurves/SecP192R1Holder">
      <method signature="Org.BouncyCastle.Math.EC.ECCurve CreateCurve()" body="remove" />
    </type>
    <type fullname="Org.BouncyCastle.Crypto.EC.CustomNamedCurves/SecP224K1Holder">
      <method signature="Org.BouncyCastle.Math.EC.ECCurve CreateCurve()" body="remove" />
    </type>
    <type fullname="Org.BouncyCastle.Crypto.EC.CustomNamedCurves/SecP224R1Holder">
      <method signature="Org.BouncyCastle.Math.EC.ECCurve CreateCurve()" body="remove" />
    </type>
    <type fullname="Org.BouncyCastle.Crypto.EC.CustomNamedCurves/SecP256K1Holder">
      <method signature="Org.BouncyCastle.Math.EC.ECCurve CreateCurve()" body="remove" />
    </type>
    <type fullname="Org.BouncyCastle.Crypto.EC.CustomNamedCurves/SecP384R1Holder">
      <method signature="Org.BouncyCastle.Math.EC.ECCurve CreateCurve()" body="remove" />
    </type>
    <type fullname="Org.BouncyCastle.Crypto.EC.CustomNamedCurves/SecP521R1Holder">
      <method signature="Org.BouncyCastle.Math.EC.ECCurve CreateCurve()" body="remove" />
    </type>
    <type fullname="Org.BouncyCastle.Crypto.EC.CustomNamedCurves/SecT113R1Holder">
      <method signature="Org.BouncyCastle.Math.EC.ECCurve CreateCurve()" body="remove" />
    </type>
    <type fullname="Org.BouncyCastle.Crypto.EC.CustomNamedCurves/SecT113R2Holder">
      <method signature="Org.BouncyCastle.Math.EC.ECCurve CreateCurve()" body="remove" />
    </type>
    <type fullname="Org.BouncyCastle.Crypto.EC.CustomNamedCurves/SecT131R1Holder">
      <method signature="Org.BouncyCastle.Math.EC.ECCurve CreateCurve()" body="remove" />
    </type>
    <type fullname="Org.BouncyCastle.Crypto.EC.CustomNamedCurves/SecT131R2Holder">
      <method signature="Org.BouncyCastle.Math.EC.ECCurve CreateCurve()" body="remove" />
    </type>
    <type fullname="Org.BouncyCastle.Crypto.EC.CustomNamedCurves/SecT163K1Holder">
      <method signature="Org.BouncyCastle.Math.EC.ECCurve CreateCurve()" body="remove" />
    </type>
    <type fullname="Org.BouncyCastle.Crypto.EC.CustomNamedCurves/SecT163R1Holder">
      <method signature="Org.BouncyCastle.Math.EC.ECCurve CreateCurve()" body="remove" />
    </type>
    <type fullname="Org.BouncyCastle.Crypto.EC.CustomNamedCurves/SecT163R2Holder">
      <method signature="Org.BouncyCastle.Math.EC.ECCurve CreateCurve()" body="remove" />
    </type>
    <type fullname="Org.BouncyCastle.Crypto.EC.CustomNamedCurves/SecT193R1Holder">
      <method signature="Org.BouncyCastle.Math.EC.ECCurve CreateCurve()" body="remove" />
    </type>
    <type fullname="Org.BouncyCastle.Crypto.EC.CustomNamedCurves/SecT193R2Holder">
      <method signature="Org.BouncyCastle.Math.EC.ECCurve CreateCurve()" body="remove" />
    </type>
    <type fullname="Org.BouncyCastle.Crypto.EC.CustomNamedCurves/SecT233K1Holder">
      <method signature="Org.BouncyCastle.Math.EC.ECCurve CreateCurve()" body="remove" />
    </type>
    <type fullname="Org.BouncyCastle.Crypto.EC.CustomNamedCurves/SecT233R1Holder">
      <method signature="Org.BouncyCastle.Math.EC.ECCurve CreateCurve()" body="remove" />
    </type>
    <type fullname="Org.BouncyCastle.Crypto.EC.CustomNamedCurves/SecT239K1Holder">
      <method signature="Org.BouncyCastle.Math.EC.ECCurve CreateCurve()" body="remove" />
    </type>
    <type fullname="Org.BouncyCastle.Crypto.EC.CustomNamedCurves/SecT283K1Holder">
      <method signature="Org.BouncyCastle.Math.EC.ECCurve CreateCurve()" body="remove" />
    </type>
    <type fullname="Org.BouncyCastle.Crypto.EC.CustomNamedCurves/SecT283R1Holder">
      <method signature="Org.BouncyCastle.Math.EC.ECCurve CreateCurve()" body="remove" />
    </type>
    <type fullname="Org.BouncyCastle.Crypto.EC.CustomNamedCurves/SecT409K1Holder">
      <method signature="Org.BouncyCastle.Math.EC.ECCurve CreateCurve()" body="remove" />
    </type>
    <type fullname="Org.BouncyCastle.Crypto.EC.CustomNamedCurves/SecT409R1Holder">
      <method signature="Org.BouncyCastle.Math.EC.ECCurve CreateCurve()" body="remove" />
    </type>
    <type fullname="Org.BouncyCastle.Crypto.EC.CustomNamedCurves/SecT571K1Holder">
      <method signature="Org.BouncyCastle.Math.EC.ECCurve CreateCurve()" body="remove" />
    </type>
    <type fullname="Org.BouncyCastle.Crypto.EC.CustomNamedCurves/SecT571R1Holder">
      <method signature="Org.BouncyCastle.Math.EC.ECCurve CreateCurve()" body="remove" />
    </type>
  </assembly>
</linker>
