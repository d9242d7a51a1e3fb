using Egregore.Protocol;

namespace Egregore.World.Rollback;

/// <summary>The parts of a tick's record. Each is <c>u8 kind | u32 length | body</c>.</summary>
internal enum TickEntry : byte
{
    /// <summary>What server code has changed; see <see cref="PublicState"/>.</summary>
    Patch,

    /// <summary>A predicted reducer: <c>u8 slot | u32 request | text name | arguments</c>.</summary>
    Call,

    /// <summary>A patch that replaces the tick's step, because clients cannot compute that.</summary>
    Step,

    /// <summary>An event of such a step; see <see cref="EmittedEvent.Write"/>.</summary>
    Event,
}

/// <summary>
/// The authoritative simulation of a rollback room. It runs the server's ticks, and records what a
/// <see cref="Replica"/> needs to get the same public state: the inputs that counted, and the results of the code that
/// only the server can run.
/// </summary>
/// <remarks>
/// <para>
/// Motion steps, triggers, <c>OnTick</c> and predicted reducers are simulated: every client runs them. All other
/// transactions are recorded as patches of the public state, in their order. So is a simulated one that has used a
/// secret, such as a private table. A client notices that at the same point, and discards its attempt.
/// </para>
/// <code>
/// keyframe     = i64 tick | u8 slots | the input of each | patch of everything
/// confirmation = u8 ticks | u32 checksum | u8 slots | (u8 slot | u8 changes | (u8 tick | input)*)*
///                | (u8 tick | u32 length | entries)*
/// </code>
/// <para>
/// Ticks in a confirmation count from the one before its first. Its checksum is of the state after the last tick of a
/// whole second. Prior work: GGPO, and Photon Quantum, whose server confirms inputs.
/// </para>
/// </remarks>
internal sealed class TickRecorder : ITransactionRunner
{
    /// <summary>Arguments up to this size are always passed on. A patch is seldom smaller.</summary>
    private const int SmallArgumentsBytes = 128;

    private readonly Transactor _transactor;
    private readonly Simulation _simulation;
    private readonly ITransactionRunner _host;
    private readonly PublicState _state;
    private readonly MotionClock _clock;
    private readonly Action<long> _runCalls;
    private readonly byte[]?[] _records = new byte[InputHistory.TicksMax + 1][];
    private readonly List<RowChange> _changes = [];
    private readonly List<EmittedEvent> _events = [];
    private readonly PartWriter _record = new();
    private readonly PartWriter _entry = new();

    // The avatars as clients have them at this point of the record, and their current state.
    private PartWriter _knownAvatars = new();
    private PartWriter _avatars = new();
    private Action<long>? _runPlayersCalls;
    private long _oldestTick;
    private long _undone;
    private uint _checksum;
    private bool _isInCalls;
    private bool _isStepSimulated;
    private bool _wasSimulated;

    /// <param name="transactor">The room's transactor.</param>
    public TickRecorder(Transactor transactor)
    {
        _transactor = transactor;
        _simulation = transactor.Simulation;
        _host = transactor.Scheduler;
        _state = new PublicState(_simulation);
        _clock = new MotionClock(_simulation.Avatars.Rules.TickRateHz);
        Inputs = new InputHistory(_simulation.Avatars.Rules.InputSizeBytes);
        _oldestTick = Tick = _simulation.Tick;
        _runCalls = tick =>
        {
            _isInCalls = true;
            _state.AssignSlots();
            _runPlayersCalls!(tick);
            WritePatch(TickEntry.Patch);
            Inputs.Predict(tick);
            _isInCalls = false;
            IsInStep = true;
            _isStepSimulated = true;
        };
    }

    public InputHistory Inputs { get; }

    /// <summary>Whether the part of a tick is running that follows its calls.</summary>
    public bool IsInStep { get; private set; }

    /// <summary>The running tick, or else the last one.</summary>
    public long Tick { get; private set; }

    /// <summary>The newest tick that has more than inputs, or an event that waits for its confirmation.</summary>
    public long EntryTick { get; private set; }

    /// <summary>Whether a public row or an avatar has changed since this was cleared.</summary>
    public bool HasChanges { get; set; }

    /// <summary>Whether an event that waits for its confirmation was emitted since this was cleared.</summary>
    public bool HasHeldEvent { get; set; }

    /// <summary>Called with a rule of the tick, and the name of the server-only data that it has used.</summary>
    public Action<string, string>? TickUsedSecret { get; init; }

    /// <summary>Clients run <c>OnTick</c> in every step, so they cannot compute one without it.</summary>
    bool ITransactionRunner.RunsLoops
    {
        get
        {
            _isStepSimulated &= _host.RunsLoops;
            return _host.RunsLoops;
        }
    }

