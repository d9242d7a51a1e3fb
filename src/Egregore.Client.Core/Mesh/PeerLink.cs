using Egregore.Protocol;

namespace Egregore.Client.Core.Mesh;

/// <summary>An open link to a peer: a direct one, a relay through the server, or both.</summary>
public sealed class PeerLink
{
    /// <summary>So many invalid envelopes close the link. One is forgiven each second.</summary>
    private const int InvalidMax = 20;

    // What the peer may send.
    internal TokenBucket Messages = PerSecond(1_000);
    internal TokenBucket Bytes = PerSecond(512 * 1024);
    internal TokenBucket Routed = PerSecond(20);
    internal TokenBucket Introductions = PerSecond(32);

    // What the peer can make this node send on its behalf. The burst holds a few of the largest messages.
    internal TokenBucket RoutedBytes = new(8 * 1024, 4 * LinkTable.EnvelopeBytesMax, 0);
    internal TokenBucket ForwardedJoins = new(1, 64, 0);

    // What other peers can make this node forward. It stays below the peer's limit, so inputs still pass.
    internal TokenBucket ForwardedBytes = PerSecond(256 * 1024);

    private int _invalid;
    private long _invalidAtMs;

    internal PeerLink(Member member, long nowMs) => (Member, OpenedMs, LastReceivedMs) = (member, nowMs, nowMs);

    /// <summary>The peer at the other end.</summary>
    public PeerId Peer => Member.Id;

    /// <summary>The route that messages take.</summary>
    public LinkKind Kind => IsDirect ? LinkKind.Direct : LinkKind.Relay;

    /// <summary>The round trip of heartbeats, in milliseconds; -1 before the first answer.</summary>
    public int RttMs { get; internal set; } = -1;

    /// <summary>The round trip to the server that the peer claims, in milliseconds; 0 while unknown.</summary>
    public int PeerServerRttMs { get; internal set; }

    internal Member Member { get; }

    internal long OpenedMs { get; }

    internal long LastReceivedMs { get; set; }

    internal bool IsDirect { get; set; }

    internal bool HasRelay { get; set; }

    /// <summary>Whether a message has arrived, which shows that the other end is open too.</summary>
    internal bool IsConfirmed { get; set; }

    internal bool IsDialledAsLong { get; set; }

    internal bool IsLongForPeer { get; set; }

    /// <summary>Whether one end has dialled it as a long link. Nearer peers do not replace it.</summary>
    internal bool IsLong => IsDialledAsLong || IsLongForPeer;

    /// <summary>The heartbeat that waits for its answer; its id is 0 if none does.</summary>
    internal (uint Id, long SentMs) Heartbeat { get; set; }

    internal long HeartbeatDueMs { get; set; }

    /// <summary>The other links whose peers this peer has yet to be introduced to, oldest first.</summary>
    internal List<PeerLink> PendingIntroductions { get; } = [];

    /// <summary>When its peer is introduced to the other neighbours again, even if it has not moved.</summary>
    internal long AnnouncementDueMs { get; set; }

    internal MeshPosition AnnouncedPosition { get; set; }

    internal long TrafficBytes { get; set; }

    /// <summary>Returns the bytes sent and received since the last call.</summary>
    public long TakeTrafficBytes()
    {
        (var bytes, TrafficBytes) = (TrafficBytes, 0);
        return bytes;
    }

    /// <summary>Counts an invalid envelope. Returns true if there have been too many lately.</summary>
    internal bool Penalize(long nowMs)
    {
        _invalid = (int)Math.Max(0, _invalid - ((nowMs - _invalidAtMs) / 1_000)) + 1;
        _invalidAtMs = nowMs;
        return _invalid >= InvalidMax;
    }

    // Bursts of two seconds pass.
    private static TokenBucket PerSecond(int rate) => new(rate, 2 * rate, 0);
}
