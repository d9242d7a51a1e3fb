using Egregore.Protocol;
using Egregore.Server.Core.Immunity;
using Egregore.Server.Core.Movement;
using Egregore.Server.Core.Sessions;
using Egregore.Server.Core.Telemetry;
using Egregore.World;
using Egregore.World.Replication;

namespace Egregore.Server.Core.Inputs;

/// <summary>Files players' inputs under their ticks, and reports to each client how early they have arrived.</summary>
/// <remarks>Belongs to the world's loop. See docs/concepts/movement.md.</remarks>
internal sealed class InputReceiver(
    WorldSettings settings,
    Transactor transactor,
    SeatChanges changes,
    Moderation moderation,
    RandomSource random
)
{
    /// <summary>The time that a client has to send its inputs of an outage or a handoff.</summary>
    private const int CatchUpMs = 2_000;

    // Timing reports piggyback on other messages. One is sent alone if an input was late, or after the longer interval.
    private const int TimingIntervalMs = 250;
    private const int TimingIntervalMsMax = 2_000;

    private readonly IMotion _motion = settings.Motion;
    private readonly MotionClock _clock = settings.Clock;
    private readonly Simulation _simulation = transactor.Simulation;

    // It starts at random, to tell the connections of this world from those of other zones and of earlier runs.
    private uint _connectionId = (uint)random.Next(int.MaxValue);

    /// <summary>Whether a session's device runs whole ticks, or will once it has loaded the rules.</summary>
    public bool HasReplica(Session session) => settings.IsRollback && session.Prediction == PredictionLevel.Full;

    /// <summary>Whether a session's device predicts its own seats on top of the server's rows.</summary>
    public bool HasPredictor(Session session) =>
        session is { IsThin: false, IsSpectator: false, Prediction: not PredictionLevel.None } && !HasReplica(session);

    /// <summary>Awaits the inputs of a session's new connection.</summary>
    /// <param name="session">A session with an avatar.</param>
    /// <param name="catchUpFromMs">
    /// The time of the avatar's state, if the server has kept the player waiting since.
    /// </param>
    /// <param name="outageEndMs">After an outage, when the player could have been back.</param>
    /// <param name="nowMs">The server's clock.</param>
    public void Begin(Session session, long? catchUpFromMs, long? outageEndMs, long nowMs)
    {
        var tick = _simulation.Tick;
        if (catchUpFromMs is { } ms && settings.HasTicks && !settings.IsRollback)
            tick = Math.Min(_clock.TickAt(ms), tick);
        session.Inputs = new PlayerInputs(session, _motion, _simulation, tick) { ConnectionId = ++_connectionId };
        if (tick < _simulation.Tick)
            session.Inputs.CatchUp = new(nowMs + CatchUpMs, outageEndMs is { } endMs ? _clock.TickAt(endMs) : null);
    }

    /// <summary>Handles a message of <see cref="InputRuns"/> that has been validated.</summary>
    /// <param name="session">The sender.</param>
    /// <param name="sequence">The low bits of the last tick.</param>
    /// <param name="payload">The runs.</param>
    /// <param name="arrivedMs">When it reached the socket.</param>
    public void Receive(Session session, uint sequence, ReadOnlySpan<byte> payload, long arrivedMs)
    {
        if (!settings.HasTicks)
            return;
        var inputs = session.Inputs!;
        var nextTick = _clock.TickAt(arrivedMs) + 1;
        var last = MotionClock.Expand(sequence, nextTick);
        if (_clock.TimeOf(last) > arrivedMs + ProtocolLimits.LeadMsMax)
        {
            inputs.Correction.Request();
            moderation.OnInputFromFuture(session.Device, arrivedMs);
            return;
        }

        inputs.NeedsAck = session.Device is { Connection.Datagrams.IsOpen: true, IsThin: false };
        if (last <= inputs.NewestTick)
            return;
        var isCatchingUp = inputs.CatchUp is not null;
        for (var runs = new InputReader(payload, _motion.InputSizeBytes, last); runs.MoveNext(); )
        {
            var tick = runs.Tick;
            if (tick <= inputs.NewestTick || (inputs.CatchUp is not null && TryCatchUp(session, tick, runs.Input)))
                continue;
            var isChange = inputs.IsChange(runs.Input);
            var runTick = isCatchingUp ? tick : Math.Max(tick, nextTick);
            inputs.Add(tick, runs.Input, tick == last ? runs.Header : null, runTick);
            // The ticks in between have run with the held input, as the client predicted.
            if (isCatchingUp || !(isChange || tick == last))
                continue;
            var earlyMs = _clock.TimeOf(tick) - arrivedMs;
            ServerMeter.InputEarlyMs.Record(earlyMs);
            if (isChange && tick < nextTick)
                inputs.Correction.Request();
            if (!(inputs.Closest?.EarlyMs <= earlyMs))
                inputs.Closest = (tick, earlyMs);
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
        var getsConfirmations = HasReplica(session) && !session.IsLocalPlayer;
        isDue |= !getsConfirmations && inputs.NeedsAck && nowMs - inputs.AckSentMs >= ProtocolLimits.InputAckMs;
        if (inputs.Closest is var (tick, earlyMs))
        {
            var isFree = isDue || (connection.BytesWaiting > 0 && connection.Datagrams?.IsOpen != true);
            var calmIntervalMs = isFree ? TimingIntervalMs : TimingIntervalMsMax;
            if (nowMs - inputs.TimingSentMs >= (earlyMs <= 0 ? CorrectionState.IntervalMs : calmIntervalMs))
            {
                header = header with { TimedTicks = Short(tick - _simulation.Tick), EarlyMs = Short(earlyMs) };
                inputs.Closest = null;
                inputs.TimingSentMs = nowMs;
                isDue = true;
            }
        }

        header = header with { InputTicks = Short(inputs.NewestTick - _simulation.Tick) };
        if (!isDue)
            return false;
        inputs.NeedsAck = false;
        inputs.AckSentMs = nowMs;
        return true;

        static short Short(long value) => (short)Math.Max(value, short.MinValue);
    }

    /// <summary>Gives up the missed ticks whose inputs have not come, if a player is catching up.</summary>
    public void EndCatchUp(Session session)
    {
        if (session.Inputs is not { CatchUp: not null } inputs)
            return;
        inputs.CatchUp = null;
        if (inputs.NewestTick < _simulation.Tick)
        {
            Span<byte> released = stackalloc byte[_motion.InputSizeBytes];
            _simulation.Release(session.Seat.State, released);
            inputs.SkipTo(_simulation.Tick, released);
            inputs.Correction.Request();
        }

        changes.Report(session.Seat, AvatarChanges.Stepped | AvatarChanges.InputChanged);
    }

    /// <summary>
    /// Steps the missed ticks up to an input's. Returns false if that input is for a tick still to run.
    /// </summary>
    private bool TryCatchUp(Session session, long tick, ReadOnlySpan<byte> input)
    {
        var (inputs, avatar) = (session.Inputs!, session.Seat.Avatar!);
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
                transactor.Scheduler,
                firesTriggers: catchUp.OutageEndTick is null
            );
            if (avatar.Changes.HasFlag(AvatarChanges.Edited) || next >= catchUp.OutageEndTick)
                EndCatchUp(session);
        }

        if (inputs.NewestTick >= _simulation.Tick)
            EndCatchUp(session);
        return tick <= inputs.NewestTick;
    }
}
