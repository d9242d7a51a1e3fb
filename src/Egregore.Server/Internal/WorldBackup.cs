using Egregore.Server.Core.Lifecycle;
using Egregore.Server.Core.Shared;
using Egregore.Server.Rooms;
using Egregore.Server.Sqlite;
using Egregore.World.Journal;

namespace Egregore.Server.Internal;

/// <summary>
/// Backs up a data folder, including its rooms, shared tables, helper credits and keys. Protect a backup like the
/// folder itself.
/// </summary>
public static class WorldBackup
{
    private static readonly string[] s_left = ["-wal", "-shm", "-journal", ".lock", ".salvage"];

    /// <summary>Copies a data folder, even while a server uses it.</summary>
    /// <param name="from">The data folder, or an earlier copy.</param>
    /// <param name="to">A new or empty folder. The data appears only when the copy is complete.</param>
    /// <param name="until">
    /// Omits everything after this time, for point-in-time recovery. Default null: copies everything.
    /// </param>
    /// <param name="dropsRooms">
    /// Leaves out each room that cannot be rolled back and has changed shared tables since that time. Everything in it
    /// is lost. Default false: such a room is an error.
    /// </param>
    /// <returns>
    /// One sentence for each journal that is damaged, and for each room whose journal does not reach back that far.
    /// Both are copied as they are, unless the room is dropped.
    /// </returns>
    /// <exception cref="EgregoreEnvironmentException">There is no world, the new folder exists, the disk is full, or
    /// the journal of the main world, of a zone or of such a room does not reach back that far.</exception>
    public static IReadOnlyList<string> Copy(
        string from,
        string to,
        DateTimeOffset? until = null,
        bool dropsRooms = false
    )
    {
        UnfinishedCopy.Refuse(from);
        if (!File.Exists(Path.Combine(from, "world.db")))
            throw new EgregoreEnvironmentException($"there is no world in {from}");
        if (File.Exists(to) || (Directory.Exists(to) && Directory.EnumerateFileSystemEntries(to).Any()))
            throw new EgregoreEnvironmentException($"{to} already exists; move it away, or specify a new folder");
        var part = Path.TrimEndingDirectorySeparator(Path.GetFullPath(to)) + UnfinishedCopy.PartSuffix;
        try
        {
            Clear(part);
            UnfinishedCopy.Begin(part);
            var asOf = until ?? TimeProvider.System.GetUtcNow();
            List<string> rooms = [];
            List<(string Journal, string Problem)> damaged = [];
            // Players and regions move between zones, so copies from different moments could lose or duplicate them.
            var shared = Path.Combine(SqliteSharedStore.FolderIn(from), SqliteSharedStore.FileName);
            SqliteSharedStore.CheckFolder(SqliteSharedStore.FolderIn(from));
            var acknowledged = new EndMark(from, EndMark.Shared).Read();
            var ends = SqliteBackup.FindEnds(() => ZoneJournals(from).Append(shared).Where(File.Exists));
            var lostPosition = (ulong)ends.GetValueOrDefault(shared) < acknowledged ? acknowledged : 0;
            string[] own = [SqliteSharedStore.FolderName, EndedRoomFolders.FolderName, EndMark.FolderName];
            CopyFolder(from, part, until, rooms, damaged, own);
            if (rooms.Remove(Path.GetFileName(part)) || rooms.Exists(RoomNames.IsZone))
            {
                throw new EgregoreEnvironmentException(
                    $"{from} does not reach back to {until:u}; use an earlier backup"
                );
            }

            foreach (var journal in ZoneJournals(part))
            {
                var original = Path.Combine(from, Path.GetRelativePath(part, journal));
                if (damaged.Exists(one => one.Journal == original))
                    continue;
                if (!SqliteBackup.Rewind(journal, ends.GetValueOrDefault(original, 1)))
                    throw new EgregoreEnvironmentException($"{original} changed too much during the copy; try again");
                ForgetWhenDue(journal);
            }

            if (Directory.Exists(Path.GetDirectoryName(shared)))
            {
                // Last, so that it has every change that the copy of a room has made.
                CopyFolder(
                    Path.GetDirectoryName(shared)!,
                    Path.Combine(part, SqliteSharedStore.FolderName),
                    null,
                    rooms,
                    damaged
                );
                if (ends.TryGetValue(shared, out var end))
                    CutShared(from, part, end, until, rooms, damaged);
            }

            var dropped = rooms.FindAll(room => !Directory.Exists(Path.Combine(part, "rooms", room)));
            if (dropped.Count > 0 && !dropsRooms)
            {
                throw new EgregoreEnvironmentException(
                    $"these rooms do not reach back to {until:u}, and have changed shared tables since: "
                        + $"{string.Join(", ", dropped)}. Use an earlier backup, or pass --drop-rooms to discard "
                        + "everything in them, including what players have paid for"
                );
            }

            SqlEndedCalls.Rewind(part, asOf.ToUnixTimeMilliseconds());
            damaged.AddRange(MarkProblems.Pass(from, part, lostPosition));
            Flush(part);
            UnfinishedCopy.End(part);
            if (Directory.Exists(to))
                Directory.Delete(to);
            Directory.Move(part, to);
            return
            [
                .. damaged.Select(one => $"{one.Journal} is damaged, and so is its copy: {one.Problem}"),
                .. rooms.Select(room =>
                    dropped.Contains(room)
                        ? $"Room {room} is left out: its players have lost what they had in it."
                        : $"Room {room} keeps its latest state: its journal does not reach back that far."
                ),
            ];
        }
        catch (Exception e) when (e is JournalStoreException or IOException or UnauthorizedAccessException)
        {
            throw new EgregoreEnvironmentException(e.Message, e);
        }
        finally
        {
            Clear(part);
        }
    }

