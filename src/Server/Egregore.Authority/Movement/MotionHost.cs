using System.Buffers;
using System.Collections.Immutable;
using System.Runtime.InteropServices;
using Egregore.Authority.Loop;
using Egregore.Authority.Replication;
using Egregore.Authority.Rollback;
using Egregore.Authority.Routing;
using Egregore.Authority.Sessions;
using Egregore.Authority.Zones;
using Egregore.Wire;
using Egregore.World;
using Egregore.World.Replication;

namespace Egregore.Authority.Movement;

/// <summary>
/// Movement in one world. It connects the <see cref="TickRunner"/> with interest management: each session is told which
/// players are near, and gets snapshots of them.
/// </summary>
/// <remarks>It sends as if there were no direct links. Belongs to the world's loop.</remarks>
internal sealed partial class MotionHost
{
    // The interval between updates of a relevant set.
    private const int RelevanceIntervalMs = 1_000;

    // The minimum interval between early updates of a relevant set, which follow a join or a leave.
    private const int StaleRelevanceIntervalMs = 200;

    // This many neighbours learn of a newcomer in the tick of its join. It links to fewer.
    private const int IntroducedMax = 32;

    // A player who moves as its viewers predict is still sent this often.
    private const int RefreshMs = 400;

    // A viewer with more relevant bodies gets the distant ones in turns. Examining 128 in every tick takes 6 µs.
    private const int CrowdBodies = 64;
    private const int CrowdTurnMs = 200;

    // A change has reached every viewer after this long.
    private const int BusyMs = 1_100;

    private const int VisibilityMs = 100;

    // The maximum duration of movement that is preserved during a handoff between zones.
    private const int HandoffMsMax = 3_000;

    // After a restart, returning players keep at most this much of their movement.
    private const int OutageMsMax = 60_000;

    // An outage lasts until clients have had this long to notice its end.
    private const int ReconnectMs = 5_000;

    // A snapshot's header, its envelope (8) and its WebSocket frame (4).
    private const int SnapshotOverheadBytes = SnapshotHeader.SizeBytes + 12;

    private readonly long _startedMs;
    private readonly WorldAuthority _world;
    private readonly IMotion _motion;
    private readonly VisibilityRule? _visibility;
    private readonly StepThrottle _visibilityThrottle = new();
    private readonly Simulation _simulation;
    private readonly IStateCompression _states;
    private readonly AuthorityOptions _options;
    private readonly InterestManager _interest;
    private readonly Session?[] _byHandle;
    private readonly byte[] _state;
    private readonly byte[] _packed;
    private readonly byte[] _frame = new byte[4096];
    private readonly bool _hasNearbyTables;
    private long _busyUntilMs;
    private long _snapshotTick;

    // A teleport's destination must not be sent before the visibility rule has seen it.
    private bool _mustCheckVisibility;

    public MotionHost(WorldAuthority world, Game game, IMotion rules, AuthorityOptions options, uint id)
    {
        (_world, _motion, _options, Id) = (world, rules, options, id);
        _startedMs = world.NowMs;
        _simulation = world.Transactor.Simulation;
        _states = UncompressedStates.Of(rules);
        _visibility = game.ActiveVisibility;
        _hasNearbyTables = world.Definition.Tables.Any(table => table.FollowsPlayers);
        var rate = world.SendRateHz;
        _botsMax = game.ActiveModules.Sum(module => module.BotsMax);
        var isRollback = world.Definition.IsRollback;
        var botSeats = world.Definition.Bot is null ? 0 : BotSeats.CountMax;
        if (isRollback)
            _botsMax = Math.Min(_botsMax, RollbackMatch.BotsMax - botSeats);
        _interest = new InterestManager(
            options.Interest with
            {
                Radius = game.SightRange,
                RelevantMax = isRollback ? byte.MaxValue : options.Interest.RelevantMax,
            },
            capacity: Math.Min(ushort.MaxValue, options.SessionsMax + world.SpectatorsMax + _botsMax + botSeats),
            rate,
            _states.PackedBytes + 1
        )
        {
            IsVisible = _visibility is null && world.SpectatorsMax == 0 ? null : IsVisible,
            IsRangeUnlimited = isRollback,
            // A shot counts only if its target was drawn from a recent state.
            NearRateHz = rules.RewindMs > 0 || isRollback ? rate : InterestManager.NearRateHzDefault,
        };
        _byHandle = new Session?[options.SessionsMax + world.SpectatorsMax + _botsMax + botSeats + 1];
        _state = new byte[rules.StateSizeBytes];
        _packed = new byte[_states.PackedBytes + 1];
        Ticks = new TickRunner(world, rules, OnChanged);
    }

