using System.ComponentModel;
using Egregore.Protocol;
using Egregore.World.Replication;

namespace Egregore.World.Client;

/// <summary>
/// Client-side prediction in a replicated world. Its scope is the local seats with their controlled rows, their seat
/// rules and their pending calls, and the rows of linked neighbours.
/// </summary>
/// <remarks>
/// <para>
/// Predictions lie on top of the server's rows: the cache calls <see cref="Undo"/>, applies a delta, and calls
/// <see cref="Redo"/>. A neighbour's rows are then stepped again from the server's version.
/// </para>
/// <para>
/// A local seat's rows are not, since deltas may be rounded or late. They change only by its steps and calls, until the
/// server finds a wrong checksum and sends the exact ones to <see cref="Reconcile"/>.
/// </para>
/// <para>
/// A call is repeated until its transaction has arrived, and a seat rule until a delta confirms its tick. A touch that
/// has deleted a row is repeated until the server has deleted that too, or has clearly not.
/// </para>
/// </remarks>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class Predictor : ISeatRuleRunner
{
    // If a target has moved, the server sees the same touch a few ticks later. The row must not flash up in between.
    private const int DeletedMsMin = 150;

    // Without deltas, as in an outage, the oldest touches are undone.
    private const int RulesMax = 256;

    private readonly ClientCache _cache;
    private readonly Simulation _simulation;
    private readonly List<PendingCall> _calls;
    private readonly List<PredictedRule> _rules = [];
    private readonly List<PredictedRun> _runs = [];
    private readonly List<ControlledRow> _rowsBeforeRun = [];
    private readonly Avatars _statesAtCall;

    // By a table's ordinal: whether touches rewind its rows.
    private readonly bool[] _isRewound = [];

    // Each table as the server has sent it, while predictions cover it.
    private readonly object?[] _confirmed;
    private long _confirmedMs;
    private long _linkedTick;
    private long _lastOrder;

    // Rules run many times a second, so only their first failure is reported.
    private bool _hasRuleFailed;

    internal Predictor(ClientCache cache, List<PendingCall> calls)
    {
        _cache = cache;
        _simulation = cache.Simulation;
        _calls = calls;
        _statesAtCall = new Avatars(Db.Definition.Motion);
        _confirmed = new object?[Db.Tables.Length];
        if (!Db.Definition.HasSeatRules)
            return;
        _isRewound = [.. Db.Tables.ToArray().Select(table => Db.Definition.RewindsTouchesOf(table.Definition))];
        _simulation.Context.History = new RowHistory(_simulation, seat => FindSeat(seat) is null ? null : RowDelayMs);
        _simulation.Context.Events = [];
        _simulation.Context.EventBytesMax = Transactor.EventBytesMax;
    }

    /// <summary>The local seats.</summary>
    public List<PredictedSeat> Seats { get; } = [];

    /// <summary>The neighbours to predict. Call <see cref="Repeat"/> after a change.</summary>
    public List<LinkedSeat> Linked { get; } = [];

    /// <summary>The events of the local seats' rules.</summary>
    public RuleEvents Events { get; } = new();

    /// <summary>When the newest tick is drawn, on the clock of smoothed fields, in milliseconds.</summary>
    public long ShownMs { get; set; }

    /// <summary>How far behind its tick this client draws smoothed fields, as it has told the server.</summary>
    public int RowDelayMs { get; set; }

    /// <summary>Whether it predicts rows and calls. Turning it off leaves the server's rows.</summary>
    public bool IsOn
    {
        get;
        set
        {
            field = value;
            if (value)
                return;
            Undo();
            Linked.Clear();
            _rules.Clear();
            Events.CancelAll();
            foreach (var seat in Seats)
            {
                seat.Rows.Clear();
                seat.RowsBefore.Clear();
            }

            foreach (var call in _calls)
            {
                call.Arguments = null;
                call.States = null;
                call.Changes.Clear();
            }
        }
    } = true;

    /// <summary>Whether a step can change rows.</summary>
    public bool HasRows => HasSteps || Rules is not null;

    /// <summary>Whether seats control rows. Otherwise there is nothing to predict of a neighbour.</summary>
    public bool HasSteps => Steps is not null;

    private Database Db => _simulation.Db;

    private RowSteps? Steps => IsOn ? _simulation.Rows : null;

    private SeatRules? Rules => IsOn ? _simulation.SeatRules : null;

    private MotionClock Clock => new(Db.Definition.Motion!.TickRateHz);

    /// <summary>Predicts a seat's next tick, or its newest again. Returns whether anything has moved.</summary>
    public bool Step(PredictedSeat seat, long tick, bool isRepeat = false)
    {
        var next = isRepeat ? seat.Now : seat.NextState();
        _simulation.Move(seat.Id, tick, seat.Before, seat.InputAt(tick), next);
        (var hasMoved, seat.WasMoved) = (seat.WasMoved, false);
        if (Db.Definition.HasControlledRows && Steps is { } steps)
        {
            Cover();
            var (from, to) = isRepeat ? (seat.RowsBefore, seat.Rows) : (seat.Rows, seat.RowsBefore);
            to.Clear();
            to.AddRange(from);
            // A row that passes between local seats is in both lists, until each has had its correction.
            if (isRepeat || Seats.Count > 1)
                Show(seat.Rows);
            _simulation.Avatars.Set(seat.Id, next);
            hasMoved |= steps.Step(seat.Rows, seat.Id, tick, next.AsSpan(^seat.InputAt(tick).Length));
            steps.Follow(seat.Rows, next);
        }

        if (Db.Definition.HasSeatRules && Rules is { } rules && !seat.AwaitsRows)
        {
            _simulation.Avatars.Set(seat.Id, next);
            rules.Run(seat.Id, tick, new(Db.Definition.Motion!.Position(seat.Before), seat.RowsBefore), this);
        }

        seat.Stepped?.Invoke(tick);
        return hasMoved || seat.RuledTick == tick || !next.AsSpan().SequenceEqual(seat.Before);
    }

    /// <summary>Steps the rows of the linked neighbours up to a tick.</summary>
    public void StepLinked(long tick)
    {
        if (!Db.Definition.HasControlledRows)
            return;
        (var from, _linkedTick) = (_linkedTick, tick);
        foreach (var seat in Linked)
        {
            StepLinked(seat, from);
            // The server would have confirmed its last move by now, so it has never run those inputs.
            seat.IsStale |= tick - seat.MovedTick > Db.Definition.Motion!.TickRateHz;
        }
    }

    /// <summary>Predicts the neighbours again whose inputs have changed.</summary>
    public void RepeatStale()
    {
        if (!Db.Definition.HasControlledRows || !Linked.Exists(static seat => seat.IsStale))
            return;
        // A call or a rule may have written their rows since.
        if (_rules.Count > 0 || _calls.Exists(static call => call.Changes.Count > 0))
        {
            Repeat();
            return;
        }

        foreach (var seat in Linked)
        {
            if (!seat.IsStale)
                continue;
            Show(seat.Confirmed);
            RestartLinked(seat);
        }

        _cache.RaiseChanges(new(ChangeKind.Corrected, ShownMs));
    }

    /// <summary>Predicts everything again, because a seat has come or gone.</summary>
    public void Repeat()
    {
        Undo();
        Redo();
        _cache.RaiseChanges(new(ChangeKind.Corrected, ShownMs));
    }

    /// <summary>Continues a seat from the server's version, and replays its later inputs and calls.</summary>
    /// <param name="seat">Its <see cref="PredictedSeat.Now"/> has the server's motion state.</param>
    /// <param name="tick">The tick after which that holds.</param>
    /// <param name="lastCall">The server's version includes the calls up to this request.</param>
    /// <param name="rows">The rows that the seat controls, as the server has encoded them.</param>
    public void Reconcile(PredictedSeat seat, long tick, uint lastCall, ReadOnlySpan<byte> rows)
    {
        Invariant.Check(tick <= seat.Tick);
        var correctedTick = tick;
        var later = _calls.FindAll(call =>
            call.Sender == seat.Id && call.Request.Checksum != 0 && call.Request.Request > lastCall
        );
        var reader = new PartReader(rows);
        seat.Rows.Clear();
        Steps?.Read(ref reader, seat.Rows);
        later.ForEach(static call => call.States = null);
        _rules.RemoveAll(rule => rule.Sender == seat.Id && IsStillToCome(rule));
        seat.RuledTick = Math.Min(seat.RuledTick, tick);
        Events.OnCorrected();
        Undo();
        Redo();
        seat.Stepped?.Invoke(tick);
        for (var next = 0; tick <= seat.Tick; )
        {
            // A call that has missed its tick runs in the server's next one.
            for (; next < later.Count && (tick == seat.Tick || TickOf(later[next]) <= tick + 1); next++)
                RunFirst(later[next], seat);
            if (++tick <= seat.Tick)
                Step(seat, tick);
        }

        _simulation.Avatars.Set(seat.Id, seat.Now);
        // The server has to check what the replay's rules have done, even if the seat is at rest.
        seat.WasMoved |= seat.RuledTick > correctedTick;

        long TickOf(PendingCall call) => MotionClock.Expand(call.Request.Tick, tick);

        // A correction never overtakes the delta of a touch that has changed its seat.
        bool IsStillToCome(PredictedRule rule) =>
            MotionClock.Expand(rule.Tick, tick) > tick || (rule.IsToldByDeletion && rule.HasChangedOwnRow());
    }

    /// <summary>Predicts a new call. If that moves its seat, the server gets a checksum of the result.</summary>
    internal void Begin(PendingCall call)
    {
        // A call whose arguments travel in pieces misses its tick.
        var isLarge = call.Request.Arguments.Length > _cache.ArgumentBytesMax;
        var seat = !isLarge && FindSeat(call.Sender) is { HasBegun: true } found ? found : null;
        var before = seat?.Checksum;
        RunFirst(call, seat);
        if (seat is not null && seat.Checksum != before)
            (call.Request, seat.WasMoved) = (call.Request with { Checksum = seat.Checksum }, true);
    }

    void ISeatRuleRunner.RunSeatRule(in SeatCall call)
    {
        var seat = FindSeat(call.Seat)!;
        var rule = new PredictedRule(call.Reducer, call.Seat)
        {
            Arguments = call.Arguments,
            WorldTimeMs = Clock.TimeOf(call.Tick),
            Tick = (uint)call.Tick,
            Seed = (uint)call.Tick,
            HasFailed = _hasRuleFailed,
        };
        var hasEvents = RunFirst(rule, seat) && PlayEvents(call.Tick);
        _hasRuleFailed = rule.HasFailed;
        if (hasEvents || rule.Changes.Count > 0 || _simulation.Context.FindMove(seat.Id) is not null)
            seat.RuledTick = call.Tick;
        if (rule.Changes.Count == 0)
            return;
        rule.Deletions = rule.Changes.FindAll(static change =>
            change.After is null && change.Table.FindBytes(change.Table.KeyBytes(change.Before!)) is null
        );
        if (_rules.Count == RulesMax)
            _rules.RemoveAt(0);
        _rules.Add(rule);
    }

    /// <summary>Takes note of the server's changes. Call it after each delta, before <see cref="Redo"/>.</summary>
    /// <param name="atMs">The delta's server time.</param>
    internal void OnDelta(long atMs)
    {
        if (!Db.Definition.HasSeatRules)
            return;
        var history = (RowHistory)_simulation.Context.History!;
        foreach (var change in Db.Changes)
        {
            if (_isRewound[change.Table.Definition.Ordinal])
                history.Add(change);
            if (change.After is null)
                OnRowEnded(change.Table, change.Before!);
        }

        history.EndDelta(atMs);
    }

    /// <summary>Stops repeating a touch whose deletion the server has made too, in whichever tick.</summary>
    internal void OnRowEnded(Table table, object row)
    {
        foreach (var rule in _rules)
        {
            if (rule.IsToldByDeletion && rule.HasDeleted(table, row))
                rule.Arguments = null;
        }
    }

    /// <summary>Stops repeating the seat rules that the server's rows now include.</summary>
    /// <param name="lowBits">Those of the last such tick.</param>
    internal void ConfirmRules(ushort lowBits)
    {
        if (!Db.Definition.HasSeatRules || !IsOn)
            return;
        var deletedTicks = Clock.TickAt(DeletedMsMin);
        for (var i = _rules.Count - 1; i >= 0; i--)
        {
            var ticksAgo = (short)(lowBits - _rules[i].Tick);
            if (ticksAgo >= 0 && !_rules[i].IsToldByDeletion)
                _rules[i].Arguments = null;
            if (ticksAgo >= (_rules[i].Deletions.Count == 0 ? 0 : deletedTicks))
                _rules.RemoveAt(i);
        }

        // The server's events follow the delta of their tick.
        Events.Cancel((ushort)(lowBits - (2 * deletedTicks)));
    }

    /// <summary>Returns the tables to the server's rows.</summary>
    internal void Undo()
    {
        for (var i = 0; i < _confirmed.Length && _confirmed[i] is { } rows; i++)
            Db.Tables[i].Restore(rows);
        Array.Clear(_confirmed);
    }

    /// <summary>Takes a table's present rows for the server's.</summary>
    internal void Confirm(Table table)
    {
        if (_confirmed[0] is not null)
            _confirmed[table.Definition.Ordinal] = table.Snapshot();
    }

    /// <summary>Puts all predictions on top of the server's rows again.</summary>
    /// <param name="confirmedMs">The server time of the smoothed fields that have just arrived, if any.</param>
    internal void Redo(long confirmedMs = 0)
    {
        Invariant.Check(_confirmed[0] is null);
        _runs.Clear();
        _runs.AddRange(_calls);
        _runs.AddRange(_rules);
        _runs.Sort(static (left, right) => left.Order.CompareTo(right.Order));
        foreach (var run in _runs)
        {
            if (Db.Definition.HasSeatRules && run is PredictedRule rule)
                RunAgain(rule);
            else if (run.States is not null)
                RunAgain(run);
        }

        if (!Db.Definition.HasControlledRows || !IsOn)
            return;
        ShowSeats();
        _confirmedMs = Math.Max(_confirmedMs, confirmedMs);
        foreach (var seat in Linked)
            RestartLinked(seat);
    }

    /// <summary>Whether a row is at the predicted tick, and not at the server's.</summary>
    internal bool Covers(Table table, object row)
    {
        if (Steps is null || table.Definition.Control?.SeatOf(row) is not { } id)
            return false;
        foreach (var seat in Linked)
        {
            if (seat.Id == id)
                return table.Definition.Control.IsSteered;
        }

        return FindSeat(id) is { AwaitsRows: false };
    }

    internal PredictedSeat? FindSeat(PeerId id)
    {
        foreach (var seat in Seats)
        {
            if (seat.Id == id)
                return seat;
        }

        return null;
    }

    /// <summary>Plays the events of the last run that reach a local seat. Returns whether it has emitted any.</summary>
    private bool PlayEvents(long tick)
    {
        var events = _simulation.Context.Events!;
        foreach (var emitted in events)
        {
            if (Seats.Exists(seat => emitted.Reaches(seat.Id, Db.Definition.Motion!.Position(seat.Now))))
                Events.Play(tick, emitted);
        }

        return events.Count > 0;
    }

    private void RestartLinked(LinkedSeat seat)
    {
        seat.IsStale = false;
        seat.MovedTick = null;
        seat.Confirmed.Clear();
        seat.Confirmed.AddRange(Steps!.Of(seat.Id));
        StepLinked(seat, Clock.TickAt(_confirmedMs));
    }

    private void StepLinked(LinkedSeat seat, long from)
    {
        Cover();
        var rows = Steps!.Of(seat.Id);
        // Only deltas of smoothed fields say to which tick they belong.
        rows.RemoveAll(static one => one.Table.Definition.SmoothFields.Count == 0);
        rows.RemoveAll(static one => !one.Table.Definition.Control!.IsSteered);
        // Rows that the server has not changed for a second are at rest.
        from = Math.Max(from, _linkedTick - Db.Definition.Motion!.TickRateHz);
        for (var tick = from + 1; tick <= _linkedTick && rows.Count > 0; tick++)
        {
            if (Steps.Step(rows, seat.Id, tick, seat.InputAt(tick)))
                seat.MovedTick = tick;
        }
    }

    /// <summary>Call it before a prediction writes a row.</summary>
    private void Cover()
    {
        for (var i = 0; i < _confirmed.Length && _confirmed[i] is null; i++)
            _confirmed[i] = Db.Tables[i].Snapshot();
    }

    private void ShowSeats()
    {
        foreach (var seat in Seats)
            Show(seat.Rows);
    }

    private void Show(List<ControlledRow> rows)
    {
        foreach (var one in rows)
        {
            Cover();
            one.Table.Put(one.Row);
        }
    }

    /// <summary>The seat has moved on since, but the run sees it as it was.</summary>
    private void RunAgain(PredictedRun run)
    {
        _statesAtCall.Load(run.States);
        Show(run.Rows);
        TryRun(run, _statesAtCall);
    }

    private void RunAgain(PredictedRule rule)
    {
        Cover();
        if (rule.Arguments is not null)
        {
            CopyRowsOf(rule.Sender, _rowsBeforeRun);
            RunAgain((PredictedRun)rule);
            // The seat itself knows which of its rows exist by now.
            foreach (var one in Steps?.Of(rule.Sender) ?? [])
            {
                if (!_rowsBeforeRun.Exists(had => had.Table == one.Table && one.Table.HaveSameKey(had.Row, one.Row)))
                    one.Table.Drop(one.Row);
            }
        }

        foreach (var (table, before, _) in rule.Deletions)
            table.Drop(before!);
    }

    private void CopyRowsOf(PeerId seat, List<ControlledRow> rows)
    {
        rows.Clear();
        if (Steps is { } steps)
            rows.AddRange(steps.Of(seat));
    }

    /// <summary>Runs a call between two steps of its seat, which keeps what the call does to it.</summary>
    /// <returns>Whether it has committed.</returns>
    private bool RunFirst(PredictedRun call, PredictedSeat? seat)
    {
        call.Order = ++_lastOrder;
        call.Rows.Clear();
        if (seat is not null)
        {
            call.Rows.AddRange(seat.Rows);
            _simulation.Avatars.Set(seat.Id, seat.Now);
        }

        var hasCommitted = TryRun(call, states: null);
        if (hasCommitted && seat is not null)
            KeepEffects(call, seat);
        call.States = _simulation.Context.AskedStates.ToArray();
        // What it does to another local seat arrives as that seat's correction.
        ShowSeats();
        return hasCommitted;
    }

    private void KeepEffects(PredictedRun call, PredictedSeat seat)
    {
        if (_simulation.Context.FindMove(seat.Id) is { } move)
        {
            move.State.CopyTo(seat.Now, 0);
            if (move.IsTeleport)
                move.State.CopyTo(seat.Before, 0);
        }

        seat.Rows.Clear();
        foreach (var one in Steps?.Of(seat.Id) ?? [])
        {
            if (call.Rows.Exists(had => had.Row == one.Row) || call.Changes.Exists(change => change.After == one.Row))
                seat.Rows.Add(one);
        }
    }

    private bool TryRun(PredictedRun call, Avatars? states)
    {
        call.Changes.Clear();
        if (call.Arguments is null)
            return false;
        Cover();
        _simulation.WorldTimeMs = call.WorldTimeMs;
        try
        {
            _simulation.Begin(
                new Invocation(call.Reducer, call.Arguments, call.Sender)
                {
                    Seed = call.Seed,
                    PredictedTick = call.Tick,
                    Avatars = states,
                }
            );
            _simulation.Commit();
            call.Changes.AddRange(Db.Changes);
            return true;
        }
        // A failed prediction (a rejection, or missing rows) has no effect. The server's result decides.
        catch (Exception exception) when (exception is not OutOfMemoryException)
        {
            _simulation.Abort();
            // It would exceed its budget again after each delta.
            if (exception is StepBudgetException)
                call.Arguments = null;
            if (exception is not ReducerRejectedException && !call.HasFailed)
            {
                call.HasFailed = true;
                _cache.PredictionFailed?.Invoke(call.Reducer.Title, exception);
            }

            return false;
        }
    }
}
