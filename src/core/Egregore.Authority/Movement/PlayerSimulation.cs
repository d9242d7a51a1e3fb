using System.Buffers.Binary;
using Egregore.Authority.Sessions;
using Egregore.Authority.Telemetry;
using Egregore.Wire;
using Egregore.World;

namespace Egregore.Authority.Movement;

/// <summary>
/// Computes every step of every player from its inputs. Each tick is computed once: not before the server's clock has
/// reached it, and without its input if that is late. Nothing else that a client sends moves a player.
/// </summary>
/// <remarks>Belongs to the world's loop. See docs/concepts/movement.md.</remarks>
internal sealed class PlayerSimulation : IPlayerSimulation
{
    // An input is not held for the last part of the measured delay, since clocks are never quite synchronized.
    private const int EarlyMs = 10;

    // Inputs further ahead of the server's clock are dropped.
    private const int AheadMsMax = 500;

    // A batch leaves with the client's first frame of a second.
    private const int BatchDeadlineMs = ProtocolLimits.BatchMs + 250;

    // Viewers extrapolate a compressed state, and only for so long.
    private const int ReckonedMsMax = 500;

    // The time that a client has to send its inputs of an outage or a handoff.
    private const int CatchUpMs = 2_000;

    // The loop rests for a second at most, so a longer gap was a stall of the server.
    private const int StallMs = 1_500;
    private const int CorrectionIntervalMs = 100;

    // An honest client has applied a correction within a round trip.
    private const int WrongMsMax = 800;
    private const int HeldCallsMax = 64;

    // A player streams if it can reach an area in this time: a batch, and the round trip that ends batching.
    private const int TriggerHorizonMs = 2_500;

    private readonly IMotion _rules;
    private readonly MotionClock _clock;
    private readonly AuthorityOptions _options;
    private readonly SessionTable _sessions;
    private readonly Truth _truth;
    private readonly IOutput _output;
    private readonly Triggers _triggers;
    private readonly LagCompensation _rewind;
    private readonly byte[] _released;
    private readonly byte[] _next;
    private readonly byte[] _reckoned;
    private long _nowMs;
    private long _advancedAllMs;

    public PlayerSimulation(
        IMotion rules,
        IReadOnlyList<Area> areas,
        AuthorityOptions options,
        SessionTable sessions,
        Truth truth,
        IOutput output
    )
    {
        (_rules, _options, _sessions, _truth, _output) = (rules, options, sessions, truth, output);
        _clock = new MotionClock(rules.TickRateHz);
        _triggers = new Triggers(areas, rules, sessions, truth);
        _rewind = new LagCompensation(rules, truth.Db);
        _released = new byte[rules.InputSizeBytes];
        _next = new byte[rules.StateSizeBytes];
        _reckoned = new byte[rules.StateSizeBytes];
        truth.States.Simulation = this;
    }

    /// <summary>What the simulation needs from the rest of the world.</summary>
    public interface IOutput
    {
        /// <summary>The player's state has changed: by its own steps, or by a reducer.</summary>
        void OnState(Session session, bool isByReducer, long nowMs);

        /// <summary>The sender's screen showed the target where it cannot have been.</summary>
        void OnDecoy(Session viewer, Session target, long nowMs);

        /// <summary>The player's client keeps predicting other states, and shows them on the mesh.</summary>
        void OnStaysWrong(Session session, long nowMs);

        void OnInputFromFuture(Session session, long nowMs);

        void OnKicked(PeerId player, string reason);

        bool HasCompany(Session session);

        void RunCall(Session session, ReadOnlySpan<byte> request, long nowMs);

        /// <summary>Answers that the player has made too many calls.</summary>
        void RefuseCall(Session session, ReadOnlySpan<byte> request);

        void OnStepFailed(Exception exception, long nowMs);
    }

    /// <summary>Steps computed since the start.</summary>
    public long Steps { get; private set; }

    /// <summary>Corrections sent since the start.</summary>
    public long Corrections { get; private set; }

    /// <summary>Whether calls, triggers or corrections wait for the next tick.</summary>
    public bool IsBusy { get; private set; }

    private MovementOptions Limits => _options.Movement;

