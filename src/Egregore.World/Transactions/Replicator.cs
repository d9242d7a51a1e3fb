using System.ComponentModel;
using Egregore.Protocol;
using Egregore.World.Replication;

namespace Egregore.World;

/// <summary>
/// Sends sessions the rows and events that are relevant to them. It sends only what is durable. The server alone
/// decides what is relevant, so a client asks for nothing.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class Replicator
{
    // A client keeps a predicted touch until a delta confirms its tick, also if the server has seen no touch.
    private const int ConfirmationMs = 250;

    private readonly Transactor _transactor;
    private readonly List<RowChange> _inFlight = [];
    private readonly List<EmittedEvent> _events = [];
    private readonly Dictionary<PeerId, (Viewer Viewer, Position? At)> _listeners = [];
    private readonly Publisher _publisher;
    private readonly RowHistory _history;

    internal Replicator(Transactor transactor, Publisher publisher, RowHistory history)
    {
        _transactor = transactor;
        _publisher = publisher;
        _history = history;
        publisher.ViewpointOf = transactor.Definition.Motion is null ? static _ => default(Position) : ViewpointOf;
    }

    /// <summary>Where a spectator looks; null for other peers.</summary>
    internal Func<PeerId, Position?>? CameraOf { get; set; }

    /// <summary>The session whose client predicts a seat on top of its deltas; 0 if there is none.</summary>
    internal Func<PeerId, ulong> PredictingSessionOf { get; set; } = static _ => 0;

    /// <summary>
    /// Called with each durable change of a scheduled call: its row before and after. It must not write.
    /// </summary>
    internal Action<ScheduledCall?, ScheduledCall?>? CallChanged { get; set; }

    /// <summary>Whether the last flush has left rows or events waiting for a budget or a slow client.</summary>
    internal bool HasBacklog => _publisher.HasBacklog;

    /// <inheritdoc cref="Publisher.DistantRowsMs"/>
    internal int DistantRowsMs
    {
        get => _publisher.DistantRowsMs;
        set => _publisher.DistantRowsMs = value;
    }

    /// <inheritdoc cref="Publisher.RecordCounts"/>
    internal (long Encoded, long Sent) RecordCounts => _publisher.RecordCounts;

    internal SightRule Sights => _publisher.Sights;

    /// <summary>The last transaction that a flush has covered.</summary>
    internal ulong FlushedTransaction { get; private set; }

    /// <summary>Called with the events that have just become durable. It must not write.</summary>
    public event Action<IReadOnlyList<EmittedEvent>>? EventsSent;

    /// <summary>Sends what has become durable since the last flush, as one delta for each session.</summary>
    public void Flush()
    {
        _transactor.Shared?.Update();
        _publisher.Timeline.BeginFlush(_transactor.DurableTransaction);
        _history.EndDelta(_publisher.Timeline.TimeMs);
        if (_events.Count > 0)
            QueueEvents();
        Invariant.Check(!_transactor.Db.IsInTransaction);
        if (_transactor.Simulation.SeatRules is not null)
            _publisher.Viewers.ForEach(ConfirmTick);
        _transactor.Journal.CopyChanges(_inFlight);
        _publisher.Flush(_transactor.DurableTransaction, _inFlight, _transactor.HostTimeMs);
        FlushedTransaction = _transactor.DurableTransaction;
        _inFlight.Clear();
        if (_events.Count > 0)
            EventsSent?.Invoke(_events);
        _events.Clear();
    }

    /// <summary>
    /// The rows of a table that are relevant to a session, in ascending key order. Read them before the next
    /// transaction. None for an unknown or disconnected session, or an unknown table.
    /// </summary>
    internal IEnumerable<object> RowsSeenBy(ulong session, string table) =>
        _transactor.Sessions.Find(session)?.Viewer.Views?.Find(view => view.Feed.Definition.Name == table) is { } view
            ? view.Feed.RowsOf(view)
            : [];

    /// <summary>The viewer whose client predicts a seat's rules; null if there is none.</summary>
    internal Viewer? PredictorOf(PeerId seat) => _transactor.Sessions.Find(PredictingSessionOf(seat))?.Viewer;

    /// <summary>Queues changes and events that can no longer be undone, for the next flush.</summary>
    internal void Publish(List<RowChange> changes, List<EmittedEvent> events)
    {
        foreach (var change in changes)
        {
            _history.Add(change);
            _publisher.Record(change);
            if (CallChanged is not null && change.Table.Definition == _transactor.Definition.Scheduled)
                CallChanged((ScheduledCall?)change.Before, (ScheduledCall?)change.After);
        }
        _events.AddRange(events);
    }

    /// <summary>Call it after each transaction, before the journal takes its changes and events.</summary>
    /// <param name="call">What it has run.</param>
    /// <param name="timeMs">The time that clients draw it at.</param>
    internal void OnCommitted(in TransactionCall call, long timeMs)
    {
        if (_publisher.Viewers.Count == 0)
            return;
        var (number, changes) = (_transactor.Transaction, _transactor.Db.Changes);
        var events = _transactor.Context.Events!;
        if (call.DueMs is null)
            _publisher.Reliable.Add(number, changes, isCall: call.Request != 0);
        var drawnWith = _publisher.Timeline.Add(number, changes, events.Count > 0, timeMs);
        var session = call.Author?.Session ?? 0;
        var isSeatRule = call.Author is not null && call.Request == 0;
        for (var i = 0; i < events.Count; i++)
            events[i] = events[i] with { DrawnWith = drawnWith, Author = session, IsOfSeatRule = isSeatRule };
        if (call.Author is not { Views: not null } author)
            return;
        if (isSeatRule && changes.Count + events.Count > 0)
            author.RuleTicks.Enqueue((number, call.PredictedTick));
        foreach (var change in changes)
        {
            // The client has the seat's own rows from its prediction, so they need not leave the fast lane.
            var isPredicted = isSeatRule && change.After is { } row && change.Table.SeatOf(row) == call.Sender;
            if (change.Table.Definition.IsRanked && !isPredicted)
                author.Written.Enqueue((number, change));
        }
    }

    /// <summary>Transactions were undone, so no session waits for its join any longer.</summary>
    internal void OnUndone()
    {
        _publisher.Reliable.RemoveAfter(_transactor.DurableTransaction);
        _publisher.Timeline.RemoveAfter(_transactor.DurableTransaction);
        foreach (var viewer in _publisher.Viewers)
        {
            viewer.OpenedAt = 0;
            viewer.Written.Clear();
            viewer.RuleTicks.Clear();
        }
    }

    /// <summary>Finds the last tick whose seat rules a viewer's next delta includes.</summary>
    private void ConfirmTick(Viewer viewer)
    {
        var rules = viewer.RuleTicks;
        while (rules.TryPeek(out var rule) && rule.Transaction <= _transactor.DurableTransaction)
            rules.Dequeue();
        var tick = rules.TryPeek(out var undurable) ? undurable.Tick - 1 : (uint)_transactor.Simulation.Tick;
        var predicts = PredictingSessionOf(viewer.Player) != 0;
        viewer.ConfirmedTick = predicts ? (ushort)tick : null;
        viewer.IsAnswered |= predicts && _transactor.HostTimeMs - viewer.SentMs >= ConfirmationMs;
    }

    /// <summary>The server's position of a player, or of a spectator's camera; null if it has none.</summary>
    private Position? ViewpointOf(PeerId peer)
    {
        // The camera comes first, since a bot may play the former seat of a spectator.
        if (CameraOf?.Invoke(peer) is { } camera)
            return camera;
        var avatars = _transactor.Simulation.Avatars;
        return avatars.Find(peer) is { IsEmpty: false } state ? avatars.PositionOf(state) : null;
    }

    private void QueueEvents()
    {
        var hasAreas = _events.Exists(static emitted => emitted.Recipient is null);
        foreach (var viewer in _publisher.Viewers)
        {
            if (viewer.IsDelayed)
                continue;
            _listeners[viewer.Player] = (viewer, hasAreas ? ViewpointOf(viewer.Player) : null);
            foreach (var seat in viewer.Seats)
                _listeners[seat.Player] = (viewer, hasAreas ? ViewpointOf(seat.Player) : null);
        }

        foreach (var emitted in _events)
        {
            if (emitted.Recipient is not { } player)
                QueueForArea(emitted);
            else if (_listeners.TryGetValue(player, out var listener))
                Queue(emitted, listener.Viewer);
        }

        _listeners.Clear();
    }

    private void QueueForArea(in EmittedEvent emitted)
    {
        // The seats of one viewer follow each other, and share one message.
        Viewer? last = null;
        foreach (var (player, (viewer, at)) in _listeners)
        {
            if (viewer != last && emitted.Reaches(player, at))
                Queue(emitted, last = viewer);
        }
    }

    private void Queue(in EmittedEvent emitted, Viewer viewer)
    {
        if (viewer.Simulates(emitted.SimulatedTick))
            return;
        viewer.Events.Add((emitted.Message, TimingOf(emitted, viewer)));
        viewer.EventBytes += emitted.Message.Length;
    }

    private EventTiming TimingOf(in EmittedEvent emitted, Viewer viewer)
    {
        if (emitted.Author == viewer.Session)
            return emitted.IsOfSeatRule ? EventTiming.OfOwnRule : default;
        if (emitted.DrawnWith == DrawnWith.Arrival)
            return default;
        return new(_publisher.Timeline.TimeMs, emitted.DrawnWith == DrawnWith.Interpolation);
    }
}
