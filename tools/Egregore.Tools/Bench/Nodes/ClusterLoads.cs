using System.Diagnostics;
using System.Runtime.CompilerServices;
using Egregore.Bench.Tab;
using Egregore.Cluster.Worlds;
using Npgsql;

namespace Egregore.Tools.Bench.Nodes;

/// <summary>Measures a cluster's capacity: reducer calls in many worlds and in one world, and idle players.</summary>
internal static class ClusterLoads
{
    private const int Worlds = 30;
    private const int Players = 600;
    private const int WindowSeconds = 2;

    // Time for the JIT to optimize the nodes' code. Until then, a call takes three times as much CPU.
    private const int WarmSeconds = 14;

    // New nodes rebalance their worlds once, and a lean player cannot follow a world that moves.
    private const int RebalancedSeconds = WorldMover.SpreadFromSeconds + 5;

    private const int OneWorldPlayers = 800;
    private const int OneWorldWarmSeconds = 8;

    private const int IdleRoomPlayers = 20;
    private const int IdleRoomsFirst = 10;
    private const int IdleRooms = 100;
    private const int IdleSeconds = 5;
    private const int SettleSeconds = 1;
    private const double NodeBytes = 1024 * 1024 * 1024;

    private const int BusyRooms = 1_000;

    // More sessions than the benchmark opens; a node's default is 1,024. Players are silent until all have joined.
    private static readonly string[] s_sessions = ["--sessions", "8192", "--set", "SilenceSeconds=600"];

    /// <summary>Runs all measures in sequence, and stops all processes after each.</summary>
    public static async IAsyncEnumerable<Measure> RunAsync(
        BenchContext context,
        [EnumeratorCancellation] CancellationToken cancellation
    )
    {
        for (var count = context.IsQuick ? NodeGroup.Count : 1; count <= NodeGroup.Count; count++)
        {
            using var postgres = new Postgres();
            var nodes = await StartAsync(postgres, count, cancellation).ConfigureAwait(false);
            await using (nodes.ConfigureAwait(false))
            {
                if (count > 1)
                    await Task.Delay(TimeSpan.FromSeconds(RebalancedSeconds), cancellation).ConfigureAwait(false);
                yield return await ActionsAsync(context, nodes, postgres, cancellation).ConfigureAwait(false);
                if (count == NodeGroup.Count)
                    yield return await OneWorldAsync(context, nodes, postgres, cancellation).ConfigureAwait(false);
            }
        }

        yield return await SessionsAsync(context, cancellation).ConfigureAwait(false);
    }

    /// <summary>
    /// The database's commits while many rooms write, with the database so near that it limits nothing.
    /// </summary>
    public static async Task<Measure> CommitsAsync(BenchContext context, CancellationToken cancellation)
    {
        using var postgres = new Postgres();
        await using var node = await StartAsync(postgres, 1, cancellation);
        using var crowd = new PlayerCrowd();
        string[] rooms = [.. Enumerable.Range(0, context.Scaled(BusyRooms)).Select(room => $"/ws/bench-{room}")];
        await crowd.JoinAsync(node.Urls, rooms, playersEach: 1, cancellation);
        var use = () => Used(node, postgres);
        await WindowAsync(crowd, use, context.Scaled(OneWorldWarmSeconds), cancellation);
        var windows = new List<Window>();
        for (var i = 0; i < context.Repeats; i++)
            windows.Add(await WindowAsync(crowd, use, WindowSeconds, cancellation));
        return Measure.Alone(
            "cluster.commits",
            "commits/s",
            Figure.Of(windows.Select(window => window.Commits)),
            $"{rooms.Length} rooms on one node, each with one call at a time: "
                + $"{Sampling.Middle(windows.Select(window => window.PerSecond)):0} calls/s; {Describe(windows)}"
        );
    }

