using System.Buffers.Binary;
using System.ComponentModel;
using Egregore.World;

namespace Egregore;

/// <summary>
/// Identifies a scheduled call by its world time, in milliseconds, and a number that is unique in its world. Ids sort
/// in execution order: by time, then by number.
/// </summary>
/// <remarks>A game gets one from <c>ctx.Schedule</c>, and never makes its own.</remarks>
[method: EditorBrowsable(EditorBrowsableState.Never)]
public readonly record struct ScheduledId(long AtMs, ulong Number) : IComparable<ScheduledId>
{
    [EditorBrowsable(EditorBrowsableState.Never)]
    public int CompareTo(ScheduledId other) =>
        AtMs != other.AtMs ? AtMs.CompareTo(other.AtMs) : Number.CompareTo(other.Number);
}

internal sealed class ScheduledIdCodec : KeyCodec<ScheduledId>
{
    public override int Compare(ScheduledId x, ScheduledId y) => x.CompareTo(y);

    public override int SizeBytes(ScheduledId key) => 16;

    public override int Write(ScheduledId key, Span<byte> destination)
    {
        BinaryPrimitives.WriteInt64BigEndian(destination, key.AtMs ^ long.MinValue);
        BinaryPrimitives.WriteUInt64BigEndian(destination[8..], key.Number);
        return 16;
    }

    public override bool TryRead(ReadOnlySpan<byte> bytes, out ScheduledId key)
    {
        key =
            bytes.Length == 16
                ? new ScheduledId(
                    BinaryPrimitives.ReadInt64BigEndian(bytes) ^ long.MinValue,
                    BinaryPrimitives.ReadUInt64BigEndian(bytes[8..])
                )
                : default;
        return bytes.Length == 16;
    }
}
