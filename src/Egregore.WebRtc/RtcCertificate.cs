using System.Security.Cryptography;
using Org.BouncyCastle.Asn1.X509;
using Org.BouncyCastle.Asn1.X9;
using Org.BouncyCastle.Crypto;
using Org.BouncyCastle.Crypto.Generators;
using Org.BouncyCastle.Crypto.Operators;
using Org.BouncyCastle.Crypto.Parameters;
using Org.BouncyCastle.Math;
using Org.BouncyCastle.Security;
using Org.BouncyCastle.X509;

namespace Egregore.WebRtc;

/// <summary>
/// The self-signed certificate that a connection presents in DTLS. The peer checks only its fingerprint, which it gets
/// from the session description (RFC 8122). Any number of connections may share one.
/// </summary>
public sealed class RtcCertificate
{
    internal static readonly AlgorithmIdentifier KeyAlgorithm = new(
        X9ObjectIdentifiers.IdECPublicKey,
        X9ObjectIdentifiers.Prime256v1
    );

    internal RtcCertificate(byte[] der, AsymmetricKeyParameter privateKey)
    {
        Der = der;
        PrivateKey = privateKey;
        Fingerprint = FingerprintOf(der);
    }

    internal string Fingerprint { get; }

    internal byte[] Der { get; }

    internal AsymmetricKeyParameter PrivateKey { get; }

    /// <summary>Creates an ECDSA P-256 certificate with a random name (RFC 8827 section 6.5).</summary>
    public static RtcCertificate Generate()
    {
        var keys = new ECKeyPairGenerator();
        keys.Init(new ECKeyGenerationParameters(X9ObjectIdentifiers.Prime256v1, new SecureRandom()));
        var key = keys.GenerateKeyPair();
        var now = TimeProvider.System.GetUtcNow().UtcDateTime;
        var name = new X509Name("CN=" + Convert.ToHexString(RandomNumberGenerator.GetBytes(8)));
        var generator = new X509V3CertificateGenerator();
        generator.SetSerialNumber(BigInteger.One);
        generator.SetIssuerDN(name);
        generator.SetSubjectDN(name);
        generator.SetNotBefore(now.AddDays(-1));
        generator.SetNotAfter(now.AddDays(30));
        generator.SetPublicKey(key.Public);
        var certificate = generator.Generate(new Asn1SignatureFactory("SHA256withECDSA", key.Private));
        return new RtcCertificate(certificate.GetEncoded(), key.Private);
    }

    /// <summary>Returns the SHA-256 of a certificate as <c>AB:CD:…</c>.</summary>
    internal static string FingerprintOf(byte[] der) => BitConverter.ToString(SHA256.HashData(der)).Replace('-', ':');
}
