namespace Egregore.World.Feeds;

/// <content>
/// Tables with hidden rows. Each session has a view with the rows that it was sent. A change of an owned row goes to
/// its owner's views only; a visibility rule runs for every view.
/// </content>
/// <remarks>
/// A rule runs while the changes that are not durable yet are undone. Otherwise it would evaluate a durable row against
/// newer table state, and could reveal a row that the same transaction has deleted, or act on a call that is then
/// rolled back.
/// </remarks>
internal sealed partial class TableFeed<TRow, TKey>
{
    private readonly ITransactorOutput _output;
    private readonly List<PrivateView> _views = [];
    private readonly List<PrivateView> _changedViews = [];
    private readonly List<int> _deletes = [];

    // A player has two sessions while the end of the old one is not durable.
    private readonly Dictionary<PeerId, List<PrivateView>> _viewsByViewer = [];

    /// <summary>By ordinal: the tables that the rule has ever read. Empty without a rule.</summary>
    private readonly bool[] _ruleReads;
    private readonly StepThrottle _ruleThrottle = new();
    private bool _isRuleStale;

    private bool HasRule => _table.Typed.Visible is not null;

    public override void OnTableChanged(TableDefinition table) => _isRuleStale |= HasRule && _ruleReads[table.Ordinal];

    public override void Forget(SessionFeed session)
    {
        if (FindView(session) is not { } view)
        {
            return;
        }
        _views.Remove(view);
        var own = _viewsByViewer[session.Viewer];
        own.Remove(view);
        if (own.Count == 0)
        {
            _viewsByViewer.Remove(session.Viewer);
        }
    }

    public override IEnumerable<object> RowsSeenBy(SessionFeed session)
    {
        RowFilter<TRow>[] filters =
        [
            .. session.Subscriptions.Where(one => one.Feed == this).Select(one => (RowFilter<TRow>)one.Filter),
        ];
        return Definition.IsHidden
            ? []
            : _table.Rows.Where(row =>
                Array.Exists(filters, filter => filter.Matches(row))
                && (!Definition.IsPrivate || IsVisibleTo(session.Viewer, row))
            );
    }

    private PrivateView? FindView(SessionFeed session) =>
        _viewsByViewer.GetValueOrDefault(session.Viewer)?.Find(view => ReferenceEquals(view.Session, session));

    private PrivateView AddView(SessionFeed session)
    {
        var view = new PrivateView(session);
        _views.Add(view);
        if (!_viewsByViewer.TryGetValue(session.Viewer, out var own))
        {
            _viewsByViewer.Add(session.Viewer, own = []);
        }
        own.Add(view);
        return view;
    }

    private void PublishPrivate(FlushContext context)
    {
        if (Definition.IsHidden || (_batch.Count == 0 && !_isRuleStale))
        {
            return;
        }
        if (HasRule)
        {
            PublishByRule(context);
        }
        else
        {
            PublishToOwners(context);
        }
    }

    private void PublishToOwners(FlushContext context)
    {
        var ownerOf = _table.Typed.OwnerOf!;
        for (var i = 0; i < _batch.Count; i++)
        {
            (_, var before, var after) = _batch[i];
            var was = before is null ? default : ownerOf(before);
            var now = after is null ? default : ownerOf(after);
            MarkForOwner(now, i);
            if (was != now)
            {
                MarkForOwner(was, i);
            }
        }
        foreach (var view in _changedViews)
        {
            SendEntries(context, view);
        }
        _changedViews.Clear();
    }

    private void MarkForOwner(PeerId owner, int entry)
    {
        if (owner.IsNone || !_viewsByViewer.TryGetValue(owner, out var views))
        {
            return;
        }
        foreach (var view in views)
        {
            if (!view.IsLive)
            {
                continue;
            }
            if (view.Entries.Count == 0)
            {
                _changedViews.Add(view);
            }
            view.Entries.Add(entry);
        }
    }

    private void PublishByRule(FlushContext context)
    {
        context.UndoInFlight();
        foreach (var view in _views)
        {
            if (!view.IsLive)
            {
                continue;
            }
            if (_isRuleStale)
            {
                SendDifference(context, view, RowsByRule(context, view), reset: false);
                continue;
            }
            for (var i = 0; i < _batch.Count; i++)
            {
                view.Entries.Add(i);
            }
            SendEntries(context, view);
        }
        context.RedoInFlight();
    }

