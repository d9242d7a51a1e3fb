using System.Buffers.Binary;

namespace Egregore.WebRtc.Stun;

/// <summary>RFC 8489 section 5.</summary>
internal enum StunClass
{
    Request = 0,
    Indication = 1,
    Success = 2,
    Error = 3,
}

/// <summary>RFC 8489 section 18.2, RFC 8656 section 17.</summary>
internal enum StunMethod
{
    Binding = 1,
    Allocate = 3,
    Refresh = 4,
    Data = 7,
    ChannelBind = 9,
}

/// <summary>RFC 8489 section 18.3, RFC 8656 section 18, RFC 8445 section 16.1. Others are ignored.</summary>
internal enum StunAttribute : ushort
{
    Username = 0x0006,
    MessageIntegrity = 0x0008,
    ErrorCode = 0x0009,
    ChannelNumber = 0x000C,
    Lifetime = 0x000D,
    XorPeerAddress = 0x0012,
    Data = 0x0013,
    Realm = 0x0014,
    Nonce = 0x0015,
    XorRelayedAddress = 0x0016,
    RequestedTransport = 0x0019,
    XorMappedAddress = 0x0020,
    Priority = 0x0024,
    UseCandidate = 0x0025,
    AlternateServer = 0x8023,
    Fingerprint = 0x8028,
    IceControlled = 0x8029,
    IceControlling = 0x802A,
}

/// <summary>The 96 bits that tie a response to its request. They must be unpredictable, to prevent forgery.</summary>
internal readonly record struct TransactionId(ulong High, uint Low)
{
    public const int SizeBytes = 12;

    public static TransactionId Read(ReadOnlySpan<byte> bytes) =>
        new(BinaryPrimitives.ReadUInt64BigEndian(bytes), BinaryPrimitives.ReadUInt32BigEndian(bytes[8..]));

    public void Write(Span<byte> to)
    {
        BinaryPrimitives.WriteUInt64BigEndian(to, High);
        BinaryPrimitives.WriteUInt32BigEndian(to[8..], Low);
    }
}

/// <summary>When a request over UDP is repeated (RFC 8489 section 6.2.1). It is abandoned after 39.5 s.</summary>
internal static class StunRetransmission
{
    public const int AttemptsMax = 7;

    private const long FirstTimeoutUs = 500_000;

    /// <summary>How long to wait after an attempt, counted from 1.</summary>
    public static long TimeoutUs(int attempt) =>
        attempt < AttemptsMax ? FirstTimeoutUs << (attempt - 1) : 16 * FirstTimeoutUs;
}
