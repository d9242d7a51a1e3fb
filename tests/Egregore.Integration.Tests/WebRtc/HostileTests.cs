using System.Net;
using System.Net.Sockets;
using System.Text.RegularExpressions;
using Egregore.WebRtc.Sctp;

namespace Egregore.WebRtc.Tests;

/// <summary>Attacks on a host, by strangers on the network and by its own peers.</summary>
public sealed class HostileTests
{
    [Fact]
    public async Task A_stranger_gets_nothing_back_whatever_it_sends()
    {
        const int Datagrams = 3_000;
        using var pair = new EchoPair();
        await pair.ConnectAsync();
        using var stranger = new UdpClient(new IPEndPoint(IPAddress.Loopback, 0));
        var before = pair.Dropped;
        for (var i = 0; i < Datagrams; i++)
        {
            var datagram = (i % 6) switch
            {
                0 => Peers.Check(pair.B.Transport.Agent.Credentials.Ufrag, "not the password"),
                1 => Peers.Check("nobody00", "not the password"),
                // DTLS: the start of a ClientHello, application data, an alert.
                2 => [22, 254, 253, 0, 0, 0, 0, 0, 0, 0, 0, 0, 25, 1, 0, 0, 13, .. new byte[21]],
                3 => [23, 254, 253, 0, 1, 0, 0, 0, 0, 0, 9, 0, 40, .. new byte[40]],
                4 => [21, 254, 253, 0, 1, 0, 0, 0, 0, 0, 9, 0, 2, 1, 0],
                _ => Peers.RandomBytes(i % 1_200),
            };
            stranger.Send(datagram, new IPEndPoint(IPAddress.Loopback, pair.HostB.Port));
            if (i % 100 == 99)
                await Peers.UntilAsync(() => pair.Dropped >= before + i - 50);
        }

        await pair.EchoAsync(10);
        await Peers.UntilAsync(() => pair.Dropped >= before + (Datagrams * 9 / 10));
        Assert.Equal(0, stranger.Available);
        Assert.Single(pair.B.Transport.Agent.CheckList.Pairs);
    }

    [Fact]
    public async Task Datagrams_replayed_from_another_address_deliver_nothing_and_do_not_move_the_connection()
    {
        var captured = new System.Collections.Concurrent.ConcurrentQueue<byte[]>();
        using var pair = new EchoPair();
        pair.HostA.SendHook = (_, _, datagram) =>
        {
            captured.Enqueue(datagram.ToArray());
            return false;
        };
        var received = pair.B.Reliable.Inbox();
        await pair.ConnectAsync();
        await pair.EchoAsync(10);
        var all = captured.ToArray();
        Assert.Contains(all, bytes => bytes[0] < 4);
        Assert.Contains(all, bytes => bytes[0] == 23);

        using var stranger = new UdpClient(new IPEndPoint(IPAddress.Loopback, 0));
        foreach (var bytes in all)
            stranger.Send(bytes, new IPEndPoint(IPAddress.Loopback, pair.HostB.Port));
        await Peers.UntilAsync(() => stranger.Available > 0);
        await pair.EchoAsync(11);

        Assert.Equal(pair.HostA.Port, pair.B.Transport.Agent.Selected!.Remote.Address.Port);
        Assert.Equal((10, 11), ((await received.NextAsync()).Length, (await received.NextAsync()).Length));
        // Genuine checks are answered, with at most three times their bytes (RFC 9000 section 8.1).
        var back = 0;
        while (stranger.Available > 0)
            back += stranger.Client.Receive(new byte[2_000]);
        Assert.InRange(back, 0, 3 * all.Where(bytes => bytes[0] < 4).Sum(bytes => bytes.Length));
    }

    [Fact]
    public async Task A_peer_that_forges_another_players_address_neither_blocks_nor_takes_that_link()
    {
        using var pair = new EchoPair();
        using var attacked = new RtcPeerConnection(new(), pair.HostB);
        attacked.Offer();
        var credentials = attacked.Transport.Agent.Credentials;
        var check = Peers.Check(credentials.Ufrag, credentials.Password);

        pair.HostB.Dispatch(pair.HostB.Sockets[0], pair.HostA.Sockets[0].Local, check);
        await pair.ConnectAsync();
        pair.HostB.Dispatch(pair.HostB.Sockets[0], pair.HostA.Sockets[0].Local, check);

        await pair.EchoAsync(10);
    }

    [Fact]
    public async Task A_peer_that_breaks_the_protocol_ends_only_its_own_connection()
    {
        using var good = new EchoPair();
        await good.ConnectAsync();
        using var evilHost = Peers.LoopbackHost();
        using var evil = new RtcPeerConnection(new(), evilHost);
        using var victim = new RtcPeerConnection(new(), good.HostB);
        await Peers.ConnectAsync(evil, victim);

        using (evil.Transport.Enter())
            evil.Transport.Sctp.Sender!.TryEnqueue(SctpStream.Reliable, new byte[1 << 20]);

        await victim.StateAsync(RtcPeerConnectionState.Failed);
        Assert.Contains("violated", victim.FailureReason, StringComparison.Ordinal);
        await good.EchoAsync(10);
    }

    [Fact]
    public async Task A_certificate_that_does_not_match_its_fingerprint_fails_the_connection_before_it_opens()
    {
        using var pair = new EchoPair();
        var first = new TaskCompletionSource<RtcPeerConnectionState>();
        pair.B.ConnectionStateChanged += state => first.TrySetResult(state);
        var forged = Regex.Replace(pair.A.Offer(), @"sha-256 \S+", "sha-256 " + RtcCertificate.Generate().Fingerprint);

        pair.A.Accept(pair.B.Answer(forged));

        Assert.Equal(RtcPeerConnectionState.Failed, await first.Task.WaitAsync(Peers.WaitTimeout));
        Assert.Contains("fingerprint", pair.B.FailureReason, StringComparison.Ordinal);
    }

    [Fact]
    public void After_too_many_wrong_passwords_a_strangers_checks_are_dropped_for_a_second()
    {
        var (clock, answers) = (new TestClock(runs: false), 0);
        using var pair = new EchoPair(time: clock);
        pair.B.Offer();
        pair.HostB.SendHook = (_, _, _) => ++answers > 0;
        var credentials = pair.B.Transport.Agent.Credentials;

        for (var i = 0; i < RtcEndpoint.FailedChecksPerSecondMax; i++)
            Check("a guess");
        Check(credentials.Password);
        Assert.Equal(0, answers);

        clock.Seconds++;
        Check(credentials.Password);
        Assert.Equal(1, answers);

        void Check(string password) =>
            pair.HostB.Dispatch(
                pair.HostB.Sockets[0],
                Peers.Address("198.51.100.7", 4444),
                Peers.Check(credentials.Ufrag, password)
            );
    }
}