    /// <summary>Distinguishes this host's handles from those of other zones and of earlier runs.</summary>
    public uint Id { get; }

    public TickRunner Ticks { get; }

    /// <summary>Whether the next tick has something to compute or to send.</summary>
    public bool IsBusy => _world.NowMs < _busyUntilMs || HidesPlayers || Ticks.IsBusy;

    /// <summary>
    /// Whether the game hides players from each other, so that public reports must not show positions.
    /// </summary>
    public bool HidesPlayers => _visibility is not null;

    public long FramesSent { get; private set; }

    public int Bodies => _interest.Count;

    private bool HasMesh => _world.Links.Policy != LinkPolicy.None;

    /// <summary>Makes a connected session visible.</summary>
    /// <param name="session">The player's.</param>
    /// <param name="before">
    /// The ghost that represented the player until it crossed a border. Its handle is reused.
    /// </param>
    public void Join(Session session, Session? before = null)
    {
        // A player who has lingered keeps its handle.
        var handle = session.Handle != 0 ? session.Handle : before?.Handle ?? 0;
        if (before is not null)
        {
            (before.Handle, session.History) = (0, before.History);
            Ticks.Remove(before);
        }

        if (handle == 0 && !_interest.TryJoin(out handle))
            return;
        _interest.ClearView(handle);
        _interest.SetThin(handle, session.IsThin);
        session.Handle = handle;
        session.RelevanceUpdatedMs = 0;
        session.ChargedBytes = session.Connection?.BytesQueued ?? 0;
        Invariant.Check(_byHandle[handle] is not { } holder || holder == session || holder == before);
        _byHandle[handle] = session;
        if (session.LastState.Length > 0)
            UpdateBody(session, AvatarChanges.Edited);
        if (session.IsThin)
            SendOwnState(session);
    }

    /// <inheritdoc cref="Zones.ZoneGhosts.Show"/>
    public void Show(Session ghost, ReadOnlySpan<byte> state, byte? teleports)
    {
        SetState(ghost, state);
        ghost.Avatar!.Teleports = teleports ?? ghost.Avatar.Teleports;
        Ticks.Add(ghost, inputs: null);
        ghost.Reputation = AvatarMarks.ServerOnly;
        if (ghost.Handle == 0)
            Join(ghost);
        else
            UpdateBody(ghost, AvatarChanges.Edited);
        // A ghost that got no handle is not in the world.
        ghost.Avatar.IsPresent = ghost.Handle != 0;
    }

    /// <summary>Handles the loss of a session's connection.</summary>
    /// <param name="session">The session.</param>
    /// <param name="lingers">Whether its player stays in the world for a while.</param>
    public void Detach(Session session, bool lingers)
    {
        Store(session);
        if ((!lingers || _options.LingerSeconds == 0) && session.Avatar?.RunsBot != true)
            Leave(session);
    }

    /// <summary>Takes the player out of the world. Its avatar is kept for a resume.</summary>
    public void Leave(Session session)
    {
        if (session.Handle == 0)
            return;
        Hide(session);
        session.Avatar?.IsPresent = false;
    }

    /// <summary>
    /// Removes a session that has ended. Its avatar stays only if another session or a ghost has taken it over.
    /// </summary>
    public void Remove(Session session)
    {
        if (session is { Bot: null, Avatar.RunsBot: true })
            Store(session);
        Leave(session);
        Ticks.Remove(session);
        if (session.Avatar is { IsPresent: false } avatar && _simulation.Avatars.Get(session.Peer) == avatar)
            _simulation.Avatars.Remove(session.Peer);
    }

