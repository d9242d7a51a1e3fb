using Egregore.Wire;
using Egregore.World;
using Egregore.World.Journal;

namespace Egregore.Authority.Shared;

/// <summary>
/// Where copies of journals must end so that each transaction is in both the shared journal and its world's, or in
/// neither.
/// </summary>
/// <param name="Group">The first group of the shared journal that is left out.</param>
/// <param name="Worlds">For each world that has changed shared rows since: its first group to leave out.</param>
internal sealed record SharedCut(ulong Group, IReadOnlyDictionary<string, ulong> Worlds)
{
    /// <param name="shared">A copy of the shared journal that is newer than the copies of all worlds.</param>
    /// <param name="end">A group that was not written yet when the first world was copied.</param>
    /// <param name="untilMs">Transactions after this time are left out too.</param>
    /// <exception cref="JournalStoreException">The journal cannot be read.</exception>
    public static SharedCut Find(IJournalStore shared, ulong end, long? untilMs)
    {
        var (pendingId, worlds) = (TableDefinition.Fnv(WorldBuilder.PendingName), new Dictionary<string, ulong>());
        foreach (var (number, bytes) in shared.ReadGroups(untilMs is null ? end : 0))
        {
            var previousHead = bytes.Span[JournalFormat.HashBytes..JournalFormat.GroupHeaderBytes];
            for (var reader = new GroupReader(bytes.Span, number, 0, previousHead); reader.MoveNext(); )
            {
                end = reader.Current.WorldTimeMs > untilMs ? Math.Min(end, number) : end;
                for (var changes = reader.Current.ReadChanges(); number >= end && changes.MoveNext(); )
                {
                    if (
                        changes.Table == pendingId
                        && PendingRecords.TryRead(changes.Row, out var row) == VerifyError.None
                    )
                    {
                        worlds.TryAdd(row!.World, row.Group);
                    }
                }
            }
        }

        return new SharedCut(end, worlds);
    }
}
