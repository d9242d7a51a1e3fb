using Egregore.Protocol;
using Egregore.Server.Core.Movement;
using Egregore.Server.Core.Routing;
using Egregore.Server.Core.Sessions;
using Egregore.Server.Core.Telemetry;
using Egregore.World;

namespace Egregore.Server.Core.Leaving;

/// <summary>
/// Carries out the ways in which a session loses its connection: it drops and may be resumed, it ends, or it continues
/// in another zone.
/// </summary>
/// <remarks>Belongs to the world's loop.</remarks>
internal sealed class Departures(
    WorldSettings settings,
    Transactor transactor,
    SessionTable sessions,
    SessionSender sender,
    RoomSeats? roomSeats,
    Seating seating,
    BotSeating? bots,
    ModuleSet modules,
    DropHooks hooks,
    RatedAttendance attendance,
    WorldLog log,
    TimeProvider time
)
{
    /// <summary>Redirects a client to the zone in which its session continues.</summary>
    public static void HandOff(Connection connection, Handoff next)
    {
        connection.Send(Kind.Handoff, 0, next.ToArray());
        connection.Close(RefusalCode.Moved, "the session continues in another zone", CloseStatus.GoingAway);
    }

    /// <summary>Takes a session out of this zone, and redirects its client.</summary>
    public void HandOff(Session session, Handoff next)
    {
        var connection = session.Connection;
        Detach(session, time.NowMs(), lingers: false);
        seating.Remove(session);
        if (connection is not null)
            HandOff(connection, next);
    }

    public void OnClosed(Connection connection)
    {
        log.ReportThrottling(connection);
        var nowMs = time.NowMs();
        // A player whose connection has timed out has been standing there all along.
        var lingers = nowMs - connection.LastReceivedMs <= settings.Options.SilenceSeconds * 1000L;
        if (connection.Session is not { } session || session.Connection != connection)
            return;
        attendance.OnLost(session, connection, nowMs);
        Drop(session, nowMs, lingers);
    }

    /// <summary>Handles a goodbye, which is either final or sent by an unloading page that may return.</summary>
    public void Leave(Session session, bool mayReturn, long nowMs)
    {
        if (!session.IsOpen)
            return;
        var connection = session.Connection;
        attendance.OnGoodbye(session);
        // A player who leaves a rated match has the grace period to change its mind.
        if (mayReturn || RatedMatches.IsUndecided(transactor.Db))
            Drop(session, nowMs);
        else
            End(session, RefusalCode.None, "goodbye", CloseStatus.Normal, nowMs);
        connection?.Close(RefusalCode.None, "goodbye", CloseStatus.Normal);
    }

    /// <summary>Handles a lost connection. A player's grace period begins, and a spectator's session ends.</summary>
    public void Drop(Session session, long nowMs, bool lingers = true)
    {
        if (session.IsSpectator)
        {
            End(session, RefusalCode.None, "goodbye", CloseStatus.Normal, nowMs);
            return;
        }

        foreach (var tunnel in session.LocalPlayers)
        {
            if (tunnel?.Session is { } local && local.Connection == tunnel)
                Drop(local, nowMs, lingers);
        }

        bots?.StandIn(session);
        Detach(session, nowMs, lingers);
        if (!session.IsMoving && transactor.Sessions.PeerOf(session.Id) is not null)
            hooks.Report(session.Peer, isDropped: true, nowMs);
    }

    /// <summary>Ends a session in the journal too, and closes its connection.</summary>
    public void End(Session session, RefusalCode code, string text, CloseStatus status, long nowMs)
    {
        var connection = session.Connection;
        Detach(session, nowMs, lingers: false);
        for (var number = 1; !session.IsLocalPlayer && number < settings.Game.LocalPlayersMax; number++)
            End(session.Peer.LocalSeat(number), code, text, nowMs);
        transactor.Sessions.End(session.Id, nowMs);
        seating.Remove(session);
        roomSeats?.Update(nowMs);
        connection?.Close(code, text, status);
    }

    /// <summary>Ends a peer's session, also one from before a restart. Returns false if it has none.</summary>
    public bool End(PeerId peer, RefusalCode code, string text, long nowMs)
    {
        if (sessions.Find(peer) is { } session)
            End(session, code, text, CloseStatus.Policy, nowMs);
        else if (transactor.Sessions.Find(peer) is { } state)
            transactor.Sessions.End(state.Id, nowMs);
        else
            return false;
        return true;
    }

    /// <summary>Forgets a session that the journal has ended, or never had.</summary>
    public void Forget(Session session) => seating.Remove(session);

    private void Detach(Session session, long nowMs, bool lingers)
    {
        sender.Forget(session);
        session.Detach(nowMs);
        roomSeats?.Invalidate();
        if (session.IsPlayer)
            modules.PlayerLeft(session.Peer);
        seating.Detach(session, lingers);
        transactor.Sessions.Disconnected(session.Id, nowMs);
    }
}