    /// <summary>Hides the session from all viewers. Reducers can still access its player's state.</summary>
    public void Hide(Session session)
    {
        if (session.Handle == 0)
            return;
        Invariant.Check(_byHandle[session.Handle] == session);
        InvalidateViewersOf(session);
        _byHandle[session.Handle] = null;
        _interest.Leave(session.Handle);
        session.Handle = 0;
    }

    public bool TryPosition(Session session, out int x, out int y, out int z)
    {
        x = y = z = 0;
        return session.Handle != 0 && TryPosition(session.Handle, out x, out y, out z);
    }

    /// <summary>Interest management uses x and z only, so a flat game's y and z are swapped.</summary>
    private bool TryPosition(ushort handle, out int x, out int y, out int z) =>
        _motion.IsFlat
            ? _interest.TryPosition(handle, out x, out z, out y)
            : _interest.TryPosition(handle, out x, out y, out z);

    /// <summary>The stored state of a player who has arrived from another zone; empty if the motion fails.</summary>
    public ReadOnlySpan<byte> Restore(PeerId player)
    {
        try
        {
            using var scope = _world.Transactor.Db.Meter.Begin();
            _motion.Restore(player, _world.Transactor.Db, _state);
            return _state;
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            _world.Log.RuleFailed("the motion's Start", e);
            return [];
        }
    }

    /// <summary>
    /// Gives reducers the state of a player who is about to join, so that <c>OnJoin</c> can read and change it.
    /// </summary>
    /// <param name="player">The player.</param>
    /// <param name="old">Its earlier session, if that is still here.</param>
    /// <returns>The time of the stored state; 0 if there is none.</returns>
    public long Prepare(PeerId player, Session? old)
    {
        _world.Bots?.HandBack(player);
        // A reducer may have moved its ghost since the last tick.
        if (old is null && _simulation.Avatars.Get(player) is { Changes: not AvatarChanges.None })
            Ticks.CollectChanges(hasStepped: false);
        using var scope = _world.Transactor.Db.Meter.Begin();
        var storedMs = old?.Avatar is null ? _motion.Restore(player, _world.Transactor.Db, _state) : 0;
        _world.Transactor.Simulation.Avatars.Set(player, old?.Avatar?.State ?? _state);
        return storedMs;
    }

    /// <summary>Attaches a session's new connection. Call <see cref="Prepare"/> first.</summary>
    /// <param name="session">The session.</param>
    /// <param name="opening">How it was opened.</param>
    /// <param name="storedMs">The result of <see cref="Prepare"/>.</param>
    /// <param name="downSinceMs">The earliest time whose movement this world can have lost before it started.</param>
    /// <param name="nowMs">The server's clock.</param>
    public void Attach(Session session, in SessionOpening opening, long storedMs, long downSinceMs, long nowMs)
    {
        if (session.IsSpectator)
        {
            // Its camera starts where a player would.
            session.LastState = new byte[_motion.StateSizeBytes];
            _motion.Start(session.Peer, session.LastState);
            session.Camera = _motion.Position(session.LastState);
            return;
        }

        // A session that continues without an avatar comes from another zone, or from before a restart.
        // After a restart, controlled rows are not as old as the stored state, so their steps cannot be repeated.
        var outageMsMax = _simulation.Rows is null ? OutageMsMax : 0;
        long? catchUpFromMs =
            session.Avatar is not null ? null
            : opening.CameMs is not null ? Math.Max(storedMs, nowMs - HandoffMsMax)
            : opening.SameSession ? Math.Max(Math.Max(storedMs, downSinceMs), nowMs - outageMsMax)
            : null;
        SetState(session, _simulation.Avatars.Find(session.Peer));
        // OnJoin may have moved the player.
        session.MovedSinceStored |= session.Avatar!.Changes != AvatarChanges.None;
        session.NeedsStoring |= session.Avatar.Changes.HasFlag(AvatarChanges.Teleported);
        Ticks.Start(session, catchUpFromMs, opening.CameMs is null ? _startedMs + ReconnectMs : null, nowMs);
        if (session.Inputs!.Viewer is null)
            _world.Transactor.Sessions.Find(session.Id)!.Viewer.SimulatedTicks = default;
    }

