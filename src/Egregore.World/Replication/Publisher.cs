using System.Runtime.InteropServices;
using Egregore.Protocol;
using Egregore.World.Journal;

namespace Egregore.World.Replication;

/// <summary>Sends each viewer one delta per flush, within its budget and its window.</summary>
/// <remarks>
/// A delta has all changes of the tables that travel whole, all removals, the effects of the viewer's own calls and the
/// places that have come into range. The other changes share what is left, by priority times age, so none starves. This
/// is the priority accumulator of Tribes (Frohnmayer and Gift, 2000), which Iris and Netcode for Entities use too.
/// Updates of fast rows are chosen in the same way, and sent as datagrams while the viewer has a channel.
/// </remarks>
internal sealed class Publisher : ITableVisitor<Feed>
{
    // A page applies this many rows well within a frame.
    private const int RankedRowsMax = 4_096;

    // However much else a delta has, ranked rows get this much.
    private const int RankedBytesMin = 256;

    // Beyond this, waiting events are sent although the window is closed.
    private const int EventBytesMax = 256 * 1_024;

    // An envelope, and the header of its WebSocket frame.
    private const int MessageOverheadBytes = 12;

    // A larger buffer is released after the flush that needed it.
    private const int BufferBytesMax = 1 << 20;

    private readonly Database _db;
    private readonly Feed?[] _feeds;

    // The feeds whose rows depend on where a viewer is.
    private readonly Feed[] _localFeeds;
    private readonly bool[] _changedTables;
    private readonly List<Candidate> _ranked = [];
    private readonly LoadSlice _slice = new();
    private readonly PriorityQueue<int, double> _queue = new();
    private PartWriter _records = new();
    private PartWriter _sections = new();
    private PartWriter _message = new();
    private List<RowChange> _inFlight = [];
    private (long Encoded, long Sent) _recordCounts;
    private bool _isDurableShown;
    private bool _holdsDistant;

    public Publisher(Database db, ITransactorOutput output)
    {
        _db = db;
        Output = output;
        Sights = new SightRule(db, output);
        (_feeds, _changedTables) = (new Feed?[db.Tables.Length], new bool[db.Tables.Length]);
        for (var i = 0; i < _feeds.Length; i++)
        {
            db.Tables[i].Definition.IsFogged =
                db.Tables[i].Definition.IsControlled && db.Definition.HidesPositions?.Value == true;
            _feeds[i] = db.Tables[i].Definition is { IsSystem: false, IsHidden: false }
                ? db.Tables[i].Accept(this)
                : null;
        }

        _localFeeds =
        [
            .. _feeds.OfType<Feed>().Where(feed => feed.Definition.Range > 0 || feed.Definition.FollowsPlayers),
        ];
        Reliable = new ReliableTransactions(_feeds);
        Timeline = new TimelineNotes(_feeds);
    }

    Feed ITableVisitor<Feed>.Visit<TRow, TKey>(Table<TRow, TKey> table) => new Feed<TRow, TKey>(this, table);

    public ITransactorOutput Output { get; }

    public SightRule Sights { get; }

    public ReliableTransactions Reliable { get; }

    public TimelineNotes Timeline { get; }

    /// <summary>The connected viewers.</summary>
    public List<Viewer> Viewers { get; } = [];

    /// <summary>Whether players move, and so may be drawn in the past.</summary>
    public bool HasMotion => !_db.Definition.IsStill;

    /// <summary>A rollback room resets a viewer within its connection, which would leave a delta unfinished.</summary>
    public bool CanSlice => Output is IPartOutput && !_db.Definition.IsRollback;

    /// <summary>The position around which a player is sent rows with cells; null while it has none.</summary>
    public Func<PeerId, Position?> ViewpointOf { get; set; } = static _ => null;

    /// <summary>
    /// For load shedding: a viewer gets the updates of its distant ranked rows once in this time; 0 for every flush.
    /// </summary>
    public int DistantRowsMs { get; set; }

    public long FlushCount { get; private set; }

    /// <summary>How many records were encoded so far, and how many were sent.</summary>
    public (long Encoded, long Sent) RecordCounts => _recordCounts;

    /// <summary>Whether the last flush has left something to send.</summary>
    public bool HasBacklog { get; private set; }

    /// <summary>Scratch space for the feeds.</summary>
    public HashSet<Place> Places { get; } = [];

    private DatagramWriter Datagrams => field ??= new();

