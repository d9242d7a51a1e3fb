using System.Buffers.Binary;
using Egregore.World.Journal;

namespace Egregore.Server.Sqlite;

/// <summary>Copies databases while a server writes them, and rewinds journals to an earlier time.</summary>
public static class SqliteBackup
{
    private const int AttemptsMax = 10_000;

    private static readonly SqliteJournalOptions Offline = new() { Access = JournalAccess.ReadOffline };

    /// <summary>Copies a database as it is now. The new file must not exist yet.</summary>
    /// <exception cref="JournalStoreException">The source cannot be read, or the copy not written.</exception>
    public static void Copy(string from, string to)
    {
        using var database = new Database(from, readOnly: true);
        try
        {
            database.Execute("VACUUM INTO ?1", to);
        }
        catch (JournalStoreException exception) when (exception.Full)
        {
            throw new JournalStoreException($"no space left for the copy {to}", damaged: false, full: true, exception);
        }

        if (!OperatingSystem.IsWindows())
            File.SetUnixFileMode(to, UnixFileMode.UserRead | UnixFileMode.UserWrite);
    }

    /// <summary>Copies a journal and verifies the copy. A file that SQLite cannot read is copied as it is.</summary>
    /// <returns>What is wrong with the journal, or null.</returns>
    /// <exception cref="JournalStoreException">The copy has failed for a reason other than damage.</exception>
    public static string? CopyJournal(string from, string to) =>
        CopyJournal(from, to, acknowledged: 0, maySleep: false);

    /// <summary>Removes a journal's records from a given time onwards. No server may have it open.</summary>
    /// <returns>False if it does not reach back that far, and nothing was changed.</returns>
    /// <exception cref="JournalStoreException">It cannot be read or written.</exception>
    public static bool Rewind(string path, DateTimeOffset until)
    {
        using (var store = new SqliteJournalStore(path, Offline))
        {
            if (JournalCheck.EarliestTimeMs(store) > until.ToUnixTimeMilliseconds())
                return false;
        }

        using var database = new Database(path, readOnly: false);
        return FirstGroupAfter(database, until.ToUnixTimeMilliseconds()) is not { } from || Rewind(database, from);
    }

    /// <summary>Removes a journal's groups from a number on, as the other overload does from a time on.</summary>
    public static bool Rewind(string path, long fromGroup)
    {
        using var database = new Database(path, readOnly: false);
        return NextGroup(database) <= fromGroup || Rewind(database, fromGroup);
    }

    /// <summary>
    /// Finds where several journals end at a single instant, while a server writes them. It reads their ends until they
    /// are the same twice in a row (the double collect of Afek et al., 1993), so the server never waits.
    /// </summary>
    /// <param name="paths">Lists the journals; new ones may appear.</param>
    /// <returns>By path: the number of the next group, or the position of the shared tables.</returns>
    /// <exception cref="JournalStoreException">
    /// A journal cannot be read, or the journals never stopped changing.
    /// </exception>
    public static IReadOnlyDictionary<string, long> FindEnds(Func<IEnumerable<string>> paths)
    {
        var open = new Dictionary<string, Database>(StringComparer.Ordinal);
        try
        {
            Dictionary<string, long> ends = [];
            for (var attempt = 0; attempt < AttemptsMax; attempt++)
            {
                var before = ends;
                ends = open.ToDictionary(one => one.Key, one => EndOf(one.Value));
                if (!ends.SequenceEqual(before))
                    continue;
                // SQLite would delete the write-ahead log of an emptied file.
                foreach (var path in paths().Except(open.Keys).Where(path => !SqliteJournalStore.IsEmptied(path)))
                    open.Add(path, new Database(path, readOnly: true));
                if (open.Count == ends.Count)
                    return ends;
            }

            throw new JournalStoreException("the zones change too fast to be copied together; try again later");
        }
        finally
        {
            foreach (var database in open.Values)
                database.Dispose();
        }
    }

    /// <inheritdoc cref="CopyJournal(string, string)"/>
    /// <param name="from">The journal.</param>
    /// <param name="to">The new file.</param>
    /// <param name="acknowledged">The number in its <see cref="EndMark"/>.</param>
    /// <param name="maySleep">Whether it is copied as a file, without opening it, if nobody writes it.</param>
    internal static string? CopyJournal(string from, string to, ulong acknowledged, bool maySleep)
    {
        var had = Math.Max(LastGroupOf(from), acknowledged);
        var problem = CopyAndVerify(from, to, had, maySleep);
        // With a lock file, a server reports the same loss for the copy.
        if (problem is not null && had > 0)
        {
            using var lockFile = File.OpenHandle(to + ".lock", FileMode.Create, FileAccess.Write);
            EndMark.WriteNumber(lockFile, had);
        }

        return problem;
    }

