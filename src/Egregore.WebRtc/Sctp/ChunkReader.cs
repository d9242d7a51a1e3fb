using System.Buffers.Binary;

namespace Egregore.WebRtc.Sctp;

/// <summary>
/// Reads the chunks of a packet, or the parameters of a chunk, which have the same layout. Reading ends at a length
/// that does not fit.
/// <code>type 2 (of a chunk: type 1, flags 1), length 2, value, padding to a multiple of 4</code>
/// </summary>
internal ref struct ChunkReader(ReadOnlySpan<byte> bytes)
{
    private ReadOnlySpan<byte> _rest = bytes;

    public byte Type { get; private set; }

    public byte Flags { get; private set; }

    public readonly ushort ParameterType => (ushort)((Type << 8) | Flags);

    public ReadOnlySpan<byte> Value { get; private set; }

    public bool Next()
    {
        var length = _rest.Length < 4 ? 0 : BinaryPrimitives.ReadUInt16BigEndian(_rest[2..]);
        if (length < 4 || length > _rest.Length)
            return false;
        Type = _rest[0];
        Flags = _rest[1];
        Value = _rest[4..length];
        _rest = _rest[Math.Min((length + 3) & ~3, _rest.Length)..];
        return true;
    }
}
