using System.Security.Cryptography;
using Org.BouncyCastle.Asn1;
using Org.BouncyCastle.Asn1.X509;
using Org.BouncyCastle.Asn1.X9;
using Org.BouncyCastle.Crypto;
using Org.BouncyCastle.Crypto.Digests;
using Org.BouncyCastle.Crypto.EC;
using Org.BouncyCastle.Crypto.Generators;
using Org.BouncyCastle.Crypto.Parameters;
using Org.BouncyCastle.Crypto.Signers;
using Org.BouncyCastle.Security;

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

    internal static readonly ECDomainParameters Curve = new(CustomNamedCurves.GetByOid(X9ObjectIdentifiers.Prime256v1));

    private static readonly AlgorithmIdentifier SignatureAlgorithm = new(X9ObjectIdentifiers.ECDsaWithSha256);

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
        keys.Init(new ECKeyGenerationParameters(Curve, new SecureRandom()));
        var key = keys.GenerateKeyPair();
        // BouncyCastle's X509V3CertificateGenerator would keep all of its algorithms in a trimmed program.
        var content = Describe((ECPublicKeyParameters)key.Public);
        var signature = new DerBitString(Sign(content.GetDerEncoded(), key.Private));
        var certificate = new X509CertificateStructure(content, SignatureAlgorithm, signature);
        return new RtcCertificate(certificate.GetDerEncoded(), key.Private);
    }

    /// <summary>Returns the SHA-256 of a certificate as <c>AB:CD:…</c>.</summary>
    internal static string FingerprintOf(byte[] der) => BitConverter.ToString(SHA256.HashData(der)).Replace('-', ':');

    /// <summary>Returns the part of a certificate that is signed (RFC 5280 section 4.1.2).</summary>
    private static TbsCertificateStructure Describe(ECPublicKeyParameters key)
    {
        var now = TimeProvider.System.GetUtcNow().UtcDateTime;
        var name = new X509Name("CN=" + Convert.ToHexString(RandomNumberGenerator.GetBytes(8)));
        var content = new V3TbsCertificateGenerator();
        content.SetSerialNumber(DerInteger.One);
        content.SetSignature(SignatureAlgorithm);
        content.SetIssuer(name);
        content.SetSubject(name);
        content.SetStartDate(new Time(now.AddDays(-1)));
        content.SetEndDate(new Time(now.AddDays(30)));
        content.SetSubjectPublicKeyInfo(new SubjectPublicKeyInfo(KeyAlgorithm, key.Q.GetEncoded(compressed: false)));
        return content.GenerateTbsCertificate();
    }

    private static byte[] Sign(byte[] content, AsymmetricKeyParameter privateKey)
    {
        var signer = new DsaDigestSigner(new ECDsaSigner(), new Sha256Digest());
        signer.Init(forSigning: true, privateKey);
        signer.BlockUpdate(content, 0, content.Length);
        return signer.GenerateSignature();
    }
}
