using Egregore.Wire;

namespace Egregore.Peer;

/// <summary>
/// What peers may have truth relay to us: truth bounds each sender, not what several together send to one. Without this
/// bound they could make a receiver slow enough for truth to cut it.
/// </summary>
internal sealed class RelayGuard(ClientCoreOptions options, int motionRateHz)
{
    // A server takes 200 messages a second. The player's own movement and reducer calls must still fit: with the
    // default rate, this makes 144 messages a second at 20 Hz, and 104 at 60 Hz.
    private readonly int _sentBytesMin = 48 * 1024 / (164 - Math.Max(20, motionRateHz));

    private readonly Dictionary<PeerId, Sender> _senders = [];
    private TokenBucket _messages = Bucket(options.RelayedMessagesPerSecondMax, 0);
    private TokenBucket _bytes = Bucket(options.RelayedBytesPerSecondMax, 0);
    private TokenBucket _sent = Bucket(options.RelaySendBytesPerSecond, 0);
    private TokenBucket _reports = new(3, 24, 0);

    /// <summary>
    /// Whether one more message may be sent. Peers could request so much that the server would disconnect this client
    /// for answering.
    /// </summary>
    public bool MaySend(PeerId to, int bytes, long nowMs) =>
        Find(to, nowMs).Sent.TryTake(1 + (bytes / 1024), nowMs) && _sent.TryTake(Math.Max(bytes, _sentBytesMin), nowMs);

    /// <summary>Whether a vote or a proof may go out: 3 a second, a large one for each KiB.</summary>
    public bool MayReport(int bytes, long nowMs) => _reports.TryTake(1 + (bytes / 1024), nowMs);

    /// <summary>Whether a message is within its sender's rates, and all within theirs.</summary>
    public bool Admits(PeerId from, int bytes, long nowMs)
    {
        var sender = Find(from, nowMs);
        return sender.Messages.TryTake(1, nowMs)
            && sender.Bytes.TryTake(bytes, nowMs)
            && _messages.TryTake(1, nowMs)
            && _bytes.TryTake(bytes, nowMs);
    }

    private Sender Find(PeerId peer, long nowMs)
    {
        if (!_senders.TryGetValue(peer, out var sender))
        {
            if (_senders.Count >= options.RelayedPeersMax)
                _senders.Remove(_senders.MinBy(known => known.Value.HeardAtMs).Key);
            _senders.Add(peer, sender = new Sender(options, nowMs));
        }

        sender.HeardAtMs = nowMs;
        return sender;
    }

    // Bursts of two seconds pass.
    private static TokenBucket Bucket(int perSecond, long nowMs) => new(perSecond, 2 * perSecond, nowMs);

    private sealed class Sender(ClientCoreOptions options, long nowMs)
    {
        public TokenBucket Messages = Bucket(options.RelayedMessagesPerSecond, nowMs);
        public TokenBucket Bytes = Bucket(options.RelayedBytesPerSecond, nowMs);

        // A peer can stop reading, and the server blames a sender that loses more than 50 messages a second to it.
        public TokenBucket Sent = Bucket(45, nowMs);

        public long HeardAtMs { get; set; }
    }
}
