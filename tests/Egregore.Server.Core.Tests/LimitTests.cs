using Egregore.Protocol;
using Egregore.Testing;
using Egregore.World;

namespace Egregore.Server.Core.Tests;

/// <summary>Clients of games and servers whose settings are at their limits.</summary>
public sealed class LimitTests
{
    // More tables than the server's burst of messages.
    [Theory]
    [InlineData(45, 20)]
    [InlineData(450, 200)]
    public void A_client_can_join_a_game_with_many_tables(int tables, int messagesPerSecond)
    {
        var world = new TestWorld(
            () => new Notes(tables),
            options: new() { Server = new() { MessagesPerSecond = messagesPerSecond } }
        );
        var startMs = world.NowMs;
        Assert.True(world.Join("Ada").IsConnected);
        Assert.InRange(world.NowMs - startMs, 0, 10_000);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(60)]
    public void A_call_is_answered_at_either_end_of_the_tick_rate(int hz)
    {
        var world = new TestWorld(() => new Notes(1), options: new() { Server = new() { TickRateHz = hz } });
        var call = world.Join("Ada").BeginCall(new ReducerCall("nothing", new Mark().ToArray()));
        world.Advance(seconds: 0.1 + (1.0 / hz));
        Assert.Equal((true, null), (call.IsDone, call.Error));
    }

    private sealed class Notes(int tables) : Game
    {
        protected override void Register(WorldBuilder world)
        {
            for (var i = 0; i < tables; i++)
                world.Table<Mark, uint>($"notes{i}", row => row.Id);
            world.Reducer<Mark>("nothing", (_, _) => { });
        }
    }
}
