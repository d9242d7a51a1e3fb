using Egregore.Protocol;
using Egregore.Server.Core.Tests.Support;
using Egregore.World;

namespace Egregore.Server.Core.Tests;

/// <summary>A scheduled call has no sender to notify of a rejection.</summary>
public sealed class ScheduleTests
{
    [Fact]
    public void A_rejection_that_ends_a_loop_is_logged()
    {
        var world = LineWorld.Start(game: () => new LoopGame());
        world.Call(new ReducerCall("start", new SetMark().ToArray()));
        world.Advance(seconds: 1);
        var line = Assert.Single(world.Log, line => line.Contains("reducer spawn", StringComparison.Ordinal));
        Assert.Contains("all that it wrote or scheduled is undone: No room.", line, StringComparison.Ordinal);
    }

    private sealed class LoopGame : Game
    {
        protected override void Register(WorldBuilder world)
        {
            world.Reducer<SetMark>("start", (ctx, args) =>
                ctx.Schedule(new("spawn", args.ToArray()), ctx.WorldTimeMs + 50)
            );
            world.Reducer<SetMark>("spawn", (ctx, args) =>
            {
                ctx.Schedule(new("spawn", args.ToArray()), ctx.WorldTimeMs + 50);
                throw ctx.Reject("No room.");
            });
        }
    }
}
