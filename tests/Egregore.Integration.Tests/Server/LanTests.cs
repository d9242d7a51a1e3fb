using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using Egregore.Protocol;
using Egregore.Server.Security;
using Egregore.Server.Tests.Support;

namespace Egregore.Server.Tests;

public sealed class LanTests
{
    [Fact]
    public async Task The_network_is_served_over_https_with_a_certificate_that_is_kept_and_renewed()
    {
        using var folder = new TestFolder();
        string first;
        await using (
            var server = await TestServer.StartAsync(o => o with { LanPort = 0, DirectLinks = true }, folder.Path)
        )
        {
            var port = server.Server.LanAddresses[0].Port;
            Assert.Equal(
                LanCertificate.Addresses().Select(a => $"https://{a}:{port}/"),
                server.Server.LanAddresses.Select(a => a.ToString())
            );
            await using var home = await TestClient.JoinAsync(server);
            await using var phone = await TestClient.JoinAsync(server, at: new Uri($"wss://127.0.0.1:{port}"));
            await phone.SendAsync(Kind.Gossip, [1, 2, 3], home.Key.Id);
            Assert.Equal(phone.Key.Id, (await home.ReceiveAsync(Kind.Gossip)).Sender);

            using var certificate = await CertificateAsync(port);
            first = certificate.Thumbprint;
            foreach (var address in LanCertificate.Addresses())
                Assert.True(certificate.MatchesHostname(address.ToString()), address.ToString());
        }

        var path = Path.Combine(folder.Path, "lan.pfx");
        if (!OperatingSystem.IsWindows())
            Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(path));
        await using (var server = await TestServer.StartAsync(o => o with { LanPort = 0 }, folder.Path))
        {
            var port = server.Server.LanAddresses[0].Port;
            using (var stored = await CertificateAsync(port))
                Assert.Equal(first, stored.Thumbprint);
            server.Time.Advance(TimeSpan.FromDays(370));
            using var renewed = await CertificateAsync(port);
            Assert.NotEqual(first, renewed.Thumbprint);
        }
    }

    private static async Task<X509Certificate2> CertificateAsync(int port)
    {
        using var socket = new TcpClient();
        await socket.ConnectAsync(IPAddress.Loopback, port);
        await using var stream = new SslStream(socket.GetStream(), false, (_, _, _, _) => true);
        await stream.AuthenticateAsClientAsync("localhost");
        return X509CertificateLoader.LoadCertificate(stream.RemoteCertificate!.Export(X509ContentType.Cert));
    }
}
