using Egregore.Protocol;

namespace Egregore.Client.Core;

/// <summary>Rate limits for the traffic with the server that other peers can cause.</summary>
/// <remarks>
/// The server limits each sender, but not what several send to one receiver together. It would disconnect a client
/// that reads too slowly, or that answers its peers too often.
/// </remarks>
internal sealed class RelayGuard(int motionRateHz)
{
    /// <summary>Three quarters of what the server accepts from one session.</summary>
    private const int SentBytesPerSecond = 48 * 1024;

    /// <summary>Beyond this many peers, the one that has been silent longest is forgotten.</summary>
    private const int PeersMax = 256;

    // The server accepts 200 messages a second, and the player's own inputs, calls and reports must still fit. So a
    // message counts as at least this long, which allows 120 a second at 20 Hz, and 80 at 60 Hz.
    private readonly int _sentBytesMin = SentBytesPerSecond / (140 - Math.Max(20, motionRateHz));

    private readonly Dictionary<PeerId, PeerRates> _peers = [];
    private TokenBucket _messages = PerSecond(600);
    private TokenBucket _bytes = PerSecond(192 * 1024);
    private TokenBucket _sent = PerSecond(SentBytesPerSecond);
    private TokenBucket _reports = new(3, 24, 0);

    /// <summary>Whether the server may be asked to relay one more message.</summary>
    public bool MaySend(PeerId to, int bytes, long nowMs) =>
        Find(to, nowMs).Sent.TryTake(1 + (bytes / 1024), nowMs) && _sent.TryTake(Math.Max(bytes, _sentBytesMin), nowMs);

    /// <summary>Whether a vote or evidence may be sent: 3 a second, where each KiB counts as one more.</summary>
    public bool MayReport(int bytes, long nowMs) => _reports.TryTake(1 + (bytes / 1024), nowMs);

    /// <summary>Whether a relayed message is within the limits of its sender, and of all senders.</summary>
    public bool Admits(PeerId from, int bytes, long nowMs)
    {
        var peer = Find(from, nowMs);
        return peer.Messages.TryTake(1, nowMs)
            && peer.Bytes.TryTake(bytes, nowMs)
            && _messages.TryTake(1, nowMs)
            && _bytes.TryTake(bytes, nowMs);
    }

    private PeerRates Find(PeerId id, long nowMs)
    {
        if (!_peers.TryGetValue(id, out var peer))
        {
            if (_peers.Count >= PeersMax)
                _peers.Remove(_peers.MinBy(known => known.Value.UsedAtMs).Key);
            _peers.Add(id, peer = new PeerRates());
        }

        peer.UsedAtMs = nowMs;
        return peer;
    }

    // Bursts of two seconds pass.
    private static TokenBucket PerSecond(int rate) => new(rate, 2 * rate, 0);

    private sealed class PeerRates
    {
        public TokenBucket Messages = PerSecond(100);
        public TokenBucket Bytes = PerSecond(32 * 1024);

        // A peer can stop reading, and the server blames a sender that loses more than 50 messages a second to it.
        public TokenBucket Sent = PerSecond(45);

        public long UsedAtMs { get; set; }
    }
}
