using System.Runtime.InteropServices;
using System.Text;

namespace Egregore.Sandbox.Wasm;

/// <summary>Writes values of the binary format (specification, section 5.2), each in its shortest encoding.</summary>
internal sealed class ByteWriter
{
    private readonly List<byte> _bytes = [];

    public ReadOnlySpan<byte> Written => CollectionsMarshal.AsSpan(_bytes);

    public void Clear() => _bytes.Clear();

    public void Byte(byte value) => _bytes.Add(value);

    public void Bytes(ReadOnlySpan<byte> values) => _bytes.AddRange(values);

    public void U32(uint value)
    {
        for (; value > 0x7F; value >>= 7)
            Byte((byte)(value | 0x80));
        Byte((byte)value);
    }

    public void S64(long value)
    {
        for (; value is < -0x40 or > 0x3F; value >>= 7)
            Byte((byte)(value | 0x80));
        Byte((byte)(value & 0x7F));
    }

    public void Name(string value) => Sized(Encoding.UTF8.GetBytes(value));

    public void Section(SectionId id, ReadOnlySpan<byte> contents)
    {
        Byte((byte)id);
        Sized(contents);
    }

    /// <summary>A length, then the bytes.</summary>
    public void Sized(ReadOnlySpan<byte> values)
    {
        U32((uint)values.Length);
        Bytes(values);
    }
}