    private static async Task<Measure> ActionsAsync(
        BenchContext context,
        NodeGroup nodes,
        Postgres postgres,
        CancellationToken cancellation
    )
    {
        using var crowd = new PlayerCrowd();
        string[] worlds = [.. Enumerable.Range(0, Worlds).Select(world => $"/ws/bench-{world}")];
        await crowd.JoinAsync(nodes.Urls, worlds, context.Scaled(Players / Worlds), cancellation).ConfigureAwait(false);
        var use = () => Used(nodes, postgres);
        await WindowAsync(crowd, use, context.Scaled(WarmSeconds), cancellation).ConfigureAwait(false);
        var windows = new List<Window>();
        for (var i = 0; i < context.Repeats; i++)
            windows.Add(await WindowAsync(crowd, use, WindowSeconds, cancellation).ConfigureAwait(false));
        return Measure.Alone(
            $"cluster.actions_{nodes.Urls.Count}",
            "ops/s",
            Figure.Of(windows.Select(window => window.PerSecond)),
            $"{Players} players in {Worlds} worlds ({string.Join(" + ", crowd.WorldsByNode.Values)} per node), "
                + $"each with one call at a time; {Describe(windows)}"
        );
    }

    private static async Task<Measure> OneWorldAsync(
        BenchContext context,
        NodeGroup nodes,
        Postgres postgres,
        CancellationToken cancellation
    )
    {
        var single = await ServedGame
            .StartAsync(cancellation, [typeof(TallyGame).Assembly.Location, .. s_sessions])
            .ConfigureAwait(false);
        await using (single.ConfigureAwait(false))
        {
            using var ours = new PlayerCrowd();
            using var theirs = new PlayerCrowd();
            await ours.JoinAsync(nodes.Urls, ["/ws"], context.Scaled(OneWorldPlayers), cancellation)
                .ConfigureAwait(false);
            await theirs
                .JoinAsync([single.Url], ["/ws"], context.Scaled(OneWorldPlayers), cancellation)
                .ConfigureAwait(false);
            // Each join has left updates for all earlier players. Acknowledging these at once would overload the world.
            await ours.IdleAsync(TimeSpan.FromSeconds(IdleSeconds), cancellation).ConfigureAwait(false);
            await theirs.IdleAsync(TimeSpan.FromSeconds(IdleSeconds), cancellation).ConfigureAwait(false);
            var ourUse = () => Used(nodes, postgres);
            var theirUse = () => new Use(single.Process.CpuSeconds(), 0, 0);
            var (our, their) = (new List<Window>(), new List<Window>());
            // The nodes are warm already.
            await WindowAsync(theirs, theirUse, context.Scaled(OneWorldWarmSeconds), cancellation)
                .ConfigureAwait(false);
            for (var i = 0; i < context.Repeats; i++)
            {
                // Alternate, so that background load affects both equally.
                our.Add(await WindowAsync(ours, ourUse, WindowSeconds, cancellation).ConfigureAwait(false));
                their.Add(await WindowAsync(theirs, theirUse, WindowSeconds, cancellation).ConfigureAwait(false));
            }

            return Measure.MoreIsBetter(
                "cluster.one_world",
                "ops/s",
                Figure.Of(our.Select(window => window.PerSecond)),
                "one process with SQLite",
                Figure.Of(their.Select(window => window.PerSecond)),
                $"{OneWorldPlayers} players in one world, each with one call at a time; {Describe(our)}; the peer: "
                    + Describe(their)
            );
        }
    }

