using System.Buffers.Binary;

namespace Egregore.Browser.Interop;

/// <summary>Packs records as <see cref="RecordReader"/> reads them.</summary>
internal class RecordWriter
{
    private byte[] _bytes = new byte[16 * 1024];
    private int _length;

    /// <summary>The records since the last <see cref="Clear"/>.</summary>
    public Span<byte> Packed => _bytes.AsSpan(0, _length);

    /// <summary>Appends a record of any type, and returns its zeroed body.</summary>
    public Span<byte> AddRaw(byte type, int source, int bodyBytes)
    {
        var length = RecordReader.HeadBytes + bodyBytes;
        if (_bytes.Length - _length < length)
            Array.Resize(ref _bytes, Math.Max(_bytes.Length * 2, _length + length));
        var record = _bytes.AsSpan(_length, length);
        record.Clear();
        BinaryPrimitives.WriteUInt16LittleEndian(record, (ushort)source);
        record[2] = type;
        BinaryPrimitives.WriteInt32LittleEndian(record[4..], bodyBytes);
        _length += length;
        return record[RecordReader.HeadBytes..];
    }

    public void Clear() => _length = 0;
}
