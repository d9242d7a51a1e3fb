using Egregore.Language;
using Egregore.Protocol;
using Egregore.Server.Core.Leaving;
using Egregore.Server.Core.Movement;
using Egregore.Server.Core.Routing;
using Egregore.Server.Core.Sessions;
using Egregore.Server.Core.Shared;
using Egregore.Server.Core.Telemetry;
using Egregore.Server.Core.Zones;
using Egregore.World;

namespace Egregore.Server.Core.Joining;

/// <summary>
/// Opens or resumes an admitted player's session in the journal, which runs the game's <c>OnJoin</c>. A peer has one
/// session, which its latest connection takes over.
/// </summary>
/// <remarks>Belongs to the world's loop.</remarks>
internal sealed class SessionOpener(
    Transactor transactor,
    SessionTable sessions,
    RoomState room,
    RoomSeats? roomSeats,
    EntryRules rules,
    LanguageFilter? language,
    WaitingHellos waiting,
    Spawner spawner,
    Seating seating,
    Departures departures,
    RatedAttendance attendance,
    SessionBinder binder,
    ZoneRunner? zone,
    SharedLink? shared
)
{
    private const int NamesPerPruning = 16;
    private const string Replaced = "this player has joined somewhere else";

    private uint _storedNames;

    /// <param name="attempt">The admitted attempt.</param>
    /// <param name="old">The session in which its peer has played until now, if any.</param>
    /// <param name="nowMs">The server's clock.</param>
    public void Open(JoinAttempt attempt, Session? old, long nowMs)
    {
        var (hello, peer) = (attempt.Hello, attempt.Peer);
        DisconnectEarlierClient(attempt, old, nowMs);
        var platformName = attempt.Verified.Login.Name;
        var name = PlayerName.Clean(platformName.Length > 0 ? platformName : hello.Name);
        if (language?.Check(name) is not null)
            name = "Guest";
        // A player who arrives from another zone has its name stored only there.
        var isNew = hello.Session == 0 || (zone is not null && old is null);
        if (isNew && !hello.IsSpectator && attempt.Stage != HelloStage.Named)
            StoreName(peer, name, nowMs);
        if ((hello.IsSpectator ? 0 : spawner.TrySpawn(peer, old)) is not { } storedMs)
        {
            attempt.Connection.Refuse(RefusalCode.Internal, "the game failed to spawn the player");
            return;
        }

        ReducerCall? join = hello.IsSpectator ? Presence.Spectate(peer, name) : null;
        var opening = rules.AwaitsLeave(attempt)
            ? new SessionOpening(RefusalCode.StorageUnavailable, "the session of the seat's last player could not end")
            : transactor.Sessions.Open(peer, hello.Session, nowMs, join);
        // A reload keeps the handle, by which shots at the player are rewound.
        if (old is not null && old.Id != opening.Session && old.Id != opening.Replaces)
            seating.Hide(old.Seat);
        if (opening.Code != RefusalCode.None)
        {
            OnRefused(attempt, old, opening);
            return;
        }

        var session = TryResume(old, opening, name) ?? Create(attempt, old, opening.Session, name, nowMs);
        binder.Bind(session, attempt, opening, isResumed: session == old, storedMs, nowMs);
    }

    private void DisconnectEarlierClient(JoinAttempt attempt, Session? old, long nowMs)
    {
        // A spectator's session is resumed only after a restart, and never as a player's.
        var mayResume = attempt.Hello.IsSpectator && sessions.Find(attempt.Peer) is null;
        if (room.IsSpectator(attempt.Peer) && !mayResume)
            departures.End(attempt.Peer, RefusalCode.Replaced, Replaced, nowMs);
        if (old?.Connection is not { } connection)
            return;
        departures.Drop(old, nowMs);
        connection.Close(RefusalCode.Replaced, Replaced, CloseStatus.Policy);
    }

    private void StoreName(PeerId player, string name, long nowMs)
    {
        StoredNames.Store(transactor, player, name, nowMs);
        // Hellos that wait have stored their names already, but have no session yet.
        if (_storedNames++ % NamesPerPruning == 0)
            StoredNames.Prune(transactor, waiting.Players, nowMs);
    }

    private void OnRefused(JoinAttempt attempt, Session? old, in SessionOpening opening)
    {
        var peer = attempt.Peer;
        // A bot may be playing the former seat of a refused spectator.
        if (!attempt.Hello.IsSpectator)
            transactor.Simulation.Avatars.Remove(peer);
        if (old is not null && transactor.Sessions.PeerOf(old.Id) is null)
            departures.Forget(old);
        var isUnstored = opening.Code == RefusalCode.StorageUnavailable;
        var awaitsSharedRows = isUnstored && shared?.HasOnlyToWait == true;
        if (isUnstored && !awaitsSharedRows)
            attendance.Excuse(peer);

        if (awaitsSharedRows)
            waiting.Add(attempt, HelloStage.Named);
        else if (opening.Beyond is { } next && zone!.TryRedirectJoin(peer, next))
            waiting.Add(attempt, HelloStage.New);
        else if (opening.Code == RefusalCode.Rejected && roomSeats?.OnRejected(peer) == true)
            attempt.Connection.Refuse(RefusalCode.RoomLocked, opening.Text);
        else
            attempt.Connection.Refuse(opening.Code, opening.Text);
    }

    /// <summary>The old session, if the journal has continued it.</summary>
    private Session? TryResume(Session? old, in SessionOpening opening, string name)
    {
        if (old?.Id == opening.Replaces)
        {
            // A reloaded page has a new client, but its player keeps its movement and its record with the anti-cheat.
            sessions.Renumber(old, opening.Session);
            old.Name = name;
        }

        if (old?.Id != opening.Session)
            return null;
        ServerMeter.SessionsResumed.Add(1);
        return old;
    }

    private Session Create(JoinAttempt attempt, Session? old, ulong id, string name, long nowMs)
    {
        if (old is not null)
            departures.Forget(old);
        var session = new Session(id, attempt.Peer, name, attempt.Kind, attempt.Connection.Address, nowMs);
        sessions.Add(session);
        ServerMeter.SessionsOpened.Add(1);
        return session;
    }
}
