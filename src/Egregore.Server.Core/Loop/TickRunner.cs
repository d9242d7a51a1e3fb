using Egregore.Server.Core.Calling;
using Egregore.Server.Core.Movement;
using Egregore.Server.Core.Rollback;
using Egregore.Server.Core.Routing;
using Egregore.Server.Core.Sessions;
using Egregore.Server.Core.Telemetry;
using Egregore.World;

namespace Egregore.Server.Core.Loop;

/// <summary>
/// Runs a world's <see cref="Simulation"/> on the server's clock, with the inputs and calls of its players.
/// </summary>
/// <remarks>
/// <para>
/// The invariant: tick T runs once, with what had reached the server's socket by the time of T. The server never waits
/// for a player, and never lets one catch up. Clients therefore run ahead, and learn from the header of each snapshot
/// by how much. Overwatch, lightyear and Unity's Netcode for Entities keep time this way.
/// </para>
/// <para>
/// Only the time of arrival decides, so a loop that has rested or stalled gets the same result when it runs its missed
/// ticks. Belongs to the world's loop. See docs/concepts/movement.md.
/// </para>
/// </remarks>
internal sealed class TickRunner(
    WorldSettings settings,
    Transactor transactor,
    WaitingDatagrams datagrams,
    CommandQueue queue,
    SteppedSeats stepped,
    HeldCalls calls,
    BotSeating? bots,
    RollbackMatch? rollback,
    RoomPace? pace,
    TimeProvider time
)
{
    /// <summary>After a longer stall, the older ticks pass without a step, for everybody alike.</summary>
    private const int MissedMsMax = 2_000;

    private readonly Simulation _simulation = transactor.Simulation;
    private readonly MotionClock _clock = settings.Clock;

    private readonly Action<long> _runCalls = tick =>
    {
        calls.RunDue(tick);
        bots?.Update();
    };

    /// <summary>Whether the next tick has something to do, apart from avatars that move.</summary>
    public bool IsBusy => !calls.IsEmpty || bots is { IsBusy: true } || stepped.IsBusy;

    /// <summary>Runs the ticks that are due, except those whose inputs may still be in the queue.</summary>
    public void RunDue(long nowMs)
    {
        var due = _clock.TickAt(nowMs);
        var awaitsInputs = settings.HasTicks && _simulation.Tick < due;
        if (awaitsInputs)
            datagrams.Drain(time.GetUtcNow() - DateTimeOffset.FromUnixTimeMilliseconds(_clock.TimeOf(due)));
        RunUntil(awaitsInputs ? queue.OldestMs(nowMs) : nowMs);
    }

    /// <param name="untilMs">Everything that arrived before it has been received.</param>
    public void RunUntil(long untilMs)
    {
        var due = _clock.TickAt(untilMs);
        var runs = settings.HasTicks && rollback?.AwaitsPlayers(untilMs) != true;
        var lastSkipped = runs ? due - _clock.TickAt(MissedMsMax) : due;
        if (settings.HasTicks && _simulation.Tick < lastSkipped)
            stepped.OnSkipped(_simulation.Tick + 1, lastSkipped);
        _simulation.Tick = Math.Max(_simulation.Tick, lastSkipped);
        if (_simulation.Tick < due)
            StepTo(due);
    }

    private void StepTo(long due)
    {
        using var phase = transactor.Profile.Enter(Phases.Movement);
        var isSlow = pace is { IsSlow: true };
        // One of an address's many rooms lets the others on its thread run, and catches up later.
        var takesTurns = pace is { IsOneOfMany: true };
        var replicates = rollback is not { AreAllSimulating: true };
        // Reducers also run between ticks.
        if (replicates)
            stepped.CollectChanges(hasStepped: false);
        var started = takesTurns ? time.GetTimestamp() : 0;
        while (_simulation.Tick < due)
        {
            if (takesTurns && time.GetElapsedTime(started).TotalMilliseconds >= WorldLoop.TurnMs)
                due = _simulation.Tick + 1;
            // A slow room runs its game loops in the newest tick only.
            transactor.Scheduler.SkipsLoops = isSlow && _simulation.Tick + 1 < due;
            if (rollback is not null)
                rollback.Recorder.Step(_runCalls);
            else
                _simulation.Step(_simulation.Tick + 1, transactor.Scheduler, _runCalls);
            if (replicates)
                stepped.CollectChanges(hasStepped: true);
            else
                stepped.DeferChanges();
        }
    }
}