    private int BatchErrorMax => (int)(Limits.BatchErrorUnits * 256);

    /// <summary>Starts a new session's simulation.</summary>
    /// <param name="session">It has none yet.</param>
    /// <param name="state">Its stored or spawn state, as <c>OnJoin</c> has left it.</param>
    /// <param name="catchUpFromMs">
    /// The time of the state, if the server or a handoff has kept the player waiting since. Otherwise null.
    /// </param>
    /// <param name="outageEndMs">Steps before this time fire no triggers.</param>
    /// <param name="nowMs">The server's clock.</param>
    public void Start(Session session, ReadOnlySpan<byte> state, long? catchUpFromMs, long outageEndMs, long nowMs)
    {
        // An earlier session can have come no further.
        var present = _clock.TickAt(nowMs + EarlyMs);
        var first = catchUpFromMs is { } fromMs ? Math.Min(_clock.TickAt(fromMs), present) : present;
        var delayMsMax = session.Npc is null ? Limits.DelayMsMax : 0;
        var motion = session.Motion = new PlayerMotion(_rules, delayMsMax, first, state)
        {
            CatchUpTick = present,
            OutageTick = Math.Min(present, _clock.TickAt(outageEndMs)),
            ExcusedUntilMs = catchUpFromMs is null ? 0 : nowMs + CatchUpMs,
        };
        _triggers.Start(motion, hasEnteredBefore: catchUpFromMs is not null);
    }

    /// <summary>A session has a new connection. The inputs that it could not send in time are lost.</summary>
    public void Resume(PlayerMotion motion, long nowMs)
    {
        motion.SkipTo(Deadline(motion, nowMs));
        motion.State.CopyTo(motion.Reckoned);
    }

    /// <summary>Handles a message of <see cref="InputRuns"/> that has been validated.</summary>
    /// <param name="session">The sender.</param>
    /// <param name="sequence">The low bits of the last tick.</param>
    /// <param name="payload">The runs.</param>
    /// <param name="nowMs">The time of its arrival.</param>
    public void ReceiveInputs(Session session, uint sequence, ReadOnlySpan<byte> payload, long nowMs)
    {
        var motion = session.Motion!;
        Observe(nowMs);
        var last = MotionClock.Expand(sequence, _clock.TickAt(nowMs));
        var tick = last - InputRuns.CountTicks(payload, _released.Length) + 1;
        if (last > _clock.TickAt(nowMs + AheadMsMax))
        {
            motion.NeedsCorrection = true;
            _output.OnInputFromFuture(session, nowMs);
            return;
        }

        // The deadline is that before this message, which must not extend its own.
        var hasMoved = StepTo(session, Math.Min(Deadline(motion, nowMs), Limit(motion, nowMs)));
        if (nowMs >= motion.ExcusedUntilMs)
            MeasureDelay(motion, tick, last, InputOf(payload), nowMs);
        var checksum = BinaryPrimitives.ReadUInt32LittleEndian(payload);
        if (last <= motion.Tick)
            motion.NeedsCorrection |= last < motion.OldestTick || InputRuns.Checksum(motion.StateAt(last)) != checksum;
        // The error that a batch may have is a head start, too. It takes the place of a third of the window.
        var lastBatched =
            nowMs < motion.ExcusedUntilMs ? 0
            : nowMs < motion.BatchesUntilMs ? EndOfWindow(motion, nowMs + (Limits.InputWindowMs / 3))
            : EndOfWindow(motion, nowMs);
        for (var at = InputRuns.HeaderBytes; at < payload.Length; at += 1 + _released.Length)
        {
            for (var end = tick + payload[at]; tick < end; tick++)
            {
                if (tick <= motion.ReceivedTick)
                    continue;
                motion.ReceivedTick = tick - 1;
                if (!motion.HasRoomFor(tick))
                    hasMoved |= StepTo(session, Math.Min(motion.ReceivedTick, Limit(motion, nowMs)));
                if (motion.HasRoomFor(tick))
                {
                    motion.AddInput(
                        new(tick, tick == last ? checksum : 0, tick <= lastBatched),
                        payload.Slice(at + 1, _released.Length)
                    );
                }
            }
        }

        if (motion.ReceivedTick >= _clock.TickAt(nowMs - Limits.InputWindowMs))
            motion.ExcusedUntilMs = Math.Min(motion.ExcusedUntilMs, nowMs);
        if (motion.Delay.IsFalling && StaysAtRest(motion))
            motion.Delay.Settle();
        Advance(session, nowMs, hasMoved);
        if (motion.Delay.IsOutdated)
            DropDelay(motion, nowMs);
    }

