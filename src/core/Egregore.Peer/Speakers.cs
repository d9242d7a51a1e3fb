using Egregore.Wire;

namespace Egregore.Peer;

/// <summary>
/// Message rate limits, per player and in total. A player over the limit is muted for a while: its messages are neither
/// delivered nor forwarded.
/// </summary>
/// <param name="options">The other bounds.</param>
/// <param name="perSecond">Messages of one player, averaged.</param>
/// <param name="burst">Messages of one player at once; this player sends half as many.</param>
/// <param name="allPerSecond">Messages of all others together; bursts of two seconds pass.</param>
/// <param name="nowMs">The host's clock.</param>
internal sealed class Speakers(ClientCoreOptions options, int perSecond, int burst, int allPerSecond, long nowMs)
{
    private readonly Dictionary<PeerId, Speaker> _speakers = [];
    private TokenBucket _all = new(allPerSecond, 2 * allPerSecond, nowMs);

    // Half of what others let pass: what is said over two seconds may arrive at once.
    private TokenBucket _own = new(perSecond, burst / 2, nowMs);

    /// <summary>Whether this player may say something now.</summary>
    public bool MaySpeak(long nowMs) => _own.TryTake(1, nowMs);

    /// <summary>Whether something that another player says is heard.</summary>
    public bool Admits(PeerId peer, long nowMs)
    {
        if (!_speakers.TryGetValue(peer, out var speaker))
        {
            if (_speakers.Count >= options.SpeakersMax)
                _speakers.Remove(_speakers.MinBy(known => known.Value.HeardAtMs).Key);
            _speakers.Add(peer, speaker = new Speaker(new TokenBucket(perSecond, burst, nowMs)));
        }

        speaker.HeardAtMs = nowMs;
        if (nowMs < speaker.MutedUntilMs)
            return false;
        if (speaker.Rate.TryTake(1, nowMs))
            return _all.TryTake(1, nowMs);
        speaker.MutedUntilMs = nowMs + options.MuteMs;
        return false;
    }

    private sealed class Speaker(TokenBucket rate)
    {
        public TokenBucket Rate = rate;

        public long HeardAtMs { get; set; }

        public long MutedUntilMs { get; set; }
    }
}
