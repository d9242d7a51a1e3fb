using Egregore.World.Journal;

namespace Egregore.Server.Core.Shared;

/// <summary>
/// Stores the shared tables of a server or a cluster: a sorted map of entries, and a log of its latest changes. It
/// handles only bytes, and compares keys byte by byte. Called by one thread at a time.
/// </summary>
/// <remarks>
/// A position identifies a point in the log, and only increases. In a cluster, only the node that holds the write lease
/// commits. Nodes that ask for it get it in turn.
/// </remarks>
public interface ISharedStore : IDisposable
{
    /// <summary>How far back the log reaches, in positions, which are about bytes.</summary>
    const long LogLengthMax = 128 << 20;

    /// <summary>Whether other processes use it at the moment. Otherwise, the caller always holds the lease.</summary>
    bool IsCluster { get; }

    /// <summary>Commits, renews or releases the lease, and then reads from one snapshot, in one round trip.</summary>
    /// <exception cref="JournalStoreException">
    /// It has failed. If the commit <see cref="JournalStoreException.MayBeStored"/>, repeat the request to find out.
    /// </exception>
    SharedReply Exchange(SharedRequest request);

    /// <summary>
    /// Deletes ranges of keys, adds entries, and replaces the whole log by one record, atomically. It needs the lease.
    /// </summary>
    /// <exception cref="JournalStoreException">It may not have been stored.</exception>
    void Rewrite(LogRecord record, IEnumerable<KeyRange> deleted, IEnumerable<SharedEntry> added);
}

/// <summary>One entry of the map.</summary>
/// <param name="Key">At most 512 bytes.</param>
/// <param name="Value">Null to delete the entry.</param>
public readonly record struct SharedEntry(byte[] Key, byte[]? Value);

/// <summary>A query for entries.</summary>
/// <param name="From">The lowest key.</param>
/// <param name="To">The first key after the range.</param>
/// <param name="CountMax">The most entries to return.</param>
/// <param name="IsReversed">Whether to return those with the highest keys, instead of the lowest.</param>
public readonly record struct KeyRange(byte[] From, byte[] To, int CountMax = int.MaxValue, bool IsReversed = false);

/// <summary>One commit in the log.</summary>
/// <param name="Position">The store's position before it.</param>
/// <param name="End">The position after it.</param>
/// <param name="Bytes">Its changes. A reply leaves them out of the record that its request has committed.</param>
public readonly record struct LogRecord(long Position, long End, byte[] Bytes)
{
    /// <summary>
    /// What it stores, and the worlds that wrote it. Null for a migration, which logs only its schema.
    /// </summary>
    /// <exception cref="JournalStoreException">It is damaged.</exception>
    public (IReadOnlyList<SharedEntry> Entries, IReadOnlyList<string> Worlds)? Read()
    {
        var log = ChangeLog.Read(this);
        if (log.Changes.Exists(change => EntryKeys.Comparer.Equals(change.Key, EntryKeys.Schema)))
            return null;
        var entries = log.Changes.ConvertAll(change => new SharedEntry(change.Key, change.After));
        return (entries, log.Worlds.ConvertAll(world => world.Name));
    }
}

/// <summary>Changes that are stored together, or not at all.</summary>
/// <param name="Record">The commit fails unless the store is at its position.</param>
/// <param name="Entries">Each key occurs once.</param>
/// <param name="Worlds">
/// The journals of the worlds that have written. It fails if one has moved to another node.
/// </param>
public sealed record SharedWrite(
    LogRecord Record,
    IReadOnlyList<SharedEntry> Entries,
    IReadOnlyCollection<IJournalStore> Worlds
);

/// <summary>What a node wants from the store.</summary>
/// <param name="Ranges">The entries to read.</param>
public sealed record SharedRequest(IReadOnlyList<KeyRange> Ranges)
{
    /// <summary>The position from which to read the log. Default: none of it.</summary>
    public long Position { get; init; } = long.MaxValue;

    /// <summary>The commit, or null.</summary>
    public SharedWrite? Write { get; init; }

    /// <summary>For how long the node wants the lease, in milliseconds; 0 releases it.</summary>
    public int LeaseMs { get; init; }
}

/// <summary>The store's state after a request's commit.</summary>
/// <param name="Position">The end of the log.</param>
/// <param name="Log">Its records from the request's position on, as far as it still has them, in order.</param>
/// <param name="Entries">For each range of the request: its entries, in the range's direction.</param>
public sealed record SharedReply(long Position, IReadOnlyList<LogRecord> Log, IReadOnlyList<List<SharedEntry>> Entries)
{
    /// <summary>Whether the request's commit is stored, by this request or by an earlier copy of it.</summary>
    public bool IsStored { get; init; }

    /// <summary>Whether this node holds the lease.</summary>
    public bool HasLease { get; init; } = true;

    /// <summary>Whether other nodes wait for the lease.</summary>
    public bool IsContested { get; init; }
}
