using System.Buffers.Binary;
using Egregore.Server.Core;
using Egregore.Server.Core.Shared;

namespace Egregore.Hosts;

/// <summary>
/// Keeps one room and the shared tables in a device's files.
/// <code>
/// key              the server's private scalar
/// heads/ROOM       i64 time of the last commit | its host 16 | u8 whether the game has closed the room
/// rooms/ROOM/...   see DeviceJournal
/// shared-position  i64
/// shared/KEY       an entry of the shared tables, under its key in hexadecimal
/// saves/...        see DeviceSaves
/// </code>
/// </summary>
internal sealed class DeviceStorage
{
    private const string KeyFile = "key";
    private const string PositionFile = "shared-position";
    private const string Heads = "heads/";
    private const string Entries = "shared/";
    private const int KeyBytes = 32;
    private const int HeadBytes = sizeof(long) + PeerId.SizeBytes + 1;

    private readonly DeviceFiles _files;
    private readonly string _room;
    private long _position;

    /// <exception cref="FormatException">The key of a shared entry is damaged.</exception>
    public DeviceStorage(DeviceFiles files, string room)
    {
        _files = files;
        _room = room;
        if (files[Heads + room] is { Length: HeadBytes } last)
            (LastTimeMs, LastHost) = (NumberIn(last), PeerId.Read(last.AsSpan(sizeof(long))));

        Journal = new DeviceJournal(files, FolderOf(room));
        _position = NumberIn(files[PositionFile]);
        var entries = files.Under(Entries).Select(one => new SharedEntry(Convert.FromHexString(one.Name), one.Bytes));
        Shared.Rewrite(new LogRecord(0, _position, []), [], entries);
        Shared.Changed = entry => files[Entries + Convert.ToHexString(entry.Key)] = entry.Value;
    }

    public DeviceJournal Journal { get; }

    /// <summary>Its writes count as durable at once, since each call also waits for its journal's group.</summary>
    public MemorySharedStore Shared { get; } = new(static () => false, static write => write());

    public long LastTimeMs { get; }

    public PeerId? LastHost { get; }

    public static bool Has(DeviceFiles files, string room) => files[Heads + room] is not null;

    public static bool IsClosed(DeviceFiles files, string room) => files[Heads + room] is [.., 1];

    public static void Delete(DeviceFiles files, string room)
    {
        files[Heads + room] = null;
        files.DeleteUnder(FolderOf(room));
        files.DeleteUnder(Entries + Convert.ToHexString(EntryKeys.Pending(room)));
    }

    /// <summary>Completes the files of the shared tables.</summary>
    public void WritePosition()
    {
        if (Shared.Position != _position)
            _files[PositionFile] = BitConverter.GetBytes(_position = Shared.Position);
    }

    /// <summary>The key moves with a room, so that pseudonyms and signatures stay valid.</summary>
    public byte[] LoadKey(RandomSource random)
    {
        if (_files[KeyFile] is not { Length: KeyBytes } key)
            _files[KeyFile] = key = random.NextBytes(KeyBytes);
        // It must be above 0 and below the order of the curve.
        return [(byte)((key[0] & 0x3F) | 0x40), .. key.AsSpan(1)];
    }

    /// <summary>Null if nothing has changed. There is always a first commit, which names the new host.</summary>
    public Commit? TakeCommit(WorldAuthority world, PeerId host)
    {
        WritePosition();
        if (!_files.HasChanges && _files.NextCommit > 1)
            return null;
        var head = new byte[HeadBytes];
        BinaryPrimitives.WriteInt64LittleEndian(head, world.NowMs);
        host.Write(head.AsSpan(sizeof(long)));
        head[^1] = (byte)(world.Parts.Room.ClosedBecause is null ? 0 : 1);
        _files[Heads + _room] = head;
        return _files.TakeCommit(world.NowMs);
    }

    private static string FolderOf(string room) => $"rooms/{room}/";

    private static long NumberIn(byte[]? file) =>
        BinaryPrimitives.TryReadInt64LittleEndian(file, out var number) ? number : 0;
}
