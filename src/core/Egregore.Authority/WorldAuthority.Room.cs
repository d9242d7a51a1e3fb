using Egregore.Authority.Routing;
using Egregore.Authority.Sessions;
using Egregore.Wire;
using Egregore.World;

namespace Egregore.Authority;

// The game runs its room: creation, locks, spectators, drops and returns, closing, and the time at which to wake it.
internal sealed partial class WorldAuthority
{
    // A player who crosses a border has not dropped, unless its client takes longer than this to follow.
    private const int HandoffMs = 5_000;

    private readonly RoomState _room;
    private readonly bool _isMatch;
    private readonly bool _handlesDrops;
    private readonly bool _opensOnDemand;

    // The reasons for kicks of dropped players, whose clients have yet to hear of them. At most SessionsMax.
    private readonly OrderedDictionary<PeerId, string> _untoldKicks = [];
    private ulong _closedBy;
    private volatile bool _isClosed;
    private volatile bool _isBlank;
    private volatile bool _wasRefused;
    private volatile bool _isUnplayed;
    private volatile bool _isKept;
    private long _wakeAtMs = long.MaxValue;
    private long _visitedMs;

    public Game Game { get; }

    public int SpectatorsMax { get; }

    /// <summary>Whether the game has closed this room, and everybody has left it. Any thread.</summary>
    public bool IsClosed => _isClosed;

    /// <summary>
    /// Whether this is a room that has not come into being: it has no rows of the game, and no join or call has
    /// succeeded. Any thread.
    /// </summary>
    public bool IsBlank => _isBlank;

    /// <summary>Whether it is blank because <c>OnCreate</c> has refused its first player. Any thread.</summary>
    public bool WasRefused => _wasRefused && _isBlank;

    /// <summary>Whether this room was created since it started, and nobody has played in it. Any thread.</summary>
    public bool IsUnplayed => _isUnplayed;

    /// <summary>Whether the game has marked this room to keep. Any thread.</summary>
    public bool IsKept => _isKept;

    private bool IsSlow => _pace is { IsSlow: true };

    /// <summary>The game's reason for closing this room, or null. For the world's loop only.</summary>
    public string? ClosedBecause => _room.ClosedBecause;

    /// <summary>When the next scheduled call of a room or zone is due, or null. Any thread.</summary>
    public long? WakeAtMs => Volatile.Read(ref _wakeAtMs) is not long.MaxValue and var atMs ? atMs : null;

    /// <summary>
    /// When a player was here last, or has last joined before this world opened; 0: never. Any thread.
    /// </summary>
    public long VisitedMs => Volatile.Read(ref _visitedMs);

    /// <summary>Runs the game's <c>OnCreate</c> as the server, unless it has run. Any thread.</summary>
    /// <param name="options">The result of <see cref="Game.EncodeOptions"/>.</param>
    /// <param name="done">Called once, when it is refused or durable. The transaction is 0 if nothing has run.</param>
    public void Create(byte[] options, Action<CallOutcome> done) =>
        Request(() => _room.Create(options, creator: default, NowMs), done);

    private void StartRoom(long nowMs)
    {
        _visitedMs = _truth.Db.Table<KeptName, string>().Rows.Select(name => name.Came).DefaultIfEmpty().Max();
        _isBlank = _seats is not null && (_truth.Transaction == 0 || !_room.IsCreated) && !HasRows();
        _isUnplayed = _isBlank;
        _pace?.OnActivity(nowMs);
        if (SpectatorsMax > 0)
            _truth.CameraOf = peer => _sessions.Find(peer)?.Camera;
        RebuildRows(nowMs);
        // A restart has dropped everybody.
        ReportPresence(nowMs);
        _seats?.Update(nowMs);
        PublishTimes(nowMs);
    }

    /// <summary>Refills the non-durable tables, in the order of the joins, before any other reducer runs.</summary>
    private void RebuildRows(long nowMs)
    {
        if (!Definition.HasNonDurableTables)
            return;
        Rooms.Rebuild(_truth, nowMs);
        var names = _truth.Db.Table<KeptName, string>();
        var peers = _truth.Sessions.Select(state => state.Peer).Distinct();
        foreach (var peer in peers.OrderBy(peer => names.Find(peer.ToString())?.Came).ToArray())
        {
            if (Presence.Spectators(_truth.Db).Find(peer) is { } spectator)
            {
                _truth.Rebuild("OnSpectatorJoin", Presence.Spectate(peer, spectator.Name), peer, nowMs);
            }
            else if (PrepareMotion(peer, old: null) is not null)
            {
                _truth.Rebuild("OnJoin", new ReducerCall(WorldBuilder.ConnectName, default), peer, nowMs);
                _truth.States.Remove(peer);
            }
        }
    }

