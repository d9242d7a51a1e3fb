using System.Buffers;
using System.Runtime.InteropServices;
using Egregore.Authority.Faults;
using Egregore.Authority.Inputs;
using Egregore.Authority.Rollback;
using Egregore.Authority.Routing;
using Egregore.Authority.Sessions;
using Egregore.Authority.Telemetry;
using Egregore.Wire;
using Egregore.World;
using Egregore.World.Replication;

namespace Egregore.Authority.Loop;

/// <summary>
/// Runs a world's <see cref="Simulation"/> on the server's clock, with the inputs and calls of its players.
/// </summary>
/// <remarks>
/// <para>
/// The invariant: tick T runs once, with what had reached the server's socket by the time of T. The server never waits
/// for a player, and never lets one catch up. Clients therefore run ahead, and learn from the
/// <see cref="SnapshotHeader"/> by how much. Overwatch, lightyear and Unity's Netcode for Entities keep time this way.
/// </para>
/// <para>
/// Only the time of arrival decides, so a loop that has rested or stalled gets the same result when it runs its missed
/// ticks. Belongs to the world's loop. See docs/concepts/movement.md.
/// </para>
/// </remarks>
internal sealed class TickRunner
{
    /// <summary>After a longer stall, the older ticks pass without a step, for everybody alike.</summary>
    private const int MissedMsMax = 2_000;

    /// <summary>The time that a client has to send its inputs of an outage or a handoff.</summary>
    private const int CatchUpMs = 2_000;

    private const int CorrectionIntervalMs = 100;

    // A row that is written in every tick could otherwise wait for a busy journal for ever.
    private const int CorrectionHeldMsMax = 250;

    // Corrections that continue for longer than this are not caused by a brief network problem.
    private const int MispredictsMs = 6_000;

    // Timing reports piggyback on other messages. One is sent alone if an input was late, or after the longer interval.
    private const int TimingIntervalMs = 250;
    private const int TimingIntervalMsMax = 2_000;

    private readonly WorldAuthority _world;
    private readonly IMotion _motion;
    private readonly Simulation _simulation;
    private readonly MotionClock _clock;
    private readonly Action<Session, AvatarChanges> _changed;
    private readonly Action<long> _runCalls;
    private readonly List<Session> _stepped = [];

    // In the order of arrival. The rate limits bound them, and so does an address's share of the loop.
    private readonly List<HeldCall> _calls = [];

    /// <param name="world">Runs the calls.</param>
    /// <param name="motion">The game's.</param>
    /// <param name="changed">
    /// Called when an avatar has changed, or when its viewers may have predicted it wrongly.
    /// </param>
    public TickRunner(WorldAuthority world, IMotion motion, Action<Session, AvatarChanges> changed)
    {
        (_world, _motion, _simulation, _changed) = (world, motion, world.Transactor.Simulation, changed);
        _clock = new MotionClock(motion.TickRateHz);
        _simulation.Tick = _clock.TickAt(world.NowMs);
        Rewind = new LagCompensation(motion, world, _simulation);
        _simulation.StepFailed = exception => world.Log.RuleFailed("the motion's step", exception);
        _runCalls = tick =>
        {
            DequeueCalls(only: null, runsThem: true, tick);
            world.Bots?.Update();
        };
        // In a rollback room, a player acts in the tick that it sees, so there is nothing to rewind.
        if (world.Definition.IsRollback)
            Rollback = new RollbackMatch(world, this, _runCalls);
        else
            _simulation.Avatars.Rewind = Rewind;
    }

    /// <summary>Null in a replicated world.</summary>
    public RollbackMatch? Rollback { get; }

    public LagCompensation Rewind { get; }

    /// <summary>Whether the world has ticks. Without them, calls run as they arrive.</summary>
    public bool HasTicks => _motion is not Still;

    /// <summary>Corrections sent since the start.</summary>
    public long Corrections { get; private set; }

    /// <summary>Whether the next tick has something to do, apart from avatars that move.</summary>
    public bool IsBusy =>
        _calls.Count > 0
        || ((_simulation.TickRule is not null || _simulation.Rows is not null) && _stepped.Count > 0)
        || _world.Bots is { IsBusy: true }
        || _stepped.Exists(static session =>
            session.Connection is not null
            && session.Inputs is { IsWaiting: true } or { NeedsCorrection: true } or { NeedsAck: true }
        );

