using System.Collections.Immutable;
using Egregore.Authority.Interest;
using Egregore.Authority.Routing;
using Egregore.Authority.Sessions;
using Egregore.Wire;
using Egregore.World;
using Egregore.World.Interest;

namespace Egregore.Authority.Movement;

/// <summary>
/// Movement in one world. It connects the <see cref="PlayerSimulation"/> with interest management: each session is
/// told which players are near, and gets snapshots of those that the mesh does not show it.
/// </summary>
/// <remarks>Belongs to the world's loop.</remarks>
internal sealed partial class MotionHost : PlayerSimulation.IOutput
{
    // Under hybrid authority: the interval between updates of a relevant set, after a move and without one.
    private const int LookAroundMs = 1_900,
        LookAroundMsMax = 6_000;

    // A viewer hears at once that a player has come or gone, but not more often than this.
    private const int UrgentLookAroundMs = 200;

    // Corrections that go on for longer than this are not caused by a bad moment of the network.
    private const int MispredictsMs = 6_000;

    private const int ReceiptIntervalMs = 250;
    private const int VisibilityRateHz = 10;

    // The most that a player keeps of its movement between two zones: a batch, and the reconnect.
    private const int HandoffMsMax = 3_000;

    // An outage lasts until clients have had this long to notice its end.
    private const int ReconnectMs = 5_000;

    private readonly long _startedMs;
    private readonly WorldAuthority _world;
    private readonly IMotion _rules;
    private readonly VisibilityRule? _visibility;
    private readonly StepThrottle _visibilityThrottle = new();
    private readonly MotionClock _clock;
    private readonly IStateCompression _states;
    private readonly AuthorityOptions _options;
    private readonly InterestManager _crowd;
    private readonly Session?[] _byHandle;
    private readonly byte[] _state;
    private readonly byte[] _look;
    private readonly byte[] _records = new byte[4096];
    private readonly byte[] _frame = new byte[4096 + MotionSnapshotCodec.OverheadBytes];
    private long _frameNumber;
    private long _frameTick;
    private long _receiptsMs;

    // A teleport's destination must not be sent before the visibility rule has seen it.
    private bool _mustCheckVisibility;

    public MotionHost(WorldAuthority world, Game game, IMotion rules, AuthorityOptions options, uint id)
    {
        (_world, _rules, _options, Id) = (world, rules, options, id);
        _startedMs = world.NowMs;
        _clock = new MotionClock(rules.TickRateHz);
        _states = UncompressedStates.Of(rules);
        _visibility = game.ActiveVisibility;
        // At most one frame for each tick of the motion.
        FramePeriod = (options.TickRateHz + rules.TickRateHz - 1) / rules.TickRateHz;
        var rate = Math.Max(1, options.TickRateHz / FramePeriod);
        _npcsMax = game.ActiveModules.OfType<Modules.INpcRules>().FirstOrDefault()?.NpcsMax ?? 0;
        _crowd = new InterestManager(
            options.Crowd with
            {
                Capacity = Math.Min(ushort.MaxValue, options.SessionsMax + world.SpectatorsMax + _npcsMax),
                TickRateHz = rate,
                // A shot counts only if its target was drawn from a recent state.
                NearRateHz = rules.RewindMs > 0 ? rate : Math.Min(options.Crowd.NearRateHz, rate),
                FarRateHz = Math.Min(options.Crowd.FarRateHz, rate),
                LookAroundTicks = _visibility is null ? rate : Math.Max(1, rate / VisibilityRateHz),
                OnRequest = options.Authority != AuthorityMode.Server,
                LookBytes = _states.LookBytes,
            }
        )
        {
            IsVisible = _visibility is null && world.SpectatorsMax == 0 ? null : IsVisible,
        };
        _byHandle = new Session?[options.SessionsMax + world.SpectatorsMax + _npcsMax + 1];
        _state = new byte[rules.StateSizeBytes];
        _look = new byte[_states.LookBytes];
        Simulation = new PlayerSimulation(rules, game.ActiveAreas, options, world.Sessions, world.Truth, this);
        if (options.Authority == AuthorityMode.Hybrid)
            Feeds = new ServerFeeds(rules, options.Movement, _crowd, Simulation, _byHandle);
    }

    /// <summary>Tells its handles from those of other zones and of earlier starts.</summary>
    public uint Id { get; }

    public PlayerSimulation Simulation { get; }

