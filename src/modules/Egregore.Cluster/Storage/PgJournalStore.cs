using System.Data;
using System.Diagnostics;
using Egregore.World.Journal;
using Npgsql;

namespace Egregore.Cluster.Storage;

/// <summary>
/// A world's journal in PostgreSQL. Opening it takes the world over: its epoch rises, and from then on nothing is kept
/// of what an earlier owner sends, however late.
/// </summary>
/// <remarks>
/// One thread at a time. Each write goes with the world's row, read under a share lock: a takeover waits for writes
/// under way, and those behind it find another epoch. A short trouble of the database (a restart, a lost connection) is
/// waited for.
/// </remarks>
internal sealed class PgJournalStore : IJournalStore
{
    private const string Owned = "FROM world WHERE name = $1 AND epoch = $2 FOR SHARE";
    private const int RetryMs = 100;

    [ThreadStatic]
    private static long t_gaveUpAt;

    private readonly NpgsqlDataSource _data;
    private readonly string _world;
    private readonly ClusterOptions _options;
    private readonly Guid _owner = Guid.NewGuid();
    private long _epoch;
    private bool _uncertain;

    /// <summary>Takes a world over, or makes an empty one.</summary>
    /// <exception cref="JournalStoreException">The database does not answer.</exception>
    public PgJournalStore(NpgsqlDataSource data, string world, ClusterOptions options)
        : this(data, world, options, epoch: 0)
    {
        _epoch = Try(() =>
            Take(
                "INSERT INTO world AS w (name, epoch, owner, node) VALUES ($1, 1, $2, $3) ON CONFLICT (name) "
                    + "DO UPDATE SET epoch = w.epoch + 1, owner = $2, node = $3, taken = clock_timestamp() "
                    + "RETURNING epoch"
            )
        )!.Value;
    }

    private PgJournalStore(NpgsqlDataSource data, string world, ClusterOptions options, long epoch) =>
        (_data, _world, _options, _epoch) = (data, world, options, epoch);

    public string World => _world;

    /// <summary>Names this owner in the world's row, until another one takes the world over.</summary>
    public Guid Owner => _owner;

    /// <summary>Reads a world that stays its owner's. All writes are refused.</summary>
    public static PgJournalStore OpenToRead(NpgsqlDataSource data, string world, ClusterOptions options) =>
        new(data, world, options, epoch: -1);

    /// <inheritdoc/>
    public void Append(ulong group, ReadOnlySpan<byte> bytes) =>
        Write(
            $"INSERT INTO journal_group SELECT name, $3, $4 {Owned} "
                + "ON CONFLICT (world, number) DO UPDATE SET bytes = excluded.bytes",
            (long)group,
            bytes.ToArray()
        );

    /// <inheritdoc/>
    public IEnumerable<StoredGroup> ReadGroups(ulong from) =>
        Read(
            "SELECT number, bytes FROM journal_group WHERE world = $1 AND number >= $2 ORDER BY number",
            row => new StoredGroup((ulong)row.GetInt64(0), row.GetFieldValue<byte[]>(1)),
            (long)from
        );

    /// <inheritdoc/>
    public void WriteSnapshotPart(ulong snapshot, int part, ReadOnlySpan<byte> bytes) =>
        Write(
            $"INSERT INTO snapshot_part SELECT name, $3, $4, $5 {Owned} "
                + "ON CONFLICT (world, snapshot, part) DO UPDATE SET bytes = excluded.bytes",
            (long)snapshot,
            part,
            bytes.ToArray()
        );

    /// <inheritdoc/>
    public void CompleteSnapshot(ulong snapshot, ulong keepGroupsFrom, ulong keepSnapshotsFrom) =>
        Change(
            ("INSERT INTO snapshot VALUES ($1, $2) ON CONFLICT DO NOTHING", (long)snapshot),
            ("DELETE FROM snapshot WHERE world = $1 AND number < $2", (long)keepSnapshotsFrom),
            (
                "DELETE FROM snapshot_part p WHERE world = $1 AND snapshot <= $2 AND NOT EXISTS "
                    + "(SELECT FROM snapshot s WHERE s.world = p.world AND s.number = p.snapshot)",
                (long)snapshot
            ),
            ("DELETE FROM journal_group WHERE world = $1 AND number < $2", (long)keepGroupsFrom)
        );

    /// <inheritdoc/>
    public IReadOnlyList<ulong> Snapshots() =>
        [
            .. Read(
                "SELECT number FROM snapshot WHERE world = $1 AND number >= $2 ORDER BY number DESC",
                row => (ulong)row.GetInt64(0),
                0L
            ),
        ];

    /// <inheritdoc/>
    public IEnumerable<ReadOnlyMemory<byte>> ReadSnapshot(ulong snapshot) =>
        Read(
            "SELECT bytes FROM snapshot_part WHERE world = $1 AND snapshot = $2 ORDER BY part",
            row => (ReadOnlyMemory<byte>)row.GetFieldValue<byte[]>(0),
            (long)snapshot
        );

