using System.Data.Common;
using Egregore.Server.Sqlite;
using Npgsql;

namespace Egregore.Cluster.Failovers;

/// <summary>What follows if a change cannot be stored again. The numbers are stored.</summary>
internal enum ChangeKind : short
{
    /// <summary>Its node's worlds depend on it.</summary>
    World = 0,

    /// <summary>It is a module's, which is told of the loss.</summary>
    Module = 1,

    /// <summary>It is another node's commit of shared rows, which this one has read. It has no receipt.</summary>
    Copy = 2,
}

/// <summary>One transaction, as the statements that store it again.</summary>
/// <param name="Number">That of its receipt; for a copy, its position in the log of the shared tables.</param>
/// <param name="At">When it ended, by the database's clock, which orders it after all that it has waited for.</param>
/// <param name="Kind">What depends on it.</param>
/// <param name="Bytes">About how much memory it holds.</param>
/// <param name="Statements">The first has a row only if the database is in the state that the rest expect.</param>
internal sealed record Change(long Number, DateTime At, ChangeKind Kind, long Bytes, Func<SqlStatement[]> Statements);

/// <summary>
/// Writes to the database, and keeps this node's latest transactions in memory. Each also stores a receipt, so after a
/// failover the node knows exactly which ones the new server lacks. Thread-safe.
/// </summary>
internal sealed class RedoLog(NpgsqlDataSource data) : ISqlCommitter
{
    private const long BytesMax = 64 << 20;
    private const int ChangeBytes = 256;

    private const string ReceiptSql = "INSERT INTO redo_receipt VALUES ($1, $2) RETURNING at";

    private static readonly TimeSpan AgeMax = TimeSpan.FromMinutes(5);

    private readonly Lock _gate = new();
    private readonly Queue<Change> _changes = [];
    private long _bytes;
    private long _numbers;
    private long _dropped;

    // The transactions up to this number began before the latest failover. None of them may succeed after it.
    private long _fence;

    public NpgsqlDataSource Data => data;

    /// <summary>Names this process in its receipts.</summary>
    public Guid Writer { get; } = Guid.NewGuid();

    /// <summary>Changes each time that the nodes have agreed on a database server.</summary>
    public int Server { get; private set; }

    /// <summary>The lowest number whose receipt is still needed.</summary>
    public long FirstNeeded
    {
        get
        {
            lock (_gate)
                return _changes.Where(HasReceipt).Select(change => change.Number).Append(_dropped).Min();
        }
    }

    /// <summary>The error of a connection or a write that has to wait. Callers retry it like any outage.</summary>
    public static NpgsqlException Unavailable(string why) => new(why, new IOException(why));

    /// <summary>
    /// Runs statements as one transaction, in one round trip. Returns the first column of the first one.
    /// </summary>
    /// <exception cref="NpgsqlException">It may not have been stored.</exception>
    public List<T> Write<T>(params SqlStatement[] statements)
    {
        using var connection = data.OpenConnection();
        return Write(connection, statements, row => row.GetFieldValue<T>(0), _ => statements);
    }

    /// <summary>The same for a transaction that other statements repeat better. One without rows is not kept.</summary>
    /// <inheritdoc cref="Write{T}(SqlStatement[])" path="/exception"/>
    public List<T> Write<T>(
        NpgsqlConnection connection,
        SqlStatement[] statements,
        Func<DbDataReader, T> read,
        Func<List<T>, SqlStatement[]> repeat,
        ChangeKind kind = ChangeKind.World
    )
    {
        using var batch = connection.CreateBatch();
        Array.ForEach(statements, batch.Add);
        var number = AddReceipt(batch);
        // A module's transaction is open already.
        if (kind == ChangeKind.Module)
            batch.BatchCommands.Add(new NpgsqlBatchCommand("COMMIT"));
        List<T> rows = [];
        DateTime at;
        using (var reader = batch.ExecuteReader())
        {
            while (reader.Read())
                rows.Add(read(reader));
            reader.NextResult();
            reader.Read();
            at = reader.GetDateTime(0);
            // The commit follows the last row, and may still fail.
            reader.NextResult();
        }

        if (rows.Count > 0 && repeat(rows) is var kept)
            Keep(new Change(number, at, kind, Statements.BytesOf(kept), () => kept));
        return rows;
    }

    /// <summary>Adds the last statement of a transaction, which returns <see cref="Change.At"/>.</summary>
    /// <returns><see cref="Change.Number"/>.</returns>
    public long AddReceipt(NpgsqlBatch batch)
    {
        var number = Interlocked.Increment(ref _numbers);
        var command = new NpgsqlBatchCommand(ReceiptSql);
        command.Parameters.Add(new NpgsqlParameter<Guid> { TypedValue = Writer });
        command.Parameters.Add(new NpgsqlParameter<long> { TypedValue = number });
        batch.BatchCommands.Add(command);
        return number;
    }

    /// <summary>Call it after the commit, and before anybody learns of that.</summary>
    /// <exception cref="NpgsqlException">The server that has stored it is no longer the cluster's.</exception>
    public void Keep(Change change)
    {
        lock (_gate)
        {
            if (HasReceipt(change) ? change.Number <= _fence : _fence == long.MaxValue)
                throw Unavailable("it has failed over during a write");
            _changes.Enqueue(change);
            _bytes += ChangeBytes + change.Bytes;
            while (_bytes > BytesMax || (_changes.TryPeek(out var first) && change.At - first.At > AgeMax))
            {
                var dropped = _changes.Dequeue();
                _bytes -= ChangeBytes + dropped.Bytes;
                _dropped = HasReceipt(dropped) ? dropped.Number : _dropped;
            }
        }
    }

    /// <summary>Lets no write succeed until <see cref="Resume"/>.</summary>
    /// <returns>All that it holds, and the receipt of the last transaction that it no longer does, or 0.</returns>
    public (Change[] Changes, long Dropped) Suspend()
    {
        lock (_gate)
        {
            _fence = long.MaxValue;
            return ([.. _changes], _dropped);
        }
    }

    public void Resume()
    {
        lock (_gate)
        {
            _fence = Interlocked.Read(ref _numbers);
            Server++;
        }
    }

    // A module's writes depend on each other in ways that only it knows, so each needs all those before it.
    public void Commit(DbConnection connection, long writeLock, IReadOnlyList<SqlStatement> statements)
    {
        const string Count = """
            INSERT INTO redo_module AS m VALUES (@writeLock, 1)
            ON CONFLICT (write_lock) DO UPDATE SET writes = m.writes + 1 RETURNING writes
            """;
        Write(
            (NpgsqlConnection)connection,
            [Statements.Of(Count, new { writeLock })],
            row => row.GetInt64(0),
            writes => [Statements.Of(IsNext(Count), new { writeLock, writes = writes[0] }), .. statements],
            ChangeKind.Module
        );

        static string IsNext(string count) => $"WITH c AS ({count}) SELECT 1 FROM c WHERE writes = @writes";
    }

    public bool TakeLoss(Sql sql, long writeLock) =>
        sql.Run($"UPDATE redo_module SET is_behind = false WHERE write_lock = {writeLock} AND is_behind") > 0;

    public bool TakeRewind(Sql sql, long writeLock) =>
        sql.Run(
            $"""
            INSERT INTO redo_module AS m (write_lock, writes, restores)
            SELECT {writeLock}, 0, restores FROM egregore WHERE restores > 0
            ON CONFLICT (write_lock) DO UPDATE SET restores = excluded.restores WHERE m.restores < excluded.restores
            """
        ) > 0;

    private static bool HasReceipt(Change change) => change.Kind != ChangeKind.Copy;
}