    /// <summary>Runs a reducer call after the tick at which it was made: now, or when that tick is due.</summary>
    public void ReceiveCall(Session session, ReadOnlySpan<byte> request, long nowMs)
    {
        var motion = session.Motion!;
        Observe(nowMs);
        // A calm world skips ticks.
        if (nowMs - _advancedAllMs > 1_000 / _options.TickRateHz)
            AdvanceAll(nowMs);
        var tick = motion.Tick;
        if (ActionRequestView.TryRead(request, out var call) == VerifyError.None)
            tick = Math.Min(MotionClock.Expand(call.Tick, tick), motion.ReceivedTick);
        // No call is backdated into an outage or an open batch.
        tick = Math.Max(
            tick,
            Math.Max(motion.CatchUpTick, nowMs < motion.ExcusedUntilMs ? 0 : EndOfWindow(motion, nowMs))
        );
        _triggers.Fire(nowMs);
        if (motion.HeldCalls is not { Count: > 0 } && tick <= motion.Tick && !_triggers.Waits(session))
        {
            Run(session, request, nowMs);
            return;
        }

        if (motion.HeldCalls?.Count == HeldCallsMax)
            ReleaseCalls(session, nowMs);
        (motion.HeldCalls ??= []).Enqueue((tick, request.ToArray()));
        RunHeldCalls(session, nowMs);
    }

    /// <summary>
    /// Runs the calls that wait for their tick at the player's current position instead. Calls that wait for a trigger
    /// must not overtake it, and are refused.
    /// </summary>
    public void ReleaseCalls(Session session, long nowMs)
    {
        if (session.Motion is null)
            return;
        if (session.Motion.HeldCalls is { Count: > 0 } && StepTo(session, session.Motion.CatchUpTick))
            _output.OnState(session, isByReducer: false, nowMs);
        while (session.Motion.HeldCalls?.TryDequeue(out var call) == true)
        {
            if (_triggers.Waits(session))
                _output.RefuseCall(session, call.Request);
            else
                Run(session, call.Request, nowMs);
        }
    }

    /// <summary>Runs the triggers and calls of a player who says goodbye.</summary>
    public void Finish(Session session, long nowMs)
    {
        if (session.Motion?.HeldCalls is not { Count: > 0 })
            return;
        if (StepTo(session, session.Motion.CatchUpTick))
            _output.OnState(session, isByReducer: false, nowMs);
        FlushTriggers(session, nowMs);
        ReleaseCalls(session, nowMs);
    }

    /// <summary>
    /// Computes the ticks that are due or overdue, and sends corrections. Once per tick of the world.
    /// </summary>
    public void Update(long nowMs)
    {
        Observe(nowMs);
        AdvanceAll(nowMs);
        IsBusy = _triggers.Fire(nowMs);
        foreach (var session in _sessions.All)
        {
            if (session.Motion is { NeedsStoring: true })
                Store(session);
            if (session is not { Connection: not null, Motion: { } motion })
                continue;
            RunHeldCalls(session, nowMs);
            // An idle client leaves its ticks out.
            if (!motion.IsAtRest)
                motion.NoteLate(Due(motion, nowMs) - 1 - motion.Tick);
            // A thin client has no prediction to correct.
            motion.NeedsCorrection &= !session.IsThin;
            if (motion.NeedsCorrection && nowMs - motion.CorrectedMs >= CorrectionIntervalMs)
                Correct(session, nowMs);
            var isNearTrigger = _triggers.CanReach(motion, _clock.TickAt(TriggerHorizonMs));
            if (_options.Authority == AuthorityMode.Hybrid)
                ChooseMode(session, isNearTrigger, nowMs);
            var isWrong = motion.NeedsCorrection || nowMs - motion.CorrectedMs <= CorrectionIntervalMs;
            IsBusy |= isWrong || motion.HeldCalls is { Count: > 0 } || isNearTrigger;
        }
    }

