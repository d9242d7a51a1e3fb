using static System.Buffers.Binary.BinaryPrimitives;

namespace Egregore.WebRtc.Sctp;

/// <summary>
/// Writes one packet.
/// <code>
/// source port 2, destination port 2, verification tag 4, checksum 4 (CRC32c, little-endian)
/// chunks: type 1, flags 1, length 2 (with this header, without padding), value, zeros to a multiple of 4
/// </code>
/// </summary>
internal ref struct PacketWriter(Span<byte> buffer)
{
    /// <summary>With the headers of DTLS, UDP and IPv6, it fits the 1,280 bytes that every path carries.</summary>
    public const int PacketBytesMax = 1_188;

    public const int HeaderBytes = 12;
    public const int ChunkHeaderBytes = 4;

    /// <summary>The fields of a DATA chunk before its payload.</summary>
    public const int DataFixedBytes = 12;

    /// <summary>The largest payload of a DATA chunk.</summary>
    public const int PayloadBytesMax = PacketBytesMax - HeaderBytes - ChunkHeaderBytes - DataFixedBytes;

    /// <summary>The port of both ends, as in every browser.</summary>
    public const ushort Port = 5_000;

    /// <summary>The protocol identifier of a binary message (RFC 8831 section 8).</summary>
    public const uint BinaryMessage = 53;

    private const ushort Streams = 16;

    private readonly Span<byte> _buffer = buffer;

    public int Length { get; private set; } = HeaderBytes;

    /// <summary>The longest value that one more chunk can have; negative if no chunk fits.</summary>
    public readonly int FreeBytes => ((_buffer.Length - Length) & ~3) - ChunkHeaderBytes;

    public readonly bool IsEmpty => Length == HeaderBytes;

    /// <summary>Adds a chunk, and returns its value for the caller to fill.</summary>
    public Span<byte> Chunk(byte type, byte flags, int valueLength)
    {
        var chunk = _buffer.Slice(Length, ChunkHeaderBytes + ((valueLength + 3) & ~3));
        chunk[0] = type;
        chunk[1] = flags;
        WriteUInt16BigEndian(chunk[2..], (ushort)(ChunkHeaderBytes + valueLength));
        chunk[(ChunkHeaderBytes + valueLength)..].Clear();
        Length += chunk.Length;
        return chunk.Slice(ChunkHeaderBytes, valueLength);
    }

    /// <summary>Adds a DATA chunk: <c>TSN 4, stream 2, sequence 2, protocol identifier 4, payload</c>.</summary>
    public void Data(byte flags, uint tsn, ushort stream, ushort sequence, scoped ReadOnlySpan<byte> payload)
    {
        var value = Chunk(ChunkType.Data, flags, DataFixedBytes + payload.Length);
        WriteUInt32BigEndian(value, tsn);
        WriteUInt16BigEndian(value[4..], stream);
        WriteUInt16BigEndian(value[6..], sequence);
        WriteUInt32BigEndian(value[8..], BinaryMessage);
        payload.CopyTo(value[DataFixedBytes..]);
    }

    /// <summary>
    /// Adds an INIT, or an INIT ACK if there is a cookie, whose length must be a multiple of 4.
    /// <code>tag 4, window 4, outbound streams 2, inbound streams 2, initial TSN 4, parameters</code>
    /// </summary>
    public void Init(uint tag, uint initialTsn, scoped ReadOnlySpan<byte> cookie)
    {
        var value = cookie.IsEmpty ? Chunk(ChunkType.Init, 0, 28) : Chunk(ChunkType.InitAck, 0, 32 + cookie.Length);
        WriteUInt32BigEndian(value, tag);
        WriteUInt32BigEndian(value[4..], SctpReceiver.BufferBytesMax);
        WriteUInt32BigEndian(value[8..], ((uint)Streams << 16) | Streams);
        WriteUInt32BigEndian(value[12..], initialTsn);
        // FORWARD-TSN is announced in both ways, because pion reads only the first.
        WriteUInt32BigEndian(value[16..], ((uint)ParameterType.SupportedExtensions << 16) | 5);
        WriteUInt32BigEndian(value[20..], (uint)ChunkType.ForwardTsn << 24);
        WriteUInt32BigEndian(value[24..], ((uint)ParameterType.ForwardTsnSupported << 16) | 4);
        if (cookie.IsEmpty)
            return;
        WriteUInt32BigEndian(value[28..], ((uint)ParameterType.StateCookie << 16) | (uint)(4 + cookie.Length));
        cookie.CopyTo(value[32..]);
    }

    public readonly ReadOnlySpan<byte> Finish(uint tag)
    {
        var packet = _buffer[..Length];
        WriteUInt16BigEndian(packet, Port);
        WriteUInt16BigEndian(packet[2..], Port);
        WriteUInt32BigEndian(packet[4..], tag);
        packet[8..HeaderBytes].Clear();
        WriteUInt32LittleEndian(packet[8..], Crc32c.Compute(packet));
        return packet;
    }
}
