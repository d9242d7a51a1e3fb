using Egregore.Server.Core.Lifecycle;
using Egregore.World.Journal;

namespace Egregore.Testing;

/// <summary>The rooms and zones on the virtual disk, as one run of the server knows them.</summary>
internal sealed class VirtualRooms(TestWorld test) : LocalRoomStore(test.Options.Server)
{
    protected override StoredRoom? Read(string name) =>
        test.RoomRecords.GetValueOrDefault(name) ?? (test.HasJournal(name) ? new StoredRoom(name, "") : null);

    protected override void Write(StoredRoom room) => test.RoomRecords[room.Name] = room;

    protected override IJournalStore Open(StoredRoom room) => test.Journal(room.Name);

    protected override void Erase(string name) => test.DeleteRoom(name);
}
