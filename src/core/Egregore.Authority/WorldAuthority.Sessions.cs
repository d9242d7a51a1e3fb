using Egregore.Authority.Identity;
using Egregore.Authority.Routing;
using Egregore.Authority.Sessions;
using Egregore.Authority.Telemetry;
using Egregore.Wire;
using Egregore.World;

namespace Egregore.Authority;

// Sessions come, lose their connection, come back, and end.
internal sealed partial class WorldAuthority
{
    private void Open(Connection connection, Greeting greeting)
    {
        if (connection.IsClosing)
            return;
        var now = NowMs;
        var hello = greeting.Hello;
        if (RefusalOf(greeting.Login, hello.Player ?? greeting.Login.Device, now) is { } refusal)
        {
            Refuse(connection, refusal.Code, refusal.Text, CloseStatus.Policy);
            return;
        }

        if (Zone is not null && !IsHere(connection, greeting))
            return;
        // What is overdue happens before a player joins: sessions that were not resumed end, scheduled reducers run.
        RunTicks(now);
        _truth.Tick(now);
        if (Sanctions.FindBan(_truth, greeting.Peer) is { } ban)
        {
            Refuse(connection, RefusalCode.Removed, ban, CloseStatus.Policy);
            return;
        }

        if (RoomRefusal(greeting, connection.Address, now) is var (code, text))
        {
            var status = code == RefusalCode.Overloaded ? CloseStatus.TryAgainLater : CloseStatus.Policy;
            Refuse(connection, code, text, status);
            return;
        }

        var old = _sessions.Find(greeting.Peer) is { IsSpectator: false } player ? player : null;
        var hasRoom =
            hello.IsSpectator
            || (
                _seats is null ? old is not null || HasPlace(connection, now) : HasSeat(connection, greeting.Peer, now)
            );
        if (!hasRoom)
            return;
        StoreAccount(greeting.Login, now);
        if (!TryCreate(connection, greeting, now))
            return;

        // A spectator's session continues only over a restart, and never as a player's.
        if (_room.IsSpectator(greeting.Peer) && (!hello.IsSpectator || _sessions.Find(greeting.Peer) is not null))
            EndPeer(greeting.Peer, RefusalCode.Replaced, "the peer connected again", now);

        // A peer has one session: the latest connection of any of its devices takes it over.
        if (old?.Connection is { } other)
        {
            Drop(old, now);
            other.Close(RefusalCode.Replaced, "the peer connected again", CloseStatus.Policy);
        }

        var name = PlayerName.Clean(hello.Name);
        if (Chat.Language?.Check(name) is not null)
            name = "Guest";
        // A player who arrives from another zone has its name stored only there.
        if (!hello.IsSpectator && (hello.Session == 0 || (Zone is not null && old is null)))
            StoredNames.Keep(_truth, greeting.Peer, name, now);
        if ((hello.IsSpectator ? 0 : PrepareMotion(greeting.Peer, old)) is not { } storedMs)
        {
            Refuse(connection, RefusalCode.Internal, "the game failed to spawn the player", CloseStatus.Policy);
            return;
        }

        ReducerCall? join = hello.IsSpectator ? Presence.Spectate(greeting.Peer, name) : null;
        var opening = _truth.Open(greeting.Peer, hello.Session, hello.LastTransaction, join, now);
        if (opening.Code != RefusalCode.None)
        {
            if (old is not null)
                _crowd?.Hide(old);
            _truth.States.Remove(greeting.Peer);
            if (old is not null && _truth.PeerOf(old.Id) is null)
                End(old);
            if (opening.Beyond is { } zone && Zone!.TrySendOn(greeting.Peer, zone))
                _onTheWay.Enqueue((connection, greeting));
            else
                Refuse(connection, opening.Code, opening.Text, CloseStatus.Policy);
            return;
        }

        var session = old;
        if (session?.Id == opening.Replaces)
        {
            // A reloaded page has a new client, but its player keeps its movement and its record with the anti-cheat.
            _crowd?.Hide(session);
            _sessions.Renumber(session, opening.Session);
            session.Name = name;
        }

        if (session is null || session.Id != opening.Session)
        {
            if (old is not null)
            {
                _crowd?.Hide(old);
                End(old);
            }

            session = new Session(opening.Session, greeting.Peer, name, now)
            {
                Address = connection.Address,
                IsSpectator = hello.IsSpectator,
            };
            _sessions.Add(session);
            _isBlank = false;
            ServerMeter.SessionsOpened.Add(1);
        }
        else
        {
            ServerMeter.SessionsResumed.Add(1);
        }

        session.Login = greeting.Login;
        session.DetachedMs = 0;
        session.ActiveMs = now;
        _pace?.OnActivity(now);
        session.IsOpen = true;
        session.IsThin = hello.IsThin;
        connection.Allowance = session.Allowance ??= _sessions.TakeAllowance(session.Peer) ?? connection.Allowance;
        _truth.SetBudget(session.Id, connection.Allowance.Subscriptions);
        connection.Session = session;
        session.Connection = connection;
        _seats?.Joined(session, now);
        _crowd?.Attach(session, opening, storedMs, _awayFromMs - (KeepSeconds * 1_000), now);
        ReportPresence(session.Peer, isDropped: false, now);
        Welcome(session, opening.Resumed);
        _crowd?.Join(session, Zone?.Ghosts.Release(session.Peer));
        if (hello.SubscribesAll)
            SubscribeToAll(session, now);
        _unflushed.Add(session);
    }

