using System.Data;
using System.Diagnostics;
using Dapper;
using Egregore.Cluster.Failovers;
using Egregore.Server.Sqlite;
using Egregore.World.Journal;
using Npgsql;

namespace Egregore.Cluster.Storage;

/// <summary>
/// A world's journal in PostgreSQL. Opening it takes the world over by raising its epoch, which is a fencing token:
/// later writes of an earlier owner are refused, however late they arrive.
/// </summary>
/// <remarks>
/// Not thread-safe. Each write reads the world's row under a share lock. So a takeover waits for the writes in
/// progress, and later writes see a different epoch. A write is retried during a short outage of the database.
/// </remarks>
internal sealed class PgJournalStore : IJournalStore
{
    private const string Owned = "FROM world WHERE name = @World AND epoch = @Epoch FOR SHARE";
    private const string IsOwn = $"world = @World AND EXISTS (SELECT {Owned})";
    private const int RetryMs = 100;

    /// <summary>How long a write is retried while the database is down. Its reducer calls then fail.</summary>
    private const int RetrySecondsMax = 20;

    /// <summary>How long a takeover waits for the previous owner's write, before it ends that session.</summary>
    private const int TakeoverWaitMs = 500;

    [ThreadStatic]
    private static long t_gaveUpAt;

    private readonly RedoLog _redo;
    private readonly string _node;
    private readonly bool _retries;

    // Null for a reader, so that none of its writes matches the world's row.
    private long? _epoch;
    private volatile bool _isUncertain;

    /// <summary>Takes a world over, or creates an empty one.</summary>
    /// <exception cref="JournalStoreException">The database does not answer.</exception>
    public PgJournalStore(RedoLog redo, string world, ClusterOptions options)
        : this(redo, world, options.NodeUrl, retries: true)
    {
        const string Sql = """
            INSERT INTO world AS w (name, epoch, owner, node) VALUES (@World, 1, @Owner, @node) ON CONFLICT (name)
            DO UPDATE SET epoch = w.epoch + 1, owner = @Owner, node = @node, taken = clock_timestamp() RETURNING epoch
            """;
        _epoch = Retry(() => RaiseEpoch(Sql));
    }

    private PgJournalStore(RedoLog redo, string world, string node, bool retries) =>
        (_redo, World, _node, _retries) = (redo, world, node, retries);

    public string World { get; }

    /// <summary>Null if it appends each group by itself.</summary>
    public GroupCommitter? Committer { get; init; }

    /// <summary>Names this owner in the world's row, until another one takes the world over.</summary>
    public Guid Owner { get; } = Guid.NewGuid();

    /// <summary>Reads a world without taking it over. All writes are refused, and no read is retried.</summary>
    public static PgJournalStore OpenToRead(NpgsqlDataSource data, string world) =>
        new(new RedoLog(data), world, node: "", retries: false);

    public string? Doubt =>
        _epoch is not null && Read("SELECT 1 FROM world WHERE name = @World AND is_behind").Any()
            ? "a failover has lost its node's writes"
            : null;

    public void Append(ulong group, ReadOnlySpan<byte> bytes) =>
        Write(
            $"""
            INSERT INTO journal_group SELECT name, @number, @bytes {Owned}
            ON CONFLICT (world, number) DO UPDATE SET bytes = excluded.bytes
            """,
            group,
            part: 0,
            bytes.ToArray()
        );

    public bool TryBeginAppend(ulong group, ReadOnlyMemory<byte> bytes, Action<bool> done)
    {
        return !_isUncertain
            && _epoch is { } epoch
            && Committer?.TryAdd(new(World, epoch, (long)group, bytes.ToArray(), Finish)) == true;

        void Finish(GroupCommitter.Outcome outcome)
        {
            if (outcome == GroupCommitter.Outcome.Unknown)
                _isUncertain = true;
            done(outcome == GroupCommitter.Outcome.Stored);
        }
    }

