using Egregore.Authority.Telemetry;
using Egregore.Authority.Zones;
using Egregore.Tasks;
using Egregore.Testing;
using Egregore.World;

namespace Egregore.Authority.Tests.Tasks;

/// <summary>A task that is still pending when its zone splits, or when a new version of the game starts.</summary>
public sealed partial class PendingTaskTests
{
    private const long Cost = 3_040;

    [Fact]
    public void It_moves_with_its_row_when_the_zone_splits()
    {
        var load = new LoadOptions { BusyPlayers = 2, BusySeconds = 1 };
        var world = new TestWorld<Moor>(options: new() { Server = new() { ZoneLoad = load } });
        var silent = world.Service<TestHelpers>().Add(TestHelperKind.Silent);
        var ada = world.Join("Ada");
        ada.Call(Moor.Calls.Route(7));
        ada.Call(Moor.Calls.Route(8));
        var bob = world.Join("Bob");

        // The border appears between the two rows, at x = 128.
        world.AdvanceUntil(() =>
        {
            WalkTo(ada, x: 88);
            WalkTo(bob, x: 168);
            return Zones(world).Any(zone => zone is { SideCells: 8, Players: 1 });
        });
        Assert.Equal([new(7, 0, 0), new(8, 0, 0)], ada.Rows<Moor.Trail>());
        Assert.True(silent.Tasks >= 2);
        silent.Leave();
        world.Advance(seconds: 20);

        Assert.Equal([new(7, Cost, 1), new(8, Cost, 1)], ada.Rows<Moor.Trail>());
        Assert.Empty(world.GameLog);
    }

    [Fact]
    public void Its_reducer_can_get_another_parameter_but_cannot_be_removed()
    {
        Func<Game> version = () => new Maze();
        var world = new TestWorld(() => version());
        var silent = world.Service<TestHelpers>().Add(TestHelperKind.Silent);
        world.Call(Maze.Calls.Route(7));
        world.AdvanceUntil(() => silent.Tasks == 1);

        version = () => new Fen();
        var refusal = Assert.Throws<SchemaRefusedException>(() => world.Restart());
        Assert.Contains("Routed has 1 scheduled call", refusal.Message, StringComparison.Ordinal);

        version = () => new NextMaze();
        world.StartServer();
        world.Advance(seconds: 3);
        Assert.EndsWith($"7 [] {Cost}", Assert.Single(world.GameLog), StringComparison.Ordinal);
    }

    private static void WalkTo(TestPlayer player, int x) =>
        player.Move(new TopDownInput((sbyte)Math.Clamp((x - (int)player.Position.X) * 10, -127, 127), 0));

    private static IReadOnlyList<ZoneInfo> Zones(TestWorld world) => world.World(null).Zone!.Load.Zones;

    internal sealed partial class Moor : Game
    {
        [Table]
        public partial record Trail([Key] int Column, long Cost, int Results)
        {
            [Cell]
            public Cell Place => new(Column, 4);
        }

        public override int ZoneCells => 32;

        public override int ZoneCellsMin => 8;

        protected override IMotion Motion =>
            new TopDown
            {
                Speed = 60,
                Width = 255,
                Height = 144,
            };

        [Reducer]
        private void Route(ReducerContext ctx, int column)
        {
            Trails.Put(new Trail(column, 0, 0));
            ctx.Compute(GridPath.Find(Level.Grid, (0, 0), (127, 0)) with { DeadlineMs = 60_000 }, Calls.Routed(column));
        }

        [Reducer]
        private void Routed(ReducerContext ctx, int column, TaskResult<GridPath> result) =>
            Trails.Put(new Trail(column, result.Value.Cost, Trails.Find(column)!.Results + 1));
    }

    internal sealed partial class Fen : Game;

    internal sealed partial class NextMaze : Game
    {
        [Reducer]
        private void Routed(ReducerContext ctx, long number, string side, TaskResult<GridPath> result) =>
            ctx.Log.Info($"{number} [{side}] {result.Value.Cost}");
    }
}
