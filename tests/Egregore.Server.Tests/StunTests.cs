using System.Net;
using System.Net.Sockets;
using Egregore.Server.Sockets;
using Egregore.Server.Tests.Support;
using Egregore.Wire;

namespace Egregore.Server.Tests;

public sealed class StunTests
{
    private const string Remote = "203.0.113.7";

    // The transaction id and the addresses are those of RFC 5769, sections 2.2 and 2.3.
    private const string Transaction = "2112A442B7E7A701BC34D686FA87DFAE";

    private static readonly byte[] Request = Convert.FromHexString("00010000" + Transaction);

    [Theory]
    [InlineData("192.0.2.1", "000C", "002000080001A147E112A643")]
    [InlineData("::ffff:192.0.2.1", "000C", "002000080001A147E112A643")]
    [InlineData("2001:db8:1234:5678:11:2233:4455:6677", "0018", "002000140002A1470113A9FAA5D3F179BC25F4B5BED2B9D9")]
    public void The_response_has_the_senders_address_and_nothing_else(
        string address,
        string length,
        string attribute
    ) => Assert.Equal($"0101{length}{Transaction}{attribute}", Answer(new StunResponder(1), Request, address));

    [Theory]
    [InlineData("")]
    [InlineData("00010000" + "2112A442")]
    [InlineData("00010004" + Transaction)]
    [InlineData("00010001" + Transaction + "00")]
    [InlineData("00010000" + "00000000B7E7A701BC34D686FA87DFAE")]
    [InlineData("00030000" + Transaction)] // a TURN allocation
    [InlineData("0101000C" + Transaction + "002000080001A147E112A643")] // or two servers would answer each other
    public void Anything_but_a_binding_request_gets_no_response(string datagram) =>
        Assert.Equal("", Answer(new StunResponder(1), Convert.FromHexString(datagram), Remote));

    [Theory]
    [InlineData(1, "192.0.2.1", "192.0.2.1")]
    [InlineData(50, "2001:db8::1", "2001:db8::2")]
    [InlineData(100_000, "192.0.2.1", "::ffff:192.0.2.1")]
    public void Forged_requests_reach_a_victim_only_at_its_rate(int perSecond, string victim, string sameNetwork)
    {
        var responder = new StunResponder(perSecond);
        var senders = new[] { victim, sameNetwork }.Select(AddressOf).ToArray();
        var response = new byte[StunResponder.ResponseBytesMax];
        Assert.Equal((4 * perSecond, perSecond), (Flood(nowMs: 0), Flood(nowMs: 1_000)));
        // One in 4,096 other addresses shares the victim's limit.
        Assert.Contains(Enumerable.Range(1, 4), i => Answer(responder, Request, $"198.51.100.{i}").Length > 0);

        int Flood(long nowMs) =>
            Enumerable
                .Range(0, 5 * perSecond)
                .Count(i => responder.Answer(Request, senders[i % 2], response, nowMs) > 0);
    }

    [Fact]
    public async Task A_remote_player_is_told_of_a_port_that_answers_and_a_local_one_is_not()
    {
        var log = new TestLog();
        await using var server = await StartAsync(options => options, log);
        await using var local = await TestClient.JoinAsync(server);
        await using var remote = await TestClient.JoinAsync(server, address: Remote);
        Assert.Equal(0, local.Welcome.StunPort);
        // Another test may hold that UDP port.
        Assert.Equal(log.Lines.IsEmpty, remote.Welcome.StunPort == server.Server.Address.Port);
        await AssertAnswersAsync(remote.Welcome.StunPort);
    }

    [Fact]
    public async Task A_taken_default_port_is_replaced_and_a_taken_configured_one_ends_the_start()
    {
        var log = new TestLog();
        await using var server = await StartAsync(options => options, log);
        var port = server.Server.Address.Port;
        using var other = new Socket(SocketType.Dgram, ProtocolType.Udp);
        // If this fails, another test holds the port, which does as well.
        _ = Record.Exception(() => other.Bind(new IPEndPoint(IPAddress.IPv6Any, port)));
        await using var remote = await TestClient.JoinAsync(server, address: Remote);
        Assert.Contains(log.Lines, line => line.StartsWith($"UDP port {port} cannot", StringComparison.Ordinal));
        await AssertAnswersAsync(remote.Welcome.StunPort);

        var error = await Assert.ThrowsAsync<EgregoreEnvironmentException>(() =>
            StartAsync(options => options with { StunPort = remote.Welcome.StunPort })
        );
        Assert.Contains("--stun-port", error.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(false, null)]
    [InlineData(true, "stun:stun.example")]
    public async Task No_port_is_announced_if_stun_is_off_or_another_server_is_named(bool isOn, string? other)
    {
        await using var server = await StartAsync(options =>
            options with
            {
                Stun = isOn,
                StunPort = 0,
                IceServers = other is null ? [] : [other],
            }
        );
        await using var remote = await TestClient.JoinAsync(server, address: Remote);
        Assert.Equal(0, remote.Welcome.StunPort);
    }

    private static Task<TestServer> StartAsync(Func<ServerOptions, ServerOptions> change, TestLog? log = null) =>
        TestServer.StartAsync(options => change(options with { DirectLinks = true }), log: log);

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

    private static SocketAddress AddressOf(string address) =>
        new IPEndPoint(IPAddress.Parse(address), 32_853).Serialize();

    private static string Answer(StunResponder responder, byte[] datagram, string address)
    {
        var response = new byte[StunResponder.ResponseBytesMax];
        return Convert.ToHexString(response, 0, responder.Answer(datagram, AddressOf(address), response, nowMs: 0));
    }
}
