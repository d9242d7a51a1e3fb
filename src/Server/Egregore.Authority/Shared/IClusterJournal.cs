using Egregore.World.Journal;

namespace Egregore.Authority.Shared;

/// <summary>The journal of the shared tables, where several nodes append to it. Thread-safe.</summary>
public interface IClusterJournal : IJournalStore
{
    /// <summary>Appends a group, unless another node has used its number.</summary>
    /// <param name="group">The number after the last one that this node has read.</param>
    /// <param name="bytes">The group.</param>
    /// <param name="world">The journal of the world that writes, which must still be this node's; null: none.</param>
    /// <exception cref="JournalStoreException">
    /// It was not appended. With <see cref="JournalStoreException.IsTaken"/>, the outcome is unknown, or the world has
    /// moved to another node.
    /// </exception>
    bool TryAppend(ulong group, ReadOnlySpan<byte> bytes, IJournalStore? world);

    /// <summary>Keeps other nodes from opening the journal, until the result is disposed of.</summary>
    /// <param name="pausesWriters">Whether it also keeps running nodes from appending.</param>
    /// <exception cref="JournalStoreException">Another node has held it for too long.</exception>
    IDisposable Reserve(bool pausesWriters);
}