    /// <summary>Leaves out accounts, which are stored before <c>OnCreate</c> runs.</summary>
    private bool HasRows()
    {
        foreach (var table in _truth.Db.Tables)
        {
            if (table is { Count: > 0, Definition: { IsDurable: true, Name: not StoredAccounts.TableName } })
                return true;
        }

        return false;
    }

    private void PublishTimes(long nowMs)
    {
        Volatile.Write(ref _wakeAtMs, _truth.NextScheduledMs + _truth.LagMs ?? long.MaxValue);
        if (_sessions.Count > 0)
            Volatile.Write(ref _visitedMs, nowMs);
        _isKept = _room.IsKept;
    }

    /// <summary>When the next scheduled call is due or a grace period ends. A slow room does both on time.</summary>
    private long NextDeadlineMs()
    {
        var atMs = _truth.NextScheduledMs ?? long.MaxValue;
        foreach (var session in _truth.Sessions)
        {
            if (session is { HasEnded: false, DisconnectedMs: { } sinceMs })
                atMs = Math.Min(atMs, sinceMs + (_options.ResumeSeconds * 1_000L));
        }

        return atMs;
    }

    /// <summary>Whether a command comes from a person. Idle clients send pings, reports and empty inputs.</summary>
    private bool IsPlay(in Command command) =>
        command.Type switch
        {
            CommandType.Message => command.Kind is Kind.Action or Kind.Chat or Kind.Module or Kind.Camera,
            CommandType.Inputs => command
                .Payload[^((IMotion)Definition.Motion!).InputSizeBytes..]
                .ContainsAnyExcept((byte)0),
            _ => false,
        };

    /// <summary>A client has acted, or the server has, which has no session.</summary>
    private void OnPlay(Session? session, long nowMs)
    {
        session?.ActiveMs = nowMs;
        _pace?.OnActivity(nowMs);
        _isUnplayed = false;
    }

    /// <summary>Why the room does not let a peer in, apart from its seats; null if it does.</summary>
    private (RefusalCode Code, string Text)? RoomRefusal(Greeting greeting, string address, long nowMs)
    {
        var (peer, hello) = (greeting.Peer, greeting.Hello);
        if (_room.ClosedBecause is { } reason)
            return (RefusalCode.RoomClosed, reason);
        if (_untoldKicks.Remove(peer, out var kick) && hello.Session != 0)
            return (RefusalCode.Removed, kick);
        if (hello.IsSpectator)
            return SpectatorRefusal(peer, address);
        if (_room.Lock != RoomLock.Locked || IsSeated(peer) || _room.Reservations.Contains(peer))
            return null;
        if (_isMatch || _truth.Sessions.Any(other => !other.HasEnded && !_room.IsSpectator(other.Peer)))
            return (RefusalCode.RoomLocked, "This room is locked, and takes no new players.");
        // Nobody is left who could unlock it.
        Rooms.SetLock(_truth, RoomLock.Open, nowMs);
        return null;
    }

    private (RefusalCode Code, string Text)? SpectatorRefusal(PeerId peer, string address)
    {
        if (SpectatorsMax == 0)
            return (RefusalCode.Rejected, "This world takes no spectators.");
        if (IsSeated(peer))
            return (RefusalCode.Rejected, "You have a seat here. Join as a player, or leave before you watch.");
        if (_isBlank || !_room.IsCreated)
            return (RefusalCode.RoomNotFound, "Nobody has created this room yet.");
        var free = SpectatorsMax - _room.Spectators;
        var own = _sessions.All.Count(other =>
            other.IsSpectator && AddressPrefix.SiteOf(address).Contains(other.Address)
        );
        return _room.IsSpectator(peer) ? null
            : free <= 0 ? (RefusalCode.Overloaded, $"the room is full: SpectatorsMax is {SpectatorsMax}")
            : Occupancy.IsWithinShare(own, free, _seats?.IsVisitor(address) == true, _options) ? null
            : (RefusalCode.Overloaded, "too many spectators from this address");
    }

    private bool IsSeated(PeerId peer) => _truth.FindSession(peer) is not null && !_room.IsSpectator(peer);

    /// <summary>Runs <c>OnCreate</c> for the first player. Returns false if that has refused it.</summary>
    private bool TryCreate(Connection connection, Greeting greeting, long nowMs)
    {
        // The first player must not choose the rules of a match, or of the main world.
        var options = _seats is null || _isMatch ? default : greeting.Hello.Options;
        var outcome = _room.Create(options, greeting.Peer, nowMs);
        if (outcome.Code != RefusalCode.None)
        {
            _wasRefused = outcome.Code is RefusalCode.Rejected or RefusalCode.BadArguments;
            Refuse(connection, outcome.Code, outcome.Text, CloseStatus.Policy);
            return false;
        }

        if (Game.HandlesCreate)
            _isBlank = false;
        return true;
    }

