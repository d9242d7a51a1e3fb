using System.Runtime.InteropServices;
using Egregore.Protocol;
using Egregore.World.Journal;

namespace Egregore.World.Rollback;

/// <summary>
/// Encodes what every client of a rollback room has: the avatars, and the rows of the simulated tables.
/// </summary>
/// <remarks>
/// <para>A patch has what server code has changed, and a keyframe is a patch of everything:</para>
/// <code>
/// patch  = u8 avatars | (u8 0: the avatar at this index is unchanged, or u8 1 | avatar)* | row changes
/// avatar = id | u8 slot | u8 flags | u8 teleports | a bit for each area that it is inside | motion state
/// flags  = 1: present, 2: a bot, 4: played by the [Bot] method
/// </code>
/// </remarks>
internal sealed class PublicState(Simulation simulation)
{
    private const int IdBytes = 16;
    private const int HeadBytes = IdBytes + 3;

    private readonly int _areas = simulation.Db.Definition.Triggers?.Areas.Count ?? 0;
    private readonly PartWriter _scratch = new();

    /// <summary>In the order of their ids, since hosts register different tables.</summary>
    public Table[] Tables { get; } = SimulatedTables(simulation.Db);

    public int AvatarBytes => StateOffset + simulation.Avatars.Rules.StateSizeBytes;

    private int StateOffset => HeadBytes + ((_areas + 7) / 8);

    /// <summary>
    /// Gives new players and bots their slots. Clients learn of them before the next predicted call, whose automatic
    /// keys depend on the slot, so the server must know them by then too.
    /// </summary>
    public void AssignSlots()
    {
        foreach (var avatar in simulation.Avatars.All)
            avatar.Slot ??= FreeSlot();
    }

    public uint Checksum()
    {
        _scratch.Clear();
        WriteAll(_scratch);
        return JournalFormat.Crc32C(_scratch.Written.Span);
    }

    /// <summary>Returns a function for the <see cref="Checksum"/> as it is now, and encodes no row yet.</summary>
    public Func<uint> DeferChecksum()
    {
        _scratch.Clear();
        WriteAvatars(_scratch, []);
        var avatars = _scratch.Written.ToArray();
        var snapshots = Array.ConvertAll(Tables, static table => table.Snapshot());
        return () =>
        {
            _scratch.Clear();
            _scratch.Raw(avatars);
            for (var i = 0; i < Tables.Length; i++)
                WriteRows(_scratch, Tables[i], Tables[i].ObjectsIn(snapshots[i]));
            return JournalFormat.Crc32C(_scratch.Written.Span);
        };
    }

    public void WriteAll(PartWriter to)
    {
        WriteAvatars(to, []);
        foreach (var table in Tables)
            WriteRows(to, table, table.Objects);
    }

    /// <summary>Writes the avatars that differ from an earlier list of all of them.</summary>
    public void WriteAvatars(PartWriter to, ReadOnlySpan<byte> before)
    {
        var all = simulation.Avatars.All;
        to.Byte(all.Count);
        for (var i = 0; i < all.Count; i++)
        {
            var entry = to.GetSpan(1 + AvatarBytes);
            entry.Clear();
            Write(all[i], entry[1..]);
            var start = 2 + (i * entry.Length);
            entry[0] = start < before.Length && before[start..].StartsWith(entry[1..]) ? (byte)0 : (byte)1;
            to.Advance(entry[0] == 0 ? 1 : entry.Length);
        }
    }

    public static void WriteRow(PartWriter to, in RowChange change)
    {
        if (IsPublic(change))
            to.Advance(ChangeWriter.Write(change, to.GetSpan(ChangeWriter.SizeMax(change))));
    }

    /// <summary>The key counter of a private table would reveal how many rows it has had.</summary>
    public static bool IsPublic(in RowChange change) =>
        change.Table.Definition.IsSimulated
        && (
            (change.After ?? change.Before) is not KeyCounter counter
            || change.Table.Database.Find(counter.Owner)?.Definition.IsSimulated == true
        );

