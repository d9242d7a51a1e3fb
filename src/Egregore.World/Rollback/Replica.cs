using System.ComponentModel;
using System.Runtime.InteropServices;
using Egregore.Protocol;
using Egregore.World.Client;

namespace Egregore.World.Rollback;

/// <summary>
/// A copy of a rollback room's public state, which runs the same <see cref="Simulation"/> as the server. It predicts
/// the ticks that the server has not confirmed yet, and resimulates them when their inputs prove to be mispredicted.
/// </summary>
/// <remarks>
/// <para>
/// The invariant: the state after <see cref="ConfirmedTick"/> depends only on the server's keyframe and confirmations;
/// see <see cref="TickRecorder"/>. Inputs from other sources only improve the prediction of later ticks, so no peer can
/// change a result. Confirmed ticks are never undone.
/// </para>
/// <para>Feed it inputs and confirmations, and then call <see cref="Advance"/>. One thread.</para>
/// </remarks>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class Replica : ITransactionRunner
{
    /// <summary>Prediction stops this far after the confirmed tick, so the room pauses without its server.</summary>
    public const int PredictedMsMax = 1_000;

    private const int EventShiftMs = 100;

    // With more confirmed ticks than this still to run, it skips them by a keyframe.
    private const int BacklogMsMax = 1_000;

    private readonly Simulation _simulation;
    private readonly PeerId _self;
    private readonly PublicState _state;
    private readonly InputHistory _inputs;
    private readonly PredictedEvents _events;
    private readonly MotionClock _clock;
    private readonly int _rateHz;
    private readonly Action<long> _runCalls;
    private readonly Action<Avatar, long, byte[]> _reportInput;
    private readonly TickInfo[] _ticks = new TickInfo[InputHistory.TicksMax + 1];
    private readonly List<OwnCall> _calls = [];
    private (long Tick, uint Value) _expected;

    // The first tick that has run with inputs or calls that differ from those known now.
    private long _staleTick = long.MaxValue;

    /// <param name="db">Its simulated tables belong to the replica from now on.</param>
    /// <param name="self">The player whose calls it predicts, and whose events it raises.</param>
    public Replica(Database db, PeerId self)
    {
        _simulation = new Simulation(db) { IsReplica = true, StepFailed = e => Failed?.Invoke("the motion", e) };
        (_simulation.Context.Events, _simulation.Context.EventBytesMax) = ([], Transactor.EventBytesMax);
        (_self, _rateHz) = (self, db.Definition.Motion!.TickRateHz);
        _clock = new MotionClock(_rateHz);
        _state = new PublicState(_simulation);
        _inputs = new InputHistory(db.Definition.Motion.InputSizeBytes);
        _events = new PredictedEvents((int)_clock.TickAt(EventShiftMs));
        _runCalls = RunCalls;
        _reportInput = (avatar, tick, input) => RanInput?.Invoke(avatar.Id, tick, avatar.State, input, avatar.RunsBot);
    }

    /// <summary>The local seats, whose events it raises too.</summary>
    public List<PredictedSeat> Seats { get; init; } = [];

    public ReplicaState State { get; private set; }

    /// <summary>The newest simulated tick; 0 before the first keyframe.</summary>
    public long Tick => _simulation.Tick;

    public long ConfirmedTick { get; private set; }

    /// <summary>The last tick that it would predict.</summary>
    public long HorizonTick => ConfirmedTick + _clock.TickAt(PredictedMsMax);

    /// <summary>The newest confirmed tick with a patch, a call or an event.</summary>
    public long EntryTick { get; private set; }

    /// <summary>How many ticks the next <see cref="Advance"/> has to repeat.</summary>
    public int StaleTicks => (int)Math.Max(0, Tick + 1 - _staleTick);

    /// <summary>
    /// Gets each player after each tick that runs, repeated ones too: its state, and if it teleported.
    /// </summary>
    public Action<PeerId, byte[], bool>? Stepped { get; set; }

    /// <summary>
    /// Gets each player in a tick that runs after its confirmation: the tick, the state before the step, the input, and
    /// whether a bot has chosen it.
    /// </summary>
    public Action<PeerId, long, byte[], byte[], bool>? RanInput { get; set; }

    /// <summary>Gets whether a checksum of the server has matched.</summary>
    public Action<bool>? Compared { get; set; }

    /// <summary>Gets the name and the exception of simulated code that has failed.</summary>
    public Action<string, Exception>? Failed { get; set; }

    /// <summary>Gets what differed from the server's state, once the keyframe that repairs it has arrived.</summary>
    public Action<StateDifference>? Differed { get; set; }

    /// <summary>
    /// Whether it runs each predicted tick twice, and reports a difference to <see cref="Differed"/>.
    /// </summary>
    public bool ChecksDeterminism { get; set; }

    /// <summary>The size of an avatar in keyframes and patches, in bytes.</summary>
    public int AvatarBytes => _state.AvatarBytes;

    internal Simulation Simulation => _simulation;

    bool ITransactionRunner.RunsLoops => true;

    /// <summary>
    /// Handles a disconnect. The replica accepts no inputs until the next connection delivers a keyframe.
    /// </summary>
    public void Disconnect() => State = ReplicaState.Loading;

    /// <summary>Cancels the unconfirmed events, and leaves the tables alone until the next keyframe.</summary>
    public void Stop(IPredictedEventListener listener)
    {
        _events.Undo(ConfirmedTick + 1);
        _events.Raise(listener, ConfirmedTick, long.MaxValue);
        _calls.Clear();
        _simulation.Tick = 0;
        State = ReplicaState.Loading;
    }

    /// <summary>Replaces the whole state. Returns false if the keyframe is malformed.</summary>
    public bool Load(ReadOnlySpan<byte> keyframe)
    {
        var reader = new PartReader(keyframe);
        var tick = MotionClock.Bound(reader.Int64());
        var inputs = reader.Raw((uint)(reader.Byte() * _inputs.InputBytes));
        if (reader.Failed || tick <= 0)
            return false;
        List<PublicState.Item>? own = null;
        var hasDiffered = State == ReplicaState.Desynchronized;
        if (hasDiffered && tick == ConfirmedTick && tick <= Tick - StaleTicks)
        {
            Undo(tick + 1);
            own = _state.List();
        }

        _events.Undo(ConfirmedTick + 1);
        for (var slot = 0; slot < _inputs.SlotCount || !inputs.IsEmpty; slot++)
        {
            _inputs[slot].KnownTick = tick;
            _inputs[slot][tick].Clear();
            if (inputs.IsEmpty)
                continue;
            inputs[.._inputs.InputBytes].CopyTo(_inputs[slot][tick]);
            inputs = inputs[_inputs.InputBytes..];
        }

        Array.ForEach(_state.Tables, static table => table.DeleteAll());
        _state.Apply(keyframe[^reader.Left..], _inputs);
        _simulation.StartUndoLog((int)_clock.TickAt(PredictedMsMax) + 1, _state.Tables);
        Array.Clear(_ticks);
        _simulation.Tick = tick;
        ConfirmedTick = tick;
        State = ReplicaState.Synchronized;
        _staleTick = long.MaxValue;
        _expected = default;
        ReportAvatars();
        var difference = own is null ? null : PublicState.FindDifference(tick, _state.List(), own);
        if (hasDiffered)
            Differed?.Invoke(difference ?? new StateDifference(tick, null, null));
        return true;
    }

    /// <summary>
    /// Takes the server's confirmed ticks, up to the given tick, for <see cref="Advance"/>. Returns false if the
    /// confirmation is malformed, adds nothing or starts after the confirmed tick, or if the replica is
    /// <see cref="ReplicaState.Behind"/>.
    /// </summary>
    public bool Confirm(long tick, ReadOnlySpan<byte> confirmation)
    {
        var reader = new PartReader(confirmation);
        var (from, checksum) = (tick - reader.Byte(), reader.UInt32());
        if (reader.Failed || Tick == 0 || from > ConfirmedTick || tick <= ConfirmedTick)
            return false;
        if (!HasRoomUntil(tick))
        {
            State = State == ReplicaState.Synchronized ? ReplicaState.Behind : State;
            return false;
        }

        var (slots, next) = (reader.Byte(), 0);
        for (var i = 0; i < slots && !reader.Failed; i++)
        {
            var (slot, count) = (reader.Byte(), reader.Byte());
            for (; next < slot; next++)
                ConfirmInputs(_inputs[next], from, tick, []);
            ConfirmInputs(_inputs[next++], from, tick, reader.Raw((uint)(count * (1 + _inputs.InputBytes))));
        }

        for (; next < _inputs.SlotCount; next++)
            ConfirmInputs(_inputs[next], from, tick, []);
        for (var at = ConfirmedTick + 1; at <= tick; at++)
        {
            InfoOf(at).Record = null;
            if (at <= Tick && InfoOf(at).HasOwnCalls)
                Invalidate(at);
        }

        while (!reader.IsEnd)
        {
            var at = from + reader.Byte();
            var record = reader.Raw(reader.UInt32());
            if (at <= ConfirmedTick || at > tick)
                continue;
            (InfoOf(at).Record, EntryTick) = (record.ToArray(), at);
            Invalidate(at);
        }

        if (tick - (tick % _rateHz) is var hashed && hashed > ConfirmedTick)
            _expected = (hashed, checksum);
        ConfirmedTick = tick;
        return true;
    }

    /// <summary>The server's input of a player in a recently confirmed tick; empty for an unknown player.</summary>
    public ReadOnlySpan<byte> ConfirmedInput(PeerId player, long tick) => SlotOf(player) is { } slot ? slot[tick] : [];

    /// <summary>A table's rows after <see cref="ConfirmedTick"/>. Read them before the replica advances.</summary>
    public IEnumerable<object> ConfirmedRows(Table table) => _simulation.RowsBefore(ConfirmedTick + 1, table);

    /// <summary>
    /// The first tick for which <see cref="AddInput"/> takes a player's input; null if there is none.
    /// </summary>
    public long? NextInputTick(PeerId player) =>
        State != ReplicaState.Loading
        && SlotOf(player) is { } slot
        && Math.Max(slot.KnownTick, ConfirmedTick) is var known
        // The history must keep every tick that still has to run.
        && known < Math.Min(ConfirmedTick, Tick - StaleTicks) + InputHistory.TicksMax
            ? known + 1
            : null;

    /// <summary>
    /// Adds a player's input for its <see cref="NextInputTick"/>, which the server has not confirmed.
    /// </summary>
    /// <param name="player">The player.</param>
    /// <param name="input">Empty to repeat the last one.</param>
    public void AddInput(PeerId player, ReadOnlySpan<byte> input)
    {
        var (slot, tick) = (SlotOf(player)!, NextInputTick(player)!.Value);
        SetInput(slot, tick, input.IsEmpty ? slot[tick - 1] : input);
        slot.KnownTick = tick;
    }

    /// <summary>Forgets a player's unconfirmed inputs, because their source has proved unreliable.</summary>
    public void DiscardInputs(PeerId player)
    {
        if (SlotOf(player) is not { } slot || slot.KnownTick <= ConfirmedTick)
            return;
        slot.KnownTick = ConfirmedTick;
        Invalidate(ConfirmedTick + 1);
    }

    /// <summary>
    /// Predicts a call of the local player from its tick on, until the server confirms or answers it.
    /// </summary>
    public void AddCall(CallRequest call, long tick)
    {
        if (_simulation.Db.Definition.FindReducer(call.Reducer) is not { IsPredicted: true } reducer)
            return;
        if (reducer.ReadArguments(call.Arguments.Span, _simulation.Db.Meter) is { } arguments)
            _calls.Add(new OwnCall(call.Request, _self.LocalSeat(call.Seat), tick, reducer, arguments));
        Invalidate(Math.Max(tick, ConfirmedTick + 1));
    }

    /// <summary>Removes a call that the server has answered.</summary>
    public void RemoveCall(uint request)
    {
        if (_calls.Find(call => call.Request == request) is not { } answered)
            return;
        _calls.Remove(answered);
        Invalidate(Math.Max(answered.Tick, ConfirmedTick + 1));
    }

    /// <summary>Makes the next <see cref="Advance"/> repeat a tick, and all later ones.</summary>
    public void Invalidate(long tick) => _staleTick = Math.Min(_staleTick, tick);

    /// <summary>
    /// Repeats the ticks whose inputs have changed, and simulates up to a tick, at most
    /// <see cref="PredictedMsMax"/> beyond.
    /// </summary>
    public void Advance(long tick)
    {
        if (Tick == 0)
            return;
        tick = Math.Max(Tick, Math.Min(tick, HorizonTick));
        Undo(_staleTick);
        _staleTick = long.MaxValue;
        while (Tick < tick)
        {
            Step(Tick + 1);
            if (ChecksDeterminism && Tick > ConfirmedTick)
                Repeat();
        }

        if (_expected.Tick == 0 || _expected.Tick > Tick)
            return;
        if (State == ReplicaState.Synchronized)
        {
            if (InfoOf(_expected.Tick).Checksum?.Invoke() != _expected.Value)
                State = ReplicaState.Desynchronized;
            Compared?.Invoke(State == ReplicaState.Synchronized);
        }

        InfoOf(_expected.Tick).Checksum = null;
        _expected = default;
    }

    /// <summary>For a rehearsal: makes up a keyframe from some players and the rows that the tables have.</summary>
    public byte[] Improvise(long tick, List<(PeerId Id, byte[] State, bool IsBot)> players)
    {
        _simulation.Avatars.Clear();
        foreach (var (id, state, isBot) in players)
        {
            var avatar = new Avatar(id, state.Length)
            {
                IsPresent = true,
                IsBot = isBot,
                RunsBot = isBot,
            };
            state.CopyTo(avatar.State, 0);
            _simulation.Avatars.Add(avatar);
        }

        var keyframe = new PartWriter();
        keyframe.Int64(tick);
        keyframe.Byte(0);
        _state.WriteAll(keyframe);
        return keyframe.Written.ToArray();
    }

    /// <summary>Plays and settles the events of the ticks that have run.</summary>
    public void RaiseEvents(IPredictedEventListener listener) => _events.Raise(listener, ConfirmedTick, Tick);

    /// <summary>Writes an <see cref="InputDigest"/>, and returns its size.</summary>
    /// <param name="to">Has room for <see cref="InputDigest.SizeMax"/> bytes.</param>
    /// <param name="isAhead">Whether a player's link is ahead of the server.</param>
    public int WriteDigest(Span<byte> to, Func<PeerId, bool> isAhead)
    {
        var changes = MemoryMarshal.Cast<byte, HeardChange>(to[InputDigest.HeadBytes..InputDigest.SizeMax]);
        var count = 0;
        foreach (var avatar in _simulation.Avatars.All)
        {
            var (slot, end) = (avatar.Slot!.Value, Math.Min(count + InputDigest.ChangesPerSlotMax, changes.Length));
            var inputs = _inputs[slot];
            for (var tick = ConfirmedTick + 1; tick <= inputs.KnownTick && count < end; tick++)
            {
                if (inputs.ChangesAt(tick))
                    changes[count++] = _inputs.Describe(slot, ConfirmedTick, tick);
            }

            if (count < end && isAhead(avatar.Id))
                changes[count++] = HeardChange.Ahead(slot);
        }

        MemoryMarshal.Write(to, new InputDigest((uint)ConfirmedTick, (byte)count, State));
        return InputDigest.HeadBytes + (count * InputDigest.ChangeBytes);
    }

    bool ITransactionRunner.MayRunScheduled(long untilMs) => false;

    void ITransactionRunner.RunScheduled(ScheduledCall call) { }

    void ITransactionRunner.RunLoop(ReducerDefinition loop, long dueMs) => Run(loop, loop.ReadArguments([]), default);

    void ITransactionRunner.RunHook(ReducerCall call, PeerId player) => Run(call.Reducer, call.Arguments.Span, player);

    void ISeatRuleRunner.RunSeatRule(in SeatCall call) => Run(call.Reducer, call.Arguments, call.Seat);

    void ITransactionRunner.RunBotCall(ReducerCall call, PeerId seat)
    {
        if (_simulation.Db.Definition.FindReducer(call.Reducer) is { IsPredicted: true, IsInternal: false } reducer)
            Run(reducer, ReadValid(reducer, call), seat);
    }

    /// <summary>Whether the ticks that still have to run leave room for more.</summary>
    private bool HasRoomUntil(long tick)
    {
        var doneTick = Math.Min(ConfirmedTick, Tick - StaleTicks);
        return State != ReplicaState.Behind
            && ConfirmedTick - doneTick <= _clock.TickAt(BacklogMsMax)
            && tick - doneTick <= InputHistory.TicksMax;
    }

    private ref TickInfo InfoOf(long tick) => ref _ticks[tick & InputHistory.TicksMax];

    private InputHistory.Slot? SlotOf(PeerId player) => (InputHistory.Slot?)_simulation.Avatars.Get(player)?.Inputs;

    private void SetInput(InputHistory.Slot slot, long tick, ReadOnlySpan<byte> input)
    {
        if (tick <= Tick && !input.SequenceEqual(slot[tick]))
            Invalidate(tick);
        input.CopyTo(slot[tick]);
    }

    private void ConfirmInputs(InputHistory.Slot slot, long from, long to, ReadOnlySpan<byte> changes)
    {
        Span<byte> expected = stackalloc byte[_inputs.InputBytes];
        slot[to].CopyTo(expected);
        for (var tick = from + 1; tick <= to; tick++)
        {
            var isChanged = !changes.IsEmpty && from + changes[0] == tick;
            if (tick > ConfirmedTick)
                SetInput(slot, tick, isChanged ? changes.Slice(1, _inputs.InputBytes) : slot[tick - 1]);
            if (isChanged)
                changes = changes[(1 + _inputs.InputBytes)..];
        }

        // Later inputs may only repeat the wrong one, where a stream has a gap. They are added again.
        slot.KnownTick = expected.SequenceEqual(slot[to]) ? Math.Max(slot.KnownTick, to) : to;
    }

    private void Undo(long tick)
    {
        if (tick > Tick)
            return;
        _simulation.Undo(tick);
        _events.Undo(tick);
    }

    private void Step(long tick)
    {
        _inputs.Predict(tick);
        InfoOf(tick).HasOwnCalls = false;
        _simulation.InputRead = tick <= ConfirmedTick ? _reportInput : null;
        if (tick <= ConfirmedTick && ReplacesStep(InfoOf(tick).Record))
            _simulation.Skip(tick, _runCalls);
        else
            _simulation.Step(tick, this, _runCalls);
        InfoOf(tick).Checksum = tick % _rateHz == 0 ? _state.DeferChecksum() : null;
        ReportAvatars();
    }

    private void Repeat()
    {
        var first = _state.List();
        Undo(Tick);
        Step(Tick + 1);
        if (PublicState.FindDifference(Tick, first, _state.List()) is { } difference)
            Differed?.Invoke(difference);
    }

    private void ReportAvatars()
    {
        foreach (var avatar in CollectionsMarshal.AsSpan(_simulation.Avatars.All))
        {
            if (avatar.IsPresent)
                Stepped?.Invoke(avatar.Id, avatar.State, avatar.Changes.HasFlag(AvatarChanges.Teleported));
            avatar.Changes = AvatarChanges.None;
        }
    }

    private static bool ReplacesStep(ReadOnlySpan<byte> record)
    {
        for (var reader = new PartReader(record); !reader.IsEnd; reader.Raw(reader.UInt32()))
        {
            if (reader.Byte() == (byte)TickEntry.Step)
                return true;
        }

        return false;
    }

    private void RunCalls(long tick)
    {
        if (tick <= ConfirmedTick)
        {
            for (var reader = new PartReader(InfoOf(tick).Record); !reader.IsEnd; )
                RunEntry((TickEntry)reader.Byte(), reader.Raw(reader.UInt32()));
            return;
        }

        foreach (var call in CollectionsMarshal.AsSpan(_calls))
        {
            // A call that has missed its tick runs in the server's next one.
            if (Math.Max(call.Tick, ConfirmedTick + 1) != tick)
                continue;
            InfoOf(tick).HasOwnCalls = true;
            Run(call.Reducer, call.Arguments, call.Sender);
        }
    }

    private void RunEntry(TickEntry kind, ReadOnlySpan<byte> body)
    {
        if (kind is TickEntry.Patch or TickEntry.Step)
        {
            _state.Apply(body, _inputs);
        }
        else if (kind == TickEntry.Event)
        {
            if (EmittedEvent.Read(body) is { } emitted)
                Emit(emitted);
        }
        else
        {
            var reader = new PartReader(body);
            var (slot, request, reducer) = (reader.Byte(), reader.UInt32(), reader.Text());
            var sender = _simulation.Avatars.All.Find(avatar => avatar.Slot == slot)?.Id ?? default;
            _calls.RemoveAll(call => call.Sender == sender && call.Request <= request);
            Run(reducer, body[^reader.Left..], sender);
        }
    }

    private void Run(string name, ReadOnlySpan<byte> arguments, PeerId sender)
    {
        if (_simulation.Db.Definition.FindReducer(name) is { } reducer)
            Run(reducer, reducer.ReadArguments(arguments, _simulation.Db.Meter), sender);
    }

    private void Run(ReducerDefinition reducer, object? arguments, PeerId sender)
    {
        if (arguments is null)
            return;
        try
        {
            _simulation.Begin(new Invocation(reducer, arguments, sender));
        }
        // The server's record has the call's actual result.
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            _simulation.Abort();
            if (e is not ReducerRejectedException && _simulation.Db.UsedSecret is null)
                Failed?.Invoke(reducer.Title, e);
            return;
        }

        if (_simulation.Db.UsedSecret is not null)
        {
            _simulation.Abort();
            return;
        }

        _simulation.Commit();
        foreach (var emitted in CollectionsMarshal.AsSpan(_simulation.Context.Events))
            Emit(emitted);
    }

    /// <summary>A call's arguments; null if the server refuses them.</summary>
    private object? ReadValid(ReducerDefinition reducer, ReducerCall call)
    {
        try
        {
            using var scope = _simulation.Db.Meter.Begin();
            var arguments = reducer.Decode(call.Arguments.Span);
            return arguments is not null && string.IsNullOrEmpty(reducer.Validate(arguments)) ? arguments : null;
        }
        // The server reports it.
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            return null;
        }
    }

    private void Emit(in EmittedEvent emitted)
    {
        var reaches = Reaches(emitted, _self);
        foreach (var seat in Seats)
            reaches |= Reaches(emitted, seat.Id);
        if (reaches)
            _events.Add(_clock.TickAt(_simulation.WorldTimeMs), emitted.Message);
    }

    private bool Reaches(in EmittedEvent emitted, PeerId player)
    {
        var state = _simulation.Avatars.Find(player);
        return emitted.Reaches(player, state.IsEmpty ? null : _simulation.Avatars.PositionOf(state));
    }

    private sealed record OwnCall(uint Request, PeerId Sender, long Tick, ReducerDefinition Reducer, object Arguments);

    private struct TickInfo
    {
        /// <summary>The entries of a confirmed tick, or null.</summary>
        public byte[]? Record;

        /// <summary>Whether its last run has predicted a call.</summary>
        public bool HasOwnCalls;

        /// <summary>
        /// For the last tick of each second, the checksum after its latest run. Only the confirmed run computes it.
        /// </summary>
        public Func<uint>? Checksum;
    }
}
