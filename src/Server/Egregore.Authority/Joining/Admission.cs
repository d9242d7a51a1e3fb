using Egregore.Authority.Faults;
using Egregore.Authority.Identity;
using Egregore.Authority.Leaving;
using Egregore.Authority.Routing;
using Egregore.Authority.Sessions;
using Egregore.Authority.Telemetry;
using Egregore.Wire;
using Egregore.World;

namespace Egregore.Authority.Joining;

/// <summary>The steps of a join that are not repeated when its hello is tried again.</summary>
internal enum HelloStage
{
    New,

    /// <summary>It has counted towards the player's rate of joins.</summary>
    Counted,

    /// <summary>The player's name is stored too.</summary>
    Named,
}

/// <summary>
/// Answers each hello with a welcome, a refusal, or a handoff to another zone. A peer has one session, which its latest
/// connection takes over.
/// </summary>
/// <remarks>Create it right after recovery, before the world's time advances.</remarks>
internal sealed class Admission(
    WorldAuthority world,
    AuthorityOptions options,
    AuthorityServices services,
    bool isMatch
)
{
    private const int NamesPerPruning = 16;

    private readonly Transactor _transactor = world.Transactor;
    private readonly SessionTable _sessions = world.Sessions;
    private readonly RoomState _room = world.Room;

    // The earliest time whose movement this world can have lost before it started.
    private readonly long _downSinceMs = world.Transactor.WorldTimeMs - (WorldAuthority.StorePositionsSeconds * 1_000);

    // Deferred hellos of players who are between two zones, join too often, or wait for shared rows. Each connection
    // has one, until it times out.
    private readonly Queue<(Connection Connection, VerifiedHello VerifiedHello, HelloStage Stage)> _waiting = [];

    private uint _storedNames;

    /// <summary>Handles a device's hello. A player who is kept out gets no further, since any step may fault.</summary>
    public void OnHello(Connection connection, VerifiedHello greeting)
    {
        if (FindFaultRefusal(greeting.Peer, connection.Address, world.NowMs) is { } keptOut)
            connection.Refuse(RefusalCode.Removed, keptOut);
        else
            Open(connection, greeting);
    }

    public void RetryWaiting()
    {
        for (var left = _waiting.Count; left > 0 && _waiting.TryDequeue(out var hello); left--)
        {
            try
            {
                Open(hello.Connection, hello.VerifiedHello, hello.Stage);
            }
            catch (Exception e) when (MessageFaultException.ShouldWrap(e))
            {
                throw new MessageFaultException(FaultedMessage.Of(hello.Connection, hello.VerifiedHello), e);
            }
        }
    }

    /// <param name="connection">The new connection.</param>
    /// <param name="greeting">Its hello.</param>
    /// <param name="stage">How far an earlier attempt has come.</param>
    public void Open(Connection connection, VerifiedHello greeting, HelloStage stage = HelloStage.New)
    {
        if (connection.IsClosing)
            return;
        var now = world.NowMs;
        var (hello, login) = (greeting.Hello, greeting.Login);
        var owner = (connection as SeatConnection)?.Owner;
        if (owner is null && world.Accounts.RefusalOf(login, hello.Player ?? login.Device, now) is { } refusal)
        {
            connection.Refuse(refusal.Code, refusal.Text);
            return;
        }

        if (world.Zone is not null && !BelongsInZone(connection, greeting))
            return;
        var allowance = _sessions.FindAllowance(owner?.Peer ?? greeting.Peer);
        if (stage == HelloStage.New && allowance?.Joins.TryTake(1, now) != false)
            stage = HelloStage.Counted;
        // The player gets its account's rows with the first update.
        if (stage == HelloStage.New || world.Shared?.Mirror.TryPreload(greeting.Peer) == false)
        {
            _waiting.Enqueue((connection, greeting, stage));
            return;
        }

        // Overdue work runs before a player joins: sessions that were not resumed end, scheduled reducers run.
        world.RunTicks(now);
        _transactor.Tick(now);
        var old = _sessions.Find(greeting.Peer) is { IsSpectator: false } player ? player : null;
        if (RefusalOf(greeting, connection.Address, hasSession: old is not null, now) is var (code, text))
        {
            connection.Refuse(
                code,
                text,
                code == RefusalCode.Overloaded ? CloseStatus.TryAgainLater : CloseStatus.Policy
            );
            return;
        }

        // The overdue work may have removed a seat's owner.
        if (owner is { IsOpen: false })
            return;
        world.Accounts.Store(login, now);
        // The first player must not choose the rules of a match, or of the main world.
        var creation = _room.Create(world.Seats is null || isMatch ? default : hello.Options, greeting.Peer, now);
        if (creation.IsWaiting)
        {
            _waiting.Enqueue((connection, greeting, stage));
            return;
        }

        world.Status.OnCreate(creation.Code);
        if (creation.Code != RefusalCode.None)
            connection.Refuse(creation.Code, creation.Text);
        else
            Join(connection, greeting, old, stage, now);
    }

    /// <summary>Refills the non-durable tables, in the order of the joins, before any other reducer runs.</summary>
    public void RebuildRows(long nowMs)
    {
        if (!world.Definition.HasNonDurableTables)
            return;
        Rooms.Rebuild(_transactor, nowMs);
        var names = _transactor.Db.Table<KeptName, string>();
        var peers = _transactor.Sessions.All.Select(state => state.Peer).Union(BotSeats.Of(_transactor.Db));
        foreach (var peer in peers.OrderBy(peer => names.Find(peer.ToString())?.Came).ToArray())
        {
            if (Presence.Spectators(_transactor.Db).Find(peer) is { } spectator)
            {
                _transactor.Rebuild("OnSpectatorJoin", Presence.Spectate(peer, spectator.Name), peer, nowMs);
            }
            else if (PrepareMotion(peer, old: null) is not null)
            {
                _transactor.Rebuild("OnJoin", new ReducerCall(WorldBuilder.ConnectName, default), peer, nowMs);
                _transactor.Simulation.Avatars.Remove(peer);
            }
        }
    }

    /// <summary>The message for a player who is banned, or one of whose seats is; otherwise null.</summary>
    public string? FindBan(PeerId player, long nowMs)
    {
        for (var number = 0; number < world.Game.LocalPlayersMax; number++)
        {
            var seat = player.LocalSeat(number);
            if ((services.Sanctions.FindBan(seat, nowMs) ?? Sanctions.FindBan(_transactor, seat)) is { } ban)
                return ban;
        }

        return null;
    }

    /// <summary>The message for a player who is kept out because of this world's faults; otherwise null.</summary>
    public string? FindFaultRefusal(PeerId player, string address, long nowMs) =>
        world.Faults.FindRefusal(player, address, hasSession: _transactor.Sessions.Find(player) is not null, nowMs);

    public void RenewTurnLogins(long nowMs)
    {
        foreach (var session in _sessions.All)
        {
            if (nowMs < session.TurnRenewedMs)
                continue;
            ScheduleTurnRenewal(session);
            session.Send(Kind.IceServers, IceServersOf(session.Peer).ToArray());
        }
    }

    /// <summary>The ICE servers for a player's links, with a new TURN login.</summary>
    public IceServers IceServersOf(PeerId player)
    {
        var turn = CreateTurnLogin(player);
        return new IceServers
        {
            Urls = [.. options.IceServers],
            StunPort = _sessions.Find(player)?.Connection?.StunPort ?? 0,
            RelayOnly = world.Links.Policy == LinkPolicy.Hidden,
            TurnUsername = turn.Username,
            TurnPassword = turn.Password,
        };
    }

    private void Join(Connection connection, VerifiedHello greeting, Session? old, HelloStage stage, long now)
    {
        var (hello, peer) = (greeting.Hello, greeting.Peer);
        // A spectator's session is resumed only after a restart, and never as a player's.
        if (_room.IsSpectator(peer) && (!hello.IsSpectator || _sessions.Find(peer) is not null))
            world.Departures.End(peer, RefusalCode.Replaced, "this player has joined somewhere else", now);
        if (old?.Connection is { } other)
        {
            world.Departures.Drop(old, now);
            other.Close(RefusalCode.Replaced, "this player has joined somewhere else", CloseStatus.Policy);
        }

        var name = PlayerName.Clean(hello.Name);
        if (world.Chat.Language?.Check(name) is not null)
            name = "Guest";
        // A player who arrives from another zone has its name stored only there.
        var isNew = hello.Session == 0 || (world.Zone is not null && old is null);
        if (isNew && !hello.IsSpectator && stage != HelloStage.Named)
            StoreName(peer, name, now);
        if ((hello.IsSpectator ? 0 : PrepareMotion(peer, old)) is not { } storedMs)
        {
            connection.Refuse(RefusalCode.Internal, "the game failed to spawn the player");
            return;
        }

        ReducerCall? join = hello.IsSpectator ? Presence.Spectate(peer, name) : null;
        var opening = _transactor.Sessions.Open(peer, hello.Session, now, join);
        // A reload keeps the handle, by which shots at the player are rewound.
        if (old is not null && old.Id != opening.Session && old.Id != opening.Replaces)
            world.Motion?.Hide(old);
        if (opening.Code != RefusalCode.None)
        {
            // A bot may be playing the former seat of a refused spectator.
            if (!hello.IsSpectator)
                _transactor.Simulation.Avatars.Remove(peer);
            if (old is not null && _transactor.Sessions.PeerOf(old.Id) is null)
                world.Departures.Remove(old);
            var mayRetry = world.Shared?.IsHealthy == true;
            if (opening.Code == RefusalCode.StorageUnavailable && !mayRetry)
                world.Departures.Attendance.Excuse(peer);
            if (opening.Code == RefusalCode.StorageUnavailable && mayRetry)
                _waiting.Enqueue((connection, greeting, HelloStage.Named));
            else if (opening.Beyond is { } zone && world.Zone!.TryRedirectJoin(peer, zone))
                _waiting.Enqueue((connection, greeting, HelloStage.New));
            else if (opening.Code == RefusalCode.Rejected && world.Seats?.OnRejected(peer) == true)
                connection.Refuse(RefusalCode.RoomLocked, opening.Text);
            else
                connection.Refuse(opening.Code, opening.Text);
            return;
        }

        var session = old;
        if (session?.Id == opening.Replaces)
        {
            // A reloaded page has a new client, but its player keeps its movement and its record with the anti-cheat.
            _sessions.Renumber(session, opening.Session);
            session.Name = name;
        }

        if (session is null || session.Id != opening.Session)
        {
            if (old is not null)
                world.Departures.Remove(old);
            session = new Session(opening.Session, peer, name, now)
            {
                Address = connection.Address,
                IsSpectator = hello.IsSpectator,
            };
            _sessions.Add(session);
            ServerMeter.SessionsOpened.Add(1);
        }
        else
        {
            ServerMeter.SessionsResumed.Add(1);
        }

        (session.Owner, session.Seats) = ((connection as SeatConnection)?.Owner, connection.Seats);
        session.Login = session.Owner is null ? greeting.Login : null;
        session.DetachedMs = 0;
        session.ActiveMs = now;
        world.Status.OnJoin(now);
        services.Activity.AddVisit(session, world.RoomName, now);
        session.IsOpen = true;
        session.IsThin = hello.IsThin;
        var hasNewLevel = session == old && session.Prediction != hello.Prediction;
        session.Prediction = hello.Prediction > PredictionLevel.None ? PredictionLevel.None : hello.Prediction;
        var hasNewConsent = session == old && session.LinksWithStrangers != hello.LinksWithStrangers;
        session.LinksWithStrangers = hello.LinksWithStrangers;
        world.Links.OnJoining();
        connection.Allowance = session.Allowance ??= _sessions.FindAllowance(peer) ?? connection.Allowance;
        var state = _transactor.Sessions.Find(session.Id)!;
        state.Throttle = connection.Allowance.Steps;
        var viewer = state.Viewer;
        (viewer.Budget, viewer.Window) = (connection.Allowance.Rows, connection.Window);
        // Such a client may get other tables later, which the datagrams in flight would not fit.
        var isInterim =
            world.Definition.IsRollback && session is { IsSpectator: false, Prediction: not PredictionLevel.Full };
        if (!isInterim && connection.Datagrams is { } datagrams && world.Definition.Tables.Any(table => table.IsFast))
            viewer.Lane = new(datagrams);
        viewer.IsDelayed = session.IsSpectator && world.Game.SpectatorDelaySeconds > 0;
        viewer.Skips =
            viewer.IsDelayed ? IsPartOfMatch
            : session is { IsThin: false, IsSpectator: false } && !isInterim ? static table => table.IsSimulated
            : null;
        connection.Session = session;
        session.Connection = connection;
        world.Seats?.Joined(session, now);
        world.Motion?.Attach(session, opening, storedMs, _downSinceMs, now);
        world.Departures.ReportPresence(peer, isDropped: false, now);
        if (session.Owner is { } owner)
            _transactor.Sessions.AddSeat(owner.Id, session.Id);
        Welcome(session);
        world.Motion?.Join(session, world.Zone?.Ghosts.Release(peer));
        if (
            opening.Replaces != 0
            || ((hello.IsThin || hasNewConsent || hasNewLevel) && world.Links.Policy != LinkPolicy.None)
        )
        {
            world.Motion?.Reintroduce(session);
        }
        if (!session.IsSpectator)
            world.Shared?.Names?.Share(peer);
        if (session is { IsSpectator: false, Owner: null })
            world.Modules.PlayerJoined(peer);

        world.Sender.FlushLater(session);
    }

    private void StoreName(PeerId player, string name, long nowMs)
    {
        StoredNames.Store(_transactor, player, name, nowMs);
        // Hellos that wait have stored their names already, but have no session yet.
        if (_storedNames++ % NamesPerPruning == 0)
            StoredNames.Prune(_transactor, _waiting.Select(hello => hello.VerifiedHello.Peer), nowMs);
    }

    private static bool IsPartOfMatch(TableDefinition table) =>
        table is { IsSimulated: true, Name: not (StoredNames.TableName or Presence.SpectatorsName) };

    /// <summary>Returns when the player's position was stored; null if the game's motion failed to spawn it.</summary>
    private long? PrepareMotion(PeerId player, Session? old)
    {
        try
        {
            return world.Motion?.Prepare(player, old) ?? 0;
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            world.Log.RuleFailed("the motion's Start", e);
            return null;
        }
    }

    /// <summary>Whether a player belongs in this zone. If not, its client is redirected after the handoff.</summary>
    private bool BelongsInZone(Connection connection, VerifiedHello greeting)
    {
        if (!world.Zone!.TryFind(greeting.Peer, out var path))
        {
            _waiting.Enqueue((connection, greeting, HelloStage.New));
            return false;
        }

        if (path is null)
            return true;
        ServerMeter.Refused(RefusalCode.Moved);
        Departures.HandOff(connection, new Handoff { Path = path });
        return false;
    }

    /// <summary>
    /// Why the world does not let a peer in; null if it does. It may end another session to make room.
    /// </summary>
    private (RefusalCode, string)? RefusalOf(VerifiedHello greeting, string address, bool hasSession, long nowMs)
    {
        var (peer, hello) = (greeting.Peer, greeting.Hello);
        if (FindBan(peer, nowMs) is { } ban)
            return (RefusalCode.Removed, ban);
        if (_room.ClosedBecause is { } reason)
            return (RefusalCode.RoomClosed, reason);
        if (world.Departures.TakeKickReason(peer) is { } kick && hello.Session != 0)
            return (RefusalCode.Removed, kick);
        if (hello.IsSpectator)
            return SpectatorRefusal(peer, address, mayCreate: !isMatch && hello.Session == 0);
        var hasSeat = IsSeated(peer) || _room.Reservations.Contains(peer) || world.Bots?.HoldsSeatOf(peer) == true;
        if (_room.Lock == RoomLock.Locked && !hasSeat)
        {
            if (isMatch || _transactor.Sessions.All.Any(other => !other.HasEnded && !_room.IsSpectator(other.Peer)))
                return (RefusalCode.RoomLocked, "This room is locked and does not accept new players.");
            // Nobody is left who could unlock it.
            Rooms.SetLock(_transactor, RoomLock.Open, nowMs);
        }

        return world.Seats is { } seats ? SeatRefusal(seats, peer, address, nowMs)
            : hasSession ? null
            : SlotRefusal(address, nowMs);
    }

    private (RefusalCode, string)? SpectatorRefusal(PeerId peer, string address, bool mayCreate)
    {
        if (world.SpectatorsMax == 0)
            return (RefusalCode.Rejected, "This world does not allow spectators.");
        if (IsSeated(peer))
            return (RefusalCode.Rejected, "You have a seat here. Join as a player, or leave before you watch.");
        if (!mayCreate && (world.Status.IsBlank || !_room.IsCreated))
            return (RefusalCode.RoomNotFound, "Nobody has created this room yet.");
        var free = world.SpectatorsMax - _room.Spectators;
        var own = _sessions.All.Count(other =>
            other.IsSpectator && AddressPrefix.SiteOf(address).Contains(other.Address)
        );
        return _room.IsSpectator(peer) ? null
            : free <= 0 ? (RefusalCode.Overloaded, $"the room is full: SpectatorsMax is {world.SpectatorsMax}")
            : Occupancy.IsWithinShare(own, free, world.Seats?.IsVisitor(address) == true, options) ? null
            : (RefusalCode.Overloaded, "too many spectators from this address");
    }

    private bool IsSeated(PeerId peer) => _transactor.Sessions.Find(peer) is not null && !_room.IsSpectator(peer);

    private (RefusalCode, string)? SeatRefusal(RoomSeats seats, PeerId player, string address, long nowMs)
    {
        foreach (var session in _sessions.All)
        {
            if (session.DetachedMs != 0 && _transactor.Sessions.PeerOf(session.Id) is null)
                world.Departures.Remove(session);
        }

        seats.Update(nowMs);
        var refusal = seats.Refusal(player, address, out var displaced);
        const string idleReason = "You were idle, and another player needed the seat.";
        if (refusal is null && displaced is { } idle)
            world.Departures.End(idle, RefusalCode.Removed, idleReason, nowMs);
        return refusal;
    }

    /// <summary>
    /// An address without a free slot gives up its session that disconnected longest ago: the new client is present,
    /// and the old one may be gone for good. A rollback world has so few slots that, when it is full, any address does.
    /// </summary>
    private (RefusalCode, string)? SlotRefusal(string address, long nowMs)
    {
        var slot = _sessions.CheckSlot(address);
        if (slot == SlotResult.Taken)
            return null;
        var isScarce = slot == SlotResult.Full && world.Definition.IsRollback;
        var lost = _sessions
            .All.Where(session => session.DetachedMs != 0 && (isScarce || session.Address == address))
            .MinBy(session => session.DetachedMs);
        if (lost is null)
        {
            return slot == SlotResult.Full
                ? (RefusalCode.Overloaded, $"the world is full: {options.SessionsMax} sessions")
                : (RefusalCode.Overloaded, "too many sessions from this address");
        }

        _transactor.Sessions.End(lost.Id, nowMs);
        world.Departures.Remove(lost);
        return null;
    }

    private void Welcome(Session session)
    {
        var turn =
            session.IsSpectator || session.Owner is not null ? new TurnLogin("", "") : CreateTurnLogin(session.Peer);
        ScheduleTurnRenewal(session);
        var callsPerSecond = Math.Min(options.CallsPerSecond, options.MessagesPerSecond / 4);
        var welcome = new Welcome
        {
            Session = session.Id,
            Peer = session.Peer,
            World = options.World,
            Game = MessageRouter.GameId(world.Definition),
            Seed = options.Seed,
            TickRateHz = (byte)world.SendRateHz,
            Time = (ulong)world.NowMs,
            Transaction = session.Owner is null ? _transactor.DurableTransaction : _transactor.Transaction,
            CallsPerSecond = (ushort)Math.Clamp(callsPerSecond, 1, WorldLimits.AnswersMax),
            MessagesPerSecond = (uint)options.MessagesPerSecond,
            BytesPerSecond = (uint)options.BytesPerSecond,
            ArgumentBytesMax = WorldLimits.ArgumentBytesMax,
            IceServers = [.. options.IceServers],
            Links = session.IsSpectator ? LinkPolicy.None : world.Links.Policy,
            HasStrangers = world.Links.HasStrangers,
            FiltersChat = world.Chat.IsFiltered,
            StunPort = session.Connection?.StunPort ?? 0,
            TakesDatagrams = session.Connection?.Datagrams is not null && world.Motion is { Ticks.HasTicks: true },
            State = session.LastState,
            Rows = world.Motion?.Ticks.EncodeRows(session),
            StateTick = world.Motion?.TickOf(session) ?? 0,
            WorldId = world.Motion?.Id ?? 0,
            ServerKey = services.Accounts is null ? default : services.Trust.PublicKey,
            TurnUsername = turn.Username,
            TurnPassword = turn.Password,
        };
        session.Send(Kind.Welcome, welcome.ToArray());
    }

    private TurnLogin CreateTurnLogin(PeerId player) => TurnLogin.Of(player, options, world.NowMs);

    private void ScheduleTurnRenewal(Session session)
    {
        if (options.TurnSecret.Length > 0 && !session.IsSpectator)
            session.TurnRenewedMs = world.NowMs + (TurnLogin.LifetimeSeconds * 1000L / 2);
    }
}
