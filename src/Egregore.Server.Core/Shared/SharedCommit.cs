using System.Buffers.Binary;
using Egregore.World;
using Egregore.World.Journal;

namespace Egregore.Server.Core.Shared;

internal enum CommitState
{
    Pending,
    Durable,

    /// <summary>It is not stored, and its changes are undone in memory.</summary>
    Failed,

    /// <summary>It may be stored. Worlds that depend on it have to stop, and recover from the store.</summary>
    Unknown,
}

/// <summary>
/// The shared changes of all transactions on this node that become durable together. Commits are stored in order, and
/// if one fails, so does the next. Guarded by <see cref="SharedData.Gate"/>, except for <see cref="State"/>.
/// </summary>
/// <param name="number">Increases with each commit of this process.</param>
/// <param name="position">The store's position before it.</param>
internal sealed class SharedCommit(long number, long position)
{
    private readonly Dictionary<byte[], EntryChange> _changes = new(EntryKeys.Comparer);
    private readonly Dictionary<IJournalStore, WorldRecords> _worlds = [];
    private volatile CommitState _state;

    public long Number => number;

    public CommitState State => _state;

    /// <summary>About how many bytes it writes.</summary>
    public long Bytes { get; private set; }

    public IEnumerable<EntryChange> Changes => _changes.Values;

    /// <summary>The newer of two commits.</summary>
    public static SharedCommit? Later(SharedCommit? one, SharedCommit? other) =>
        one is null || other?.Number > one.Number ? other : one;

    public bool Contains(byte[] key) => _changes.ContainsKey(key);

    public void Add(EntryChange change)
    {
        Bytes += change.Key.Length + (change.After?.Length ?? 0);
        _changes[change.Key] = _changes.TryGetValue(change.Key, out var earlier)
            ? earlier with
            {
                After = change.After,
            }
            : change;
    }

    /// <summary>Adds records of a world's journal, up to the one of the transaction that has just written.</summary>
    /// <param name="world">The world's name.</param>
    /// <param name="journal">Its journal.</param>
    /// <param name="group">The group of that journal which has the last of the records.</param>
    /// <param name="records">As in a group.</param>
    public WorldRecords Add(string world, IJournalStore journal, ulong group, ReadOnlySpan<byte> records)
    {
        if (!_worlds.TryGetValue(journal, out var own))
            _worlds[journal] = own = new WorldRecords(this, world, group);
        own.Bytes.AddRange(records);
        Bytes += records.Length;
        return own;
    }

    /// <summary>Closes it, for the store.</summary>
    public SharedWrite Seal(long nowMs, long endMin)
    {
        foreach (var world in _worlds.Values)
        {
            world.Entry = WorldRecords.EntryOf(world.Name, position, world.Group, [.. world.Bytes]);
            Add(new EntryChange(world.Entry.Key, null, world.Entry.Value));
        }

        var log = new ChangeLog(
            nowMs,
            [.. _worlds.Values.Select(world => (world.Name, world.Group))],
            [.. Changes.Where(change => !EntryKeys.Comparer.Equals(change.Before, change.After))]
        );
        var entries = log.Changes.ConvertAll(change => new SharedEntry(change.Key, change.After));
        return new SharedWrite(log.ToRecord(position, endMin), entries, [.. _worlds.Keys]);
    }

    /// <summary>Sets the outcome, and frees the changes: an idle world may refer to a commit for a long time.</summary>
    public void End(CommitState state)
    {
        _changes.Clear();
        _changes.TrimExcess();
        _worlds.Clear();
        _state = state;
    }
}

/// <summary>
/// Records of one world that a commit stores with the shared changes. After a crash, the world's own journal is
/// completed from them, so a transaction is in both or in neither.
/// </summary>
internal sealed class WorldRecords(SharedCommit commit, string name, ulong group)
{
    public SharedCommit Commit => commit;

    public string Name => name;

    /// <summary>The group of the world's journal with its first transaction that has written in this commit.</summary>
    public ulong Group => group;

    public List<byte> Bytes { get; } = [];

    /// <summary>The last of its transactions in the commit. For the world's loop only.</summary>
    public ulong Transaction { get; set; }

    /// <summary>Set when the commit is sealed.</summary>
    public SharedEntry Entry { get; set; }

    public static SharedEntry EntryOf(string world, long position, ulong group, ReadOnlySpan<byte> records) =>
        new(
            [.. EntryKeys.Pending(world), .. EntryKeys.Number((ulong)position)],
            [.. EntryKeys.Number(group), .. records]
        );

    public static bool IsKey(byte[] key) => key[0] == EntryKeys.PendingRecords;

    public static PendingRecords Read(byte[] value) =>
        new(BinaryPrimitives.ReadUInt64BigEndian(value), value.AsMemory(sizeof(ulong)));
}