    /// <summary>Computes an NPC's ticks up to the server's clock. Those of a stall are lost.</summary>
    public void Drive(Session npc, Modules.INpcDriver driver, long nowMs)
    {
        var (motion, due, hasMoved) = (npc.Motion!, _clock.TickAt(nowMs + EarlyMs), false);
        motion.SkipTo(due - _rules.TickRateHz);
        while (motion.Tick < due)
        {
            driver.Steer(motion.State, _released, _clock.TimeOf(motion.Tick + 1));
            Step(npc, motion.Tick + 1, motion.State, _released, _next);
            motion.IsAtRest = _next.AsSpan().SequenceEqual(motion.State);
            hasMoved |= !motion.IsAtRest;
            motion.Append(_next);
            _triggers.OnStep(npc);
        }

        if (hasMoved)
            _output.OnState(npc, isByReducer: false, nowMs);
    }

    /// <summary>Stores the player's state, if it has changed since it was stored.</summary>
    public void Store(Session session)
    {
        if (session is not { MovedSinceKept: true, Motion: { } motion })
            return;
        session.MovedSinceKept = motion.NeedsStoring = false;
        _rules.Keep(_truth, session.Peer, motion.State, _clock.TimeOf(motion.Tick));
    }

    /// <summary>The player's connection is about to end. Its calls that wait are sent again if it resumes.</summary>
    public void Detach(Session session, long nowMs)
    {
        if (session.Motion is not { } motion)
            return;
        motion.HeldCalls?.Clear();
        CloseBatch(session, nowMs);
        Advance(session, nowMs);
        FlushTriggers(session, nowMs);
        Store(session);
        motion.DropInputs();
        motion.BatchesUntilMs = motion.ConfirmedUntilMs = 0;
    }

    /// <summary>
    /// The state that a player will have at the tick that is due, if its outstanding inputs bring no change. Viewers
    /// are shown this, so that a late input or an open batch does not pull the player back on their screens.
    /// </summary>
    /// <returns>Empty if the player's own state is recent enough. Valid until the next call.</returns>
    public ReadOnlySpan<byte> Extrapolate(Session session, long nowMs)
    {
        var motion = session.Motion!;
        // Between batches, viewers do the same dead reckoning.
        if (nowMs < motion.BatchesUntilMs && (nowMs >= motion.FedUntilMs || nowMs - motion.ShownMs < ReckonedMsMax))
            return [];
        motion.ShownMs = nowMs;
        var last = Math.Min(Due(motion, nowMs) - 1, motion.Tick + _clock.TickAt(2 * ProtocolLimits.BatchMs));
        if (motion.IsAtRest || motion.Tick >= last || nowMs < motion.ExcusedUntilMs)
            return [];
        motion.State.CopyTo(_reckoned);
        for (var tick = motion.Tick + 1; tick <= last; tick++)
        {
            Step(session, tick, _reckoned, IsRepeated(motion, tick) ? InputOf(_reckoned) : [], _next);
            _next.CopyTo(_reckoned, 0);
        }

        return _reckoned;
    }

    /// <summary>Makes a player send its inputs at every tick, until at least that time.</summary>
    public void Stream(Session session, long untilMs, long nowMs)
    {
        if (session.Motion is not { } motion)
            return;
        motion.StreamUntilMs = Math.Max(motion.StreamUntilMs, untilMs);
        SetMode(session, mayBatch: false, nowMs);
    }

    void IPlayerSimulation.OnRead(PeerId player)
    {
        if (_options.Authority != AuthorityMode.Hybrid || _sessions.Find(player) is not { Motion: not null } session)
            return;
        CloseBatch(session, _nowMs);
        Stream(session, _nowMs + (Limits.StreamSeconds * 1_000L), _nowMs);
    }

