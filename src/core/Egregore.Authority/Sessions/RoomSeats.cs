using Egregore.Wire;
using Egregore.World;

namespace Egregore.Authority.Sessions;

/// <summary>
/// The seats of a running room. A player has one while it has a session, also one from before a restart, and for
/// <see cref="AuthorityOptions.ResumeSeconds"/> after its page was unloaded. The world's thread only.
/// </summary>
/// <param name="options">The room's options.</param>
/// <param name="sessions">Its sessions.</param>
/// <param name="room">Its kind, and the receiver of its snapshots.</param>
internal sealed class RoomSeats(AuthorityOptions options, SessionTable sessions, RoomSetup room)
{
    private readonly List<(PeerId Player, string Address, long UntilMs)> _held = [];
    private readonly List<ulong> _recovered = [];
    private Truth _truth = null!;
    private Occupancy _occupancy = new([], [], null);
    private Session[]? _published;
    private MatchState _state;
    private long _reopensFromMs;

    /// <summary>Call it once, before all other methods.</summary>
    public void Start(Truth truth, List<ulong> recovered, long nowMs)
    {
        _truth = truth;
        _recovered.AddRange(recovered);
        // The journal does not know of seats that were held for reloading pages.
        _reopensFromMs = truth.WorldTimeMs + (options.ResumeSeconds * 1000L);
        Update(nowMs);
    }

    /// <summary>Why a player gets no seat; null: it gets one.</summary>
    public (RefusalCode Code, string Text)? Refusal(PeerId player, string address)
    {
        if (_occupancy.Players.Contains(player))
            return null;
        var free = options.SessionsMax - _occupancy.Players.Length;
        if (free <= 0)
            return (RefusalCode.Overloaded, $"the room is full: PlayersMax is {options.SessionsMax}");
        if (_occupancy.IsClosedTo(player))
            return (RefusalCode.Rejected, "This match has begun, and takes no new players.");
        // Only invited players know the code of a private room.
        return
            room.IsPrivate
            || Occupancy.IsWithinShare(_occupancy.Addresses.Count(other => other == address), free, options)
            ? null
            : (RefusalCode.Overloaded, "too many sessions from this address");
    }

    /// <summary>A session was opened or resumed.</summary>
    public void Joined(Session session, long nowMs)
    {
        _held.RemoveAll(seat => seat.Player == session.Peer);
        if (room.IsMatch && sessions.Count >= options.SessionsMax && State == MatchState.Open)
            Matchmaking.Set(_truth, MatchState.Filled, nowMs);
        Update(nowMs);
    }

    /// <summary>Holds the seat of a session that is about to end, because its page may be reloading.</summary>
    public void Hold(Session session, long nowMs)
    {
        // The next player would wait for one who has probably given up.
        if (room.IsMatch && State == MatchState.Open && _occupancy.Players.Length <= 1)
            return;
        _held.Add((session.Peer, session.Address, nowMs + (options.ResumeSeconds * 1000L)));
    }

    /// <summary>Frees seats whose time is over, and publishes a snapshot if anything has changed.</summary>
    public void Update(long nowMs)
    {
        var others = _held.Count + _recovered.Count;
        for (var i = _held.Count - 1; i >= 0; i--)
        {
            if (_held[i].UntilMs <= nowMs)
                _held.RemoveAt(i);
        }

        for (var i = _recovered.Count - 1; i >= 0; i--)
        {
            if (_truth.PeerOf(_recovered[i]) is null || sessions.Find(_recovered[i]) is not null)
                _recovered.RemoveAt(i);
        }

        var left = _held.Count + _recovered.Count;
        if (
            State == MatchState.Filled
            && sessions.Count == 1
            && left == 0
            && options.SessionsMax > 1
            && nowMs >= _reopensFromMs
        )
        {
            Matchmaking.Set(_truth, MatchState.Open, nowMs);
        }
        if (left != others || _published != sessions.All || _state != State)
            Publish();
    }

    private MatchState State => room.IsMatch ? Matchmaking.StateOf(_truth.Db) : MatchState.Open;

    private void Publish()
    {
        (_published, _state) = (sessions.All, State);
        (PeerId Player, string Address)[] seats =
        [
            .. _published.Select(session => (session.Peer, session.Address)),
            .. _held.Select(seat => (seat.Player, seat.Address)),
            .. _recovered.Select(id => (_truth.PeerOf(id)!.Value, "")),
        ];
        var names = _truth.Db.Table<KeptName, string>();
        // A match that all its players have left is over, and its rows are not for strangers.
        var isClosed = _state != MatchState.Open || (room.IsMatch && seats.Length == 0 && names.Count > 1);
        _occupancy = new Occupancy(
            [.. seats.Select(seat => seat.Player)],
            [.. seats.Select(seat => seat.Address)],
            isClosed ? [.. names.Rows.Select(name => PeerId.TryParse(name.Player, out var id) ? id : default)] : null
        );
        room.SeatsChanged(_occupancy);
    }
}
