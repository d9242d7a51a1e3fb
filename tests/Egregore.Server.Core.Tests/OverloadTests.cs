using Egregore.Protocol;
using Egregore.Server.Core.Movement;
using Egregore.Server.Core.Replication;
using Egregore.Server.Core.Tests.Support;
using Egregore.Server.Core.Zones;
using Egregore.Testing;
using Egregore.World.Replication;

namespace Egregore.Server.Core.Tests;

/// <summary>How a world without zones keeps its ticks short.</summary>
public sealed partial class OverloadTests
{
    internal sealed partial class Lighthouses : Game
    {
        [Table(Durable = false, Range = 80)]
        public partial record Lamp([Key] int Id, [Cell] Position At, long LitMs);

        [Table(Durable = false, Range = 80)]
        public partial record Boat([Key] int Id, [Cell, Smooth] Position At, long MovedMs);

        public int BoatCount { get; init; }

        public override int PlayersMax => 4;

        protected override IMotion Motion => new TopDown { Width = 8, Height = 8 };

        [Reducer(EveryMs = 100)]
        private void Blink(ReducerContext ctx)
        {
            Lamps.Put(new Lamp(0, Position.At(4, 4), ctx.WorldTimeMs));
            Lamps.Put(new Lamp(1, Position.At(70, 4), ctx.WorldTimeMs));
            for (var id = 0; id < BoatCount; id++)
                Boats.Put(new Boat(id, Position.At(60, ctx.WorldTimeMs % 1_000 / 100), ctx.WorldTimeMs));
        }
    }

    [Fact]
    public void An_overloaded_world_slows_only_distant_players_and_recovers()
    {
        var world = LineWorld.Start();
        var clients = Join(world, 20);
        foreach (var (i, client) in clients.Index())
            client.Teleport(i * Position.RawPerUnit);
        Fidget(world, clients, ticks: 40);
        AssertRates(distantMin: 3, distantMax: 4);

        Reach(LoadStep.FewerUpdates, loadPercent: 100);
        AssertRates(distantMin: 2, distantMax: 2);
        Reach(LoadStep.NoExtras, loadPercent: 100);
        AssertRates(distantMin: 1, distantMax: 1);
        Assert.Contains(world.Log, line => line.Contains("main has a load of 100 %", StringComparison.Ordinal));

        Reach(LoadStep.Normal, loadPercent: 10);
        AssertRates(distantMin: 3, distantMax: 4);

        void Reach(LoadStep step, int loadPercent)
        {
            world.Server!.Scheduler.LoadPercent = loadPercent;
            world.AdvanceUntil(() => world.World(null).Parts.Shedder.Step == step);
            world.Server.Scheduler.LoadPercent = 60;
        }

        void AssertRates(double distantMin, double distantMax)
        {
            Fidget(world, clients, ticks: 20);
            clients[0].Drain();
            Fidget(world, clients, ticks: 80);
            var rates = clients[0]
                .Drain()
                .Where(message => message.Kind == Kind.Snapshot)
                .SelectMany(snapshot => snapshot.Records(new SnapshotReader(lookBytes: 7)))
                .CountBy(body => body.Handle)
                .ToDictionary(pair => pair.Key, pair => pair.Value / 4.0);
            Assert.Equal(20, rates[clients[1].Handle]);
            Assert.InRange(rates[clients[16].Handle], 3, 4);
            Assert.InRange(rates[clients[17].Handle], distantMin, distantMax);
        }
    }

    [Theory]
    [InlineData(8, 50)]
    [InlineData(40, 6)]
    public void An_overloaded_room_slows_only_distant_rows_and_spares_a_few_that_move(int boats, int moves)
    {
        var world = new TestWorld(() => new Lighthouses { BoatCount = boats }, seed: 1);
        var ada = world.Join("Ada", room: "coast");
        world.Server!.Scheduler.LoadPercent = 100;
        world.Advance(seconds: 15);
        Assert.Equal(LoadStep.NoExtras, world.World("coast").Parts.Shedder.Step);

        HashSet<Lighthouses.Lamp> seen = [];
        HashSet<long> movedMs = [];
        for (var i = 0; i < 100; i++)
        {
            world.Advance(seconds: 0.05);
            seen.UnionWith(ada.Rows<Lighthouses.Lamp>());
            movedMs.Add(ada.Rows<Lighthouses.Boat>()[0].MovedMs);
        }

        Assert.InRange(seen.Count(lamp => lamp.Id == 0), 49, 51);
        Assert.InRange(seen.Count(lamp => lamp.Id == 1), 5, 7);
        Assert.InRange(movedMs.Count, moves - 1, moves + 1);
    }

    [Fact]
    public void The_periodic_work_of_players_who_joined_together_is_spread_over_the_ticks()
    {
        var world = LineWorld.Start();
        var clients = Join(world, 132);
        // The first players share their turns.
        var sessions = world.Sessions().All[32..];
        Fidget(world, clients, ticks: 20);
        HashSet<PeerId> stored = [];
        var positions = world.World(null).Parts.Motion.Positions;
        for (var tick = 0; tick < WorldSettings.StorePositionsSeconds * 20; tick++)
        {
            Fidget(world, clients, ticks: 1);
            var storedNow = sessions.Where(session => !positions.HasMoved(session.Seat)).ToArray();
            stored.UnionWith(storedNow.Select(session => session.Peer));
            Assert.InRange(storedNow.Length, 0, 2);
            Assert.InRange(sessions.CountBy(NeighbourSender.UpdatedMsOf).Max(pair => pair.Value), 1, 10);
            var refreshes = sessions.CountBy(session => SnapshotSender.RefreshAtMsOf(session) / 50);
            Assert.InRange(refreshes.Max(pair => pair.Value), 1, 20);
        }

        Assert.Equal(sessions.Length, stored.Count);
    }

    private static RawClient[] Join(TestWorld world, int count) =>
        [.. Enumerable.Range(0, count).Select(_ => RawClient.Join(world))];

    /// <summary>Everybody turns around in each tick, so that no step is predictable.</summary>
    private static void Fidget(TestWorld world, RawClient[] clients, int ticks)
    {
        for (var i = 0; i < ticks; i++)
        {
            foreach (var client in clients)
                client.SendInputs(client.Tick + 1, new LineInput(0, (short)(client.Tick % 2 == 0 ? 10 : -10)));
            world.NextTick();
        }
    }
}