    private void SubscribeToAll(Session session, long nowMs)
    {
        var id = 0u;
        foreach (var table in Definition.Tables.Where(table => !table.IsHidden))
        {
            id++;
            if (!table.HasCells)
                OnSubscribe(this, session, new Subscribe { Id = id, TableName = table.Name }.ToArray(), nowMs);
        }
    }

    /// <summary>Returns when the player's position was stored; null if the game's motion failed to spawn it.</summary>
    private long? PrepareMotion(PeerId player, Session? old)
    {
        try
        {
            return _crowd?.Prepare(player, old) ?? 0;
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            OnRuleFailed("the motion's Start", e, NowMs);
            return null;
        }
    }

    /// <summary>Whether a player is to come in here; else the client is told where, once it has arrived.</summary>
    private bool IsHere(Connection connection, Greeting greeting)
    {
        if (!Zone!.TryFind(greeting.Peer, out var path))
        {
            _onTheWay.Enqueue((connection, greeting));
            return false;
        }

        if (path is null)
            return true;
        ServerMeter.Refused(RefusalCode.Moved);
        HandOff(connection, new Handoff { Path = path });
        return false;
    }

    /// <summary>The session goes on in another zone, where its client is to connect.</summary>
    private void SendOn(Session session, Handoff next)
    {
        var connection = session.Connection;
        Detach(session, NowMs, lingers: false);
        End(session);
        if (connection is not null)
            HandOff(connection, next);
    }

    private static void HandOff(Connection connection, Handoff next)
    {
        connection.Send(Kind.Handoff, 0, next.ToArray());
        connection.Close(RefusalCode.Moved, "the session continues in another zone", CloseStatus.GoingAway);
    }

    /// <summary>Whether a room has a seat for a player. It may end another session to free one.</summary>
    private bool HasSeat(Connection connection, PeerId player, long nowMs)
    {
        foreach (var session in _sessions.All)
        {
            if (session.DetachedMs != 0 && _truth.PeerOf(session.Id) is null)
                End(session);
        }

        _seats!.Update(nowMs);
        if (_seats.Refusal(player, connection.Address, out var displaced) is not { } refusal)
        {
            if (displaced is { } absent)
                EndPeer(absent, RefusalCode.Removed, "You were idle, and another player needed the seat.", nowMs);
            return true;
        }

        var isFinal = refusal.Code == RefusalCode.RoomLocked;
        Refuse(connection, refusal.Code, refusal.Text, isFinal ? CloseStatus.Policy : CloseStatus.TryAgainLater);
        return false;
    }

    /// <summary>
    /// Whether there is a slot for a new session. An address without a free slot gives up its session that disconnected
    /// longest ago: the new client is present, and the old one may be gone for good.
    /// </summary>
    private bool HasPlace(Connection connection, long nowMs)
    {
        var place = _sessions.Look(connection.Address);
        if (place == SlotResult.Taken)
            return true;
        var lost = _sessions
            .All.Where(session => session.DetachedMs != 0 && session.Address == connection.Address)
            .MinBy(session => session.DetachedMs);
        if (lost is not null)
        {
            _truth.End(lost.Id, nowMs);
            End(lost);
            return true;
        }

        Refuse(
            connection,
            RefusalCode.Overloaded,
            place == SlotResult.Full
                ? $"the world is full: {_options.SessionsMax} sessions"
                : "too many sessions from this address",
            CloseStatus.TryAgainLater
        );
        return false;
    }

    private void Welcome(Session session, bool resumed)
    {
        var turn = session.IsSpectator ? new TurnLogin("", "") : LogInToTurn(session);
        session.Send(
            Kind.Welcome,
            new Welcome
            {
                Session = session.Id,
                Peer = session.Peer,
                World = _options.World,
                Game = MessageRouter.GameId(Definition),
                Seed = _options.Seed,
                TickRateHz = (byte)SendRateHz,
                Time = (ulong)NowMs,
                Transaction = _truth.DurableTransaction,
                Resumed = resumed,
                CallsPerSecond = (ushort)
                    Math.Clamp(
                        Math.Min(_options.CallsPerSecond, _options.MessagesPerSecond / 4),
                        1,
                        new TruthOptions().ResultsPerSessionMax
                    ),
                MessagesPerSecond = (uint)_options.MessagesPerSecond,
                BytesPerSecond = (uint)_options.BytesPerSecond,
                ArgumentBytesMax = (uint)new TruthOptions().ArgumentBytesMax,
                IceServers = [.. _options.IceServers],
                Links = session.IsSpectator ? LinkPolicy.None : Links.Policy,
                FiltersChat = Chat.IsFiltered,
                StunPort = session.Connection?.StunPort ?? 0,
                State = session.LastState,
                StateTick = _crowd?.TickOf(session) ?? 0,
                Crowd = _crowd?.Id ?? 0,
                ServerKey = _serverKey,
                TurnUsername = turn.Username,
                TurnPassword = turn.Password,
            }.ToArray()
        );
    }