    /// <summary>Rooms and shared tables exchange coins and items, so their copies have to end together.</summary>
    private static void CutShared(
        string from,
        string part,
        long end,
        DateTimeOffset? until,
        List<string> tooLate,
        List<(string Journal, string Problem)> damaged
    )
    {
        using var store = new SqliteSharedStore(SqliteSharedStore.FolderIn(part));
        var cut = SharedCut.Find(store, end, until?.ToUnixTimeMilliseconds())
            ?? throw new EgregoreEnvironmentException(
                until is null
                    ? $"the shared tables in {from} changed too much during the copy; try again"
                    : $"{from} does not reach back to {until:u}; use an earlier backup"
            );
        // The shared tables forget what such a room has paid out, so it has to hold that again.
        foreach (var (room, folder) in new EndedRoomFolders(from).Find(cut.WrittenMs))
        {
            var copy = Path.Combine(part, "rooms", room);
            Clear(copy);
            tooLate.Remove(room);
            CopyFolder(folder, copy, until, tooLate, damaged);
        }

        string[] gone =
        [
            .. cut.Worlds.Keys.Where(room => room != "" && !Directory.Exists(Path.Combine(part, "rooms", room))),
        ];
        if (gone.Length > 0)
            tooLate.AddRange(cut.EarlierWriters(store, gone));
        store.Rewind(cut);

        // Such a room would keep the coins and items that the shared tables get back.
        foreach (var room in tooLate.Where(cut.Worlds.ContainsKey))
            Clear(Path.Combine(part, "rooms", room));
        foreach (var (world, group) in cut.Worlds)
        {
            var journal = Path.Combine(world == "" ? "" : Path.Combine("rooms", world), "world.db");
            var (original, copy) = (Path.Combine(from, journal), Path.Combine(part, journal));
            if (!File.Exists(copy) || damaged.Exists(one => one.Journal == original))
                continue;
            if (!SqliteBackup.Rewind(copy, (long)group))
                throw new EgregoreEnvironmentException($"{original} changed too much during the copy; try again");
            ForgetWhenDue(copy);
        }
    }

    /// <summary>
    /// A room whose record does not fit its journal could sleep through a timer. Without one, it wakes.
    /// </summary>
    private static void ForgetWhenDue(string journal) =>
        File.Delete(Path.Combine(Path.GetDirectoryName(journal)!, RoomFolders.StateFile));

