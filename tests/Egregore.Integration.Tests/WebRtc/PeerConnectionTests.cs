namespace Egregore.WebRtc.Tests;

/// <summary>Two connections of ours in one process, over loopback.</summary>
public sealed class PeerConnectionTests
{
    private const string Fingerprint =
        "07:6E:16:12:1B:E6:83:5E:47:0E:A4:7B:28:FF:CD:B5:2E:3C:30:2E:2E:39:8C:E6:B2:F4:BF:0D:F0:9B:57:C4";

    private const string Offer = $"""
        v=0
        m=application 9 UDP/DTLS/SCTP webrtc-datachannel
        a=ice-ufrag:abcd
        a=ice-pwd:aMadeUpPasswordOfThisTest
        a=fingerprint:sha-256 {Fingerprint}

        """;

    [Theory]
    [InlineData(false, 0)]
    [InlineData(false, 3)]
    [InlineData(true, 0)]
    public async Task Both_channels_carry_messages(bool portable, int lossPercent)
    {
        using var pair = new EchoPair(portable: portable);
        pair.HostA.AddLoss(lossPercent);
        Assert.Equal(RtcSendResult.NotOpen, pair.A.Reliable.TrySend([1]));
        await pair.ConnectAsync();

        await Peers.AssertEchoesAsync(pair.A, 262_144);

        Assert.Equal(RtcSendResult.InvalidSize, pair.A.Reliable.TrySend(new byte[262_145]));
        Assert.Equal(RtcSendResult.InvalidSize, pair.A.Reliable.TrySend([]));
    }

    [Fact]
    public async Task Ports_share_their_hosts_threads_which_outlive_them()
    {
        using var host = Peers.LoopbackHost();
        for (var round = 0; round < 2; round++)
        {
            using var portA = host.OpenPort();
            using var portB = host.OpenPort();
            using var a = new RtcPeerConnection(new(), portA);
            using var b = new RtcPeerConnection(new(), portB);

            await Peers.ConnectAsync(a, b);

            Assert.Same(host.Timers, portA.Timers);
        }
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Closing_one_end_closes_the_other_and_leaves_nothing_on_the_hosts(bool offererCloses)
    {
        using var pair = new EchoPair();
        await pair.ConnectAsync();
        var (closer, other) = offererCloses ? (pair.A, pair.B) : (pair.B, pair.A);

        closer.Close();

        await other.StateAsync(RtcPeerConnectionState.Closed);
        Assert.Equal(RtcSendResult.NotOpen, other.Reliable.TrySend([1]));
        Assert.All([pair.HostA, pair.HostB], host => Assert.Equal((0, 0), (host.ConnectionCount, host.EntryCount)));
    }

    [Fact]
    public async Task A_new_connection_between_the_same_ports_replaces_the_old_one()
    {
        using var pair = new EchoPair();
        await pair.ConnectAsync();
        using var a = new RtcPeerConnection(new(), pair.HostA);
        using var b = new RtcPeerConnection(new(), pair.HostB);

        await Peers.ConnectAsync(a, b);
    }

    [Fact]
    public async Task A_peer_that_falls_silent_fails_the_connection_after_30_seconds()
    {
        var clock = new TestClock(runs: true);
        using var pair = new EchoPair(time: clock);
        await pair.ConnectAsync();
        pair.HostA.ReceiveHook = () => true;

        await Peers.UntilAsync(() =>
        {
            clock.Seconds++;
            pair.A.Transport.OnTimer();
            return pair.A.ConnectionState == RtcPeerConnectionState.Failed;
        });

        Assert.InRange(clock.Seconds, 10, 32);
        Assert.Contains("stopped answering", pair.A.FailureReason, StringComparison.Ordinal);
    }

    [Fact]
    public void A_peer_without_a_working_address_fails_the_connection_with_a_reason()
    {
        var clock = new TestClock(runs: false);
        using var pair = new EchoPair(time: clock);
        pair.A.Answer(Offer + "a=candidate:1 1 udp 1 127.0.0.1 9 typ host");
        Assert.Null(pair.A.FailureReason);

        clock.Seconds = 40;
        pair.A.Transport.OnTimer();

        Assert.Contains("TURN server", pair.A.FailureReason, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("v=0", "", "v=0")]
    [InlineData("m=application", "m=audio", "m=application")]
    [InlineData("a=ice-ufrag", "m=audio 9 UDP/TLS/RTP/SAVPF 111\na=ice-ufrag", "only section")]
    [InlineData("abcd", "abc", "ice-ufrag")]
    [InlineData("aMadeUp", "", "ice-pwd")]
    [InlineData("sha-256", "sha-1", "fingerprint")]
    [InlineData(":57:C4", "", "fingerprint")]
    public void A_description_that_cannot_be_used_has_a_reason(string text, string replacement, string reason)
    {
        using var pair = new EchoPair();
        var broken = new RtcSessionDescription(
            RtcSdpType.Offer,
            Offer.Replace(text, replacement, StringComparison.Ordinal)
        );

        Assert.False(pair.A.TrySetRemoteDescription(broken, out var error));

        Assert.Contains(reason, error, StringComparison.Ordinal);
    }

    [Fact]
    public void A_description_is_accepted_only_once_and_in_the_right_order()
    {
        using var pair = new EchoPair();
        Assert.False(pair.A.TrySetRemoteDescription(new(RtcSdpType.Answer, Offer), out _));
        pair.A.Offer();
        Assert.False(pair.A.TrySetRemoteDescription(new(RtcSdpType.Offer, Offer), out _));
        pair.A.Accept(Offer);
        Assert.False(pair.A.TrySetRemoteDescription(new(RtcSdpType.Answer, Offer), out _));
    }

    [Theory]
    [InlineData("", 65_536)]
    [InlineData("a=max-message-size:1100", 1_100)]
    [InlineData("a=max-message-size:0", int.MaxValue)]
    [InlineData("a=max-message-size:18446744073709551615", int.MaxValue)]
    public void The_peers_message_limit_is_read(string line, int limit) =>
        Assert.Equal(limit, Sdp.SessionDescription.TryParse(Offer + line, out _)!.MessageBytesMax);
}
