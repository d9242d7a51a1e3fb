using Egregore.Server.Core.Inputs;
using Egregore.Server.Core.Sessions;
using Egregore.Server.Core.Telemetry;
using Egregore.World;

namespace Egregore.Server.Core.Movement;

/// <summary>
/// Lets the game's <c>[Bot]</c> method stand in for dropped players, and keeps a body for each row of
/// <see cref="BotSeats"/> that has no session. Following the rows also covers restarts, saves, zone handoffs and undone
/// transactions.
/// </summary>
/// <remarks>Belongs to the world's loop. Call it between transactions.</remarks>
internal sealed class BotSeating
{
    // After a restart, players have this long to return before bots stand in.
    private const int ReturnMs = 10_000;

    private readonly SessionTable _sessions;
    private readonly SeatTable _all;
    private readonly RoomState _room;
    private readonly Seating _seating;
    private readonly PositionStore _positions;
    private readonly InputReceiver _inputs;
    private readonly TimeProvider _time;
    private readonly Transactor _transactor;
    private readonly Simulation _simulation;
    private readonly Table<KeptBot, PeerId> _rows;

    // The seats that have had a row since the last update, each with its body unless it has a session.
    private readonly OrderedDictionary<PeerId, BotSeat?> _seats = [];

    // Kicked players whose OnLeave may not be durable yet. Each still has a session in the journal.
    private readonly List<PeerId> _kicked = [];
    private long? _returnUntilMs;

    public BotSeating(
        Transactor transactor,
        SessionTable sessions,
        SeatTable seats,
        RoomState room,
        RoomSeats? roomSeats,
        Seating seating,
        PositionStore positions,
        InputReceiver inputs,
        WorldLog log,
        TimeProvider time
    )
    {
        _transactor = transactor;
        _simulation = transactor.Simulation;
        _sessions = sessions;
        _all = seats;
        _room = room;
        _seating = seating;
        _positions = positions;
        _inputs = inputs;
        _time = time;
        _rows = BotSeats.Rows(_transactor.Db);
        _returnUntilMs = time.NowMs() + ReturnMs;
        _simulation.Bots!.Failed = exception => log.RuleFailed("the [Bot] method", exception);
        foreach (var row in _rows.Rows.OrderBy(row => row.Order))
            _seats.Add(Presence.IdOf(row.Id), null);
        _transactor.Db.RowChanged += (_, before, after) =>
        {
            if (after is KeptBot row)
                _seats.TryAdd(Presence.IdOf(row.Id), null);
            if (before is KeptBot { IsHeld: true } || after is KeptBot { IsHeld: true })
                roomSeats?.Invalidate();
        };
    }

    public bool IsBusy => _seats.Count > 0 && _sessions.Count > 0;

    /// <summary>The seats that the method plays, except those that still have a session here.</summary>
    public IEnumerable<BotSeat> Bodies => _seats.Values.OfType<BotSeat>();

    public BotSeat? FindBody(PeerId seat) => _seats.GetValueOrDefault(seat);

    /// <summary>Takes over for a player who has lost its connection, unless the game declines.</summary>
    public void StandIn(Session session)
    {
        if (session.Seat.Avatar is not { IsPresent: true } avatar || _transactor.Sessions.PeerOf(session.Id) is null)
            return;
        avatar.RunsBot = avatar.RunsBot || Accepts(avatar);
        if (avatar.RunsBot)
            _inputs.EndCatchUp(session);
    }

    /// <summary>Whether a bot plays the seat of a player who has left, and who may take it back.</summary>
    public bool HoldsSeatOf(PeerId player) => _rows.Find(player) is { IsHeld: true } && !_kicked.Contains(player);

    /// <summary>A kicked player has no claim to its seat, even if its <c>OnLeave</c> keeps a bot there.</summary>
    public void OnKicked(PeerId player) => _kicked.Add(player);

    /// <summary>Stores and removes the body that has played for a player who is about to join.</summary>
    public void HandBack(PeerId player)
    {
        if (_seats.GetValueOrDefault(player) is not { } body)
            return;
        _positions.Store(body);
        _seating.RemoveBot(body);
        _seats[player] = null;
    }

