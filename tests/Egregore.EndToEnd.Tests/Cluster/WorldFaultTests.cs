using Egregore.Client;
using Egregore.EndToEnd.Tests;
using Egregore.Faults.Tests;
using Egregore.Tools.Bench.Nodes;

namespace Egregore.Cluster.Tests;

/// <summary>Worlds that fault on a node.</summary>
[Trait("Suite", "Full")]
public sealed class WorldFaultTests(Postgres postgres) : IClassFixture<Postgres>
{
    [Fact]
    public async Task Worlds_restart_on_their_node_which_exits_with_70_only_if_the_main_world_cannot_recover()
    {
        using var node = await Node.StartAsync(postgres.Database, typeof(Brittle).Assembly.Location);
        using var ada = await GameClient.JoinAsync(node.Address, new Brittle(), new() { Direct = false });
        using var bob = await GameClient.JoinAsync(node.Address, new Brittle(), new() { Room = "attic" });

        foreach (var player in (GameClient[])[ada, bob])
        {
            await AwaitAsync(player.CallAsync(Brittle.Calls.Count(1)));
            var refusal = await Record.ExceptionAsync(() => AwaitAsync(player.CallAsync(Brittle.Calls.Smash())));
            Assert.Contains("was dropped", refusal.Message, StringComparison.Ordinal);
            await AwaitAsync(player.CallAsync(Brittle.Calls.Count(1)));
            Assert.Equal([new(1, 2)], player.Table<Brittle.Mark, int>().Rows);
        }

        _ = ada.CallAsync(Brittle.Calls.Doom());
        await AwaitAsync(node.EndAsync());
        Assert.Equal(70, node.ExitCode);

        async Task AwaitAsync(Task task)
        {
            for (task = task.WaitAsync(Patience.Time); !task.IsCompleted; await Task.Delay(5))
            {
                ada.Update();
                bob.Update();
            }

            await task;
        }
    }
}
