namespace Egregore.World.Feeds;

/// <summary>
/// What several sessions share: a whole table, one value of an index, or one cell. Its changes are encoded once a
/// flush.
/// </summary>
internal sealed class Channel
{
    private const int PendingMax = 32;

    private readonly List<(SessionFeed Session, int Count)> _subscribers = [];

    // Walkers come and go far more often than a cell's rows change. Searching the subscribers for each of them took
    // 7 % of a hybrid world's CPU, so they are entered many at a time, or when somebody reads the list.
    private readonly List<(SessionFeed Session, bool IsAdded)> _pending = [];
    private int _subscriptions;

    /// <summary>Entries of the feed's batch to send as upserts and as deletes.</summary>
    public List<int> Upserts { get; } = [];

    public List<int> Deletes { get; } = [];

    /// <summary>
    /// Entries of rows that the subscribers have: sent as patches to who reads them, else as upserts.
    /// </summary>
    public List<int> Changes { get; } = [];

    public bool IsDirty => Upserts.Count + Deletes.Count + Changes.Count > 0;

    public bool IsEmpty => _subscriptions <= 0 && Count == 0;

    public int Count => Settled().Count;

    public SessionFeed Subscriber(int index) => Settled()[index].Session;

    /// <summary>Adds one subscription of a session.</summary>
    public void Add(SessionFeed session) => Note(session, isAdded: true);

    /// <summary>Takes back one subscription of a session.</summary>
    public void Remove(SessionFeed session) => Note(session, isAdded: false);

    private void Note(SessionFeed session, bool isAdded)
    {
        _subscriptions += isAdded ? 1 : -1;
        _pending.Add((session, isAdded));
        // A short list is searched at once.
        if (_pending.Count == PendingMax || _subscriptions < PendingMax)
            Settled();
    }

    private List<(SessionFeed Session, int Count)> Settled()
    {
        foreach (var (session, isAdded) in _pending)
        {
            if (isAdded)
                Enter(session);
            else
                Strike(session);
        }
        _pending.Clear();
        return _subscribers;
    }

    private void Enter(SessionFeed session)
    {
        for (var i = 0; i < _subscribers.Count; i++)
        {
            if (ReferenceEquals(_subscribers[i].Session, session))
            {
                _subscribers[i] = (session, _subscribers[i].Count + 1);
                return;
            }
        }
        _subscribers.Add((session, 1));
    }

    private void Strike(SessionFeed session)
    {
        for (var i = 0; i < _subscribers.Count; i++)
        {
            if (!ReferenceEquals(_subscribers[i].Session, session))
            {
                continue;
            }
            if (_subscribers[i].Count > 1)
            {
                _subscribers[i] = (session, _subscribers[i].Count - 1);
            }
            else
            {
                _subscribers.RemoveAt(i);
            }
            return;
        }
    }
}

/// <summary>The channels over one index of one table.</summary>
internal abstract class ChannelSet<TRow>
{
    /// <summary>Channels with subscribers.</summary>
    public abstract int Count { get; }

    /// <summary>The channel that a row belongs to, or null when nobody listens to it.</summary>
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
            if (!channel.IsEmpty)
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
