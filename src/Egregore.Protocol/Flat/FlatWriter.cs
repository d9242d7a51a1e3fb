using System.Buffers.Binary;
using System.ComponentModel;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Text;

namespace Egregore.Protocol;

/// <summary>
/// Writes a FlatBuffer front to back into the caller's span. A table comes before its children, and each offset is
/// patched once its target is written. The same values always give the same bytes.
/// </summary>
/// <remarks>
/// Every byte written is defined (padding is zero). Nothing is allocated. A span that is too small causes an
/// <see cref="ArgumentException"/>, and leaves the written bytes invalid.
/// </remarks>
[EditorBrowsable(EditorBrowsableState.Never)]
public ref struct FlatWriter
{
    private const uint SingleNaN = 0xFFC0_0000;
    private const ulong DoubleNaN = 0xFFF8_0000_0000_0000;

    private readonly Span<byte> _buffer;

    /// <summary>Starts a buffer at the span's first byte and leaves room for the root's offset.</summary>
    public FlatWriter(Span<byte> destination)
    {
        _buffer = destination;
        Reserve(4);
    }

    /// <summary>Bytes written so far.</summary>
    public int Length { get; private set; }

    /// <summary>Replaces any NaN, whose sign and payload depend on the processor, with one that does not.</summary>
    public static float Canonical(float value) =>
        float.IsNaN(value) ? BitConverter.UInt32BitsToSingle(SingleNaN) : value;

    /// <inheritdoc cref="Canonical(float)"/>
    public static double Canonical(double value) =>
        double.IsNaN(value) ? BitConverter.UInt64BitsToDouble(DoubleNaN) : value;

    /// <summary>Whether two numbers are written alike: -0 differs from 0, and all NaNs are equal.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static bool IsSame(float left, float right) =>
        BitConverter.SingleToInt32Bits(left) == BitConverter.SingleToInt32Bits(right)
        || (float.IsNaN(left) && float.IsNaN(right));

    /// <inheritdoc cref="IsSame(float, float)"/>
    public static bool IsSame(double left, double right) =>
        BitConverter.DoubleToInt64Bits(left) == BitConverter.DoubleToInt64Bits(right)
        || (double.IsNaN(left) && double.IsNaN(right));

    /// <summary>Appends the start of a table: its vtable, followed by the table itself.</summary>
    /// <param name="slots">The highest present field's id + 1; later slots are not written.</param>
    /// <param name="alignedTo8">Whether a present field needs 8-byte alignment; such fields must then be added
    /// first.</param>
    /// <returns>The table's position.</returns>
    public int BeginTable(int slots, bool alignedTo8)
    {
        var vtableBytes = 4 + (2 * slots);
        var table = (Length + vtableBytes + 3) & ~3;
        if (alignedTo8 && (table & 7) == 0)
        {
            table += 4;
        }
        var vtable = table - vtableBytes;
        Reserve(table + 4 - Length);
        BinaryPrimitives.WriteUInt16LittleEndian(_buffer[vtable..], (ushort)vtableBytes);
        BinaryPrimitives.WriteInt32LittleEndian(_buffer[table..], vtableBytes);
        return table;
    }

    /// <summary>Ends a table's inline part; what it refers to follows.</summary>
    public readonly void EndTable(int table, int slots) =>
        BinaryPrimitives.WriteUInt16LittleEndian(
            _buffer[(table - (2 * slots) - 2)..],
            checked((ushort)(Length - table))
        );

    /// <summary>
    /// Adds a scalar or an enum. Fields of one table are added in order of decreasing alignment, so that they need no
    /// padding.
    /// </summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public void Add<T>(int table, int slots, int id, T value)
        where T : unmanaged
    {
        MemoryMarshal.Write(Slot(table, slots, id, Unsafe.SizeOf<T>()), value);
    }

    /// <summary>Reserves zeroed space for a struct, which the caller fills.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public Span<byte> Slot(int table, int slots, int id, int size)
    {
        var position = Reserve(size);
        BinaryPrimitives.WriteUInt16LittleEndian(_buffer[(table - (2 * (slots - id)))..], (ushort)(position - table));
        return _buffer.Slice(position, size);
    }

    /// <summary>Adds an offset to be patched later, and returns its position.</summary>
    public int AddOffset(int table, int slots, int id)
    {
        var position = Length;
        Slot(table, slots, id, 4);
        return position;
    }

    /// <summary>
    /// Points the offset at <paramref name="at"/> to <paramref name="target"/>, which must come after it.
    /// </summary>
    public readonly void Patch(int at, int target) =>
        BinaryPrimitives.WriteUInt32LittleEndian(_buffer[at..], (uint)(target - at));

    /// <summary>
    /// Appends a vector, and patches the offset at <paramref name="at"/>. Returns zeroed space for the elements.
    /// </summary>
    public Span<byte> Vector(int at, int count, int size, int alignment)
    {
        Align(alignment);
        var position = Reserve(4);
        BinaryPrimitives.WriteUInt32LittleEndian(_buffer[position..], (uint)count);
        Patch(at, position);
        var bytes = checked(count * size);
        return _buffer.Slice(Reserve(bytes), bytes);
    }

    /// <summary>
    /// Writes a vector of integers or enums; floats and structs are written one by one into <see cref="Vector"/>.
    /// </summary>
    public void Values<T>(int at, ReadOnlySpan<T> values)
        where T : unmanaged
    {
        MemoryMarshal.AsBytes(values).CopyTo(Vector(at, values.Length, Unsafe.SizeOf<T>(), Unsafe.SizeOf<T>()));
    }

    /// <summary>Writes a vector of bytes.</summary>
    public void Bytes(int at, ReadOnlySpan<byte> values) => values.CopyTo(Vector(at, values.Length, 1, 1));

    /// <summary>Writes a string as null-terminated UTF-8; a lone surrogate becomes U+FFFD.</summary>
    public void String(int at, string value)
    {
        Encoding.UTF8.GetBytes(value, Vector(at, Encoding.UTF8.GetByteCount(value), 1, 1));
        Reserve(1);
    }

    /// <summary>Writes a vector of offsets, each to be patched, and returns the first one's position.</summary>
    public int OffsetVector(int at, int count)
    {
        Vector(at, count, 4, 4);
        return Length - (4 * count);
    }

    /// <summary>Writes a vector of strings.</summary>
    public void Strings(int at, ReadOnlySpan<string> values)
    {
        var element = OffsetVector(at, values.Length);
        foreach (var value in values)
        {
            String(element, value);
            element += 4;
        }
    }

    /// <summary>
    /// Aligns to 4, and so that the byte after a 4-byte length is at a multiple of <paramref name="alignment"/>.
    /// </summary>
    private void Align(int alignment)
    {
        var position = (Length + 3) & ~3;
        if (alignment > 4 && ((position + 4) & (alignment - 1)) != 0)
        {
            position += 4;
        }
        Reserve(position - Length);
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private int Reserve(int bytes)
    {
        var position = Length;
        if (bytes > _buffer.Length - position)
        {
            ThrowTooSmall();
        }
        _buffer.Slice(position, bytes).Clear();
        Length = position + bytes;
        return position;
    }

    private static void ThrowTooSmall() =>
        throw new ArgumentException(
            "The destination is too small for the buffer; SizeMax says how much it may need.",
            "destination"
        );
}
