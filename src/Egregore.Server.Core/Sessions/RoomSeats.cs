using Egregore.Protocol;
using Egregore.Server.Core.Matchmaking;
using Egregore.Server.Core.Routing;
using Egregore.Server.Core.Telemetry;
using Egregore.World;

namespace Egregore.Server.Core.Sessions;

/// <summary>
/// The seats of a running room. A player has one while it has a session, also a dropped one or one from before a
/// restart, and while matchmaking holds one for it. The world's thread only.
/// </summary>
/// <remarks>
/// Anybody can enter a public room, and keys cost nothing, so its seats are shared by address. The first address is the
/// host for as long as it has a seat, and may fill the room. Other addresses are visitors, and get a fair share. When
/// the room is full, an address with several absent players gives their seats to newcomers.
/// </remarks>
/// <param name="options">The room's options.</param>
/// <param name="sessions">Its sessions.</param>
/// <param name="transactor">Its rows.</param>
/// <param name="room">Its kind, and the receiver of its snapshots.</param>
/// <param name="state">The room's state, as set by the game.</param>
/// <param name="idleSeconds">The game's <see cref="Game.RoomIdleSeconds"/>.</param>
/// <param name="visits">Counts the rooms of this server that each address visits.</param>
/// <param name="log">Logs exceptions from the game's listing method.</param>
internal sealed class RoomSeats(
    AuthorityOptions options,
    SessionTable sessions,
    Transactor transactor,
    RoomSetup room,
    RoomState state,
    int? idleSeconds,
    AddressSlots visits,
    WorldLog log
)
{
    /// <summary>The maximum number of public rooms that one address can visit at a time.</summary>
    public const int VisitedRoomsMax = 16;

    private const int ListingIntervalMs = 250;

    /// <summary>Dropped players of one address who keep their seats in any case, so that a reload is safe.</summary>
    private const int DroppedSeatsMin = 1;

    private readonly bool _isPublic = room is { IsMatch: false, IsPrivate: false };
    private string? _host;
    private string[] _visitors = [];
    private bool _hasStopped;
    private bool _hasRejected;
    private (int Count, long AtMs) _idle;

    // Sessions that only the journal knows, until their players reconnect.
    private SessionState[] _recovered = [];
    private volatile Occupancy _occupancy = new([], [], null);
    private Session[]? _published;
    private (RoomLock Lock, bool IsClosed, int Spectators, int Reserved) _state;
    private (ulong? Transaction, long AtMs) _listed;

    /// <summary>The latest snapshot. Any thread.</summary>
    public Occupancy Occupancy => _occupancy;

    public int Capacity => Math.Min(options.SessionsMax, Matches.TermsOf(transactor.Db)?.PlayersMax ?? int.MaxValue);

    /// <summary>Records that a client has joined, moved, called or chatted.</summary>
    public static void OnActivity(Session session, long nowMs) => session.PartState<Activity>().LastMs = nowMs;

    /// <summary>The players who have a seat or a reservation.</summary>
    public HashSet<PeerId> SeatHolders() => [.. _occupancy.Players, .. Reserved()];

    /// <summary>A player has dropped or returned: the next update publishes a snapshot.</summary>
    public void Invalidate() => _published = null;

    /// <summary>Whether this is a public room whose host is another address.</summary>
    public bool IsVisitor(string address) => _host is not null && !AddressPrefix.SiteOf(_host).Contains(address);

    /// <summary>Why a player gets no seat, or null if it gets one.</summary>
    /// <param name="player">The player.</param>
    /// <param name="address">Its address.</param>
    /// <param name="displaced">The absent player whose session has to end for it, if the room is full.</param>
    public (RefusalCode Code, string Text)? Refusal(PeerId player, string address, out PeerId? displaced)
    {
        displaced = null;
        if (_occupancy.Players.Contains(player) || state.Reservations.Contains(player))
            return null;
        var free = Capacity - _occupancy.Players.Length - _occupancy.Reserved;
        if (free <= 0 && (displaced = _occupancy.Displaceable(address)) is null)
            return (RefusalCode.Overloaded, $"the room is full: PlayersMax is {Capacity}");
        if (_occupancy.IsClosedTo(player))
            return (RefusalCode.RoomLocked, "This match has started and does not accept new players.");
        var (own, isVisitor) = (_occupancy.SeatsOf(address), IsVisitor(address));
        if (isVisitor && own == 0 && options.ConnectionsPerAddressMax == 0 && visits.Check(address) != SlotResult.Taken)
            return (RefusalCode.Overloaded, "this address is in too many other players' rooms; create a room");
        // Only invited players know the code of a private room.
        return room.IsPrivate || displaced is not null || Occupancy.IsWithinShare(own, free, isVisitor, options)
            ? null
            : (RefusalCode.Overloaded, "too many sessions from this address");
    }

    /// <summary>Records that a session was opened or resumed.</summary>
    public void Joined(Session session, long nowMs)
    {
        OnActivity(session, nowMs);
        _hasRejected &= session.IsSpectator || _occupancy.Players.Contains(session.Peer);
        Invalidate();
        Update(nowMs);
        if (session.IsSpectator || !room.IsMatch || state.Lock != RoomLock.Open)
            return;
        if (_occupancy.Players.Length >= Capacity)
            Rooms.SetLock(transactor, RoomLock.Filled, nowMs);
        Update(nowMs);
    }

    /// <summary>
    /// Records that <c>OnJoin</c> has rejected a player. Returns whether backfill has sent it, so that it should search
    /// again. The match stays on offer, or one unwelcome player could close it to all.
    /// </summary>
    public bool OnRejected(PeerId player)
    {
        var isRunning = _occupancy.Players.Length > 0 && Matches.TermsOf(transactor.Db) is { Backfill: true };
        if (!isRunning || !state.Reservations.Contains(player))
            return false;
        _hasRejected = true;
        Invalidate();
        return true;
    }

    /// <summary>Frees the seats of ended sessions, and publishes a snapshot if anything has changed.</summary>
    public void Update(long nowMs)
    {
        foreach (var session in _recovered)
        {
            if (session.HasEnded)
                Invalidate();
        }

        if (_isPublic && nowMs - _idle.AtMs >= ListingIntervalMs)
            CountIdle(nowMs);
        if (_published != sessions.All || _state != State)
            Publish(nowMs);
        if (_isPublic && _listed.Transaction != transactor.Transaction && nowMs - _listed.AtMs >= ListingIntervalMs)
            UpdateListing(nowMs);
    }

    /// <summary>The room has stopped, so its visitors no longer count.</summary>
    public void Stop()
    {
        _hasStopped = true;
        CountVisitors([]);
    }

    private (RoomLock Lock, bool IsClosed, int Spectators, int Reserved) State =>
        (state.Lock, state.ClosedBecause is not null, state.Spectators, state.Reservations.Count);

    private IEnumerable<PeerId> Reserved() => state.Reservations.Rows.Select(seat => new PeerId(seat.High, seat.Low));

    private static long ActiveMsOf(Session session) => session.PartState<Activity>().LastMs;

    private bool IsIdle(Session session, long nowMs) =>
        session.Connection is not null && nowMs - ActiveMsOf(session.Device) >= idleSeconds * 1_000L;

    private void CountIdle(long nowMs)
    {
        var count = 0;
        foreach (var session in sessions.All)
            count += IsIdle(session, nowMs) ? 1 : 0;
        if (count != _idle.Count)
            Invalidate();
        _idle = (count, nowMs);
    }

    /// <summary>
    /// Dropped players, and then idle ones. Players who share an address may be idle for long between turns.
    /// </summary>
    private int[] SpareSeats(Session[] players, long nowMs)
    {
        return
        [
            .. ExcessSeats(DroppedSeatsMin, player => player.Connection is null),
            .. ExcessSeats(AddressSlots.AlwaysGranted, player => IsIdle(player, nowMs)),
        ];

        IEnumerable<int> ExcessSeats(int allowed, Func<Session, bool> isAbsent) =>
            Enumerable
                .Range(0, players.Length)
                .Where(seat => isAbsent(players[seat]))
                .OrderBy(seat => ActiveMsOf(players[seat]))
                .GroupBy(seat => AddressPrefix.SiteOf(players[seat].Address))
                .SelectMany(seats => seats.SkipLast(allowed));
    }

    private void CountVisitors(Session[] players)
    {
        if (_host is null || Array.TrueForAll(players, player => IsVisitor(player.Address)))
            _host = players.FirstOrDefault()?.Address;
        Array.ForEach(_visitors, visits.Return);
        _visitors = [.. players.Select(player => player.Address).Where(IsVisitor).DistinctBy(AddressPrefix.SiteOf)];
        Array.ForEach(_visitors, visits.Take);
    }

    private void Publish(long nowMs)
    {
        _published = sessions.All;
        _recovered =
        [
            .. transactor.Sessions.All.Where(one =>
                !one.HasEnded && sessions.Find(one.Peer) is null && !state.IsSpectator(one.Peer)
            ),
        ];
        var players = Array.FindAll(_published, session => !session.IsSpectator);
        (PeerId Player, string Address)[] seats =
        [
            .. players.Select(session => (session.Peer, session.Address)),
            .. _recovered.Select(session => (session.Peer, "")),
        ];
        var held = BotSeats.HeldSeats(transactor.Db);
        var isAlone = players.Length == 1 && seats.Length == 1 && held.Length == 0;
        if (state.Lock == RoomLock.Filled && isAlone && Capacity > 1)
            Rooms.SetLock(transactor, RoomLock.Open, nowMs);
        _state = State;
        if (_isPublic && !_hasStopped)
            CountVisitors(players);
        var names = transactor.Db.Table<KeptName, string>();
        PeerId[] seated = [.. seats.Select(seat => seat.Player)];
        // A match that all its players have left is over, and its rows are not for strangers.
        var isOver = room.IsMatch && seats.Length == 0 && names.Count > 1;
        var terms = Matches.TermsOf(transactor.Db);
        PeerId[] holders = [.. seated, .. Reserved()];
        var members =
            _state.IsClosed || (_state.Lock == RoomLock.Locked && (room.IsMatch || seats.Length > 0)) ? holders
            : terms is { AllowInvites: false } ? [.. Matches.Members(transactor.Db).Rows.Select(Matches.IdOf)]
            : _state.Lock == RoomLock.Filled || isOver
                ? [.. names.Rows.Select(name => PeerId.TryParse(name.Player, out var id) ? id : default), .. Reserved()]
            : null;
        var connected = players.Count(session => session.Connection is not null);
        // Players who have all dropped have probably given up waiting.
        var isOpen = _state is { Lock: RoomLock.Open, IsClosed: false } && connected + _state.Reserved > 0;
        _occupancy = new Occupancy(
            seated,
            [.. seats.Select(seat => seat.Address)],
            members is null ? null : [.. members, .. held]
        )
        {
            Spare = _isPublic ? SpareSeats(players, nowMs) : [],
            Reserved = _state.Reserved,
            Vacancy = isOpen && terms is { Backfill: true } ? VacancyOf(terms, holders) : null,
            Spectators = _state.Spectators,
            Listing = _occupancy.Listing,
        };
        room.SeatsChanged(_occupancy);
    }

    private MatchVacancy? VacancyOf(MatchTerms terms, PeerId[] holders)
    {
        if (holders.Length >= Capacity)
            return null;
        // An invited player is not a member, and there is only one team then.
        MatchMember?[] members = [.. holders.Select(Matches.Members(transactor.Db).Find)];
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
            HasRejected = _hasRejected,
        };
    }

    private void UpdateListing(long nowMs)
    {
        byte[]? listing = null;
        try
        {
            listing = state.Describe();
        }
        // A bug in the game must not stop the room.
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            log.RuleFailed("the room's listing method", e);
        }

        // A room that is not listed yet appears with its first player's rows.
        _listed = (transactor.Transaction, _occupancy.Players.Length == 0 ? 0 : nowMs);
        if (listing is null == _occupancy.Listing is null && listing.AsSpan().SequenceEqual(_occupancy.Listing))
            return;
        _occupancy = _occupancy with { Listing = listing };
        room.SeatsChanged(_occupancy);
    }

    private sealed class Activity
    {
        public long LastMs { get; set; }
    }
}
