namespace Egregore.WebRtc.Sctp;

/// <summary>Chunk types (RFC 9260 section 3.2, RFC 3758, RFC 6525).</summary>
internal static class ChunkType
{
    public const byte Data = 0;
    public const byte Init = 1;
    public const byte InitAck = 2;
    public const byte Sack = 3;
    public const byte Heartbeat = 4;
    public const byte HeartbeatAck = 5;
    public const byte Abort = 6;
    public const byte Shutdown = 7;
    public const byte CookieEcho = 10;
    public const byte CookieAck = 11;
    public const byte ReConfig = 130;
    public const byte ForwardTsn = 192;
}

/// <summary>Flags of a DATA chunk (RFC 9260 section 3.3.1, RFC 7053).</summary>
internal static class DataFlags
{
    public const byte End = 1;
    public const byte Begin = 2;
    public const byte Unordered = 4;
    public const byte Immediate = 8;
    public const byte Unfragmented = Begin | End;
}

/// <summary>Parameter types of INIT, INIT ACK and RE-CONFIG (RFC 9260, RFC 3758, RFC 5061, RFC 6525).</summary>
internal static class ParameterType
{
    public const ushort StateCookie = 7;
    public const ushort OutgoingReset = 13;
    public const ushort SupportedExtensions = 0x8008;
    public const ushort ForwardTsnSupported = 0xC000;
}

/// <summary>The streams of the two data channels. A channel's id is the number of its stream.</summary>
internal static class SctpStream
{
    /// <summary>Ordered, and retransmitted until it is acknowledged.</summary>
    public const ushort Reliable = 0;

    /// <summary>Unordered, and never retransmitted.</summary>
    public const ushort Unreliable = 1;
}
