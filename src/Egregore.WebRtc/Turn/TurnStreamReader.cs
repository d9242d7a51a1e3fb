using System.Buffers.Binary;

namespace Egregore.WebRtc.Turn;

/// <summary>Cuts a stream of bytes into TURN messages (RFC 8656 section 12.5, RFC 8489 section 6.2.2).</summary>
internal sealed class TurnStreamReader
{
    private readonly byte[] _buffer = new byte[16_384];
    private int _used;

    /// <summary>The buffer for the next read.</summary>
    public Memory<byte> Free => _buffer.AsMemory(_used);

    public void Advance(int bytes) => _used += bytes;

    /// <summary>Gets the next complete message.</summary>
    /// <returns>Its length with padding; 0 if it is incomplete; -1 if the stream is not TURN.</returns>
    public int Next(out ReadOnlySpan<byte> message)
    {
        message = default;
        if (_used < 4)
            return 0;
        int length = BinaryPrimitives.ReadUInt16BigEndian(_buffer.AsSpan(2));
        int frameBytes;
        if (_buffer[0] < 4)
            frameBytes = 20 + length;
        else if (_buffer[0] is >= 0x40 and < 0x50)
            frameBytes = (4 + length + 3) & ~3;
        else
            return -1;
        if (frameBytes > _buffer.Length)
            return -1;
        if (frameBytes > _used)
            return 0;
        message = _buffer.AsSpan(0, frameBytes);
        return frameBytes;
    }

    /// <summary>Removes the message that <see cref="Next"/> returned.</summary>
    public void Consume(int bytes)
    {
        _buffer.AsSpan(bytes, _used - bytes).CopyTo(_buffer);
        _used -= bytes;
    }
}
