using System.Text;

namespace Egregore.Sandbox.Wasm;

/// <summary>
/// Reads values of the binary format (specification, section 5.2) from a part of a validated module. Positions are
/// offsets in the whole module.
/// </summary>
internal ref struct ByteReader(ReadOnlySpan<byte> module, int start, int end)
{
    private readonly ReadOnlySpan<byte> _bytes = module[..end];

    /// <summary>The offset of the next byte.</summary>
    public int Position = start;

    public readonly int End => _bytes.Length;

    public readonly int Left => _bytes.Length - Position;

    public readonly bool AtEnd => Position >= _bytes.Length;

    public static bool IsType(byte code) => code is >= 0x7B and <= 0x7F or 0x70 or 0x6F;

    /// <summary>
    /// Refuses an encoding that is not WebAssembly 2.0. If a newer Wasmtime accepted one, the meter would misread the
    /// bytes after it, and could leave a loop unmetered.
    /// </summary>
    public readonly void Require(bool isSupported, string feature)
    {
        if (!isSupported)
            throw new KernelRefusedException($"the module has an unsupported {feature} before byte {Position}");
    }

    public byte Byte() => _bytes[Position++];

    /// <summary>An unsigned LEB128 integer.</summary>
    public uint U32()
    {
        uint value = 0;
        for (var shift = 0; ; shift += 7)
        {
            var next = Byte();
            value |= (uint)(next & 0x7F) << shift;
            if (next < 0x80)
                return value;
        }
    }

    /// <summary>Skips LEB128 integers of any width and sign.</summary>
    public void SkipIntegers(int count)
    {
        while (count > 0)
            count -= Byte() < 0x80 ? 1 : 0;
    }

    /// <summary>A length, then that many bytes.</summary>
    public Slice Sized()
    {
        var length = (int)U32();
        Position += length;
        return new Slice(Position - length, Position);
    }

    public string Name()
    {
        var name = Sized();
        return Encoding.UTF8.GetString(_bytes[name.Start..name.End]);
    }

    public WasmType Type()
    {
        var code = Byte();
        Require(IsType(code), "value type");
        return (WasmType)code;
    }
}
