using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Egregore.WebRtc.Dtls;

namespace Egregore.WebRtc;

/// <summary>
/// The self-signed certificate that a connection presents in DTLS. The peer checks only its fingerprint, which it gets
/// from the session description (RFC 8122). Any number of connections may share one.
/// </summary>
public sealed class RtcCertificate
{
    private readonly Lazy<LoadedCertificate> _loaded;

    private RtcCertificate(byte[] certificate, byte[] privateKey)
    {
        Der = certificate;
        PrivateKeyDer = privateKey;
        Fingerprint = FingerprintOf(certificate);
        _loaded = new Lazy<LoadedCertificate>(() => new LoadedCertificate(this));
    }

    internal string Fingerprint { get; }

    internal byte[] Der { get; }

    internal byte[] PrivateKeyDer { get; }

    internal LoadedCertificate Loaded => _loaded.Value;

    /// <summary>Creates an ECDSA P-256 certificate with a random name (RFC 8827 section 6.5), in about 1 ms.</summary>
    public static RtcCertificate Generate()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var now = TimeProvider.System.GetUtcNow();
        var name = "CN=" + Convert.ToHexString(RandomNumberGenerator.GetBytes(8));
        var request = new CertificateRequest(name, key, HashAlgorithmName.SHA256);
        using var certificate = request.CreateSelfSigned(now.AddDays(-1), now.AddDays(30));
        return new RtcCertificate(certificate.RawData, key.ExportECPrivateKey());
    }

    /// <summary>Returns the SHA-256 of a certificate as <c>AB:CD:…</c>.</summary>
    internal static string FingerprintOf(byte[] der) => BitConverter.ToString(SHA256.HashData(der)).Replace('-', ':');
}