    /// <summary>The journals of the main world, which may have many zones.</summary>
    private static IEnumerable<string> ZoneJournals(string data)
    {
        var rooms = Path.Combine(data, "rooms");
        var zones = Directory.Exists(rooms) ? Directory.EnumerateDirectories(rooms).Where(IsZone) : [];
        return zones.Append(data).Select(folder => Path.Combine(folder, "world.db")).Where(File.Exists);
    }

    private static bool IsZone(string folder) => RoomNames.IsZone(Path.GetFileName(folder));

    /// <summary>The data folder of a room or a zone; null for any other folder.</summary>
    private static string? DataOf(string folder) =>
        new DirectoryInfo(folder).Parent is { Name: "rooms" } rooms ? rooms.Parent!.FullName : null;

    /// <summary>A copy must not look complete after a power cut has emptied some of its files.</summary>
    private static void Flush(string folder)
    {
        foreach (var file in new DirectoryInfo(folder).EnumerateFiles("*", SearchOption.AllDirectories))
        {
            using var handle = File.OpenHandle(
                file.FullName,
                access: file.IsReadOnly ? FileAccess.Read : FileAccess.Write
            );
            RandomAccess.FlushToDisk(handle);
        }
    }

    private static string? CopyJournal(string folder, string to)
    {
        var data = DataOf(folder);
        var acknowledged = new EndMark(data ?? folder, data is null ? EndMark.Main : Path.GetFileName(folder)).Read();
        var maySleep = data is not null && !IsZone(folder);
        return SqliteBackup.CopyJournal(Path.Combine(folder, "world.db"), to, acknowledged, maySleep);
    }

    private static void Clear(string folder)
    {
        if (Directory.Exists(folder))
            Directory.Delete(folder, recursive: true);
    }

    private static void CopyFolder(
        string from,
        string to,
        DateTimeOffset? until,
        List<string> tooLate,
        List<(string Journal, string Problem)> damaged,
        params string[] except
    )
    {
        PrivateFolder.Create(to);
        // Zones first, while their journals still reach back to the beginning of the copy.
        foreach (var folder in Directory.EnumerateDirectories(from).OrderByDescending(IsZone))
        {
            if (except.Contains(Path.GetFileName(folder)))
                continue;
            var copy = Path.Combine(to, Path.GetFileName(folder));
            try
            {
                CopyFolder(folder, copy, until, tooLate, damaged);
            }
            catch (DirectoryNotFoundException) when (!Directory.Exists(folder))
            {
                // A match that ended meanwhile.
                Clear(copy);
            }
        }

        var record = RoomFolders.ReadFolder(from);
        // A lock file that names a group stands for its journal, also if that is missing.
        var own = Path.Combine(from, "world.db");
        string[] expected = new FileInfo(own + ".lock") is { Exists: true, Length: > 0 } ? [own] : [];
        foreach (var file in Directory.EnumerateFiles(from).Union(expected))
        {
            var name = Path.GetFileName(file);
            if (s_left.Any(name.EndsWith) || name.Contains(".damaged-", StringComparison.Ordinal))
                continue;
            try
            {
                var copy = Path.Combine(to, name);
                if (!name.EndsWith(".db", StringComparison.Ordinal))
                    File.Copy(file, copy);
                else if (name != "world.db")
                    SqliteBackup.Copy(file, copy);
                else if (CopyJournal(from, copy) is { } problem)
                    damaged.Add((file, problem));
            }
            catch (Exception e) when (e is JournalStoreException or IOException && !File.Exists(file))
            {
                // A room that ended meanwhile.
            }
        }

        var journal = Path.Combine(to, "world.db");
        if (until is not null || RoomFolders.ReadFolder(from) != record)
            ForgetWhenDue(journal);
        try
        {
            var exists = new FileInfo(journal) is { Exists: true, Length: > 0 };
            if (until is { } time && exists && !SqliteBackup.Rewind(journal, time))
                tooLate.Add(Path.GetFileName(to));
        }
        catch (JournalStoreException e) when (e.Damaged)
        {
            tooLate.Add(Path.GetFileName(to));
        }
    }
}
