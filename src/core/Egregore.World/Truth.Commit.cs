using Egregore.Wire;
using Egregore.World.Journal;

namespace Egregore.World;

/// <content>
/// What follows a transaction. One that changes no durable table has no record in the journal. It may have read rows
/// that are not durable yet, so it shares the fate of the newest group: it is published with it, or undone with it.
/// </content>
public sealed partial class Truth
{
    private readonly ReadLog _reads = new();
    private readonly PartWriter _scratch = new();
    private readonly List<EmittedEvent> _events = [];
    private bool _hasSkippedTransactions;

    /// <summary>Where a spectator looks; null for other peers.</summary>
    internal Func<PeerId, Position?>? CameraOf { get; set; }

    /// <summary>Told of each durable change of a scheduled call: its row before and after. It must not write.</summary>
    internal Action<ScheduledCall?, ScheduledCall?>? CallChanged { get; set; }

    /// <summary>Told of the events that the sessions have just been sent. It must not write.</summary>
    internal Action<List<EmittedEvent>>? EventsSent { get; set; }

    /// <summary>The context in which all reducers run.</summary>
    internal ReducerContext Context => _context;

    /// <summary>The group that a new transaction has to wait for; null if everything is durable.</summary>
    private JournalGroup? NewestGroup => _open.IsEmpty ? _writing : _open;

    private bool IsJournalBehind =>
        _open.Length + _open.HeldBytes + (_writing?.HeldBytes ?? 0) > _options.GroupBytesMax;

    /// <summary>Whether the open transaction changes a durable table or a session.</summary>
    private bool NeedsRecord(in Call call) =>
        Db.Changes.Exists(static change => change.Table.Definition.IsDurable)
        || call is not ({ Kind: RecordKind.Action, Reducer: not null } or { Kind: RecordKind.Border });

    /// <summary>
    /// Returns the encoded size of what the open transaction keeps in memory only. A row that cannot be encoded throws
    /// here, where it fails its own transaction, and not later in a flush, where it would stop the world.
    /// </summary>
    private int MeasureUnjournaled()
    {
        var bytes = _context.EventBytes;
        foreach (var change in Db.Changes)
        {
            if (!change.Table.Definition.IsDurable)
            {
                bytes += ChangeWriter.Write(change, _scratch.Room(ChangeWriter.SizeMax(change)));
            }
        }
        return bytes;
    }

    /// <summary>Hands the committed transaction's changes and events to its group, or publishes them at once.</summary>
    private void Release(in Call call, int unjournaledBytes)
    {
        var isSmoothChanged = Db.Changes.Exists(static change => change.Table.Definition.ChangesSmoothField(change));
        var smoothTimeMs = isSmoothChanged ? (call.DueMs ?? WorldTimeMs) + LagMs : 0;
        if (NewestGroup is not { } group)
        {
            Publish(Transaction, Db.Changes, _context.Events!, smoothTimeMs);
            return;
        }
        group.LastTransaction = Transaction;
        group.Changes.AddRange(Db.Changes);
        group.Events.AddRange(_context.Events!);
        group.SmoothTimeMs = Math.Max(group.SmoothTimeMs, smoothTimeMs);
        group.HeldBytes += unjournaledBytes;
    }

    /// <summary>Transactions up to this one can no longer be undone: the next flush sends what they did.</summary>
    private void Publish(ulong transaction, List<RowChange> changes, List<EmittedEvent> events, long smoothTimeMs)
    {
        DurableTransaction = transaction;
        var rewinds = Definition.Motion?.RewindMs > 0;
        foreach (var change in changes)
        {
            if (rewinds && change.Table.Definition.SmoothFields.Count > 0)
            {
                change.Table.TrackSmooth(change, smoothTimeMs);
            }
            _publisher.Record(transaction, change);
            if (CallChanged is not null && change.Table.Definition == Definition.Scheduled)
            {
                CallChanged((ScheduledCall?)change.Before, (ScheduledCall?)change.After);
            }
            foreach (var watch in _watches)
            {
                watch.Record(change);
            }
        }
        _events.AddRange(events);
        _publisher.SmoothTimeMs = Math.Max(_publisher.SmoothTimeMs, smoothTimeMs);
    }

    /// <summary>The server time of the smoothed fields that a player drew when it made its newest step.</summary>
    private long? DrawnAtMs(PeerId player) =>
        States.Rewind?.ViewDelayMsOf(player) is { } delayMs
            ? WorldTimeMs + LagMs - Math.Min(States.Rules.RewindMs, delayMs + Definition.SmoothDelayMs)
            : null;

    /// <summary>The server's position of a player, or of a spectator's camera; null if it has none.</summary>
    private Position? ViewpointOf(PeerId peer) =>
        States.Find(peer) is { IsEmpty: false } state ? States.PositionOf(state) : CameraOf?.Invoke(peer);

    private void SendEvents()
    {
        if (_events.Count == 0)
        {
            return;
        }
        foreach (var session in _publisher.Sessions)
        {
            if (!session.Connected)
            {
                continue;
            }
            var position = ViewpointOf(session.Viewer);
            foreach (var emitted in _events)
            {
                if (emitted.Reaches(session.Viewer, position))
                {
                    _output.Send(session.Session, Kind.Event, emitted.Message);
                }
            }
        }
        EventsSent?.Invoke(_events);
        _events.Clear();
    }
}