    /// <summary>Starts a connection. Its first delta has all its rows.</summary>
    public void Connect(Viewer viewer)
    {
        Disconnect(viewer);
        viewer.IsConnected = true;
        viewer.IsReset = true;
        viewer.IsPaused = false;
        Viewers.Add(viewer);
    }

    public void Disconnect(Viewer viewer)
    {
        if (!viewer.IsConnected)
            return;
        Viewers.Remove(viewer);
        Reset(viewer);
        viewer.IsConnected = false;
        viewer.EventBytes = 0;
        viewer.Lane = null;
        viewer.Events.Clear();
        viewer.Written.Clear();
    }

    /// <summary>Ends a viewer's views, so that its next delta replaces all its rows.</summary>
    public static void Reset(Viewer viewer)
    {
        viewer.Views?.ForEach(static view => view.Feed.Close(view));
        viewer.Views = null;
        viewer.Viewpoints.HaveMoved = true;
        viewer.IsReset = true;
        viewer.IsMidDelta = false;
    }

    /// <summary>Ends a viewer's views of the tables that it now skips. Its client keeps the rows that it has.</summary>
    public static void CloseSkipped(Viewer viewer)
    {
        foreach (var view in viewer.Views?.FindAll(view => viewer.Skips!(view.Feed.Definition)) ?? [])
        {
            view.Feed.Close(view);
            viewer.Views!.Remove(view);
        }
    }

    /// <summary>Records a durable change.</summary>
    public void Record(in RowChange change)
    {
        _changedTables[change.Table.Definition.Ordinal] = true;
        _feeds[change.Table.Definition.Ordinal]?.Record(change);
    }

    /// <summary>Puts all tables back to their durable state, until the end of the flush.</summary>
    public void ShowDurableState()
    {
        if (_isDurableShown)
            return;
        _isDurableShown = true;
        _db.BeginReading();
        for (var i = _inFlight.Count - 1; i >= 0; i--)
            _inFlight[i].Table.Swap(_inFlight[i].After, _inFlight[i].Before);
    }

    /// <param name="transaction">The last durable transaction.</param>
    /// <param name="inFlight">The changes that are not durable yet, oldest first.</param>
    /// <param name="nowMs">The host's clock.</param>
    public void Flush(ulong transaction, List<RowChange> inFlight, long nowMs)
    {
        (FlushCount, _inFlight, HasBacklog) = (FlushCount + 1, inFlight, false);
        var needsViewpoints = Array.Exists(_localFeeds, static feed => feed.IsWatched);
        foreach (var viewer in Viewers)
        {
            if (needsViewpoints || viewer.Views is null)
                UpdateViewpoints(viewer);
        }

        foreach (var feed in _feeds)
            feed?.Encode(_changedTables, Timeline.MovedMs, nowMs);
        Array.Clear(_changedTables);
        foreach (var viewer in Viewers)
        {
            MoveViews(viewer, transaction, nowMs);
            MarkOwnDeletions(viewer, transaction);
        }

        foreach (var feed in _feeds)
            feed?.Distribute();
        Reliable.Hurry(transaction);
        for (var i = 0; _isDurableShown && i < inFlight.Count; i++)
            inFlight[i].Table.Swap(inFlight[i].Before, inFlight[i].After);
        // Priorities read no tables, so they need not undo anything.
        _isDurableShown = true;
        for (var i = 0; i < Viewers.Count; i++)
        {
            var viewer = Viewers[i];
            Send(viewer, transaction, nowMs);
            HasBacklog |= viewer.Lane is { IsWaiting: true };
        }

        _isDurableShown = false;
        _recordCounts.Encoded += _slice.Count;
        _slice.Clear();
        Recycle(ref _records);
    }

    private static void Recycle(ref PartWriter writer)
    {
        writer = writer.Length > BufferBytesMax ? new() : writer;
        writer.Clear();
    }

    private static void ShowSeats(Viewer viewer, ulong transaction)
    {
        PeerId[] seats = [.. viewer.Seats.Where(seat => seat.OpenedAt <= transaction).Select(seat => seat.Player)];
        viewer.HaveSeatsChanged = seats.Length < viewer.Seats.Count;
        // The client awaits the transaction of a seat's join.
        viewer.IsAnswered = true;
        if (seats.SequenceEqual(viewer.ShownSeats))
            return;
        viewer.ShownSeats = seats;
        viewer.Views?.ForEach(static view => view.Feed.OnSeatsChanged(view));
    }