    /// <summary>
    /// A journal without a write-ahead log is whole, and changes only when that log is moved into it.
    /// </summary>
    private static bool TryCopyAsleep(string from, string to)
    {
        var writtenAt = File.GetLastWriteTimeUtc(from);
        if (IsAwake())
            return false;
        File.Copy(from, to);
        if (!IsAwake() && File.GetLastWriteTimeUtc(from) == writtenAt)
            return true;
        File.Delete(to);
        return false;

        bool IsAwake() => new FileInfo(from + "-wal") is { Exists: true, Length: > 0 };
    }

    private static string? CopyAndVerify(string from, string to, ulong had, bool maySleep)
    {
        var problem = "the file is missing or empty";
        // Without a lock file it is a copy, which no server is about to fill.
        if (!SqliteJournalStore.IsEmptied(from) && (new FileInfo(from).Length > 0 || File.Exists(from + ".lock")))
        {
            try
            {
                if (!maySleep || !TryCopyAsleep(from, to))
                    Copy(from, to);
                using var database = new Database(to, readOnly: true, isOffline: true);
                using var store = new SqliteJournalStore(to, Offline);
                var last = HasTables(database) ? store.LastStoredGroup : 0;
                return last < had ? $"it ends at group {last}, but had {had}"
                    : HasTables(database) ? JournalCheck.FindDamage(store)?.ToString()
                    : null;
            }
            catch (JournalStoreException exception) when (exception.Damaged)
            {
                problem = exception.Message.Replace(to, from, StringComparison.Ordinal);
            }
        }

        foreach (var suffix in (string[])["", "-wal"])
        {
            if (File.Exists(from + suffix))
                File.Copy(from + suffix, to + suffix, overwrite: true);
        }

        return problem;
    }

    /// <summary>0 without a lock file, and while a server holds it: that server has checked the journal.</summary>
    private static ulong LastGroupOf(string journal)
    {
        try
        {
            using var lockFile = File.OpenRead(journal + ".lock");
            return EndMark.ReadNumber(lockFile.SafeFileHandle);
        }
        catch (IOException)
        {
            return 0;
        }
    }

    // A journal that is being created has no tables yet.
    private static bool HasTables(Database database) =>
        database.Scalar("SELECT 1 FROM sqlite_schema WHERE name = 'groups'") != 0;

    private static long NextGroup(Database database) =>
        HasTables(database) ? database.Scalar("SELECT max(number) FROM groups") + 1 : 1;

    private static long EndOf(Database database) =>
        Path.GetFileName(database.Path) == SqliteSharedStore.FileName
            ? database.Scalar(SqliteSharedStore.PositionSql)
            : NextGroup(database);

    private static bool Rewind(Database database, long from)
    {
        // A snapshot has everything before the group of the same number.
        if (!database.Query("SELECT 1 FROM snapshots WHERE number <= ?1", from).Any())
            return false;
        database.Transaction(() =>
        {
            database.Execute("DELETE FROM groups WHERE number >= ?1", from);
            database.Execute("DELETE FROM snapshots WHERE number > ?1", from);
            database.Execute("DELETE FROM snapshot_parts WHERE snapshot NOT IN (SELECT number FROM snapshots)");
        });
        return true;
    }

    /// <summary>
    /// It goes by when a group was stored, since a zone acts on another's group only after that. A world's own time may
    /// lag, so it counts only for a group without that date.
    /// </summary>
    private static long? FirstGroupAfter(Database database, long timeMs)
    {
        long? first = null;
        var stored = database.Version > 1 ? "at" : "0";
        var times = $"SELECT number, {stored}, substr(bytes, ?1, 8) FROM groups ORDER BY number DESC";
        foreach (var row in database.Query(times, JournalFormat.FirstTimeOffset + 1))
        {
            long? atMs =
                row.GetInt64(1) is > 0 and var storedMs ? storedMs
                : row.GetFieldValue<byte[]>(2) is { Length: sizeof(long) } own
                    ? BinaryPrimitives.ReadInt64LittleEndian(own)
                : null;
            if (atMs <= timeMs)
                break;
            first = row.GetInt64(0);
        }

        return first;
    }
}
