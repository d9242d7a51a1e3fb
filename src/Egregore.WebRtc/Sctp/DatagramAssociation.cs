using static System.Buffers.Binary.BinaryPrimitives;

namespace Egregore.WebRtc.Sctp;

/// <summary>
/// The part of SCTP that a server needs for small unreliable messages. It keeps nothing but sequence numbers.
/// </summary>
/// <remarks>
/// It departs from RFC 9260 in two ways, so it is not a substitute for <see cref="SctpAssociation"/>. An
/// acknowledgement waits for outgoing data, for about 0.3 seconds. And it covers every number up to the
/// highest received, so the client never sees a loss, and never holds a message back. DTLS has authenticated each
/// packet, so tags, checksums and cookies are not verified.
/// </remarks>
/// <param name="send">Sends one packet.</param>
internal sealed class DatagramAssociation(RtcDatagramHandler send)
{
    /// <summary>With all headers and an acknowledgement, it fits the 1,280 bytes that every path carries.</summary>
    public const int MessageBytesMax = 1_100;

    // Below the minimum retransmission timeout of browsers, 400 ms. It outlasts a quarter of a second rounded up to
    // ticks of 30 Hz, so that a sender of four messages a second needs no packet for it.
    private const long AckDelayUs = 280_000;

    // Heartbeat replies need their own limit, because the caller never sees them.
    private const long HeartbeatIntervalUs = 1_000_000;

    private const int DataFixedBytes = PacketWriter.DataFixedBytes;

    private uint _peerTag;
    private uint _receivedTsn;
    private uint _sentTsn;
    private long _heartbeatDueUs;
    private bool _isEstablished;
    private bool _hasPeerGaps;

    /// <summary>When an empty <see cref="Send"/> is due, if no message leaves before.</summary>
    public long AckDueUs { get; private set; } = long.MaxValue;

    /// <summary>Passes the unfragmented messages of a packet to a handler.</summary>
    public static void Deliver(ReadOnlySpan<byte> packet, RtcDatagramHandler onMessage)
    {
        for (var chunks = ChunksOf(packet); chunks.Next(); )
        {
            var isUnfragmented =
                chunks.Type == ChunkType.Data && (chunks.Flags & DataFlags.Unfragmented) == DataFlags.Unfragmented;
            if (isUnfragmented && chunks.Value.Length is > DataFixedBytes and <= DataFixedBytes + MessageBytesMax)
                onMessage(chunks.Value[DataFixedBytes..]);
        }
    }

    /// <summary>Updates the sequence numbers from a packet, and sends at most one reply.</summary>
    public void Receive(ReadOnlySpan<byte> packet, long nowUs)
    {
        for (var chunks = ChunksOf(packet); chunks.Next(); )
        {
            var value = chunks.Value;
            switch (chunks.Type)
            {
                case ChunkType.Init when value.Length >= 16:
                    (_peerTag, _receivedTsn) = (ReadUInt32BigEndian(value), ReadUInt32BigEndian(value[12..]) - 1);
                    AnswerInit();
                    return;
                case ChunkType.CookieEcho:
                    _isEstablished = true;
                    Reply(ChunkType.CookieAck, []);
                    return;
                case ChunkType.Heartbeat when value.Length <= MessageBytesMax && nowUs >= _heartbeatDueUs:
                    _heartbeatDueUs = nowUs + HeartbeatIntervalUs;
                    Reply(ChunkType.HeartbeatAck, value);
                    return;
                case ChunkType.Data or ChunkType.ForwardTsn when value.Length >= sizeof(uint):
                    if (Serial.Less(_receivedTsn, ReadUInt32BigEndian(value)))
                        _receivedTsn = ReadUInt32BigEndian(value);
                    AckDueUs = Math.Min(AckDueUs, nowUs + AckDelayUs);
                    break;
                case ChunkType.Sack when value.Length >= 12:
                    _hasPeerGaps = ReadUInt16BigEndian(value[8..]) != 0;
                    break;
            }
        }
    }

    /// <summary>Sends a message, with the acknowledgement if one is pending. An empty one sends only that.</summary>
    public void Send(ReadOnlySpan<byte> message)
    {
        (var owesAck, AckDueUs) = (AckDueUs != long.MaxValue, long.MaxValue);
        if (!_isEstablished || message.Length > MessageBytesMax)
            return;
        var writer = new PacketWriter(stackalloc byte[PacketWriter.PacketBytesMax]);
        if (owesAck)
        {
            var sack = writer.Chunk(ChunkType.Sack, 0, 12);
            WriteUInt32BigEndian(sack, _receivedTsn);
            WriteUInt32BigEndian(sack[4..], SctpReceiver.BufferBytesMax);
            WriteUInt32BigEndian(sack[8..], 0);
        }

        // The client must not wait for messages that were lost (RFC 3758).
        if (_hasPeerGaps)
            WriteUInt32BigEndian(writer.Chunk(ChunkType.ForwardTsn, 0, sizeof(uint)), _sentTsn);
        _hasPeerGaps = false;
        if (!message.IsEmpty)
            writer.Data(DataFlags.Unfragmented | DataFlags.Unordered, ++_sentTsn, SctpStream.Unreliable, 0, message);
        send(writer.Finish(_peerTag));
    }

    private static ChunkReader ChunksOf(ReadOnlySpan<byte> packet) =>
        new(packet[Math.Min(packet.Length, PacketWriter.HeaderBytes)..]);

    private void AnswerInit()
    {
        var writer = new PacketWriter(stackalloc byte[PacketWriter.PacketBytesMax]);
        writer.Init(tag: 1, _sentTsn + 1, cookie: [0, 0, 0, 0]);
        send(writer.Finish(_peerTag));
    }

    private void Reply(byte type, ReadOnlySpan<byte> value)
    {
        var writer = new PacketWriter(stackalloc byte[PacketWriter.PacketBytesMax]);
        value.CopyTo(writer.Chunk(type, 0, value.Length));
        send(writer.Finish(_peerTag));
    }
}
