using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Egregore.Server.Sqlite;

namespace Egregore.Server.Security;

/// <summary>
/// A self-signed certificate for the local network, which gives pages a secure context. Browsers warn about it once. It
/// is stored beside the journal so that they do not warn again, and is renewed a month before it expires.
/// </summary>
internal sealed class LanCertificate(string folder, TimeProvider time) : IDisposable
{
    private const string FileName = "lan.pfx";

    /// <summary>Browsers reject certificates that are valid for more than 398 days.</summary>
    private const int Days = 397,
        RenewedDaysBefore = 30;

    private readonly Lock _lock = new();
    private X509Certificate2? _certificate;

    /// <summary>
    /// This machine's LAN addresses, those with a gateway first. Without any, returns the loopback address.
    /// </summary>
    public static IReadOnlyList<IPAddress> Addresses()
    {
        var addresses = NetworkInterface
            .GetAllNetworkInterfaces()
            .Where(network =>
                network.OperationalStatus == OperationalStatus.Up
                && network.NetworkInterfaceType != NetworkInterfaceType.Loopback
            )
            .Select(network => network.GetIPProperties())
            .OrderBy(network => network.GatewayAddresses.Count == 0)
            .SelectMany(network => network.UnicastAddresses)
            .Select(unicast => unicast.Address)
            .Where(address => address.AddressFamily == AddressFamily.InterNetwork && !IPAddress.IsLoopback(address))
            .ToArray();
        return addresses.Length > 0 ? addresses : [IPAddress.Loopback];
    }

    /// <summary>The certificate for a connection that begins now.</summary>
    /// <exception cref="EgregoreEnvironmentException">
    /// The file contains no certificate, or cannot be written.
    /// </exception>
    public X509Certificate2 Current()
    {
        lock (_lock)
        {
            if (_certificate is null || IsOld(_certificate))
                _certificate = Load();
            return _certificate;
        }
    }

    public void Dispose() => _certificate?.Dispose();

    private bool IsOld(X509Certificate2 certificate) =>
        time.GetUtcNow() > certificate.NotAfter.ToUniversalTime().AddDays(-RenewedDaysBefore);

    private X509Certificate2 Load()
    {
        var path = Path.Combine(folder, FileName);
        try
        {
            if (File.Exists(path))
            {
                var stored = X509CertificateLoader.LoadPkcs12FromFile(path, null);
                if (
                    !IsOld(stored)
                    && Names(stored).SetEquals(Addresses().Where(address => !IPAddress.IsLoopback(address)))
                )
                {
                    return stored;
                }
                stored.Dispose();
            }

            var created = Create();
            PrivateFolder.Create(folder);
            var options = new FileStreamOptions { Mode = FileMode.Create, Access = FileAccess.Write };
            if (!OperatingSystem.IsWindows())
                options.UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite;
            File.Delete(path);
            using (var file = new FileStream(path, options))
                file.Write(created);
            return X509CertificateLoader.LoadPkcs12(created, null);
        }
        catch (CryptographicException e)
        {
            var advice = File.Exists(path)
                ? $"{path} cannot be loaded; delete it to generate a new certificate"
                : "this system cannot generate a certificate for --lan; use --certificate with a PFX file instead";
            throw new EgregoreEnvironmentException($"{advice} ({e.Message})", e);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new EgregoreEnvironmentException($"{path}: {e.Message}", e);
        }
    }

    private static HashSet<IPAddress> Names(X509Certificate2 certificate) =>
        [
            .. certificate
                .Extensions.OfType<X509SubjectAlternativeNameExtension>()
                .SelectMany(names => names.EnumerateIPAddresses())
                .Where(address => !IPAddress.IsLoopback(address)),
        ];

    private byte[] Create()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=Egregore", key, HashAlgorithmName.SHA256);
        var names = new SubjectAlternativeNameBuilder();
        names.AddDnsName("localhost");
        names.AddIpAddress(IPAddress.Loopback);
        foreach (var address in Addresses().Where(address => !IPAddress.IsLoopback(address)))
            names.AddIpAddress(address);
        request.CertificateExtensions.Add(names.Build());
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(false, false, 0, true));
        request.CertificateExtensions.Add(new X509KeyUsageExtension(X509KeyUsageFlags.DigitalSignature, true));
        request.CertificateExtensions.Add(
            new X509EnhancedKeyUsageExtension([new Oid("1.3.6.1.5.5.7.3.1", "Server Authentication")], false)
        );
        var now = time.GetUtcNow();
        using var certificate = request.CreateSelfSigned(now.AddDays(-1), now.AddDays(Days - 1));
        return certificate.Export(X509ContentType.Pfx);
    }
}
