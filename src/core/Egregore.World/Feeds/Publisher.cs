using Egregore.Wire;

namespace Egregore.World.Feeds;

/// <summary>All feeds of a truth: takes durable changes, and once a flush sends each session one batch.</summary>
internal sealed class Publisher
{
    /// <summary>
    /// After so many transactions without a Delta a session gets an empty one, so that it can resume from there.
    /// </summary>
    private const ulong SilentTransactionsMax = 4096;

    private const int MessageHeaderBytes = 128;

    private readonly TruthOptions _options;
    private readonly ITruthOutput _output;
    private readonly TableFeed[] _feeds;
    private readonly Dictionary<string, TableFeed> _byName = new(StringComparer.Ordinal);
    private readonly List<SessionFeed> _sessions = [];
    private readonly List<PendingSubscribe> _pending = [];
    private readonly Queue<(ulong Transaction, RowChange Change)> _recent = new();
    private readonly BlockArena _arena;
    private byte[] _message = new byte[4 * 1024];
    private ulong _recentFrom;
    private bool _judgeAgain;

    public Publisher(Database database, TruthOptions options, ITruthOutput output, ulong transaction)
    {
        _options = options;
        _output = output;
        _arena = new BlockArena(options.DeltaBytesMax - MessageHeaderBytes - 256);
        _recentFrom = transaction;
        _feeds = new TableFeed[database.Tables.Length];
        for (var i = 0; i < _feeds.Length; i++)
        {
            _feeds[i] = database.Tables[i].CreateFeed();
            if (!_feeds[i].Definition.IsSystem)
            {
                _byName.Add(_feeds[i].Definition.Name, _feeds[i]);
            }
        }
    }

    public List<SessionFeed> Sessions => _sessions;

    /// <summary>The server time of the last change to a smoothed field since the last flush; 0 if none.</summary>
    public long SmoothTimeMs { get; set; }

    public TableFeed? Find(string table) => _byName.GetValueOrDefault(table);

    public void Add(SessionFeed session) => _sessions.Add(session);

    public void Remove(SessionFeed session)
    {
        _sessions.Remove(session);
        _pending.RemoveAll(pending => ReferenceEquals(pending.Session, session));
        foreach (var subscription in session.Subscriptions)
        {
            subscription.Feed.Unlisten(session, subscription.Filter, null);
            subscription.Feed.Forget(session);
        }
        session.Subscriptions.Clear();
    }

    /// <summary>Takes a durable change.</summary>
    public void Record(ulong transaction, in RowChange change)
    {
        var feed = _feeds[change.Table.Definition.Ordinal];
        if (feed.Definition.IsSystem)
        {
            return;
        }
        feed.Record(change);
        // Such rows change many times a second. A session that resumes gets all of them again.
        if (!feed.Definition.IsDurable)
        {
            return;
        }
        if (_options.RecentChangesMax == 0)
        {
            _recentFrom = transaction;
            return;
        }
        _recent.Enqueue((transaction, change));
        while (_recent.Count > _options.RecentChangesMax)
        {
            _recentFrom = _recent.Dequeue().Transaction;
        }
    }

    /// <summary>Executed transactions were rolled back: access checks that depended on them are repeated.</summary>
    public void Undone()
    {
        _judgeAgain = true;
        foreach (var session in _sessions)
        {
            session.OpenedAt = 0;
        }
    }

    /// <summary>
    /// A subscription begins, moves (a filter for an id that is there) or ends (null) with the next flush.
    /// </summary>
    public void Subscribe(SessionFeed session, uint id, TableFeed feed, object? filter)
    {
        var subscribe = new PendingSubscribe(session, id, feed, filter);
        var at = _pending.FindIndex(pending => ReferenceEquals(pending.Session, session) && pending.Id == id);
        if (at >= 0)
        {
            _pending[at] = subscribe;
        }
        else if (filter is not null || session.Find(id) is not null)
        {
            _pending.Add(subscribe);
        }
    }

    /// <summary>Subscriptions of a session, those that wait for the flush included.</summary>
    public int SubscriptionCount(SessionFeed session)
    {
        var count = session.Subscriptions.Count;
        foreach (var pending in _pending)
        {
            count += ReferenceEquals(pending.Session, session) ? 1 : 0;
        }
        return count;
    }

    /// <summary>The connection is back, and the client's cache holds everything up to a transaction.</summary>
    public static void Resume(SessionFeed session, ulong lastTransaction)
    {
        session.Connected = true;
        session.ResumeFrom = lastTransaction;
    }

    public void Flush(ulong transaction, IReadOnlyList<RowChange> inFlight)
    {
        var context = new FlushContext(_arena, inFlight);
        JudgeDependents();
        foreach (var feed in _feeds)
        {
            if (feed.HasSubscribers)
            {
                feed.Publish(context);
            }
            feed.EndBatch();
        }
        for (var i = 0; i < _sessions.Count; i++)
        {
            var session = _sessions[i];
            if (!session.Connected)
            {
                session.Blocks.Clear();
                continue;
            }
            if (session.ResumeFrom is { } from)
            {
                CatchUp(context, session, from);
            }
            foreach (var feed in session.Unread)
            {
                feed.Resync(context, session);
            }
            session.Unread.Clear();
            var owed = session.Answered || transaction - session.SentTransaction > SilentTransactionsMax;
            if (session.Blocks.Count > 0 || owed)
            {
                Send(session, transaction, 0);
            }
            session.Answered = false;
        }
        SmoothTimeMs = 0;
        EndBatches();
        ApplySubscribes(context, transaction);
        _arena.Clear();
    }