    private static async Task<Measure> SessionsAsync(BenchContext context, CancellationToken cancellation)
    {
        using var postgres = new Postgres();
        var node = await StartAsync(postgres, 1, cancellation).ConfigureAwait(false);
        await using (node.ConfigureAwait(false))
        {
            using var crowd = new PlayerCrowd();
            string[] rooms = [.. Enumerable.Range(0, IdleRooms).Select(room => $"/ws/bench-{room}")];
            // The first players cause one-time costs, which the measurement excludes.
            var (few, fewBytes) = await JoinAsync(rooms[..IdleRoomsFirst]).ConfigureAwait(false);
            var (many, manyBytes) = await JoinAsync(rooms[IdleRoomsFirst..]).ConfigureAwait(false);
            await crowd
                .IdleAsync(TimeSpan.FromSeconds(context.Scaled(IdleSeconds)), cancellation)
                .ConfigureAwait(false);
            var (started, before) = (Stopwatch.GetTimestamp(), node.CpuSeconds());
            await crowd
                .IdleAsync(TimeSpan.FromSeconds(context.Scaled(IdleSeconds)), cancellation)
                .ConfigureAwait(false);
            var cpu = (node.CpuSeconds() - before) / Stopwatch.GetElapsedTime(started).TotalSeconds / many;
            var bytes = (manyBytes - fewBytes) / (many - few);
            var (byMemory, byCpu) = (few + ((NodeBytes - fewBytes) / bytes), 1 / cpu);
            return Measure.Alone(
                "cluster.sessions",
                "sessions",
                Math.Floor(Math.Min(byMemory, byCpu)),
                $"idle players that a node with 1 GiB and one core could hold, extrapolated from {many:0} sessions "
                    + $"in {IdleRooms} rooms. Each took {bytes / 1024:0} KiB of the process, without the kernel's "
                    + $"sockets, and {cpu * 1e6:0} us of CPU per second. Memory runs out at {byMemory:#,0}, "
                    + $"and CPU at {byCpu:#,0}"
            );

            async Task<(double Sessions, double Bytes)> JoinAsync(string[] worlds)
            {
                await crowd
                    .JoinAsync(node.Urls, worlds, context.Scaled(IdleRoomPlayers), cancellation)
                    .ConfigureAwait(false);
                await crowd.IdleAsync(TimeSpan.FromSeconds(SettleSeconds), cancellation).ConfigureAwait(false);
                context.Log($"cluster: {crowd.Count} idle players, {node.PrivateBytes() / 1e6:0} MB");
                return (crowd.Count, node.PrivateBytes());
            }
        }
    }

    private static Task<NodeGroup> StartAsync(Postgres postgres, int count, CancellationToken cancellation) =>
        NodeGroup.StartAsync(postgres.Database, count, typeof(TallyGame), cancellation, s_sessions);

    private static async Task<Window> WindowAsync(
        PlayerCrowd crowd,
        Func<Use> use,
        int seconds,
        CancellationToken cancellation
    )
    {
        var (started, before, clients) = (Stopwatch.GetTimestamp(), use(), Environment.CpuUsage.TotalTime);
        var waits = await crowd
            .CallAsync(TallyGame.Calls.Act(), TimeSpan.FromSeconds(seconds), cancellation)
            .ConfigureAwait(false);
        // The last answers come a little after the window.
        var (took, after) = (Stopwatch.GetElapsedTime(started).TotalSeconds, use());
        return new Window(
            (double)waits.Length / seconds,
            waits[(int)(0.99 * (waits.Length - 1))],
            (after.Nodes - before.Nodes) / took,
            (after.Database - before.Database) / took,
            (after.Commits - before.Commits) / took,
            (Environment.CpuUsage.TotalTime - clients).TotalSeconds / took
        );
    }

    /// <summary>Describes the resource use, so that a reader can identify the bottleneck.</summary>
    private static string Describe(List<Window> windows)
    {
        var commits = Middle(window => window.Commits);
        return $"99 % answered within {Middle(window => window.P99Ms):0} ms"
            + (commits > 0 ? $", {commits:0} commits/s" : "")
            + $"; CPU s/s: servers {Middle(window => window.Nodes):0.00}, PostgreSQL "
            + $"{Middle(window => window.Database):0.00}, clients {Middle(window => window.Clients):0.00}, of "
            + $"{Environment.ProcessorCount} cores";

        double Middle(Func<Window, double> of) => Sampling.Middle(windows.Select(of));
    }

    private static Use Used(NodeGroup nodes, Postgres postgres) =>
        new(
            nodes.CpuSeconds(),
            postgres.ProcessIds().Sum(process => ChildProcess.CpuSecondsOf(process) ?? 0),
            Commits(postgres)
        );

    /// <summary>The number of the database's transactions that have written something.</summary>
    private static double Commits(Postgres postgres)
    {
        using var connection = new NpgsqlConnection(postgres.Database);
        connection.Open();
        using var command = new NpgsqlCommand(
            "SELECT pg_snapshot_xmax(pg_current_snapshot())::text::float8",
            connection
        );
        return (double)command.ExecuteScalar()!;
    }

    /// <summary>CPU time so far, in seconds, and commits.</summary>
    private readonly record struct Use(double Nodes, double Database, double Commits);

    /// <summary>
    /// The calls, CPU seconds and commits per second, and the 99th percentile of the response time.
    /// </summary>
    private sealed record Window(
        double PerSecond,
        double P99Ms,
        double Nodes,
        double Database,
        double Commits,
        double Clients
    );
}