    /// <summary>Steps a session's avatar from now on, with the inputs of its new connection.</summary>
    /// <param name="session">A session with an avatar.</param>
    /// <param name="catchUpFromMs">
    /// The time of the avatar's state, if the server has kept the player waiting since.
    /// </param>
    /// <param name="outageEndMs">After an outage, when the player could have been back.</param>
    /// <param name="nowMs">The server's clock.</param>
    public void Start(Session session, long? catchUpFromMs, long? outageEndMs, long nowMs)
    {
        var tick =
            catchUpFromMs is { } ms && HasTicks && Rollback is null
                ? Math.Min(_clock.TickAt(ms), _simulation.Tick)
                : _simulation.Tick;
        session.Inputs = new PlayerInputs(session, _motion, _simulation, tick)
        {
            // The ticks that the last connection has missed come before the keyframe, so that their events play.
            Viewer =
                RollbackMatch.Simulates(session) && session.Inputs!.Viewer is { } before
                    ? new(before.AckedTick) { WantsKeyframe = true }
                    : null,
            CatchUp =
                tick < _simulation.Tick
                    ? new CatchUp(nowMs + CatchUpMs, outageEndMs is { } endMs ? _clock.TickAt(endMs) : null)
                    : null,
        };
        var avatar = session.Avatar!;
        FollowJump(avatar);
        (avatar.Changes, avatar.IsMispredicted) = (AvatarChanges.None, false);
        avatar.RunsBot = false;
        // A returning player has entered its areas before.
        if (catchUpFromMs is not null)
            _simulation.ResetAreas(avatar);
        // The new connection sends them again.
        DropCalls(session, runsThem: false);
        Add(session, session.Inputs);
    }

    /// <summary>Steps a session's avatar from now on, with the inputs of a source. A ghost has none.</summary>
    public void Add(Session session, IInputSource? inputs)
    {
        (session.Avatar!.Inputs, session.Avatar.IsBot) = (inputs, session.Bot is not null);
        session.History ??= Rewind.NewHistory();
        if (!session.IsStepped)
            _stepped.Add(session);
        session.IsStepped = true;
    }

    public void Remove(Session session)
    {
        session.IsStepped = false;
        if (_stepped.Remove(session) && (session.Bot is not null || session.Avatar!.Inputs == session.Inputs))
            session.Avatar!.Inputs = null;
    }

    /// <summary>Handles a message of <see cref="InputRuns"/> that has been validated.</summary>
    /// <param name="session">The sender.</param>
    /// <param name="sequence">The low bits of the last tick.</param>
    /// <param name="payload">The runs.</param>
    /// <param name="arrivedMs">When it reached the socket.</param>
    public void ReceiveInputs(Session session, uint sequence, ReadOnlySpan<byte> payload, long arrivedMs)
    {
        if (!HasTicks)
            return;
        var (inputs, nextTick) = (session.Inputs!, _clock.TickAt(arrivedMs) + 1);
        var last = MotionClock.Expand(sequence, nextTick);
        if (_clock.TimeOf(last) > arrivedMs + ProtocolLimits.LeadMsMax)
        {
            inputs.NeedsCorrection = true;
            _world.Moderation!.OnInputFromFuture(session.Owner ?? session, arrivedMs);
            return;
        }

        inputs.NeedsAck = (session.Owner ?? session) is { Connection.Datagrams.IsOpen: true, IsThin: false };
        if (last <= inputs.NewestTick)
            return;
        var isCatchingUp = inputs.CatchUp is not null;
        for (var runs = new InputReader(payload, _motion.InputSizeBytes, last); runs.MoveNext(); )
        {
            var (tick, earlyMs) = (runs.Tick, _clock.TimeOf(runs.Tick) - arrivedMs);
            if (tick <= inputs.NewestTick || (inputs.CatchUp is not null && TryCatchUp(session, tick, runs.Input)))
                continue;
            var isChange = inputs.IsChange(runs.Input);
            inputs.Add(
                tick,
                runs.Input,
                tick == last ? runs.Header : null,
                isCatchingUp ? tick : Math.Max(tick, nextTick)
            );
            // The ticks in between have run with the held input, as the client predicted.
            if (isCatchingUp || !(isChange || tick == last))
                continue;
            ServerMeter.InputEarlyMs.Record(earlyMs);
            inputs.NeedsCorrection |= isChange && tick < nextTick;
            if (!(inputs.Closest?.EarlyMs <= earlyMs))
                inputs.Closest = (tick, earlyMs);
        }
    }

