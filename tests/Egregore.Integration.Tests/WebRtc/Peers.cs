using System.Net;
using System.Text;
using System.Threading.Channels;
using Egregore.WebRtc.Ice;
using Egregore.WebRtc.Stun;

namespace Egregore.WebRtc.Tests;

/// <summary>Signalling in memory, and the events that tests wait for.</summary>
internal static class Peers
{
    public static readonly TimeSpan WaitTimeout = TimeSpan.FromSeconds(20);

    public static RtcEndpoint LoopbackHost() => new(new RtcEndpointOptions { Addresses = [IPAddress.Loopback] });

    /// <summary>Carries descriptions and candidates between two ends, and waits until both are connected.</summary>
    public static Task ConnectAsync(RtcPeerConnection offerer, RtcPeerConnection answerer)
    {
        offerer.IceCandidate += candidate =>
            _ = candidate is not null && answerer.TryAddIceCandidate(candidate, out var _);
        answerer.IceCandidate += candidate =>
            _ = candidate is not null && offerer.TryAddIceCandidate(candidate, out var _);
        offerer.Accept(answerer.Answer(offerer.Offer()));
        return Task.WhenAll(offerer.OpenAsync(), answerer.OpenAsync());
    }

    public static string Offer(this RtcPeerConnection connection)
    {
        connection.SetLocalDescription(connection.CreateOffer());
        return connection.LocalDescription!.Sdp;
    }

    public static string Answer(this RtcPeerConnection connection, string offer)
    {
        Assert.True(connection.TrySetRemoteDescription(new(RtcSdpType.Offer, offer), out var error), error);
        connection.SetLocalDescription(connection.CreateAnswer());
        return connection.LocalDescription!.Sdp;
    }

    public static void Accept(this RtcPeerConnection connection, string answer) =>
        Assert.True(connection.TrySetRemoteDescription(new(RtcSdpType.Answer, answer), out var error), error);

    /// <summary>Returns an offer with all candidates.</summary>
    public static async Task<string> GatherAsync(this RtcPeerConnection connection)
    {
        connection.Offer();
        await UntilAsync(() => connection.IceGatheringState == RtcIceGatheringState.Complete);
        return connection.LocalDescription!.Sdp;
    }

    public static Task OpenAsync(this RtcPeerConnection connection) =>
        connection.StateAsync(RtcPeerConnectionState.Connected);

    public static async Task StateAsync(this RtcPeerConnection connection, RtcPeerConnectionState state)
    {
        await UntilAsync(() => connection.ConnectionState >= state);
        Assert.True(connection.ConnectionState == state, $"{connection.ConnectionState}: {connection.FailureReason}");
    }

    public static async Task UntilAsync(Func<bool> condition)
    {
        using var timeout = new CancellationTokenSource(WaitTimeout);
        while (!condition())
            await Task.Delay(5, timeout.Token);
    }

    public static void Send(this RtcDataChannel channel, ReadOnlySpan<byte> message) =>
        Assert.Equal(RtcSendResult.Queued, channel.TrySend(message));

    public static ChannelReader<byte[]> Inbox(this RtcDataChannel channel)
    {
        var inbox = Channel.CreateUnbounded<byte[]>();
        channel.Message += (_, message) => inbox.Writer.TryWrite(message.ToArray());
        return inbox.Reader;
    }

    public static Task<byte[]> NextAsync(this ChannelReader<byte[]> inbox) =>
        inbox.ReadAsync().AsTask().WaitAsync(WaitTimeout);

    public static byte[] RandomBytes(int count)
    {
        var bytes = new byte[count];
        new Random(count).NextBytes(bytes);
        return bytes;
    }

    /// <summary>Checks a connection to a peer that echoes both channels, with messages up to the given size.</summary>
    public static async Task AssertEchoesAsync(RtcPeerConnection connection, int largest)
    {
        var (reliable, unreliable) = (connection.Reliable.Inbox(), connection.Unreliable.Inbox());
        int[] sizes = [1, 1_160, 1_161, 30_000, largest, .. Enumerable.Range(100, 100)];
        foreach (var size in sizes)
        {
            connection.Unreliable.Send(RandomBytes(1 + (size % 2_000)));
            connection.Unreliable.Send([0]);
            connection.Reliable.Send(RandomBytes(size));
        }

        foreach (var size in sizes)
            Assert.Equal(RandomBytes(size), await reliable.NextAsync());
        for (var i = 0; i < sizes.Length; i++)
        {
            var echo = await unreliable.NextAsync();
            Assert.True(echo is [0] || echo.SequenceEqual(RandomBytes(echo.Length)));
        }
    }

