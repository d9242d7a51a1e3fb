using System.Net;
using System.Net.Sockets;
using System.Text.RegularExpressions;
using Egregore.WebRtc.Sctp;
using Egregore.WebRtc.Stun;

namespace Egregore.WebRtc.Tests;

/// <summary>The server's end of an unreliable channel, against a full peer connection.</summary>
public sealed class DatagramChannelTests : IDisposable
{
    private readonly RtcHost _server = Peers.LoopbackHost();
    private readonly RtcHost _clientHost = Peers.LoopbackHost();
    private readonly RtcPeerConnection _client;
    private readonly RtcDataChannel _channel;
    private readonly RtcDatagramChannel _served;
    private int _received;
    private bool _echoes = true;

    public DatagramChannelTests()
    {
        _client = new RtcPeerConnection(host: _clientHost);
        _channel = _client.CreateDataChannel(
            "motion",
            new()
            {
                Negotiated = true,
                Id = 1,
                Ordered = false,
                MaxRetransmits = 0,
            }
        );
        _client.SetLocalDescription();
        _served = new(_server, RtcCertificate.Generate(), _client.LocalDescription!.Sdp, [IPAddress.Loopback], Echo);
    }

    public void Dispose()
    {
        foreach (var owned in (IDisposable[])[_client, _served, _clientHost, _server])
            owned.Dispose();
    }

    [Fact]
    public async Task Messages_of_any_size_pass_both_ways_although_packets_are_lost()
    {
        var (inbox, packets) = (_channel.Inbox(), 0);
        // From the first check on.
        _server.ReceiveHook = _clientHost.ReceiveHook = () =>
            new Random(Interlocked.Increment(ref packets)).Next(10) == 0;
        await ConnectAsync();

        foreach (var size in Enumerable.Range(1, 60).Append(RtcDatagramChannel.MessageBytesMax))
        {
            var message = Enumerable.Range(0, size).Select(i => (byte)(i + size)).ToArray();
            await UntilAsync(() =>
            {
                _channel.Send(message);
                while (inbox.TryRead(out var echo))
                {
                    if (echo.Bytes.SequenceEqual(message))
                        return true;
                }

                return false;
            });
        }
    }

    [Fact]
    public async Task A_silent_server_acknowledges_four_times_a_second_and_holds_nothing_back()
    {
        await ConnectAsync();
        var (sent, clock) = (0, System.Diagnostics.Stopwatch.StartNew());
        _echoes = false;
        _server.SendHook = (_, _, datagram) =>
            !StunMessage.LooksLikeStun(datagram) && Interlocked.Increment(ref sent) < 0;

        for (var i = 0; i < 100; i++, await Task.Delay(10))
            _channel.Send(new byte[40]);

        await UntilAsync(() => Volatile.Read(ref _received) == 100);
        Assert.InRange(sent, 1, 1 + (4 * clock.Elapsed.TotalSeconds));
    }

    [Fact]
    public async Task Another_address_is_not_answered_even_with_the_password()
    {
        await ConnectAsync();
        using var stranger = new UdpClient(new IPEndPoint(IPAddress.Loopback, 0));
        var check = new byte[200];
        var length = WriteCheck(check);

        stranger.Send(check.AsSpan(0, length), _server.EndPoints[0]);
        // The server handles datagrams in order.
        var inbox = _channel.Inbox();
        _channel.Send([1]);
        await inbox.NextAsync();

        Assert.Equal(0, stranger.Available);

        int WriteCheck(Span<byte> buffer)
        {
            var writer = new StunWriter(buffer, StunClass.Request, StunMethod.Binding, default);
            writer.AddText(StunAttribute.Username, Regex.Match(_served.Answer, "ufrag:(.+)\r").Groups[1] + ":name");
            writer.AddIntegrity(
                System.Text.Encoding.ASCII.GetBytes(Regex.Match(_served.Answer, "pwd:(.+)\r").Groups[1].Value)
            );
            return writer.Length;
        }
    }

    [Fact]
    public async Task A_flood_closes_the_channel_and_leaves_nothing_behind()
    {
        await ConnectAsync();

        await UntilAsync(() =>
        {
            lock (_client.Gate)
            {
                for (var i = 0; i < 200; i++)
                    _client.Transport.SendPacket(new byte[16]);
            }

            return _server.ConnectionCount == 0;
        });

        Assert.Equal(0, _server.EntryCount);
    }

    [Fact]
    public void Bad_checks_close_their_own_channel_and_use_up_nothing_of_the_host()
    {
        var check = new byte[100];
        var writer = new StunWriter(check, StunClass.Request, StunMethod.Binding, default);
        writer.AddText(StunAttribute.Username, Regex.Match(_served.Answer, "ufrag:(.+)\r").Groups[1] + ":name");

        for (var i = 0; i < 10_000; i++)
        {
            _server.Dispatch(
                _server.Sockets[0],
                WebRtc.Ice.TransportAddress.From(IPAddress.Loopback, 9),
                check.AsSpan(0, writer.Length)
            );
        }

        Assert.Equal((0, 0), (_server.ConnectionCount, _server.StunDropped));
    }

    [Fact]
    public void A_heartbeat_is_echoed_once_a_second()
    {
        var replies = 0;
        var association = new DatagramAssociation(_ => replies++);
        var writer = new PacketWriter(new byte[1_200]);
        writer.Chunk(ChunkType.Heartbeat, 0, 1_000);

        for (var ms = 0; ms < 3_000; ms++)
            association.Receive(writer.Finish(0, 0, 0, checksum: false), ms * 1_000);

        Assert.Equal(3, replies);
    }

    [Fact]
    public void Any_packet_is_read_without_harm_and_gets_one_reply_at_most()
    {
        var (random, replies, messages) = (new Random(5), 0, 0);
        var association = new DatagramAssociation(_ => replies++);
        byte[] types =
        [
            ChunkType.Data,
            ChunkType.Init,
            ChunkType.Sack,
            ChunkType.Heartbeat,
            ChunkType.CookieEcho,
            ChunkType.ForwardTsn,
        ];
        var buffer = new byte[4_096];
        for (var i = 0; i < 20_000; i++)
        {
            var writer = new PacketWriter(buffer);
            for (var chunks = random.Next(4); chunks > 0; chunks--)
            {
                random.NextBytes(
                    writer.Chunk(
                        types[random.Next(types.Length)],
                        (byte)random.Next(16),
                        random.Next(i % 2 == 0 ? 20 : 1_300)
                    )
                );
            }

            var (packet, before) = (buffer[..random.Next(i % 5 == 0 ? 0 : writer.Length, writer.Length + 1)], replies);

            association.Receive(packet, nowUs: i);
            DatagramAssociation.Deliver(packet, _ => messages++);

            Assert.InRange(replies - before, 0, 1);
        }

        Assert.NotEqual(0, messages);
    }

    private static async Task UntilAsync(Func<bool> isSo)
    {
        using var patience = new CancellationTokenSource(Peers.Patience);
        while (!isSo())
            await Task.Delay(10, patience.Token);
    }

    private Task ConnectAsync()
    {
        _client.SetRemoteDescription(new(RtcSdpType.Answer, _served.Answer));
        return _channel.OpenAsync();
    }

    private void Echo(ReadOnlySpan<byte> message)
    {
        Interlocked.Increment(ref _received);
        if (_echoes)
            _served.Send(message);
    }
}
