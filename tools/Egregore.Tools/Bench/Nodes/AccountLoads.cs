using System.Diagnostics;
using System.Net;
using Egregore.Cluster;
using Egregore.Cluster.Failovers;
using Egregore.Cluster.Storage;
using Egregore.Server;
using Npgsql;

namespace Egregore.Tools.Bench.Nodes;

/// <summary>
/// One node, whose database has a million accounts and is 20 ms away. A thousand more accounts play and write to their
/// wallets, while four other rooms run a game loop.
/// </summary>
internal static class AccountLoads
{
    private const int Accounts = 1_000_000;
    private const int QuickAccounts = 10_000;
    private const int Rooms = 50;
    private const int RoomPlayers = 20;
    private const int BystanderRooms = 4;
    private const int RoundTripMs = 20;
    private const int WarmSeconds = 14;
    private const int WindowSeconds = 5;

    private static readonly TimeSpan StartTimeout = TimeSpan.FromSeconds(60);

    public static async Task<Measure[]> RunAsync(BenchContext context, CancellationToken cancellation)
    {
        using var postgres = new Postgres();
        var accounts = context.IsQuick ? QuickAccounts : Accounts;
        await FillAsync(postgres.Database, accounts, cancellation);
        context.Log($"cluster: {accounts:N0} accounts are stored");
        using var links = new DelayedLinks();
        var far = new NpgsqlConnectionStringBuilder(postgres.Database);
        far.Port = links.ForwardTcp(new IPEndPoint(IPAddress.Loopback, far.Port), RoundTripMs / 2);

        var started = Stopwatch.GetTimestamp();
        await using var node = ChildProcess.StartCli("bench-net", "accounts", far.ToString(), postgres.Data + "-node");
        string[] urls = [await node.ReadAsync("http", StartTimeout, cancellation)];
        var startSeconds = Stopwatch.GetElapsedTime(started).TotalSeconds;

        using var bystanders = new PlayerCrowd();
        using var writers = new PlayerCrowd();
        await writers.JoinAsync(urls, Paths("shop", context.Scaled(Rooms)), RoomPlayers, cancellation);
        await bystanders.JoinAsync(urls, Paths("quiet", BystanderRooms), playersEach: 1, cancellation);
        await bystanders.CallAsync(Bazaar.Calls.StartBeat(), TimeSpan.Zero, cancellation);
        await WindowAsync(context.Scaled(WarmSeconds));
        var windows = new List<(double PerSecond, double P99Ms, double GapMs, double Megabytes)>();
        for (var i = 0; i < context.Repeats; i++)
            windows.Add(await WindowAsync(WindowSeconds));

        var stored = $"{accounts:N0} stored accounts of {Bazaar.ItemsEach} items";
        return
        [
            Measure.Alone(
                "cluster.shared_writes",
                "ops/s",
                Figure.Of(windows.Select(window => window.PerSecond)),
                $"{writers.Count} players, each with one write to its wallet at a time; a round trip to PostgreSQL "
                    + $"takes {RoundTripMs} ms; 99 % answered within "
                    + $"{Sampling.Middle(windows.Select(window => window.P99Ms)):0} ms"
            ),
            Measure.Alone(
                "cluster.bystander_gap_ms",
                "ms",
                Figure.Of(windows.Select(window => window.GapMs)),
                $"meanwhile, the longest gap in {WindowSeconds} s of updates in {BystanderRooms} other rooms at 20 Hz"
            ),
            Measure.Alone(
                "cluster.accounts_mb",
                "MB",
                Figure.Of(windows.Select(window => window.Megabytes)),
                $"meanwhile, the node's private memory, with {stored}"
            ),
            Measure.Alone(
                "cluster.accounts_start_s",
                "s",
                startSeconds,
                $"until the node takes players, with {stored}"
            ),
        ];

        async Task<(double, double, double, double)> WindowAsync(int seconds)
        {
            var gap = bystanders.WatchAsync(TimeSpan.FromSeconds(seconds), cancellation);
            var waits = await writers.CallAsync(Bazaar.Calls.Earn(), TimeSpan.FromSeconds(seconds), cancellation);
            var p99Ms = waits[(int)(0.99 * (waits.Length - 1))];
            return ((double)waits.Length / seconds, p99Ms, await gap, node.PrivateBytes() / 1e6);
        }
    }

    /// <summary>The node's process.</summary>
    public static async Task ServeAsync(string database, string folder)
    {
        var options = new ServerOptions
        {
            Url = $"http://127.0.0.1:{Postgres.FreePort()}",
            DataFolder = folder,
            Log = false,
            SessionsMax = 8_192,
            SilenceSeconds = 600,
            RequestUnitsPerSecond = 1_000_000,
        };
        var cluster = new ClusterOptions { Database = database, Endpoint = $"127.0.0.1:{Postgres.FreePort()}" };
        await using var server = await EgregoreCluster.StartAsync(new Bazaar(), options, cluster);
        Console.WriteLine(options.Url);
        await server.WaitForShutdownAsync();
    }

    private static string[] Paths(string name, int count) =>
        [.. Enumerable.Range(0, count).Select(i => $"/ws/{name}-{i}")];

    private static async Task FillAsync(string database, int accounts, CancellationToken cancellation)
    {
        var options = new ClusterOptions { Database = database };
        await using var data = (await ClusterDatabase.OpenAsync(options, seed: null, cancellation)).Data;
        using var store = new PgSharedStore(new RedoLog(data));
        var step = ulong.MaxValue / (ulong)accounts;
        // Their items have negative keys, which automatic ones never reach.
        StoredRows.Fill(
            new Bazaar(),
            store,
            ("wallets", Enumerable.Range(0, accounts).Select(i => new Bazaar.Wallet(PlayerOf(i), i))),
            (
                "items",
                Enumerable
                    .Range(0, accounts * Bazaar.ItemsEach)
                    .Select(i => new Bazaar.Item(long.MinValue + i, PlayerOf(i / Bazaar.ItemsEach), "sword", i % 10))
            )
        );
        // Otherwise, the database would do this during the measurement.
        await using var connection = await data.OpenConnectionAsync(cancellation);
        await using var upkeep = new NpgsqlCommand("VACUUM ANALYZE shared_entry", connection) { CommandTimeout = 0 };
        await upkeep.ExecuteNonQueryAsync(cancellation);
        upkeep.CommandText = "CHECKPOINT";
        await upkeep.ExecuteNonQueryAsync(cancellation);

        PeerId PlayerOf(int account) => new(step * (ulong)account, 1);
    }
}
