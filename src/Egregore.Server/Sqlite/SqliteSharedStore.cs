using Egregore.Server.Core.Shared;
using Egregore.World.Journal;

namespace Egregore.Server.Sqlite;

/// <summary>The shared tables of one server, in an SQLite file. Its first write creates the file.</summary>
/// <remarks>
/// The lock of the main world's journal keeps other processes out, except during a takeover. The processes then take
/// turns, as the nodes of a cluster do.
/// </remarks>
/// <param name="folder">The folder of the file.</param>
/// <param name="isReadOnly">Whether it only reads, so that a server may be running.</param>
/// <param name="mark">Gets each position, and keeps an older file from opening.</param>
internal sealed class SqliteSharedStore(string folder, bool isReadOnly = false, EndMark? mark = null) : ISharedStore
{
    /// <summary>The name of its folder inside the data folder.</summary>
    public const string FolderName = "shared";

    public const string FileName = "tables.db";

    /// <summary>The end of the log.</summary>
    public const string PositionSql = "SELECT next FROM log ORDER BY start DESC LIMIT 1";

    private const int LeasePollMs = 1;
    private const int CacheKiB = 16 * 1024;
    private const string StoredSql = "SELECT 1 FROM log WHERE start = ?1 AND bytes = ?2";
    private const string Ranges = "SELECT key, value FROM entries WHERE key >= ?1 AND key < ?2 ORDER BY key";

    public static readonly SqlSteps Steps = new(
        First: 1,
        new SqlStep(
            """
            CREATE TABLE entries (key BLOB PRIMARY KEY, value BLOB NOT NULL) STRICT, WITHOUT ROWID;
            CREATE TABLE log (start INTEGER PRIMARY KEY, next INTEGER NOT NULL, bytes BLOB NOT NULL) STRICT
            """
        ),
        // Earlier releases would read the cleared rows of a table that has begun another generation.
        new SqlStep("")
    );

    private readonly string _path = Path.GetFullPath(Path.Combine(folder, FileName));
    private readonly FileLease _lease = new(Path.Combine(folder, FileName));
    private Database? _connection;
    private bool _isUpgraded;
    private volatile bool _isCluster;

    public bool IsCluster
    {
        get => _isCluster;
        set => _isCluster = value;
    }

    /// <summary>The shared tables of a data folder, for writing.</summary>
    public static SqliteSharedStore Of(string dataFolder) =>
        new(FolderIn(dataFolder), mark: new EndMark(dataFolder, EndMark.Shared));

    public static string FolderIn(string dataFolder) => Path.Combine(dataFolder, FolderName);

    /// <exception cref="JournalStoreException">The folder has lost the file, or has a journal in its place.</exception>
    public static void CheckFolder(string folder)
    {
        var (path, journal) = (Path.Combine(folder, FileName), Path.Combine(folder, "world.db"));
        // SQLite would take it for a new file, and delete its write-ahead log.
        if (SqliteJournalStore.IsEmptied(path))
        {
            throw new JournalStoreException(
                $"{path} is missing or empty, but it had data. Restore a backup. To begin with empty shared tables, "
                    + "delete its folder.",
                damaged: true,
                full: false,
                new InvalidDataException()
            );
        }

        if (File.Exists(journal) && !File.Exists(path))
            throw StoredFormat.Unreleased(journal);
    }

    public SharedReply Exchange(SharedRequest request)
    {
        try
        {
            var isStored = request.Write is { } write && TryAcquire() && TryCommit(write);
            var hasLease = request.LeaseMs > 0 && TryAcquire();
            if (request.LeaseMs == 0 || !IsCluster)
                _lease.Dispose();
            else if (!hasLease)
                Thread.Sleep(LeasePollMs);
            return Read(request) with
            {
                IsStored = isStored,
                HasLease = hasLease || !IsCluster,
                IsContested = hasLease && IsCluster && _lease.IsContested,
            };
        }
        catch (IOException exception)
        {
            throw new JournalStoreException(exception.Message, exception) { MayBeStored = true };
        }
        catch (JournalStoreException exception) when (!exception.Full && _connection is not null)
        {
            Close();
            throw new JournalStoreException(exception.Message, exception.Damaged, false, exception)
            {
                MayBeStored = true,
            };
        }
    }

    public void Rewrite(LogRecord record, IEnumerable<KeyRange> deleted, IEnumerable<SharedEntry> added) =>
        Commit(ConnectToWrite(), record, added, keepsLogFrom: record.Position, deleted);

    /// <summary>Returns to an earlier position. No server may have the file open.</summary>
    public void Rewind(SharedCut cut)
    {
        if (Connect(creates: false) is not { } connection)
            return;
        connection.Transaction(() =>
        {
            cut.Entries.ForEach(entry => Write(connection, entry));
            connection.Execute("DELETE FROM log WHERE start >= ?1", cut.Position);
        });
    }

    public void Dispose()
    {
        Close();
        _lease.Dispose();
    }

    private bool TryAcquire()
    {
        if (IsCluster && _connection is null)
            PrivateFolder.Create(folder);
        return !IsCluster || _lease.TryAcquire();
    }

