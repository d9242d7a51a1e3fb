using Egregore.Tasks;
using Egregore.Testing;
using Egregore.World;

namespace Egregore.Server.Core.Tests.Tasks;

/// <summary>A task that is still pending when a new version of the game starts.</summary>
public sealed partial class PendingTaskTests
{
    private const long Cost = 3_040;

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

    internal sealed partial class Fen : Game;

    internal sealed partial class NextMaze : Game
    {
        [Reducer]
        private void Routed(ReducerContext ctx, long number, string side, TaskResult<GridPath> result) =>
            ctx.Log.Info($"{number} [{side}] {result.Value.Cost}");
    }
}
