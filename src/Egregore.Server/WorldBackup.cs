using Egregore.Server.Rooms;
using Egregore.Storage.Sqlite;
using Egregore.World.Journal;

namespace Egregore.Server;

/// <summary>
/// Copies of a data folder, with its rooms, its helpers' credits and its keys: keep them as safe as the folder itself.
/// </summary>
public static class WorldBackup
{
    private static readonly string[] s_left = ["-wal", "-shm", "-journal", ".lock", ".salvage"];

    /// <summary>Copies a data folder, also while a server runs with it.</summary>
    /// <param name="from">The data folder, or an earlier copy.</param>
    /// <param name="to">The new folder; it is there once it is complete.</param>
    /// <param name="until">Leaves out what happened later. Default null: nothing.</param>
    /// <returns>Rooms whose journals do not reach back that far: they are as they were at the end.</returns>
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
            var rooms = new List<string>();
            // Players and land move between zones: copies of different moments would lose or double them.
            var ends = SqliteBackup.FindEnds(() => ZoneJournals(from));
            CopyFolder(from, part, until, rooms);
            if (rooms.Remove(Path.GetFileName(part)) || rooms.Exists(GameRooms.IsZone))
            {
                throw new EgregoreEnvironmentException(
                    $"{from} does not reach back to {until:u}; take an earlier copy"
                );
            }

            foreach (var journal in ZoneJournals(part))
            {
                var original = Path.Combine(from, Path.GetRelativePath(part, journal));
                if (!SqliteBackup.Rewind(journal, ends.GetValueOrDefault(original, 1)))
                    throw new EgregoreEnvironmentException($"{original} changed too much meanwhile; try again");
            }

            Directory.Move(part, to);
            return rooms;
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

    private static void CopyFolder(string from, string to, DateTimeOffset? until, List<string> tooLate)
    {
        if (OperatingSystem.IsWindows())
            Directory.CreateDirectory(to);
        else
            Directory.CreateDirectory(to, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
        // Zones first, while their journals still reach back to the beginning of the copy.
        foreach (var folder in Directory.EnumerateDirectories(from).OrderByDescending(IsZone))
        {
            var copy = Path.Combine(to, Path.GetFileName(folder));
            try
            {
                CopyFolder(folder, copy, until, tooLate);
            }
            catch (DirectoryNotFoundException) when (!Directory.Exists(folder))
            {
                // A match that ended meanwhile.
                Clear(copy);
            }
        }

        foreach (var file in Directory.EnumerateFiles(from))
        {
            var name = Path.GetFileName(file);
            if (s_left.Any(name.EndsWith) || name.Contains(".damaged-", StringComparison.Ordinal))
                continue;
            try
            {
                if (name.EndsWith(".db", StringComparison.Ordinal))
                    SqliteBackup.Copy(file, Path.Combine(to, name));
                else
                    File.Copy(file, Path.Combine(to, name));
            }
            catch (Exception e) when (e is JournalStoreException or IOException && !File.Exists(file))
            {
                // A room that ended meanwhile.
            }
        }

        var journal = Path.Combine(to, "world.db");
        if (until is { } time && File.Exists(journal) && !SqliteBackup.Rewind(journal, time))
            tooLate.Add(Path.GetFileName(to));
    }
}
