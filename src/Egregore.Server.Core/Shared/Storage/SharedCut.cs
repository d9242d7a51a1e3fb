using Egregore.World.Journal;

namespace Egregore.Server.Core.Shared;

/// <summary>
/// Where the copies of a backup must end, so that each transaction is in both the shared tables and its world's
/// journal, or in neither.
/// </summary>
/// <param name="Position">The position to which the shared tables return.</param>
/// <param name="Entries">The values that take them there, in order.</param>
/// <param name="Worlds">For each world that has changed shared rows since: its first group to leave out.</param>
internal sealed record SharedCut(long Position, List<SharedEntry> Entries, Dictionary<string, ulong> Worlds)
{
    /// <summary>For each of the <see cref="Worlds"/>: when it first changed shared rows after the cut.</summary>
    public Dictionary<string, long> WrittenMs { get; } = [];

    /// <summary>Those of some worlds that may have changed shared rows before the cut.</summary>
    public HashSet<string> EarlierWriters(ISharedStore store, IEnumerable<string> worlds)
    {
        var log = store.Exchange(new SharedRequest([]) { Position = 0 }).Log;
        // The log is bounded, and begins anew with a migration.
        if (log is not [{ Position: 0 }, ..])
            return [.. worlds];
        return
        [
            .. log.Where(record => record.Position < Position)
                .SelectMany(record => ChangeLog.Read(record).Worlds, (_, world) => world.Name)
                .Intersect(worlds),
        ];
    }

    /// <param name="store">A copy of the shared tables that is newer than the copies of all worlds.</param>
    /// <param name="end">Their position when the first world was copied.</param>
    /// <param name="untilMs">Commits after this time are left out too.</param>
    /// <returns>Null if the log does not reach back that far.</returns>
    /// <exception cref="JournalStoreException">The log cannot be read.</exception>
    public static SharedCut? Find(ISharedStore store, long end, long? untilMs)
    {
        var reply = store.Exchange(new SharedRequest([]) { Position = 0 });
        var cut = new SharedCut(reply.Position, [], []);
        foreach (var record in reply.Log.Reverse())
        {
            var log = ChangeLog.Read(record);
            if (record.Position < end && !(log.TimeMs > untilMs))
                return cut;
            cut = cut with { Position = record.Position };
            cut.Entries.AddRange(log.Changes.Select(change => new SharedEntry(change.Key, change.Before)));
            foreach (var (world, group) in log.Worlds)
            {
                cut.Worlds[world] = group;
                cut.WrittenMs[world] = log.TimeMs;
            }
        }

        // The oldest record may be a rewrite, which cannot be undone.
        return reply.Log.Count == 0 ? cut : null;
    }
}
