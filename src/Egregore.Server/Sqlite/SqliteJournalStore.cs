using Egregore.World.Journal;
using Microsoft.Data.Sqlite;

namespace Egregore.Server.Sqlite;

/// <summary>
/// A journal in one SQLite file, in WAL mode with synchronous=FULL. Each group is one row and one commit. A lock file
/// beside it keeps a second server out. That file also holds the number of the last group, because SQLite mistakes an
/// emptied file for a new one, and a damaged write-ahead log for a shorter one. A server's journal has an
/// <see cref="EndMark"/> too, which stays when the whole folder is replaced.
/// </summary>
/// <remarks>
/// Not thread-safe. In the benchmarks, a commit took 187 µs, and 700 µs in SQLite's default journal mode.
/// </remarks>
public sealed class SqliteJournalStore : IJournalStore
{
    private const string Insert = "INSERT OR REPLACE INTO groups(number, at, bytes) VALUES(?1, ?2, ?3)";
    private const string DeleteFrom = "DELETE FROM groups WHERE number >= ?1";
    private const string SelectGroups = "SELECT number, bytes FROM groups WHERE number >= ?1 ORDER BY number";
    private const string InsertPart = "INSERT OR REPLACE INTO snapshot_parts(snapshot, part, bytes) VALUES(?1, ?2, ?3)";
    private const string SelectParts = "SELECT bytes FROM snapshot_parts WHERE snapshot = ?1 ORDER BY part";
    private const string SelectSnapshots = "SELECT number FROM snapshots ORDER BY number DESC";
    private const string SelectLast =
        "SELECT max((SELECT coalesce(max(number), 0) FROM groups), "
        + "(SELECT coalesce(max(number), 1) - 1 FROM snapshots))";
    private const int PageBytes = 4096;
    internal const string StrangerProblem =
        "it was copied in, and this data folder has ended such a room, or never had it. If it has paid out, it would "
        + "pay again, so delete its folder instead of accepting the loss";

    private const int LockAttempts = 10;
    private const int LockPauseMs = 20;

    /// <summary>From this version on, a server's journal has its mark.</summary>
    internal const int MarkedVersion = 2;

    /// <summary>The size at which the write-ahead log is moved into the database.</summary>
    private const int CheckpointPages = 2_000;

    // Groups are written once and read only at the start, so a cache gains nothing.
    private const int CacheKiB = 32;

    private static readonly SqlSteps Steps = new(
        First: 1,
        new SqlStep(
            """
            CREATE TABLE IF NOT EXISTS groups(number INTEGER PRIMARY KEY, bytes BLOB NOT NULL);
            CREATE TABLE IF NOT EXISTS snapshots(number INTEGER PRIMARY KEY);
            CREATE TABLE IF NOT EXISTS snapshot_parts(
              snapshot INTEGER NOT NULL, part INTEGER NOT NULL, bytes BLOB NOT NULL, UNIQUE(snapshot, part))
            """
        ),
        // When the group was stored, by the machine's clock; 0 if that is not known.
        new SqlStep("ALTER TABLE groups ADD at INTEGER NOT NULL DEFAULT 0")
    );

    private readonly string _path;
    private readonly SqliteJournalOptions _options;
    private readonly FileStream? _lock;
    private Database? _connection;
    private ulong _lastGroup;
    private bool _uncertain;
    private bool _isUpgraded;
    private bool _isStranger;
    private string? _salvaged;

    /// <summary>Opens a journal, or creates an empty one.</summary>
    /// <exception cref="JournalStoreException">Another process holds it, or its folder cannot be written.</exception>
    public SqliteJournalStore(string path, SqliteJournalOptions? options = null)
    {
        _path = Path.GetFullPath(path);
        _options = options ?? new SqliteJournalOptions();
        if (IsReadOnly)
        {
            return;
        }
        try
        {
            PrivateFolder.Create(Path.GetDirectoryName(_path)!);
            _lock = AcquireLock(_path);
            _lastGroup = Math.Max(EndMark.ReadNumber(_lock.SafeFileHandle), _options.Mark?.Read() ?? 0);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            throw new JournalStoreException(
                $"the journal {_path} is in use by another process, or its folder cannot be written: "
                    + $"{exception.Message}",
                exception
            );
        }
    }

    /// <inheritdoc/>
    public ulong LastAppended => _lastGroup;

    /// <inheritdoc/>
    public string? Doubt => _isStranger ? StrangerProblem : null;

