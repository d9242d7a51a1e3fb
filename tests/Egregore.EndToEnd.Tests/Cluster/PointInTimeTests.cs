using System.Diagnostics;
using Egregore.Client;
using Egregore.EndToEnd.Tests;
using Egregore.Tools.Bench.Nodes;
using Npgsql;

namespace Egregore.Cluster.Tests;

/// <summary>Tests the point-in-time recovery commands in docs/guides/operations.md.</summary>
[Trait("Suite", "Full")]
public sealed class PointInTimeTests(Postgres postgres) : IClassFixture<Postgres>
{
    /// <summary>A timeout that only a hanging test reaches.</summary>
    private static readonly TimeSpan WaitTimeout = TimeSpan.FromMinutes(2);

    [Fact]
    public async Task A_restored_world_has_exactly_what_was_acknowledged_before_the_time()
    {
        await RunGuideAsync("archive_command");
        postgres.Stop();
        postgres.Restart();

        // Each call has a bit of its own as its token, so the row shows which calls the world has.
        string until;
        using (var node = await Node.StartAsync(postgres.Database, Trial.Game))
        {
            await using var player = await JoinAsync(node);
            await CountAsync(player, 0b00001);
            await RunGuideAsync("pg_basebackup");
            await CountAsync(player, 0b00010);
            // Read the time from the clock that stamps commits, while no call is in flight.
            until = await QueryAsync("SELECT clock_timestamp()::text");
            await CountAsync(player, 0b00100);
            Assert.Equal(new Tally.Mark(0, 4, 0b01111), await CountAsync(player, 0b01000));
        }

        postgres.Stop();
        await RunGuideAsync("recovery.signal", until);
        postgres.Restart();
        await RunGuideAsync("pg_is_in_recovery");
        Assert.Equal("0", await QueryAsync("SELECT count(*)::text FROM place"));
        Assert.Equal("0", await QueryAsync("SELECT count(*)::text FROM cluster_silo"));

        using var restored = await Node.StartAsync(postgres.Database, Trial.Game);
        await using var witness = await JoinAsync(restored);
        Assert.Equal(new Tally.Mark(0, 3, 0b10011), await CountAsync(witness, 0b10000));
    }

    private static async Task<GameClient> JoinAsync(Node node)
    {
        // In the main world, a player's key decides on which side of the border its calls are counted.
        var options = new GameClientOptions { Room = "tally", Direct = false };
        var started = Stopwatch.GetTimestamp();
        while (true)
        {
            try
            {
                return await GameClient.JoinAsync(node.Address, new Tally(), options);
            }
            catch (HttpRequestException) when (!node.HasEnded && Stopwatch.GetElapsedTime(started) < WaitTimeout)
            {
                // On a busy machine, a new node can take longer to start the world than a client waits.
                await Task.Delay(100);
            }
        }
    }

    /// <summary>
    /// Makes one call, and waits until it is acknowledged and the server's row has replaced the prediction.
    /// </summary>
    /// <returns>The row's state after the call.</returns>
    private static async Task<Tally.Mark?> CountAsync(GameClient client, long token)
    {
        using var timeout = new CancellationTokenSource(WaitTimeout);
        var call = client.CallAsync(Tally.Calls.Count(0, token));
        while (!call.IsCompleted || client.ClientCore.Cache.PendingCount > 0)
        {
            await Task.Delay(5, timeout.Token);
            client.Update();
        }

        await call;
        return client.Table<Tally.Mark, int>().Find(0);
    }

    private async Task<string> QueryAsync(string sql)
    {
        // Bypass the pool, whose connections may predate the database's restart.
        await using var connection = new NpgsqlConnection($"{postgres.Database};Pooling=false");
        await connection.OpenAsync();
        await using var command = new NpgsqlCommand(sql, connection);
        return (string)(await command.ExecuteScalarAsync())!;
    }

    /// <summary>
    /// Runs the guide's code block that contains the given text, as the user who owns the database's files.
    /// </summary>
    private async Task RunGuideAsync(string with, string until = "")
    {
        var database = new NpgsqlConnectionStringBuilder(postgres.Database);
        var folder = Path.GetDirectoryName(postgres.Data);
        using var shell = Process.Start(
            new ProcessStartInfo("sh", ["-ec", Guide.Block("sh", with)])
            {
                UserName = Environment.IsPrivilegedProcess ? "postgres" : "",
                WorkingDirectory = folder,
                RedirectStandardOutput = true,
                RedirectStandardError = true,
                Environment =
                {
                    ["HOME"] = folder,
                    ["PGHOST"] = database.Host,
                    ["PGPORT"] = $"{database.Port}",
                    ["PGUSER"] = database.Username,
                    ["PGDATABASE"] = database.Database,
                    ["PGDATA"] = postgres.Data,
                    ["BACKUPS"] = folder,
                    ["UNTIL"] = until,
                },
            }
        )!;
        using var timeout = new CancellationTokenSource(WaitTimeout);
        await using var end = timeout.Token.Register(() => shell.Kill(entireProcessTree: true));
        var output = await Task.WhenAll(shell.StandardOutput.ReadToEndAsync(), shell.StandardError.ReadToEndAsync());
        await shell.WaitForExitAsync();
        Assert.True(shell.ExitCode == 0, string.Concat(output));
    }
}
