using System.Buffers.Binary;

namespace Egregore.Browser.Interop;

/// <summary>Packs records as <see cref="RecordReader"/> reads them, into one buffer.</summary>
public sealed class RecordWriter(int bytesMax)
{
    private readonly byte[] _packed = new byte[bytesMax];
    private int _length;

    /// <summary>What was added since <see cref="Clear"/>.</summary>
    public Span<byte> Packed => _packed.AsSpan(0, _length);

    /// <returns>False: there is no room for it.</returns>
    public bool TryAdd(int source, byte type, ReadOnlySpan<byte> body)
    {
        var free = _packed.AsSpan(_length);
        if (RecordReader.HeadBytes + body.Length > free.Length)
            return false;
        BinaryPrimitives.WriteUInt16LittleEndian(free, (ushort)source);
        free[2] = type;
        free[3] = 0;
        BinaryPrimitives.WriteInt32LittleEndian(free[4..], body.Length);
        body.CopyTo(free[RecordReader.HeadBytes..]);
        _length += RecordReader.HeadBytes + body.Length;
        return true;
    }

    public void Clear() => _length = 0;
}