    void IPlayerSimulation.OnMoved(PeerId player, ReadOnlySpan<byte> state, bool isTeleport)
    {
        // A player who is joining starts from the state that OnJoin has left.
        if (_sessions.FindBody(player) is not { Motion: { } motion } session)
            return;
        // The change starts on the server's clock, however many inputs the client has held back.
        motion.SkipTo(Due(motion, _nowMs) - 1);
        state.CopyTo(motion.State);
        state.CopyTo(motion.Reckoned);
        motion.IsAtRest = false;
        session.Npc?.WasChanged = true;
        if (isTeleport)
        {
            (motion.TeleportTick, motion.NeedsStoring) = (motion.Tick, true);
            _triggers.OnTeleport(session);
        }

        _output.OnState(session, isByReducer: true, _nowMs);
        // Several reducers in a row cause one correction, with the next tick's messages.
        (motion.NeedsCorrection, motion.CorrectedMs, IsBusy) = (true, 0, true);
    }

    ReadOnlySpan<byte> IPlayerSimulation.StateOfAbsent(PeerId player) =>
        _sessions.Find(player) is { Motion: { } motion } ? motion.State : [];

    int? IPlayerSimulation.DelayMsOf(PeerId player) => _sessions.Find(player)?.Motion?.Delay.Ms;

    void IPlayerSimulation.OnKicked(PeerId player, string reason) => _output.OnKicked(player, reason);

    Position? IPlayerSimulation.SeenBy(PeerId sender, PeerId target)
    {
        if (
            _sessions.Find(sender) is not { Motion: not null } viewer
            || _sessions.FindBody(target) is not { Motion: not null } other
            || _rewind.Claimed(viewer, other.Handle) is not { } claimed
        )
        {
            return null;
        }

        var seen = _rewind.Clamp(claimed, viewer.Motion, other);
        if (other.Npc is null && !seen.IsWithinRaw(ServerFeeds.Tolerance, claimed))
            _output.OnDecoy(viewer, other, _nowMs);
        return seen;
    }

    private void Observe(long nowMs)
    {
        if (_nowMs != 0 && nowMs - _nowMs > StallMs)
        {
            foreach (var session in _sessions.All)
            {
                if (session is { Connection: not null, Motion: { } motion })
                    motion.ExcusedUntilMs = Math.Max(motion.ExcusedUntilMs, nowMs + AheadMsMax);
            }
        }

        _nowMs = Math.Max(_nowMs, nowMs);
    }

    private void MeasureDelay(PlayerMotion motion, long first, long last, ReadOnlySpan<byte> input, long nowMs)
    {
        var (firstMs, lastMs) = (nowMs - _clock.TimeOf(first), nowMs - _clock.TimeOf(last));
        // A client with long frames sends many ticks together, and the first has to be within the window, too.
        if (nowMs >= motion.BatchesUntilMs)
            lastMs = Math.Max(lastMs, firstMs - (Limits.InputWindowMs / 2));
        var isAtRest = StaysAtRest(motion);
        if (isAtRest && !motion.State.EndsWith(input))
        {
            motion.Delay.AddAfterRest(firstMs, lastMs, nowMs);
            return;
        }

        // A client that stands still sends its newest tick with a call, at any time before the next tick.
        motion.Delay.Add(lastMs, waitedMsMax: isAtRest ? 1_000 / _rules.TickRateHz : 0, nowMs);
    }

    /// <summary>Lowers the delay at once. The ticks that it held pass without a step, so nothing is gained.</summary>
    private void DropDelay(PlayerMotion motion, long nowMs)
    {
        var due = Due(motion, nowMs);
        motion.Delay.Settle();
        motion.SkipTo(motion.Tick + Due(motion, nowMs) - due);
        (motion.NeedsCorrection, IsBusy) = (true, true);
    }

    private void FlushTriggers(Session session, long nowMs)
    {
        if (!_triggers.Waits(session))
            return;
        AdvanceAll(nowMs);
        _triggers.Flush(session, nowMs);
    }

    private void AdvanceAll(long nowMs)
    {
        _advancedAllMs = nowMs;
        foreach (var session in _sessions.All)
        {
            if (session is { Motion: not null } and ({ Connection: not null } or { Handle: not 0 }))
                Advance(session, nowMs);
        }
    }

