using System.ComponentModel;
using System.Numerics;
using System.Runtime.InteropServices;

namespace Egregore.World.Replication;

/// <summary>
/// The start of a snapshot's payload. Records follow it; see <see cref="SnapshotReader"/>. Ticks count from the
/// snapshot's.
/// </summary>
/// <param name="Number">It rises with each snapshot of a connection, with gaps.</param>
/// <param name="InputTicks">The newest tick for which the server has the viewer's input.</param>
/// <param name="TimedTicks">The tick of the viewer's input with the smallest arrival margin.</param>
/// <param name="EarlyMs">How early that arrived; negative if late, or <see cref="NotTimed"/>.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
[StructLayout(LayoutKind.Sequential, Pack = 1)]
public readonly record struct SnapshotHeader(
    uint Number,
    short InputTicks = short.MinValue,
    short TimedTicks = 0,
    short EarlyMs = SnapshotHeader.NotTimed
)
{
    /// <summary>Its size, little-endian and without padding.</summary>
    public const int SizeBytes = 10;

    /// <summary>In <see cref="EarlyMs"/>: this snapshot reports no timing.</summary>
    public const short NotTimed = short.MaxValue;
}

/// <summary>A set of recent snapshots or datagrams, such as those that a client has applied.</summary>
/// <param name="Newest">The highest <see cref="SnapshotHeader.Number"/> in it.</param>
/// <param name="Bits">Bit i stands for the number <c>Newest - i</c>.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public readonly record struct SnapshotSet(uint Newest, uint Bits)
{
    /// <summary>Adds a number. Only the newest 32 numbers can be in the set.</summary>
    public SnapshotSet With(uint number) =>
        number >= Newest
            ? new(number, BitsFrom(number) | 1)
            : new(Newest, Bits | new SnapshotSet(number, 1).BitsFrom(Newest));

    internal bool Contains(uint number) => (BitsFrom(number) & 1) != 0;

    /// <summary>The highest number that is in both sets; 0 if there is none.</summary>
    public uint NewestCommon(SnapshotSet other) =>
        (Bits & other.BitsFrom(Newest)) is not 0 and var common
            ? Newest - (uint)BitOperations.TrailingZeroCount(common)
            : 0;

    private uint BitsFrom(uint number) =>
        Math.Abs((long)number - Newest) >= 32 ? 0
        : number >= Newest ? Bits << (int)(number - Newest)
        : Bits >> (int)(Newest - number);
}

/// <summary>Applies the records of one connection's snapshots to the bodies that it has been sent.</summary>
/// <remarks>
/// <para>
/// A body is a row of bytes: x, y and z as i32 in 1/256 unit, their velocities per second as i16, and then the game's
/// part. Only thin clients get the velocities. A record has the bytes that have changed
/// since the last snapshot with that body which the viewer has acknowledged, as in Tribes and Quake 3:
/// <code>
/// u8 its handle minus the previous record's, or 0 and then the u16 handle | a bit for each byte | the bytes
/// </code>
/// The bytes are values, not differences. So a record gives the right result whichever later snapshots were lost, as
/// long as an older snapshot is never applied after a newer one.
/// </para>
/// </remarks>
/// <param name="lookBytes">The size of the game's part.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class SnapshotReader(int lookBytes)
{
    internal const int PositionBytes = 3 * sizeof(int);
    internal const int HeadBytes = PositionBytes + (3 * sizeof(short));

    private readonly Dictionary<ushort, byte[]> _bodies = [];
    private readonly byte[] _unknown = new byte[HeadBytes + lookBytes];

    /// <summary>Registers a body that the server has announced. Records of unknown handles are skipped.</summary>
    public void Add(ushort handle) => _bodies.TryAdd(handle, new byte[_unknown.Length]);

    /// <summary>Removes a body that is no longer relevant to the viewer.</summary>
    public void Remove(ushort handle) => _bodies.Remove(handle);

    /// <summary>Removes all bodies, for a new connection.</summary>
    public void Clear() => _bodies.Clear();

    /// <summary>Applies the next record. Returns false at the end, or if it is malformed.</summary>
    /// <param name="records">Untrusted bytes. It advances past the record.</param>
    /// <param name="handle">On entry, the previous record's handle, or 0. On return, this record's handle.</param>
    /// <param name="position">The body's position.</param>
    /// <param name="look">The game's part.</param>
    public bool TryRead(
        ref ReadOnlySpan<byte> records,
        ref ushort handle,
        out Position position,
        out ReadOnlySpan<byte> look
    )
    {
        position = default;
        look = default;
        var maskAt = records is [0, ..] ? 3 : 1;
        var at = maskAt + ((_unknown.Length + 7) / 8);
        if (records.Length < at)
            return false;
        handle = maskAt == 1 ? (ushort)(handle + records[0]) : MemoryMarshal.Read<ushort>(records[1..]);
        var body = _bodies.GetValueOrDefault(handle, _unknown);
        for (var i = 0; i < body.Length; i++)
        {
            if ((records[maskAt + (i / 8)] & (1 << (i % 8))) == 0)
                continue;
            if (at == records.Length)
                return false;
            body[i] = records[at++];
        }

        var axes = MemoryMarshal.Cast<byte, int>(body.AsSpan(0, PositionBytes));
        position = Position.FromRaw(axes[0], axes[1], axes[2]);
        look = body.AsSpan(HeadBytes);
        records = records[at..];
        return true;
    }
}
