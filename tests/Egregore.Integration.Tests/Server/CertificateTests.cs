using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Egregore.Server.Tests.Support;

namespace Egregore.Server.Tests;

public sealed class CertificateTests
{
    [Fact]
    public async Task A_renewed_certificate_is_used_without_a_restart_and_a_broken_one_is_not()
    {
        using var folder = new TestFolder();
        var path = Path.Combine(folder.Path, "play.pem");
        await File.WriteAllTextAsync(path, Pem("first"));
        await using var server = await TestServer.StartAsync(o =>
            o with
            {
                Url = "https://127.0.0.1:0",
                CertificateFile = path,
            }
        );
        await using var client = new TestClient();
        await client.ConnectAsync(server, at: new UriBuilder(server.Server.Address) { Scheme = "wss" }.Uri);
        Assert.Equal("CN=first", await SubjectAsync(server));

        await File.WriteAllTextAsync(path, "-----BEGIN NONSENSE-----");
        Assert.Equal("CN=first", await SubjectAsync(server));
        await File.WriteAllBytesAsync(path, Create("second").Export(X509ContentType.Pfx));
        Assert.Equal("CN=second", await SubjectAsync(server));
    }

    [Theory]
    [InlineData(null, "Could not find file")]
    [InlineData("", "has no certificate with its key")]
    [InlineData("certificate", "has no certificate with its key")]
    [InlineData("old", "expired on")]
    public async Task An_invalid_certificate_fails_startup_with_the_reason(string? what, string reason)
    {
        using var folder = new TestFolder();
        var path = Path.Combine(folder.Path, "play.pem");
        if (what is not null)
        {
            await File.WriteAllTextAsync(
                path,
                what switch
                {
                    "certificate" => Create("first").ExportCertificatePem(),
                    "old" => Pem("first", days: -1),
                    _ => what,
                }
            );
        }

        var error = await Assert.ThrowsAsync<EgregoreEnvironmentException>(() =>
            TestServer.StartAsync(o => o with { Url = "https://127.0.0.1:0", CertificateFile = path })
        );
        Assert.Contains(reason, error.Message, StringComparison.Ordinal);
        Assert.Contains(path, error.Message, StringComparison.Ordinal);
    }

    private static string Pem(string name, int days = 1)
    {
        using var certificate = Create(name, days);
        return $"{certificate.ExportCertificatePem()}\n{certificate.GetECDsaPrivateKey()!.ExportPkcs8PrivateKeyPem()}";
    }

    private static X509Certificate2 Create(string name, int days = 1)
    {
        var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var now = DateTimeOffset.UtcNow;
        return new CertificateRequest($"CN={name}", key, HashAlgorithmName.SHA256).CreateSelfSigned(
            now.AddDays(-9),
            now.AddDays(days)
        );
    }

    private static async Task<string> SubjectAsync(TestServer server)
    {
        using var socket = new TcpClient();
        await socket.ConnectAsync(IPAddress.Loopback, server.Server.Address.Port);
        await using var stream = new SslStream(socket.GetStream(), false, (_, _, _, _) => true);
        await stream.AuthenticateAsClientAsync("localhost");
        return stream.RemoteCertificate!.Subject;
    }
}