    /// <summary>The tick after which a session's <see cref="Session.LastState"/> holds.</summary>
    public long TickOf(Session session) =>
        session.Inputs is { CatchUp: not null } inputs ? inputs.NewestTick : _simulation.Tick;

    /// <summary>Stores a player's state, if it has changed since it was stored.</summary>
    public void Store(Session session)
    {
        if (session.Inputs is null || (!session.MovedSinceStored && session.Avatar!.Changes == AvatarChanges.None))
            return;
        StoreNow(session);
    }

    public void StoreNow(Session session)
    {
        session.MovedSinceStored = session.NeedsStoring = false;
        _motion.Keep(
            _world.Transactor,
            session.Peer,
            session.LastState,
            new MotionClock(_motion.TickRateHz).TimeOf(TickOf(session))
        );
    }

    /// <summary>Tells a player's viewers what the immune system has found.</summary>
    public void SetReputation(Session session, AvatarMarks reputation)
    {
        if (session.Reputation == reputation)
            return;
        session.Reputation = reputation;
        OnChanged(session, AvatarChanges.None);
    }

    /// <summary>Moves a spectator's point of view, from a validated message.</summary>
    public void MoveCamera(Session spectator, ReadOnlySpan<byte> payload)
    {
        CameraView.TryRead(payload, out var camera);
        spectator.Camera = Position.FromRaw(Bounded(camera.X), Bounded(camera.Y), Bounded(camera.Z));
        UpdateBody(spectator, AvatarChanges.Edited);

        // Interest management adds distances to it.
        static int Bounded(int raw) => Math.Clamp(raw, int.MinValue / 2, int.MaxValue / 2);
    }

    /// <summary>
    /// Stores teleports, and removes the players who have lingered long enough. Call it once per tick.
    /// </summary>
    public void Update(long nowMs)
    {
        foreach (var session in _world.Sessions.All)
        {
            var hasLingered =
                session is { Connection: null, Handle: not 0, Avatar.RunsBot: false }
                && nowMs - session.DetachedMs >= _options.LingerSeconds * 1_000;
            if (hasLingered || session.NeedsStoring)
                Store(session);
            if (hasLingered)
                Leave(session);
        }
    }

    /// <summary>Whether a viewer has been told of a player.</summary>
    public bool Sees(Session viewer, Session other) =>
        viewer.Handle != 0 && _interest.IsRelevantTo(viewer.Handle, other.Handle);

    /// <summary>Tells each session which players it sees. Call it before the rows that follow them are sent.</summary>
    public void UpdateRelevance(long nowMs)
    {
        // A reducer may have moved a player's rows since the last tick.
        if (HidesPlayers)
            Ticks.CollectChanges(hasStepped: false);
        foreach (var session in _world.Sessions.All)
        {
            if (session is not { Connection: not null, Handle: not 0 })
                continue;
            if (session.Prediction == PredictionLevel.None)
                Pace(session, nowMs);
            var isNew = session.RelevanceUpdatedMs == 0;
            if (UpdateRelevance(session, nowMs))
                SendNeighbours(session);
            session.IsJoining = isNew && session.RelevanceUpdatedMs != 0;
            if (session.IsJoining)
                InvalidateViewersOf(session);
            if (session.IsJoining && HasMesh)
                IntroduceToNeighbours(session);
        }

        _mustCheckVisibility = false;
    }

    /// <summary>Sends each session the motion of the players that it sees. Outboxes are not flushed here.</summary>
    public void Broadcast(long nowMs)
    {
        _interest.AreStepsUncertain = _simulation.Db.IsReadBySteps || (HidesPlayers && _motion.FollowsOrders);
        _interest.BeginSnapshots(Math.Max(1, _simulation.Tick - _snapshotTick) / (double)_motion.TickRateHz);
        _snapshotTick = _simulation.Tick;
        foreach (var session in _world.Sessions.All)
        {
            if (session is { Connection: { } connection, Handle: not 0, Owner: null })
                Broadcast(session, connection, nowMs);
        }

        _interest.EndSnapshots();
    }

