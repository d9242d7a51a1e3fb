using Egregore.Protocol;
using Egregore.Server.Core.Telemetry;
using Egregore.Server.Core.Tests.Support;
using Egregore.Server.Core.Zones;
using Egregore.Testing;
using Egregore.World;

namespace Egregore.Server.Core.Tests;

/// <summary>Zones shed load while people play.</summary>
public sealed partial class BusyZoneTests
{
    internal sealed partial class Straddle : Game
    {
        [Table]
        public partial record Post([Key] int Column)
        {
            [Cell]
            public Cell Place => new(Column, 0);
        }

        public override int ZoneCells => 32;

        protected override void OnJoin(ReducerContext ctx)
        {
            Posts.Put(new Post(15));
            Posts.Put(new Post(16));
        }
    }

    internal sealed partial class Straight : Game
    {
        public override int ZoneCells => 32;

        protected override IMotion Motion =>
            new TopDown
            {
                Speed = 6,
                Width = 16,
                Height = 16,
            };
    }

    [Fact]
    public void A_zone_whose_thread_is_busy_slows_its_time()
    {
        var world = new TestWorld<Quarry>(options: new() { Server = new() { ZoneLoad = new() { BusySeconds = 1 } } });
        var ada = world.Join("Ada");
        // A call waits for its tick.
        Assert.InRange(LagMs(), -110, 0);

        world.Server!.Scheduler.LoadPercent = 100;
        world.AdvanceUntil(() => Zones(world) is [{ Step: nameof(LoadStep.TimeDilation), LagMs: > 510 }, ..]);
        Assert.InRange(LagMs(), 400, 2_000);

        // How far the time that a reducer reads is behind the clock.
        long LagMs()
        {
            var arrivalMs = world.NowMs + (long)ada.Network.LatencyMs;
            ada.Call(Quarry.Calls.Carry(1));
            return arrivalMs - Assert.Single(world.Rows<Quarry.Wage>()).PaidMs;
        }
    }

    [Theory]
    [InlineData(0, 2)]
    [InlineData(1, 1)]
    public void A_busy_zone_sends_movement_half_as_often(int busyPlayers, int framesInTwoTicks)
    {
        var load = new LoadOptions { BusyPlayers = busyPlayers, BusySeconds = 1 };
        var world = new TestWorld<Straight>(options: new() { Server = LineWorld.Unlinked with { ZoneLoad = load } });
        var (ada, bob) = (world.Join("Ada"), world.Join("Bob"));
        if (busyPlayers > 0)
            world.AdvanceUntil(() => Zones(world) is [{ Step: nameof(LoadStep.TimeDilation) }]);

        var ticks = new HashSet<long>();
        world.AdvanceUntil(() =>
        {
            bob.Move(new TopDownInput((sbyte)(bob.ClientCore.Player.Tick % 2 == 0 ? 127 : -127), 0));
            return ada.ClientCore.Neighbours is [var seen] && ticks.Add(seen.Track.HeardTick) && ticks.Count > 30;
        });
        Assert.Equal(framesInTwoTicks, ticks.CountBy(tick => tick / 2).Max(pair => pair.Value));
    }

    [Fact]
    public void A_join_that_writes_on_both_sides_of_a_border_is_refused_in_the_end()
    {
        var refusal = Assert.Throws<InvalidOperationException>(() => new TestWorld<Straddle>().Join("Ada"));
        Assert.Contains("across a zone border", refusal.Message);
    }

    private static IReadOnlyList<ZoneInfo> Zones(TestWorld world) => world.World(null).Parts.Zone!.Load.Zones;
}
