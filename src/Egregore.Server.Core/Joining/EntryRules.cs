using Egregore.Protocol;
using Egregore.Server.Core.Leaving;
using Egregore.Server.Core.Movement;
using Egregore.Server.Core.Routing;
using Egregore.Server.Core.Sessions;
using Egregore.World;

namespace Egregore.Server.Core.Joining;

/// <summary>Decides whether a world has a place for a player or a spectator.</summary>
/// <remarks>Belongs to the world's loop.</remarks>
internal sealed class EntryRules(
    WorldSettings settings,
    Transactor transactor,
    SessionTable sessions,
    RoomState room,
    RoomSeats? roomSeats,
    RoomStatus status,
    Bans bans,
    Kicks kicks,
    Departures departures,
    BotSeating? bots
)
{
    private string Full => $"the world is full: {settings.Options.SessionsMax} sessions";

    private bool IsMatch => settings.Kind == WorldKind.Match;

    /// <summary>
    /// Why the world does not let a peer in; null if it does. It may end another session to make room.
    /// </summary>
    public (RefusalCode Code, string Text)? RefusalOf(JoinAttempt attempt, bool hasSession, long nowMs)
    {
        var peer = attempt.Peer;
        var address = attempt.Connection.Address;
        var resumes = attempt.Hello.Session != 0;
        if (bans.Find(peer, nowMs) is { } ban)
            return (RefusalCode.Removed, ban);
        if (room.ClosedBecause is { } reason)
            return (RefusalCode.RoomClosed, reason);
        if (kicks.TakeReason(peer) is { } kick && resumes)
            return (RefusalCode.Removed, kick);
        if (attempt.Kind == SeatKind.Spectator)
            return SpectatorRefusal(peer, address, mayCreate: !IsMatch && !resumes, nowMs);
        if (IsLockedOut(peer, nowMs))
            return (RefusalCode.RoomLocked, "This room is locked and does not accept new players.");
        if (roomSeats is not null)
            return SeatRefusal(roomSeats, peer, address, nowMs);
        if (hasSession)
            return null;
        return AreSlotsAwaited(peer) ? (RefusalCode.Overloaded, Full) : SlotRefusal(address, nowMs);
    }

    /// <summary>
    /// Whether every free seat is that of a player whose <c>OnLeave</c> has yet to be stored. Until then the game
    /// counts that player, and a crash would bring it back.
    /// </summary>
    public bool AwaitsLeave(JoinAttempt attempt) =>
        attempt.Kind != SeatKind.Spectator && transactor.Sessions.IsHeldUp && IsFullFor(attempt.Peer);

    /// <summary>The sessions that the game counts as players. After a restart, only the journal knows some.</summary>
    private IEnumerable<SessionState> Players =>
        transactor.Sessions.All.Where(one => !one.Ending && !room.IsSpectator(one.Peer));

    private bool IsFullFor(PeerId peer) =>
        !IsSeated(peer)
        && Players.Count(other => other.Peer != peer) >= (roomSeats?.Capacity ?? settings.Options.SessionsMax);

    private bool IsSeated(PeerId peer) => transactor.Sessions.Find(peer) is not null && !room.IsSpectator(peer);

    private bool IsLockedOut(PeerId peer, long nowMs)
    {
        var hasSeat = IsSeated(peer) || room.Reservations.Contains(peer) || bots?.HoldsSeatOf(peer) == true;
        if (room.Lock != RoomLock.Locked || hasSeat)
            return false;
        if (IsMatch || transactor.Sessions.All.Any(other => !other.HasEnded && !room.IsSpectator(other.Peer)))
            return true;
        // Nobody is left who could unlock it.
        Rooms.SetLock(transactor, RoomLock.Open, nowMs);
        return false;
    }

    private (RefusalCode, string)? SpectatorRefusal(PeerId peer, string address, bool mayCreate, long nowMs)
    {
        if (settings.SpectatorsMax == 0)
            return (RefusalCode.Rejected, "This world does not allow spectators.");
        if (IsSeated(peer))
            return (RefusalCode.Rejected, "You have a seat here. Join as a player, or leave before you watch.");
        // Its rows cannot follow both the bot and the camera.
        if (settings.HasZones && bots?.FindBody(peer) is not null)
            return (RefusalCode.Rejected, "A bot keeps your seat here. Join as a player.");
        if (!mayCreate && (status.IsBlank || !room.IsCreated))
            return (RefusalCode.RoomNotFound, "Nobody has created this room yet.");
        if (room.IsSpectator(peer))
            return HasJustArrived(peer) ? ArrivalRefusal(peer, address, nowMs) : null;
        var free = settings.SpectatorsMax - room.Spectators;
        return free <= 0
            ? (RefusalCode.Overloaded, $"the room is full: SpectatorsMax is {settings.SpectatorsMax}")
            : ShareRefusal(address, free);
    }

    private bool HasJustArrived(PeerId peer) =>
        sessions.Find(peer) is null && transactor.Sessions.Find(peer) is { ArrivedMs: not null };

    /// <summary>A spectator from another zone has its place already, but its address is known only now.</summary>
    private (RefusalCode, string)? ArrivalRefusal(PeerId spectator, string address, long nowMs)
    {
        if (ShareRefusal(address, settings.SpectatorsMax - room.Spectators + 1) is not var (code, text))
            return null;
        departures.End(spectator, code, text, nowMs);
        return (code, text);
    }

    private (RefusalCode, string)? ShareRefusal(string address, int free)
    {
        var own = sessions.All.Count(other =>
            other.IsSpectator && AddressPrefix.SiteOf(address).Contains(other.Address)
        );
        return Occupancy.IsWithinShare(own, free, roomSeats?.IsVisitor(address) == true, settings.Options)
            ? null
            : (RefusalCode.Overloaded, "too many spectators from this address");
    }

    private (RefusalCode, string)? SeatRefusal(RoomSeats seats, PeerId player, string address, long nowMs)
    {
        foreach (var session in sessions.All)
        {
            if (session.DetachedMs != 0 && transactor.Sessions.PeerOf(session.Id) is null)
                departures.Forget(session);
        }

        seats.Update(nowMs);
        var refusal = seats.Refusal(player, address, out var displaced);
        if (refusal is null && displaced is { } idle)
            departures.End(idle, RefusalCode.Removed, "You were idle, and another player needed the seat.", nowMs);
        return refusal;
    }

    /// <summary>Whether the free slots are those of other players who have yet to return after a restart.</summary>
    private bool AreSlotsAwaited(PeerId peer) =>
        transactor.Sessions.Count >= settings.Options.SessionsMax
        && IsFullFor(peer)
        && Players.Any(one => sessions.Find(one.Peer) is null);

    /// <summary>
    /// An address without a free slot gives up its session that disconnected longest ago: the new client is present,
    /// and the old one may be gone for good. A rollback world has so few slots that, when it is full, any address does.
    /// </summary>
    private (RefusalCode, string)? SlotRefusal(string address, long nowMs)
    {
        var slot = sessions.CheckSlot(address);
        if (slot == SlotResult.Taken)
            return null;
        var isScarce = slot == SlotResult.Full && settings.IsRollback;
        var lost = sessions
            .All.Where(session => session.DetachedMs != 0 && (isScarce || session.Address == address))
            .MinBy(session => session.DetachedMs);
        if (lost is null)
        {
            return slot == SlotResult.Full
                ? (RefusalCode.Overloaded, Full)
                : (RefusalCode.Overloaded, "too many sessions from this address");
        }

        transactor.Sessions.End(lost.Id, nowMs);
        departures.Forget(lost);
        return null;
    }
}
