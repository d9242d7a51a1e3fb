using System.ComponentModel;
using Egregore.Wire;
using Egregore.World.Feeds;

namespace Egregore.World;

/// <summary>
/// Manages the sessions' subscriptions, and sends them row changes and events. It sends only what is durable, and only
/// within each session's view.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class Replicator
{
    // A client's area is two cells larger than its view, and is recentred when the player has moved two cells.
    private const int ViewSlackCells = 4;

    private readonly Transactor _transactor;
    private readonly ITransactorOutput _output;
    private readonly List<RowChange> _inFlight = [];
    private readonly List<EmittedEvent> _events = [];
    private readonly Publisher _publisher;

    internal Replicator(Transactor transactor, ITransactorOutput output, Publisher publisher) =>
        (_transactor, _output, _publisher) = (transactor, output, publisher);

    /// <summary>Where a spectator looks; null for other peers.</summary>
    internal Func<PeerId, Position?>? CameraOf { get; set; }

    /// <summary>
    /// Called with each durable change of a scheduled call: its row before and after. It must not write.
    /// </summary>
    internal Action<ScheduledCall?, ScheduledCall?>? CallChanged { get; set; }

    /// <summary>Called with the events that the sessions have just been sent. It must not write.</summary>
    public event Action<IReadOnlyList<EmittedEvent>>? EventsSent;

    /// <summary>
    /// Handles a <c>Subscribe</c> message. The first rows, or the difference for an area that moved, come with the next
    /// flush. A refusal is also sent to the session.
    /// </summary>
    public RefusalCode Subscribe(ulong session, ReadOnlySpan<byte> subscribe)
    {
        if (_transactor.Sessions.FindOpen(session) is not { } state)
            return RefusalCode.Unauthenticated;
        var error = SubscribeView.TryRead(subscribe, out var view);
        var (code, text) =
            error == VerifyError.None
                ? Subscribe(state.Feed, view)
                : (RefusalCode.Malformed, $"no subscription: {error}");
        if (code == RefusalCode.None)
            return code;
        var refusal = new Refusal
        {
            Code = code,
            Text = text,
            Subscription = error == VerifyError.None ? view.Id : 0,
        };
        _output.Send(session, Kind.Refusal, refusal.ToArray());
        return code;
    }

    /// <summary>Sends what has become durable since the last flush, as one batch for each session.</summary>
    public void Flush()
    {
        _transactor.Db.Shared?.Update();
        _transactor.Journal.CopyChanges(_inFlight);
        _publisher.Flush(_transactor.DurableTransaction, _inFlight, _transactor.WorldTimeMs);
        _inFlight.Clear();
        if (_events.Count > 0)
            SendEvents();
    }

    /// <summary>
    /// The rows of a table that a session has subscribed to and may see, in ascending key order, including changes that
    /// are not durable yet. Read them before the next transaction. None for an unknown session or table.
    /// </summary>
    internal IEnumerable<object> RowsSeenBy(ulong session, string table) =>
        _transactor.Sessions.Find(session) is { } state ? _publisher.Find(table)?.RowsSeenBy(state.Feed) ?? [] : [];

    /// <summary>Sends each session only the rows within the given number of cells of its player or camera.</summary>
    internal void BoundViews(int cells)
    {
        if (_transactor.Definition.Tables.Any(table => table.HasCells))
        {
            _publisher.ViewOf = peer =>
                ViewpointOf(peer) is { } position
                    ? CellRange.Around(Cell.Of(position, _transactor.Definition.Motion!.IsFlat), cells + ViewSlackCells)
                    : null;
        }
    }

    /// <summary>Queues changes and events that can no longer be undone, for the next flush.</summary>
    internal void Publish(ulong transaction, List<RowChange> changes, List<EmittedEvent> events, long smoothTimeMs)
    {
        var rewinds = _transactor.Definition.Motion?.RewindMs > 0;
        foreach (var change in changes)
        {
            if (rewinds && change.Table.Definition.SmoothFields.Count > 0)
                change.Table.TrackSmooth(change, smoothTimeMs);
            _publisher.Record(transaction, change);
            if (CallChanged is not null && change.Table.Definition == _transactor.Definition.Scheduled)
                CallChanged((ScheduledCall?)change.Before, (ScheduledCall?)change.After);
        }
        _events.AddRange(events);
        _publisher.SmoothTimeMs = Math.Max(_publisher.SmoothTimeMs, smoothTimeMs);
    }

    /// <summary>Transactions were undone, so no session waits for its join any longer.</summary>
    internal void OnUndone() => _publisher.Sessions.ForEach(static session => session.OpenedAt = 0);

    private (RefusalCode, string) Subscribe(SessionFeed session, in SubscribeView view)
    {
        var (id, options) = (view.Id, _transactor.Options);
        if (id is 0 or > ushort.MaxValue)
            return (RefusalCode.Malformed, "subscription ids must be 1 to 65535");
        if (_publisher.Find(view.TableName) is not { } feed)
            return (RefusalCode.UnknownTarget, "no such table");
        if (view.Cancel)
        {
            Publisher.Subscribe(session, id, feed, null);
            return (RefusalCode.None, "");
        }
        var table = feed.Definition;
        if (view.Area && view.Radius > WorldLimits.RadiusMax)
            return (RefusalCode.TooLarge, $"an area's radius must be at most {WorldLimits.RadiusMax} cells");
        if (table.HasCells && !view.Area && view.Index.Length > 0 && _publisher.ViewOf is not null)
            return (RefusalCode.BadArguments, $"table {table.Name} has cells: subscribe to an area, not to an index");
        var isNew = session.Find(id) is null && !session.Pending.Exists(pending => pending.Id == id);
        var countMax = options.SubscriptionsPerSessionMax;
        if (isNew && session.Subscriptions.Count + session.Pending.Count >= countMax)
            return (RefusalCode.Overloaded, $"a session can have at most {countMax} subscriptions");
        if (feed.ParseFilter(view, out var problem) is not { } filter)
            return (RefusalCode.BadArguments, problem);
        if (view.RowSchema == table.Schema.Hash)
            session.Patched.Add(feed);
        else if (session.Patched.Remove(feed))
            session.Unread.Add(feed);
        Publisher.Subscribe(session, id, feed, filter);
        return (RefusalCode.None, "");
    }

    /// <summary>The server's position of a player, or of a spectator's camera; null if it has none.</summary>
    private Position? ViewpointOf(PeerId peer) =>
        _transactor.Simulation.Avatars.Find(peer) is { IsEmpty: false } state
            ? _transactor.Simulation.Avatars.PositionOf(state)
            : CameraOf?.Invoke(peer);

    private void SendEvents()
    {
        foreach (var session in _publisher.Sessions)
        {
            if (!session.Connected || session.IsWithheld is not null)
                continue;
            var position = ViewpointOf(session.Viewer);
            foreach (var emitted in _events)
            {
                if (!(emitted.IsSimulated && session.Simulates) && emitted.Reaches(session.Viewer, position))
                    _output.Send(session.Session, Kind.Event, emitted.Message);
            }
        }
        EventsSent?.Invoke(_events);
        _events.Clear();
    }
}
