using Egregore.Server.Core.Inputs;
using Egregore.Server.Core.Leaving;
using Egregore.Server.Core.Movement;
using Egregore.Server.Core.Replication;
using Egregore.Server.Core.Rollback;
using Egregore.Server.Core.Sessions;
using Egregore.Server.Core.Telemetry;
using Egregore.Server.Core.Zones;
using Egregore.World;

namespace Egregore.Server.Core.Loop;

/// <summary>Sends each session what a tick has changed, in one write and in the order that its client needs.</summary>
/// <remarks>Belongs to the world's loop.</remarks>
internal sealed class UpdateSender(
    WorldSettings settings,
    Transactor transactor,
    SessionTable sessions,
    SessionSender sender,
    TickSchedule schedule,
    LoadShedder shedder,
    SeatBodies bodies,
    SteppedSeats stepped,
    NeighbourSender neighbours,
    SnapshotSender snapshots,
    Corrections corrections,
    RollbackMatch? rollback,
    Kicks kicks,
    SessionSweeper sweeper
)
{
    /// <summary>
    /// A larger world commits in every tick, so sending after each commit would double its writes to the sockets.
    /// </summary>
    private const int SecondFlushSessionsMax = 256;

    // The tick's rows were not durable when it sent its deltas.
    private bool _sendsAfterCommit;

    public void Send(long nowMs)
    {
        using var phase = transactor.Profile.Enter(Phases.Players);
        var isDilated = shedder.Step == LoadStep.TimeDilation;
        var isDue = schedule.IsDueAt(isDilated ? Math.Max(1, settings.SendRateHz / 2) : settings.SendRateHz);
        // Clients that simulate get no snapshots. Stored positions, the console and the next newcomer need only a few.
        var areSnapshotsDue = rollback is { AreAllSimulating: true } ? schedule.IsNewQuarter : isDue;
        if (rollback is not null && areSnapshotsDue)
            stepped.CollectChanges(hasStepped: false);
        // A call's result must not arrive before the tick in which it has run.
        rollback?.Send(nowMs);
        if (isDue)
            SendRows(nowMs);
        sender.SendBacklogs(nowMs);
        // Snapshots get what the rows have left of each budget.
        if (areSnapshotsDue)
            snapshots.Send(nowMs);
        corrections.Send(nowMs);
        // A player who has to leave gets the rows that say why.
        kicks.Execute(nowMs);
        if (isDue)
            sweeper.EndAllIfClosed(nowMs);
        transactor.Profile.SwitchTo(Phases.Sockets);
        sender.FlushAll(sessions);
    }

    /// <summary>Calls run in the tick, so their outcomes would otherwise wait for the next one.</summary>
    public void OnCommitted(long nowMs)
    {
        if (!_sendsAfterCommit)
            return;
        _sendsAfterCommit = false;
        var hasControlledRows = transactor.Simulation.Rows is not null;
        // The flush has the steps of newer ticks too, which fog must have seen.
        if (bodies.HidesPlayers && hasControlledRows)
            UpdateNeighbours(nowMs);
        FlushRows();
        SessionSender.FlushDatagrams(sessions);
        if (hasControlledRows)
            corrections.Send(nowMs);
    }

    private void SendRows(long nowMs)
    {
        // Some rows follow the players that a viewer sees.
        UpdateNeighbours(nowMs);
        FlushRows();
        _sendsAfterCommit =
            settings.HasTicks
            && transactor.DurableTransaction < transactor.Transaction
            && sessions.Count <= SecondFlushSessionsMax;
    }

    private void FlushRows()
    {
        using var phase = transactor.Profile.Enter(Phases.Rows);
        transactor.Replicator.Flush();
    }

    private void UpdateNeighbours(long nowMs)
    {
        // A reducer may have moved a player's rows since the last tick.
        if (bodies.HidesPlayers)
            stepped.CollectChanges(hasStepped: false);
        neighbours.Update(nowMs);
    }
}
