using Egregore.Server.Core.Movement;
using Egregore.Server.Core.Rollback;
using Egregore.Server.Core.Sessions;
using Egregore.World;

namespace Egregore.Server.Core.Loop;

/// <summary>
/// Stores what changes too often for a transaction of its own: positions, and a rollback room's ticks.
/// </summary>
/// <remarks>Belongs to the world's loop.</remarks>
internal sealed class Checkpoints(
    Game game,
    Transactor transactor,
    WorldLoop loop,
    SessionTable sessions,
    TickSchedule schedule,
    PositionStore positions,
    BotSeating? bots,
    RollbackMatch? rollback,
    bool isHostedByPlayer
)
{
    private ulong _heartbeatGroup;

    public void Tick(long nowMs)
    {
        // A player's device often stops without warning.
        if (isHostedByPlayer && schedule.IsNewQuarter)
            StoreMovement();
        foreach (var session in sessions.All)
        {
            if (schedule.IsDueEvery(WorldSettings.StorePositionsSeconds, session.PhaseMs))
                positions.StoreChanged(session);
        }

        if (!schedule.IsDueEvery(WorldSettings.StorePositionsSeconds))
            return;
        StoreRowsAndBots();
        // An outage is measured from the journal's last entry.
        if (transactor.Journal.NextGroup == _heartbeatGroup)
            Outages.Heartbeat(game, transactor, nowMs);
        _heartbeatGroup = transactor.Journal.NextGroup;
        // Only a write shows that the journal works again, and a world without players makes none.
        if (loop.Statistics.LastError is not null)
            transactor.Journal.Probe();
    }

    /// <summary>Call it before a group is closed.</summary>
    public void BeforeGroup()
    {
        if (rollback is not null)
        {
            rollback.Store();
            return;
        }

        foreach (var session in sessions.All)
            positions.StoreTeleport(session);
    }

    public void StorePositions()
    {
        foreach (var session in sessions.All)
            positions.StoreChanged(session);
        StoreRowsAndBots();
    }

    /// <summary>Stores everything, for a world that stops.</summary>
    public void StoreLast(long nowMs)
    {
        // Also an unchanged state, since a client catches up from its time, and would repeat discarded inputs.
        foreach (var session in sessions.All.Where(session => session is { Inputs: not null, IsMoving: false }))
            positions.Store(session.Seat);
        StoreRowsAndBots();
        Outages.Heartbeat(game, transactor, nowMs);
        rollback?.Store(isLast: true);
    }

    private void StoreMovement()
    {
        if (rollback is not null)
            rollback.Store();
        else
            StorePositions();
    }

    private void StoreRowsAndBots()
    {
        transactor.Journal.StoreSteps();
        bots?.StorePositions();
    }
}