    private static void MarkOwnDeletions(Viewer viewer, ulong transaction)
    {
        foreach (var (number, change) in viewer.Written)
        {
            if (number <= transaction && change.After is null && FindHolder(viewer, change) is var (view, member))
                view.OnOwnDeletion(member);
        }
    }

    private static void HurryOwnRows(Viewer viewer, ulong transaction)
    {
        for (; viewer.Written.TryPeek(out var own) && own.Transaction <= transaction; viewer.Written.Dequeue())
        {
            if (own.Change.After is not null && FindHolder(viewer, own.Change) is var (view, member))
                view.HurryOwn(member);
        }
    }

    private static (View View, Member Member)? FindHolder(Viewer viewer, in RowChange change)
    {
        foreach (var view in CollectionsMarshal.AsSpan(viewer.Views))
        {
            if (view.Feed.Definition != change.Table.Definition)
                continue;
            if (view.Feed.FindMember(view, (change.After ?? change.Before)!) is { } member)
                return (view, member);
        }

        return null;
    }

    private void OpenViews(Viewer viewer)
    {
        viewer.Views = [];
        foreach (var feed in _feeds)
        {
            if (feed is not null && viewer.Skips?.Invoke(feed.Definition) != true)
                viewer.Views.Add(feed.Open(viewer));
        }
    }

    private void UpdateViewpoints(Viewer viewer)
    {
        var count = Math.Min(1 + viewer.Seats.Count, ProtocolLimits.SeatsMax);
        for (var i = 0; i < count; i++)
        {
            var seat = i == 0 ? viewer.Player : viewer.Seats[i - 1].Player;
            viewer.Viewpoints.Set(i, Viewpoint.Of(ViewpointOf(seat), Sights.Of(seat)));
        }

        for (var i = count; i < viewer.Viewpoints.Seats.Length; i++)
            viewer.Viewpoints.Set(i, null);
    }

    private void MoveViews(Viewer viewer, ulong transaction, long nowMs)
    {
        var mayLoad = viewer.Budget?.Loads.TryTake(0, nowMs) != false && viewer.Window is not { Room: <= 0 };
        if (viewer.HaveSeatsChanged)
            ShowSeats(viewer, transaction);
        if (viewer.Views is null)
        {
            if (!mayLoad || viewer.OpenedAt > transaction)
                return;
            OpenViews(viewer);
        }

        if (!viewer.Viewpoints.HaveMoved && viewer.NewNeighbours is null)
            return;
        // The durable rows of a player who has just left the fog still say where it was hiding.
        var isEarly = viewer.NeighboursAt > transaction;
        foreach (var view in viewer.Views!)
        {
            if (view.Feed.Definition.Range > 0 && viewer.Viewpoints.HaveMoved)
                view.Feed.Follow(view, viewer.Viewpoints.Seats, mayLoad);
            if (view.Feed.Definition.FollowsPlayers && viewer.NewNeighbours is { } neighbours)
                view.Feed.Follow(view, neighbours, mayLoad: !(isEarly && view.Feed.Definition.IsFogged));
        }

        (viewer.Viewpoints.HaveMoved, viewer.NewNeighbours) = (!mayLoad, isEarly ? viewer.NewNeighbours : null);
        HasBacklog |= !mayLoad;
    }

    private void Send(Viewer viewer, ulong transaction, long nowMs)
    {
        HasBacklog |= viewer.Views is null && viewer.OpenedAt <= transaction;
        if (viewer.Views is null)
            return;
        viewer.Lane?.Update(nowMs);
        var isLoaded = !viewer.IsReset || SendSlice(viewer, transaction);
        var loadedBytes = viewer.LoadedBytes;
        viewer.Budget?.Loads.Charge((int)Math.Min(loadedBytes, int.MaxValue));
        viewer.LoadedBytes = 0;
        HurryOwnRows(viewer, transaction);
        HasBacklog |= !isLoaded;
        if (!isLoaded || viewer is { DueViews.Count: 0, Events.Count: 0, IsAnswered: false, IsReset: false })
            return;
        HasBacklog |= viewer.IsPaused;
        if (viewer is { IsPaused: true, IsAnswered: false, IsReset: false, EventBytes: <= EventBytesMax })
            return;
        // The viewers take turns, so that each flush has as much to do.
        var period = DistantRowsMs == 0 ? 0 : (nowMs + (long)(viewer.Player.Low >> 32)) / DistantRowsMs;
        (_holdsDistant, viewer.DistantPeriod) = (DistantRowsMs > 0 && period == viewer.DistantPeriod, period);
        var budget = viewer.Budget?.Changes.Refill(nowMs) ?? long.MaxValue;
        // Both lanes may spend the budget, and then repay the debt together. So neither starves the other.
        if (Math.Min(viewer.Lane?.Room ?? 0, budget) is > 0 and var fastRoom)
            SendDatagrams(viewer, fastRoom, nowMs);
        var room = Math.Min(viewer.Window?.Portion ?? long.MaxValue, budget);
        var isAwaited = viewer.IsAnswered && budget > 0 && viewer.Window is not { TakesAnswer: false };
        if (room > 0 || isAwaited || viewer.IsReset || viewer.EventBytes > EventBytesMax)
            SendDelta(viewer, transaction, room, loadedBytes, nowMs);
        else if (viewer.Window?.Probe(nowMs) is > 0 and var ack)
            SendMessage(viewer, new DeltaHeader(IsReset: false, ack, viewer.SentTransaction, TimeMs: 0));
        HasBacklog |= room <= 0 || viewer.DueViews.Count > 0;
    }

