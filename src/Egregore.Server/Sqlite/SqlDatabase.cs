using System.Buffers.Binary;
using System.Collections.Concurrent;
using System.Data.Common;
using System.Text;
using Microsoft.Data.Sqlite;

namespace Egregore.Server.Sqlite;

/// <summary>
/// A module's own SQL tables, in an SQLite file or in a cluster's PostgreSQL database. Writes run one at a time on all
/// nodes together, so each can check and then act. Those that wait share one commit (group commit). Thread-safe.
/// </summary>
public sealed class SqlDatabase : IDisposable
{
    /// <summary>
    /// A file with this ending says that a restore has rewound the game, but not the database beside it.
    /// </summary>
    internal const string RewoundSuffix = ".rewound";

    private const int WritesWaitingMax = 4_096;
    private const int ReadersMax = 3;
    private const int ReadWaitMs = 5_000;

    private readonly Func<DbConnection> _connect;
    private readonly long? _postgresLock;
    private readonly TimeProvider _time;
    private readonly TaskFactory _tasks;
    private readonly ConcurrentStack<Sql> _idleReaders = [];
    private readonly ConcurrentStack<Sql> _idleWriter = [];
    private readonly SemaphoreSlim _readers = new(ReadersMax);
    private readonly Lock _gate = new();
    private List<Write> _waiting = [];
    private bool _isWriting;

    /// <param name="connect">Opens a connection.</param>
    /// <param name="postgresLock">The advisory lock of writes; null for SQLite.</param>
    /// <param name="time">The clock.</param>
    /// <param name="scheduler">Runs the statements, which block.</param>
    internal SqlDatabase(Func<DbConnection> connect, long? postgresLock, TimeProvider time, TaskScheduler scheduler) =>
        (_connect, _postgresLock, _time, _tasks) = (connect, postgresLock, time, new(scheduler));

    /// <summary>Whether it is a cluster's database, which other nodes write to as well.</summary>
    public bool IsPostgres => _postgresLock is not null;

    /// <summary>The clock, in milliseconds since the Unix epoch.</summary>
    public long NowMs => _time.GetUtcNow().ToUnixTimeMilliseconds();

    /// <summary>Runs once, before the next write, if a failover of a cluster's database may have lost some.</summary>
    public Action<Sql>? AfterLoss { get; set; }

    private ISqlCommitter? Committer { get; init; }

    private string? RewoundFile { get; init; }

    /// <summary>An SQLite file. Its first use creates it, for this user only.</summary>
    public static SqlDatabase InFile(string file, TimeProvider time) =>
        new(() => ConnectTo(file), postgresLock: null, time, TaskScheduler.Default)
        {
            RewoundFile = file + RewoundSuffix,
        };

    /// <summary>Tables in a PostgreSQL database. Names with the same first eight letters share a write lock.</summary>
    public static SqlDatabase InPostgres(
        DbDataSource source,
        string name,
        TimeProvider time,
        ISqlCommitter? committer = null
    )
    {
        var key = BinaryPrimitives.ReadInt64BigEndian(Encoding.ASCII.GetBytes(name.ToUpperInvariant().PadRight(8)));
        return new(source.OpenConnection, key, time, TaskScheduler.Default) { Committer = committer };
    }

    internal static DbConnection ConnectTo(string file)
    {
        PrivateFolder.Create(Path.GetDirectoryName(Path.GetFullPath(file))!);
        var isNew = !File.Exists(file);
        var settings = new SqliteConnectionStringBuilder
        {
            DataSource = file,
            Pooling = false,
            DefaultTimeout = 5,
        };
        var connection = new SqliteConnection(settings.ToString());
        connection.Open();
        if (isNew && !OperatingSystem.IsWindows())
            File.SetUnixFileMode(file, UnixFileMode.UserRead | UnixFileMode.UserWrite);
        new Sql(connection).RunScript(
            "PRAGMA journal_mode=WAL; PRAGMA synchronous=FULL; PRAGMA fullfsync=ON; PRAGMA temp_store=MEMORY; "
                + "PRAGMA cache_size=-32000; PRAGMA wal_autocheckpoint=8000"
        );
        return connection;
    }

    /// <summary>Reads from one snapshot, concurrently with writes.</summary>
    /// <exception cref="DbException">The database has failed.</exception>
    /// <exception cref="TimeoutException">Too many reads are queued.</exception>
    public async Task<T> ReadAsync<T>(Func<Sql, T> read)
    {
        if (!await _readers.WaitAsync(ReadWaitMs))
            throw new TimeoutException("Too many reads are waiting for the database.");
        try
        {
            T result = default!;
            await _tasks.StartNew(() => Transact(writes: false, sql => result = read(sql)));
            return result;
        }
        finally
        {
            _readers.Release();
        }
    }

