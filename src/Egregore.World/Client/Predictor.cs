using System.ComponentModel;
using Egregore.Protocol;

namespace Egregore.World.Client;

/// <summary>
/// Client-side prediction in a replicated world. Its scope is the local seats with their controlled rows and their
/// pending calls, and the rows of linked neighbours.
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
/// </remarks>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class Predictor
{
    private readonly ClientCache _cache;
    private readonly Simulation _simulation;
    private readonly List<PendingCall> _calls;
    private readonly Avatars _statesAtCall;

    // Each table as the server has sent it, while predictions cover it.
    private readonly object?[] _confirmed;
    private long _confirmedMs;
    private long _linkedTick;

    internal Predictor(ClientCache cache, List<PendingCall> calls)
    {
        _cache = cache;
        _simulation = cache.Simulation;
        _calls = calls;
        _statesAtCall = new Avatars(Db.Definition.Motion);
        _confirmed = new object?[Db.Tables.Length];
    }

    /// <summary>The local seats.</summary>
    public List<PredictedSeat> Seats { get; } = [];

    /// <summary>The neighbours to predict. Call <see cref="Repeat"/> after a change.</summary>
    public List<LinkedSeat> Linked { get; } = [];

    /// <summary>When the newest tick is drawn, on the clock of smoothed fields, in milliseconds.</summary>
    public long ShownMs { get; set; }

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

    /// <summary>Whether there are controlled rows to predict.</summary>
    public bool HasRows => Steps is not null;

    private Database Db => _simulation.Db;

    private RowSteps? Steps => IsOn ? _simulation.Rows : null;

    /// <summary>Predicts a seat's next tick, or its newest again. Returns whether anything has moved.</summary>
    public bool Step(PredictedSeat seat, long tick, bool isRepeat = false)
    {
        var next = isRepeat ? seat.Now : seat.NextState();
        _simulation.Move(seat.Id, tick, seat.Before, seat.InputAt(tick), next);
        (var hasMoved, seat.WasMoved) = (seat.WasMoved, false);
        if (Steps is { } steps)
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

        seat.Stepped?.Invoke(tick);
        return hasMoved || !next.AsSpan().SequenceEqual(seat.Before);
    }

    /// <summary>Steps the rows of the linked neighbours up to a tick.</summary>
    public void StepLinked(long tick)
    {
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
        if (!Linked.Exists(static seat => seat.IsStale))
            return;
        // A call may have written their rows since.
        if (_calls.Exists(static call => call.Changes.Count > 0))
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
        var later = _calls.FindAll(call =>
            call.Sender == seat.Id && call.Request.Checksum != 0 && call.Request.Request > lastCall
        );
        var reader = new PartReader(rows);
        seat.Rows.Clear();
        Steps?.Read(ref reader, seat.Rows);
        later.ForEach(static call => call.States = null);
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

        long TickOf(PendingCall call) => MotionClock.Expand(call.Request.Tick, tick);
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
        foreach (var call in _calls)
        {
            if (call.States is null)
                continue;
            // The seat has moved on since, but the call sees it as it was.
            _statesAtCall.Load(call.States);
            Show(call.Rows);
            TryRun(call, _statesAtCall);
        }

        if (Steps is null)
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
                return true;
        }

        return FindSeat(id) is not null;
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

    private void RestartLinked(LinkedSeat seat)
    {
        seat.IsStale = false;
        seat.MovedTick = null;
        seat.Confirmed.Clear();
        seat.Confirmed.AddRange(Steps!.Of(seat.Id));
        StepLinked(seat, new MotionClock(Db.Definition.Motion!.TickRateHz).TickAt(_confirmedMs));
    }

    private void StepLinked(LinkedSeat seat, long from)
    {
        Cover();
        var rows = Steps!.Of(seat.Id);
        // Only deltas of smoothed fields say to which tick they belong.
        rows.RemoveAll(static one => one.Table.Definition.SmoothFields.Count == 0);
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

    /// <summary>Runs a call between two steps of its seat, which keeps what the call does to it.</summary>
    private void RunFirst(PendingCall call, PredictedSeat? seat)
    {
        call.Rows.Clear();
        if (seat is not null)
        {
            call.Rows.AddRange(seat.Rows);
            _simulation.Avatars.Set(seat.Id, seat.Now);
        }

        if (TryRun(call, states: null) && seat is not null)
            KeepEffects(call, seat);
        call.States = _simulation.Context.AskedStates.ToArray();
        // What it does to another local seat arrives as that seat's correction.
        ShowSeats();
    }

    private void KeepEffects(PendingCall call, PredictedSeat seat)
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

    private bool TryRun(PendingCall call, Avatars? states)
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
                    Seed = call.Request.Request,
                    PredictedTick = call.Request.Tick,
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
                _cache.PredictionFailed?.Invoke(call.Reducer.Name, exception);
            }

            return false;
        }
    }
}
