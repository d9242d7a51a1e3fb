using System.Buffers;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

namespace Egregore.Kernels;

/// <summary>Writes a kernel's input. Numbers only have to fit; <see cref="LayoutReader"/> has the bounds.</summary>
internal sealed class LayoutWriter
{
    private readonly ArrayBufferWriter<byte> _bytes = new();

    public LayoutWriter Write<T>(params ReadOnlySpan<T> values)
        where T : unmanaged
    {
        _bytes.Write(MemoryMarshal.AsBytes(values));
        return this;
    }

    public LayoutWriter U8(params ReadOnlySpan<int> values)
    {
        foreach (var value in values)
            Write((byte)LayoutReader.InRange("value of an 8-bit field", value, 0, byte.MaxValue));
        return this;
    }

    public LayoutWriter U16(params ReadOnlySpan<int> values)
    {
        foreach (var value in values)
            Write((ushort)LayoutReader.InRange("value of a 16-bit field", value, 0, ushort.MaxValue));
        return this;
    }

    public LayoutWriter Zeros(int count) => Write<byte>(new byte[count]);

    /// <summary>Writes a table with an entry for each of 256 kinds of blocks. Missing entries are zero.</summary>
    public LayoutWriter KindTable<T>(ReadOnlySpan<T> entries)
        where T : unmanaged =>
        Write(entries)
            .Zeros((256 - LayoutReader.InRange("number of kinds", entries.Length, 0, 256)) * Unsafe.SizeOf<T>());

    /// <summary>Returns the bytes after <paramref name="read"/> has parsed them, and so checked their bounds.</summary>
    public byte[] ToArray<T>(Func<byte[], T> read)
        where T : allows ref struct
    {
        var bytes = ToArray();
        read(bytes);
        return bytes;
    }

    public byte[] ToArray() => _bytes.WrittenSpan.ToArray();
}