    /// <summary>
    /// Computes the open batch by dead reckoning. An honest client is within the error bound of the result, or its
    /// batch is on the way.
    /// </summary>
    private void CloseBatch(Session session, long nowMs)
    {
        var motion = session.Motion!;
        var isOpen = nowMs < motion.BatchesUntilMs && motion.Tick < EndOfWindow(motion, nowMs);
        if (!isOpen || nowMs < motion.ExcusedUntilMs)
            return;
        if (StepTo(session, Math.Min(Limit(motion, nowMs), Due(motion, nowMs) - 1)))
            _output.OnState(session, isByReducer: false, nowMs);
    }

    private void Advance(Session session, long nowMs, bool hasMoved = false)
    {
        var motion = session.Motion!;
        var known = Math.Max(motion.ReceivedTick, Deadline(motion, nowMs));
        if (StepTo(session, Math.Min(known, Limit(motion, nowMs))) || hasMoved)
            _output.OnState(session, isByReducer: false, nowMs);
    }

    private long Due(PlayerMotion motion, long nowMs) => _clock.TickAt(nowMs - motion.Delay.Ms + EarlyMs);

    /// <summary>The newest tick that may be computed: it is due, and no call waits for an earlier one.</summary>
    private long Limit(PlayerMotion motion, long nowMs) =>
        motion.HeldCalls?.TryPeek(out var call) == true ? Math.Min(call.Tick, Due(motion, nowMs)) : Due(motion, nowMs);

    /// <summary>The newest tick whose input is too late.</summary>
    private long Deadline(PlayerMotion motion, long nowMs)
    {
        if (nowMs < motion.ExcusedUntilMs)
            return motion.Tick;
        return EndOfWindow(motion, nowMs < motion.BatchesUntilMs ? nowMs - BatchDeadlineMs : nowMs);
    }

    private long EndOfWindow(PlayerMotion motion, long nowMs) =>
        _clock.TickAt(nowMs - motion.Delay.Ms - Limits.InputWindowMs - 1);

    /// <summary>Returns whether the state has changed.</summary>
    private bool StepTo(Session session, long last)
    {
        var motion = session.Motion!;
        var hasMoved = false;
        // The next zone computes the ticks after the stored state.
        while (motion.Tick < last && !session.IsMoving)
        {
            var hasInput = motion.TryGetInput(motion.Tick + 1, out var input, out var tag);
            var isMissing = motion.Tick == motion.ReceivedTick;
            if (hasInput)
                motion.InputTick = motion.Tick + 1;
            else
                input = isMissing && IsRepeated(motion, motion.Tick + 1) ? InputOf(motion.State) : [];
            Step(session, motion.Tick + 1, motion.State, input, _next);
            // A tick that the client has left out of a batch was its choice, too.
            if (hasInput ? tag.IsBatched : motion.Tick < motion.ReceivedTick && _nowMs < motion.BatchesUntilMs)
                BoundByReckoning(session);
            else
                _next.CopyTo(motion.Reckoned, 0);
            motion.IsAtRest = _next.AsSpan().SequenceEqual(motion.State);
            hasMoved |= !motion.IsAtRest;
            motion.Append(_next);
            // A client leaves out only the ticks in which it predicts no change.
            motion.NeedsCorrection |= hasInput
                ? tag.Checksum != 0 && tag.Checksum != InputRuns.Checksum(_next)
                : !motion.IsAtRest;
            // A batch is overdue, so dead reckoning has to end.
            if (isMissing && !motion.IsAtRest)
                motion.ConfirmedUntilMs = 0;
            _triggers.OnStep(session);
            Steps++;
        }

        return hasMoved;
    }

    /// <summary>
    /// Whether a missing input is replaced by the last one. That is always so within a batch, or a player could undo
    /// its last second by withholding the batch.
    /// </summary>
    private bool IsRepeated(PlayerMotion motion, long tick) =>
        tick - motion.InputTick <= _clock.TickAt(Limits.RepeatInputMs)
        || _clock.TimeOf(tick) + motion.Delay.Ms + Limits.InputWindowMs < motion.BatchesUntilMs;

    /// <summary>States and messages of inputs both end with their last input.</summary>
    private ReadOnlySpan<byte> InputOf(ReadOnlySpan<byte> bytes) => bytes[^_released.Length..];