    /// <summary>Applies a patch. Its avatars take their inputs from their slots.</summary>
    public void Apply(ReadOnlySpan<byte> patch, InputHistory inputs)
    {
        var reader = new PartReader(patch);
        Avatar[] before = [.. simulation.Avatars.All];
        simulation.Avatars.Clear();
        for (int i = 0, count = reader.Byte(); i < count; i++)
        {
            if (reader.Byte() == 0 && i < before.Length)
                simulation.Avatars.Add(before[i]);
            else if (reader.Raw((uint)AvatarBytes) is { IsEmpty: false } bytes)
                simulation.Avatars.Add(Read(bytes, inputs));
        }

        ApplyRows(patch[^reader.Left..]);
    }

    public void ApplyRows(ReadOnlySpan<byte> rows)
    {
        for (var changes = new ChangeReader(rows); changes.MoveNext(); )
        {
            var table = simulation.Db.Find(changes.Table);
            _ = changes.IsDelete ? table?.TryDeleteBytes(changes.Key) : table?.TryPutBytes(changes.Row);
        }
    }

    /// <summary>Everything as a list, for <see cref="FindDifference"/>.</summary>
    public List<Item> List() =>
        [
            .. simulation.Avatars.All.Select(avatar =>
            {
                var bytes = new byte[AvatarBytes];
                Write(avatar, bytes);
                return new Item($"{avatar.Id} with the state {Convert.ToHexString(avatar.State)}", bytes);
            }),
            .. Tables.SelectMany(table =>
                table.Objects.Select(row =>
                {
                    var bytes = new byte[table.RowSizeMax(row)];
                    return new Item(row, bytes[..table.WriteRow(row, bytes)]);
                })
            ),
        ];

    /// <summary>The first row or avatar in which two lists differ; null if they are equal.</summary>
    public static StateDifference? FindDifference(long tick, List<Item> expected, List<Item> actual)
    {
        for (var i = 0; i < Math.Max(expected.Count, actual.Count); i++)
        {
            var (one, other) = (expected.ElementAtOrDefault(i), actual.ElementAtOrDefault(i));
            if (one is null || other is null || !one.Bytes.AsSpan().SequenceEqual(other.Bytes))
                return new StateDifference(tick, one?.Value, other?.Value);
        }

        return null;
    }

    private static void WriteRows(PartWriter to, Table table, IEnumerable<object> rows)
    {
        foreach (var row in rows)
            WriteRow(to, new RowChange(table, null, row));
    }

    private static Table[] SimulatedTables(Database db)
    {
        var tables = Array.FindAll(db.Tables.ToArray(), static table => table.Definition.IsSimulated);
        Array.Sort(tables, static (left, right) => left.Definition.Id.CompareTo(right.Definition.Id));
        return tables;
    }

    private void Write(Avatar avatar, Span<byte> bytes)
    {
        MemoryMarshal.Write(bytes, avatar.Id);
        bytes[IdBytes] = (byte)(avatar.Slot ??= FreeSlot());
        bytes[IdBytes + 1] = (byte)((avatar.IsPresent ? 1 : 0) | (avatar.IsBot ? 2 : 0) | (avatar.RunsBot ? 4 : 0));
        bytes[IdBytes + 2] = avatar.Teleports;
        for (var area = 0; area < avatar.IsInside?.Length; area++)
            bytes[HeadBytes + (area / 8)] |= (byte)(avatar.IsInside[area] ? 1 << (area % 8) : 0);
        avatar.State.CopyTo(bytes[StateOffset..]);
    }

    private Avatar Read(ReadOnlySpan<byte> bytes, InputHistory inputs)
    {
        var avatar = new Avatar(MemoryMarshal.Read<PeerId>(bytes), bytes.Length - StateOffset)
        {
            Slot = bytes[IdBytes],
            Inputs = inputs[bytes[IdBytes]],
            IsPresent = (bytes[IdBytes + 1] & 1) != 0,
            IsBot = (bytes[IdBytes + 1] & 2) != 0,
            RunsBot = (bytes[IdBytes + 1] & 4) != 0,
            Teleports = bytes[IdBytes + 2],
            IsInside = new bool[_areas],
        };
        for (var area = 0; area < _areas; area++)
            avatar.IsInside[area] = (bytes[HeadBytes + (area / 8)] & (1 << (area % 8))) != 0;
        bytes[StateOffset..].CopyTo(avatar.State);
        return avatar;
    }

    private int FreeSlot()
    {
        var slot = 0;
        while (simulation.Avatars.All.Exists(other => other.Slot == slot))
            slot++;
        return slot;
    }

    public sealed record Item(object Value, byte[] Bytes);
}
