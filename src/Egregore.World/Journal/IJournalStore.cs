using System.ComponentModel;

namespace Egregore.World.Journal;

/// <summary>
/// The one narrow interface between a world's host and its storage: groups of transactions, appended and read in order,
/// and snapshots. Implementations handle only bytes; JournalFormat defines the format.
/// </summary>
/// <remarks>
/// Called by one thread at a time. After a failed call the store stays usable: the next call tries again.
/// </remarks>
[EditorBrowsable(EditorBrowsableState.Never)]
public interface IJournalStore : IDisposable
{
    /// <summary>
    /// The last group that was appended, from a record outside the journal. It may be too low; 0 if there is none.
    /// </summary>
    ulong LastAppended => 0;

    /// <summary>Why it may lack its last groups, as after a failover, until it is set aside; otherwise null.</summary>
    string? Doubt => null;

    /// <summary>
    /// Appends a group; on return it survives a power cut. Group numbers increase by one; a group left over from a
    /// failed append of the same number is replaced.
    /// </summary>
    /// <exception cref="JournalStoreException">It was not stored (disk full, file gone), or
    /// <see cref="JournalStoreException.MayBeStored"/>. The call may be retried, unless
    /// <see cref="JournalStoreException.IsTaken"/>.</exception>
    void Append(ulong group, ReadOnlySpan<byte> bytes);

    /// <summary>
    /// Starts to append a group in one commit with those of other worlds. It does not block. Any thread.
    /// </summary>
    /// <param name="group">As for <see cref="Append"/>.</param>
    /// <param name="bytes">They stay unchanged until <paramref name="done"/> is called.</param>
    /// <param name="done">Gets whether the group is durable. If not, use <see cref="Append"/>.</param>
    /// <returns>False if the store has no such commits.</returns>
    bool TryBeginAppend(ulong group, ReadOnlyMemory<byte> bytes, Action<bool> done) => false;

    /// <summary>
    /// Reads groups with this number and above, in order, up to the end or to the first unreadable group.
    /// </summary>
    /// <exception cref="JournalStoreException">The store cannot be read beyond this point.
    /// <see cref="JournalStoreException.Damaged"/> says whether the cause is corruption.</exception>
    IEnumerable<StoredGroup> ReadGroups(ulong from);

    /// <summary>
    /// Adds one part of a snapshot; parts are numbered consecutively from 0. Durable once
    /// <see cref="CompleteSnapshot"/> returns.
    /// </summary>
    void WriteSnapshotPart(ulong snapshot, int part, ReadOnlySpan<byte> bytes);

    /// <summary>
    /// Commits a snapshot's parts, and drops groups below <paramref name="keepGroupsFrom"/> and snapshots below
    /// <paramref name="keepSnapshotsFrom"/>.
    /// </summary>
    void CompleteSnapshot(ulong snapshot, ulong keepGroupsFrom, ulong keepSnapshotsFrom);

    /// <summary>Numbers of complete snapshots, newest first. A snapshot's number is the first group after it.</summary>
    IReadOnlyList<ulong> Snapshots();

    /// <summary>Reads a snapshot's parts in order.</summary>
    IEnumerable<ReadOnlyMemory<byte>> ReadSnapshot(ulong snapshot);

    /// <summary>
    /// Moves a damaged journal aside, and continues with an empty one. Returns the old journal's location.
    /// </summary>
    string SetAside();
}

/// <summary>A group as stored.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public readonly record struct StoredGroup(ulong Group, ReadOnlyMemory<byte> Bytes);

/// <summary>A store has failed. The message is one line for the operator.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class JournalStoreException : Exception
{
    public JournalStoreException(string message)
        : base(message) { }

    public JournalStoreException(string message, Exception innerException)
        : base(message, innerException) { }

    public JournalStoreException(string message, bool damaged, bool full, Exception innerException)
        : base(message, innerException)
    {
        Damaged = damaged;
        Full = full;
    }

    /// <summary>For a world that stays closed, because its journal has lost transactions.</summary>
    public JournalStoreException(JournalDamage damage, JournalLoss loss)
        : base(
            $"{damage} So {loss}, and the world stays closed. Restore a backup, or go on without them with: "
                + "egregore accept-loss"
        )
    {
        Damaged = true;
        Loss = loss;
    }

    /// <summary>What keeps a world closed until an operator restores it or accepts the loss; otherwise null.</summary>
    public JournalLoss? Loss { get; }

    /// <summary>Whether the stored bytes are corrupt.</summary>
    public bool Damaged { get; }

    /// <summary>Whether another version of Egregore wrote the data, in a format that this one does not read.</summary>
    public bool IsOtherFormat { get; init; }

    /// <summary>Whether the disk is full, or the journal has reached its size limit.</summary>
    public bool Full { get; }

    /// <summary>Whether another host has taken over the world, so nothing more will be stored for this one.</summary>
    public bool IsTaken { get; init; }

    /// <summary>
    /// Whether a write may have taken effect all the same, for example because only its confirmation was lost.
    /// </summary>
    public bool MayBeStored { get; init; }
}
