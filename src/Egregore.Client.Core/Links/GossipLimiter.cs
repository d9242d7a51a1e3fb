using Egregore.Protocol;

namespace Egregore.Client.Core;

/// <summary>
/// The rate limits of one gossip topic, per origin and in total. An origin over its limit is muted for a while: its
/// messages are neither delivered nor forwarded. Each KiB of a message counts as one more.
/// </summary>
/// <param name="perSecond">The messages of one origin, on average.</param>
/// <param name="burst">The messages of one origin at once.</param>
/// <param name="allPerSecond">The messages of all other origins together. Bursts of two seconds pass.</param>
internal sealed class GossipLimiter(int perSecond, int burst, int allPerSecond)
{
    private const int MuteMs = 10_000;

    /// <summary>Beyond this many origins, the one that has been silent longest is forgotten.</summary>
    private const int OriginsMax = 256;

    private readonly Dictionary<PeerId, Origin> _origins = [];
    private TokenBucket _all = new(allPerSecond, 2 * allPerSecond, 0);

    // Half of the burst that others accept, since messages of two seconds may arrive together.
    private TokenBucket _own = new(perSecond, burst / 2, 0);

    /// <summary>Whether this player may publish a message now.</summary>
    public bool MayPublish(long nowMs, int bytes = 0) => _own.TryTake(CostOf(bytes), nowMs);

    /// <summary>Whether to accept another player's message.</summary>
    public bool Admits(PeerId peer, long nowMs, int bytes = 0)
    {
        if (!_origins.TryGetValue(peer, out var origin))
        {
            if (_origins.Count >= OriginsMax)
                _origins.Remove(_origins.MinBy(known => known.Value.LastSeenMs).Key);
            _origins.Add(peer, origin = new Origin(new TokenBucket(perSecond, burst, nowMs)));
        }

        origin.LastSeenMs = nowMs;
        if (nowMs < origin.MutedUntilMs)
            return false;
        if (origin.Rate.TryTake(CostOf(bytes), nowMs))
            return _all.TryTake(CostOf(bytes), nowMs);
        origin.MutedUntilMs = nowMs + MuteMs;
        return false;
    }

    private static int CostOf(int bytes) => 1 + (bytes / 1024);

    private sealed class Origin(TokenBucket rate)
    {
        public TokenBucket Rate = rate;

        public long LastSeenMs { get; set; }

        public long MutedUntilMs { get; set; }
    }
}
