using Egregore.Protocol;
using Egregore.Server.Core.Loop;
using Egregore.Server.Core.Routing;
using Egregore.Server.Core.Sessions;
using Egregore.Server.Core.Telemetry;
using Egregore.World;

namespace Egregore.Server.Core.Leaving;

/// <summary>Finds the sessions and connections that have to end although their clients have done nothing.</summary>
/// <remarks>Belongs to the world's loop.</remarks>
internal sealed class SessionSweeper(
    WorldSettings settings,
    Transactor transactor,
    SessionTable sessions,
    RoomState room,
    Departures departures,
    Bans bans,
    Kicks kicks,
    RatedAttendance attendance,
    WorldLog log
)
{
    // The transaction that has closed the room; 0: none.
    private ulong _closedBy;

    /// <summary>
    /// Ends late hellos, silent connections, sessions that nobody resumed, and those of banned players.
    /// </summary>
    public void Sweep(long nowMs)
    {
        foreach (var connection in sessions.Connections)
        {
            log.ReportThrottling(connection);
            if (connection.Session is null && nowMs - connection.OpenedMs > settings.Options.HelloTimeoutMs)
                connection.Refuse(RefusalCode.Unauthenticated, "timed out waiting for a hello");
            else if (nowMs - connection.LastReceivedMs > settings.Options.SilenceSeconds * 1000L)
                connection.Close(RefusalCode.None, "idle timeout", CloseStatus.GoingAway);
        }

        foreach (var session in sessions.All)
        {
            if (session.DetachedMs != 0 && nowMs - session.DetachedMs > settings.GraceMs)
                departures.Forget(session);
            else if (bans.Find(session.Peer, nowMs) is { } ban)
                kicks.Add(session.Peer, ban);
        }
    }

    /// <summary>A join that was undone with its group has no session behind its connection.</summary>
    public void EndUndoneJoins(long nowMs)
    {
        const RefusalCode Code = RefusalCode.StorageUnavailable;
        foreach (var session in sessions.All)
        {
            var isConnected = session is { Connection: not null, IsMoving: false };
            if (!isConnected || transactor.Sessions.PeerOf(session.Id) is not null)
                continue;
            attendance.Excuse(session.Peer);
            departures.End(session, Code, WorldLoop.CannotStore, CloseStatus.TryAgainLater, nowMs);
        }
    }

    /// <summary>Ends all sessions once the closing transaction is durable. Call it after rows have been sent.</summary>
    public void EndAllIfClosed(long nowMs)
    {
        if (room.ClosedBecause is not { } reason)
        {
            _closedBy = 0;
            return;
        }

        _closedBy = _closedBy == 0 ? transactor.Transaction : Math.Min(_closedBy, transactor.Transaction);
        if (_closedBy > transactor.DurableTransaction)
            return;
        foreach (var state in transactor.Sessions.All.Where(state => !state.HasEnded).ToArray())
            departures.End(state.Peer, RefusalCode.RoomClosed, reason, nowMs);
        _closedBy = 0;
        if (!settings.IsRoom)
            Rooms.Reopen(transactor, nowMs);
    }
}
