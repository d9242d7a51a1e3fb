using System.Collections.Concurrent;
using System.Diagnostics;
using Egregore.Cluster.Failovers;
using Egregore.Server.Sqlite;
using Npgsql;

namespace Egregore.Cluster.Storage;

/// <summary>
/// Appends the groups of all worlds of a node in one statement (group commit), so the database's commits do not grow
/// with the number of rooms. Thread-safe.
/// </summary>
/// <remarks>
/// It never retries. A world whose group was left out, for whatever reason, appends it by itself, and handles failures
/// there.
/// </remarks>
internal sealed class GroupCommitter : IDisposable
{
    private const int BatchBytesMax = 8 << 20;

    // Large batches are paced to at most 150 commits a second. A few worlds do not wait.
    private const double PauseMsPerGroup = 0.25;
    private const double PeriodMsMax = 7;

    // A world whose row is locked is being taken over, and must not hold up the others.
    private const string AppendSql = """
        WITH owned AS MATERIALIZED (
          SELECT w.name, w.epoch, g.number, g.bytes
          FROM unnest(@worlds, @epochs, @numbers, @bytes) AS g (name, epoch, number, bytes)
          JOIN world w USING (name, epoch) FOR SHARE OF w SKIP LOCKED),
        stored AS (
          INSERT INTO journal_group SELECT name, number, bytes FROM owned
          ON CONFLICT (world, number) DO UPDATE SET bytes = excluded.bytes)
        SELECT name, epoch FROM owned
        """;

    private readonly RedoLog _redo;

    // Each world has at most one group here.
    private readonly BlockingCollection<Append> _queue = [];
    private readonly Thread _thread;

    public GroupCommitter(RedoLog redo)
    {
        _redo = redo;
        _thread = new Thread(Run) { Name = "group commit", IsBackground = true };
        _thread.Start();
    }

    public enum Outcome
    {
        Stored,
        LeftOut,

        /// <summary>The statement has failed, and may still take effect.</summary>
        Unknown,
    }

    /// <summary>Returns false if the node is stopping.</summary>
    public bool TryAdd(Append append)
    {
        lock (_queue)
            return !_queue.IsAddingCompleted && _queue.TryAdd(append);
    }

    public void Dispose()
    {
        lock (_queue)
            _queue.CompleteAdding();
        _thread.Join();
    }

    private void Run()
    {
        foreach (var first in _queue.GetConsumingEnumerable())
        {
            List<Append> batch = [first];
            for (var bytes = first.Bytes.Length; bytes < BatchBytesMax && _queue.TryTake(out var next); )
            {
                batch.Add(next);
                bytes += next.Bytes.Length;
            }

            var started = Stopwatch.GetTimestamp();
            var stored = TryCommit(batch);
            foreach (var append in batch)
            {
                append.Done(
                    stored is null ? Outcome.Unknown
                    : stored.Contains((append.World, append.Epoch)) ? Outcome.Stored
                    : Outcome.LeftOut
                );
            }

            var periodMs = Math.Min(PeriodMsMax, PauseMsPerGroup * (batch.Count + _queue.Count));
            if (periodMs - Stopwatch.GetElapsedTime(started).TotalMilliseconds is >= 1 and var pauseMs)
                Thread.Sleep((int)Math.Ceiling(pauseMs));
        }
    }

    /// <summary>Returns the owners whose groups are stored; null if the statement has failed.</summary>
    private HashSet<(string, long)>? TryCommit(List<Append> batch)
    {
        try
        {
            using var connection = _redo.Data.OpenConnection();
            return
            [
                .. _redo.Write(
                    connection,
                    [StatementOf(batch)],
                    row => (row.GetString(0), row.GetInt64(1)),
                    stored =>
                        [StatementOf(stored.Count == batch.Count ? batch : [.. batch.IntersectBy(stored, OwnerOf)])]
                ),
            ];
        }
        catch (Exception e) when (e is NpgsqlException or ObjectDisposedException)
        {
            return null;
        }
    }

    private static (string, long) OwnerOf(Append append) => (append.World, append.Epoch);

    private static SqlStatement StatementOf(List<Append> batch) =>
        new(
            AppendSql,
            new Dictionary<string, object?>
            {
                ["worlds"] = batch.Select(one => one.World).ToArray(),
                ["epochs"] = batch.Select(one => one.Epoch).ToArray(),
                ["numbers"] = batch.Select(one => one.Number).ToArray(),
                ["bytes"] = batch.Select(one => one.Bytes).ToArray(),
            }
        );

    /// <summary>One group of a world, which is stored only if the world's epoch is still the same.</summary>
    public sealed record Append(string World, long Epoch, long Number, byte[] Bytes, Action<Outcome> Done);
}