    /// <summary>Holds a reducer call until the start of its tick. A late one runs in the next tick.</summary>
    /// <param name="session">The sender.</param>
    /// <param name="request">An <see cref="CallRequest"/>, not yet validated.</param>
    /// <param name="isExcess">Whether it is over the rate limit. Its refusal must not overtake earlier calls.</param>
    /// <param name="arrivedMs">When it reached the socket.</param>
    public void ReceiveCall(Session session, ReadOnlySpan<byte> request, bool isExcess, long arrivedMs)
    {
        var (inputs, nextTick) = (session.Inputs!, _clock.TickAt(arrivedMs) + 1);
        var isValid = CallRequestView.TryRead(request, out var call) == VerifyError.None;
        // A client sends the inputs of missed ticks first. After a call, it must not choose them any more.
        var seat = session.FindSeat(isValid ? call.Seat : 0) ?? session;
        EndCatchUp(seat);
        var tick = isValid ? MotionClock.Expand(call.Tick, nextTick) : nextTick;
        if (tick < nextTick || _clock.TimeOf(tick) > arrivedMs + ProtocolLimits.LeadMsMax)
            tick = nextTick;
        inputs.CallTick = Math.Max(inputs.CallTick, tick);
        var rented = ArrayPool<byte>.Shared.Rent(request.Length);
        request.CopyTo(rented);
        _calls.Add(new HeldCall(session, seat, inputs.CallTick, new(rented, 0, request.Length), isExcess));
    }

    /// <summary>
    /// Dequeues a player's calls, and either runs them now, because the player is leaving, or discards them.
    /// </summary>
    public void DropCalls(Session session, bool runsThem) => DequeueCalls(session, runsThem, tick: 0);

    /// <summary>Runs the ticks that are due at a time.</summary>
    /// <param name="untilMs">Everything that arrived before it has been received.</param>
    /// <param name="isSlow">Whether game loops run in the newest of these ticks only.</param>
    /// <param name="turnClock">If not null, ticks beyond a short turn on this clock wait for the next call.</param>
    public void RunUntil(long untilMs, bool isSlow, TimeProvider? turnClock = null)
    {
        var due = _clock.TickAt(untilMs);
        var runs = HasTicks && Rollback?.AwaitsPlayers(untilMs) != true;
        _simulation.Tick = Math.Max(_simulation.Tick, runs ? due - _clock.TickAt(MissedMsMax) : due);
        if (_simulation.Tick >= due)
            return;

        // Reducers also run between ticks.
        CollectChanges(hasStepped: false);
        var started = turnClock?.GetTimestamp() ?? 0;
        while (_simulation.Tick < due)
        {
            if (turnClock?.GetElapsedTime(started).TotalMilliseconds >= WorldLoop.TurnMs)
                due = _simulation.Tick + 1;
            _world.Transactor.Scheduler.SkipsLoops = isSlow && _simulation.Tick + 1 < due;
            if (Rollback is not null)
                Rollback.Recorder.Step();
            else
                _simulation.Step(_simulation.Tick + 1, _world.Transactor.Scheduler, _runCalls);
            CollectChanges(hasStepped: true);
        }
    }

    /// <summary>Queues corrections. Call it last before the connections are flushed.</summary>
    public void Report(long nowMs)
    {
        foreach (var session in _stepped)
        {
            if (session is not { Connection: { } connection, Inputs: { } inputs })
                continue;
            // A further seat gets no states, so its reports travel alone.
            var header = new SnapshotHeader(0);
            if (session.Owner is not null && Acknowledge(session, ref header, isDue: false, nowMs))
                connection.Send(Kind.Snapshot, (uint)_simulation.Tick, MemoryMarshal.AsBytes([header]));
            if (IsSimulatedBy(session))
                continue;
            if (nowMs >= inputs.CatchUp?.DeadlineMs)
                EndCatchUp(session);
            // A thin client has no prediction to correct.
            inputs.NeedsCorrection &= !session.IsThin;
            if (session.Prediction == PredictionLevel.None)
            {
                if (!session.IsPaused(nowMs))
                    SendState(session, connection);
            }
            else if (
                inputs is { NeedsCorrection: true, CatchUp: null }
                && nowMs - inputs.CorrectedMs >= CorrectionIntervalMs
                && !AwaitsRows(session, nowMs)
            )
            {
                Correct(session, connection, nowMs);
            }
        }
    }

