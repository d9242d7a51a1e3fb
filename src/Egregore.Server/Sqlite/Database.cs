using Egregore.World.Journal;
using Microsoft.Data.Sqlite;
using SQLitePCL;

namespace Egregore.Server.Sqlite;

/// <summary>
/// A connection to a journal's SQLite file. It reuses prepared statements, and turns SQLite's errors into
/// <see cref="JournalStoreException"/>. Not thread-safe.
/// </summary>
internal sealed class Database : IDisposable
{
    private const int BusySeconds = 5;

    // SQLite's primary result codes, https://sqlite.org/rescode.html
    private const int Busy = 5,
        ReadOnly = 8,
        IoError = 10,
        Corrupt = 11,
        Full = 13,
        CantOpen = 14,
        NotADatabase = 26;

    // An extended result code.
    private const int IoErrorWrite = 778;

    private readonly SqliteConnection _connection;
    private readonly Dictionary<string, SqliteCommand> _commands = new(StringComparer.Ordinal);
    private readonly Dictionary<string, sqlite3_stmt> _blobWrites = new(StringComparer.Ordinal);
    private SqliteTransaction? _transaction;

    public Database(string path, bool readOnly, bool isOffline = false)
    {
        Path = path;
        // SQLite creates no files beside an immutable one, but would ignore its write-ahead log.
        var immutable = isOffline && !File.Exists(path + "-wal");
        var settings = new SqliteConnectionStringBuilder
        {
            DataSource = immutable ? $"file:{Uri.EscapeDataString(path)}?immutable=1" : path,
            Mode = readOnly ? SqliteOpenMode.ReadOnly : SqliteOpenMode.ReadWriteCreate,
            DefaultTimeout = BusySeconds,
            // A pool would hold the file open after Dispose.
            Pooling = false,
        };
        _connection = new SqliteConnection(settings.ToString());
        try
        {
            var isNew = !readOnly && !File.Exists(path);
            _connection.Open();
            // SQLite gives the write-ahead log the same mode.
            if (isNew && !OperatingSystem.IsWindows())
            {
                File.SetUnixFileMode(path, UnixFileMode.UserRead | UnixFileMode.UserWrite);
            }
            // Lookaside memory costs 120 KB for each connection, and the system's allocator is fast enough.
            raw.sqlite3_db_config(_connection.Handle, raw.SQLITE_DBCONFIG_LOOKASIDE, IntPtr.Zero, 0, 0);
            // On macOS, a plain fsync leaves the data in the drive's cache. Other systems ignore this.
            raw.sqlite3_exec(_connection.Handle, "PRAGMA fullfsync = ON");
        }
        catch (SqliteException exception)
        {
            _connection.Dispose();
            throw Translate(exception);
        }
    }

    public string Path { get; }

    /// <summary>The version of its tables; 0 for a new file.</summary>
    public long Version => Scalar("PRAGMA user_version");

    /// <summary>Runs a statement without keeping it prepared.</summary>
    public void Execute(string sql)
    {
        using var command = Command(sql, []);
        Run(command);
    }

    /// <summary>
    /// Runs a statement and keeps it prepared. Its parameters are <c>?1</c>, <c>?2</c> and so on.
    /// </summary>
    public void Execute(string sql, params ReadOnlySpan<object> values)
    {
        if (!_commands.TryGetValue(sql, out var command))
        {
            command = Command(sql, values);
            _commands.Add(sql, command);
        }
        for (var i = 0; i < values.Length; i++)
        {
            command.Parameters[i].Value = values[i];
        }
        Run(command);
    }

