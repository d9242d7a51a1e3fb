using Egregore.Testing;

namespace Egregore.Server.Core.Tests;

/// <summary>Past visitors cost those of today nothing.</summary>
public sealed partial class HistoryTests
{
    [Theory]
    [InlineData(Netcode.Replicated)]
    [InlineData(Netcode.Rollback)]
    public void A_join_downloads_only_the_names_that_rows_mention(Netcode netcode)
    {
        var world = new TestWorld(
            () => new Inn { Code = netcode },
            1,
            new() { Server = new() { DirectLinks = false } }
        );
        var (host, author) = (world.Join("Host", "inn"), world.Join("Author", "inn"));
        author.Call(Inn.Calls.Sign());
        author.Leave();

        var (early, late) = (BytesAfter(visitors: 32), BytesAfter(visitors: 160));

        Assert.InRange(late, 1, early * 11 / 10);
        Assert.Equal("Author", host.Sees<KeptName>(author.Id.ToString())?.Name);
        Assert.Equal("Host", host.Sees<KeptName>(host.Id.ToString())?.Name);

        long BytesAfter(int visitors)
        {
            var bytes = 0L;
            for (var i = 0; i < visitors; i++)
            {
                var visitor = world.Join("Visitor", "inn");
                bytes = visitor.Traffic.FromServerBytes;
                visitor.Leave();
            }

            return bytes;
        }
    }

    [Fact]
    public void An_hour_costs_as_much_as_ten_minutes() =>
        AssertLevel<CoinRush>(room: null, hours: 1, keptBytesMax: 200_000);

    [Fact]
    [Trait("Suite", "Soak")]
    public void A_day_in_a_world_costs_as_much_as_ten_minutes() =>
        AssertLevel<CoinRush>(room: null, hours: 24, keptBytesMax: 2_500_000);

    [Fact]
    [Trait("Suite", "Soak")]
    public void A_day_in_a_rollback_room_costs_as_much_as_ten_minutes() =>
        AssertLevel<Football>("pitch", hours: 24, keptBytesMax: 2_500_000);

    /// <summary>One player stays, and a new one visits every 20 seconds. Allocations stand in for CPU time.</summary>
    /// <remarks>Some memory is kept: bounded records of players, such as their positions and reputations.</remarks>
    private static void AssertLevel<TGame>(string? room, int hours, int keptBytesMax)
        where TGame : Game, new()
    {
        var world = new TestWorld<TGame>();
        var host = world.Join("Host", room);

        var first = Play(minutes: 10);
        Play(minutes: (60 * hours) - 20);
        var last = Play(minutes: 10);

        Assert.InRange(last.Downloaded, 1, first.Downloaded * 6 / 5);
        Assert.InRange(last.Allocated, 1, first.Allocated * 6 / 5);
        last.Memory.AssertLike(first.Memory, keptBytesMax);

        (long Downloaded, long Allocated, Census Memory) Play(int minutes)
        {
            var (downloaded, before) = (0L, GC.GetAllocatedBytesForCurrentThread());
            for (var i = 0; i < 3 * minutes; i++)
            {
                var visitor = world.Join("Visitor", room);
                world.Advance(seconds: 5);
                downloaded += visitor.Traffic.FromServerBytes;
                if (i % 3 == 0)
                    visitor.Drop();
                else
                    visitor.Leave();
                world.Advance(seconds: 15);
            }

            var allocated = GC.GetAllocatedBytesForCurrentThread() - before;
            return (downloaded, allocated, new Census(world.World(room), host.ClientCore));
        }
    }

    internal sealed partial class Inn : Game
    {
        [Table]
        public partial record Entry([Key] int Id, string Text, PeerId Author);

        [Table]
        public partial record Bill([Key, Owner] PeerId Player);

        public Netcode Code { get; init; }

        protected override Netcode Netcode => Code;

        protected override IMotion Motion => new TopDown();

        protected override void OnJoin(ReducerContext ctx) => Bills.Put(new Bill(ctx.Sender));

        [Reducer]
        private void Sign(ReducerContext ctx) => Entries.Put(new Entry(0, "I was here.", ctx.Sender));
    }
}