    /// <summary>Adds a report on a player's inputs to its snapshot. Returns whether it is worth sending.</summary>
    /// <param name="session">The player.</param>
    /// <param name="header">The snapshot's.</param>
    /// <param name="isDue">Whether the snapshot is sent in any case.</param>
    /// <param name="nowMs">The server's clock.</param>
    public bool Acknowledge(Session session, ref SnapshotHeader header, bool isDue, long nowMs)
    {
        if (session is not { Inputs: { } inputs, Connection: { } connection, IsThin: false })
            return isDue;
        var getsConfirmations = IsSimulatedBy(session) && session.Owner is null;
        isDue |= !getsConfirmations && inputs.NeedsAck && nowMs - inputs.AckSentMs >= ProtocolLimits.InputAckMs;
        var timingIntervalMs =
            inputs.Closest?.EarlyMs <= 0 ? CorrectionIntervalMs
            : isDue || (connection.BytesWaiting > 0 && connection.Datagrams?.IsOpen != true) ? TimingIntervalMs
            : TimingIntervalMsMax;
        if (inputs.Closest is var (tick, earlyMs) && nowMs - inputs.TimingSentMs >= timingIntervalMs)
        {
            header = header with { TimedTicks = Short(tick - _simulation.Tick), EarlyMs = Short(earlyMs) };
            (inputs.Closest, inputs.TimingSentMs, isDue) = (null, nowMs, true);
        }

        header = header with { InputTicks = Short(inputs.NewestTick - _simulation.Tick) };
        if (isDue)
            (inputs.NeedsAck, inputs.AckSentMs) = (false, nowMs);
        return isDue;

        static short Short(long value) => (short)Math.Max(value, short.MinValue);
    }

    /// <summary>The exact rows from which a seat's client predicts; none if it has a replica.</summary>
    public byte[] EncodeRows(Session session)
    {
        if (_simulation.Rows is not { } rows || IsSimulatedBy(session) || session.IsSpectator)
            return [];
        _simulation.Db.Scratch.Clear();
        RowSteps.Write(rows.Of(session.Peer), _simulation.Db.Scratch);
        return _simulation.Db.Scratch.Written.ToArray();
    }

    private bool IsSimulatedBy(Session session) => Rollback is not null && session.Prediction == PredictionLevel.Full;

    /// <summary>A client without prediction gets its body when that has changed. Deltas have its rows.</summary>
    private void SendState(Session session, Routing.Connection connection)
    {
        if (session.HasUnsentState || session.Inputs!.NeedsCorrection)
            connection.Send(Kind.Motion, (uint)_simulation.Tick, [.. session.LastState, (byte)session.Marks]);
        session.HasUnsentState = session.Inputs!.NeedsCorrection = false;
    }

    /// <summary>A correction must not show a transaction before the other rows that it has written.</summary>
    private bool AwaitsRows(Session session, long nowMs) =>
        session.Avatar!.EditedIn > _world.Transactor.Replicator.FlushedTransaction
        && nowMs - (session.Inputs!.HeldSinceMs ??= nowMs) < CorrectionHeldMsMax;

    private void FollowJump(Avatar avatar) => _simulation.Rows?.FollowJump(_simulation.Rows.Of(avatar.Id), avatar);

    private void Correct(Session session, Routing.Connection connection, long nowMs)
    {
        var inputs = session.Inputs!;
        if (nowMs - inputs.CorrectedMs > 4 * CorrectionIntervalMs)
            inputs.MispredictedSinceMs = nowMs;
        else if (nowMs - inputs.MispredictedSinceMs > MispredictsMs && Rollback is null)
            _world.Log.Mispredicts(session.Peer, session.RttMs, nowMs);
        (inputs.NeedsCorrection, inputs.CorrectedMs) = (false, nowMs);
        Corrections++;
        session.Corrections++;
        ServerMeter.Corrections.Add(1);
        inputs.HeldSinceMs = null;
        var rows = EncodeRows(session);
        var call = inputs.PredictedCall == 0 && rows.Length == 0 ? [] : BitConverter.GetBytes(inputs.PredictedCall);
        byte[] correction = [.. session.LastState, (byte)session.Marks, .. call, .. rows];
        connection.Send(Kind.Motion, (uint)_simulation.Tick, correction);
        if (!_motion.FollowsRows)
            _changed(session, AvatarChanges.None);
    }

