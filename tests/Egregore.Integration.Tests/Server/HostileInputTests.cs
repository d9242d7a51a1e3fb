using System.Net;
using System.Net.Sockets;
using System.Net.WebSockets;
using System.Text;
using Egregore.Protocol;
using Egregore.Server.Tests.Support;

namespace Egregore.Server.Tests;

public sealed class HostileInputTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Random_truncated_and_altered_envelopes_are_refused_and_harm_nobody(bool pipes)
    {
        await using var server = await TestServer.StartAsync(
            o => o with { MessagesPerSecond = 100_000, OffencesMax = 1_000_000, BytesPerSecond = 100_000_000 },
            pipes: pipes
        );
        await using var good = await TestClient.JoinAsync(server);
        await using var bad = await TestClient.JoinAsync(server);
        var random = new Random(7);
        var action = new CallRequest
        {
            Request = 1,
            Reducer = "set-mark",
            Arguments = new SetMark { Id = 1, Text = "x" }.ToArray(),
        }.ToArray();
        var envelope = new byte[EnvelopeCodec.SizeMax(action.Length)];
        envelope = envelope[..EnvelopeCodec.Write(envelope, Kind.DeltaAck, 1, action)];
        for (var i = 0; i < 3000; i++)
        {
            var bytes = (i % 3) switch
            {
                0 => RandomBytes(random, random.Next(200)),
                1 => envelope[..random.Next(envelope.Length)],
                _ => Altered(random, envelope),
            };
            await bad.SendRawAsync(bytes);
            if (i % 500 == 499)
                await bad.PingAsync((uint)i);
        }

        await good.SendCallAsync(1, "set-mark", new SetMark { Id = 1, Text = "fine" }.ToArray());
        Assert.Equal(RefusalCode.None, (await good.ReceiveAsync(Kind.CallResult)).As<CallResult>().Code);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_message_over_the_bound_ends_the_connection_with_a_reason(bool pipes)
    {
        await using var server = await TestServer.StartAsync(pipes: pipes);
        await using var client = await TestClient.JoinAsync(server);
        await client.SendRawAsync(new byte[65_537]);
        Assert.Equal(RefusalCode.TooLarge, (await client.ReceiveUntilClosedAsync()).Code);
        Assert.Equal(WebSocketCloseStatus.MessageTooBig, client.CloseStatus);

        await using var inParts = await TestClient.JoinAsync(server);
        await inParts.SendRawAsync(new byte[40_000], final: false);
        await inParts.SendRawAsync(new byte[40_000]);
        Assert.Equal(RefusalCode.TooLarge, (await inParts.ReceiveUntilClosedAsync()).Code);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_message_in_fragments_is_one_message(bool pipes)
    {
        await using var server = await TestServer.StartAsync(pipes: pipes);
        await using var client = await TestClient.JoinAsync(server);
        var ping = new Ping { Id = 5, Sent = 1 }.ToArray();
        var bytes = new byte[EnvelopeCodec.SizeMax(ping.Length)];
        var length = EnvelopeCodec.Write(bytes, Kind.Ping, 1, ping);
        for (var i = 0; i < length - 1; i++)
            await client.SendRawAsync(bytes.AsMemory(i, 1), final: false);
        await client.SendRawAsync(bytes.AsMemory(length - 1, 1));
        Assert.Equal(5u, (await client.ReceiveAsync(Kind.Pong)).As<Pong>().Id);
    }

    [Fact]
    public async Task Text_is_refused()
    {
        await using var server = await TestServer.StartAsync();
        await using var client = await TestClient.JoinAsync(server);
        await client.SendRawAsync("{}"u8.ToArray(), WebSocketMessageType.Text);
        Assert.Equal(RefusalCode.Malformed, (await client.ReceiveUntilClosedAsync()).Code);
        Assert.Equal(WebSocketCloseStatus.InvalidMessageType, client.CloseStatus);
    }

    [Theory]
    [InlineData("8205616263")]
    [InlineData("C28500000000")]
    [InlineData("8385000000000000000000")]
    [InlineData("897E00FF00000000")]
    [InlineData("82FFFFFFFFFFFFFFFFFF00000000")]
    [InlineData("808000000000")]
    public async Task An_invalid_client_frame_ends_the_connection(string hex)
    {
        await using var server = await TestServer.StartAsync();
        await using var good = await TestClient.JoinAsync(server);
        using var socket = new TcpClient();
        await socket.ConnectAsync(IPAddress.Loopback, server.Server.Address.Port);
        var stream = socket.GetStream();
        await stream.WriteAsync(
            Encoding.ASCII.GetBytes(
                $"GET /ws HTTP/1.1\r\nHost: {server.Server.Address.Authority}\r\nConnection: Upgrade\r\nUpgrade: "
                    + $"websocket\r\nSec-WebSocket-Version: 13\r\nSec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\n\r\n"
            )
        );
        var answer = new StringBuilder();
        var buffer = new byte[1024];
        while (!answer.ToString().EndsWith("\r\n\r\n", StringComparison.Ordinal))
            answer.Append(Encoding.ASCII.GetString(buffer, 0, await stream.ReadAsync(buffer)));
        Assert.StartsWith("HTTP/1.1 101", answer.ToString(), StringComparison.Ordinal);
        // The example of RFC 6455, section 1.3.
        Assert.Contains("s3pPLMBiTxaQ9kYGzzhZRbK+xOo=", answer.ToString(), StringComparison.Ordinal);
        await stream.WriteAsync(Convert.FromHexString(hex));
        socket.Client.Shutdown(SocketShutdown.Send);
        while (await stream.ReadAsync(buffer) > 0) { }

        await good.PingAsync(1);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_flood_is_refused_and_cut_off_without_affecting_others(bool pipes)
    {
        await using var server = await TestServer.StartAsync(pipes: pipes);
        await using var good = await TestClient.JoinAsync(server);
        await using var flood = await TestClient.JoinAsync(server);
        var closed = flood.ReceiveUntilClosedAsync();
        var ping = Envelope(Kind.Ping, new Ping { Id = 1 }.ToArray());
        try
        {
            for (var i = 0; i < 100_000 && !closed.IsCompleted; i++)
                await flood.SendRawAsync(ping);
        }
        catch (WebSocketException)
        {
            // Cut off in the middle of a send.
        }

        Assert.Equal(RefusalCode.RateLimited, (await closed).Code);
        await good.PingAsync(9);
        await good.SendCallAsync(1, "set-mark", new SetMark { Id = 1, Text = "fine" }.ToArray());
        Assert.Equal(RefusalCode.None, (await good.ReceiveAsync(Kind.CallResult)).As<CallResult>().Code);
    }

    [Fact]
    public async Task First_rows_larger_than_the_send_queue_arrive()
    {
        await using var server = await TestServer.StartAsync(o =>
            o with
            {
                SendQueueBytesMax = 262_144,
                CallsPerSecond = 100_000,
                MessagesPerSecond = 100_000,
                BytesPerSecond = 100_000_000,
            }
        );
        await using var client = await TestClient.JoinAsync(server);
        for (var id = 1u; id <= 500; id++)
        {
            await client.SendCallAsync(
                id,
                "set-mark",
                new SetMark { Id = id, Text = new string('x', 4_000) }.ToArray()
            );
        }
        await client.ReceiveAsync(Kind.CallResult, result => result.As<CallResult>().Request == 500);
        await using var reader = await TestClient.JoinAsync(server);
        Assert.InRange((await reader.ReceiveAsync(Kind.Part)).Payload.Length, 1, 48 * 1_024);
        Assert.Equal(500, (await reader.MarksAsync()).Count());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    [Trait("Suite", "Full")]
    public async Task A_client_that_does_not_read_is_cut_off_without_affecting_others(bool pipes)
    {
        await using var server = await TestServer.StartAsync(
            o =>
                o with
                {
                    SendQueueBytesMax = 2 << 20,
                    RowBytesPerSecond = 100_000_000,
                    CallsPerSecond = 100_000,
                    MessagesPerSecond = 100_000,
                    BytesPerSecond = 100_000_000,
                },
            pipes: pipes
        );
        await using var slow = await TestClient.JoinAsync(server);
        await slow.PingAsync(1);
        await using var actor = await TestClient.JoinAsync(server);
        // Twenty megabytes: more than the queue and the kernel's buffers hold. Writes to one row within a tick are
        // merged, so each round waits until its rows were published.
        for (uint round = 0, request = 1; round < 20; round++)
        {
            var text = new string((char)('a' + round), 4_000);
            for (var id = 0u; id < 250; id++)
                await actor.SendCallAsync(request++, "set-mark", new SetMark { Id = id, Text = text }.ToArray());
            await actor.MarksAsync(until: marks => marks.Count(mark => mark.Text == text) == 250);
            // It defeats the flow control by acknowledging what it has not read.
            await slow.AcknowledgeAsync(uint.MaxValue);
        }

        server.Time.Advance(TimeSpan.FromSeconds(11));
        await server.WaitAsync(report =>
            report.Sessions.Any(session => session.Peer == slow.Key.Id.ToString() && !session.Connected)
        );
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    [Trait("Suite", "Full")]
    public async Task A_flood_of_messages_for_another_player_disconnects_the_sender(bool pipes)
    {
        await using var server = await TestServer.StartAsync(
            o =>
                o with
                {
                    DirectLinks = true,
                    SendQueueBytesMax = 262_144,
                    MessagesPerSecond = 100_000,
                    BytesPerSecond = 100_000_000,
                },
            pipes: pipes
        );
        await using var victim = await TestClient.JoinAsync(server);
        await using var flood = await TestClient.JoinAsync(server);
        await using var neighbour = await TestClient.JoinAsync(server);
        var closed = flood.ReceiveUntilClosedAsync();
        var gossip = new byte[30_000];
        try
        {
            // The victim reads nothing meanwhile, so its queue and the kernel's buffers eventually fill up.
            for (var i = 0; i < 10_000 && !closed.IsCompleted; i++)
                await flood.SendAsync(Kind.Gossip, gossip, victim.Key.Id);
        }
        catch (WebSocketException)
        {
            // Cut off in the middle of a send.
        }

        Assert.Contains("too many refused messages", (await closed).Text, StringComparison.Ordinal);
        // Another sender whose message is dropped is not penalized, and is notified.
        Refusal? refusal = null;
        for (var i = 1u; refusal is null; i++)
        {
            Assert.InRange(i, 1u, 1_000u);
            await neighbour.SendAsync(Kind.Gossip, gossip, victim.Key.Id);
            await neighbour.PingAsync(i, before =>
                refusal ??= before.Kind == Kind.Refusal ? before.As<Refusal>() : null
            );
        }

        Assert.Equal((RefusalCode.Overloaded, victim.Key.Id), (refusal.Code, refusal.Target));
        // The server's own messages had room all the time, and the victim is still in its session.
        await victim.PingAsync(2);
        await neighbour.SendAsync(Kind.Gossip, [1, 2, 3], victim.Key.Id);
        await victim.ReceiveAsync(Kind.Gossip, received => received.Payload.Length == 3);
    }

    private static byte[] RandomBytes(Random random, int length)
    {
        var bytes = new byte[length];
        random.NextBytes(bytes);
        return bytes;
    }

    private static byte[] Altered(Random random, byte[] envelope)
    {
        var bytes = envelope.ToArray();
        for (var i = 0; i < 3; i++)
            bytes[random.Next(bytes.Length)] = (byte)random.Next(256);
        return bytes;
    }

    private static byte[] Envelope(Kind kind, byte[] payload)
    {
        var bytes = new byte[EnvelopeCodec.SizeMax(payload.Length)];
        return bytes[..EnvelopeCodec.Write(bytes, kind, 1, payload)];
    }
}