    /// <summary>
    /// Sends the next rows of large tables, as parts of the first delta, so that the client applies them all at once.
    /// Returns whether the rest of that delta can follow.
    /// </summary>
    private bool SendSlice(Viewer viewer, ulong transaction)
    {
        if (viewer.Views!.Find(static view => view.UnsentBlocks is not null) is not { } view)
            return true;
        var output = (IPartOutput)Output;
        if (viewer.EventBytes > EventBytesMax)
            SendEvents(viewer);
        if (!output.HasRoom(viewer.Session))
            return false;
        if (!viewer.IsMidDelta)
            new DeltaHeader(IsReset: true, Ack: 0, transaction, TimeMs: 0).Write(_sections);
        viewer.IsMidDelta = true;
        foreach (var (_, pending) in view.Pending)
            Choose(new Candidate(view, pending));
        // While a view waits, an empty section tells its client that the join goes on.
        view.Unsent |= SectionParts.Clock;
        if (view.Loading.Count == 0)
            _recordCounts.Sent += _slice.ChooseFor(view, _records);
        WriteSection(view, room: 0);
        output.SendParts(viewer.Session, _sections.Written.Span, isLast: false);
        Recycle(ref _sections);
        if (view.Loading.Count > 0 || view.UnsentBlocks!.First is not null)
            return false;
        view.UnsentBlocks = null;
        return SendSlice(viewer, transaction);
    }

    /// <summary>Its header has an earlier transaction, so an empty delta follows with the current one.</summary>
    private void EndSlices(Viewer viewer)
    {
        ((IPartOutput)Output).SendParts(viewer.Session, _sections.Written.Span, isLast: true);
        Recycle(ref _sections);
        viewer.IsMidDelta = false;
        viewer.IsReset = false;
        viewer.IsAnswered = true;
    }

    private void SendEvents(Viewer viewer)
    {
        foreach (var (message, timing) in viewer.Events)
            Output.SendEvent(viewer.Session, timing, message);
        viewer.Events.Clear();
        viewer.EventBytes = 0;
    }

    private void SendDatagrams(Viewer viewer, long room, long nowMs)
    {
        _ranked.Clear();
        foreach (var view in viewer.DueViews)
        {
            if (!view.TakesDatagrams)
                continue;
            StopDeletedRows(view);
            var holds = HoldsDistant(view);
            foreach (var (_, pending) in view.Pending)
            {
                if (view.IsForDatagram(pending) && !(holds && pending.IsDistant))
                    _ranked.Add(new Candidate(view, pending));
            }
        }

        ChooseRanked(viewer, Math.Max(room, RankedBytesMin));
        foreach (var view in viewer.DueViews)
        {
            // Any other section has the clock too.
            var isOnlyClock =
                view is { IsClockDue: true, Unsent: SectionParts.None } && (view.Pending.Count == 0 || _holdsDistant);
            if (view.Chosen.Count > 0 || (isOnlyClock && view.TakesDatagrams))
                Datagrams.Add(view, _records.Written.Span, nowMs);
        }

        Datagrams.Send(viewer, Timeline.TimeMs, nowMs);
    }

