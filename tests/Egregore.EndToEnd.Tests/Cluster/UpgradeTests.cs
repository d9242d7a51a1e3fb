using System.Diagnostics;
using Egregore.EndToEnd.Tests;
using Egregore.Tools.Bench.Nodes;
using Npgsql;
using Xunit.Abstractions;

namespace Egregore.Cluster.Tests;

/// <summary>Tests the cluster upgrades and backups that docs/guides/operations.md describes.</summary>
[Trait("Suite", "Full")]
public sealed class UpgradeTests(ITestOutputHelper output)
{
    [Fact]
    public Task A_rolling_upgrade_adds_a_column_the_old_version_is_refused_and_a_backup_is_complete() => UpgradeAsync();

    [Fact]
    [Trait("Suite", "Soak")]
    public async Task Worlds_that_an_old_node_cannot_read_move_in_time() =>
        Assert.InRange(await UpgradeAsync(), 0, FailoverTests.StoppedSecondsMax);

    /// <summary>Returns how many seconds players have waited when a node of the new version stopped.</summary>
    private async Task<double> UpgradeAsync()
    {
        using var postgres = new Postgres();
        string?[] worlds = [null, .. Enumerable.Range(1, 14).Select(i => $"room-{i}")];
        await using var trial = await Trial.StartAsync(postgres, output, worlds, 1, pauseMs: 200, upgraded: 2);
        var old = trial.Nodes[2];
        await trial.PlayUntilAsync(() => trial.Players[0].Crossings.Count > 0);

        // The old node is offered worlds that it cannot read.
        var seconds = await trial.ReplaceAsync(node => node.Stop(), trial.Nodes[0]);
        await trial.LoseAsync(node => node.Stop(), old);
        var error = await Assert.ThrowsAsync<InvalidOperationException>(() => trial.PlayUntilAsync(old.StartAsync()));
        Assert.Contains("cannot take over the cluster's world", error.Message, StringComparison.Ordinal);
        await trial.CheckAsync();

        var database = new NpgsqlConnectionStringBuilder(postgres.Database);
        await BackUpAndRestoreAsync(database);
        database.Database = "restored";
        using var restored = await Node.StartAsync(database.ToString(), Trial.NextGame);
        await trial.CheckAsync(restored);
        return seconds;
    }

    [Fact]
    public async Task A_signalled_node_gives_its_zones_away_at_once_and_keeps_its_rooms_while_they_have_players()
    {
        using var postgres = new Postgres();
        string?[] worlds = [null, .. Enumerable.Range(1, 8).Select(i => $"room-{i}")];
        await using var trial = await Trial.StartAsync(postgres, output, worlds, 1, pauseMs: 200);
        await trial.SpreadAsync();
        using var http = new HttpClient { BaseAddress = trial.Nodes[0].Address };
        var before = await Task.WhenAll(worlds.Select(WhereAsync));
        var node = trial.Nodes.Single(node => node.Url == before[0]);
        var kept = worlds.Where((world, i) => world is not null && before[i] == node.Url).ToArray();
        Assert.NotEmpty(kept);

        node.Drain();
        await trial.PlayUntilAsync(node.WaitForLogAsync("draining"));

        var asked = Task.WhenAll(
            Enumerable.Range(0, 6).Select(i => $"new-{i}").Append(null).Concat(kept).Select(WhereAsync)
        );
        await trial.PlayUntilAsync(asked);
        Assert.DoesNotContain(node.Url, (await asked)[..7]);
        Assert.All((await asked)[7..], url => Assert.Equal(node.Url, url));
        using var health = await http.GetAsync($"{node.Url}/health/ready");
        Assert.Equal(System.Net.HttpStatusCode.ServiceUnavailable, health.StatusCode);
        var others = trial.Nodes.Where(other => other != node).Select(other => other.Url);
        Assert.Contains(
            "No node would be left",
            await Node.RunAsync(["drain", .. others, "--url", node.Url], node.Key),
            StringComparison.Ordinal
        );
        await trial.CheckAsync();

        async Task<string> WhereAsync(string? world) =>
            (string)System.Text.Json.Nodes.JsonNode.Parse(await http.GetStringAsync($"/where/{world}"))!["node"]!;
    }

    internal static async Task BackUpAndRestoreAsync(NpgsqlConnectionStringBuilder database)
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