    /// <summary>Whether a confirmation can start after a tick. If not, the client needs a keyframe.</summary>
    public bool Covers(long tick) =>
        tick >= _oldestTick && tick <= Tick && Tick - tick <= InputHistory.TicksMax && !HasLostState;

    /// <summary>Whether ticks were skipped, or transactions undone, since the last recorded tick.</summary>
    public bool HasLostState => _simulation.Tick != Tick || _transactor.Journal.Undone != _undone;

    /// <summary>Runs the next tick.</summary>
    /// <param name="runCalls">Runs the players' calls of that tick.</param>
    public void Step(Action<long> runCalls)
    {
        _runPlayersCalls = runCalls;
        var tick = _simulation.Tick + 1;
        if (HasLostState)
            (_oldestTick, _undone) = (tick, _transactor.Journal.Undone);
        Tick = tick;
        _simulation.Step(tick, this, _runCalls);
        if (!_isStepSimulated)
        {
            WritePatch(TickEntry.Step);
            foreach (var emitted in _events)
            {
                emitted.Write(_entry);
                EndEntry(TickEntry.Event);
            }
        }

        _changes.Clear();
        _events.Clear();
        RememberAvatars();
        _records[tick & InputHistory.TicksMax] = _record.Length == 0 ? null : _record.Written.ToArray();
        (EntryTick, IsInStep) = (_record.Length == 0 ? EntryTick : tick, false);
        _record.Clear();
        if (tick % _simulation.Avatars.Rules.TickRateHz == 0)
            _checksum = _state.Checksum();
    }

    public void OnInput(Avatar avatar, long tick, ReadOnlySpan<byte> input)
    {
        var slot = Inputs[avatar.Slot!.Value];
        input.CopyTo(slot[tick]);
        if (slot.ChangesAt(tick))
            slot.ChangedTick = tick;
    }

    /// <summary>Whether the match continues a saved one.</summary>
    public bool IsLoaded { get; private set; }

    public void OnLoaded() => IsLoaded = true;

    /// <summary>Marks the step as one that clients cannot reproduce.</summary>
    public void OnStepFailed() => _isStepSimulated = false;

    /// <summary>Commits the open transaction, and records it.</summary>
    public void Commit(in TransactionCall call)
    {
        var (db, events) = (_simulation.Db, _simulation.Context.Events!);
        var caller =
            _isInCalls && call is { Request: not 0, Reducer.IsPredicted: true } && !IsLargerThanItsEffects(call)
                ? _simulation.Avatars.Get(call.Sender)
                : null;
        _wasSimulated =
            (IsInStep || caller is not null) && db.UsedSecret is null && _simulation.WorldTimeMs == _clock.TimeOf(Tick);
        if (db.UsedSecret is { } secret && call.Reducer?.Name == EngineNames.Tick)
            TickUsedSecret?.Invoke("OnTick", secret);
        for (var i = 0; _wasSimulated && i < events.Count; i++)
        {
            events[i] = events[i] with { SimulatedTick = Tick };
            if (events[i].IsHeldBack)
                (EntryTick, HasHeldEvent, HasChanges) = (Tick, true, true);
        }
        if (_wasSimulated && IsInStep)
            _events.AddRange(events);
        caller = _wasSimulated ? caller : null;
        if (caller is not null)
            WritePatch(TickEntry.Patch);
        _simulation.Commit();
        if (_isInCalls && caller is null)
            _state.AssignSlots();
        var hasChangedRows = false;
        foreach (var change in db.Changes)
        {
            if (!PublicState.IsPublic(change))
                continue;
            HasChanges = hasChangedRows = true;
            if (caller is null)
                _changes.Add(change);
        }

        // A call without a public effect may have returned before it reached its secret.
        if (caller is not null && (hasChangedRows || events.Count > 0 || HaveAvatarsChanged()))
            WriteCall(caller, call);
    }

    /// <summary>Writes the whole public state. It may include changes that the next tick's record repeats.</summary>
    public void WriteKeyframe(PartWriter to)
    {
        to.Int64(Tick);
        to.Byte(Inputs.SlotCount);
        for (var slot = 0; slot < Inputs.SlotCount; slot++)
            to.Raw(Inputs[slot][Tick]);
        _state.WriteAll(to);
        // The keyframe's avatars may be newer than those which the next patch would refer to.
        if (HaveAvatarsChanged())
            _knownAvatars.Clear();
    }

