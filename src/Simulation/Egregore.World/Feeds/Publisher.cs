using Egregore.Wire;

namespace Egregore.World.Feeds;

/// <summary>The feeds of all tables. It collects durable changes, and sends each session one batch per flush.</summary>
internal sealed class Publisher
{
    /// <summary>
    /// After this many transactions without a Delta, a session gets an empty one, so that it can resume from there.
    /// </summary>
    private const ulong SilentTransactionsMax = 4096;

    /// <summary>A longer batch is sent as several messages, which the client applies as one.</summary>
    private const int DeltaBytesMax = 48 * 1_024;

    private const int MessageHeaderBytes = 128;

    private readonly TransactorOptions _options;
    private readonly ITransactorOutput _output;
    private readonly TableFeed[] _feeds;
    private readonly Dictionary<string, TableFeed> _byName = new(StringComparer.Ordinal);
    private readonly Queue<(ulong Transaction, RowChange Change)> _recent = new();
    private readonly BlockArena _arena;
    private byte[] _message = new byte[4 * 1024];
    private ulong _recentFrom;

    public Publisher(Database database, TransactorOptions options, ITransactorOutput output, ulong transaction)
    {
        _options = options;
        _output = output;
        _arena = new BlockArena(DeltaBytesMax - MessageHeaderBytes - 256);
        _recentFrom = transaction;
        _feeds = new TableFeed[database.Tables.Length];
        for (var i = 0; i < _feeds.Length; i++)
        {
            _feeds[i] = database.Tables[i].CreateFeed(output);
            if (!_feeds[i].Definition.IsSystem)
            {
                _byName.Add(_feeds[i].Definition.Name, _feeds[i]);
            }
        }
    }

    public List<SessionFeed> Sessions { get; } = [];

    /// <summary>The server time of the last change to a smoothed field since the last flush; 0 if none.</summary>
    public long SmoothTimeMs { get; set; }

    /// <summary>
    /// The cells whose rows a peer may receive, or null while its position is unknown. If it is not set, no such limit
    /// applies.
    /// </summary>
    public Func<PeerId, CellRange?>? ViewOf { get; set; }

    public TableFeed? Find(string table) => _byName.GetValueOrDefault(table);

    public void Remove(SessionFeed session)
    {
        Sessions.Remove(session);
        session.Pending.Clear();
        foreach (var subscription in session.Subscriptions)
        {
            subscription.Feed.Unlisten(session, subscription.Filter, null);
            subscription.Feed.Forget(session);
        }
        session.Subscriptions.Clear();
    }