    public IEnumerable<StoredGroup> ReadGroups(ulong from) =>
        Read("SELECT number, bytes FROM journal_group WHERE world = @World AND number >= @number ORDER BY 1", from)
            .Select(row => new StoredGroup((ulong)row.GetInt64(0), (byte[])row[1]));

    public void WriteSnapshotPart(ulong snapshot, int part, ReadOnlySpan<byte> bytes) =>
        Write(
            $"""
            INSERT INTO snapshot_part SELECT name, @number, @part, @bytes {Owned}
            ON CONFLICT (world, snapshot, part) DO UPDATE SET bytes = excluded.bytes
            """,
            snapshot,
            part,
            bytes.ToArray()
        );

    public void CompleteSnapshot(ulong snapshot, ulong keepGroupsFrom, ulong keepSnapshotsFrom) =>
        Change(
            $"""
            INSERT INTO snapshot SELECT name, @number {Owned} ON CONFLICT DO NOTHING;
            DELETE FROM snapshot WHERE {IsOwn} AND number < @snapshots;
            DELETE FROM snapshot_part p WHERE {IsOwn} AND snapshot <= @number
              AND NOT EXISTS (SELECT FROM snapshot s WHERE s.world = p.world AND s.number = p.snapshot);
            DELETE FROM journal_group WHERE {IsOwn} AND number < @groups
            """,
            () =>
                new
                {
                    World,
                    Epoch = _epoch,
                    number = (long)snapshot,
                    snapshots = (long)keepSnapshotsFrom,
                    groups = (long)keepGroupsFrom,
                }
        );

    public IReadOnlyList<ulong> Snapshots() =>
        [
            .. Read("SELECT number FROM snapshot WHERE world = @World ORDER BY 1 DESC")
                .Select(row => (ulong)row.GetInt64(0)),
        ];

    public IEnumerable<ReadOnlyMemory<byte>> ReadSnapshot(ulong snapshot) =>
        Read("SELECT bytes FROM snapshot_part WHERE world = @World AND snapshot = @number ORDER BY part", snapshot)
            .Select(row => (ReadOnlyMemory<byte>)(byte[])row[0]);

    public string SetAside()
    {
        // The epoch makes the name unique.
        var aside = $"{World}.damaged-{_epoch}";
        Change(
            $"""
            UPDATE journal_group SET world = @aside WHERE {IsOwn};
            UPDATE snapshot SET world = @aside WHERE {IsOwn};
            UPDATE snapshot_part SET world = @aside WHERE {IsOwn};
            UPDATE world SET is_behind = false WHERE name = @World AND epoch = @Epoch
            """,
            () =>
                new
                {
                    World,
                    Epoch = _epoch,
                    aside,
                }
        );
        return aside;
    }

    public void Dispose() { }

    /// <summary>Turns the database's exception into a journal's.</summary>
    public static T Translated<T>(Func<T> call)
    {
        try
        {
            return call();
        }
        catch (NpgsqlException e)
        {
            throw Translate(e, mayBeStored: false);
        }
    }

    /// <summary>Runs one statement that selects from <see cref="Owned"/>.</summary>
    private void Write(string sql, ulong number, int part, byte[] bytes) =>
        WriteAsOwner(() =>
            [
                Statements.Of(
                    $"{sql} RETURNING 1",
                    new
                    {
                        World,
                        Epoch = _epoch,
                        number = (long)number,
                        part,
                        bytes,
                    }
                ),
            ]
        );

    /// <summary>Runs statements in one transaction. Each changes something only for the world's owner.</summary>
    private void Change(string sql, Func<object> values) =>
        WriteAsOwner(() => [.. $"SELECT 1 {Owned};{sql}".Split(';').Select(one => Statements.Of(one, values()))]);

    /// <summary>The statements are made for each attempt, since a retry has a new epoch.</summary>
    private void WriteAsOwner(Func<SqlStatement[]> statements) =>
        Retry(() => _redo.Write<int>(statements()).Count == 1 ? true : throw TakenOverError());