    /// <summary>
    /// If a row's removal is delayed by a lost packet, dead reckoning must not carry it through a wall.
    /// </summary>
    private void StopDeletedRows(View view)
    {
        foreach (var (version, baseline, isMoving) in view.LastVersions)
        {
            if (!isMoving)
                continue;
            var start = _records.Length;
            view.Feed.Encoder.WriteRecord(baseline!.Acked.Version, version, view.Feed.ClockMs, _records);
            if (SizeOf(start.._records.Length) <= DatagramWriter.RecordBytesMax)
                view.Chosen.Add((baseline.Member.Handle, start.._records.Length, baseline));
        }
    }

    private void SendDelta(Viewer viewer, ulong transaction, long room, long loadedBytes, long nowMs)
    {
        _ranked.Clear();
        foreach (var view in viewer.DueViews)
        {
            var isWhole = viewer.IsReset || !view.Feed.Definition.IsRanked;
            var holds = HoldsDistant(view);
            foreach (var (_, pending) in view.Pending)
            {
                if (isWhole || pending.IsUrgent)
                    room -= Choose(new Candidate(view, pending));
                else if (!view.IsForDatagram(pending) && !(holds && pending.IsDistant))
                    _ranked.Add(new Candidate(view, pending));
            }
        }

        ChooseRanked(viewer, Math.Max(room - viewer.EventBytes, RankedBytesMin));
        var isTimed = false;
        foreach (var view in viewer.DueViews)
            isTimed |= WriteSection(view, room) && view.Feed.IsTimed;
        viewer.DueViews.RemoveAll(static view => !(view.IsDue = view.Pending.Count > 0 || view.IsClockDue));
        if (_sections.Length == 0 && viewer is { Events.Count: 0, IsAnswered: false, IsReset: false })
            return;
        var bytes = _sections.Length + viewer.EventBytes + ((1 + viewer.Events.Count) * MessageOverheadBytes);
        viewer.Budget?.Changes.Charge(viewer.IsReset ? 0 : (int)Math.Clamp(bytes - loadedBytes, 0, int.MaxValue));
        var ack = viewer.Window?.Add(bytes, nowMs) ?? 0;
        var timeMs = isTimed && !viewer.IsReset ? Timeline.TimeMs : 0;
        if (viewer.IsMidDelta)
            EndSlices(viewer);
        if (_sections.Length > 0 || ack != 0 || viewer.IsAnswered || viewer.IsReset)
        {
            SendMessage(viewer, new(viewer.IsReset, ack, transaction, timeMs) { ConfirmedTick = viewer.ConfirmedTick });
            viewer.SentMs = nowMs;
        }

        SendEvents(viewer);
        viewer.IsReset = false;
        viewer.IsAnswered = false;
    }

    /// <summary>A smoothed row that waits is drawn in the wrong place, and a few of them save little time.</summary>
    private bool HoldsDistant(View view)
    {
        const int UnheldRowsMax = 16;
        var movingRows = view.MovingCount + view.Pending.Count;
        return _holdsDistant && (view.Feed.Definition.SmoothFields.Count == 0 || movingRows > UnheldRowsMax);
    }

    /// <summary>Chooses all ranked rows if they fit, and otherwise the most important ones.</summary>
    private void ChooseRanked(Viewer viewer, long room)
    {
        var ranked = CollectionsMarshal.AsSpan(_ranked);
        var left = ranked.Length > RankedRowsMax ? -1 : room;
        for (var i = 0; i < ranked.Length && left >= 0; i++)
            left -= SizeOf(RecordOf(ranked[i]));
        if (left >= 0)
        {
            foreach (ref var candidate in ranked)
                Choose(candidate);
            return;
        }

        for (var i = 0; i < ranked.Length; i++)
        {
            var (feed, member) = (ranked[i].View.Feed, ranked[i].Row.Member);
            var place = member.Channel.Place;
            var hasCell = feed.Definition.Range > 0 && !place.IsPlayer;
            var distance = hasCell ? viewer.Viewpoints.CellsTo(place, feed.Definition.IsFlat) : 0;
            var age = 1 + FlushCount - ranked[i].Row.SinceFlush;
            _queue.Enqueue(i, -feed.PriorityOf(member.Entry) * age / (1 + distance));
        }

        for (var count = 0; room > 0 && count < RankedRowsMax && _queue.TryDequeue(out var next, out _); count++)
            room -= Choose(ranked[next]);
        _queue.Clear();
    }