    /// <inheritdoc/>
    public void Append(ulong group, ReadOnlySpan<byte> bytes)
    {
        var connection = Connection();
        if (_salvaged is not null)
        {
            throw new JournalStoreException(_salvaged, damaged: true, full: false, new InvalidDataException());
        }
        var done = false;
        try
        {
            Upgrade(connection);
            if (_uncertain)
            {
                // A failed append may have stored its group, which the server has since undone.
                connection.Execute(DeleteFrom, group);
            }
            connection.WriteBlob(
                Insert,
                [(long)group, _options.Time?.GetUtcNow().ToUnixTimeMilliseconds() ?? 0],
                bytes
            );
            done = true;
            _uncertain = false;
            WriteLastGroup(group);
        }
        catch (JournalStoreException exception) when (exception.Full && _options.JournalSizeBytesMax > 0)
        {
            throw new JournalStoreException(
                $"{exception.Message}, which is limited to {_options.JournalSizeBytesMax} bytes (--journal-mib). It "
                    + "needs about four times the size of its rows",
                damaged: false,
                full: true,
                exception
            );
        }
        finally
        {
            if (!done)
            {
                _uncertain = true;
                Close();
            }
        }
    }

    /// <inheritdoc/>
    public IEnumerable<StoredGroup> ReadGroups(ulong from)
    {
        foreach (var row in Connection().Query(SelectGroups, from))
        {
            yield return new StoredGroup((ulong)row.GetInt64(0), Blob(row, 1));
        }
        if (_salvaged is not null)
        {
            throw new JournalStoreException(_salvaged, damaged: true, full: false, new InvalidDataException());
        }
        if (_lastGroup > 0 && LastStoredGroup is var last && last < _lastGroup)
        {
            Connection().DisableCheckpointOnClose();
            throw new JournalStoreException(
                $"{_path} ends at group {last}, but had {_lastGroup}. Its write-ahead log is damaged or missing, or "
                    + "the file was deleted or replaced by an older one",
                damaged: true,
                full: false,
                new InvalidDataException()
            );
        }
    }

    /// <inheritdoc/>
    public void WriteSnapshotPart(ulong snapshot, int part, ReadOnlySpan<byte> bytes) =>
        Connection().WriteBlob(InsertPart, [(long)snapshot, part], bytes);

    /// <inheritdoc/>
    public void CompleteSnapshot(ulong snapshot, ulong keepGroupsFrom, ulong keepSnapshotsFrom)
    {
        var connection = Connection();
        connection.Transaction(() =>
        {
            connection.Execute("INSERT OR REPLACE INTO snapshots(number) VALUES(?1)", snapshot);
            connection.Execute("DELETE FROM snapshots WHERE number < ?1", keepSnapshotsFrom);
            connection.Execute("DELETE FROM snapshot_parts WHERE snapshot NOT IN (SELECT number FROM snapshots)");
            connection.Execute("DELETE FROM groups WHERE number < ?1", keepGroupsFrom);
        });
    }

    /// <inheritdoc/>
    public IReadOnlyList<ulong> Snapshots()
    {
        if (IsReadOnly && !File.Exists(_path))
        {
            throw new JournalStoreException($"there is no journal {_path}");
        }
        return [.. Connection().Query(SelectSnapshots).Select(row => (ulong)row.GetInt64(0))];
    }

    /// <inheritdoc/>
    public IEnumerable<ReadOnlyMemory<byte>> ReadSnapshot(ulong snapshot) =>
        Connection().Query(SelectParts, snapshot).Select(row => (ReadOnlyMemory<byte>)Blob(row, 0));

    /// <inheritdoc/>
    public string SetAside()
    {
        Close();
        var number = 1;
        while (File.Exists($"{_path}.damaged-{number}"))
        {
            number++;
        }
        var damagedPath = $"{_path}.damaged-{number}";
        // The log moves first, because after a crash a log without its database would be useless.
        Move(_path + "-wal", damagedPath + "-wal");
        Move(_path, damagedPath);
        File.Delete(_path + "-shm");
        _lock?.SetLength(0);
        _options.Mark?.Reset();
        _lastGroup = 0;
        _isStranger = false;
        return damagedPath;
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        Close();
        _lock?.Dispose();
    }

    /// <summary>
    /// A damaged row may hold another type. It is read as empty, so its checksum fails.
    /// </summary>
    private static byte[] Blob(SqliteDataReader row, int column) => row.GetValue(column) as byte[] ?? [];

    private static void Move(string from, string to)
    {
        if (File.Exists(from))
        {
            File.Move(from, to);
        }
    }

    private static long Length(string path)
    {
        var file = new FileInfo(path);
        return file.Exists ? file.Length : 0;
    }

    private bool IsReadOnly => _options.Access != JournalAccess.Write;

