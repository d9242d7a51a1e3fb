using Egregore.WebRtc.Ice;

namespace Egregore.WebRtc.Tests;

/// <summary>
/// A connection that has failed says why, and what helps. Its periods are a fraction of the usual ones.
/// </summary>
public sealed class FailureReasonTests
{
    private const string Fingerprint =
        "07:6E:16:12:1B:E6:83:5E:47:0E:A4:7B:28:FF:CD:B5:2E:3C:30:2E:2E:39:8C:E6:B2:F4:BF:0D:F0:9B:57:C4";

    private const string OfferOfNobody = $"""
        v=0
        o=- 1 2 IN IP4 127.0.0.1
        s=-
        t=0 0
        m=application 9 UDP/DTLS/SCTP webrtc-datachannel
        c=IN IP4 0.0.0.0
        a=mid:0
        a=ice-ufrag:abcd
        a=ice-pwd:aMadeUpPasswordOfThisTest
        a=fingerprint:sha-256 {Fingerprint}
        a=setup:actpass
        a=sctp-port:5000

        """;

    private static readonly RtcConfiguration Hasty = new()
    {
        Ice = new IceSettings
        {
            PatienceUs = 1_000_000,
            RtoUs = 50_000,
            AttemptsMax = 4,
            ConsentIntervalUs = 200_000,
            ConsentTimeoutUs = 1_000_000,
            DisconnectedAfterUs = 500_000,
        },
    };

    [Theory]
    [InlineData("a=end-of-candidates\n", RtcIceTransportPolicy.All, "none of its addresses")]
    [InlineData("a=candidate:1 1 udp 1 127.0.0.1 9 typ host\n", RtcIceTransportPolicy.All, "TURN server")]
    [InlineData("a=candidate:1 1 udp 1 127.0.0.1 9 typ host\n", RtcIceTransportPolicy.Relay, "IceTransportPolicy")]
    public async Task No_way_to_the_peer(string candidates, RtcIceTransportPolicy policy, string says)
    {
        using var host = Peers.LoopbackHost();
        using var connection = new RtcPeerConnection(Hasty with { IceTransportPolicy = policy }, host);
        var failed = connection.StateAsync(RtcPeerConnectionState.Failed);
        connection.SetRemoteDescription(new RtcSessionDescription(RtcSdpType.Offer, OfferOfNobody + candidates));
        connection.SetLocalDescription();
        Assert.Null(connection.FailureReason);
        await failed;
        Assert.Contains(says, connection.FailureReason, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_peer_that_falls_silent_and_comes_back()
    {
        using var hostA = Peers.LoopbackHost();
        using var hostB = Peers.LoopbackHost();
        // Both handshakes have to outlast a pause of the machine.
        var configuration = new RtcConfiguration
        {
            Ice = new IceSettings
            {
                ConsentIntervalUs = 200_000,
                ConsentTimeoutUs = 4_000_000,
                DisconnectedAfterUs = 500_000,
            },
        };
        using var a = new RtcPeerConnection(configuration, hostA);
        using var b = new RtcPeerConnection(configuration, hostB);
        var channel = a.CreateDataChannel("x");
        Peers.Connect(a, b);
        await channel.OpenAsync();
        var failed = Task.WhenAll(
            a.StateAsync(RtcPeerConnectionState.Failed),
            b.StateAsync(RtcPeerConnectionState.Failed)
        );
        BadNetwork.Apply(hostA, 100, 1, receivingToo: true);
        await failed;
        Assert.Contains("stopped answering", a.FailureReason, StringComparison.Ordinal);
        (hostA.SendHook, hostA.ReceiveHook) = (null, null);
        var back = a.StateAsync(RtcPeerConnectionState.Connected);
        Peers.Negotiate(a, b, new RtcOfferOptions { IceRestart = true });
        await back;
        Assert.Null(a.FailureReason);
    }
}