    private void Broadcast(Session session, Connection connection, long nowMs)
    {
        // A client that does not step the others interpolates between their states.
        var isRefresh = nowMs >= session.RefreshAtMs || session.Prediction != PredictionLevel.Full;
        if (session.IsThin && _interest.BodyOf(session.Handle) is var own && !session.IsSpectator)
        {
            if (
                Math.Max(own.UnpredictableAt, own.TurnedAt) == _interest.Number
                || (isRefresh && session.HasUnsentState)
            )
            {
                SendOwnState(session);
            }
        }

        // The lists of neighbours say everything if no player moves, or if the client computes all moves.
        if (!Ticks.HasTicks || (Ticks.Rollback is not null && RollbackMatch.Simulates(session)))
            return;

        var viewer = session.Handle;
        var (queued, charged) = (connection.BytesQueued, session.ChargedBytes);
        session.ChargedBytes = queued;
        // A fight has many rows and events, and needs recent states all the more. A joining page waits for them.
        if (_motion.RewindMs == 0 && !(session.IsJoining && session.IsThin))
            _interest.Charge(viewer, (int)Math.Clamp(queued - charged, 0, int.MaxValue));
        var refreshMs = _world.Step == LoadStep.Normal ? RefreshMs : LoadShedder.FewerUpdatesMs;
        if (isRefresh)
            session.RefreshAtMs = session.NextTurnMs(nowMs, refreshMs);
        var scope = ChooseScope(session, nowMs);

        var acked = connection.Datagrams?.BeginSnapshot(session.RttMs, nowMs);
        var ackTicks = acked is null
            ? 0
            : 1 + ((session.RttMs + ProtocolLimits.SnapshotAckMs) * _world.SendRateHz / 1_000);
        var records = session.IsPaused(nowMs) ? [] : _frame.AsSpan(SnapshotHeader.SizeBytes);
        var written = _interest.Compose(viewer, SnapshotOverheadBytes, records, isRefresh, acked, ackTicks, scope);
        var header = new SnapshotHeader(_interest.Number);
        if (records.IsEmpty || !Ticks.Acknowledge(session, ref header, isDue: written > 0, nowMs))
            return;
        if (written > 0)
            StayBusy();
        FramesSent++;
        MemoryMarshal.Write(_frame, header);
        var payload = _frame.AsSpan(0, SnapshotHeader.SizeBytes + written);
        if (connection.Datagrams?.TrySendSnapshot((uint)_simulation.Tick, header.Number, payload, acked) == true)
            return;
        connection.Send(Kind.Snapshot, (uint)_simulation.Tick, payload);
        // Interest management has charged the snapshot already.
        session.ChargedBytes += Math.Min(connection.BytesQueued - queued, SnapshotOverheadBytes + written);
    }

    /// <summary>In a crowd or an overloaded world, a viewer gets its distant players together, in turns.</summary>
    private SnapshotScope ChooseScope(Session session, long nowMs)
    {
        var isCrowd = _motion.RewindMs == 0 && _interest.RelevantCount(session.Handle) > CrowdBodies;
        var intervalMs = Math.Max(_world.Shedder.DistantMs, isCrowd ? CrowdTurnMs : 0);
        if (intervalMs == 0)
            return SnapshotScope.All;
        if ((nowMs < session.DistantAtMs || session.IsPaused(nowMs)) && !session.IsJoining)
            return SnapshotScope.Near;
        session.DistantAtMs = session.NextTurnMs(nowMs, intervalMs);
        return SnapshotScope.Turn;
    }

