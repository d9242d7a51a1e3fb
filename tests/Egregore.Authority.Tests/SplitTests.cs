using Egregore.Authority.Telemetry;
using Egregore.Authority.Tests.Support;
using Egregore.Authority.Zones;
using Egregore.Testing;
using Egregore.Wire;
using Egregore.World;
using Egregore.World.Zones;

namespace Egregore.Authority.Tests;

/// <summary>Zones shed load, split and merge while people play.</summary>
public sealed partial class SplitTests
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
    public void A_busy_zone_splits_and_merges_again_and_each_call_counts_once()
    {
        var load = new LoadOptions
        {
            BusyPlayers = 2,
            BusySeconds = 1,
            CalmSeconds = 1,
        };
        var world = new TestWorld<Quarry>(options: new() { Server = new() { ZoneLoad = load } });
        var (ada, bob) = (world.Join("Ada"), world.Join("Bob"));
        var stones = 0;
        WorkUntil(() => Zones(world).Any(zone => zone is { SideCells: 8, Players: 1 }));

        // A newcomer's join writes a row in another zone's region. She is offline when her own zone is merged.
        var key = world.Random.NextKey();
        var cay = world.Add("Cay", "", null, key).WaitUntilJoined();
        for (var i = 0; i < 3; i++)
            Carry((cay, 6));
        cay.Leave();
        world.Advance(seconds: 0.1);

        world.StopServer();
        world.Options = new() { Server = new() { ZoneLoad = load with { BusyPlayers = 0 } } };
        world.StartServer();
        WorkUntil(() => Zones(world) is [{ SplitOff: 0, Players: 2 }, ..]);

        TestPlayer[] all = [ada, bob, world.Add("Cay", "", null, key).WaitUntilJoined()];
        world.Advance(seconds: 2);
        Assert.Equal([new(5, stones), new(6, 3), new(7, 4), new(10, stones)], ada.Rows<Quarry.Pile>());
        Assert.Equal([stones, stones, 3], all.Select(player => player.Sees<Quarry.Wage>(player.Id)?.Stones));

        void WorkUntil(Func<bool> condition)
        {
            for (; !condition(); stones++)
            {
                Assert.True(stones < 1_000, string.Join('\n', Zones(world)));
                Carry((ada, 5), (bob, 10));
            }
        }

        // Each player walks towards its pile, and adds one stone.
        void Carry(params (TestPlayer Player, int Column)[] workers)
        {
            var calls = Array.ConvertAll(workers, one => one.Player.BeginCall(Quarry.Calls.Carry(one.Column)));
            world.AdvanceUntil(() =>
            {
                foreach (var (player, column) in workers)
                {
                    var offset = (column * 16) + 8 - (int)player.Position.X;
                    player.Move(new TopDownInput((sbyte)Math.Clamp(offset * 10, -127, 127), 0));
                }

                return calls.All(call => call.IsDone);
            });
            Assert.All(calls, call => Assert.Null(call.Error));
            foreach (var (player, _) in workers)
                player.Stop();
        }
    }

    [Fact]
    public void A_zone_whose_thread_is_busy_and_that_cannot_split_slows_its_time()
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

    private static IReadOnlyList<ZoneInfo> Zones(TestWorld world) => world.World(null).Zone!.Load.Zones;
}
