using Egregore.Authority.Matchmaking;
using Egregore.Wire;
using Egregore.World;

namespace Egregore.Authority.Sessions;

/// <summary>
/// The seats of a running room. A player has one while it has a session, also a dropped one or one from before a
/// restart, and while matchmaking holds one for it. The world's thread only.
/// </summary>
/// <param name="options">The room's options.</param>
/// <param name="sessions">Its sessions.</param>
/// <param name="truth">Its rows.</param>
/// <param name="room">Its kind, and the receiver of its snapshots.</param>
/// <param name="state">What the game has decided about it.</param>
/// <param name="onRuleFailed">Logs an exception of the game's listing method.</param>
internal sealed class RoomSeats(
    AuthorityOptions options,
    SessionTable sessions,
    Truth truth,
    RoomSetup room,
    RoomState state,
    Action<string, Exception, long> onRuleFailed
)
{
    private const int ListingIntervalMs = 250;

    // Sessions that only the journal knows, until their players reconnect.
    private SessionState[] _recovered = [];
    private volatile Occupancy _occupancy = new([], [], null);
    private Session[]? _published;
    private (RoomLock Lock, bool IsClosed, int Spectators, int Reserved) _state;
    private (ulong? Transaction, long AtMs) _listed;

    /// <summary>The latest snapshot. Any thread.</summary>
    public Occupancy Occupancy => _occupancy;

    private int Capacity => Math.Min(options.SessionsMax, Matches.TermsOf(truth.Db)?.PlayersMax ?? int.MaxValue);

    /// <summary>The players who have a seat or a reservation.</summary>
    public HashSet<PeerId> Taken() => [.. _occupancy.Players, .. Reserved()];

    /// <summary>A player has dropped or returned: the next update publishes a snapshot.</summary>
    public void Invalidate() => _published = null;

    /// <summary>Why a player gets no seat; null: it gets one.</summary>
    public (RefusalCode Code, string Text)? Refusal(PeerId player, string address)
    {
        if (_occupancy.Players.Contains(player) || state.Reservations.Contains(player))
            return null;
        var free = Capacity - _occupancy.Players.Length - _occupancy.Reserved;
        if (free <= 0)
            return (RefusalCode.Overloaded, $"the room is full: PlayersMax is {Capacity}");
        if (_occupancy.IsClosedTo(player))
            return (RefusalCode.RoomLocked, "This match has begun, and takes no new players.");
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
        Invalidate();
        Update(nowMs);
        if (session.IsSpectator || !room.IsMatch || state.Lock != RoomLock.Open)
            return;
        if (_occupancy.Players.Length >= Capacity)
            Rooms.SetLock(truth, RoomLock.Filled, nowMs);
        Update(nowMs);
    }

    /// <summary>Frees the seats of ended sessions, and publishes a snapshot if anything has changed.</summary>
    public void Update(long nowMs)
    {
        foreach (var session in _recovered)
        {
            if (session.HasEnded)
                Invalidate();
        }

        if (_published != sessions.All || _state != State)
            Publish(nowMs);
        if (
            room is { IsMatch: false, IsPrivate: false }
            && _listed.Transaction != truth.Transaction
            && nowMs - _listed.AtMs >= ListingIntervalMs
        )
        {
            UpdateListing(nowMs);
        }
    }

    private (RoomLock Lock, bool IsClosed, int Spectators, int Reserved) State =>
        (state.Lock, state.ClosedBecause is not null, state.Spectators, state.Reservations.Count);

    private IEnumerable<PeerId> Reserved() => state.Reservations.Rows.Select(seat => new PeerId(seat.High, seat.Low));

    private void Publish(long nowMs)
    {
        _published = sessions.All;
        _recovered =
        [
            .. truth.Sessions.Where(one =>
                !one.HasEnded && sessions.Find(one.Peer) is null && !state.IsSpectator(one.Peer)
            ),
        ];
        var players = Array.FindAll(_published, session => !session.IsSpectator);
        (PeerId Player, string Address)[] seats =
        [
            .. players.Select(session => (session.Peer, session.Address)),
            .. _recovered.Select(session => (session.Peer, "")),
        ];
        if (state.Lock == RoomLock.Filled && players.Length == 1 && seats.Length == 1 && Capacity > 1)
            Rooms.SetLock(truth, RoomLock.Open, nowMs);
        _state = State;
        var names = truth.Db.Table<KeptName, string>();
        PeerId[] seated = [.. seats.Select(seat => seat.Player)];
        // A match that all its players have left is over, and its rows are not for strangers.
        var isOver = room.IsMatch && seats.Length == 0 && names.Rows.Count(StoredNames.IsOfPlayer) > 1;
        var terms = Matches.TermsOf(truth.Db);
        PeerId[] taken = [.. seated, .. Reserved()];
        var members =
            _state.IsClosed || (_state.Lock == RoomLock.Locked && (room.IsMatch || seats.Length > 0)) ? taken
            : terms is { AllowInvites: false } ? [.. Matches.Members(truth.Db).Rows.Select(Matches.IdOf)]
            : _state.Lock == RoomLock.Filled || isOver
                ? [.. names.Rows.Select(name => PeerId.TryParse(name.Player, out var id) ? id : default), .. Reserved()]
            : null;
        var connected = players.Count(session => session.Connection is not null);
        // Players who have all dropped have probably given up waiting.
        var isOpen = _state is { Lock: RoomLock.Open, IsClosed: false } && connected + _state.Reserved > 0;
        _occupancy = new Occupancy(seated, [.. seats.Select(seat => seat.Address)], members)
        {
            Reserved = _state.Reserved,
            Vacancy = isOpen && terms is { Backfill: true } ? VacancyOf(terms, taken) : null,
            Spectators = _state.Spectators,
            Listing = _occupancy.Listing,
        };
        room.SeatsChanged(_occupancy);
    }

    private MatchVacancy? VacancyOf(MatchTerms terms, PeerId[] taken)
    {
        if (taken.Length >= Capacity)
            return null;
        // An invited player is no member, and there is only one team then.
        MatchMember?[] members = [.. taken.Select(Matches.Members(truth.Db).Find)];
        var free = new int[terms.Teams];
        Array.Fill(free, Capacity / terms.Teams);
        foreach (var member in members)
            free[member?.Team ?? 0]--;
        return new MatchVacancy
        {
            Room = options.World,
            Pool = SearchParty.PoolOf(terms),
            Skill = members.Average(member => member?.Skill) ?? 0,
            Free = [.. free],
        };
    }

    private void UpdateListing(long nowMs)
    {
        byte[]? listing = null;
        try
        {
            listing = state.Describe();
        }
        // A bug of the game must not stop the room.
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            onRuleFailed("the room's listing method", e, nowMs);
        }

        // A room that is not listed yet appears with its first player's rows.
        _listed = (truth.Transaction, _occupancy.Players.Length == 0 ? 0 : nowMs);
        if (listing is null == _occupancy.Listing is null && listing.AsSpan().SequenceEqual(_occupancy.Listing))
            return;
        _occupancy = _occupancy with { Listing = listing };
        room.SeatsChanged(_occupancy);
    }
}
