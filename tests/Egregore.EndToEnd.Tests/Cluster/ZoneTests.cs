using Egregore.Tools.Bench.Nodes;
using Xunit.Abstractions;

namespace Egregore.Cluster.Tests;

/// <summary>One world on several nodes.</summary>
public sealed class ZoneTests(Postgres postgres, ITestOutputHelper output) : IClassFixture<Postgres>
{
    [Fact]
    [Trait("Suite", "Full")]
    public async Task Players_walk_from_one_node_to_another_even_when_one_is_killed()
    {
        await using var trial = await Trial.StartAsync(postgres, output, [null], playersPerWorld: 6, pauseMs: 100);
        await trial.PlayUntilAsync(() => trial.Players.TrueForAll(player => player.Crossings.Count > 0));
        output.WriteLine(
            $"players had no session for {trial.Players.Max(player => player.Crossings.Max()):0} ms at most"
        );
        await trial.LoseAsync(node => node.Kill());
        var before = trial.Players.ConvertAll(player => player.Crossings.Count);
        await trial.PlayUntilAsync(() => trial.Players.Zip(before).All(one => one.First.Crossings.Count > one.Second));
        await trial.CheckAsync();
    }
}
