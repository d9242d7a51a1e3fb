using Egregore.Protocol;
using Egregore.Server.Core.Effects;
using Egregore.Server.Core.Sessions;
using Egregore.Server.Core.Telemetry;
using Egregore.World;

namespace Egregore.Server.Core.Lifecycle;

/// <summary>
/// Runs a closed room's last transaction, once its players have left, and its pending calls and effects have run.
/// </summary>
/// <remarks>
/// The transaction marks the room as ended, so the hook runs once, whatever crashes. The world's loop calls the
/// methods, and any thread may read the properties.
/// </remarks>
internal sealed class RoomEnding(Game game, Transactor transactor, RoomState room, EffectRunner? effects, WorldLog log)
{
    private const string Hook = "OnRoomEnd";

    // A game that cannot be told of its calls has them run.
    private readonly bool _takesCalls = game.Hooks.HandlesRoomEnd;
    private volatile string? _failure;
    private volatile string? _problem;
    private volatile bool _isClosed;
    private volatile bool _isBusy;
    private volatile bool _isOver;

    /// <summary>Whether the room is closed, and everybody has left it.</summary>
    public bool IsClosed => _isClosed;

    /// <summary>Whether the last transaction is due, or is not durable yet.</summary>
    public bool IsBusy => _isBusy;

    /// <summary>Whether it has ended durably, and holds nothing more, so that it can be deleted.</summary>
    public bool IsOver => _isOver;

    /// <summary>Why it stays although it is closed; null if nothing is wrong.</summary>
    public string? Problem => _problem;

    /// <summary>Whether the problem is the hook's, which runs again when the room next opens.</summary>
    public bool IsRetried => _failure is not null;

    private bool IsDeserted => room.ClosedBecause is not null && transactor.Sessions.Count == 0;

    private bool HasEnded => RoomEnds.PhaseOf(transactor.Db) == RoomPhase.Ended;

    /// <summary>Closes the room because it has expired, unless somebody has come meanwhile.</summary>
    public void Expire(long nowMs)
    {
        if (transactor.Sessions.Count == 0)
            transactor.Run(RoomEnds.Expire, sender: default, nowMs);
    }

    /// <summary>Stops the bots and hooks of a closed room that is empty. Call it before the first tick too.</summary>
    public void StopPlay() => transactor.Scheduler.IsPlayOver = IsDeserted;

    public void Tick(long nowMs)
    {
        StopPlay();
        if (!IsDue())
            return;
        var outcome = transactor.Run(RoomEnds.End, sender: default, nowMs);
        // A copy holds nothing that it may pay out.
        if (outcome.Code == RefusalCode.Rejected && Rooms.IsCopy(transactor.Db))
            outcome = transactor.Run(RoomEnds.EndWithoutHook, sender: default, nowMs);
        if (outcome.Code == RefusalCode.Rejected)
            log.ReducerFailed(Hook, new ReducerRejectedException(outcome.Text));
        // While its shared rows are unavailable, the next tick tries again.
        if (outcome.Code is RefusalCode.Rejected or RefusalCode.Internal)
            _failure = $"it cannot end, because {Hook} fails ({outcome.Text}); the log has the details";
    }

    public void Publish()
    {
        var isDeserted = IsDeserted;
        var hasEnded = isDeserted && HasEnded;
        var isDurable = transactor.Transaction == transactor.DurableTransaction;
        var failedEffects = hasEnded ? effects?.FailedCount ?? 0 : 0;
        _isBusy = IsDue() || (isDeserted && !isDurable);
        _isOver = hasEnded && isDurable && failedEffects == 0 && transactor.Simulation.Timers.NextCallMs is null;
        _isClosed = isDeserted;
        _problem =
            failedEffects == 0
                ? _failure
                : "it has ended, but stays until retry_effects or discard_effects has dealt with its failed effects";
    }

    private bool IsDue()
    {
        if (!IsDeserted || HasEnded || _failure is not null || transactor.Scheduler.IsHeldUp)
            return false;
        var handsOver = _takesCalls && RoomEnds.ReasonOf(transactor.Db) == RoomEndReason.Operator;
        return !transactor
            .Db.Table(transactor.Definition.Scheduled)
            .Rows.TakeWhile(static call => call.At < ScheduledCalls.NeverMs)
            .Any(call => !handsOver || call.At <= transactor.WorldTimeMs || ScheduledCalls.IsOfEngine(call));
    }
}
