using Egregore.Testing;

namespace Egregore.Server.Core.Tests.Replication;

/// <summary>What replication costs as a crowd of controlled rows grows. They count work, and measure no time.</summary>
public sealed partial class RowCrowdTests
{
    private const int RelevantMax = 8;

    [Fact]
    public void The_records_for_each_player_stay_level_as_the_crowd_grows()
    {
        var (few, many) = (CountRecords(players: 12, RelevantMax), CountRecords(players: 48, RelevantMax));
        Assert.InRange(many.Sent, 1, 1.25 * few.Sent);
    }

    [Fact]
    public void A_change_is_encoded_no_more_often_for_more_viewers()
    {
        var (few, many) = (CountRecords(players: 12, relevantMax: 128), CountRecords(players: 36, relevantMax: 128));
        Assert.InRange(many.Sent / few.Sent, 2.5, 3.5);
        Assert.InRange(many.Encoded, 1, 1.25 * few.Encoded);
    }

    [Fact]
    public void A_flush_allocates_nothing_for_a_viewer()
    {
        Assert.Equal(Allocated(players: 2), Allocated(players: 20));

        static long Allocated(int players)
        {
            var transactor = Start(players, RelevantMax).World.World(null).Transactor;
            var before = GC.GetAllocatedBytesForCurrentThread();
            transactor.Replicator.Flush();
            return GC.GetAllocatedBytesForCurrentThread() - before;
        }
    }

    [Fact]
    public void A_row_goes_to_the_viewers_of_its_seat_and_without_one_to_those_of_its_cell()
    {
        var (world, players) = Start(players: 2, RelevantMax);
        var (ada, bob) = (players[0], players[1]);
        Assert.Equal(2, ada.Rows<Square.Hero>().Count);

        // That is beyond her sight, but within the table's range.
        world.Call(Square.Calls.Place(1, bob.Id, x: 60));
        world.Advance(seconds: 3);
        Assert.Equal(ada.Id, Assert.Single(ada.Rows<Square.Hero>()).Seat);
        Assert.Equal(bob.Id, Assert.Single(bob.Rows<Square.Hero>()).Seat);

        world.Call(Square.Calls.Place(1, seat: default, x: 60));
        world.Advance(seconds: 1);
        Assert.Equal(2, ada.Rows<Square.Hero>().Count);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Shedding_slows_only_distant_rows_and_loses_no_last_update(bool hasDatagrams)
    {
        var world = new TestWorld<Square>();
        var ada = world.Join("Ada", network: new() { Datagrams = hasDatagrams });
        world.Advance(seconds: 2);
        var updates = new int[3];
        ada.ClientCore.Cache.Watch<Square.Hero, int>((_, hero) => updates[hero!.Id]++);
        world.Server!.Scheduler.Iterate = Shed;
        for (var step = 0; step < 100; step++)
        {
            world.Call(Square.Calls.Place(1, seat: default, x: 2, step));
            world.Call(Square.Calls.Place(2, seat: default, x: 30, step));
            world.Advance(seconds: 0.05);
        }

        world.Advance(seconds: 1);
        Assert.InRange(updates[1], 90, 100);
        Assert.InRange(updates[2], 10, 25);
        Assert.Equal(world.Rows<Square.Hero>(), ada.Rows<Square.Hero>());

        void Shed(Action iteration)
        {
            world.World(null).Transactor.Replicator.DistantRowsMs = 500;
            iteration();
        }
    }

    /// <summary>The players' delays differ, and so do the versions that they have acknowledged.</summary>
    private static (TestWorld World, TestPlayer[] Players) Start(int players, int relevantMax)
    {
        var server = new AuthorityOptions
        {
            DirectLinks = false,
            Interest = new() { RelevantMax = relevantMax },
        };
        var world = new TestWorld<Square>(options: new() { Server = server });
        var crowd = Enumerable
            .Range(0, players)
            .Select(i => world.Join($"P{i}", network: new() { LatencyMs = 10 + (i % 2 * 40) }))
            .ToArray();
        world.Advance(seconds: 2);
        return (world, crowd);
    }

    /// <summary>The records for each player, while all change their rows in every tick.</summary>
    private static (double Encoded, double Sent) CountRecords(int players, int relevantMax)
    {
        var (world, crowd) = Start(players, relevantMax);
        var replicator = world.World(null).Transactor.Replicator;
        var before = replicator.RecordCounts;
        Array.ForEach(crowd, player => player.Move(new TopDownInput(127, 0)));
        world.Advance(seconds: 2);
        Assert.All(crowd, player => Assert.True(player.ClientCore.UsesDatagrams));
        Assert.All(crowd.SelectMany(player => player.Rows<Square.Hero>()), hero => Assert.True(hero.Steps > 20));
        var (encoded, sent) = replicator.RecordCounts;
        return ((encoded - before.Encoded) / (double)players, (sent - before.Sent) / (double)players);
    }

    internal sealed partial class Square : Game
    {
        [Table(Name = "Heroes", Durable = false, Range = 100)]
        public partial record Hero([Key] int Id, [Controlled, Nearby] PeerId Seat, [Cell] Position At, int Steps = 0);

        public override int SightRange => 24;

        protected override IMotion Motion => new Controls<TopDownInput> { TickRateHz = 20 };

        protected override void OnJoin(ReducerContext ctx) =>
            Heroes.Put(new Hero(Heroes.Count, ctx.Sender, Position.At(Heroes.Count / 4.0, 0)));

        [Step]
        private Hero Move(Hero hero, TopDownInput pad) => hero with { Steps = hero.Steps + Math.Sign(pad.X) };

        [Reducer]
        private void Place(ReducerContext ctx, int id, PeerId seat, int x, int steps = 0) =>
            Heroes.Put(new Hero(id, seat, Position.At(x, 0), steps));
    }
}
