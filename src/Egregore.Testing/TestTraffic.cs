namespace Egregore.Testing;

/// <summary>The bytes of one player's IP packets since it joined, with all headers and retransmissions.</summary>
/// <remarks>
/// Each write travels in packets of its own. Handshakes, and packets that only acknowledge others, are not counted.
/// </remarks>
public sealed class TestTraffic
{
    // IPv4 20, and TCP 32 with timestamps.
    private const int TcpHeaderBytes = 52;
    private const int TcpPayloadBytesMax = 1_448;

    // TLS 1.3: header 5, content type 1, tag 16.
    private const int TlsRecordBytes = 22;
    private const int TlsPayloadBytesMax = 16_384;

    // IPv4 20, UDP 8, DTLS 1.2 with AES-GCM 37, SCTP 12, and its DATA chunk 16.
    private const int DataChannelHeaderBytes = 93;
    private const int DataChannelPayloadBytesMax = 1_160;

    internal TestTraffic() { }

    /// <summary>The bytes that the server has sent to the player.</summary>
    public long FromServerBytes { get; internal set; }

    /// <summary>The bytes that the player has sent to the server.</summary>
    public long ToServerBytes { get; internal set; }

    /// <summary>The bytes that the player has sent over its direct links.</summary>
    public long ToPeersBytes { get; internal set; }

    /// <summary>The IP bytes of one write of WebSocket frames.</summary>
    internal static int OverTls(int frameBytes)
    {
        var bytes = frameBytes + (TlsRecordBytes * Pieces(frameBytes, TlsPayloadBytesMax));
        return bytes + (TcpHeaderBytes * Pieces(bytes, TcpPayloadBytesMax));
    }

    /// <summary>The IP bytes of one message on a data channel. SCTP pads it to a multiple of four.</summary>
    internal static int OverDataChannel(int messageBytes) =>
        (4 * Pieces(messageBytes, 4)) + (DataChannelHeaderBytes * Pieces(messageBytes, DataChannelPayloadBytesMax));

    private static int Pieces(int bytes, int bytesMax) => (bytes + bytesMax - 1) / bytesMax;
}
