using System.Buffers.Binary;
using System.Runtime.InteropServices;
using Egregore.World.Journal;

namespace Egregore.World.Replication;

/// <summary>How a lane's value is stored in a row.</summary>
internal enum LaneType : byte
{
    /// <summary>It is not stored by itself: the lane is a velocity, or a part of a rotation.</summary>
    None,
    Int8,
    UInt8,
    Int16,
    UInt16,
    Int32,
    UInt32,
    Float32,
    Float64,

    /// <summary>
    /// The form of a quaternion, whose parts are the four lanes before it; see <see cref="SmallestThree"/>.
    /// </summary>
    Rotation,
}

/// <summary>One number of a row. Its value times the step is stored at the offset.</summary>
internal readonly record struct Lane(LaneType Type, int Offset, double Step = 1);

/// <summary>
/// How one table's rows travel. A row is a fixed number of 32-bit <i>lanes</i>, and a <i>tail</i> with all that
/// varies in size. Writing the lanes into a template and appending the tail gives a FlatBuffer, so a client needs no
/// schema to apply a delta. See docs/reference/server-protocol.md, and <c>web/src/thin/delta.ts</c> for pages.
/// </summary>
/// <remarks>
/// The first <paramref name="smoothCount"/> lanes move: each has a velocity, in the lanes that follow. Whenever the
/// table's clock advances, clients advance these lanes, and the server sends only what differs from that prediction.
/// This is dead reckoning (IEEE 1278.1) below the cache, so the rows above it are always current.
/// </remarks>
internal sealed class RowLayout(byte[] template, Lane[] lanes, int smoothCount)
{
    /// <summary>In a mask: more masks follow. The other seven bits stand for lanes.</summary>
    public const int MoreMasks = 0x80;

    /// <summary>
    /// The bytes of rows that one byte of a delta can create. Zeros are not sent, so a few bytes could otherwise fill a
    /// client's memory. <see cref="RowEncoder"/> pads its records to stay within this.
    /// </summary>
    public const int ExpansionMax = 256;

    private const int HasStep = 0x10;

    public Lane[] Lanes => lanes;

    public int SmoothCount => smoothCount;

    /// <summary>The size of a row without its tail; a multiple of 8.</summary>
    public int HeadBytes => template.Length;

    /// <summary>What a client holds for a row without a tail.</summary>
    public int FixedBytes => template.Length + (sizeof(int) * lanes.Length);

    /// <summary>Returns null if the bytes are malformed.</summary>
    public static RowLayout? Read(ref PartReader reader)
    {
        var template = reader.Raw((uint)reader.Count()).ToArray();
        var lanes = new Lane[Math.Min(reader.Count(), reader.Left)];
        for (var i = 0; i < lanes.Length; i++)
        {
            var (type, offset) = (reader.Byte(), reader.Count());
            var step = (type & HasStep) == 0 ? 1 : BitConverter.Int64BitsToDouble(reader.Int64());
            lanes[i] = new Lane((LaneType)(type & ~HasStep), offset, step);
            if (offset > template.Length - SizeOf(lanes[i].Type))
                return null;
            var isRotation = i >= SmallestThree.Parts && step is >= SmallestThree.StepMin and <= SmallestThree.StepMax;
            if (lanes[i].Type == LaneType.Rotation && !isRotation)
                return null;
        }

        var smoothCount = reader.Count();
        return reader.Failed || smoothCount > lanes.Length / 2 ? null : new RowLayout(template, lanes, smoothCount);
    }

    public void Write(PartWriter writer)
    {
        writer.Varint((ulong)template.Length);
        writer.Raw(template);
        writer.Varint((ulong)lanes.Length);
        foreach (var (type, offset, step) in lanes)
        {
            writer.Byte((int)type | (step == 1 ? 0 : HasStep));
            writer.Varint((ulong)offset);
            if (step != 1)
                writer.Int64(BitConverter.DoubleToInt64Bits(step));
        }

        writer.Varint((ulong)smoothCount);
    }