    /// <summary>Streams rows, so that a large journal need not fit into memory.</summary>
    private IEnumerable<IDataRecord> Read(string sql, ulong number = 0)
    {
        // Dapper opens the connection for each attempt, and the reader closes it.
        using var connection = _redo.Data.CreateConnection();
        using var reader = Retry(() => connection.ExecuteReader(sql, new { World, number = (long)number }));
        while (Translated(reader.Read))
            yield return reader;
    }

    /// <summary>
    /// Repeats an action while the database fails transiently. A write with an unknown outcome could still be under
    /// way, so the epoch is raised before the next attempt. Whatever the last error says, an earlier attempt may have
    /// committed.
    /// </summary>
    private T Retry<T>(Func<T> action)
    {
        // Worlds share threads. One that has just waited behind another world's retries does not retry itself.
        var hasWaited = t_gaveUpAt != 0 && Stopwatch.GetElapsedTime(t_gaveUpAt).TotalMilliseconds < RetryMs;
        var secondsMax = hasWaited || !_retries ? 0 : RetrySecondsMax;
        var started = Stopwatch.GetTimestamp();
        while (true)
        {
            try
            {
                if (_isUncertain)
                {
                    const string Sql =
                        "UPDATE world SET epoch = epoch + 1 WHERE name = @World AND owner = @Owner RETURNING epoch";
                    _epoch = RaiseEpoch(Sql) ?? throw TakenOverError();
                    _isUncertain = false;
                }

                return action();
            }
            catch (NpgsqlException e)
            {
                _isUncertain = _epoch is not null;
                if (!e.IsTransient && e.SqlState != PostgresErrorCodes.ReadOnlySqlTransaction)
                    throw Translate(e, mayBeStored: true);
                if (Stopwatch.GetElapsedTime(started).TotalSeconds > secondsMax)
                {
                    t_gaveUpAt = Stopwatch.GetTimestamp();
                    throw Translate(e, mayBeStored: true);
                }

                Thread.Sleep(RetryMs);
            }
        }
    }

    /// <summary>An owner that froze in a transaction still locks the world's row, so this ends its session.</summary>
    private long? RaiseEpoch(string sql)
    {
        // After a failover, the epoch is set, since raises whose outcome was unknown are not repeated.
        const string Repeat = """
            INSERT INTO world (name, epoch, owner, node) VALUES (@World, @epoch, @Owner, @node) ON CONFLICT (name)
            DO UPDATE SET epoch = @epoch, owner = @Owner, node = @node, taken = clock_timestamp() RETURNING 1
            """;
        using var connection = _redo.Data.OpenConnection();
        var process = connection.ProcessID;
        var raising = Task.Factory.StartNew(
            () => _redo.Write(connection, [Of(sql, 0)], row => row.GetInt64(0), epochs => [Of(Repeat, epochs[0])]),
            CancellationToken.None,
            TaskCreationOptions.LongRunning,
            TaskScheduler.Default
        );
        try
        {
            const string EndBlockers =
                "SELECT pg_terminate_backend(pid) FROM unnest(pg_blocking_pids(@process)) AS pid";
            if (Task.WaitAny([raising], TakeoverWaitMs) < 0)
                _redo.Data.Execute(EndBlockers, new { process });
        }
        finally
        {
            // The task uses the connection.
            Task.WaitAny(raising);
        }

        return raising.GetAwaiter().GetResult() is [var raised] ? raised : null;

        SqlStatement Of(string text, long epoch) =>
            Statements.Of(
                text,
                new
                {
                    World,
                    Owner,
                    node = _node,
                    epoch,
                }
            );
    }

    private static JournalStoreException Translate(NpgsqlException exception, bool mayBeStored) =>
        new(
            $"the cluster's database: {exception.Message}",
            damaged: false,
            full: exception is PostgresException { SqlState: PostgresErrorCodes.DiskFull },
            exception
        )
        {
            MayBeStored = mayBeStored,
        };

    private JournalStoreException TakenOverError() => new($"another node has taken over {World}") { IsTaken = true };
}
