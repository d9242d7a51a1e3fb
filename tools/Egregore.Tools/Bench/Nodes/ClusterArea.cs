using System.Diagnostics;
using System.Runtime.CompilerServices;
using Egregore.Cluster;
using Egregore.Cluster.Failovers;
using Egregore.Cluster.Storage;
using Egregore.Server.Sqlite;
using Egregore.World.Journal;

namespace Egregore.Tools.Bench.Nodes;

/// <summary>
/// <c>cluster.*</c>: the cost of failover support, and a cluster's capacity (<see cref="ClusterLoads"/>). It measures
/// the commits of many worlds to one PostgreSQL against one SQLite file per world, the players' pause when a node fails
/// (<see cref="Failovers"/>), and the delay for players who cross a zone border.
/// </summary>
public sealed class ClusterArea : IBenchArea
{
    private const int Worlds = 30;
    private const int CommitsPerSecond = 20;
    private const int GroupBytes = 4 * 1024;
    private const int Seconds = 5;

    // Time to open connections and prepare statements.
    private const int WarmSeconds = 1;

    private enum Part
    {
        Accounts,
        Commits,
        Failover,
        Worlds,
    }

    /// <inheritdoc/>
    public string Name => "cluster";

    /// <inheritdoc/>
    public AreaHelp Help =>
        new("the capacity and failover time of a cluster on PostgreSQL", "postgresql, Linux", Seconds: 720);

    /// <inheritdoc/>
    public async IAsyncEnumerable<Measure> RunAsync(
        BenchContext context,
        [EnumeratorCancellation] CancellationToken cancellation
    )
    {
        if (!Postgres.IsInstalled)
            throw new BenchException("PostgreSQL was not found; get it: apt-get install postgresql");
        var parts = context.Parts<Part>();
        foreach (var measure in parts.Contains(Part.Accounts) ? await AccountLoads.RunAsync(context, cancellation) : [])
            yield return measure;
        if (parts.Contains(Part.Commits))
            yield return await ClusterLoads.CommitsAsync(context, cancellation);
        var pauses = parts.Contains(Part.Failover) ? await Failovers.MeasureAsync(context, cancellation) : [];
        foreach (var measure in pauses)
            yield return measure;
        if (!parts.Contains(Part.Worlds))
            yield break;
        using var postgres = new Postgres();
        var options = new ClusterOptions { Database = postgres.Database, NodeUrl = "http://bench" };
        var (data, _, _) = await ClusterDatabase.OpenAsync(options, seed: null, cancellation).ConfigureAwait(false);
        await using (data.ConfigureAwait(false))
        {
            var redo = new RedoLog(data);
            var ours = await CommitAsync(context, world => new PgJournalStore(redo, world, options))
                .ConfigureAwait(false);
            var peer = await CommitInSqliteAsync(context).ConfigureAwait(false);
            foreach (
                var (name, part) in ((string, double)[])
                    [("cluster.commit_p50_ms", 0.5), ("cluster.commit_p99_ms", 0.99)]
            )
            {
                yield return Measure.LessIsBetter(
                    name,
                    "ms",
                    Percentile(ours, part),
                    "SQLite, a file each",
                    Percentile(peer, part),
                    $"{Worlds} worlds, each {CommitsPerSecond} groups of {GroupBytes / 1024} KiB per second"
                );
            }
        }

        foreach (var crossing in await CrossAsync(context, cancellation).ConfigureAwait(false))
            yield return crossing;
        await foreach (var load in ClusterLoads.RunAsync(context, cancellation).ConfigureAwait(false))
            yield return load;
    }

    private static async Task<double[]> CommitInSqliteAsync(BenchContext context)
    {
        var folder = Directory.CreateTempSubdirectory("egregore-bench-").FullName;
        try
        {
            return await CommitAsync(context, world => new SqliteJournalStore(Path.Combine(folder, world)))
                .ConfigureAwait(false);
        }
        finally
        {
            Directory.Delete(folder, recursive: true);
        }
    }

    /// <summary>How long each commit took, in milliseconds, sorted.</summary>
    private static async Task<double[]> CommitAsync(BenchContext context, Func<string, IJournalStore> open)
    {
        var times = await Task.WhenAll(
                Enumerable
                    .Range(0, Worlds)
                    .Select(world =>
                        Task.Factory.StartNew(
                            () => Commit(open, $"bench-{world}", context.Scaled(Seconds)),
                            CancellationToken.None,
                            TaskCreationOptions.LongRunning,
                            TaskScheduler.Default
                        )
                    )
            )
            .ConfigureAwait(false);
        return [.. times.SelectMany(time => time).Order()];
    }

    private static List<double> Commit(Func<string, IJournalStore> open, string world, int seconds)
    {
        using var store = open(world);
        var times = new List<double>();
        var bytes = new byte[GroupBytes];
        var started = Stopwatch.GetTimestamp();
        for (var group = 1; group <= (WarmSeconds + seconds) * CommitsPerSecond; group++)
        {
            var due = TimeSpan.FromSeconds((double)group / CommitsPerSecond) - Stopwatch.GetElapsedTime(started);
            if (due > TimeSpan.Zero)
                Thread.Sleep(due);
            var begun = Stopwatch.GetTimestamp();
            store.Append((ulong)group, bytes);
            if (group > WarmSeconds * CommitsPerSecond)
                times.Add(Stopwatch.GetElapsedTime(begun).TotalMilliseconds);
        }

        return times;
    }

    private static double Percentile(double[] sorted, double part) => sorted[(int)(part * (sorted.Length - 1))];

    private static async Task<Measure[]> CrossAsync(BenchContext context, CancellationToken cancellation)
    {
        using var postgres = new Postgres();
        var nodes = await NodeGroup.StartAsync(postgres.Database, cancellation).ConfigureAwait(false);
        await using (nodes.ConfigureAwait(false))
        {
            var (crossing, staying, again) = await Crossings
                .MeasureAsync(context, nodes.Urls, cancellation)
                .ConfigureAwait(false);
            return
            [
                Wait("cluster.crossing_p50_ms", crossing, 0.5),
                Wait("cluster.crossing_p99_ms", crossing, 0.99),
                Measure.LessIsBetter(
                    "cluster.crossing_jitter_ms",
                    "ms",
                    Percentile(again.TicksLate, 0.5),
                    "nobody crosses",
                    Percentile(staying.TicksLate, 0.5),
                    "median of the worst tick delay in each second"
                ),
            ];
        }

        static Measure Wait(string name, Crossings.Walk walk, double part) =>
            Measure.Alone(
                name,
                "ms",
                Percentile(walk.Waits, part),
                $"longest wait for a response while crossing into another zone; {walk.Waits.Length} crossings; "
                    + $"the same percentile of the players' own frames: {Percentile(walk.Frames, part):0} ms"
            );
    }
}
