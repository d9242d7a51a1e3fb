using System.Buffers.Binary;

namespace Egregore.WebRtc.Sctp;

/// <summary>
/// Reads the chunks of a packet. A length that does not fit ends the reading with <see cref="IsMalformed"/>.
/// </summary>
internal ref struct ChunkReader(ReadOnlySpan<byte> bytes)
{
    private ReadOnlySpan<byte> _rest = bytes;

    public bool IsMalformed { get; private set; }

    public byte Type { get; private set; }

    public byte Flags { get; private set; }

    public ReadOnlySpan<byte> Value { get; private set; }

    /// <summary>The chunk with its header, without padding.</summary>
    public ReadOnlySpan<byte> Whole { get; private set; }

    public readonly bool AtEnd => _rest.IsEmpty;

    public bool Next()
    {
        if (_rest.IsEmpty)
            return false;
        var length = _rest.Length < 4 ? 0 : BinaryPrimitives.ReadUInt16BigEndian(_rest[2..]);
        if (length < 4 || length > _rest.Length)
        {
            IsMalformed = true;
            return false;
        }
        Type = _rest[0];
        Flags = _rest[1];
        Whole = _rest[..length];
        Value = _rest[4..length];
        _rest = _rest[Math.Min((length + 3) & ~3, _rest.Length)..];
        return true;
    }
}

/// <summary>Reads parameters and error causes: type 2, length 2, value, padding.</summary>
internal ref struct ParameterReader(ReadOnlySpan<byte> bytes)
{
    private ReadOnlySpan<byte> _rest = bytes;

    public bool IsMalformed { get; private set; }

    public ushort Type { get; private set; }

    public ReadOnlySpan<byte> Value { get; private set; }

    public bool Next()
    {
        if (_rest.IsEmpty)
            return false;
        var length = _rest.Length < 4 ? 0 : BinaryPrimitives.ReadUInt16BigEndian(_rest[2..]);
        if (length < 4 || length > _rest.Length)
        {
            IsMalformed = true;
            return false;
        }
        Type = BinaryPrimitives.ReadUInt16BigEndian(_rest);
        Value = _rest[4..length];
        _rest = _rest[Math.Min((length + 3) & ~3, _rest.Length)..];
        return true;
    }
}