    /// <summary>
    /// Steps the missed ticks up to an input's. Returns false if that input is for a tick still to run.
    /// </summary>
    private bool TryCatchUp(Session session, long tick, ReadOnlySpan<byte> input)
    {
        var (inputs, avatar) = (session.Inputs!, session.Avatar!);
        Span<byte> released = stackalloc byte[input.Length];
        while (inputs.CatchUp is { } catchUp && inputs.NewestTick < Math.Min(tick, _simulation.Tick))
        {
            var next = inputs.NewestTick + 1;
            _simulation.Release(avatar.State, released);
            inputs.SkipTo(next, next == tick ? input : released);
            _simulation.CatchUp(
                avatar,
                next,
                next == tick ? input : released,
                _world.Transactor.Scheduler,
                firesTriggers: catchUp.OutageEndTick is null
            );
            if (avatar.Changes.HasFlag(AvatarChanges.Edited) || next >= catchUp.OutageEndTick)
                EndCatchUp(session);
        }

        if (inputs.NewestTick >= _simulation.Tick)
            EndCatchUp(session);
        return tick <= inputs.NewestTick;
    }

    public void EndCatchUp(Session session)
    {
        if (session.Inputs is not { CatchUp: not null } inputs)
            return;
        inputs.CatchUp = null;
        if (inputs.NewestTick < _simulation.Tick)
        {
            Span<byte> released = stackalloc byte[_motion.InputSizeBytes];
            _simulation.Release(session.LastState, released);
            inputs.SkipTo(_simulation.Tick, released);
            inputs.NeedsCorrection = true;
        }

        _changed(session, AvatarChanges.Stepped | AvatarChanges.InputChanged);
    }

    /// <summary>Reports the avatars that have changed, and records their positions for lag compensation.</summary>
    public void CollectChanges(bool hasStepped)
    {
        foreach (var session in _stepped)
        {
            var avatar = session.Avatar!;
            if (avatar is { IsMispredicted: true, Inputs: not null } && Rollback is null)
                FollowJump(avatar);
            (var changes, avatar.Changes) = (avatar.Changes, AvatarChanges.None);
            if (avatar.IsMispredicted && session.Inputs is { } inputs)
            {
                // The change starts on the server's clock, however many ticks the player has missed.
                EndCatchUp(session);
                (inputs.NeedsCorrection, inputs.CorrectedMs) = (true, 0);
            }

            avatar.IsMispredicted = false;
            _world.Commands.ChargeSteps(session);
            if (hasStepped)
                session.Inputs?.Verify(_simulation.Tick, changes != 0);
            // A ghost's state that has arrived since the last tick belongs to the next snapshot.
            if (hasStepped || changes != AvatarChanges.None)
                session.History?.Record(_simulation.Tick, avatar);
            if (changes != AvatarChanges.None)
                _changed(session, changes);
        }
    }

    /// <summary>Dequeues one player's calls, or else all calls that may run in a tick.</summary>
    private void DequeueCalls(Session? only, bool runsThem, long tick)
    {
        var kept = 0;
        for (var i = 0; i < _calls.Count; i++)
        {
            var call = _calls[i];
            if (only is null ? !MayRun(call, tick) : call.Session != only)
            {
                _calls[kept++] = call;
                continue;
            }

            if (runsThem)
                Run(call, tick);
            ArrayPool<byte>.Shared.Return(call.Request.Array!);
        }

        _calls.RemoveRange(kept, _calls.Count - kept);
    }

    private void Run(in HeldCall call, long tick)
    {
        try
        {
            Rewind.Begin(call.Session, call.Request);
            _world.Commands.RunHeldCall(call.Session, call.Request, call.IsExcess);
            Rewind.End();
            call.Seat.Inputs!.VerifyCall(tick, call.Request);
            RollbackMatch.OnCall(call.Session);
        }
        catch (Exception e) when (MessageFaultException.ShouldWrap(e))
        {
            throw new MessageFaultException(FaultedMessage.Of(call.Session, Kind.Call, call.Request), e);
        }
    }

    private bool MayRun(in HeldCall call, long tick)
    {
        var inputs = call.Session.Inputs!;
        if (call.Tick <= tick && _world.Commands.HasUsedLoopTime(call.Session))
            inputs.PostponedTick = tick;
        return call.Tick <= tick && inputs.PostponedTick != tick;
    }

    private readonly record struct HeldCall(
        Session Session,
        Session Seat,
        long Tick,
        ArraySegment<byte> Request,
        bool IsExcess
    );
}