    private bool TryCommit(SharedWrite write)
    {
        var (connection, record) = (ConnectToWrite(), write.Record);
        // A commit whose outcome was unknown may be there already.
        if (connection.Scalar(PositionSql) != record.Position)
            return connection.Query(StoredSql, record.Position, record.Bytes).Any();
        Commit(connection, record, write.Entries, record.Position - ISharedStore.LogLengthMax);
        return true;
    }

    private SharedReply Read(SharedRequest request)
    {
        var reply = new SharedReply(0, [], [.. request.Ranges.Select(_ => new List<SharedEntry>())]);
        if (Connect(creates: false) is { } connection)
            connection.Transaction(() => reply = ReadSnapshot(connection), onlyReads: true);
        return reply;

        SharedReply ReadSnapshot(Database connection)
        {
            var log = connection
                .Query(
                    "SELECT * FROM log WHERE start >= ?1 ORDER BY start",
                    request.Write?.Record.End ?? request.Position
                )
                .Select(row => new LogRecord(row.GetInt64(0), row.GetInt64(1), (byte[])row[2]));
            return new(
                connection.Scalar(PositionSql),
                [.. log],
                [.. request.Ranges.Select(range => Read(connection, range))]
            );
        }
    }

    private void Close()
    {
        _connection?.Dispose();
        _connection = null;
    }

    private static List<SharedEntry> Read(Database connection, KeyRange range) =>
        [
            .. connection
                .Query(
                    range.IsReversed ? Ranges + " DESC LIMIT ?3" : Ranges + " LIMIT ?3",
                    range.From,
                    range.To,
                    range.CountMax
                )
                .Select(row => new SharedEntry((byte[])row[0], (byte[])row[1])),
        ];

    private void Commit(
        Database connection,
        LogRecord record,
        IEnumerable<SharedEntry> entries,
        long keepsLogFrom,
        IEnumerable<KeyRange>? deleted = null
    )
    {
        mark?.Create();
        connection.Transaction(() =>
        {
            foreach (var range in deleted ?? [])
                connection.Execute("DELETE FROM entries WHERE key >= ?1 AND key < ?2", range.From, range.To);
            foreach (var entry in entries)
                Write(connection, entry);
            connection.Execute("INSERT INTO log VALUES (?1, ?2, ?3)", record.Position, record.End, record.Bytes);
            connection.Execute("DELETE FROM log WHERE start < ?1", keepsLogFrom);
        });
        mark?.Write((ulong)record.End);
    }

    private static void Write(Database connection, SharedEntry entry)
    {
        if (entry.Value is null)
            connection.Execute("DELETE FROM entries WHERE key = ?1", entry.Key);
        else
            connection.Execute("INSERT OR REPLACE INTO entries VALUES (?1, ?2)", entry.Key, entry.Value);
    }

    /// <summary>Only a write upgrades the file, so a start that is refused leaves it to the earlier release.</summary>
    private Database ConnectToWrite()
    {
        var connection = Connect(creates: true)!;
        if (!_isUpgraded)
            connection.Upgrade(Steps);
        _isUpgraded = true;
        return connection;
    }

    /// <summary>Null if the file does not exist, and is not to be created.</summary>
    private Database? Connect(bool creates)
    {
        if (_connection is not null)
            return _connection;
        CheckFolder(folder);
        // Before the position, since another process may be writing.
        var acknowledged = (long)(mark?.Read() ?? 0);
        if (!File.Exists(_path))
        {
            RequirePosition(0, acknowledged);
            if (!creates)
                return null;
        }

        if (!isReadOnly)
            PrivateFolder.Create(folder);
        var connection = new Database(_path, isReadOnly);
        try
        {
            Steps.Check(_path, connection.Version);
            if (!isReadOnly)
                Prepare(connection);
            if (acknowledged > 0 && connection.Scalar(PositionSql) is var position && position < acknowledged)
            {
                connection.DisableCheckpointOnClose();
                RequirePosition(position, acknowledged);
            }

            // It shows that there was data, if the file is lost.
            if (!isReadOnly && !File.Exists(_path + ".lock"))
                File.WriteAllText(_path + ".lock", "1");
            return _connection = connection;
        }
        catch (Exception exception)
        {
            connection.Dispose();
            if (exception is IOException)
                throw new JournalStoreException(exception.Message, exception);
            throw;
        }
    }

    private void RequirePosition(long position, long acknowledged)
    {
        if (position >= acknowledged)
            return;
        throw new JournalStoreException(
            $"{_path} has lost changes: it is missing, its write-ahead log is damaged, or it was replaced by an older "
                + "file. The rooms would keep what it has forgotten. Restore a backup with egregore restore. To go on "
                + $"without those changes, delete {mark!.Location}",
            damaged: true,
            full: false,
            new InvalidDataException()
        );
    }

    private static void Prepare(Database connection)
    {
        connection.Execute($"PRAGMA journal_mode = WAL; PRAGMA synchronous = FULL; PRAGMA cache_size = -{CacheKiB}");
        if (connection.Version == 0)
            connection.Upgrade(Steps);
    }
}