    /// <summary>The number of the last group in the database, or 0.</summary>
    internal ulong LastStoredGroup => (ulong)Connection().Scalar(SelectLast);

    /// <summary>Whether a server has a journal open.</summary>
    internal static bool IsInUse(string path)
    {
        try
        {
            File.OpenRead(path + ".lock").Dispose();
            return false;
        }
        catch (IOException exception)
        {
            return exception is not FileNotFoundException;
        }
    }

    /// <summary>Waits for a moment, since a backup may be reading the file.</summary>
    private static FileStream AcquireLock(string path)
    {
        for (var attempt = 1; ; attempt++)
        {
            try
            {
                return new FileStream(path + ".lock", FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.None);
            }
            catch (IOException) when (attempt < LockAttempts)
            {
                Thread.Sleep(LockPauseMs);
            }
        }
    }

    /// <summary>Not flushed: after a power cut the number may be too low, which only weakens the check.</summary>
    private void WriteLastGroup(ulong group)
    {
        _lastGroup = group;
        EndMark.WriteNumber(_lock!.SafeFileHandle, group);
        _options.Mark?.Write(group);
    }

    internal static bool IsEmptied(string path) =>
        Length(path) == 0 && Length(path + "-wal") + Length(path + ".lock") > 0;

    private JournalStoreException Emptied() =>
        new(
            $"the journal {_path} is missing or empty, but it had data. Restore a backup. To begin a new world, "
                + $"delete {_path}.lock and {_path}-wal, and accept the loss"
        );

    private Database Connection()
    {
        if (_connection is not null)
        {
            return _connection;
        }
        // Before SQLite sees it: it deletes the write-ahead log of an empty file.
        if (IsEmptied(_path))
        {
            throw Emptied();
        }
        try
        {
            _connection = OpenPrepared(_path);
        }
        catch (JournalStoreException exception) when (exception.Damaged && !IsReadOnly)
        {
            _connection = SqliteSalvage.TryOpen(_path, _path + ".salvage", CreateFresh);
            if (_connection is null)
            {
                var message = $"{exception.Message}, and no part of it can be read. Restore a backup";
                throw new JournalStoreException(message, damaged: true, full: false, exception);
            }
            _salvaged = exception.Message;
        }
        return _connection;
    }

    private Database OpenPrepared(string path)
    {
        var connection = new Database(path, IsReadOnly, isOffline: _options.Access == JournalAccess.ReadOffline);
        try
        {
            var version = connection.Version;
            Steps.Check("the journal", version);
            if (!IsReadOnly)
            {
                Prepare(connection, version);
            }
            return connection;
        }
        catch
        {
            connection.Dispose();
            throw;
        }
    }

    private void CreateFresh(string path)
    {
        using var fresh = OpenPrepared(path);
    }

    private void Prepare(Database connection, long version)
    {
        connection.Execute($"PRAGMA page_size = {PageBytes}");
        connection.Execute("PRAGMA journal_mode = WAL");
        connection.Execute("PRAGMA synchronous = FULL");
        // The cache takes its new size when it is empty.
        connection.Execute($"PRAGMA cache_size = -{CacheKiB}");
        connection.Execute("PRAGMA shrink_memory");
        connection.Execute($"PRAGMA wal_autocheckpoint = {CheckpointPages}");
        if (_options.JournalSizeBytesMax > 0)
        {
            connection.Execute($"PRAGMA max_page_count = {Math.Max(8, _options.JournalSizeBytesMax / PageBytes)}");
        }
        if (connection.Path != _path)
        {
            connection.Upgrade(Steps);
            return;
        }

        if (version == 0 && EndMark.ReadNumber(_lock!.SafeFileHandle) > 0)
        {
            connection.DisableCheckpointOnClose();
            throw Emptied();
        }

        _isStranger = version >= MarkedVersion && _options.Mark is { IsUnknown: true };
        _isUpgraded = false;
        if (version == 0)
            Upgrade(connection);
    }

    /// <summary>Only a write upgrades the file, so a start that is refused leaves it to the earlier release.</summary>
    private void Upgrade(Database connection)
    {
        if (_isUpgraded)
            return;
        try
        {
            _options.Mark?.Create();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new JournalStoreException($"{_options.Mark!.Location} cannot be written: {e.Message}", e);
        }

        connection.Upgrade(Steps);
        _isUpgraded = true;
    }

    private void Close()
    {
        _connection?.Dispose();
        _connection = null;
        if (_salvaged is not null)
        {
            _salvaged = null;
            SqliteSalvage.Delete(_path + ".salvage");
        }
    }
}
