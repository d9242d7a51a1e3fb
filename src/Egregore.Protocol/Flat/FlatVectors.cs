using System.Buffers.Binary;
using System.Collections.Immutable;
using System.ComponentModel;
using System.Runtime.CompilerServices;
using System.Text;

namespace Egregore.Protocol;

/// <summary>A vector of scalars, enums or structs, in place.</summary>
/// <typeparam name="T">A blittable type with FlatBuffers' layout.</typeparam>
[EditorBrowsable(EditorBrowsableState.Never)]
public readonly ref struct FlatVector<T>
    where T : unmanaged
{
    /// <summary>Wraps the elements' bytes.</summary>
    public FlatVector(ReadOnlySpan<byte> bytes) => Bytes = bytes;

    /// <summary>The elements' bytes.</summary>
    public ReadOnlySpan<byte> Bytes { get; }

    /// <summary>The number of elements.</summary>
    public int Count => Bytes.Length / Unsafe.SizeOf<T>();

    /// <summary>One element.</summary>
    public T this[int index] => FlatReader.Read<T>(Bytes.Slice(index * Unsafe.SizeOf<T>(), Unsafe.SizeOf<T>()));

    /// <summary>Copies the elements to an array.</summary>
    public ImmutableArray<T> ToImmutableArray()
    {
        if (Bytes.IsEmpty)
        {
            return [];
        }
        var builder = ImmutableArray.CreateBuilder<T>(Count);
        for (var i = 0; i < Count; i++)
        {
            builder.Add(this[i]);
        }
        return builder.MoveToImmutable();
    }
}

/// <summary>A vector of bools, in place: any byte but 0 is true.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public readonly ref struct FlatBoolVector
{
    /// <summary>Wraps the elements' bytes.</summary>
    public FlatBoolVector(ReadOnlySpan<byte> bytes) => Bytes = bytes;

    /// <summary>The elements' bytes.</summary>
    public ReadOnlySpan<byte> Bytes { get; }

    /// <summary>The number of elements.</summary>
    public int Count => Bytes.Length;

    /// <summary>One element.</summary>
    public bool this[int index] => Bytes[index] != 0;

    /// <summary>Copies the elements to an array.</summary>
    public ImmutableArray<bool> ToImmutableArray()
    {
        var builder = ImmutableArray.CreateBuilder<bool>(Count);
        foreach (var value in Bytes)
        {
            builder.Add(value != 0);
        }
        return builder.MoveToImmutable();
    }
}

/// <summary>A vector of offsets to tables or strings, in place.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public readonly ref struct FlatOffsetVector
{
    private readonly ReadOnlySpan<byte> _buffer;
    private readonly int _first;

    /// <summary>Wraps a vector in a verified buffer.</summary>
    public FlatOffsetVector(ReadOnlySpan<byte> buffer, int first, int count)
    {
        _buffer = buffer;
        _first = first;
        Count = count;
    }

    /// <summary>The number of elements.</summary>
    public int Count { get; }

    /// <summary>The table that the element at <paramref name="index"/> points to.</summary>
    public FlatTableReader Table(int index) => new(_buffer, Target(index));

    /// <summary>The string's UTF-8 bytes that the element at <paramref name="index"/> points to.</summary>
    public ReadOnlySpan<byte> Utf8(int index)
    {
        var target = Target(index);
        return _buffer.Slice(target + 4, (int)BinaryPrimitives.ReadUInt32LittleEndian(_buffer[target..]));
    }

    private int Target(int index)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThanOrEqual((uint)index, (uint)Count, nameof(index));
        var position = _first + (4 * index);
        return position + (int)BinaryPrimitives.ReadUInt32LittleEndian(_buffer[position..]);
    }
}

/// <summary>A vector of strings, in place.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public readonly ref struct FlatStringVector
{
    private readonly FlatOffsetVector _offsets;

    /// <summary>Wraps the strings' offsets.</summary>
    public FlatStringVector(FlatOffsetVector offsets) => _offsets = offsets;

    /// <summary>The number of strings.</summary>
    public int Count => _offsets.Count;

    /// <summary>One string as UTF-8, in place.</summary>
    public ReadOnlySpan<byte> this[int index] => _offsets.Utf8(index);

    /// <summary>One string as UTF-16.</summary>
    public string GetString(int index) => Encoding.UTF8.GetString(this[index]);

    /// <summary>Copies the elements to an array.</summary>
    public ImmutableArray<string> ToImmutableArray()
    {
        var builder = ImmutableArray.CreateBuilder<string>(Count);
        for (var i = 0; i < Count; i++)
        {
            builder.Add(GetString(i));
        }
        return builder.MoveToImmutable();
    }
}