    /// <inheritdoc/>
    public string SetAside()
    {
        // An epoch comes once.
        var aside = $"{_world}.damaged-{_epoch}";
        Change(
            ("UPDATE journal_group SET world = $2 WHERE world = $1", aside),
            ("UPDATE snapshot SET world = $2 WHERE world = $1", aside),
            ("UPDATE snapshot_part SET world = $2 WHERE world = $1", aside)
        );
        return aside;
    }

    /// <inheritdoc/>
    public void Dispose() { }

    /// <summary>One statement that ends in <see cref="Owned"/>.</summary>
    private void Write(string sql, params object[] values) =>
        Try(() =>
        {
            using var command = _data.CreateCommand(sql, [_world, _epoch, .. values]);
            return command.ExecuteNonQuery() == 1 ? true : throw Taken();
        });

    /// <summary>Several statements in one transaction; each has the world's name and one value.</summary>
    private void Change(params (string Sql, object Value)[] statements) =>
        Try(() =>
        {
            using var connection = _data.OpenConnection();
            using var transaction = connection.BeginTransaction(IsolationLevel.ReadCommitted);
            if (Run($"SELECT 1 {Owned}", _epoch) is null)
                throw Taken();
            foreach (var (sql, value) in statements)
                Run(sql, value);
            transaction.Commit();
            return true;

            object? Run(string sql, object value)
            {
                using var command = new NpgsqlCommand(sql, connection, transaction)
                {
                    Parameters =
                    {
                        new() { Value = _world },
                        new() { Value = value },
                    },
                };
                return command.ExecuteScalar();
            }
        });

    /// <summary>Rows one after the other, so that a large journal need not fit into memory.</summary>
    private IEnumerable<T> Read<T>(string sql, Func<NpgsqlDataReader, T> read, object value)
    {
        using var command = _data.CreateCommand(sql, _world, value);
        using var reader = Try(() => command.ExecuteReader());
        while (Translated(reader.Read))
            yield return read(reader);
    }

    /// <summary>
    /// Runs it until it succeeds or the patience is over. A write of which nobody knows whether it was done could still
    /// be under way: a new epoch keeps it from coming later.
    /// </summary>
    private T Try<T>(Func<T> action)
    {
        // Worlds share threads. One that has waited behind another's write has had its share of the patience.
        var hasWaited = t_gaveUpAt != 0 && Stopwatch.GetElapsedTime(t_gaveUpAt).TotalMilliseconds < RetryMs;
        var patienceSeconds = hasWaited ? 0 : _options.DatabasePatienceSeconds;
        var started = Stopwatch.GetTimestamp();
        while (true)
        {
            try
            {
                if (_uncertain)
                {
                    _epoch = Take(
                        "UPDATE world SET epoch = epoch + 1, node = $3 WHERE name = $1 AND owner = $2 "
                            + "RETURNING epoch"
                    ) ?? throw Taken();
                    _uncertain = false;
                }

                return action();
            }
            catch (NpgsqlException e)
            {
                _uncertain = _epoch > 0;
                if (!e.IsTransient)
                    throw Translate(e);
                if (Stopwatch.GetElapsedTime(started).TotalSeconds > patienceSeconds)
                {
                    t_gaveUpAt = Stopwatch.GetTimestamp();
                    throw Translate(e);
                }

                Thread.Sleep(RetryMs);
            }
        }
    }

    /// <summary>
    /// Raises the epoch. Where the old owner was stopped in the middle of a transaction, its session holds the world's
    /// row: after a moment that session is ended.
    /// </summary>
    private long? Take(string sql)
    {
        using var connection = _data.OpenConnection();
        using var command = new NpgsqlCommand(sql, connection)
        {
            Parameters =
            {
                new() { Value = _world },
                new() { Value = _owner },
                new() { Value = _options.NodeUrl },
            },
        };
        var taking = command.ExecuteScalarAsync();
        if (Task.WaitAny([taking], _options.TakeoverWaitMs) < 0)
        {
            using var end = _data.CreateCommand(
                "SELECT pg_terminate_backend(pid) FROM unnest(pg_blocking_pids($1)) AS pid",
                connection.ProcessID
            );
            end.ExecuteNonQuery();
        }

        return (long?)taking.GetAwaiter().GetResult();
    }

    /// <summary>Turns the database's exception into a journal's.</summary>
    public static T Translated<T>(Func<T> call)
    {
        try
        {
            return call();
        }
        catch (NpgsqlException e)
        {
            throw Translate(e);
        }
    }

    private static JournalStoreException Translate(NpgsqlException exception) =>
        new(
            $"the cluster's database: {exception.Message}",
            damaged: false,
            full: exception is PostgresException { SqlState: PostgresErrorCodes.DiskFull },
            exception
        );

    private JournalStoreException Taken() => new($"another node has taken {_world} over") { IsTaken = true };
}