    private TurnLogin LogInToTurn(Session session)
    {
        if (_options.TurnSecret.Length == 0)
            return new TurnLogin(_options.TurnUsername, _options.TurnPassword);
        var now = NowMs;
        session.TurnRenewedMs = now + (_options.TurnLoginSeconds * 1000L / 2);
        return TurnLogin.Of(session.Peer, _options.TurnSecret, (now / 1000) + _options.TurnLoginSeconds);
    }

    private void RenewTurnLogin(Session session)
    {
        var turn = LogInToTurn(session);
        session.Send(
            Kind.IceServers,
            new IceServers
            {
                Urls = [.. _options.IceServers],
                StunPort = session.Connection?.StunPort ?? 0,
                RelayOnly = Links.Policy == LinkPolicy.Hidden,
                TurnUsername = turn.Username,
                TurnPassword = turn.Password,
            }.ToArray()
        );
    }

    private void Detach(Connection connection)
    {
        // A player whose connection has timed out has been standing there all along.
        if (connection.Session is { } session && session.Connection == connection)
            Drop(session, NowMs, lingers: NowMs - connection.LastReceivedMs <= _options.SilenceSeconds * 1000L);
    }

    /// <summary>The connection is lost. A player's grace period begins, and a spectator's session ends.</summary>
    private void Drop(Session session, long nowMs, bool lingers = true)
    {
        if (session.IsSpectator)
        {
            EndNow(session, RefusalCode.None, "goodbye", CloseStatus.Normal, nowMs);
            return;
        }

        Detach(session, nowMs, lingers);
        if (!session.IsMoving && _truth.PeerOf(session.Id) is not null)
            ReportPresence(session.Peer, isDropped: true, nowMs);
    }

    private void Detach(Session session, long nowMs, bool lingers = true)
    {
        DropBacklog(session);
        session.Connection = null;
        session.DetachedMs = Math.Max(1, nowMs);
        session.Links = [];
        _seats?.Invalidate();
        foreach (var module in session.IsSpectator ? [] : _modules)
            module.PlayerLeft(session.Peer);
        _crowd?.Detach(session, lingers);
        _truth.Disconnected(session.Id, nowMs);
    }

    /// <summary>A client says goodbye: for good, or because its page is unloaded and may come back.</summary>
    private void Leave(Session session, bool mayReturn, long nowMs)
    {
        if (!mayReturn)
            _crowd?.Ticks.DropCalls(session, runsThem: true);
        if (!session.IsOpen)
            return;
        var connection = session.Connection;
        if (mayReturn)
            Drop(session, nowMs);
        else
            EndNow(session, RefusalCode.None, "goodbye", CloseStatus.Normal, nowMs);
        connection?.Close(RefusalCode.None, "goodbye", CloseStatus.Normal);
    }

    private void EndNow(Session session, RefusalCode code, string text, CloseStatus status, long nowMs)
    {
        var connection = session.Connection;
        Detach(session, nowMs, lingers: false);
        _truth.End(session.Id, nowMs);
        End(session);
        _seats?.Update(nowMs);
        connection?.Close(code, text, status);
    }

    private void End(Session session)
    {
        _crowd?.Remove(session);
        session.IsOpen = false;
        _sessions.Remove(session);
    }

    /// <summary>Ends what waited too long: hellos, silent connections, sessions nobody resumed.</summary>
    private void Sweep(long nowMs)
    {
        FollowAccounts(nowMs);
        foreach (var connection in _sessions.Connections)
        {
            if (connection.Session is null && nowMs - connection.OpenedMs > _options.HelloTimeoutMs)
                Refuse(connection, RefusalCode.Unauthenticated, "no hello in time", CloseStatus.Policy);
            else if (nowMs - connection.LastReceivedMs > _options.SilenceSeconds * 1000L)
                connection.Close(RefusalCode.None, "silent too long", CloseStatus.GoingAway);
        }

        foreach (var session in _sessions.All)
        {
            if (session.DetachedMs != 0 && nowMs - session.DetachedMs > _options.ResumeSeconds * 1000L)
                End(session);
            else if (nowMs >= session.TurnRenewedMs)
                RenewTurnLogin(session);
        }

        ReportPresence(nowMs);
    }

    private static void Refuse(Connection connection, RefusalCode code, string text, CloseStatus status)
    {
        ServerMeter.Refused(code);
        connection.Close(code, text, status);
    }
}
