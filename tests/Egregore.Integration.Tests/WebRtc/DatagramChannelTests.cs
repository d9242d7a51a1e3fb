using System.Net;
using System.Net.Sockets;
using System.Text.RegularExpressions;
using Egregore.WebRtc.Ice;
using Egregore.WebRtc.Sctp;
using Egregore.WebRtc.Stun;

namespace Egregore.WebRtc.Tests;

/// <summary>The server's end of an unreliable channel, against a full peer connection.</summary>
public sealed class DatagramChannelTests : IDisposable
{
    private readonly RtcEndpoint _server = Peers.LoopbackHost();
    private readonly RtcEndpoint _clientHost = Peers.LoopbackHost();
    private readonly RtcPeerConnection _client;
    private readonly RtcDataChannel _channel;
    private readonly RtcDatagramChannel _served;
    private int _received;
    private long _ageMs;
    private bool _echoes = true;

    public DatagramChannelTests()
    {
        _client = new RtcPeerConnection(new(), _clientHost);
        _channel = _client.Unreliable;
        _client.Offer();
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
        // Packets are lost from the first connectivity check onwards.
        _server.ReceiveHook = _clientHost.ReceiveHook = () =>
            new Random(Interlocked.Increment(ref packets)).Next(10) == 0;
        await ConnectAsync();

        foreach (var size in Enumerable.Range(1, 60).Append(RtcDatagramChannel.MessageBytesMax))
        {
            var message = Enumerable.Range(0, size).Select(i => (byte)(i + size)).ToArray();
            await Peers.UntilAsync(() =>
            {
                _channel.Send(message);
                while (inbox.TryRead(out var echo))
                {
                    if (echo.SequenceEqual(message))
                        return true;
                }

                return false;
            });
        }
    }

    [Fact]
    public async Task A_message_that_has_waited_in_the_socket_knows_its_age()
    {
        await ConnectAsync();
        using var gate = new ManualResetEventSlim();
        var arrivals = 0;
        _server.ReceiveHook = () => Interlocked.Increment(ref arrivals) == 1 && !gate.Wait(Peers.WaitTimeout);
        _channel.Send([1]);
        await Peers.UntilAsync(() => Volatile.Read(ref arrivals) > 0);
        _channel.Send([2]);
        await Task.Delay(300);

        // The port is still held up, and draining gives up.
        _server.Drain(TimeSpan.Zero);
        Assert.Equal(0, _received);
        gate.Set();

        await Peers.UntilAsync(() => Volatile.Read(ref _received) == 2);
        Assert.InRange(_ageMs, 150, Peers.WaitTimeout.TotalMilliseconds);
    }

    [Fact]
    public async Task A_batch_sends_all_its_datagrams_at_its_end_although_one_cannot_be_sent()
    {
        const int Count = 100;
        using var receiver = new UdpClient(new IPEndPoint(IPAddress.Loopback, 0));
        var address = TransportAddress.From(IPAddress.Loopback, ((IPEndPoint)receiver.Client.LocalEndPoint!).Port);
        var batch = new RtcSendBatch();

        batch.Begin();
        _server.Sockets[0].Send(TransportAddress.From(IPAddress.Broadcast, 9), [0]);
        _server.Sockets[0].Send(address, [0]);
        Assert.Equal(0, receiver.Available);
        for (byte i = 1; i < Count; i++)
            _server.Sockets[0].Send(address, [i]);
        batch.End();
        await Task.Run(batch.Send);

        HashSet<byte> received = [];
        while (received.Count < Count)
            Assert.True(received.Add((await receiver.ReceiveAsync().WaitAsync(Peers.WaitTimeout)).Buffer.Single()));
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

        await Peers.UntilAsync(() => Volatile.Read(ref _received) == 100);
        Assert.InRange(sent, 1, 1 + (4 * clock.Elapsed.TotalSeconds));
    }

    [Fact]
    public async Task Another_address_is_not_answered_even_with_the_password()
    {
        await ConnectAsync();
        using var stranger = new UdpClient(new IPEndPoint(IPAddress.Loopback, 0));

        stranger.Send(Check(), _server.Sockets[0].Local.ToEndPoint());
        // The server handles datagrams in order.
        var inbox = _channel.Inbox();
        _channel.Send([1]);
        await inbox.NextAsync();

        Assert.Equal(0, stranger.Available);
    }

