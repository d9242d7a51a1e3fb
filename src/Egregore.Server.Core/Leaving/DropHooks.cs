using Egregore.Protocol;
using Egregore.Server.Core.Sessions;
using Egregore.Server.Core.Telemetry;
using Egregore.World;

namespace Egregore.Server.Core.Leaving;

/// <summary>Runs the game's <c>OnDrop</c> and <c>OnReturn</c> once for each drop, even across restarts.</summary>
/// <remarks>Belongs to the world's loop.</remarks>
internal sealed class DropHooks(Game game, Transactor transactor, SessionTable sessions, RoomState room, WorldLog log)
{
    // A player who crosses a border has not dropped, unless its client takes longer than this to follow.
    private const int HandoffMs = 5_000;

    private readonly bool _handlesDrops = game.Hooks.HandlesDrops;

    /// <summary>Runs one player's hook, unless the game knows that already.</summary>
    public void Report(PeerId player, bool isDropped, long nowMs)
    {
        if (!_handlesDrops || Presence.Drops(transactor.Db).Contains(player) == isDropped)
            return;
        if (room.IsSpectator(player))
            return;
        // First, so that the game's transaction is undone with it if the journal fails.
        Presence.MarkDropped(transactor, player, isDropped, nowMs);
        var call = new ReducerCall(isDropped ? Presence.DropName : Presence.ReturnName, default);
        var outcome = transactor.Run(call, player, nowMs);
        if (outcome.Code == RefusalCode.Rejected)
            log.ReducerRejected(isDropped ? "OnDrop" : "OnReturn", outcome.Text);
        // The hook could not write shared rows, so the next sweep retries.
        if (outcome.Code == RefusalCode.StorageUnavailable)
            Presence.MarkDropped(transactor, player, !isDropped, nowMs);
    }

    /// <summary>Catches up after a restart, a handoff that a client did not follow, or a failed write.</summary>
    public void ReportAll(long nowMs)
    {
        if (!_handlesDrops)
            return;
        foreach (var state in transactor.Sessions.All)
        {
            var session = sessions.Find(state.Id);
            var isInTransit = session?.IsMoving ?? transactor.WorldTimeMs - state.ArrivedMs < HandoffMs;
            if (!state.HasEnded && !isInTransit)
                Report(state.Peer, isDropped: session?.Connection is null, nowMs);
        }
    }
}