    /// <summary>A connectivity check.</summary>
    public static byte[] Check(string ufrag, string password, StunClass type = StunClass.Request)
    {
        var buffer = new byte[256];
        var writer = new StunWriter(buffer, type, StunMethod.Binding, default);
        writer.Add(StunAttribute.Username, Encoding.ASCII.GetBytes($"{ufrag}:peer"));
        writer.AddUInt32(StunAttribute.Priority, 1);
        writer.AddIntegrity(Encoding.ASCII.GetBytes(password));
        writer.AddFingerprint();
        return buffer[..writer.Length];
    }

    public static TransportAddress Address(string address, int port) =>
        TransportAddress.From(IPAddress.Parse(address), port);

    /// <summary>Makes a host drop datagrams in both directions and reorder some outgoing ones.</summary>
    public static void AddLoss(this RtcEndpoint host, int percent)
    {
        var (received, sent) = (new Random(1), new Random(2));
        host.ReceiveHook = () => received.Next(100) < percent;
        (Host.HostSocket Socket, TransportAddress To, byte[] Bytes)? held = null;
        host.SendHook = (socket, to, datagram) =>
        {
            lock (sent)
            {
                var roll = sent.Next(100);
                if (roll < percent)
                    return true;
                if (held is var (heldSocket, heldTo, bytes))
                {
                    socket.Socket.SendTo(datagram, to.ToEndPoint());
                    heldSocket.Socket.SendTo(bytes, heldTo.ToEndPoint());
                    held = null;
                    return true;
                }

                held = roll < 2 * percent ? (socket, to, datagram.ToArray()) : null;
                return held is not null;
            }
        };
    }
}

/// <summary>Two connections on separate hosts. B echoes both channels.</summary>
internal sealed class EchoPair : IDisposable
{
    private readonly ChannelReader<byte[]> _inbox;
    private int _dropped;

    public EchoPair(RtcConfiguration? configuration = null, bool portable = false, TimeProvider? time = null)
    {
        var options = new RtcEndpointOptions
        {
            Addresses = [IPAddress.Loopback],
            Portable = portable,
            Time = time ?? TimeProvider.System,
        };
        HostA = new RtcEndpoint(options);
        HostB = new RtcEndpoint(options with { OnUnknownDatagram = () => Interlocked.Increment(ref _dropped) });
        A = new RtcPeerConnection(configuration ?? new(), HostA);
        B = new RtcPeerConnection(configuration ?? new(), HostB);
        B.Reliable.Message += (channel, message) => channel.TrySend(message);
        B.Unreliable.Message += (channel, message) => channel.TrySend(message);
        _inbox = A.Reliable.Inbox();
    }

    public RtcEndpoint HostA { get; }

    public RtcEndpoint HostB { get; }

    public RtcPeerConnection A { get; }

    public RtcPeerConnection B { get; }

    /// <summary>The datagrams that B's host has rejected.</summary>
    public int Dropped => Volatile.Read(ref _dropped);

    public Task ConnectAsync() => Peers.ConnectAsync(A, B);

    public async Task EchoAsync(int size)
    {
        A.Reliable.Send(Peers.RandomBytes(size));
        Assert.Equal(Peers.RandomBytes(size), await _inbox.NextAsync());
    }

    public void Dispose()
    {
        foreach (var owned in (IDisposable[])[A, B, HostA, HostB])
            owned.Dispose();
    }
}

/// <summary>A clock that stands still, or follows real time, and that a test can advance.</summary>
internal sealed class TestClock(bool runs) : TimeProvider
{
    public int Seconds { get; set; }

    public override long GetTimestamp() => (runs ? base.GetTimestamp() : 0) + (Seconds * TimestampFrequency);
}