    /// <summary>Null under server authority, where every viewer gets all snapshots.</summary>
    public ServerFeeds? Feeds { get; }

    /// <summary>Whether somebody is sent motion snapshots.</summary>
    public bool IsAsked
    {
        get => field || Feeds?.HasNewFeed == true;
        private set;
    }

    /// <summary>Ticks from one motion snapshot to the next.</summary>
    public int FramePeriod { get; }

    /// <summary>
    /// Whether the game hides players from each other, so that public reports must not show positions.
    /// </summary>
    public bool HidesPlayers => _visibility is not null;

    public long FramesSent { get; private set; }

    public int Bodies => _crowd.Count;

    /// <summary>Makes a connected session visible.</summary>
    /// <param name="session">The player's.</param>
    /// <param name="before">As which the player was seen until it crossed a border; its body is taken over.</param>
    public void Join(Session session, Session? before = null)
    {
        var handle = before?.Handle ?? 0;
        if (session.Handle != 0)
        {
            // It has lingered. Its client is about to be corrected, and neighbours would take that for a jump.
            handle = session.Handle;
            Feeds?.OverruleForAll(session, ServerFeeds.MovedFeedMs, _world.NowMs);
        }
        else if (handle == 0 && !_crowd.TryJoin(out handle))
        {
            return;
        }

        before?.Handle = 0;
        Feeds?.OnJoined(session);
        _crowd.ClearView(handle);
        session.Handle = handle;
        session.LookedAroundMs = 0;
        session.ChargedBytes = session.Connection?.BytesQueued ?? 0;
        _byHandle[handle] = session;
        if (session.LastState.Length > 0)
            Place(session);
        if (!session.IsThin)
            return;
        SendOwnState(session);
        // Viewers of a player who has lingered or crossed a border know it already.
        Reintroduce(session);
    }

    /// <summary>Makes a player stream for a few seconds, because another zone needs its position.</summary>
    public void Look(PeerId peer, long nowMs)
    {
        if (_world.Sessions.Find(peer) is { Connection: not null } session)
            Simulation.Stream(session, nowMs + ServerFeeds.MissingMs, nowMs);
    }

    /// <summary>Shows a player of another zone, who has no connection here.</summary>
    public void Show(Session ghost, ReadOnlySpan<byte> state)
    {
        ghost.LastState = state.ToArray();
        if (ghost.Handle == 0)
            Join(ghost);
        else
            Place(ghost);
    }

    /// <summary>The session has lost its connection. Its player stays in the world for a while.</summary>
    public void Linger(Session session, long nowMs)
    {
        if (_options.Movement.LingerSeconds == 0)
            Leave(session);
        else
            Feeds?.OverruleForAll(session, _options.Movement.LingerSeconds * 1_000, nowMs);
    }

    /// <summary>Takes the player out of the world. Its last state is kept for a resume.</summary>
    public void Leave(Session session)
    {
        if (session.Handle == 0)
            return;
        Hide(session);
        _world.Truth.States.Remove(session.Peer);
    }

    /// <summary>Takes the session out of everybody's sight, while reducers still have its player's state.</summary>
    public void Hide(Session session)
    {
        if (session.Handle == 0)
            return;
        UrgeNeighbours(session);
        _byHandle[session.Handle] = null;
        _crowd.Leave(session.Handle);
        session.Handle = 0;
    }

    public bool TryPosition(Session session, out int x, out int y, out int z)
    {
        x = y = z = 0;
        return session.Handle != 0 && TryPosition(session.Handle, out x, out y, out z);
    }

    /// <summary>The crowd looks at x and z only. A flat game's y lies there as z, and is turned back here.</summary>
    private bool TryPosition(ushort handle, out int x, out int y, out int z) =>
        _rules.IsFlat
            ? _crowd.TryPosition(handle, out x, out z, out y)
            : _crowd.TryPosition(handle, out x, out y, out z);

    /// <summary>
    /// Gives reducers the state of a player who is about to join, so that <c>OnJoin</c> can read and change it.
    /// </summary>
    /// <param name="player">The player.</param>
    /// <param name="old">Its earlier session, if that is still here.</param>
    /// <returns>The time of the stored state; 0 if there is none.</returns>
    public long Prepare(PeerId player, Session? old)
    {
        using var scope = _world.Truth.Db.Meter.Begin();
        var storedMs = old?.Motion is null ? _rules.Restore(player, _world.Truth.Db, _state) : 0;
        _world.Truth.States.Set(player, old?.Motion is { } motion ? motion.State : _state);
        return storedMs;
    }