    public bool IsMoving(ReadOnlySpan<int> values) => values.Slice(smoothCount, smoothCount).ContainsAnyExcept(0);

    /// <summary>
    /// Moves a row from one reading of the table's clock to a later one. Velocities count per second. The result is the
    /// same in one step as in several, so clients agree however many updates they get.
    /// </summary>
    public void Advance(Span<int> values, long fromMs, long toMs)
    {
        var phaseMs = fromMs % 1_000;
        for (var i = 0; i < smoothCount; i++)
        {
            long velocity = values[smoothCount + i];
            values[i] += (int)((velocity * (phaseMs + toMs - fromMs) / 1_000) - (velocity * phaseMs / 1_000));
        }
    }

    /// <summary>Writes a row's FlatBuffer, which takes <see cref="HeadBytes"/> and the length of the tail.</summary>
    public void Build(ReadOnlySpan<int> values, ReadOnlySpan<byte> tail, Span<byte> row)
    {
        template.CopyTo(row);
        tail.CopyTo(row[template.Length..]);
        for (var i = 0; i < lanes.Length; i++)
        {
            var (type, offset, step) = lanes[i];
            var value = values[i] * step;
            // Dead reckoning and rounding can leave a field's range.
            switch (type)
            {
                case LaneType.Int8:
                    row[offset] = (byte)(sbyte)Math.Clamp(value, sbyte.MinValue, sbyte.MaxValue);
                    break;
                case LaneType.UInt8:
                    row[offset] = (byte)Math.Clamp(value, 0, byte.MaxValue);
                    break;
                case LaneType.Int16:
                    BinaryPrimitives.WriteInt16LittleEndian(row[offset..], (short)Math.Clamp(value, -0x8000, 0x7FFF));
                    break;
                case LaneType.UInt16:
                    BinaryPrimitives.WriteUInt16LittleEndian(row[offset..], (ushort)Math.Clamp(value, 0, 0xFFFF));
                    break;
                case LaneType.Int32:
                    BinaryPrimitives.WriteInt32LittleEndian(row[offset..], (int)value);
                    break;
                case LaneType.UInt32:
                    BinaryPrimitives.WriteUInt32LittleEndian(row[offset..], (uint)value);
                    break;
                case LaneType.Float32:
                    BinaryPrimitives.WriteSingleLittleEndian(row[offset..], (float)value);
                    break;
                case LaneType.Float64:
                    BinaryPrimitives.WriteDoubleLittleEndian(row[offset..], value);
                    break;
                case LaneType.Rotation:
                    var rotation = SmallestThree.Unpack(values[(i - SmallestThree.Parts)..], values[i], step);
                    MemoryMarshal.Write(row[offset..], in rotation);
                    break;
            }
        }
    }

    private static int SizeOf(LaneType type) =>
        type switch
        {
            LaneType.None => 0,
            <= LaneType.UInt8 => 1,
            <= LaneType.UInt16 => 2,
            <= LaneType.Float32 => 4,
            LaneType.Rotation => SmallestThree.Parts * sizeof(float),
            _ => 8,
        };
}

/// <summary>What a section of a delta has before its rows.</summary>
[Flags]
internal enum SectionParts
{
    None = 0,
    Layout = 1,
    Clock = 2,
    Cells = 4,

    /// <summary>Which rows the client's own call has written, and the last versions of deleted rows.</summary>
    Timeline = 8,
}

/// <summary>The number with which a section begins.</summary>
internal readonly record struct SectionHead(int Table, SectionParts Parts)
{
    private const int PartBits = 4;

    public static SectionHead Read(ref PartReader reader)
    {
        var head = reader.Count();
        return new(head >> PartBits, (SectionParts)(head & ((1 << PartBits) - 1)));
    }

    public void Write(PartWriter writer) => writer.Varint((ulong)((Table << PartBits) | (int)Parts));
}
