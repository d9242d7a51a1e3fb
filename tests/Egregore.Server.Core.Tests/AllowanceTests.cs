using Egregore.Protocol;
using Egregore.Server.Core.Tests.Support;

namespace Egregore.Server.Core.Tests;

/// <summary>Rate limits belong to a player's key: neither resuming nor a new session refills them.</summary>
public sealed class AllowanceTests
{
    [Theory]
    [InlineData("resume")]
    [InlineData("replace")]
    [InlineData("goodbye")]
    public void Reconnecting_does_not_refill_calls_or_chat(string how)
    {
        var world = LineWorld.Start(LineWorld.Unlinked with { CallsPerSecond = 2 });
        var (ada, eve) = (RawClient.Join(world), RawClient.Join(world));
        var (startMs, request) = (world.NowMs, 0u);
        for (var round = 0; round < 10; round++)
        {
            for (var i = 0; i < ProtocolLimits.ChatBurst; i++)
            {
                eve.SendCall(++request, "set-mark", new SetMark { Id = request }.ToArray());
                eve.Send(Kind.Chat, "spam"u8.ToArray());
            }

            world.Advance(seconds: 0.1);
            if (how == "goodbye")
                eve.Send(Kind.PeerLeave, new PeerLeave { Peer = eve.Id });
            eve = RawClient.Join(world, eve.Key, how == "resume" ? eve.Welcome.Session : 0);
        }

        var seconds = (world.NowMs - startMs) / 1_000.0;
        Assert.InRange(world.Rows<Mark>().Count, 4, 4 + (2 * seconds));
        Assert.InRange(
            ada.Drain().Count(message => message.Kind == Kind.Chat),
            ProtocolLimits.ChatBurst,
            ProtocolLimits.ChatBurst + (ProtocolLimits.ChatPerSecond * seconds)
        );
    }

    [Fact]
    public void Reconnecting_does_not_forgive_offences()
    {
        var world = LineWorld.Start(LineWorld.Unlinked with { OffencesMax = 10 });
        var eve = RawClient.Join(world);
        Offend();
        Assert.False(eve.Connection.IsClosing);

        eve = RawClient.Join(world, eve.Key);
        Offend();
        Assert.True(eve.Connection.IsClosing);

        void Offend()
        {
            for (var i = 0; i < 8; i++)
                eve.Send(Kind.Vote, [9, 9, 255]);
            world.Advance(seconds: 0.1);
        }
    }

    [Fact]
    public void Reconnecting_does_not_repeat_the_draw_for_long_links()
    {
        var world = LineWorld.Start(LineWorld.Linked);
        var players = Enumerable.Range(0, 13).Select(_ => RawClient.Join(world)).ToArray();
        var answers = 0;
        for (var i = 0; i < 5; i++)
        {
            var eve = RawClient.Join(world, players[0].Key);
            eve.Send(Kind.Introductions, []);
            world.Advance(seconds: 1);
            answers += eve.Drain().Count(message => message.Kind == Kind.Introductions);
        }

        Assert.Equal(1, answers);
    }

    [Fact]
    public void Reputation_snapshots_count_against_the_byte_quota_of_the_requesting_key()
    {
        var world = LineWorld.Start(LineWorld.Unlinked with { BytesPerSecond = 1_024 });
        world.Praise(hours: 2, Enumerable.Range(0, 200).Select(_ => world.Random.NextKey().Peer));
        var (key, startMs) = (world.Random.NextKey(), world.NowMs);
        List<int> sizes = [];
        for (var i = 0; i < 100; i++)
        {
            var eve = RawClient.Join(world, key);
            eve.Send(Kind.Trust, new TrustSnapshot());
            world.Advance(seconds: 0.01);
            sizes.AddRange(eve.Drain().Where(one => one.Kind == Kind.Trust).Select(one => one.Payload.Length));
        }

        var allowed = ProtocolLimits.MessageBytesMax + (1.024 * (world.NowMs - startMs));
        Assert.InRange(sizes.Sum(), 2 * sizes[0], allowed + sizes[0]);
        Assert.InRange(sizes.Count, 2, 99);
    }
}
