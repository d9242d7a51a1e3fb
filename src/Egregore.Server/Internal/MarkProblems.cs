using Egregore.Server.Hosting;
using Egregore.Server.Sqlite;
using Egregore.World.Journal;

namespace Egregore.Server.Internal;

/// <summary>
/// What only a data folder's marks reveal. A copy inherits it, or a backup would make a mixed folder look sound.
/// </summary>
/// <remarks>A server may create and end rooms meanwhile, so each finding is read twice.</remarks>
internal static class MarkProblems
{
    /// <summary>Gives a finished copy the marks that keep such worlds closed, and returns the problems.</summary>
    /// <param name="from">The data folder.</param>
    /// <param name="copy">Its copy.</param>
    /// <param name="lostSharedPosition">The position that the shared tables should have had; 0 if they have it.</param>
    public static List<(string File, string Problem)> Pass(string from, string copy, ulong lostSharedPosition)
    {
        List<(string, string)> problems = [];
        var rooms = new DirectoryInfo(Path.Combine(copy, "rooms"));
        foreach (var room in (rooms.Exists ? rooms.GetDirectories() : []).Where(room => IsStranger(from, room.Name)))
        {
            MarkInCopy(room.Name).Delete();
            problems.Add((WorldStorage.JournalOf(from, room.Name), SqliteJournalStore.StrangerProblem));
        }

        foreach (var room in EndMark.RoomsIn(from).Where(room => IsLost(from, room) && IsLost(from, room)))
        {
            MarkInCopy(room).Write(new EndMark(from, room).Read());
            problems.Add((WorldStorage.JournalOf(from, room), "its folder is missing"));
        }

        if (lostSharedPosition > 0)
        {
            MarkInCopy(EndMark.Shared).Write(lostSharedPosition);
            problems.Add(
                (Path.Combine(SqliteSharedStore.FolderIn(from), SqliteSharedStore.FileName), "it has lost changes")
            );
        }

        return problems;

        EndMark MarkInCopy(string name)
        {
            var mark = new EndMark(copy, name);
            mark.Create();
            return mark;
        }
    }

    private static bool IsLost(string data, string room) =>
        !Directory.Exists(Path.Combine(data, "rooms", room)) && new EndMark(data, room).Read() > 0;

    private static bool IsStranger(string data, string room)
    {
        var mark = new EndMark(data, room);
        if (!mark.IsUnknown)
            return false;
        try
        {
            using var journal = new Sqlite.Database(WorldStorage.JournalOf(data, room), readOnly: true);
            return journal.Version >= SqliteJournalStore.MarkedVersion && mark.IsUnknown;
        }
        catch (JournalStoreException)
        {
            // It has ended meanwhile, or the copy has found its damage.
            return false;
        }
    }
}