    /// <summary>Sends a viewer the changes that result from its view's entries in the batch.</summary>
    private void SendEntries(FlushContext context, PrivateView view)
    {
        var upserts = 0;
        foreach (var entry in view.Entries)
        {
            (var key, _, var after) = _batch[entry];
            var row = after is not null && view.Wants(after) && IsVisibleTo(view.Session.Viewer, after) ? after : null;
            if (ReferenceEquals(view.Sent.Set(key, row), row))
            {
                continue;
            }
            if (row is null)
            {
                _deletes.Add(entry);
                continue;
            }
            _rows.Add(_batch, entry, delete: false);
            upserts++;
        }
        foreach (var entry in _deletes)
        {
            _rows.Add(_batch, entry, delete: true);
        }
        context.Arena.Encode(Definition.Name, _rows.Slices, upserts, _rows.Bytes, reset: false, view.Session.Blocks);
        _rows.EndBlock();
        _deletes.Clear();
        view.Entries.Clear();
    }

    /// <summary>
    /// Re-evaluates all subscribed rows for a session that has changed its subscriptions, or lost rows.
    /// </summary>
    /// <remarks>
    /// A player can measure what this costs its <see cref="SubscriptionBudget"/>. So the cost must not depend on how
    /// many hidden rows match a filter: the player could search an index or the map for them.
    /// </remarks>
    private void Refresh(FlushContext context, SessionFeed session, bool reset)
    {
        if (FindView(session) is not { } view)
        {
            return;
        }
        if (Definition.IsHidden)
        {
            SendDifference(context, view, new(), reset);
        }
        else if (HasRule)
        {
            context.UndoInFlight();
            SendDifference(context, view, RowsByRule(context, view), reset);
            context.RedoInFlight();
        }
        else
        {
            SendDifference(context, view, RowsByOwner(context, view), reset);
        }
        if (view.Filters.Count == 0)
        {
            Forget(session);
        }
    }

    private OrderedMap<TKey, TRow> RowsByOwner(FlushContext context, PrivateView view)
    {
        var rows = new OrderedMap<TKey, TRow>();
        var own = new OwnerFilter<TRow, TKey>(_table, view.Session.Viewer);
        foreach (var row in Durable(context, own.Rows(), own))
        {
            if (view.Wants(row))
            {
                rows.Set(_table.Typed.Key(row), row);
            }
        }
        return rows;
    }

    private OrderedMap<TKey, TRow> RowsByRule(FlushContext context, PrivateView view)
    {
        var rows = new OrderedMap<TKey, TRow>();
        foreach (var filter in view.Filters)
        {
            context.Reads += _table.Count;
            foreach (var row in filter.Rows())
            {
                if (IsVisibleTo(view.Session.Viewer, row))
                {
                    rows.Set(_table.Typed.Key(row), row);
                }
            }
        }
        return rows;
    }

    /// <summary>Sends the rows that differ from those sent before, or all of them for a reset.</summary>
    private void SendDifference(FlushContext context, PrivateView view, OrderedMap<TKey, TRow> target, bool reset)
    {
        var upserts = 0;
        foreach (var row in target)
        {
            if (reset || !ReferenceEquals(view.Sent.Find(_table.Typed.Key(row)), row))
            {
                _rows.AddRow(row);
                upserts++;
            }
        }
        if (!reset)
        {
            foreach (var row in view.Sent)
            {
                var key = _table.Typed.Key(row);
                if (target.Find(key) is null)
                {
                    _rows.AddKey(key);
                }
            }
        }
        context.Arena.Encode(Definition.Name, _rows.Slices, upserts, _rows.Bytes, reset, view.Session.Blocks);
        _rows.EndBlock();
        view.Sent = target;
    }

    private bool IsVisibleTo(PeerId viewer, TRow row)
    {
        var db = _table.Database;
        db.RuleReads = _ruleReads;
        try
        {
            return _table.IsVisibleTo(viewer, row, _ruleThrottle);
        }
        // A bug in the game must neither stop the world nor reveal a row.
        catch (Exception exception) when (exception is not OutOfMemoryException)
        {
            _output.VisibilityFailed(Definition.Name, exception);
            return false;
        }
        finally
        {
            db.RuleReads = null;
        }
    }

    private sealed class PrivateView(SessionFeed session)
    {
        public SessionFeed Session { get; } = session;

        /// <summary>
        /// False while the session is disconnected or has not caught up. It then gets all of its rows again.
        /// </summary>
        public bool IsLive => Session.Connected && Session.ResumeFrom is null;

        public List<RowFilter<TRow>> Filters { get; } = [];

        /// <summary>The entries of the batch that may concern the viewer, in ascending order.</summary>
        public List<int> Entries { get; } = [];

        /// <summary>The rows that the viewer was sent.</summary>
        public OrderedMap<TKey, TRow> Sent { get; set; } = new();

        public bool Wants(TRow row)
        {
            foreach (var filter in Filters)
            {
                if (filter.Matches(row))
                {
                    return true;
                }
            }
            return false;
        }
    }
}
