using Egregore.Wire;

namespace Egregore.Peer;

/// <summary>
/// What peers may have truth relay to us: truth bounds each sender, not what several together send to one. Without this
/// bound they could make a receiver slow enough for truth to cut it.
/// </summary>
internal sealed class RelayGuard(ParticipantOptions options)
{
    // With the default rate, that makes 144 messages a second.
    private const int SentBytesMin = 340;

    private readonly Dictionary<PeerId, Sender> _senders = [];
    private TokenBucket _messages = Bucket(options.RelayedMessagesPerSecondMax, 0);
    private TokenBucket _bytes = Bucket(options.RelayedBytesPerSecondMax, 0);
    private TokenBucket _sent = Bucket(options.RelaySendBytesPerSecond, 0);

    /// <summary>Whether one more may go out. Peers could ask for so much that truth cuts whoever answers.</summary>
    public bool MaySend(int bytes, long nowMs) => _sent.TryTake(Math.Max(bytes, SentBytesMin), nowMs);

    /// <summary>Whether a message is within its sender's rates, and all within theirs.</summary>
    public bool Admits(PeerId from, int bytes, long nowMs)
    {
        if (!_senders.TryGetValue(from, out var sender))
        {
            if (_senders.Count >= options.RelayedPeersMax)
                _senders.Remove(_senders.MinBy(known => known.Value.HeardAtMs).Key);
            _senders.Add(from, sender = new Sender(options, nowMs));
        }

        sender.HeardAtMs = nowMs;
        return sender.Messages.TryTake(1, nowMs)
            && sender.Bytes.TryTake(bytes, nowMs)
            && _messages.TryTake(1, nowMs)
            && _bytes.TryTake(bytes, nowMs);
    }

    // Bursts of two seconds pass.
    private static TokenBucket Bucket(int perSecond, long nowMs) => new(perSecond, 2 * perSecond, nowMs);

    private sealed class Sender(ParticipantOptions options, long nowMs)
    {
        public TokenBucket Messages = Bucket(options.RelayedMessagesPerSecond, nowMs);
        public TokenBucket Bytes = Bucket(options.RelayedBytesPerSecond, nowMs);

        public long HeardAtMs { get; set; }
    }
}
