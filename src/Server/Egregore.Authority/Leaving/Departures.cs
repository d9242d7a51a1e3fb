using Egregore.Authority.Loop;
using Egregore.Authority.Routing;
using Egregore.Authority.Sessions;
using Egregore.Wire;
using Egregore.World;

namespace Egregore.Authority.Leaving;

/// <summary>
/// Handles every way in which a session loses its connection or ends: drops, goodbyes, timeouts, kicks, handoffs and
/// the end of the room. The game is notified once of each drop and return, even across restarts.
/// </summary>
internal sealed class Departures(WorldAuthority world, AuthorityOptions options)
{
    // A player who crosses a border has not dropped, unless its client takes longer than this to follow.
    private const int HandoffMs = 5_000;

    private readonly Transactor _transactor = world.Transactor;
    private readonly SessionTable _sessions = world.Sessions;
    private readonly bool _handlesDrops = world.Game.Hooks.HandlesDrops;

    // The reasons for kicks of dropped players, whose clients have not been notified yet. At most SessionsMax.
    private readonly OrderedDictionary<PeerId, string> _pendingKickReasons = [];

    // The transaction that has closed the room; 0: none.
    private ulong _closedBy;

    public RatedAttendance Attendance { get; } = new(world.Transactor, world.Sessions);

    /// <summary>Removes and returns the reason why a disconnected player was kicked; null if it was not.</summary>
    public string? TakeKickReason(PeerId peer) => _pendingKickReasons.Remove(peer, out var reason) ? reason : null;

    public void OnClosed(Connection connection)
    {
        world.Log.ReportThrottling(connection);
        // A player whose connection has timed out has been standing there all along.
        var lingers = world.NowMs - connection.LastReceivedMs <= options.SilenceSeconds * 1000L;
        if (connection.Session is not { } session || session.Connection != connection)
            return;
        Attendance.OnLost(session, connection, world.NowMs);
        Drop(session, world.NowMs, lingers);
    }

    /// <summary>
    /// Handles a client's leave message, which is either final or sent by an unloading page that may return.
    /// </summary>
    public void OnLeave(Session session, ReadOnlySpan<byte> payload, long nowMs)
    {
        PeerLeaveView.TryRead(payload, out var leave);
        Leave(session, mayReturn: leave.ReasonUtf8.SequenceEqual("reload"u8), nowMs);
    }

    public void Leave(Session session, bool mayReturn, long nowMs)
    {
        // A further seat's calls are its device's, which stays, and must not get ahead of its rivals this way.
        if (!mayReturn && session.Owner is null)
            world.Motion?.Ticks.DropCalls(session, runsThem: true);
        if (!session.IsOpen)
            return;
        var connection = session.Connection;
        Attendance.OnGoodbye(session);
        // A player who leaves a rated match has the grace period to change its mind.
        if (mayReturn || RatedMatches.IsUndecided(_transactor.Db))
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

        foreach (var seat in session.Seats)
        {
            if (seat?.Session is { } seated && seated.Connection == seat)
                Drop(seated, nowMs, lingers);
        }

        world.Bots?.StandIn(session);
        Detach(session, nowMs, lingers);
        if (!session.IsMoving && _transactor.Sessions.PeerOf(session.Id) is not null)
            ReportPresence(session.Peer, isDropped: true, nowMs);
    }

    /// <summary>Ends a session in the journal too, and closes its connection.</summary>
    public void End(Session session, RefusalCode code, string text, CloseStatus status, long nowMs)
    {
        var connection = session.Connection;
        Detach(session, nowMs, lingers: false);
        for (var number = 1; session.Owner is null && number < world.Game.LocalPlayersMax; number++)
            End(session.Peer.LocalSeat(number), code, text, nowMs);
        _transactor.Sessions.End(session.Id, nowMs);
        Remove(session);
        world.Seats?.Update(nowMs);
        connection?.Close(code, text, status);
    }

    /// <summary>Ends a peer's session, also one from before a restart. Returns false if it has none.</summary>
    public bool End(PeerId peer, RefusalCode code, string text, long nowMs)
    {
        if (_sessions.Find(peer) is { } session)
            End(session, code, text, CloseStatus.Policy, nowMs);
        else if (_transactor.Sessions.Find(peer) is { } state)
            _transactor.Sessions.End(state.Id, nowMs);
        else
            return false;
        return true;
    }

    /// <summary>Takes a session out of the world, without a transaction.</summary>
    public void Remove(Session session)
    {
        world.Motion?.Remove(session);
        session.IsOpen = false;
        _sessions.Remove(session);
    }

    /// <summary>Redirects the client to the zone in which its session continues.</summary>
    public void HandOff(Session session, Handoff next)
    {
        var connection = session.Connection;
        Detach(session, world.NowMs, lingers: false);
        Remove(session);
        if (connection is not null)
            HandOff(connection, next);
    }

    public static void HandOff(Connection connection, Handoff next)
    {
        connection.Send(Kind.Handoff, 0, next.ToArray());
        connection.Close(RefusalCode.Moved, "the session continues in another zone", CloseStatus.GoingAway);
    }

    /// <summary>A join that was undone with its group has no session behind its connection.</summary>
    public void EndUndoneJoins()
    {
        var nowMs = world.NowMs;
        foreach (var session in _sessions.All)
        {
            var isConnected = session is { Connection: not null, IsMoving: false };
            if (!isConnected || _transactor.Sessions.PeerOf(session.Id) is not null)
                continue;
            Attendance.Excuse(session.Peer);
            End(session, RefusalCode.StorageUnavailable, WorldLoop.CannotStore, CloseStatus.TryAgainLater, nowMs);
        }
    }

