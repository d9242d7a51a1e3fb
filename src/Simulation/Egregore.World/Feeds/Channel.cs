namespace Egregore.World.Feeds;

/// <summary>
/// A set of rows that sessions subscribe to: a whole table, one value of an index, or one cell. Its changes are encoded
/// once for all subscribers.
/// </summary>
internal sealed class Channel
{
    // The number of subscriptions of each session.
    private readonly Dictionary<SessionFeed, int> _subscribers = [];

    /// <summary>Entries of the feed's batch to send as upserts and as deletes.</summary>
    public List<int> Upserts { get; } = [];

    public List<int> Deletes { get; } = [];

    /// <summary>
    /// Entries of rows that the subscribers have. They go out as patches, or as upserts to clients without patches.
    /// </summary>
    public List<int> Changes { get; } = [];

    public bool IsDirty => Upserts.Count + Deletes.Count + Changes.Count > 0;

    public int Count => _subscribers.Count;

    public Dictionary<SessionFeed, int>.KeyCollection Subscribers => _subscribers.Keys;

    /// <summary>Adds one subscription of a session.</summary>
    public void Add(SessionFeed session) => _subscribers[session] = _subscribers.GetValueOrDefault(session) + 1;

    /// <summary>Removes one subscription of a session.</summary>
    public void Remove(SessionFeed session)
    {
        if (_subscribers.Remove(session, out var count) && count > 1)
            _subscribers[session] = count - 1;
    }
}

/// <summary>The channels over one index of one table.</summary>
internal abstract class ChannelSet<TRow>
{
    /// <summary>Channels with subscribers.</summary>
    public abstract int Count { get; }

    /// <summary>The channel that a row belongs to, or null if it has no subscribers.</summary>
    public abstract Channel? Find(TRow row);
}

internal sealed class ChannelSet<TRow, TIndex>(Func<TRow, TIndex> selector) : ChannelSet<TRow>
    where TIndex : notnull
{
    private const int FreeMax = 1024;

    private readonly Dictionary<TIndex, Channel> _channels = [];

    // Pooled, because a moving player leaves and enters cells all the time.
    private readonly Stack<Channel> _free = [];

    public override int Count => _channels.Count;

    public override Channel? Find(TRow row) => _channels.GetValueOrDefault(selector(row));

    public void Add(TIndex value, SessionFeed session)
    {
        if (!_channels.TryGetValue(value, out var channel))
        {
            channel = _free.TryPop(out var free) ? free : new Channel();
            _channels.Add(value, channel);
        }
        channel.Add(session);
    }

    public void Remove(TIndex value, SessionFeed session)
    {
        if (_channels.TryGetValue(value, out var channel))
        {
            channel.Remove(session);
            if (channel.Count > 0)
            {
                return;
            }
            _channels.Remove(value);
            if (_free.Count < FreeMax)
            {
                _free.Push(channel);
            }
        }
    }
}
