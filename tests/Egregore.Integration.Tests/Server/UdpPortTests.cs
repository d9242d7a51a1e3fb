using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;
using Egregore.Protocol;
using Egregore.Server.Tests.Support;

namespace Egregore.Server.Tests;

public sealed class UdpPortTests
{
    private const string Remote = "203.0.113.7";

    private const string Transaction = "2112A442B7E7A701BC34D686FA87DFAE";

    private static readonly byte[] Request = Convert.FromHexString("00010000" + Transaction);

    [Fact]
    public async Task A_remote_player_is_told_of_a_port_that_answers_and_a_local_one_is_not()
    {
        var log = new TestLog();
        await using var server = await StartAsync(options => options, log);
        await using var local = await TestClient.JoinAsync(server);
        await using var remote = await TestClient.JoinAsync(server, address: Remote);
        Assert.Equal(
            (0, false, true),
            (local.Welcome.StunPort, local.Welcome.TakesDatagrams, remote.Welcome.TakesDatagrams)
        );
        // Another test may hold that UDP port.
        var isTaken = log.Lines.Any(line => line.Contains("cannot be opened", StringComparison.Ordinal));
        Assert.Equal(isTaken, remote.Welcome.StunPort != server.Server.Address.Port);
        await AssertAnswersAsync(remote.Welcome.StunPort);
    }

    [Fact]
    public async Task A_taken_default_port_is_replaced_and_a_taken_configured_one_fails_startup()
    {
        var log = new TestLog();
        await using var server = await StartAsync(options => options, log);
        var port = server.Server.Address.Port;
        using var other = new Socket(SocketType.Dgram, ProtocolType.Udp);
        // If this fails, another test holds the port, which has the same effect.
        _ = Record.Exception(() => other.Bind(new IPEndPoint(IPAddress.IPv6Any, port)));
        await using var remote = await TestClient.JoinAsync(server, address: Remote);
        Assert.Contains(log.Lines, line => line.StartsWith($"UDP port {port} cannot", StringComparison.Ordinal));
        await AssertAnswersAsync(remote.Welcome.StunPort);

        var error = await Assert.ThrowsAsync<EgregoreEnvironmentException>(() =>
            StartAsync(options => options with { UdpPort = remote.Welcome.StunPort })
        );
        Assert.Contains("--udp-port", error.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(false, null)]
    [InlineData(true, "stun:stun.example")]
    public async Task No_port_is_announced_if_stun_is_off_or_another_server_is_named(bool isOn, string? other)
    {
        await using var server = await StartAsync(options =>
            options with
            {
                Udp = isOn,
                UdpPort = 0,
                IceServers = other is null ? [] : [other],
            }
        );
        await using var remote = await TestClient.JoinAsync(server, address: Remote);
        Assert.Equal((0, isOn), (remote.Welcome.StunPort, remote.Welcome.TakesDatagrams));
    }

    [Theory]
    [InlineData("127.0.0.1", null)]
    [InlineData("127.0.0.1", 0)]
    [InlineData("localhost", 0)]
    public async Task A_server_on_loopback_opens_the_port_on_no_other_interface(string host, int? port)
    {
        var log = new TestLog();
        await using var server = await StartAsync(
            options => options with { Url = $"http://{host}:0", UdpPort = port },
            log
        );
        await using var remote = await TestClient.JoinAsync(server, address: Remote);

        Assert.All(AddressesOf(remote.Welcome.StunPort), address => Assert.True(IPAddress.IsLoopback(address)));
        Assert.Contains(log.Lines, line => line.Contains("--udp-host", StringComparison.Ordinal));
        await AssertAnswersAsync(remote.Welcome.StunPort);
    }

    [Fact]
    public async Task A_public_name_opens_the_port_of_a_server_behind_a_proxy()
    {
        await using var server = await StartAsync(options => options with { UdpHost = "192.0.2.1", UdpPort = 0 });
        await using var remote = await TestClient.JoinAsync(server, address: Remote);

        Assert.Empty(Security.LanCertificate.Addresses().Except(AddressesOf(remote.Welcome.StunPort)));
    }

    [Fact]
    public async Task An_invalid_offer_is_declined_and_the_session_continues()
    {
        await using var server = await StartAsync(options => options with { UdpPort = 0 });
        await using var client = await TestClient.JoinAsync(server);

        await client.SendAsync(Kind.Signal, new Signal { Connection = 7, Data = "v=0" }.ToArray());

        var answer = (await client.ReceiveAsync(Kind.Signal)).As<Signal>();
        Assert.Equal((SignalType.Bye, 7u), (answer.Type, answer.Connection));
    }

    private static Task<TestServer> StartAsync(Func<ServerOptions, ServerOptions> change, TestLog? log = null) =>
        TestServer.StartAsync(options => change(options with { DirectLinks = true }), log: log);

    private static IEnumerable<IPAddress> AddressesOf(int port) =>
        IPGlobalProperties
            .GetIPGlobalProperties()
            .GetActiveUdpListeners()
            .Where(listener => listener.Port == port)
            .Select(listener => listener.Address);

    private static async Task AssertAnswersAsync(int port)
    {
        using var client = new UdpClient(new IPEndPoint(IPAddress.Loopback, 0));
        var server = new IPEndPoint(IPAddress.Loopback, port);
        foreach (
            var datagram in (byte[][])
                [
                    [],
                    new byte[9_000],
                    Request,
                ]
        )
        {
            await client.SendAsync(datagram, server);
        }
        var response = (await client.ReceiveAsync().WaitAsync(TimeSpan.FromSeconds(20))).Buffer;
        var own = ((IPEndPoint)client.Client.LocalEndPoint!).Port ^ 0x2112;
        Assert.Equal($"0101000C{Transaction}002000080001{own:X4}5E12A443", Convert.ToHexString(response));
    }
}