    /// <summary>Why a call may not run, although its session is open; null if it may.</summary>
    private (RefusalCode Code, string Text)? CallRefusal(Session session, ReadOnlySpan<byte> payload) =>
        _room.ClosedBecause is { } reason ? (RefusalCode.RoomClosed, reason)
        : session.IsSpectator
        && ActionRequestView.TryRead(payload, out var call) == VerifyError.None
        && Definition.FindReducer(call.Reducer) is { IsInternal: false, IsForSpectators: false } reducer
            ? (RefusalCode.Rejected, $"Spectators cannot call {reducer.Name}.")
        : null;

    /// <summary>Runs <c>OnDrop</c> or <c>OnReturn</c>, unless the game knows that already.</summary>
    private void ReportPresence(PeerId player, bool isDropped, long nowMs)
    {
        if (!_handlesDrops || Presence.Drops(_truth.Db).Contains(player) == isDropped || _room.IsSpectator(player))
            return;
        // First, so that the game's transaction is undone with it if the journal fails.
        Presence.MarkDropped(_truth, player, isDropped, nowMs);
        var call = new ReducerCall(isDropped ? Presence.DropName : Presence.ReturnName, default);
        var outcome = _truth.Run(call, player, nowMs);
        if (outcome.Code == RefusalCode.Rejected)
            OnRejected(isDropped ? "OnDrop" : "OnReturn", outcome.Text);
        // It has to change shared rows, and the next sweep tries again.
        if (outcome.Code == RefusalCode.StorageUnavailable)
            Presence.MarkDropped(_truth, player, !isDropped, nowMs);
    }

    /// <summary>The same for all: after a restart, a handoff that a client did not follow, or a failed write.</summary>
    private void ReportPresence(long nowMs)
    {
        if (!_handlesDrops)
            return;
        foreach (var state in _truth.Sessions)
        {
            var session = _sessions.Find(state.Id);
            var isOnTheWay = session is null ? _truth.WorldTimeMs - state.CameMs < HandoffMs : session.IsMoving;
            if (!state.HasEnded && !isOnTheWay)
                ReportPresence(state.Peer, isDropped: session?.Connection is null, nowMs);
        }
    }

    /// <summary>Ends a peer's session, also one from before a restart. Returns false if it has none.</summary>
    private bool EndPeer(PeerId peer, RefusalCode code, string text, long nowMs)
    {
        if (_sessions.Find(peer) is { } session)
            EndNow(session, code, text, CloseStatus.Policy, nowMs);
        else if (_truth.FindSession(peer) is { } state)
            _truth.End(state.Id, nowMs);
        else
            return false;
        return true;
    }

    private void RemoveKicked(long nowMs)
    {
        while (Moderation?.TakeKicked() is var (player, reason))
        {
            _sessions.FindBody(player)?.Npc?.IsKicked = true;
            var session = _sessions.Find(player);
            var isConnected = session?.Connection is not null;
            if (!EndPeer(player, RefusalCode.Removed, reason, nowMs))
                continue;
            if (!isConnected)
                _untoldKicks[player] = reason;
            if (_untoldKicks.Count > _options.SessionsMax)
                _untoldKicks.RemoveAt(0);
            if (session is not { IsSpectator: false })
                continue;
            // The other players close their links to it.
            var news = new Refusal
            {
                Code = RefusalCode.Removed,
                Text = $"{session.Name} was removed",
                Target = player,
            }.ToArray();
            foreach (var other in _sessions.All)
                other.Send(Kind.Refusal, news);
        }
    }

    /// <summary>Ends all sessions once the closing transaction is durable. Call it after rows have been sent.</summary>
    private void CloseIfEnded(long nowMs)
    {
        if (_room.ClosedBecause is not { } reason)
        {
            _closedBy = 0;
            return;
        }

        _closedBy = _closedBy == 0 ? _truth.Transaction : Math.Min(_closedBy, _truth.Transaction);
        if (_closedBy > _truth.DurableTransaction)
            return;
        foreach (var peer in _truth.Sessions.Where(state => !state.HasEnded).Select(state => state.Peer).ToArray())
            EndPeer(peer, RefusalCode.RoomClosed, reason, nowMs);
        _closedBy = 0;
        if (_seats is null)
            Rooms.Reopen(_truth, nowMs);
        else
            _isClosed = true;
    }
}