    /// <summary>Updates the session's relevant set if it is time to. Returns whether that has changed.</summary>
    private bool UpdateRelevance(Session session, long nowMs)
    {
        if (session.IsSpectator && _world.Game.SpectatorDelaySeconds > 0)
            return false;
        var intervalMs =
            _mustCheckVisibility || _interest.RelevantCount(session.Handle) == 0 ? 0
            : HidesPlayers ? VisibilityMs
            : session.IsRelevanceStale ? StaleRelevanceIntervalMs
            : RelevanceIntervalMs;
        if (nowMs < session.NextTurnMs(session.RelevanceUpdatedMs, intervalMs) || session.Inputs?.CatchUp is not null)
            return false;
        (session.RelevanceUpdatedMs, session.IsRelevanceStale) = (nowMs, false);
        return _interest.UpdateRelevance(session.Handle);
    }

    /// <summary>Schedules an early relevance update for the neighbours of a player who has joined or left.</summary>
    private void InvalidateViewersOf(Session session)
    {
        foreach (var rank in _interest.CloseViewersOf(session.Handle))
            _byHandle[(ushort)rank]!.IsRelevanceStale = true;
        StayBusy();
    }

    /// <summary>
    /// A new player connects to its neighbours immediately, and they accept only players the server has announced.
    /// </summary>
    private void IntroduceToNeighbours(Session newcomer)
    {
        // Its first update has just listed them, nearest first.
        Span<ushort> entered = stackalloc ushort[_interest.Entered.Length];
        _interest.Entered.CopyTo(entered);
        var count = 0;
        foreach (var handle in entered)
        {
            if (_byHandle[handle] is not { Connection: not null, RelevanceUpdatedMs: not 0 } other)
                continue;
            if (++count > IntroducedMax)
                break;
            if (!Sees(other, newcomer) && _interest.UpdateRelevance(handle))
                SendNeighbours(other);
        }
    }

    private void SendNeighbours(Session session)
    {
        var peers = ImmutableArray.CreateBuilder<Neighbour>(_interest.Entered.Length);
        foreach (var handle in _interest.Entered)
        {
            if (_byHandle[handle] is { } other && Introduce(other) is { } neighbour)
                peers.Add(neighbour);
        }

        if (_hasNearbyTables)
            ListNeighbours(session);
        if (peers.Count > 0)
            session.Connection?.Datagrams?.FollowSocket(_interest.Number);
        var message = new Neighbours { Peers = peers.DrainToImmutable(), Left = [.. _interest.Left] };
        var bytes = ArrayPool<byte>.Shared.Rent(message.SizeMax);
        session.Send(Kind.Neighbours, bytes.AsSpan(0, message.Write(bytes)));
        ArrayPool<byte>.Shared.Return(bytes);
    }

    /// <summary>Passes a session's relevant set to replication.</summary>
    private void ListNeighbours(Session session)
    {
        var players = session.Neighbours;
        players.Clear();
        for (var i = 0; i < _interest.RelevantCount(session.Handle); i++)
        {
            if (_interest.TryGetRelevant(session.Handle, i, out var handle))
                players.Add(_byHandle[handle]!.Peer);
        }

        if (_world.Transactor.Sessions.Find(session.Id)?.Viewer is { } viewer)
            (viewer.NewNeighbours, viewer.NeighboursAt) = (players, HidesPlayers ? _simulation.Transaction : 0);
    }

    /// <summary>The description of a player that is sent to viewers; null if the player has no position.</summary>
    private Neighbour? Introduce(Session other)
    {
        if (!TryPosition(other, out var x, out var y, out var z))
            return null;
        return new Neighbour
        {
            Peer = other.Peer,
            Name = other.Name,
            Handle = other.Handle,
            X = x,
            Y = y,
            Z = z,
            IsBot = other.Bot is not null,
            IsThin = other.IsThin || other.Owner is not null,
            IgnoresInputs = other.Prediction != PredictionLevel.Full,
            RefusesLinks = other.Login is not null && !_world.Links.Allows(other),
        };
    }

