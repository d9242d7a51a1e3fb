using System.Diagnostics;
using Egregore.Bench.Nodes;
using Egregore.EndToEnd.Tests;
using Npgsql;
using Xunit.Abstractions;

namespace Egregore.Cluster.Tests;

/// <summary>Tests the cluster upgrades and backups that docs/guides/operations.md describes.</summary>
[Collection(nameof(Alone))]
[Trait("Suite", "Full")]
public sealed class UpgradeTests(Postgres postgres, ITestOutputHelper output) : IClassFixture<Postgres>
{
    [Fact]
    public async Task A_rolling_upgrade_adds_a_column_the_old_version_is_refused_and_a_backup_is_complete()
    {
        string?[] worlds = [null, .. Enumerable.Range(1, 14).Select(i => $"room-{i}")];
        await using var trial = await Trial.StartAsync(postgres, output, worlds, 1, pauseMs: 200, upgraded: 2);
        var old = trial.Nodes[2];
        await trial.PlayUntilAsync(() => trial.Players[0].Crossings.Count > 0);

        // The old node is offered worlds that it cannot read.
        var seconds = await trial.ReplaceAsync(node => node.Stop(), trial.Nodes[0]);
        Assert.InRange(seconds, 0, FailoverTests.StoppedSecondsMax);
        await trial.LoseAsync(node => node.Stop(), old);
        var error = await Assert.ThrowsAsync<InvalidOperationException>(() => trial.PlayUntilAsync(old.StartAsync()));
        Assert.Contains("cannot take over the cluster's world", error.Message, StringComparison.Ordinal);
        await trial.CheckAsync();

        var database = new NpgsqlConnectionStringBuilder(postgres.Database);
        await BackUpAndRestoreAsync(database);
        database.Database = "restored";
        using var restored = await Node.StartAsync(database.ToString(), Trial.NextGame);
        await trial.CheckAsync(restored);
    }

    private static async Task BackUpAndRestoreAsync(NpgsqlConnectionStringBuilder database)
    {
        var folder = Directory.CreateTempSubdirectory("egregore-dump-");
        using var shell = Process.Start(
            new ProcessStartInfo("sh", ["-ec", Guide.Block("sh", with: "pg_dump")])
            {
                WorkingDirectory = folder.FullName,
                RedirectStandardError = true,
                Environment =
                {
                    ["PGHOST"] = database.Host,
                    ["PGPORT"] = $"{database.Port}",
                    ["PGUSER"] = database.Username,
                    ["PGDATABASE"] = database.Database,
                },
            }
        )!;
        var errors = await shell.StandardError.ReadToEndAsync();
        await shell.WaitForExitAsync();
        folder.Delete(recursive: true);
        Assert.True(shell.ExitCode == 0, errors);
    }
}
