using Egregore.Server.Core.Lifecycle;
using Egregore.Server.Core.Shared;
using Egregore.Testing;
using Egregore.World.Journal;

namespace Egregore.Simulator;

/// <summary>The game on the virtual disk, as a kill at one instant would leave it.</summary>
internal sealed class Backup(TestWorld world)
{
    private static readonly KeyRange Everything = new([], [byte.MaxValue]);

    private readonly Dictionary<string, JournalCopy> _journals = world.Stored.ToDictionary(
        name => name,
        name => new JournalCopy(world.Journal(name))
    );
    private readonly StoredRoom[] _rooms = [.. world.RoomRecords.Values];
    private readonly Dictionary<(string, string), CallReceipt> _endedCalls = new(world.EndedCalls.Receipts);
    private readonly SharedReply _shared = world.SharedStore.Exchange(new SharedRequest([Everything]));

    public IEnumerable<string> Worlds => _journals.Keys;

    /// <summary>The server must be down, and the disk in order.</summary>
    public void Restore()
    {
        var onDeleted = world.RoomDeleted;
        world.RoomDeleted = null;
        foreach (var name in world.Stored.Union(world.RoomRecords.Keys).ToArray())
            world.DeleteRoom(name);
        world.RoomDeleted = onDeleted;

        foreach (var (name, journal) in _journals)
            journal.WriteTo(world.Journal(name));
        foreach (var room in _rooms)
            world.RoomRecords[room.Name] = room;
        world.EndedCalls.Receipts = new(_endedCalls);
        world.SharedStore.Rewrite(new LogRecord(0, _shared.Position, []), [Everything], _shared.Entries[0]);
    }
}

/// <summary>What a journal holds at one instant.</summary>
internal sealed class JournalCopy(IJournalStore journal)
{
    private readonly StoredGroup[] _groups = [.. journal.ReadGroups(0)];
    private readonly (ulong Number, ReadOnlyMemory<byte>[] Parts)[] _snapshots =
    [
        .. journal.Snapshots().Select(number => (number, journal.ReadSnapshot(number).ToArray())),
    ];

    /// <summary>Replaces all that a journal holds.</summary>
    /// <param name="target">The journal.</param>
    /// <param name="lostGroups">How many of the newest groups it leaves out.</param>
    public void WriteTo(IJournalStore target, int lostGroups = 0)
    {
        target.SetAside();
        foreach (var group in _groups.SkipLast(lostGroups))
            target.Append(group.Group, group.Bytes.Span);
        foreach (var (number, parts) in _snapshots)
        {
            foreach (var (index, part) in parts.Index())
                target.WriteSnapshotPart(number, index, part.Span);
            target.CompleteSnapshot(number, keepGroupsFrom: 0, keepSnapshotsFrom: 0);
        }
    }
}
