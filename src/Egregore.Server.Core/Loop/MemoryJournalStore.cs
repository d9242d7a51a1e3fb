using Egregore.World.Journal;

namespace Egregore.Server.Core.Loop;

/// <summary>A journal in memory: for a save while it is opened, and for a virtual server.</summary>
/// <param name="isFull">Whether writes fail now.</param>
/// <param name="perform">Receives each write, and performs it unless the test injects a fault.</param>
internal sealed class MemoryJournalStore(Func<bool> isFull, Action<Action> perform) : IJournalStore
{
    private readonly SortedDictionary<ulong, byte[]> _groups = [];
    private readonly Dictionary<ulong, List<ReadOnlyMemory<byte>>> _parts = [];
    private readonly SortedSet<ulong> _complete = [];

    public long SizeBytes => _groups.Values.Sum(group => (long)group.Length);

    public string? Doubt { get; set; }

    public void Append(ulong group, ReadOnlySpan<byte> bytes)
    {
        var copy = Write(bytes);
        perform(() => _groups[group] = copy);
    }

    public IEnumerable<StoredGroup> ReadGroups(ulong from) =>
        _groups.Where(group => group.Key >= from).Select(group => new StoredGroup(group.Key, group.Value));

    public void WriteSnapshotPart(ulong snapshot, int part, ReadOnlySpan<byte> bytes)
    {
        var copy = Write(bytes);
        perform(() => _parts[snapshot] = part == 0 ? [copy] : [.. _parts[snapshot], copy]);
    }

    public void CompleteSnapshot(ulong snapshot, ulong keepGroupsFrom, ulong keepSnapshotsFrom) =>
        perform(() =>
        {
            _complete.Add(snapshot);
            _complete.RemoveWhere(number => number < keepSnapshotsFrom && _parts.Remove(number));
            foreach (var number in _groups.Keys.TakeWhile(number => number < keepGroupsFrom).ToArray())
                _groups.Remove(number);
        });

    public IReadOnlyList<ulong> Snapshots() => [.. _complete.Reverse()];

    public IEnumerable<ReadOnlyMemory<byte>> ReadSnapshot(ulong snapshot) => _parts[snapshot];

    public string SetAside()
    {
        _groups.Clear();
        _parts.Clear();
        _complete.Clear();
        Doubt = null;
        return "(a journal in memory keeps no copy)";
    }

    public void Dispose() { }

    private byte[] Write(ReadOnlySpan<byte> bytes) =>
        isFull()
            ? throw new JournalStoreException("the virtual disk is full", damaged: false, full: true, new IOException())
            : bytes.ToArray();
}