    /// <summary>Adds a pending row to the delta, and returns its size.</summary>
    private int Choose(in Candidate candidate)
    {
        var record = RecordOf(candidate);
        if (SizeOf(record) > DatagramWriter.RecordBytesMax && candidate.IsForDatagram)
            candidate.View.Hurry(candidate.Row.Member);
        else
            candidate.View.Choose(candidate, record);
        _recordCounts.Sent++;
        return SizeOf(record);
    }

    /// <summary>Viewers who hold the same version share one record.</summary>
    private Range RecordOf(in Candidate candidate)
    {
        var (had, entry) = (candidate.Base, candidate.Row.Member.Entry);
        ref var record = ref had is null ? ref entry.Version.Whole : ref had.Update;
        if (record.Flush == FlushCount)
            return record.Bytes;
        var (feed, start) = (candidate.View.Feed, _records.Length);
        feed.Encoder.WriteRecord(had, entry.Version, feed.ClockMs, _records);
        _recordCounts.Encoded++;
        record = (FlushCount, start.._records.Length);
        return record.Bytes;
    }

    /// <summary>A handle usually takes one or two more bytes.</summary>
    private static int SizeOf(Range record) => record.End.Value - record.Start.Value + 2;

    /// <summary>Returns false if the view has nothing to say in this delta.</summary>
    private bool WriteSection(View view, long room)
    {
        var feed = view.Feed;
        // The budget goes to the living rows first.
        if (_sections.Length >= room)
            view.LastVersions.Clear();
        if (view.OwnRows.Count + view.LastVersions.Count > 0)
            view.Unsent |= SectionParts.Timeline;
        var parts = view.Unsent | (view.ClockMs == feed.ClockMs ? 0 : SectionParts.Clock);
        var hasNews = (view.Unsent & ~SectionParts.Layout) != 0 || view is { IsClockDue: true, TakesDatagrams: false };
        if (!hasNews && view.Removed.Count + view.Chosen.Count == 0)
            return false;
        new SectionHead(feed.Definition.Ordinal, parts).Write(_sections);
        if (parts.HasFlag(SectionParts.Layout))
        {
            _sections.Text(feed.Definition.Name);
            feed.Encoder.Layout.Write(_sections);
            view.LayoutDelta = view.Viewer.Lane?.NextDelta ?? 0;
        }

        if (parts.HasFlag(SectionParts.Clock))
            _sections.Varint((ulong)feed.ClockMs);
        if (parts.HasFlag(SectionParts.Cells))
            view.Cells.Write(_sections);
        if (parts.HasFlag(SectionParts.Timeline))
            WriteTimeline(view, room);
        _sections.Varint((ulong)view.Removed.Count);
        for (var i = 0; i < view.Removed.Count; i++)
            _sections.Signed(view.Removed[i] - (i == 0 ? 0 : view.Removed[i - 1]));
        _sections.Varint((ulong)view.Chosen.Count);
        var records = _records.Written.Span;
        for (var i = 0; i < view.Chosen.Count; i++)
        {
            _sections.Signed(view.Chosen[i].Handle - (i == 0 ? 0 : view.Chosen[i - 1].Handle));
            _sections.Raw(records[view.Chosen[i].Bytes]);
        }

        (view.Unsent, view.ClockMs) = (SectionParts.None, feed.ClockMs);
        view.SentClock = (feed.ClockMs, 0);
        view.Removed.Clear();
        view.EndSection();
        return true;
    }

    private void WriteTimeline(View view, long room)
    {
        _sections.Varint((ulong)view.OwnRows.Count);
        foreach (var mark in view.OwnRows)
            _sections.Varint((ulong)mark);
        for (var i = 0; i < view.LastVersions.Count && _sections.Length < room; i++)
        {
            var (version, baseline, _) = view.LastVersions[i];
            _sections.Varint((ulong)(DeltaReader.FirstHeldRow + baseline?.Member.Handle ?? DeltaReader.BriefRow));
            view.Feed.Encoder.WriteRecord(baseline?.Reliable, version, view.Feed.ClockMs, _sections);
        }

        _sections.Varint(0);
        view.OwnRows.Clear();
        view.LastVersions.Clear();
    }

    private void SendMessage(Viewer viewer, in DeltaHeader header)
    {
        (header with { StartsCount = viewer.Lane?.CountDelta() == true }).Write(_message);
        _message.Raw(_sections.Written.Span);
        viewer.SentTransaction = header.Transaction;
        Output.Send(viewer.Session, Kind.Delta, _message.Written.Span);
        Recycle(ref _sections);
        Recycle(ref _message);
    }
}