    private bool IsVisible(ushort viewerHandle, ushort targetHandle)
    {
        var (viewer, target) = (_byHandle[viewerHandle]!, _byHandle[targetHandle]!);
        if (target.IsSpectator || _visibility is null)
            return !target.IsSpectator;
        var outer = ReducerContext.Enter(_world.Transactor.Db.Reading);
        try
        {
            using var scope = _world.Transactor.Db.Meter.BeginShort(_visibilityThrottle);
            return _visibility(
                viewer.Peer,
                viewer.Camera ?? _motion.Position(viewer.LastState),
                target.Peer,
                _motion.Position(target.LastState)
            );
        }
        // A bug in the game must neither stop the world nor reveal a player.
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            _world.Log.RuleFailed("the visibility rule", e);
            return false;
        }
        finally
        {
            ReducerContext.Enter(outer);
        }
    }

    /// <param name="session">The session that owns the avatar.</param>
    /// <param name="changes">None if the avatar is unchanged, but viewers may have predicted it wrongly.</param>
    private void OnChanged(Session session, AvatarChanges changes)
    {
        var isEdited = changes.HasFlag(AvatarChanges.Edited);
        if (changes != AvatarChanges.None)
            (session.MovedMs, session.MovedSinceStored, session.HasUnsentState) = (_world.NowMs, true, true);
        session.NeedsStoring |= changes.HasFlag(AvatarChanges.Teleported);
        session.Edits += isEdited ? (byte)1 : (byte)0;
        session.EditedMs = isEdited ? _world.NowMs : session.EditedMs;
        session.Bot?.WasChanged |= isEdited;
        // A ghost's session will start from the stored state.
        if (isEdited && session is { Inputs: null, Bot: null })
            StoreNow(session);
        _mustCheckVisibility |= HidesPlayers && (isEdited || changes.HasFlag(AvatarChanges.Leapt));
        UpdateBody(session, changes & ~AvatarChanges.Leapt);

        // Distant viewers would extrapolate a bot's walk until their next update, and then pull it back.
        var hasBotStopped = false;
        if (session.Bot is { } bot && !_motion.FollowsOrders)
            (hasBotStopped, bot.IsWalking) = IsReleased(session.LastState) ? (bot.IsWalking, false) : (false, true);
        // In a fight, distant viewers must see a step out of cover at once too.
        var hasNewInput = changes.HasFlag(AvatarChanges.InputChanged) && _motion.RewindMs > 0 && session.Bot is null;
        if (session.Handle != 0 && (changes == AvatarChanges.None || isEdited || hasBotStopped || hasNewInput))
            _interest.SendAtOnce(session.Handle);
    }

    private void StayBusy() => _busyUntilMs = _world.NowMs + BusyMs;

    private void SetState(Session session, ReadOnlySpan<byte> state)
    {
        _simulation.Avatars.Set(session.Peer, state);
        session.Avatar = _simulation.Avatars.Get(session.Peer)!;
        session.LastState = session.Avatar.State;
    }

    private void UpdateBody(Session session, AvatarChanges changes)
    {
        // The state of a player who is catching up is older than what its neighbours have drawn.
        if (session.Handle == 0 || session.Inputs?.CatchUp is not null)
            return;
        var position = session.Camera ?? _motion.Position(session.LastState);
        Span<byte> shown = stackalloc byte[session.LastState.Length];
        session.LastState.CopyTo(shown);
        if (HidesPlayers)
            _motion.Conceal(shown);
        _states.Pack(shown, _packed.AsSpan(..^1));
        _packed[^1] = (byte)session.Marks;
        if (_motion.IsFlat)
            position = Position.FromRaw(position.RawX, position.RawZ, position.RawY);
        _interest.SetBody(session.Handle, position.RawX, position.RawY, position.RawZ, _packed);
        // An order goes on whether or not its button is still held.
        var isRelease =
            changes == (AvatarChanges.Stepped | AvatarChanges.InputChanged)
            && _motion.FollowsOrders
            && IsReleased(session.LastState);
        if (changes != AvatarChanges.Stepped && !isRelease)
            _interest.MarkUnpredictable(session.Handle, changes.HasFlag(AvatarChanges.Teleported));
        StayBusy();
    }
}