    /// <summary>Runs a statement whose parameters are some numbers and then a blob, and keeps it prepared.</summary>
    /// <remarks>
    /// A command would need the blob as an array of its own. For a busy journal, those arrays are large enough to cause
    /// several full garbage collections a second.
    /// </remarks>
    public void WriteBlob(string sql, ReadOnlySpan<long> numbers, ReadOnlySpan<byte> blob)
    {
        var db = _connection.Handle!;
        sqlite3_stmt? statement = null;
        raw.sqlite3_busy_timeout(db, BusySeconds * 1_000);
        try
        {
            if (!_blobWrites.TryGetValue(sql, out statement))
            {
                SqliteException.ThrowExceptionForRC(raw.sqlite3_prepare_v2(db, sql, out var prepared), db);
                _blobWrites.Add(sql, statement = prepared);
            }
            for (var i = 0; i < numbers.Length; i++)
                raw.sqlite3_bind_int64(statement, i + 1, numbers[i]);
            SqliteException.ThrowExceptionForRC(raw.sqlite3_bind_blob(statement, numbers.Length + 1, blob), db);
            SqliteException.ThrowExceptionForRC(raw.sqlite3_step(statement), db);
        }
        catch (SqliteException exception)
        {
            throw Translate(exception);
        }
        finally
        {
            // Commands wait in their own way.
            raw.sqlite3_busy_timeout(db, 0);
            if (statement is not null)
            {
                raw.sqlite3_reset(statement);
                raw.sqlite3_clear_bindings(statement);
            }
        }
    }

    /// <summary>The first column of the first row, or 0 if there is none.</summary>
    public long Scalar(string sql)
    {
        using var command = Command(sql, []);
        return Translated(command.ExecuteScalar) is long value ? value : 0;
    }

    /// <summary>Streams the rows of a query. Read each row before moving to the next.</summary>
    public IEnumerable<SqliteDataReader> Query(string sql, params object[] values)
    {
        using var command = Command(sql, values);
        using var reader = Translated(command.ExecuteReader);
        while (Translated(reader.Read))
        {
            yield return reader;
        }
    }

    /// <summary>Runs statements in one transaction.</summary>
    public void Transaction(Action body, bool onlyReads = false)
    {
        using var transaction = Translated(() => _connection.BeginTransaction(deferred: onlyReads));
        _transaction = transaction;
        try
        {
            body();
            transaction.Commit();
        }
        catch (SqliteException exception)
        {
            throw Translate(exception);
        }
        finally
        {
            _transaction = null;
        }
    }

    /// <summary>Runs the steps that the file's <c>user_version</c> lacks, in one transaction.</summary>
    public void Upgrade(SqlSteps steps)
    {
        if (Version == steps.Version)
            return;
        Transaction(() =>
        {
            // Read again, since another process may have been first.
            foreach (var step in steps.After(Path, Version))
                Execute(step.Sqlite);
            Execute($"PRAGMA user_version = {steps.Version}");
        });
    }

    /// <summary>Leaves the write-ahead log as it is when the connection closes.</summary>
    public void DisableCheckpointOnClose() =>
        raw.sqlite3_db_config(_connection.Handle, raw.SQLITE_DBCONFIG_NO_CKPT_ON_CLOSE, 1, out _);

    public void Dispose()
    {
        foreach (var command in _commands.Values)
        {
            command.Dispose();
        }
        _commands.Clear();
        foreach (var statement in _blobWrites.Values)
        {
            statement.Dispose();
        }
        _blobWrites.Clear();
        _connection.Dispose();
    }

    private void Run(SqliteCommand command)
    {
        command.Transaction = _transaction;
        Translated(command.ExecuteNonQuery);
    }

    private SqliteCommand Command(string sql, ReadOnlySpan<object> values)
    {
        var command = _connection.CreateCommand();
        command.CommandText = sql;
        command.Transaction = _transaction;
        for (var i = 0; i < values.Length; i++)
        {
            command.Parameters.AddWithValue($"?{i + 1}", values[i]);
        }
        return command;
    }

    private T Translated<T>(Func<T> call)
    {
        try
        {
            return call();
        }
        catch (SqliteException exception)
        {
            throw Translate(exception);
        }
    }

    private JournalStoreException Translate(SqliteException exception)
    {
        var code = exception.SqliteErrorCode;
        var text = code switch
        {
            Full => $"no space left for the journal {Path}",
            Corrupt or NotADatabase => $"the journal file {Path} is damaged: {exception.Message}",
            CantOpen => $"the journal file {Path} cannot be opened",
            ReadOnly => $"the journal file {Path} cannot be written",
            Busy => $"another process holds the journal {Path}",
            _ => $"the journal {Path}: {exception.Message}",
        };
        return new JournalStoreException(text, code is Corrupt or NotADatabase, code == Full, exception)
        {
            // A commit that was written may be recovered, even if its sync has failed.
            MayBeStored = code == IoError && exception.SqliteExtendedErrorCode != IoErrorWrite,
        };
    }
}
