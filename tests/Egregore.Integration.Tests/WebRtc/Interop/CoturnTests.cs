using System.Net;
using System.Net.Sockets;
using Egregore.WebRtc.Stun;

namespace Egregore.WebRtc.Tests.Interop;

/// <summary>Our TURN client against coturn, and browsers through it.</summary>
[Trait("Suite", "Full")]
public sealed class CoturnTests(CoturnFixture coturn, ChromiumFixture chromium, FirefoxFixture firefox)
    : IClassFixture<CoturnFixture>,
        IClassFixture<ChromiumFixture>,
        IClassFixture<FirefoxFixture>
{
    [CoturnTheory]
    [InlineData("udp")]
    [InlineData("tcp")]
    [InlineData("tls")]
    public async Task Both_ends_talk_over_relays_only(string protocol)
    {
        var server = protocol switch
        {
            "udp" => coturn.Udp,
            "tcp" => coturn.Tcp,
            _ => coturn.Tls,
        };
        var configuration = new RtcConfiguration
        {
            IceServers = [server],
            IceTransportPolicy = RtcIceTransportPolicy.Relay,
            ValidateTurnServer = (_, _, _, _) => true,
        };
        using var pair = new EchoPair(configuration);
        await pair.ConnectAsync();

        foreach (var size in new[] { 1, 1_000, 50_000 })
            await pair.EchoAsync(size);

        var candidate = Assert.Single(pair.A.LocalDescription!.Sdp.Split("\r\n"), line => line.Contains(" typ "));
        Assert.EndsWith("typ relay raddr 0.0.0.0 rport 0", candidate, StringComparison.Ordinal);
    }

    [CoturnTheory]
    [InlineData("turn:127.0.0.1:{0}")]
    [InlineData("turn:127.0.0.1:{0}?transport=tcp")]
    public async Task A_wrong_password_ends_gathering_without_a_relay(string url)
    {
        using var host = Peers.LoopbackHost();
        using var connection = new RtcPeerConnection(
            new RtcConfiguration
            {
                IceServers =
                [
                    CoturnFixture.Server(
                        string.Format(System.Globalization.CultureInfo.InvariantCulture, url, coturn.Port),
                        "wrong"
                    ),
                ],
                IceTransportPolicy = RtcIceTransportPolicy.Relay,
            },
            host
        );

        Assert.DoesNotContain("a=candidate", await connection.GatherAsync(), StringComparison.Ordinal);
        Assert.Contains(
            "user name or password",
            Assert.Single(connection.Transport.Servers.Errors),
            StringComparison.Ordinal
        );
    }

    /// <summary>RFC 8489 section 10: a server may redirect to another.</summary>
    [CoturnTheory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_redirect_is_followed_and_a_redirect_loop_ends(bool toCoturn)
    {
        using var redirector = new Socket(AddressFamily.InterNetwork, SocketType.Dgram, ProtocolType.Udp);
        redirector.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        var port = ((IPEndPoint)redirector.LocalEndPoint!).Port;
        using var ended = new CancellationTokenSource();
        var redirecting = RedirectAsync(redirector, toCoturn ? coturn.Port : port, ended.Token);
        using var host = Peers.LoopbackHost();
        using var connection = new RtcPeerConnection(
            new RtcConfiguration
            {
                IceServers = [CoturnFixture.Server($"turn:127.0.0.1:{port}")],
                IceTransportPolicy = RtcIceTransportPolicy.Relay,
            },
            host
        );
        await connection.GatherAsync();
        await ended.CancelAsync();
        var requests = await redirecting;
        if (toCoturn)
        {
            Assert.Equal(1, requests);
            Assert.Contains("typ relay", connection.LocalDescription!.Sdp, StringComparison.Ordinal);
            return;
        }

        Assert.Equal(4, requests);
        Assert.DoesNotContain("typ relay", connection.LocalDescription!.Sdp, StringComparison.Ordinal);
        Assert.Contains("too many", Assert.Single(connection.Transport.Servers.Errors), StringComparison.Ordinal);
    }

    private static async Task<int> RedirectAsync(Socket socket, int toPort, CancellationToken ended)
    {
        // A request that is answered late is sent again.
        var requests = new HashSet<TransactionId>();
        var buffer = new byte[1500];
        try
        {
            while (true)
            {
                var received = await socket.ReceiveFromAsync(
                    buffer,
                    SocketFlags.None,
                    new IPEndPoint(IPAddress.Any, 0),
                    ended
                );
                var id = TransactionId.Read(buffer.AsSpan(8));
                requests.Add(id);
                var answer = new byte[128];
                var length = Answer(answer, id, toPort);
                await socket.SendToAsync(answer.AsMemory(0, length), SocketFlags.None, received.RemoteEndPoint, ended);
            }
        }
        catch (OperationCanceledException)
        {
            return requests.Count;
        }

        static int Answer(byte[] answer, TransactionId id, int port)
        {
            var writer = new StunWriter(answer, StunClass.Error, StunMethod.Allocate, id);
            writer.Add(StunAttribute.ErrorCode, [0, 0, 3, 0]);
            writer.Add(StunAttribute.AlternateServer, [0, 1, (byte)(port >> 8), (byte)port, 127, 0, 0, 1]);
            return writer.Length;
        }
    }

    [CoturnTheory]
    [InlineData("stun:127.0.0.1:{0}")]
    public async Task A_stun_server_reports_the_address_and_gathering_ends(string url)
    {
        using var host = Peers.LoopbackHost();
        using var connection = new RtcPeerConnection(
            new RtcConfiguration
            {
                IceServers =
                [
                    new RtcIceServer
                    {
                        Urls = [string.Format(System.Globalization.CultureInfo.InvariantCulture, url, coturn.Port)],
                    },
                ],
            },
            host
        );
        await connection.GatherAsync();
        // On loopback the mapped address is the host's own: the candidate is redundant (RFC 8445 section 5.1.3).
        Assert.Equal(RtcIceGatheringState.Complete, connection.IceGatheringState);
        Assert.Contains($"127.0.0.1 {host.Port} typ host", connection.LocalDescription!.Sdp, StringComparison.Ordinal);
    }

    [CoturnChromiumFact]
    public Task Chromium_on_relay_only_talks_to_ours() =>
        RelayOnlyAsync(configuration => chromium.OpenAsync(configuration));

    [CoturnFirefoxFact]
    public Task Firefox_on_relay_only_talks_to_ours() =>
        RelayOnlyAsync(configuration => BrowserPeer.OpenAsync(firefox, configuration));

    private async Task RelayOnlyAsync(Func<string, Task<BrowserPeer>> open)
    {
        using var host = new RtcEndpoint(new RtcEndpointOptions { Addresses = [IPAddress.Loopback] });
        using var ours = new RtcPeerConnection(new RtcConfiguration { IceServers = [coturn.Udp] }, host);
        await using var page = await open(
            $$"""
            {
              iceTransportPolicy: 'relay',
              iceServers: [{ urls: 'turn:127.0.0.1:{{coturn.Port}}', username: 'user', credential: 'secret' }],
            }
            """
        );
        ours.Accept(await page.AnswerAsync(await ours.GatherAsync()));
        await Task.WhenAll(ours.OpenAsync(), page.OpenAsync());
        await Peers.AssertEchoesAsync(ours, 60_000);
        Assert.Equal(
            "relay",
            await page.GetAsync<string>(
                """
                async () => {
                  for (let tries = 0; tries < 100; tries++) {
                    const all = await pc.getStats();
                    const pair = [...all.values()].find((s) => s.type === 'candidate-pair' && s.state === 'succeeded');
                    if (pair) return all.get(pair.localCandidateId).candidateType;
                    await new Promise((waited) => setTimeout(waited, 100));
                  }
                  return 'no pair has succeeded';
                }
                """
            )
        );
    }
}
