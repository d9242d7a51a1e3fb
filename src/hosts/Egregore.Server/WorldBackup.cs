using Egregore.Server.Rooms;
using Egregore.Storage.Sqlite;
using Egregore.World.Journal;

namespace Egregore.Server;

/// <summary>
/// Backs up a data folder, including its rooms, helper credits and keys. Protect a backup like the folder itself.
/// </summary>
public static class WorldBackup
{
    private static readonly string[] s_left = ["-wal", "-shm", "-journal", ".lock", ".salvage"];

    /// <summary>Copies a data folder, even while a server uses it.</summary>
    /// <param name="from">The data folder, or an earlier copy.</param>
    /// <param name="to">The new folder. It appears only when the copy is complete.</param>
    /// <param name="until">
    /// Omits everything after this time, for point-in-time recovery. Default null: copies everything.
    /// </param>
    /// <returns>
    /// One sentence for each journal that is damaged, and for each room whose journal does not reach back that far.
    /// Both are copied as they are.
    /// </returns>
    /// <exception cref="EgregoreEnvironmentException">There is no world, the new folder exists, the disk is full, or
    /// the journal of the main world or of one of its zones does not reach back that far.</exception>
    public static IReadOnlyList<string> Copy(string from, string to, DateTimeOffset? until = null)
    {
        if (!File.Exists(Path.Combine(from, "world.db")))
            throw new EgregoreEnvironmentException($"there is no world in {from}");
        if (Directory.Exists(to) || File.Exists(to))
            throw new EgregoreEnvironmentException($"{to} is there already; name a new folder");
        var part = Path.TrimEndingDirectorySeparator(Path.GetFullPath(to)) + ".part";
        try
        {
            Clear(part);
            List<string> rooms = [];
            List<(string Journal, string Problem)> damaged = [];
            // Players and land move between zones: copies of different moments would lose or double them.
            var ends = SqliteBackup.FindEnds(() => ZoneJournals(from));
            CopyFolder(from, part, until, rooms, damaged);
            if (rooms.Remove(Path.GetFileName(part)) || rooms.Exists(GameRooms.IsZone))
            {
                throw new EgregoreEnvironmentException(
                    $"{from} does not reach back to {until:u}; take an earlier copy"
                );
            }

            foreach (var journal in ZoneJournals(part))
            {
                var original = Path.Combine(from, Path.GetRelativePath(part, journal));
                if (damaged.Exists(one => one.Journal == original))
                    continue;
                if (!SqliteBackup.Rewind(journal, ends.GetValueOrDefault(original, 1)))
                    throw new EgregoreEnvironmentException($"{original} changed too much meanwhile; try again");
            }

            Directory.Move(part, to);
            return
            [
                .. damaged.Select(one => $"{one.Journal} is damaged, and so is its copy: {one.Problem}"),
                .. rooms.Select(room =>
                    $"Room {room} is as it was at the end: its journal does not reach back that far."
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

    /// <summary>The journals of the main world, which may have many zones.</summary>
    private static IEnumerable<string> ZoneJournals(string data)
    {
        var rooms = Path.Combine(data, "rooms");
        var zones = Directory.Exists(rooms) ? Directory.EnumerateDirectories(rooms).Where(IsZone) : [];
        return zones.Append(data).Select(folder => Path.Combine(folder, "world.db")).Where(File.Exists);
    }

    private static bool IsZone(string folder) => GameRooms.IsZone(Path.GetFileName(folder));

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
        List<(string Journal, string Problem)> damaged
    )
    {
        PrivateFolder.Create(to);
        // Zones first, while their journals still reach back to the beginning of the copy.
        foreach (var folder in Directory.EnumerateDirectories(from).OrderByDescending(IsZone))
        {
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
                else if (SqliteBackup.CopyJournal(file, copy) is { } problem)
                    damaged.Add((file, problem));
            }
            catch (Exception e) when (e is JournalStoreException or IOException && !File.Exists(file))
            {
                // A room that ended meanwhile.
            }
        }

        var journal = Path.Combine(to, "world.db");
        try
        {
            var isThere = new FileInfo(journal) is { Exists: true, Length: > 0 };
            if (until is { } time && isThere && !SqliteBackup.Rewind(journal, time))
                tooLate.Add(Path.GetFileName(to));
        }
        catch (JournalStoreException e) when (e.Damaged)
        {
            tooLate.Add(Path.GetFileName(to));
        }
    }
}