    /// <summary>Records a durable change.</summary>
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
        _recent.Enqueue((transaction, change));
        while (_recent.Count > _options.RecentChangesMax)
        {
            _recentFrom = _recent.Dequeue().Transaction;
        }
    }

    /// <summary>
    /// Queues a subscription change for the next flush that the session's budget allows. A new id starts a
    /// subscription, an existing id replaces its filter, and a null filter ends it.
    /// </summary>
    public static void Subscribe(SessionFeed session, uint id, TableFeed feed, object? filter)
    {
        var at = session.Pending.FindIndex(pending => pending.Id == id);
        if (at >= 0)
        {
            var earlier = session.Pending[at];
            var supersedes = earlier.Supersedes || earlier.Feed != feed || !Equals(earlier.Filter, filter);
            session.Pending[at] = new PendingSubscribe(id, feed, filter, supersedes);
        }
        else if (filter is not null || session.Find(id) is not null)
        {
            session.Pending.Add(new PendingSubscribe(id, feed, filter, Supersedes: false));
        }
    }

    public void Flush(ulong transaction, IReadOnlyList<RowChange> inFlight, long nowMs)
    {
        var context = new FlushContext(_arena, inFlight);
        InvalidateDependents();
        foreach (var feed in _feeds)
        {
            if (feed.HasSubscribers)
            {
                feed.Publish(context);
            }
            feed.EndBatch();
        }
        for (var i = 0; i < Sessions.Count; i++)
        {
            var session = Sessions[i];
            if (!session.Connected)
            {
                session.Blocks.Clear();
                continue;
            }
            if (session.ResumeFrom is { } from)
            {
                FollowView(context, session, transaction, nowMs);
                // Until it has caught up, any Delta would claim a transaction whose rows the client lacks.
                if (session.Budget?.TryAdmit(null, isStep: false, nowMs) == false)
                {
                    continue;
                }
                var before = context.CostBytes;
                CatchUp(context, session, from);
                session.Budget?.Charge(context.CostBytes - before);
            }
            ResyncUnread(context, session, nowMs);
            var owed = session.Answered || transaction - session.SentTransaction > SilentTransactionsMax;
            if (session.Blocks.Count > 0 || owed)
            {
                Send(session, transaction, 0);
            }
            session.Answered = false;
        }
        SmoothTimeMs = 0;
        EndBatches();
        for (var i = 0; i < Sessions.Count; i++)
        {
            FollowView(context, Sessions[i], transaction, nowMs);
            ApplySubscribes(context, Sessions[i], transaction, nowMs);
        }
        _arena.Clear();
    }

    private void InvalidateDependents()
    {
        foreach (var changed in _feeds)
        {
            if (!changed.HasChanges)
            {
                continue;
            }
            foreach (var feed in _feeds)
            {
                feed.OnTableChanged(changed.Definition);
            }
        }
    }

    private void CatchUp(FlushContext context, SessionFeed session, ulong from)
    {
        session.Blocks.Clear();
        var diff = from > session.SubscribedTransaction && from >= _recentFrom;
        session.AnswersAgain = !diff;
        // Skipping a recent change is far cheaper than reading a row.
        context.Reads += diff ? _recent.Count / SubscriptionBudget.BytesPerRead : 0;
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

    private static void ResyncUnread(FlushContext context, SessionFeed session, long nowMs)
    {
        if (session.Unread.Count == 0)
        {
            return;
        }
        foreach (var feed in session.Unread.ToArray())
        {
            if (session.Budget?.TryAdmit(feed, isStep: false, nowMs) != false)
            {
                var before = context.CostBytes;
                feed.Resync(context, session);
                session.Budget?.Charge(context.CostBytes - before);
                session.Unread.Remove(feed);
            }
        }
    }

    /// <summary>
    /// Restricts each subscription to the requested cells that lie in the session's view. It loses cells at once, and
    /// gains cells when the budget allows. An honest client's area lies within its view, except after a teleport.
    /// </summary>
    private void FollowView(FlushContext context, SessionFeed session, ulong transaction, long nowMs)
    {
        var view = ViewOf?.Invoke(session.Viewer) ?? session.View;
        if (view == session.View && !session.IsViewPending)
        {
            return;
        }
        (session.View, session.IsViewPending) = (view, false);
        for (var i = 0; i < session.Subscriptions.Count; i++)
        {
            var old = session.Subscriptions[i];
            if (old is not { Wanted: { } wanted, Filter: IAreaFilter { Cells: var had } })
            {
                continue;
            }
            var (cells, previous) = (wanted.Intersect(view), had.Intersect(view));
            if (cells != previous && session.Budget?.TryAdmit(old.Feed, had.IsStepTo(cells), nowMs) == false)
            {
                (cells, session.IsViewPending) = (previous, true);
            }
            if (cells != had)
            {
                Apply(context, session, old, old with { Filter = old.Feed.FilterOf(cells) }, transaction, initial: 0);
            }
        }
    }

    private void ApplySubscribes(FlushContext context, SessionFeed session, ulong transaction, long nowMs)
    {
        if (session.Pending.Count == 0 || session.OpenedAt > transaction || session.ResumeFrom is not null)
        {
            return;
        }
        var deferred = 0;
        for (var i = 0; i < session.Pending.Count; i++)
        {
            var pending = session.Pending[i];
            if (!TryApply(context, session, pending, transaction, nowMs))
            {
                session.Pending[deferred++] = pending;
            }
        }
        session.Pending.RemoveRange(deferred, session.Pending.Count - deferred);
    }

    /// <returns>False if the change has to wait for the session's budget.</returns>
    private bool TryApply(
        FlushContext context,
        SessionFeed session,
        in PendingSubscribe pending,
        ulong transaction,
        long nowMs
    )
    {
        if (pending.Filter is not null && session.IsWithheld?.Invoke(pending.Feed.Definition) == true)
        {
            Send(session, transaction, (ushort)pending.Id);
            return true;
        }
        var old = session.Find(pending.Id);
        var next = pending.Filter is null ? null : new Subscription(pending.Id, pending.Feed, pending.Filter, null);
        if (next is { Feed.Definition.HasCells: true } && ViewOf is not null)
        {
            var wanted = (next.Filter as IAreaFilter)?.Cells ?? CellRange.All;
            next = next with { Filter = next.Feed.FilterOf(wanted.Intersect(session.View)), Wanted = wanted };
        }
        if (next == old)
        {
            // A subscription that is repeated after a reconnect continues. The client may have missed the confirmation
            // that its rows are complete.
            if (next is not null && (session.AnswersAgain || pending.Supersedes))
            {
                Send(session, transaction, (ushort)pending.Id);
            }
            return true;
        }
        // A cancel may name any table, but it reads the table of the subscription that it ends.
        if (session.Budget?.TryAdmit((next ?? old)!.Feed, IsStep(old, next), nowMs) == false)
        {
            return false;
        }
        Apply(context, session, old, next, transaction, (ushort)pending.Id);
        return true;
    }

    private static bool IsStep(Subscription? old, Subscription? next) =>
        old?.Feed == next?.Feed
        && (old?.Filter, next?.Filter) is (IAreaFilter from, IAreaFilter to)
        && from.Cells.IsStepTo(to.Cells);

    private static long CellsOf(Subscription? subscription) => (subscription?.Filter as IAreaFilter)?.Cells.Count ?? 0;

    /// <summary>Begins, replaces or ends a subscription, sends the difference, and charges the session.</summary>
    private void Apply(
        FlushContext context,
        SessionFeed session,
        Subscription? old,
        Subscription? next,
        ulong transaction,
        ushort initial
    )
    {
        var before = context.CostBytes;
        context.Reads += IsStep(old, next) ? 0 : CellsOf(old) + CellsOf(next);
        session.SubscribedTransaction = transaction;
        if (old is not null && old.Feed != next?.Feed)
        {
            session.Subscriptions.Remove(old);
            old.Feed.Unlisten(session, old.Filter, null);
            old.Feed.Difference(context, session, old.Filter, null);
            Send(session, transaction, 0);
            old = null;
        }
        if (next is not null)
        {
            if (old is null)
            {
                session.Subscriptions.Add(next);
            }
            else
            {
                session.Subscriptions[session.Subscriptions.IndexOf(old)] = next;
                old.Feed.Unlisten(session, old.Filter, next.Filter);
            }
            next.Feed.Listen(session, next.Filter, old?.Filter);
            next.Feed.Difference(context, session, old?.Filter, next.Filter);
            // Send even if nothing differs, so that the client learns that it has all rows.
            Send(session, transaction, initial);
            EndBatches();
        }
        session.Budget?.Charge(context.CostBytes - before);
    }

    private void EndBatches()
    {
        foreach (var feed in _feeds)
        {
            feed.EndBatch();
        }
    }

    /// <summary>Sends a session's blocks as one batch, in as many messages as its size requires.</summary>
    private void Send(SessionFeed session, ulong transaction, ushort initial)
    {
        if (!session.Connected || session.ResumeFrom is not null)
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
                if (to > from && (size + more > DeltaBytesMax || rows + block.Rows > 3000))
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
}
