using Org.BouncyCastle.Asn1.X509;
using Org.BouncyCastle.Crypto;
using Org.BouncyCastle.Crypto.Parameters;
using Org.BouncyCastle.Tls;
using Org.BouncyCastle.Tls.Crypto;
using Org.BouncyCastle.Tls.Crypto.Impl;
using Org.BouncyCastle.Tls.Crypto.Impl.BC;

namespace Egregore.WebRtc.Dtls;

/// <summary>One handshake by BouncyCastle, with the algorithms that WebRTC requires (RFC 8827 section 6.5).</summary>
/// <remarks>A peer cannot make it expensive: it presents one small P-256 certificate, and nothing else.</remarks>
internal sealed class Handshake(RtcCertificate certificate, string peerFingerprint) : BcTlsCrypto
{
    // RFC 6347 section 4.2.4.1 starts at one second for unknown paths, but ICE has just checked this path.
    private const int FirstResendMs = 200;

    // A browser's has 300 bytes.
    private const int CertificateBytesMax = 1024;

    private static readonly int[] Suites = [CipherSuite.TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256];
    private static readonly int[] Groups = [NamedGroup.x25519, NamedGroup.secp256r1];
    private static readonly SignatureAndHashAlgorithm Ecdsa = new(HashAlgorithm.sha256, SignatureAlgorithm.ecdsa);

    // No media flows here, but pion refuses a handshake without the extension use_srtp.
    private static readonly int[] SrtpProfiles =
    [
        SrtpProtectionProfile.SRTP_AEAD_AES_128_GCM,
        SrtpProtectionProfile.SRTP_AES128_CM_HMAC_SHA1_80,
    ];

    private byte[] _keyBlock = [];

    /// <summary>Blocks until the keys are agreed, and returns them for a <see cref="RecordLayer"/>.</summary>
    /// <exception cref="IOException">The handshake has failed.</exception>
    public byte[] Run(DatagramTransport transport, bool isServer)
    {
        if (isServer)
            new DtlsServerProtocol().Accept(new Server(this), transport);
        else
            new DtlsClientProtocol().Connect(new Client(this), transport);
        return _keyBlock;
    }

    public override bool HasNamedGroup(int namedGroup) => Array.IndexOf(Groups, namedGroup) >= 0;

    /// <summary>Parses the peer's certificate. It is self-signed, so only its fingerprint gives it any trust.</summary>
    public override TlsCertificate CreateCertificate(short type, byte[] encoding)
    {
        if (!RtcCertificate.FingerprintOf(encoding).Equals(peerFingerprint, StringComparison.OrdinalIgnoreCase))
            throw Refusal("the peer's certificate does not match the fingerprint in its description");
        var parsed = encoding.Length <= CertificateBytesMax ? BcTlsCertificate.ParseCertificate(encoding) : null;
        return parsed?.SubjectPublicKeyInfo.Algorithm.Equals(RtcCertificate.KeyAlgorithm) == true
            ? new P256Certificate(this, parsed)
            : throw Refusal($"the peer's certificate must have a P-256 key and at most {CertificateBytesMax} bytes");
    }

    public override TlsCipher CreateCipher(TlsCryptoParameters cryptoParams, int encryptionAlgorithm, int macAlgorithm)
    {
        _keyBlock = TlsImplUtilities.CalculateKeyBlock(cryptoParams, RecordLayer.KeyBlockBytes);
        return base.CreateCipher(cryptoParams, encryptionAlgorithm, macAlgorithm);
    }

    private static TlsFatalAlert Refusal(string reason) => new(AlertDescription.bad_certificate, reason);

    private static void RequireOne(Certificate chain)
    {
        if (chain.Length != 1)
            throw Refusal("the peer must present exactly one certificate");
    }

    private BcDefaultTlsCredentialedSigner Credentials(TlsContext context)
    {
        var own = new P256Certificate(this, BcTlsCertificate.ParseCertificate(certificate.Der));
        return new(new(context), this, certificate.PrivateKey, new([own]), Ecdsa);
    }

    /// <summary>Reads its key without the parser for all kinds of keys, which exported libraries leave out.</summary>
    private sealed class P256Certificate(BcTlsCrypto crypto, X509CertificateStructure structure)
        : BcTlsCertificate(crypto, structure)
    {
        protected override AsymmetricKeyParameter GetPublicKey()
        {
            var point = RtcCertificate.Curve.Curve.DecodePoint(m_keyInfo.PublicKey.GetOctets());
            return new ECPublicKeyParameters(point, RtcCertificate.Curve);
        }
    }

    private sealed class Client(Handshake handshake) : DefaultTlsClient(handshake), TlsAuthentication
    {
        public override int GetHandshakeResendTimeMillis() => FirstResendMs;

        public override TlsAuthentication GetAuthentication() => this;

        public override IDictionary<int, byte[]> GetClientExtensions()
        {
            var extensions = base.GetClientExtensions();
            TlsSrtpUtilities.AddUseSrtpExtension(extensions, new UseSrtpData(SrtpProfiles, []));
            return extensions;
        }

        public void NotifyServerCertificate(TlsServerCertificate serverCertificate) =>
            RequireOne(serverCertificate.Certificate);

        public TlsCredentials GetClientCredentials(CertificateRequest certificateRequest) =>
            handshake.Credentials(m_context);

        // Not every peer announces secure renegotiation, and this end never renegotiates.
        public override void NotifySecureRenegotiation(bool secureRenegotiation) { }

        protected override CertificateStatusRequest? GetCertificateStatusRequest() => null;

        protected override ProtocolVersion[] GetSupportedVersions() => ProtocolVersion.DTLSv12.Only();

        protected override int[] GetSupportedCipherSuites() => Suites;

        protected override IList<SignatureAndHashAlgorithm> GetSupportedSignatureAlgorithms() => [Ecdsa];
    }

    private sealed class Server(Handshake handshake) : DefaultTlsServer(handshake)
    {
        public override int GetHandshakeResendTimeMillis() => FirstResendMs;

        public override IDictionary<int, byte[]> GetServerExtensions()
        {
            var extensions = base.GetServerExtensions();
            var offered = TlsSrtpUtilities.GetUseSrtpExtension(m_clientExtensions)?.ProtectionProfiles ?? [];
            if (SrtpProfiles.Intersect(offered).ToArray() is [var profile, ..])
                TlsSrtpUtilities.AddUseSrtpExtension(extensions, new UseSrtpData([profile], []));
            return extensions;
        }

        public override CertificateRequest GetCertificateRequest() =>
            new([ClientCertificateType.ecdsa_sign], [Ecdsa], certificateAuthorities: null);

        public override void NotifyClientCertificate(Certificate clientCertificate) => RequireOne(clientCertificate);

        public override TlsCredentials GetCredentials() => handshake.Credentials(m_context);

        public override void NotifySecureRenegotiation(bool secureRenegotiation) { }

        protected override ProtocolVersion[] GetSupportedVersions() => ProtocolVersion.DTLSv12.Only();

        protected override int[] GetSupportedCipherSuites() => Suites;

        // By default, the client could choose any curve, however slow.
        protected override int SelectECDH(int minimumCurveBits) =>
            Groups.Intersect(m_context.SecurityParameters.ClientSupportedGroups ?? Groups).ToArray() is [var group, ..]
                ? group
                : throw new TlsFatalAlert(AlertDescription.handshake_failure, "the peer has none of our curves");
    }
}