    /// <summary>A session has a connection. Call <see cref="Prepare"/> first.</summary>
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
            session.LastState = new byte[_rules.StateSizeBytes];
            _rules.Start(session.Peer, session.LastState);
            session.Camera = _rules.Position(session.LastState);
            return;
        }

        session.Viewer?.OnReconnect();
        if (session.Motion is { } motion)
        {
            Simulation.Resume(motion, nowMs);
            return;
        }

        // A session that continues without a simulation comes from another zone, or from before a restart.
        long? waitsSinceMs =
            opening.CameMs is not null ? nowMs - HandoffMsMax
            : opening.SameSession ? Math.Max(downSinceMs, nowMs - (_options.Movement.OutageSeconds * 1_000L))
            : null;
        session.LastState = _world.Truth.States.Find(session.Peer).ToArray();
        // OnJoin may have moved the player.
        session.MovedSinceKept = !session.LastState.AsSpan().SequenceEqual(_state);
        Simulation.Start(
            session,
            session.LastState,
            waitsSinceMs is { } ms ? Math.Max(ms, storedMs) : null,
            opening.CameMs is null ? _startedMs + ReconnectMs : 0,
            nowMs
        );
    }

    /// <summary>Moves a spectator's point of view, from a validated message.</summary>
    public void MoveCamera(Session spectator, ReadOnlySpan<byte> payload)
    {
        CameraView.TryRead(payload, out var camera);
        spectator.Camera = Position.FromRaw(Bounded(camera.X), Bounded(camera.Y), Bounded(camera.Z));
        Place(spectator);

        // Interest management adds distances to it.
        static int Bounded(int raw) => Math.Clamp(raw, int.MinValue / 2, int.MaxValue / 2);
    }

    /// <summary>Computes the steps that are due, and checks receipts. Call it once per tick.</summary>
    public void Update(long nowMs)
    {
        Simulation.Update(nowMs);
        // In a game with lag compensation, every moment of a decoy costs shots.
        if (_rules.RewindMs == 0 && nowMs - _receiptsMs < ReceiptIntervalMs)
            return;
        _receiptsMs = nowMs;
        foreach (var session in _world.Sessions.All)
        {
            Feeds?.CheckReceipts(session, nowMs);
            if (
                session is { Connection: null, Handle: not 0 }
                && nowMs - session.DetachedMs >= _options.Movement.LingerSeconds * 1_000
            )
            {
                Simulation.Store(session);
                Leave(session);
            }
        }
    }

    /// <summary>Whether two players are within sight of each other.</summary>
    public bool Sees(Session one, Session other) =>
        TryPosition(one, out var x, out var y, out var z)
        && TryPosition(other, out var otherX, out var otherY, out var otherZ)
        && Position
            .FromRaw(x, y, z)
            .IsWithinRaw(_options.Crowd.SightBlocks * 256, Position.FromRaw(otherX, otherY, otherZ));

    void PlayerSimulation.IOutput.OnState(Session session, bool isByReducer, long nowMs)
    {
        var hasNpcStopped =
            session.Npc is not null && IsReleased(session.Motion!.State) && !IsReleased(session.LastState);
        session.Motion!.State.CopyTo(session.LastState);
        (session.MovedMs, session.MovedSinceKept, session.LooksSoon) = (nowMs, true, true);
        session.Motion.ShownMs = 0;
        session.IsOwedState = true;
        Place(session);
        // Distant viewers would extrapolate its walk until their next update, and then pull it back.
        if (hasNpcStopped)
            _crowd.SendAtOnce(session.Handle);
        if (!isByReducer)
            return;
        Feeds?.OnMoved(session, nowMs);
        _mustCheckVisibility = HidesPlayers;
    }

    void PlayerSimulation.IOutput.OnDecoy(Session viewer, Session target, long nowMs)
    {
        if (viewer.Handle != 0 && _crowd.Attends(viewer.Handle, target.Handle))
            Feeds?.Complain(viewer, target, nowMs);
    }

    void PlayerSimulation.IOutput.OnStaysWrong(Session session, long nowMs)
    {
        Feeds?.OverruleForAll(session, ServerFeeds.FeedMsMin, nowMs);
        if (nowMs - session.Motion!.WrongSinceMs > MispredictsMs)
            _world.OnMispredicts(session, nowMs);
    }

    void PlayerSimulation.IOutput.OnInputFromFuture(Session session, long nowMs) =>
        _world.Moderation!.OnInputFromFuture(session, nowMs);

    void PlayerSimulation.IOutput.OnKicked(PeerId player, string reason) => _world.Moderation!.Kick(player, reason);

    bool PlayerSimulation.IOutput.HasCompany(Session session) =>
        session.Handle != 0 && _crowd.AttendedCount(session.Handle) > 0;

    void PlayerSimulation.IOutput.RunCall(Session session, ReadOnlySpan<byte> request, long nowMs) =>
        _world.RunCall(session, request, nowMs);

    void PlayerSimulation.IOutput.RefuseCall(Session session, ReadOnlySpan<byte> request) =>
        _world.RefuseCall(session, request);

    void PlayerSimulation.IOutput.OnStepFailed(Exception exception, long nowMs) =>
        _world.OnRuleFailed("the motion's step", exception, nowMs);

    /// <summary>Sends each session its visible players and their motion. Outboxes are not flushed here.</summary>
    public void Broadcast(long nowMs)
    {
        _frameNumber++;
        // Clients play frames back at the motion's rate, and ignore one whose tick has not risen.
        _frameTick = Math.Max(_frameTick + 1, _clock.TickAt(nowMs));
        IsAsked = Feeds is null;
        Feeds?.HasNewFeed = false;
        foreach (var session in _byHandle)
        {
            // A visibility rule has judged the computed position only.
            if (session is not { Motion: not null, Npc: null } || HidesPlayers)
                continue;
            if (Simulation.Extrapolate(session, nowMs) is { IsEmpty: false } state)
                Place(session.Handle, state);
        }

        foreach (var session in _byHandle)
        {
            if (session is not null && session.Connection is { } connection)
                Broadcast(session, connection, _frameTick, nowMs);
        }

        _mustCheckVisibility = false;
    }

    private void Broadcast(Session session, Connection connection, long tick, long nowMs)
    {
        var isNew = session.LookedAroundMs == 0;
        var hasLookedAround = LookAround(session, nowMs);
        if (hasLookedAround)
            SendNeighbours(session);
        IsAsked |= session.IsUrgedToLook;
        if (isNew && Feeds is not null)
            IntroduceToNeighbours(session);
        else if (isNew)
            UrgeNeighbours(session);
        if (session is { IsThin: true, IsOwedState: true })
            SendOwnState(session);
        IsAsked |= session.IsThin && _rules is not Still;
        var viewer = session.Handle;
        var (queued, charged) = (connection.BytesQueued, session.ChargedBytes);
        session.ChargedBytes = queued;
        if (Feeds?.Update(session, hasLookedAround, nowMs) == false && _npcs == 0)
            return;
        IsAsked = true;

        // A fight has many rows and events, and needs recent states all the more. A joining page waits for them.
        if (_rules.RewindMs == 0 && !(isNew && session.IsThin))
            _crowd.Charge(viewer, (int)Math.Clamp(queued - charged, 0, int.MaxValue));
        var written = _crowd.Compose(viewer, MotionSnapshotCodec.WireOverheadBytes, _records);
        if (written == 0)
            return;
        _crowd.TryPosition(viewer, out var x, out _, out var z);
        var length = MotionSnapshotCodec.Write(
            _frame,
            (uint)tick,
            MotionRecord.CellOf(x),
            MotionRecord.CellOf(z),
            _records.AsSpan(0, written)
        );
        queued = connection.BytesQueued;
        session.Send(Kind.Snapshot, _frame.AsSpan(0, length));
        FramesSent++;
        // The crowd took its own bytes from the budget; what others queue meanwhile is charged at the next frame.
        session.ChargedBytes += Math.Min(
            connection.BytesQueued - queued,
            MotionSnapshotCodec.WireOverheadBytes + written
        );
    }

    /// <summary>
    /// Updates the session's relevant set. Under hybrid authority that happens less often.
    /// </summary>
    private bool LookAround(Session session, long nowMs)
    {
        var sinceMs = nowMs - session.LookedAroundMs;
        var isUrgent = session.LookedAroundMs == 0 || (session.IsUrgedToLook && sinceMs >= UrgentLookAroundMs);
        isUrgent |= session.IsThin && SeesTooFar(session.Handle);
        // Players do not see a spectator, so they cannot urge it to look when they come or go.
        if ((Feeds is null || session.IsSpectator) && !isUrgent && !_mustCheckVisibility)
            return _crowd.LookAround(session.Handle, _frameNumber);
        if (
            Feeds is not null
            && !isUrgent
            && _crowd.AttendedCount(session.Handle) > 0
            && sinceMs < (session.LooksSoon || _npcs > 0 ? LookAroundMs : LookAroundMsMax)
        )
        {
            return false;
        }

        (session.LookedAroundMs, session.LooksSoon, session.IsUrgedToLook) = (nowMs, false, false);
        return _crowd.LookAround(session.Handle);
    }

    /// <summary>The players in sight of one who has come or gone update their relevant sets soon.</summary>
    private void UrgeNeighbours(Session session)
    {
        for (var i = 0; i < _crowd.AttendedCount(session.Handle); i++)
            _byHandle[_crowd.Attended(session.Handle, i)]?.IsUrgedToLook = true;
        IsAsked = true;
    }

    /// <summary>
    /// A newcomer dials its neighbours at once, and they answer only players that they have been told of.
    /// </summary>
    private void IntroduceToNeighbours(Session newcomer)
    {
        for (var i = 0; i < _crowd.AttendedCount(newcomer.Handle); i++)
        {
            if (
                _byHandle[_crowd.Attended(newcomer.Handle, i)] is not { Connection: not null } other
                || !_crowd.LookAround(other.Handle)
            )
            {
                continue;
            }
            SendNeighbours(other);
            other.Viewer?.HasChanged = true;
        }
    }

    private void SendNeighbours(Session session)
    {
        var peers = ImmutableArray.CreateBuilder<Neighbour>(_crowd.Entered.Length);
        foreach (var handle in _crowd.Entered)
        {
            if (_byHandle[handle] is { } other && Introduce(session, other) is { } neighbour)
                peers.Add(neighbour);
        }

        session.Send(
            Kind.Neighbours,
            new Neighbours { Peers = peers.DrainToImmutable(), Left = [.. _crowd.Left] }.ToArray()
        );
        ServerFeeds.OnEntered(session, _crowd.Entered, _world.NowMs);
    }

    /// <summary>What a viewer is told of a player; null if the player has no position.</summary>
    private Neighbour? Introduce(Session viewer, Session other)
    {
        if (!TryPosition(other, out var x, out var y, out var z))
            return null;
        Feeds?.OnIntroduced(viewer, other, _world.NowMs);
        return new Neighbour
        {
            Peer = other.Peer,
            Name = other.Name,
            Handle = other.Handle,
            X = x,
            Y = y,
            Z = z,
            IsNpc = other.Npc is not null,
            IsThin = other.IsThin,
        };
    }

    private bool IsVisible(ushort viewerHandle, ushort targetHandle)
    {
        var (viewer, target) = (_byHandle[viewerHandle]!, _byHandle[targetHandle]!);
        if (target.IsSpectator || _visibility is null)
            return !target.IsSpectator;
        var outer = ReducerContext.Enter(_world.Truth.Db.Reading);
        try
        {
            using var scope = _world.Truth.Db.Meter.BeginShort(_visibilityThrottle);
            return _visibility(
                viewer.Peer,
                viewer.Camera ?? _rules.Position(viewer.LastState),
                target.Peer,
                _rules.Position(target.LastState)
            );
        }
        // A bug of the game must neither stop the world nor reveal a player.
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            _world.OnRuleFailed("the visibility rule", e, _world.NowMs);
            return false;
        }
        finally
        {
            ReducerContext.Enter(outer);
        }
    }

    private void Place(Session session)
    {
        if (session.Handle == 0)
            return;
        if (!session.IsSpectator)
            _world.Truth.States.Set(session.Peer, session.LastState);
        Place(session.Handle, session.LastState, session.Camera);
    }

    private void Place(ushort handle, ReadOnlySpan<byte> state, Position? camera = null)
    {
        var position = camera ?? _rules.Position(state);
        _states.Pack(state, _look);
        if (_rules.IsFlat)
            position = Position.FromRaw(position.RawX, position.RawZ, position.RawY);
        _crowd.Place(handle, position.RawX, position.RawY, position.RawZ, _look);
    }
}
