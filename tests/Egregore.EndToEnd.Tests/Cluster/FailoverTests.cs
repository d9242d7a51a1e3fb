using Egregore.Bench.Nodes;
using Xunit.Abstractions;

namespace Egregore.Cluster.Tests;

/// <summary>After any failure, players resume automatically, and no acknowledged call is lost.</summary>
/// <remarks>Thirty worlds, 300 players and ten rounds, or as many as <c>EGREGORE_SOAK_ROUNDS</c> says.</remarks>
[Collection(nameof(Alone))]
[Trait("Suite", "Full")]
public sealed class FailoverTests(Postgres postgres, ITestOutputHelper output) : IClassFixture<Postgres>
{
    // The promises of docs/guides/cluster.md, "Failover".
    private const int KilledSecondsMax = 5;
    private const int HungSecondsMax = 15;
    internal const int StoppedSecondsMax = 3;

    // A database that was killed reads all its files first: 6 to 8 seconds here.
    private const int DatabaseSecondsMax = 20;

    [Fact]
    public async Task Players_resume_when_the_database_restarts_and_when_a_node_dies_hangs_or_stops()
    {
        var rounds = int.TryParse(Environment.GetEnvironmentVariable("EGREGORE_SOAK_ROUNDS"), out var configured)
            ? configured
            : 10;
        string?[] worlds = [null, .. Enumerable.Range(1, 29).Select(i => $"room-{i}")];
        await using var trial = await Trial.StartAsync(postgres, output, worlds, playersPerWorld: 10, pauseMs: 1_000);
        await trial.PlayAsync(TimeSpan.FromSeconds(5));
        var waits = new List<(string Loss, double Seconds)>();
        for (var round = 0; round < rounds; round++)
        {
            await trial.SpreadAsync();
            var (loss, secondsMax, seconds) = (round % 10) switch
            {
                0 => ("database killed", DatabaseSecondsMax, await trial.LoseDatabaseAsync(postgres.Kill)),
                1 => ("database stopped", DatabaseSecondsMax, await trial.LoseDatabaseAsync(postgres.Stop)),
                < 6 => ("killed", KilledSecondsMax, await trial.ReplaceAsync(node => node.Kill())),
                6 => ("hung", HungSecondsMax, await trial.ReplaceAsync(node => node.Pause())),
                _ => (
                    "stopped",
                    StoppedSecondsMax,
                    await trial.ReplaceAsync(node => node.Stop(), trial.Nodes[round % 3])
                ),
            };
            Assert.True(seconds <= secondsMax, $"round {round}, {loss}: players waited {seconds:0.0} s");
            waits.Add((loss, seconds));
        }

        foreach (var loss in waits.Order().GroupBy(wait => wait.Loss, wait => $"{wait.Seconds:0.0}"))
            output.WriteLine($"{loss.Key} {loss.Count()} times: {string.Join(' ', loss)} s");
        await trial.CheckAsync();
    }
}
