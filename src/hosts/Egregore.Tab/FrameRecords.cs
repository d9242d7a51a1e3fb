using System.Buffers.Binary;
using System.Text;
using Egregore.Browser.Interop;

namespace Egregore.Tab;

/// <summary>
/// What a frame tells the page: records as <see cref="RecordReader"/> reads them; web/src/client/frame.ts describes
/// them. It grows with the rows that changed, which the cache bounds.
/// </summary>
internal sealed class FrameRecords
{
    private byte[] _bytes = new byte[16 * 1024];
    private int _length;

    /// <summary>Appends a record; gives its body, zeros, to be filled at once.</summary>
    public Span<byte> Add(RecordType type, int source, int bodyBytes)
    {
        var length = RecordReader.HeadBytes + bodyBytes;
        if (_bytes.Length - _length < length)
            Array.Resize(ref _bytes, Math.Max(_bytes.Length * 2, _length + length));
        var record = _bytes.AsSpan(_length, length);
        record.Clear();
        BinaryPrimitives.WriteUInt16LittleEndian(record, (ushort)source);
        record[2] = (byte)type;
        BinaryPrimitives.WriteInt32LittleEndian(record[4..], bodyBytes);
        _length += length;
        return record[RecordReader.HeadBytes..];
    }

    /// <summary>Appends a record whose body ends with a text; gives the part before it.</summary>
    public Span<byte> Add(RecordType type, int headBytes, string text)
    {
        var body = Add(type, 0, headBytes + Encoding.UTF8.GetByteCount(text));
        Encoding.UTF8.GetBytes(text, body[headBytes..]);
        return body[..headBytes];
    }

    /// <summary>Everything since the last call.</summary>
    public byte[] Take()
    {
        var taken = _bytes.AsSpan(0, _length).ToArray();
        _length = 0;
        return taken;
    }
}

/// <summary>As in web/src/client/frame.ts.</summary>
internal enum RecordType : byte
{
    Row = 0,
    RowGone = 1,
    Result = 2,
    Status = 3,
    Person = 4,
    Players = 5,
    Said = 6,
    Refused = 7,
    PhotoTile = 8,
    PhotoState = 9,
    Part = 10,
    Broadcast = 11,
    Shared = 12,
    PredictionFailed = 13,
}