    [Fact]
    public async Task A_flood_closes_the_channel_and_leaves_nothing_behind()
    {
        await ConnectAsync();

        await Peers.UntilAsync(() =>
        {
            using (_client.Transport.Enter())
            {
                for (var i = 0; i < 200; i++)
                    _client.Transport.SendPacket(new byte[16]);
            }

            return _server.ConnectionCount == 0;
        });

        _served.Dispose();
        Assert.Equal((0, 0), (_server.EntryCount, _server.ConnectionCount));
    }

    [Fact]
    public void Bad_checks_close_their_own_channel_and_use_up_nothing_of_the_host()
    {
        using var second = new RtcDatagramChannel(
            _server,
            RtcCertificate.Generate(),
            _client.LocalDescription!.Sdp,
            [],
            Echo
        );
        var (check, source, answers) = (Check(password: "a guess"), Peers.Address("127.0.0.1", 9), 0);
        _server.SendHook = (_, _, _) => ++answers > 0;

        for (var i = 0; i < 10_000; i++)
            _server.Dispatch(_server.Sockets[0], source, check);
        _server.Dispatch(_server.Sockets[0], source, Check(second.Answer));

        Assert.Equal((1, 1), (_server.ConnectionCount, answers));
    }

    [Fact]
    public void A_heartbeat_is_echoed_once_a_second()
    {
        var replies = 0;
        var association = new DatagramAssociation(_ => replies++);
        var writer = new PacketWriter(new byte[1_200]);
        writer.Chunk(ChunkType.Heartbeat, 0, 1_000);

        for (var ms = 0; ms < 3_000; ms++)
            association.Receive(writer.Finish(0), ms * 1_000);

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

            association.Receive(packet, nowUs: i * 1_000_000L);
            DatagramAssociation.Deliver(packet, _ => messages++);

            Assert.InRange(replies - before, 0, 1);
        }

