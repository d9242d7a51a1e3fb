namespace Egregore.WebRtc.Sctp;

/// <summary>Compares transmission sequence numbers (TSNs), which wrap around (RFC 1982).</summary>
internal static class Serial
{
    public static bool Less(uint a, uint b) => (int)(a - b) < 0;

    public static bool LessOrEqual(uint a, uint b) => (int)(a - b) <= 0;
}
