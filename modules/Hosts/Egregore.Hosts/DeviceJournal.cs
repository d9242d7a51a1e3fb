using System.Globalization;
using Egregore.World.Journal;

namespace Egregore.Hosts;

/// <summary>
/// A room's journal in a device's files: <c>snapshot/NUMBER/PART</c>, and <c>group/NUMBER</c> for the groups after it.
/// Commits are atomic, so it keeps no older snapshot.
/// </summary>
internal sealed class DeviceJournal(DeviceFiles files, string folder) : IJournalStore
{
    private const int NumberDigits = 16;
    private const int SnapshotEveryBytesMin = 64 * 1024;

    private readonly string _groups = folder + "group/";
    private readonly string _snapshots = folder + "snapshot/";
    private readonly List<byte[]> _parts = [];
    private (long Commit, Action<bool> Done)? _appending;
    private long? _snapshotDueBytes;

    /// <summary>
    /// Returns true once when the groups have grown to half of the snapshot's size. That bounds both the time of a
    /// recovery, and the snapshots' share of the host's upload.
    /// </summary>
    public bool TakeSnapshotRequest()
    {
        _snapshotDueBytes ??= Math.Max(SnapshotEveryBytesMin, SizeOf(_snapshots) / 2) - SizeOf(_groups);
        if (_snapshotDueBytes > 0)
            return false;
        _snapshotDueBytes = long.MaxValue;
        return true;
    }

    /// <summary>Forgets a snapshot that a world has requested or begun before it faulted.</summary>
    public void AbandonSnapshot()
    {
        _parts.Clear();
        _snapshotDueBytes = null;
    }

    /// <summary>Releases the group that waits for one of the commits up to this number.</summary>
    public void OnStored(long number)
    {
        if (_appending is not var (commit, done) || commit > number)
            return;
        _appending = null;
        done(true);
    }

    public bool TryBeginAppend(ulong group, ReadOnlyMemory<byte> bytes, Action<bool> done)
    {
        Append(group, bytes.Span);
        _appending = (files.NextCommit, done);
        return true;
    }

    public void Append(ulong group, ReadOnlySpan<byte> bytes)
    {
        files[$"{_groups}{group:x16}"] = bytes.ToArray();
        _snapshotDueBytes -= bytes.Length;
    }

    public IEnumerable<StoredGroup> ReadGroups(ulong from) =>
        files
            .Under(_groups)
            .Where(file => NumberOf(file) >= from)
            .Select(file => new StoredGroup(NumberOf(file), file.Bytes));

    public void WriteSnapshotPart(ulong snapshot, int part, ReadOnlySpan<byte> bytes) => _parts.Add(bytes.ToArray());

    public void CompleteSnapshot(ulong snapshot, ulong keepGroupsFrom, ulong keepSnapshotsFrom)
    {
        files.DeleteUnder(_snapshots);
        for (var part = 0; part < _parts.Count; part++)
            files[$"{_snapshots}{snapshot:x16}/{part:x8}"] = _parts[part];
        _parts.Clear();
        foreach (var file in files.Under(_groups).Where(file => NumberOf(file) < snapshot))
            files[_groups + file.Name] = null;
        _snapshotDueBytes = null;
    }

    public IReadOnlyList<ulong> Snapshots() => files.Under(_snapshots) is [.., var last] ? [NumberOf(last)] : [];

    public IEnumerable<ReadOnlyMemory<byte>> ReadSnapshot(ulong snapshot) =>
        files.Under($"{_snapshots}{snapshot:x16}/").Select(file => (ReadOnlyMemory<byte>)file.Bytes);

    /// <summary>The recovered rows then replace the snapshot, in the same commit.</summary>
    public string SetAside()
    {
        files.DeleteUnder(_groups);
        return "(a device keeps no copy)";
    }

    public void Dispose() { }

    // No group and no snapshot has the number 0.
    private static ulong NumberOf(DeviceFile file) =>
        file.Name.Length >= NumberDigits
        && ulong.TryParse(file.Name.AsSpan(0, NumberDigits), NumberStyles.AllowHexSpecifier, null, out var number)
            ? number
            : 0;

    private long SizeOf(string prefix) => files.Under(prefix).Sum(file => (long)file.Bytes.Length);
}