        Assert.NotEqual(0, messages);
    }

    [Fact]
    public async Task A_check_with_a_wrong_password_does_not_take_the_channel()
    {
        using var stranger = new UdpClient(new IPEndPoint(IPAddress.Loopback, 0));

        stranger.Send(Check(password: "a guess"), _server.Sockets[0].Local.ToEndPoint());
        using var owner = await ClaimAsync();

        Assert.Equal(0, stranger.Available);
    }

    [Fact]
    public async Task An_address_has_one_channel_which_answers_only_requests()
    {
        using var second = new RtcDatagramChannel(
            _server,
            RtcCertificate.Generate(),
            _client.LocalDescription!.Sdp,
            [IPAddress.Loopback],
            Echo
        );
        using var owner = await ClaimAsync();
        using var other = new UdpClient(new IPEndPoint(IPAddress.Loopback, 0));

        owner.Send(Check(type: StunClass.Indication));
        owner.Send(Check(second.Answer));
        // The server handles datagrams in order.
        other.Send(Check(second.Answer), _server.Sockets[0].Local.ToEndPoint());
        await other.ReceiveAsync().WaitAsync(Peers.WaitTimeout);

        Assert.Equal(0, owner.Available);
    }

    [Fact]
    public async Task A_flood_of_checks_closes_the_channel()
    {
        using var owner = await ClaimAsync();
        var check = Check();

        await Peers.UntilAsync(() =>
        {
            for (var i = 0; i < 200; i++)
                owner.Send(check);
            return _server.ConnectionCount == 0;
        });
    }

    [Fact]
    public async Task A_handshake_that_does_not_end_closes_the_channel()
    {
        using var owner = await ClaimAsync();

        await Peers.UntilAsync(() => owner.Send([22, 254, 253]) > 0 && _server.ConnectionCount == 0);
    }

    [Fact]
    public void Fragments_and_overlong_messages_are_not_delivered()
    {
        List<int> sizes = [];

        foreach (var (flags, size) in (ReadOnlySpan<(byte, int)>)[(1, 5), (2, 6), (3, 7), (3, 1_101)])
        {
            DatagramAssociation.Deliver(Packet(ChunkType.Data, new byte[12 + size], flags), message =>
                sizes.Add(message.Length)
            );
        }

        Assert.Equal([7], sizes);
    }

    [Fact]
    public void Nothing_is_sent_before_the_handshake_or_beyond_the_size_limit()
    {
        var sent = 0;
        var association = new DatagramAssociation(_ => sent++);

        association.Send([1]);
        association.Receive(Packet(ChunkType.CookieEcho, []), nowUs: 0);
        association.Send(new byte[DatagramAssociation.MessageBytesMax + 1]);

        // Only the response to the cookie was sent.
        Assert.Equal(1, sent);
    }

    [Fact]
    public void The_highest_number_is_acknowledged_and_a_client_with_gaps_is_told_to_skip_them()
    {
        byte[] last = [];
        var association = new DatagramAssociation(packet => last = packet.ToArray());
        association.Receive(Packet(ChunkType.CookieEcho, []), nowUs: 0);

        association.Receive(Packet(ChunkType.Data, [0, 0, 0, 9]), nowUs: 0);
        association.Receive(Packet(ChunkType.Data, [0, 0, 0, 8]), nowUs: 0);
        association.Receive(Packet(ChunkType.Sack, [0, 0, 0, 0, 0, 0, 0, 0, 0, 1, 0, 0]), nowUs: 0);
        association.Send([]);

        var chunks = new ChunkReader(last.AsSpan(PacketWriter.HeaderBytes));
        Assert.True(chunks.Next() && chunks is { Type: ChunkType.Sack, Value: [0, 0, 0, 9, ..] });
        Assert.True(chunks.Next() && chunks.Type == ChunkType.ForwardTsn);
    }

    [Fact]
    public async Task Packets_in_different_seconds_do_not_count_as_a_flood()
    {
        using var owner = await ClaimAsync();
        var check = Check();

        for (var sent = 1; sent < 1_200; sent++)
        {
            owner.Send(check);
            await owner.ReceiveAsync().WaitAsync(Peers.WaitTimeout);
            if (sent == 600)
                await Task.Delay(1_100);
        }
    }

    [Fact]
    public async Task The_last_flight_of_the_handshake_is_repeated_if_it_is_lost()
    {
        const byte ChangeCipherSpec = 20;
        var flights = 0;
        _server.SendHook = (_, _, datagram) =>
            datagram[0] == ChangeCipherSpec && Interlocked.Increment(ref flights) == 1;

        await ConnectAsync();

        Assert.InRange(flights, 2, int.MaxValue);
    }

    private static byte[] Packet(byte type, byte[] value, byte flags = 0)
    {
        var buffer = new byte[2_000];
        var writer = new PacketWriter(buffer);
        value.CopyTo(writer.Chunk(type, flags, value.Length));
        return buffer[..writer.Length];
    }

    /// <summary>A connectivity check; by default for the served channel, and with its password.</summary>
    private byte[] Check(string? answer = null, string? password = null, StunClass type = StunClass.Request)
    {
        answer ??= _served.Answer;
        password ??= Regex.Match(answer, "pwd:(.+)\r").Groups[1].Value;
        return Peers.Check(Regex.Match(answer, "ufrag:(.+)\r").Groups[1].Value, password, type);
    }

    /// <summary>A socket whose address the channel has accepted.</summary>
    private async Task<UdpClient> ClaimAsync()
    {
        var socket = new UdpClient(new IPEndPoint(IPAddress.Loopback, 0));
        socket.Connect(_server.Sockets[0].Local.ToEndPoint());
        socket.Send(Check());
        await socket.ReceiveAsync().WaitAsync(Peers.WaitTimeout);
        return socket;
    }

    private Task ConnectAsync()
    {
        _client.Accept(_served.Answer);
        return _client.OpenAsync();
    }

    private void Echo(ReadOnlySpan<byte> message)
    {
        _ageMs = _served.MessageAgeMs;
        Interlocked.Increment(ref _received);
        if (_echoes)
            _served.Send(message);
    }
}
