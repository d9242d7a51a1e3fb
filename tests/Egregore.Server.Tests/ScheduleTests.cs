using Egregore.Server.Tests.Support;
using Egregore.Wire;
using Egregore.World;

namespace Egregore.Server.Tests;

/// <summary>Scheduled calls have no player to tell of a rejection.</summary>
public sealed class ScheduleTests
{
    [Fact]
    public async Task A_rejection_that_ends_a_loop_is_logged()
    {
        using var log = new TestLog();
        await using var server = await TestServer.StartAsync(game: new LoopGame(), log: log);
        await using var ada = await TestClient.JoinAsync(server);
        await ada.ActAsync(1, "start", new SetMark().ToArray());
        await ada.ReceiveAsync(Kind.ActionResult);

        // Calls that are due run before a player's.
        server.Time.Advance(TimeSpan.FromSeconds(1));
        await ada.ActAsync(2, "wait", new SetMark().ToArray());
        await ada.ReceiveAsync(Kind.ActionResult);
        var line = Assert.Single(log.Lines, line => line.Contains("reducer spawn", StringComparison.Ordinal));
        Assert.Contains("all that it wrote or scheduled is undone: No room.", line, StringComparison.Ordinal);
    }

    private sealed class LoopGame : Game
    {
        protected override void Register(WorldBuilder world)
        {
            world.Reducer<SetMark>("start", (ctx, args) => ctx.Schedule("spawn", args, ctx.WorldTimeMs + 50));
            world.Reducer<SetMark>("wait", (_, _) => { });
            world.Reducer<SetMark>("spawn", (ctx, args) =>
            {
                ctx.Schedule("spawn", args, ctx.WorldTimeMs + 50);
                throw ctx.Reject("No room.");
            });
        }
    }
}
