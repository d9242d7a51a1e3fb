using Egregore.Protocol;
using Egregore.Server.Core.Calling;
using Egregore.Server.Core.Identity;
using Egregore.Server.Core.Leaving;
using Egregore.Server.Core.Links;
using Egregore.Server.Core.Movement;
using Egregore.Server.Core.Replication;
using Egregore.Server.Core.Routing;
using Egregore.Server.Core.Sessions;
using Egregore.Server.Core.Shared;
using Egregore.Server.Core.Telemetry;
using Egregore.World;

namespace Egregore.Server.Core.Joining;

/// <summary>
/// Binds an opened session to its new connection, welcomes it, and tells each part that needs to know.
/// </summary>
/// <remarks>Belongs to the world's loop.</remarks>
internal sealed class SessionBinder(
    WorldSettings settings,
    Transactor transactor,
    SessionTable sessions,
    SeatTable seats,
    SessionSender sender,
    RoomStatus status,
    RoomSeats? roomSeats,
    ActivityBuffer activity,
    LinkControl links,
    Seating seating,
    NeighbourSender neighbours,
    HeldCalls heldCalls,
    DropHooks hooks,
    Welcomes welcomes,
    ModuleSet modules,
    SharedLink? shared
)
{
    /// <param name="session">The session.</param>
    /// <param name="attempt">Its connection and its hello.</param>
    /// <param name="opening">How the journal has opened it.</param>
    /// <param name="isResumed">Whether it has had a connection before.</param>
    /// <param name="storedMs">When its player's position was stored.</param>
    /// <param name="nowMs">The server's clock.</param>
    public void Bind(
        Session session,
        JoinAttempt attempt,
        in SessionOpening opening,
        bool isResumed,
        long storedMs,
        long nowMs
    )
    {
        var (connection, hello) = (attempt.Connection, attempt.Hello);
        if (connection is SeatConnection tunnel)
            session.Device = tunnel.Owner;
        else
            AccountSync.SignIn(session, attempt.Verified.Login);
        status.OnJoin(nowMs);
        activity.AddVisit(session, settings.RoomName, nowMs);
        var hasNewSettings =
            isResumed
            && (session.Prediction != hello.Prediction || session.LinksWithStrangers != hello.LinksWithStrangers);
        PredictionLevels.Begin(session, hello);
        links.OnJoining(session, hello.LinksWithStrangers);
        // Neither reconnecting nor crossing a border refills a key's rate limits.
        connection.Allowance = sessions.FindAllowance(session.Peer) ?? connection.Allowance;
        Subscribe(session, connection);
        session.Attach(connection);

        roomSeats?.Joined(session, nowMs);
        heldCalls.Discard(session);
        seating.Attach(session, opening, storedMs, nowMs);
        hooks.Report(session.Peer, isDropped: false, nowMs);
        if (session.IsLocalPlayer)
            transactor.Sessions.AddSeat(session.Device.Id, session.Id);
        // The client has to know its own state before it hears of others, or they of it.
        welcomes.Send(session);
        seating.Show(session, seats.RemoveGhost(session.Peer));
        if (opening.Replaces != 0 || ((hello.IsThin || hasNewSettings) && links.HasMesh))
            neighbours.Reintroduce(session);
        if (!session.IsSpectator)
            shared?.Names?.Share(session.Peer);
        if (session.IsPlayer)
            modules.PlayerJoined(session.Peer);
        sender.FlushLater(session);
    }

    private static bool IsPartOfMatch(TableDefinition table) =>
        table is { IsSimulated: true, Name: not (StoredNames.TableName or Presence.SpectatorsName) };

    /// <summary>Chooses the tables that a connection is sent, and the limits that apply to it.</summary>
    private void Subscribe(Session session, Connection connection)
    {
        var state = transactor.Sessions.Find(session.Id)!;
        state.Throttle = connection.Allowance.Steps;
        var viewer = state.Viewer;
        viewer.Budget = connection.Allowance.Rows;
        viewer.Window = connection.Window;
        // Such a client may get other tables later, which the datagrams in flight would not fit.
        var isInterim = settings.IsRollback && session is { IsSpectator: false, Prediction: not PredictionLevel.Full };
        var hasFastTables = settings.Definition.Tables.Any(table => table.IsFast);
        if (!isInterim && hasFastTables && connection.Datagrams is { } datagrams)
            viewer.Lane = new(datagrams);
        viewer.IsDelayed = session.IsSpectator && settings.Game.SpectatorDelaySeconds > 0;
        if (viewer.IsDelayed)
            viewer.Skips = IsPartOfMatch;
        else if (session is { IsThin: false, IsSpectator: false } && !isInterim)
            viewer.Skips = static table => table.IsSimulated;
        else
            viewer.Skips = null;
    }
}