    /// <inheritdoc cref="WriteAsync(Action{Sql})"/>
    public async Task<T> WriteAsync<T>(Func<Sql, T> write)
    {
        T result = default!;
        await WriteAsync(sql =>
        {
            result = write(sql);
        });
        return result;
    }

    /// <summary>Runs an atomic write, and completes when it is durable. An exception undoes this write only.</summary>
    /// <exception cref="DbException">The database has failed. The write may have been stored.</exception>
    /// <exception cref="TimeoutException">Too many writes are queued.</exception>
    public Task WriteAsync(Action<Sql> write)
    {
        var waiting = new Write(write);
        lock (_gate)
        {
            if (_waiting.Count >= WritesWaitingMax)
                throw new TimeoutException("Too many writes are waiting for the database.");
            _waiting.Add(waiting);
            if (_isWriting)
                return waiting.Task;
            _isWriting = true;
        }
        _ = _tasks.StartNew(Drain);
        return waiting.Task;
    }

    /// <summary>
    /// Runs a write if <c>egregore restore</c> has rewound the game since the last such call, but not these tables.
    /// Call it at the start, to apply again what the game has forgotten. After a crash, it may run twice.
    /// </summary>
    /// <inheritdoc cref="WriteAsync(Action{Sql})" path="/exception"/>
    public async Task WriteIfRewoundAsync(Action<Sql> write)
    {
        if (Committer is { } committer && _postgresLock is { } writeLock)
        {
            await WriteAsync(sql =>
            {
                if (committer.TakeRewind(sql, writeLock))
                    write(sql);
            });
        }
        else if (File.Exists(RewoundFile))
        {
            await WriteAsync(write);
            File.Delete(RewoundFile);
        }
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        while (_idleReaders.TryPop(out var sql) || _idleWriter.TryPop(out sql))
            sql.Close();
        _readers.Dispose();
    }

    private void Drain()
    {
        while (TakeGroup() is [_, ..] group)
        {
            try
            {
                Transact(writes: true, sql => group.ForEach(write => write.Run(sql)));
                group.ForEach(write => write.Finish());
            }
            catch (Exception e)
            {
                group.ForEach(write => write.SetException(e));
            }
        }
    }

    private List<Write> TakeGroup()
    {
        lock (_gate)
        {
            (var group, _waiting) = (_waiting, []);
            _isWriting = group.Count > 0;
            return group;
        }
    }

    private void Transact(bool writes, Action<Sql> run)
    {
        var idle = writes ? _idleWriter : _idleReaders;
        var sql = idle.TryPop(out var open) ? open : new Sql(_connect());
        try
        {
            Begin(sql, writes);
            sql.NowMs = NowMs;
            if (writes && Committer is { } committer && _postgresLock is { } writeLock)
            {
                sql.Changes = [];
                if (AfterLoss is { } recover && committer.TakeLoss(sql, writeLock))
                    recover(sql);
                run(sql);
                committer.Commit(sql.Connection, writeLock, sql.Changes);
            }
            else
            {
                run(sql);
                sql.Run($"COMMIT");
            }
        }
        catch
        {
            Abandon(sql);
            throw;
        }

        // The cluster has its own pool.
        if (IsPostgres)
            sql.Close();
        else
            idle.Push(sql);
    }

    private void Begin(Sql sql, bool writes) =>
        sql.RunScript(
            (IsPostgres, writes) switch
            {
                // A frozen node must not keep the lock.
                (true, true) =>
                    "BEGIN ISOLATION LEVEL READ COMMITTED; SET LOCAL idle_in_transaction_session_timeout = 10000; "
                        + $"SET LOCAL synchronous_commit = on; SELECT pg_advisory_xact_lock({_postgresLock})",
                (true, false) => "BEGIN ISOLATION LEVEL REPEATABLE READ",
                (false, true) => "BEGIN IMMEDIATE",
                (false, false) => "BEGIN",
            }
        );

    // A pooled connection would roll back only when it is used next.
    private static void Abandon(Sql sql)
    {
        try
        {
            sql.RunScript("ROLLBACK");
        }
        catch (Exception e) when (e is DbException or InvalidOperationException)
        {
            // The transaction or the connection has ended already.
        }
        sql.Close();
    }

    private sealed class Write(Action<Sql> write)
        : TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously)
    {
        private Exception? _failure;

        public void Run(Sql sql)
        {
            sql.Run($"SAVEPOINT one");
            try
            {
                write(sql);
            }
            // After an error of its own, a database may have ended the whole transaction.
            catch (Exception e) when (e is not DbException)
            {
                _failure = e;
                sql.Run($"ROLLBACK TO one");
            }
            sql.Run($"RELEASE one");
        }

        public void Finish()
        {
            if (_failure is null)
                SetResult();
            else
                SetException(_failure);
        }
    }
}
