using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Text;
using Egregore.Browser.Format;
using Egregore.Browser.Interop;

namespace Egregore.Browser;

/// <summary>
/// The records of one frame, for the page. The buffer grows with the changed rows, which the cache bounds.
/// </summary>
internal sealed class FrameRecords : RecordWriter
{
    /// <summary>Appends a record, and returns its zeroed body, which is valid until the next call.</summary>
    public Span<byte> Add(RecordType type, int source, int bodyBytes) => AddRaw((byte)type, source, bodyBytes);

    /// <summary>Appends a record whose body is a struct and a text.</summary>
    public void Add<THead>(RecordType type, THead head, string text)
        where THead : unmanaged => MemoryMarshal.Write(AddText(type, text, Unsafe.SizeOf<THead>()), head);

    /// <summary>Appends a record whose body is a struct and bytes.</summary>
    public void Add<THead>(RecordType type, THead head, ReadOnlySpan<byte> bytes)
        where THead : unmanaged
    {
        var body = Add(type, 0, Unsafe.SizeOf<THead>() + bytes.Length);
        MemoryMarshal.Write(body, head);
        bytes.CopyTo(body[Unsafe.SizeOf<THead>()..]);
    }

    /// <summary>Appends a record whose body ends with a text, and returns the body.</summary>
    public Span<byte> AddText(RecordType type, string text, int headBytes = 0)
    {
        if (text.Length == 0)
            return Add(type, 0, headBytes);
        var body = Add(type, 0, headBytes + Encoding.UTF8.GetByteCount(text));
        Encoding.UTF8.GetBytes(text, body[headBytes..]);
        return body;
    }

    /// <summary>Returns a copy of the records, and clears them.</summary>
    public byte[] Take()
    {
        var taken = Packed.ToArray();
        Clear();
        return taken;
    }
}
