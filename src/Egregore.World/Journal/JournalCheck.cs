using System.ComponentModel;

namespace Egregore.World.Journal;

/// <summary>Inspects a journal without its game, as a backup has to. Changes nothing.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class JournalCheck
{
    /// <summary>
    /// Verifies the checksums of everything that recovery would read. Returns null if the journal is intact.
    /// </summary>
    /// <exception cref="JournalStoreException">The store cannot be read, or none of its snapshots can.</exception>
    public static JournalDamage? FindDamage(IJournalStore store)
    {
        var loading = new WorldRecovery.Loading(
            WorldBuilder.Define("none", 1, _ => { }),
            store,
            new RecoveryOptions { DropRemovedTables = true }
        );
        loading.Run();
        return loading.Damage;
    }

    /// <summary>The earliest world time that the journal can return to, in milliseconds since the Unix epoch.</summary>
    /// <exception cref="JournalStoreException">The store cannot be read.</exception>
    public static long EarliestTimeMs(IJournalStore store) =>
        store
            .Snapshots()
            .Select(number =>
                StoredSnapshotReader.TryReadHeader(store.ReadSnapshot(number).FirstOrDefault().Span, out var header)
                    ? header!.WorldTimeMs
                    : long.MaxValue
            )
            .DefaultIfEmpty()
            .Min();
}
