using Egregore.Protocol;
using Egregore.Server.Core.Tests.Support;
using Egregore.Testing;

namespace Egregore.Server.Core.Tests;

public sealed class HostileInputTests
{
    [Fact]
    public void Each_message_kind_with_an_invalid_payload_is_refused_with_a_reason()
    {
        var world = LineWorld.Start();
        var client = RawClient.Join(world);
        foreach (var kind in Enum.GetValues<Kind>().Where(kind => kind != Kind.Call))
        {
            // Refusals are limited to ten a second, so the clock advances between messages.
            world.Advance(seconds: 0.2);
            client.Send(kind, [9, 9, 255]);
            var refusal = client.Receive(Kind.Refusal).As<Refusal>();
            Assert.NotEqual(RefusalCode.None, refusal.Code);
            Assert.NotEqual("", refusal.Text);
        }

        client.Ping(1);
    }

    [Fact]
    public void A_batch_is_unpacked_into_its_messages_and_a_nested_batch_is_invalid()
    {
        var world = LineWorld.Start();
        var client = RawClient.Join(world);
        var ping = Envelopes.Write(Kind.Ping, 1, new Ping { Id = 8, Sent = 1 }.ToArray());
        client.Send(Kind.Batch, Batch(ping, ping));
        client.Receive(Kind.Pong);
        client.Receive(Kind.Pong);
        client.Send(Kind.Batch, Batch(Envelopes.Write(Kind.Batch, 1, Batch(ping))));
        Assert.Equal(RefusalCode.Malformed, client.Receive(Kind.Refusal).As<Refusal>().Code);
    }

    [Fact]
    public void A_timestamp_ahead_of_the_servers_clock_is_refused()
    {
        var world = LineWorld.Start();
        var client = RawClient.Join(world);
        var ahead = (ulong)(world.NowMs + 60_000) << 16;
        client.Send(Kind.Ping, new Ping { Id = 1 }, time: ahead);
        Assert.Equal(RefusalCode.BadTime, client.Receive(Kind.Refusal).As<Refusal>().Code);
        client.Ping(2);
    }

    [Fact]
    public void Reducer_calls_have_their_own_rate_limit()
    {
        var world = LineWorld.Start(LineWorld.Unlinked with { CallsPerSecond = 2 });
        var client = RawClient.Join(world);
        for (var request = 1u; request <= 20; request++)
            client.SendCall(request, "set-mark", new SetMark { Id = request, Text = "x" }.ToArray());
        Assert.Equal(RefusalCode.RateLimited, client.Receive(Kind.Refusal).As<Refusal>().Code);
        client.Ping(1);
    }

    [Fact]
    public void A_flood_of_messages_for_another_player_disconnects_the_sender()
    {
        var world = LineWorld.Start(
            new()
            {
                SendQueueBytesMax = 262_144,
                MessagesPerSecond = 100_000,
                BytesPerSecond = 100_000_000,
            }
        );
        var (victim, flood, neighbour) = (RawClient.Join(world), RawClient.Join(world), RawClient.Join(world));
        var gossip = new byte[30_000];
        victim.Connection.IsStalled = true;
        for (var i = 0; i < 10_000 && !flood.Connection.IsClosing; i++)
        {
            flood.Send(Kind.Gossip, gossip, victim.Id);
            world.Advance(seconds: 0);
        }

        Assert.Contains("too many refused messages", flood.ReceiveUntilClosed().Text, StringComparison.Ordinal);

        // A sender that loses one message is notified, and stays connected.
        neighbour.Send(Kind.Gossip, gossip, victim.Id);
        var refusal = neighbour.Receive(Kind.Refusal).As<Refusal>();
        Assert.Equal((RefusalCode.Overloaded, victim.Id), (refusal.Code, refusal.Target));

        // The server's own messages always had space in the queue.
        victim.Connection.IsStalled = false;
        victim.Ping(2);
        neighbour.Send(Kind.Gossip, [1, 2, 3], victim.Id);
        victim.Receive(Kind.Gossip, received => received.Payload.Length == 3);
    }

    private static byte[] Batch(params byte[][] envelopes)
    {
        var bytes = new byte[4096];
        var writer = new BatchWriter(bytes);
        foreach (var envelope in envelopes)
            Assert.True(writer.TryAdd(envelope));
        return bytes[..writer.Length];
    }
}
