using Egregore.Content.Contests;
using Egregore.Content.Sharing;

namespace Egregore.Content;

/// <summary>Reads contests from the module's table.</summary>
public static class StoredContests
{
    /// <summary>Ranks the entries of the contests that have ended by a time, the best first.</summary>
    /// <param name="catalog">The game's rules.</param>
    /// <param name="roster">From <see cref="ContentModule.ReadRoster"/>.</param>
    /// <param name="rows">All stored records.</param>
    /// <param name="timeMs">World time.</param>
    public static IEnumerable<(
        ulong Key,
        string Theme,
        (PeerId Author, ContentId Asset, int Wins)[] Entries
    )> RankContests(
        this ContentCatalog catalog,
        Roster roster,
        IEnumerable<ContentModule.ContentContest> rows,
        long timeMs
    )
    {
        var book = new ContestBook(catalog) { Voters = new(roster) };
        book.Load(rows);
        return from contest in book.Contests
            where contest.PhaseAt(timeMs) == ContestPhase.Ended
            let ranking = contest
                .Rank(book.Voters)
                .Select(one => (one.Entry.Author, ContentId.Of(one.Entry.Asset.Span), one.Wins))
            select (contest.Announced.Key, contest.Rules.Theme, ranking.ToArray());
    }

    /// <summary>Adds records that the server has stored.</summary>
    internal static void Load(this ContestBook book, IEnumerable<ContentModule.ContentContest> rows)
    {
        foreach (var row in rows.OrderByDescending(row => row.IsAnnouncement))
            book.Add(row.ReadRecord());
    }
}
