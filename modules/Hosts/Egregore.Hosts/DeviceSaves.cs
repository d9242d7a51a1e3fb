using System.Text;
using Egregore.Protocol;
using Egregore.Server.Core.Sessions;
using Egregore.Server.Core.Shared;

namespace Egregore.Hosts;

/// <summary>
/// Copies the hosting player's save slots from the shared tables into files of their own, which a page can list without
/// .NET, and keep when it leaves a room among friends. <c>saves/PLAYER/SLOT/file</c> is a plain save file, and
/// <c>saves/PLAYER/SLOT/info</c> its <see cref="SavedRoom"/> as JSON.
/// </summary>
internal sealed class DeviceSaves
{
    private const int SlotsMax = 100;

    private readonly DeviceFiles _files;
    private readonly SharedData _shared;
    private readonly PeerId _owner;
    private readonly uint _table;

    // Only changes of these are copied, so a former host cannot plant files that replace this player's saves.
    private SaveFile[] _slots;
    private bool _hasChanged;

    /// <summary>Adds the saves that were made among friends to the table, so that the game can delete them.</summary>
    public DeviceSaves(DeviceFiles files, SharedData shared, PeerId owner, int slots)
    {
        _files = files;
        _shared = shared;
        _owner = owner;
        _table = shared.Rows.Db.Find(Saves.TableName)!.Definition.Id;
        _slots = ReadSlots();
        for (var slot = 0; slot < slots; slot++)
        {
            if (Read(files[KeyOf(owner, slot, "file")]) is { } save && save.Slot == slot && !IsKnown(save))
                shared.Change(db => Saves.Put(db, owner, save.Slot, save.ToArray()));
        }

        _slots = ReadSlots();
    }

    /// <summary>A player's used slots, in order.</summary>
    public static IEnumerable<SavedRoom> List(IReadOnlyDictionary<string, byte[]> files, PeerId owner) =>
        Enumerable
            .Range(0, SlotsMax)
            .Select(slot => Read(FileOf(files, owner, slot)))
            .OfType<SaveFile>()
            .Select(SavedRoom.Of);

    /// <summary>Null if the slot is empty.</summary>
    public static byte[]? FileOf(IReadOnlyDictionary<string, byte[]> files, PeerId owner, int slot) =>
        files.GetValueOrDefault(KeyOf(owner, slot, "file"));

    /// <summary>Null unless it is a plain save file.</summary>
    public static SaveFile? Read(ReadOnlySpan<byte> file) =>
        file.StartsWith(SaveImage.PlainLine)
        && SaveFile.TryRead(file[SaveImage.PlainLine.Length..], out var save) == VerifyError.None
            ? save
            : null;

    public void OnChanged(SharedEntry entry) => _hasChanged |= EntryKeys.TableOfRow(entry.Key) == _table;

    /// <summary>Call it before each commit.</summary>
    public void CopyChanges()
    {
        if (!_hasChanged)
            return;
        var slots = ReadSlots();
        foreach (var old in _slots.Where(old => !Array.Exists(slots, save => save.Slot == old.Slot)))
            _files[KeyOf(_owner, old.Slot, "file")] = _files[KeyOf(_owner, old.Slot, "info")] = null;
        foreach (var save in slots.Where(save => !IsKnown(save)))
        {
            _files[KeyOf(_owner, save.Slot, "file")] = [.. SaveImage.PlainLine, .. save.ToArray()];
            _files[KeyOf(_owner, save.Slot, "info")] = Describe(save);
        }

        _slots = slots;
        _hasChanged = false;
    }

    private static string KeyOf(PeerId owner, int slot, string part) => $"saves/{owner}/{slot}/{part}";

    private SaveFile[] ReadSlots() => [.. SaveImage.SlotsOf(_owner, _shared)];

    private bool IsKnown(SaveFile save) => Array.Exists(_slots, known => known.Id == save.Id);

    // System.Text.Json would be a large download.
    private byte[] Describe(SaveFile save)
    {
        var title = string.Concat(save.Title.Select(letter => $"\\u{(int)letter:x4}"));
        var numbers = $"\"slot\":{save.Slot},\"id\":{save.Id},\"savedAtMs\":{save.SavedAt}";
        return Encoding.UTF8.GetBytes($"{{{numbers},\"owner\":\"{_owner}\",\"title\":\"{title}\"}}");
    }
}