    private void JudgeDependents()
    {
        foreach (var feed in _feeds)
        {
            var again = _judgeAgain;
            foreach (var other in _feeds)
            {
                again |= other.HasChanges && feed.DependsOn(other);
            }
            if (again)
            {
                feed.JudgeAgain();
            }
        }
        _judgeAgain = false;
    }

    private void CatchUp(FlushContext context, SessionFeed session, ulong from)
    {
        session.Blocks.Clear();
        var diff = from > session.SubscribedTransaction && from >= _recentFrom;
        session.AnswersAgain = !diff;
        foreach (var feed in _feeds)
        {
            if (!session.Subscriptions.Exists(subscription => ReferenceEquals(subscription.Feed, feed)))
            {
                continue;
            }
            if (diff && feed.Definition.IsDurable)
            {
                feed.Resume(
                    context,
                    session,
                    _recent.Where(entry => entry.Transaction > from).Select(entry => entry.Change)
                );
            }
            else
            {
                feed.Resync(context, session);
            }
        }
        session.ResumeFrom = null;
        session.Answered = true;
    }

    private void ApplySubscribes(FlushContext context, ulong transaction)
    {
        for (var i = 0; i < _pending.Count; i++)
        {
            var pending = _pending[i];
            var session = pending.Session;
            if (session.OpenedAt > transaction)
            {
                continue;
            }
            var old = session.Find(pending.Id);
            if (old is not null && ReferenceEquals(old.Feed, pending.Feed) && old.Filter.Equals(pending.Filter))
            {
                // Asked for again after a reconnect: it goes on. The client may not have heard that its rows are there.
                if (session.AnswersAgain)
                {
                    Send(session, transaction, (ushort)pending.Id);
                }
                continue;
            }
            if (old is not null && (pending.Filter is null || !ReferenceEquals(old.Feed, pending.Feed)))
            {
                session.Subscriptions.Remove(old);
                old.Feed.Unlisten(session, old.Filter, null);
                old.Feed.Difference(context, session, old.Filter, null);
                Send(session, transaction, 0);
                old = null;
            }
            session.SubscribedTransaction = transaction;
            if (pending.Filter is null)
            {
                continue;
            }
            if (old is not null)
            {
                session.Subscriptions.Remove(old);
                old.Feed.Unlisten(session, old.Filter, pending.Filter);
            }
            session.Subscriptions.Add(new Subscription(pending.Id, pending.Feed, pending.Filter));
            pending.Feed.Listen(session, pending.Filter, old?.Filter);
            pending.Feed.Difference(context, session, old?.Filter, pending.Filter);
            // Also where nothing is other: the client learns that all rows are there.
            Send(session, transaction, (ushort)pending.Id);
            EndBatches();
        }
        _pending.RemoveAll(pending => pending.Session.OpenedAt <= transaction);
    }

    private void EndBatches()
    {
        foreach (var feed in _feeds)
        {
            feed.EndBatch();
        }
    }

    /// <summary>Sends a session's blocks as one batch, in as many messages as its size takes.</summary>
    private void Send(SessionFeed session, ulong transaction, ushort initial)
    {
        if (!session.Connected)
        {
            session.Blocks.Clear();
            return;
        }
        var from = 0;
        do
        {
            var size = MessageHeaderBytes;
            var rows = 0;
            var to = from;
            while (to < session.Blocks.Count)
            {
                var block = session.Blocks[to];
                var more = ((block.Length + 7) & ~7) + 4;
                if (to > from && (size + more > _options.DeltaBytesMax || rows + block.Rows > 3000))
                {
                    break;
                }
                size += more;
                rows += block.Rows;
                to++;
            }
            if (_message.Length < size)
            {
                _message = new byte[Math.Max(2 * _message.Length, size)];
            }
            var length = WriteDelta(session.Blocks, from, to, transaction, initial, more: to < session.Blocks.Count);
            _output.Send(session.Session, Kind.Delta, _message.AsSpan(0, length));
            from = to;
        } while (from < session.Blocks.Count);
        session.Blocks.Clear();
        session.SentTransaction = transaction;
    }

    private int WriteDelta(List<Block> blocks, int from, int to, ulong transaction, ushort initial, bool more)
    {
        var slots = SmoothTimeMs == 0 ? 4 : 5;
        var writer = new FlatWriter(_message);
        var delta = writer.BeginTable(slots, true);
        writer.Add(delta, slots, 0, transaction);
        if (SmoothTimeMs != 0)
        {
            writer.Add(delta, slots, 4, SmoothTimeMs);
        }
        var tables = to > from ? writer.AddOffset(delta, slots, 1) : 0;
        writer.Add(delta, slots, 2, initial);
        writer.Add(delta, slots, 3, more);
        writer.EndTable(delta, slots);
        writer.Patch(0, delta);
        if (to == from)
        {
            return writer.Length;
        }
        var element = writer.OffsetVector(tables, to - from);
        var position = writer.Length;
        for (var i = from; i < to; i++)
        {
            var aligned = (position + 7) & ~7;
            _message.AsSpan(position, aligned - position).Clear();
            var block = _arena.Bytes(blocks[i]);
            block.CopyTo(_message.AsSpan(aligned));
            writer.Patch(element, aligned + blocks[i].Table);
            element += 4;
            position = aligned + block.Length;
        }
        return position;
    }

    private readonly record struct PendingSubscribe(SessionFeed Session, uint Id, TableFeed Feed, object? Filter);
}