    /// <summary>Writes the ticks after a tick for which <see cref="Covers"/> is true.</summary>
    public void WriteConfirmation(long from, PartWriter to)
    {
        Invariant.Check(from <= Tick && Tick - from <= InputHistory.TicksMax);
        to.Byte((int)(Tick - from));
        to.UInt32(_checksum);
        var slotsAt = to.Length;
        to.Byte(0);
        for (var slot = 0; slot < Inputs.SlotCount; slot++)
        {
            if (Inputs[slot].ChangedTick <= from)
                continue;
            to.Written.Span[slotsAt]++;
            to.Byte(slot);
            var changesAt = to.Length;
            to.Byte(0);
            for (var tick = from + 1; tick <= Inputs[slot].ChangedTick; tick++)
            {
                if (!Inputs[slot].ChangesAt(tick))
                    continue;
                to.Written.Span[changesAt]++;
                to.Byte((int)(tick - from));
                to.Raw(Inputs[slot][tick]);
            }
        }

        for (var tick = from + 1; tick <= EntryTick; tick++)
        {
            if (_records[tick & InputHistory.TicksMax] is not { } record)
                continue;
            to.Byte((int)(tick - from));
            to.UInt32((uint)record.Length);
            to.Raw(record);
        }
    }

    /// <summary>Writes the public rows that have changed since the last tick.</summary>
    public void WritePendingRows(PartWriter to)
    {
        foreach (var change in _changes)
            PublicState.WriteRow(to, change);
    }

    bool ITransactionRunner.MayRunScheduled(long untilMs) => _host.MayRunScheduled(untilMs);

    void ITransactionRunner.RunScheduled(ScheduledCall call) => _host.RunScheduled(call);

    void ITransactionRunner.RunLoop(ReducerDefinition loop, long dueMs)
    {
        _wasSimulated = false;
        _host.RunLoop(loop, dueMs);
        _isStepSimulated &= _wasSimulated;
    }

    void ITransactionRunner.RunHook(ReducerCall call, PeerId player)
    {
        _wasSimulated = false;
        _host.RunHook(call, player);
        _isStepSimulated &= _wasSimulated;
    }

    void ISeatRuleRunner.RunSeatRule(in SeatCall call)
    {
        _wasSimulated = false;
        _host.RunSeatRule(call);
        _isStepSimulated &= _wasSimulated;
    }

    void ITransactionRunner.RunBotCall(ReducerCall call, PeerId seat)
    {
        // Clients skip any other reducer, so it runs as server code, and its changes reach them in the step's patch.
        var isPredicted = _transactor.Definition.FindReducer(call.Reducer) is { IsPredicted: true };
        IsInStep = isPredicted;
        _wasSimulated = false;
        var code = _transactor.Calls.RunAsBot(call, seat).Code;
        IsInStep = true;
        if (code == RefusalCode.None)
            _isStepSimulated &= _wasSimulated;
        // Clients see the reducer's own rejection too, but no refusal by the engine.
        else if (isPredicted)
            _isStepSimulated &= code == RefusalCode.Rejected && !_transactor.HasReducerReturned;
        _state.AssignSlots();
    }

    void ITransactionRunner.CommitSteps(List<RowChange> changes)
    {
        _wasSimulated = false;
        _host.CommitSteps(changes);
        _isStepSimulated &= _wasSimulated;
    }

    /// <summary>Such a call is recorded as a patch, so that its caller cannot pad what all clients are sent.</summary>
    private bool IsLargerThanItsEffects(in TransactionCall call)
    {
        var excessBytes = call.ArgumentBytes.Length - SmallArgumentsBytes;
        if (excessBytes <= 0)
            return false;
        foreach (var change in _simulation.Db.Changes)
            excessBytes -= change.After is { } row && PublicState.IsPublic(change) ? change.Table.RowSizeMax(row) : 0;
        foreach (var emitted in _simulation.Context.Events!)
            excessBytes -= emitted.Message.Length;
        return excessBytes > 0;
    }

    private void WriteCall(Avatar caller, in TransactionCall call)
    {
        RememberAvatars();
        _entry.Byte(caller.Slot!.Value);
        _entry.UInt32(call.Request);
        _entry.Text(call.Reducer!.Name);
        _entry.Raw(call.Reducer.Reencode(call.ArgumentBytes));
        EndEntry(TickEntry.Call);
    }

    private void WritePatch(TickEntry kind)
    {
        if (!HaveAvatarsChanged() && _changes.Count == 0 && kind == TickEntry.Patch)
            return;
        _state.WriteAvatars(_entry, _knownAvatars.Written.Span);
        WritePendingRows(_entry);
        _changes.Clear();
        RememberAvatars();
        EndEntry(kind);
    }

    private void EndEntry(TickEntry kind)
    {
        _record.Byte((int)kind);
        _record.UInt32((uint)_entry.Length);
        _record.Raw(_entry.Written.Span);
        _entry.Clear();
    }

    private bool HaveAvatarsChanged()
    {
        _avatars.Clear();
        _state.WriteAvatars(_avatars, []);
        return !_avatars.Written.Span.SequenceEqual(_knownAvatars.Written.Span);
    }

    private void RememberAvatars()
    {
        HasChanges |= HaveAvatarsChanged();
        (_knownAvatars, _avatars) = (_avatars, _knownAvatars);
    }
}
