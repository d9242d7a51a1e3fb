using Egregore.Server.Core.Routing;
using Egregore.Server.Core.Sessions;
using Egregore.World;

namespace Egregore.Server.Core.Leaving;

/// <summary>
/// Watches who is absent from a rated match, and since when, and stores that for <see cref="RatedMatches"/> to judge.
/// It compares sessions with rows, so no forfeit depends on the game's hooks, or on a write that may be undone.
/// </summary>
/// <remarks>Belongs to the world's loop. Create it right after recovery, before the world's time advances.</remarks>
internal sealed class RatedAttendance
{
    private readonly Transactor _transactor;
    private readonly SessionTable _sessions;

    // Both hold only members of the match, until they are connected again.
    private readonly Dictionary<PeerId, Absence> _absences = [];
    private readonly HashSet<PeerId> _excused = [];
    private long _lastGoodbyeMs;

    public RatedAttendance(Transactor transactor, SessionTable sessions)
    {
        _transactor = transactor;
        _sessions = sessions;
        // The restart has dropped the players who were there, and may have lost the answers of the others' searches.
        var byRestart = new Absence(transactor.WorldTimeMs + 1, SaidGoodbye: false);
        foreach (var member in Members.Rows.Where(member => !member.HasForfeited))
        {
            var player = Matches.IdOf(member);
            if (member.IsNoShow || Matches.Reservations(transactor.Db).Contains(player))
                Excuse(player);
            else if (member.LeftMs != 0)
                Record(player, new Absence(member.LeftMs, member.SaidGoodbye));
            else if (IsSeated(player))
                Record(player, byRestart);
        }
    }

    private Table<MatchMember, PeerId> Members => Matches.Members(_transactor.Db);

    /// <summary>Call it before a session that has said goodbye loses its connection.</summary>
    public void OnGoodbye(Session session)
    {
        // Goodbyes keep their order, even within a millisecond.
        _lastGoodbyeMs = Math.Max(_lastGoodbyeMs + 1, ConnectionOf(session)?.LastReceivedMs ?? 0);
        Record(session, new Absence(_lastGoodbyeMs, SaidGoodbye: true));
    }

    /// <summary>Call it before a session loses its connection without a goodbye.</summary>
    public void OnLost(Session session, Connection connection, long nowMs) =>
        Record(session, SilenceOf(connection, nowMs) ?? new Absence(nowMs, SaidGoodbye: false));

    /// <summary>The server has failed to admit a player. If that player stays away, the match does not count.</summary>
    public void Excuse(PeerId player)
    {
        if (IsPlaying(player))
            _excused.Add(player);
    }

    /// <summary>Stores who has left or returned, and lets the players without a session forfeit.</summary>
    public void Update(long nowMs)
    {
        if (!RatedMatches.IsUndecided(_transactor.Db))
            return;
        var hasBegun = Matches.Reservations(_transactor.Db).Count == 0;
        List<MatchMember> changed = [];
        List<MatchMember> forfeiting = [];
        foreach (var stored in Members.Rows.Where(member => !member.HasForfeited))
        {
            var player = Matches.IdOf(stored);
            var absence = Observe(player, nowMs);
            var member = stored with { LeftMs = absence.SinceMs, SaidGoodbye = absence.SaidGoodbye };
            if (hasBegun && !IsSeated(player))
                forfeiting.Add(member);
            else if (absence != new Absence(stored.LeftMs, stored.SaidGoodbye))
                changed.Add(member);
        }

        if (forfeiting.Select(Matches.IdOf).Any(_excused.Contains))
        {
            var close = Rooms.CloseCall("The server has kept a player out, so the match does not count.");
            _transactor.Run(close, sender: default, nowMs);
        }
        else if (changed.Count + forfeiting.Count > 0)
        {
            var changes = new MatchPlacement { Members = [.. changed], Departed = [.. forfeiting] };
            _transactor.Run(RatedMatches.AttendanceName, changes, sender: default, nowMs);
        }
    }

    private static Connection? ConnectionOf(Session session) => session.Device.Connection;

    private static Absence? SilenceOf(Connection connection, long nowMs) =>
        nowMs - connection.LastReceivedMs > RatedMatches.SilenceMs
            ? new Absence(connection.LastReceivedMs, SaidGoodbye: false)
            : null;

    /// <summary>A player's absence; the default if it is here, was kicked while here, or never came.</summary>
    private Absence Observe(PeerId player, long nowMs)
    {
        var session = _sessions.Find(player);
        if (session is { IsSpectator: false, Connection: not null } && ConnectionOf(session) is { } connection)
        {
            _absences.Remove(player);
            _excused.Remove(player);
            // A grace period can be shorter than the time after which a silent connection is closed.
            return SilenceOf(connection, nowMs) ?? default;
        }

        if (IsSeated(player))
            _absences.TryAdd(player, new Absence(nowMs, SaidGoodbye: false));
        return _absences.GetValueOrDefault(player);
    }

    /// <summary>Records the absence of a player, and of the further players on its device.</summary>
    private void Record(Session session, Absence absence)
    {
        if (session.IsSpectator)
            return;
        Record(session.Peer, absence);
        foreach (var seat in session.LocalPlayers)
        {
            if (seat?.Session is { } seated && seated.Connection == seat)
                Record(seated.Peer, absence);
        }
    }

    private void Record(PeerId player, Absence absence)
    {
        if (IsPlaying(player))
            _absences[player] = absence;
    }

    private bool IsPlaying(PeerId player) => Members.Contains(player) && RatedMatches.IsUndecided(_transactor.Db);

    private bool IsSeated(PeerId player) =>
        _transactor.Sessions.Find(player) is not null && !Presence.Spectators(_transactor.Db).Contains(player);

    private readonly record struct Absence(long SinceMs, bool SaidGoodbye);
}
