using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Egregore.Server.Access;

namespace Egregore.Server.Security;

/// <summary>
/// The operator's certificate, read again when its file changes: a renewed one needs no restart. Thread-safe.
/// </summary>
internal sealed class CertificateFile(string path, TimeProvider time, ILogger<CertificateFile> log)
{
    private readonly ReloadedFile<SslStreamCertificateContext> _file = new(path, path => Load(path, time), log);

    /// <summary>The certificate and its chain for a connection that begins now.</summary>
    /// <exception cref="EgregoreEnvironmentException">No valid certificate has been loaded yet.</exception>
    public SslStreamCertificateContext Current() => _file.Current();

    private static SslStreamCertificateContext Load(string path, TimeProvider time)
    {
        try
        {
            var bytes = File.ReadAllBytes(path);
            var all = bytes.AsSpan().IndexOf("-----BEGIN "u8) >= 0 ? ReadPem(File.ReadAllText(path)) : ReadPfx(bytes);
            var own = all.First(certificate => certificate.HasPrivateKey);
            return own.NotAfter.ToUniversalTime() > time.GetUtcNow()
                ? SslStreamCertificateContext.Create(own, [.. all.Where(other => other != own)], offline: true)
                : throw new EgregoreEnvironmentException(
                    $"the certificate in {path} expired on {own.NotAfter:yyyy-MM-dd}"
                );
        }
        catch (Exception e) when (e is CryptographicException or InvalidOperationException or ArgumentException)
        {
            throw new EgregoreEnvironmentException(
                $"{path} has no certificate with its key; it must be a PEM file with both, or a PFX file without a "
                    + $"password ({e.Message})",
                e
            );
        }
    }

    private static X509Certificate2Collection ReadPem(string text)
    {
        var all = new X509Certificate2Collection();
        all.ImportFromPem(text);
        using var own = X509Certificate2.CreateFromPem(text, text);
        // Windows supports TLS only with a key that came from a PFX.
        all[0] = X509CertificateLoader.LoadPkcs12(own.Export(X509ContentType.Pfx), null);
        return all;
    }

    private static X509Certificate2Collection ReadPfx(byte[] bytes) =>
        X509CertificateLoader.LoadPkcs12Collection(bytes, null);
}