    /// <summary>
    /// Ends late hellos, silent connections, sessions that nobody resumed, and those of banned players.
    /// </summary>
    public void Sweep(long nowMs)
    {
        foreach (var connection in _sessions.Connections)
        {
            world.Log.ReportThrottling(connection);
            if (connection.Session is null && nowMs - connection.OpenedMs > options.HelloTimeoutMs)
                connection.Refuse(RefusalCode.Unauthenticated, "timed out waiting for a hello");
            else if (nowMs - connection.LastReceivedMs > options.SilenceSeconds * 1000L)
                connection.Close(RefusalCode.None, "idle timeout", CloseStatus.GoingAway);
        }

        foreach (var session in _sessions.All)
        {
            if (session.DetachedMs != 0 && nowMs - session.DetachedMs > world.GraceMs)
                Remove(session);
            else if (world.Admission.FindBan(session.Peer, nowMs) is { } ban)
                Kick(session.Peer, ban, nowMs);
        }

        ReportPresence(nowMs);
        Attendance.Update(nowMs);
    }

    /// <summary>Removes a player on behalf of the host. Call it between two transactions.</summary>
    public void Kick(PeerId player, string reason, long nowMs)
    {
        if (world.Moderation is { } moderation)
            moderation.Kick(player, reason);
        else
            End(player, RefusalCode.Removed, reason, nowMs);
    }

    public void RemoveKicked(long nowMs)
    {
        while (world.Moderation?.TakeKicked() is var (player, reason))
        {
            _sessions.FindBody(player)?.Bot?.IsKicked = true;
            var session = _sessions.Find(player);
            var isConnected = session?.Connection is not null;
            if (!End(player, RefusalCode.Removed, reason, nowMs))
                continue;
            world.Bots?.OnKicked(player);
            if (!isConnected)
                _pendingKickReasons[player] = reason;
            if (_pendingKickReasons.Count > options.SessionsMax)
                _pendingKickReasons.RemoveAt(0);
            if (session is not { IsSpectator: false })
                continue;
            // The other players close their links to it.
            var notice = new Refusal
            {
                Code = RefusalCode.Removed,
                Text = $"{session.Name} was removed",
                Target = player,
            }.ToArray();
            foreach (var other in _sessions.All)
                other.Send(Kind.Refusal, notice);
        }
    }

    /// <summary>Ends all sessions once the closing transaction is durable. Call it after rows have been sent.</summary>
    public void EndAllIfClosed(long nowMs)
    {
        if (world.Room.ClosedBecause is not { } reason)
        {
            _closedBy = 0;
            return;
        }

        _closedBy = _closedBy == 0 ? _transactor.Transaction : Math.Min(_closedBy, _transactor.Transaction);
        if (_closedBy > _transactor.DurableTransaction)
            return;
        foreach (var state in _transactor.Sessions.All.Where(state => !state.HasEnded).ToArray())
            End(state.Peer, RefusalCode.RoomClosed, reason, nowMs);
        _closedBy = 0;
        if (world.Seats is null)
            Rooms.Reopen(_transactor, nowMs);
        else
            world.Status.OnClosed();
    }

    /// <summary>Runs <c>OnDrop</c> or <c>OnReturn</c>, unless the game knows that already.</summary>
    public void ReportPresence(PeerId player, bool isDropped, long nowMs)
    {
        if (!_handlesDrops || Presence.Drops(_transactor.Db).Contains(player) == isDropped)
            return;
        if (world.Room.IsSpectator(player))
            return;
        // First, so that the game's transaction is undone with it if the journal fails.
        Presence.MarkDropped(_transactor, player, isDropped, nowMs);
        var call = new ReducerCall(isDropped ? Presence.DropName : Presence.ReturnName, default);
        var outcome = _transactor.Run(call, player, nowMs);
        if (outcome.Code == RefusalCode.Rejected)
            world.Log.ReducerRejected(isDropped ? "OnDrop" : "OnReturn", outcome.Text);
        // The hook could not write shared rows, so the next sweep retries.
        if (outcome.Code == RefusalCode.StorageUnavailable)
            Presence.MarkDropped(_transactor, player, !isDropped, nowMs);
    }

    /// <summary>
    /// Reports the presence of all players, after a restart, a handoff that a client did not follow, or a failed write.
    /// </summary>
    public void ReportPresence(long nowMs)
    {
        if (!_handlesDrops)
            return;
        foreach (var state in _transactor.Sessions.All)
        {
            var session = _sessions.Find(state.Id);
            var isInTransit = session is null
                ? _transactor.WorldTimeMs - state.ArrivedMs < HandoffMs
                : session.IsMoving;
            if (!state.HasEnded && !isInTransit)
                ReportPresence(state.Peer, isDropped: session?.Connection is null, nowMs);
        }
    }

    private void Detach(Session session, long nowMs, bool lingers)
    {
        world.Sender.DropBacklog(session);
        session.Connection = null;
        session.DetachedMs = Math.Max(1, nowMs);
        session.Links = [];
        world.Seats?.Invalidate();
        if (session is { IsSpectator: false, Owner: null })
            world.Modules.PlayerLeft(session.Peer);
        world.Motion?.Detach(session, lingers);
        _transactor.Sessions.Disconnected(session.Id, nowMs);
    }
}