    public void StorePositions()
    {
        foreach (var (seat, body) in _seats)
        {
            if (body is not null && _positions.HasMoved(body) && _rows.Contains(seat))
                _positions.Store(body);
        }
    }

    public void Update()
    {
        foreach (var session in _sessions.All)
        {
            if (session is { DetachedMs: not 0, IsMoving: false })
                FollowDropped(session);
        }

        if (_time.NowMs() >= _returnUntilMs)
        {
            _returnUntilMs = null;
            StandInAfterRestart(_transactor.Sessions.All.Select(session => session.Peer));
        }

        for (var i = 0; i < _seats.Count; i++)
        {
            if (!FollowRow(_seats.GetAt(i).Key))
                _seats.RemoveAt(i--);
        }

        if (_kicked.Count > 0)
            _kicked.RemoveAll(TryRelease);
    }

    /// <summary>Returns false until the end of a kicked player's session is durable.</summary>
    private bool TryRelease(PeerId player)
    {
        if (FindRow(player) is { IsHeld: true })
            Run(BotSeats.ReleaseName, player);
        return !_transactor.Sessions.IsEnding(player);
    }

    private bool Accepts(Avatar avatar) =>
        Matches.TermsOf(_transactor.Db) is not { Rated: true } && _simulation.Bots!.TryChoose(avatar);

    private void FollowDropped(Session session)
    {
        StandIn(session);
        if (_transactor.Sessions.PeerOf(session.Id) is null)
            _seating.Remove(session);
        else if (session.Seat.Avatar is { RunsBot: true } && !_rows.Contains(session.Peer))
            Run(BotSeats.StandInName, session.Peer);
    }

    /// <summary>Takes over for those of these players who have a seat, and have not returned to it.</summary>
    public void StandInAfterRestart(IEnumerable<PeerId> players)
    {
        foreach (var player in players.Where(player => _transactor.Sessions.Find(player) is { HasEnded: false }))
        {
            var isAway = _all.Find(player) is null && !_room.IsSpectator(player);
            if (!isAway || AddBody(player, name: "") is not { } body)
                continue;
            if (Accepts(body.Avatar!))
                Run(BotSeats.StandInName, player);
            _seating.RemoveBot(body);
        }
    }

    /// <summary>Returns false if no bot plays the seat any more.</summary>
    private bool FollowRow(PeerId seat)
    {
        var body = _seats[seat];
        var person = _sessions.Find(seat) is { IsSpectator: false } session ? session : null;
        if (body?.TakeKick() == true)
            Run(BotSeats.RemoveName, seat);

        var isDropped = FindRow(seat) is { IsStandIn: true };
        if (isDropped && (person is null ? _transactor.Sessions.Find(seat) is null : person.DetachedMs == 0))
            Run(BotSeats.HandBackName, seat);
        if (FindRow(seat) is not { } row)
        {
            if (body is not null)
                _seating.RemoveBot(body);
            else if (person is null && _all.FindGhost(seat) is null)
                _simulation.Avatars.Remove(seat);
            return false;
        }

        if (person is null && (_seats[seat] = body ?? AddBody(seat, row.Name)) is { } playing)
        {
            // Its removal may have been undone.
            playing.Avatar!.IsPresent = true;
            if (PositionStore.IsUrgent(playing))
                _positions.Store(playing);
        }

        return true;
    }

    /// <summary>Leaves out the copies of other zones' rows.</summary>
    private KeptBot? FindRow(PeerId seat) => BotSeats.IsLocal(_transactor.Db, seat) ? _rows.Find(seat) : null;

    /// <summary>Null if the motion fails, or the world is full.</summary>
    private BotSeat? AddBody(PeerId seat, string name)
    {
        // A ghost's state may be older than the one that a handoff has brought.
        var created = _all.FindGhost(seat) is null ? _simulation.Avatars.Get(seat) : null;
        if ((created?.State ?? _seating.Restore(seat).ToArray()) is not { Length: > 0 } state)
            return null;
        if (_seating.AddBot(seat, name, at: null, state) is not { } body)
            return null;
        body.Avatar!.RunsBot = true;
        if (created is null)
            _simulation.ResetAreas(body.Avatar);
        return body;
    }

    private void Run(string reducer, PeerId seat) =>
        _transactor.Run(new ReducerCall(reducer, default), seat, _transactor.HostTimeMs);
}