    /// <summary>
    /// Keeps the next state near the path that the player had committed to before it could see the future.
    /// </summary>
    private void BoundByReckoning(Session session)
    {
        var reckoned = session.Motion!.Reckoned;
        if (reckoned.AsSpan().SequenceEqual(session.Motion.State) && reckoned.AsSpan().EndsWith(InputOf(_next)))
        {
            _next.CopyTo(reckoned, 0);
            return;
        }

        Step(session, session.Motion.Tick + 1, reckoned, InputOf(reckoned), _reckoned);
        _reckoned.CopyTo(reckoned, 0);
        if (!_rules.Position(_next).IsWithinRaw(BatchErrorMax, _rules.Position(reckoned)))
            reckoned.CopyTo(_next, 0);
    }

    /// <summary>Computes a tick from the state before it. An empty input means that it is released.</summary>
    private void Step(Session session, long tick, ReadOnlySpan<byte> state, ReadOnlySpan<byte> input, Span<byte> next)
    {
        var timeMs = _clock.TimeOf(tick);
        try
        {
            using var scope = _rules.BeginStep(_truth.Db);
            if (input.IsEmpty)
                _rules.Release(state, _released);
            var step = new StepContext(_truth.Db, session.Peer, timeMs, timeMs - _truth.LagMs);
            _rules.Step(state, input.IsEmpty ? _released : input, step, next);
        }
        // A hostile input must not stop the world for everybody else.
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            state.CopyTo(next);
            _output.OnStepFailed(e, _nowMs);
        }
    }

    /// <summary>Whether the player is at rest, and all inputs that wait are the same as the last one.</summary>
    private static bool StaysAtRest(PlayerMotion motion)
    {
        for (var tick = motion.Tick + 1; tick <= motion.ReceivedTick; tick++)
        {
            if (motion.TryGetInput(tick, out var input, out _) && !motion.State.EndsWith(input))
                return false;
        }

        return motion.IsAtRest;
    }

    private void RunHeldCalls(Session session, long nowMs)
    {
        var motion = session.Motion!;
        while (motion.HeldCalls?.TryPeek(out var call) == true)
        {
            Advance(session, nowMs);
            _triggers.Fire(nowMs);
            if (motion.Tick < call.Tick || _triggers.Waits(session))
                return;
            motion.HeldCalls.Dequeue();
            Run(session, call.Request, nowMs);
        }
    }

    private void Run(Session session, ReadOnlySpan<byte> request, long nowMs)
    {
        _rewind.Begin(session, request);
        _output.RunCall(session, request, nowMs);
        _rewind.Begin(null, []);
    }

    private void Correct(Session session, long nowMs)
    {
        var motion = session.Motion!;
        if (nowMs - motion.CorrectedMs > WrongMsMax / 2)
            motion.WrongSinceMs = nowMs;
        else if (nowMs - motion.WrongSinceMs > WrongMsMax)
            _output.OnStaysWrong(session, nowMs);
        (motion.NeedsCorrection, motion.CorrectedMs) = (false, nowMs);
        Corrections++;
        session.Corrections++;
        ServerMeter.Corrections.Add(1);
        session.Connection?.Send(Kind.Motion, (uint)motion.Tick, motion.State);
    }

    private void ChooseMode(Session session, bool isNearTrigger, long nowMs) =>
        SetMode(
            session,
            nowMs < session.Motion!.ConfirmedUntilMs
                && nowMs >= session.Motion.StreamUntilMs
                && !isNearTrigger
                && !(_rules.RewindMs > 0 && _output.HasCompany(session)),
            nowMs
        );

    private void SetMode(Session session, bool mayBatch, long nowMs)
    {
        var motion = session.Motion!;
        if (mayBatch == (motion.BatchesUntilMs == long.MaxValue))
            return;
        // The client sends its open batch as soon as it hears of it.
        motion.BatchesUntilMs = mayBatch ? long.MaxValue : nowMs + (2 * motion.Delay.Ms) + Limits.InputWindowMs + 100;
        session.Send(Kind.InputMode, new InputMode { MayBatch = mayBatch, ErrorMax = BatchErrorMax }.ToArray());
    }
}
