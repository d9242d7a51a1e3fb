using System.Buffers.Binary;
using System.Text;

namespace Egregore.World;

/// <summary>Writes a snapshot part: little-endian integers, length-prefixed strings and raw bytes.</summary>
internal sealed class PartWriter
{
    private const int CapacityMin = 4 * 1024;

    // A world has many writers, and most games use few of them.
    private byte[] _bytes = [];

    public int Length { get; private set; }

    public Memory<byte> Written => _bytes.AsMemory(0, Length);

    public void Clear() => Length = 0;

    public void Byte(int value) => Append(1)[0] = checked((byte)value);

    public void UInt16(int value) => BinaryPrimitives.WriteUInt16LittleEndian(Append(2), checked((ushort)value));

    public void UInt32(uint value) => BinaryPrimitives.WriteUInt32LittleEndian(Append(4), value);

    public void UInt64(ulong value) => BinaryPrimitives.WriteUInt64LittleEndian(Append(8), value);

    public void Int64(long value) => BinaryPrimitives.WriteInt64LittleEndian(Append(8), value);

    /// <summary>Writes seven bits in each byte, the lowest first. The high bit says that more bytes follow.</summary>
    public void Varint(ulong value)
    {
        GetSpan(10);
        for (; value >= 0x80; value >>= 7)
            _bytes[Length++] = (byte)(value | 0x80);
        _bytes[Length++] = (byte)value;
    }

    /// <summary>Writes a varint with the sign in its lowest bit, so that small negative numbers are short.</summary>
    public void Signed(int value) => Varint((uint)((value << 1) ^ (value >> 31)));

    public void Text(string value)
    {
        UInt16(Encoding.UTF8.GetByteCount(value));
        Encoding.UTF8.GetBytes(value, Append(Encoding.UTF8.GetByteCount(value)));
    }

    public void Raw(ReadOnlySpan<byte> bytes) => bytes.CopyTo(Append(bytes.Length));

    /// <summary>Returns a span of this size to write to. Then call <see cref="Advance"/> with the bytes used.</summary>
    public Span<byte> GetSpan(int size)
    {
        if (Length + size > _bytes.Length)
            Array.Resize(ref _bytes, Math.Max(CapacityMin, Math.Max(_bytes.Length * 2, Length + size)));
        return _bytes.AsSpan(Length, size);
    }

    public void Advance(int size) => Length += size;

    private Span<byte> Append(int size)
    {
        var room = GetSpan(size);
        Length += size;
        return room;
    }
}

/// <summary>
/// Reads a snapshot part. After a read past its end, <see cref="Failed"/> is set and values are empty.
/// </summary>
internal ref struct PartReader(ReadOnlySpan<byte> bytes)
{
    private ReadOnlySpan<byte> _rest = bytes;

    public bool Failed { get; private set; }

    public readonly bool IsEnd => _rest.IsEmpty;

    /// <summary>The number of unread bytes.</summary>
    public readonly int Left => _rest.Length;

    public byte Byte() => Raw(1) is [var value] ? value : (byte)0;

    public ushort UInt16()
    {
        var bytes = Raw(2);
        return bytes.IsEmpty ? (ushort)0 : BinaryPrimitives.ReadUInt16LittleEndian(bytes);
    }

    public uint UInt32()
    {
        var bytes = Raw(4);
        return bytes.IsEmpty ? 0 : BinaryPrimitives.ReadUInt32LittleEndian(bytes);
    }

    public ulong UInt64()
    {
        var bytes = Raw(8);
        return bytes.IsEmpty ? 0 : BinaryPrimitives.ReadUInt64LittleEndian(bytes);
    }

    public long Int64() => (long)UInt64();

    public ulong Varint()
    {
        var value = 0UL;
        for (var i = 0; i < _rest.Length && i < 10; i++)
        {
            value |= (ulong)(_rest[i] & 0x7F) << (7 * i);
            if (_rest[i] >= 0x80)
                continue;
            _rest = _rest[(i + 1)..];
            return value;
        }

        Raw(uint.MaxValue);
        return 0;
    }

    /// <summary>Reads a varint as a number that is never negative.</summary>
    public int Count() => (int)Math.Min(Varint(), int.MaxValue);

    public int Signed()
    {
        var bits = (uint)Varint();
        return (int)(bits >> 1) ^ -(int)(bits & 1);
    }

    public string Text() => Encoding.UTF8.GetString(Raw(UInt16()));

    public ReadOnlySpan<byte> Raw(uint length)
    {
        if (length > (uint)_rest.Length)
        {
            Failed = true;
            _rest = default;
            return default;
        }
        var bytes = _rest[..(int)length];
        _rest = _rest[(int)length..];
        return bytes;
    }
}
