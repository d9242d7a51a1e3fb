using Egregore.Authority.Effects;
using Egregore.Authority.Faults;
using Egregore.Authority.Identity;
using Egregore.Authority.Immunity;
using Egregore.Authority.Joining;
using Egregore.Authority.Leaving;
using Egregore.Authority.Links;
using Egregore.Authority.Loop;
using Egregore.Authority.Movement;
using Egregore.Authority.Routing;
using Egregore.Authority.Sessions;
using Egregore.Authority.Shared;
using Egregore.Authority.Telemetry;
using Egregore.Authority.Zones;
using Egregore.Wire;
using Egregore.World;
using Egregore.World.Journal;
using Egregore.World.Rollback;
using Egregore.World.Zones;

namespace Egregore.Authority;

/// <summary>
/// The authoritative server of one world, without I/O: the main world, a room, a zone, or a world in a test. Its host
/// supplies the clock, randomness, schedulers, the journal and connections. This class creates the parts, and decides
/// the order in which they run. Unless a part says otherwise, only the world's loop may use it.
/// </summary>
/// <remarks>
/// Connections hand their messages to <see cref="Router"/>, which queues commands for the loop. Commands wake the
/// loop and run at once, except that in a game with a motion, inputs and calls wait for their tick. Each tick steps the
/// simulation, runs the modules, and sends each session its deltas and snapshots in one write.
/// </remarks>
internal sealed class WorldAuthority : ILoopWork, IDisposable
{
    /// <summary>The interval at which positions are stored, and so the most movement that a crash can lose.</summary>
    public const int StorePositionsSeconds = 10;

    /// <summary>Names the main world among the rooms. No room can have this name.</summary>
    public const string MainName = "(main)";

    /// <summary>The grace period of a dropped player, unless the game sets its own.</summary>
    public const int GraceSecondsDefault = 30;

    /// <summary>
    /// The length of the queues of commands and of the host's requests. More are refused as overload.
    /// </summary>
    private const int CommandsMax = 8_192;

    /// <summary>
    /// A larger world commits in every tick, so sending after each commit would double its writes to the sockets.
    /// </summary>
    private const int SecondFlushSessionsMax = 256;

    private readonly AuthorityOptions _options;
    private readonly TimeProvider _time;
    private readonly CommandQueue _queue;
    private readonly RelayMonitor _relays;
    private readonly RoomPace? _pace;
    private readonly CarriedRows? _carried;
    private readonly bool _opensOnDemand;
    private readonly bool _isHostedByPlayer;
    private long _tick;
    private long _tickBefore;
    private int _lateTicks;
    private ulong _heartbeatGroup;
    private bool _isResting;

    // The tick's rows were not durable when it sent its deltas.
    private bool _sendsAfterCommit;

    /// <summary>Recovers the world from its journal. It runs once its <see cref="Loop"/> is started.</summary>
    /// <exception cref="JournalStoreException">The journal cannot be read.</exception>
    /// <exception cref="SchemaRefusedException">This version of the game cannot migrate the stored rows.</exception>
    public WorldAuthority(WorldSetup setup, AuthorityServices services)
    {
        var motion = setup.Definition.Motion is IMotion moving and not Still ? moving : null;
        (Game, Random, _time, _relays) = (setup.Game, services.Random, services.Time, services.Relays);
        var options = _options = setup.Options with
        {
            TickRateHz = motion?.TickRateHz ?? setup.Options.TickRateHz,
            SessionsMax = setup.Definition.IsRollback
                ? Math.Min(setup.Options.SessionsMax, Game.PlayersMax > 0 ? Game.PlayersMax : InputDigest.SlotsMax)
                : setup.Options.SessionsMax,
        };
        SendRateHz = Math.Min(setup.Options.TickRateHz, options.TickRateHz);
        SpectatorsMax = setup.Room is null && setup.Definition.ZoneCells > 0 ? 0 : Game.SpectatorsMax;
        (_opensOnDemand, _carried) = (setup.ReachableSinceMs is not null, services.Carried);
        Faults = setup.Faults;
        Log = new WorldLog(setup.Log, _time);
        (Meter, Suspects) = (new WorldMeter(this, services.Activity), new Suspects(Log));
        Sessions = new SessionTable(options, setup.Room is null ? services.Departed : new(options.SessionsMax));
        Sender = new SessionSender(options, options.SessionsMax + SpectatorsMax, Log, _time);
        Links = new LinkControl(this, LinkControl.PolicyOf(Game, setup.Definition, options), setup.Room, services);
        Modules = new ModuleSet(Log);
        _queue = new CommandQueue(CommandsMax, services.Budgets);
        Transactor = Recover(setup, out var shared);
        Transactor.Scheduler.IsDropped = Faults.IsDropped;
        var downSinceMs = Transactor.WorldTimeMs;
        (Shared, Waiting) = (shared, new WaitingCalls(_time));
        Transactor.Db.PseudonymOf = player => services.Trust.PseudonymOf(player, setup.Definition.Options.Room);
        _isHostedByPlayer = services.IsHostedByPlayer;
        Transactor.Journal.RecordsAllCalls = _isHostedByPlayer && Definition.IsRollback;
        Transactor.Journal.BeforeGroup = () =>
        {
            Modules.BeforeCommit(NowMs);
            Motion?.Ticks.Rollback?.Store();
        };
        var zone = setup.Room is null && ZoneId.TryParse(Name, out var named) ? named : default;
        Room = new RoomState(Game, Transactor, isZone: zone != default);
        Chat = new ChatRelay(options, Sessions, Transactor, services.Sanctions, Game.Hooks.FiltersChat, _time);
        if (setup.Room is { } room)
        {
            var idleSeconds = Game.RoomIdleSeconds;
            Seats = new RoomSeats(options, Sessions, Transactor, room, Room, idleSeconds, services.Visits, Log);
            var hasLoops = Definition.Reducers.Any(one =>
                one.EveryMs is > 0 and < 1_000 || one.Name == Simulation.TickName
            );
            _pace = new RoomPace(idleSeconds, options, Sessions, services.Slots, hasLoops);
        }

        Status = new RoomStatus(Transactor.Simulation, Room, Sessions, _pace);
        Accounts = new AccountSync(this, services.Accounts);
        Admission = new Admission(this, options, services, isMatch: setup.Room?.IsMatch == true);
        Departures = new Departures(this, options);
        Commands = new CommandRunner(this, _queue, services.Budgets, _time);
        Uploads = new Uploads(this, options);
        Requests = new HostRequests(this, CommandsMax);
        if (setup.ReachableSinceMs is { } sinceMs)
            Transactor.Sessions.AwaitResume(sinceMs);

        var (gameLog, ctx) = (new GameLogWriter(Name, services.Game.Log, _time), Transactor.Context);
        ctx.Log = new GameLog(
            (level, text) =>
            {
                if (Shared?.HasMissed != true)
                    gameLog.Write(level, ctx.Running?.Name, ctx.Sender, Sessions.FindBody(ctx.Sender)?.Name, text);
            }
        );
        if (Definition.FindReducer(EffectCalls.Reducer) is not null)
            Effects = new EffectRunner(this, options.Effects, services, gameLog, setup.Log);
        if (Definition.Motion is IMotion rules)
        {
            Motion = new MotionHost(this, Game, rules, options, (uint)Random.Next(int.MaxValue));
            Moderation = new Moderation(Transactor, Sessions, services.Reputation, Motion, Suspects);
            Transactor.Context.Kicked = Moderation.Kick;
            Bots = Definition.Bot is null ? null : new BotSeating(this, Motion);
        }

        var loopOptions = new WorldLoopOptions
        {
            TickRateHz = options.TickRateHz,
            FollowsMotion = motion is not null,
            // A bounded journal has to be compacted before it is full.
            SnapshotEveryBytes =
                options.JournalBytesMax == 0
                    ? options.SnapshotEveryBytes
                    : Math.Min(options.SnapshotEveryBytes, options.JournalBytesMax / 8),
        };
        Loop = new WorldLoop(Transactor, setup.Store, this, loopOptions, _time, setup.Schedulers);
        Loop.SetPrice(_pace?.Price ?? 1);
        Health = new WorldHealth(Name, Loop, Transactor.Context, Log, _time);
        _queue.Woken = Loop.Wake;
        Shared?.Wake = Loop.Wake;
        Shared?.MayBlock = true;
        try
        {
            // The trimmer removes zones and statistics from a browser's server.
            if (!OperatingSystem.IsBrowser() && setup.Room is null && Definition.ZoneCells > 0 && Motion is not null)
                Zone = new ZoneRunner(this, zone, options, services, setup.Log);
            Shedder = Zone?.Load.Shedder ?? new LoadShedder(options.ZoneLoad, dilatesTime: false);
            Router = new MessageRouter(options, Definition, Sessions, _queue, services, Zone?.Ghosts, Links, Log);
            Modules.Start(this, services);
            if (!OperatingSystem.IsBrowser() && setup.HostReports is { } hostReports)
            {
                Statistics = new WorldStatistics(this, options, services.Reputation, nowMs =>
                    Modules.Reports(hostReports, Sessions.Count, nowMs)
                );
            }

            StartRoom(downSinceMs, setup.FormerHost, NowMs);
            Shared?.MayBlock = false;
            Refresh();
        }
        catch
        {
            // The journal writer has joined its scheduler, which other worlds may share.
            Modules.Stop();
            Loop.Dispose();
            throw;
        }
    }

    /// <summary>
    /// Raised when the loop has ended unexpectedly. This instance stores nothing more, and its
    /// <see cref="WorldSupervisor"/> replaces it.
    /// </summary>
    public event Action<WorldFault>? Faulted;

    public bool HasFaulted { get; private set; }

    public FaultHistory Faults { get; }

    public Game Game { get; }

    public WorldDefinition Definition => Transactor.Definition;

    /// <summary>The name of the world, the room or the zone.</summary>
    public string Name => _options.World;

    /// <summary>Its name for operators, which tells the main world from a room of the same name.</summary>
    public string RoomName => _opensOnDemand ? Name : MainName;

    /// <summary>How many times per second it sends deltas and snapshots.</summary>
    public int SendRateHz { get; }

    public int SpectatorsMax { get; }

    /// <summary>How long a dropped player can resume its session.</summary>
    public long GraceMs => (Game.GraceSeconds ?? GraceSecondsDefault) * 1_000L;

    public RandomSource Random { get; }

    public WorldLog Log { get; }

    public WorldMeter Meter { get; }

    public Suspects Suspects { get; }

    public Transactor Transactor { get; }

    public WorldLoop Loop { get; }

    public WorldHealth Health { get; }

    /// <summary>Receives the connections of this world's players.</summary>
    public MessageRouter Router { get; }

    public CommandRunner Commands { get; }

    public Uploads Uploads { get; }

    public HostRequests Requests { get; }

    public SessionTable Sessions { get; }

    public Admission Admission { get; }

    public Departures Departures { get; }

    public SessionSender Sender { get; }

    public AccountSync Accounts { get; }

    public RoomState Room { get; }

    public RoomStatus Status { get; }

    public ChatRelay Chat { get; }

    public LinkControl Links { get; }

    public ModuleSet Modules { get; }

    public WaitingCalls Waiting { get; }

    /// <summary>Null if the game has no shared tables.</summary>
    public SharedLink? Shared { get; }

    /// <summary>Null for the main world and for zones.</summary>
    public RoomSeats? Seats { get; }

    /// <summary>Null if the game has no effects.</summary>
    public EffectRunner? Effects { get; }

    /// <summary>Null if the game has no motion.</summary>
    public MotionHost? Motion { get; }

    /// <summary>Null if the game has no motion.</summary>
    public Moderation? Moderation { get; }

    /// <summary>Null if the game has no <c>[Bot]</c> method.</summary>
    public BotSeating? Bots { get; }

    /// <summary>Null if the world is not divided into zones.</summary>
    public ZoneRunner? Zone { get; }

    /// <summary>Null for a room: only the main world has detailed statistics.</summary>
    public WorldStatistics? Statistics { get; }

    public LoadShedder Shedder { get; }

    public LoadStep Step => Shedder.Step;

    public long NowMs => _time.NowMs();

    /// <summary>
    /// A world in which nothing moves wakes up twice a second, and for its scheduled calls. A slow room wakes
    /// up once a second, and for its deadlines.
    /// </summary>
    public int RestTicks
    {
        get
        {
            var isBusy =
                Sender.HasBacklog
                || Transactor.Replicator.HasBacklog
                || _queue.HasPostponed
                || Uploads.IsBusy
                || Effects is { IsBusy: true };
            if (IsSlow && !isBusy)
                return RestUntil(_options.TickRateHz, NextDeadlineMs());
            _isResting =
                !isBusy
                && Motion is { IsBusy: false }
                && Modules.AreIdle
                && Zone is not { IsBusy: true }
                && Step < LoadStep.FewerUpdates;
            return _isResting ? RestUntil(Math.Max(1, _options.TickRateHz / 2), Transactor.Scheduler.NextDueMs) : 0;
        }
    }

    private bool IsSlow => _pace is { IsSlow: true };

    public void Dispose() => Loop.Dispose();

    /// <summary>Runs the ticks that are due, except those whose inputs may still be in the queue.</summary>
    public void RunTicks(long nowMs) =>
        Motion?.Ticks.RunUntil(
            Math.Min(nowMs, _queue.OldestMs ?? nowMs),
            IsSlow,
            _pace is { IsOneOfMany: true } ? _time : null
        );

    public void StorePositions()
    {
        foreach (var session in Sessions.All)
            Motion?.Store(session);
        Transactor.Journal.StoreSteps();
        Bots?.StorePositions();
    }

    /// <summary>For a host whose clock is paused: runs the calls and sends the rows that wait for a tick.</summary>
    public void ServeWithoutTick()
    {
        if (Loop.HasThrown)
            return;
        foreach (var session in Sessions.All)
            Motion?.Ticks.DropCalls(session, runsThem: true);
        Transactor.Replicator.Flush();
        Sender.FlushAll(Sessions);
    }

    void ILoopWork.Take(long nowMs)
    {
        if (!IsSlow)
            RunTicks(nowMs);
        Zone?.Process(nowMs);
        Shared?.MayBlock = Loop.IsFinishing;
        if (Shared?.TakeNews() == true || (Shared is not null && Loop.IsFinishing))
            RetryWaiting(nowMs);
        Admission.RetryWaiting();
        Commands.RunQueued(nowMs);
        if (!IsSlow)
            RunTicks(nowMs);
        Modules.Poll(nowMs);
        Requests.RunQueued();
        Departures.RemoveKicked(nowMs);
        Bots?.Update();
        if (!Loop.IsFinishing)
            return;
        // No further sweep will store the latest departures and forfeits.
        Departures.Attendance.Update(nowMs);
        Effects?.Settle(nowMs);
        RunTicks(nowMs);
        StorePositions();
        Outages.Heartbeat(Game, Transactor, nowMs);
        Motion?.Ticks.Rollback?.Store(isLast: true);
    }

    void ILoopWork.Tick(long tick, long nowMs)
    {
        var started = _time.GetTimestamp();
        (_tickBefore, _tick) = (_tick, tick);
        Links.Tick();
        // Journal writes and clients' messages wake a slow room, too, and must not run its game.
        var runsGame = !IsSlow || IsDue(_options.TickRateHz) || NextDeadlineMs() <= nowMs;
        if (runsGame)
        {
            RunTicks(nowMs);
            Motion?.Update(nowMs);
            Transactor.Tick(nowMs);
        }

        Effects?.Tick(nowMs);
        if (runsGame)
            Modules.Tick(nowMs);
        Zone?.Tick(nowMs);
        Moderation?.Tick(nowMs);
        Shared?.Leaderboards?.Tick(nowMs);
        Uploads.Tick(NowMs);
        SendUpdates(nowMs);
        if (IsDue(Math.Max(1, _options.TickRateHz / 4)))
        {
            Waiting.Retry();
            Accounts.Refresh(nowMs);
            Departures.Sweep(nowMs);
            Admission.RenewTurnLogins(nowMs);
            if (_isHostedByPlayer)
                StoreMovement();
        }

        var storeTicks = StorePositionsSeconds * _options.TickRateHz;
        foreach (var session in Sessions.All)
        {
            if (IsDue(storeTicks, session.PhaseMs * _options.TickRateHz / 1_000))
                Motion?.Store(session);
        }

        if (IsDue(storeTicks))
        {
            Transactor.Journal.StoreSteps();
            Bots?.StorePositions();
            if (Transactor.Journal.NextGroup == _heartbeatGroup)
                Outages.Heartbeat(Game, Transactor, nowMs);
            _heartbeatGroup = Transactor.Journal.NextGroup;
        }

        var elapsed = _time.GetElapsedTime(started).TotalMilliseconds;
        ServerMeter.TickMs.Record(elapsed);
        Meter.TickDone(elapsed);
        Statistics?.TickDone();
        _lateTicks += Loop.Clock.IsDue ? 1 : 0;
        if (!IsDue(_options.TickRateHz))
            return;
        Motion?.Ticks.Rollback?.Store();
        _relays.Tick(Log.Logger, nowMs);
        MeasureLoad(nowMs);
        Refresh();
    }

    void ILoopWork.Committed(GroupCommit commit)
    {
        ServerMeter.Committed(commit);
        Requests.Settle(commit.Failure is null ? null : WorldLoop.CannotStore);
        if (_sendsAfterCommit)
        {
            // The flush has the steps of newer ticks too, which fog must have seen.
            if (Motion!.HidesPlayers && Transactor.Simulation.Rows is not null)
                Motion.UpdateRelevance(NowMs);
            Transactor.Replicator.Flush();
            SessionSender.FlushDatagrams(Sessions);
            if (Transactor.Simulation.Rows is not null)
                Motion.Ticks.Report(NowMs);
        }

        _sendsAfterCommit = false;
        if (commit.Failure is null)
            return;
        Log.JournalFailed(commit.Failure);
        Departures.EndUndoneJoins();
    }

    /// <summary>Answers do not wait for the tick.</summary>
    void ILoopWork.EndTurn()
    {
        Zone?.Settle(NowMs);
        Seats?.Update(NowMs);
        Loop.SetPrice(_pace?.Price ?? 1);
        _queue.WakesAlways = IsSlow || _isResting;
        if (_opensOnDemand)
            Status.Publish(NowMs);
        Sender.FlushQueued();
    }

    void ILoopWork.Stopped()
    {
        _carried?.Save(this);
        Refresh();
        Status.Publish(NowMs);
        ShutDown("the server is going down");
    }

    void ILoopWork.Faulted(Exception exception)
    {
        // The journal holds what was acknowledged, and players reconnect to the next instance of the world.
        HasFaulted = true;
        var fault = WorldFault.Of(exception, Transactor.Scheduler.Running);
        if (exception is JournalStoreException)
            Log.LogStorageStop(Name, exception.Message);
        else
            Log.LogFault(Name, fault.Running, fault.Exception);
        StopPart(() => Shared?.OnFaulted());
        ShutDown(fault.IsTaken ? "the world is moving to another host" : "the world is restarting");
        Faulted?.Invoke(fault);
    }

    /// <summary>Opens the journal, and links the world to the shared tables if the game has any.</summary>
    private Transactor Recover(WorldSetup setup, out SharedLink? link)
    {
        var options = new TransactorOptions
        {
            SessionsMax = 2 * (_options.SessionsMax + SpectatorsMax),
            ResumeWithinMs = GraceMs,
            // Loops run in the server's ticks, so the time between two of these is not a delay.
            LoopCatchUpMsMax = Math.Max(new TransactorOptions().LoopCatchUpMsMax, 2_000 / _options.TickRateHz),
            RandomSecret = Random.NextBytes(32),
        };
        var world = setup.Shared is var (data, key) ? data.OpenWorld(key, setup.Store, Open) : Open(null);
        link =
            setup.Shared is var (shared, name) && SharedData.IsUsedBy(setup.Definition)
                ? new SharedLink(shared, world.Transactor, name, setup.Store, _options.Shared)
                : null;
        if (world.Damage is { } damage)
            Log.LogDamage(damage.ToString(), world.Transactor.Transaction, world.SetAside ?? "");
        foreach (var step in world.Schema.Preview())
            Log.LogSchema(Name, step);
        world.Transactor.Db.Meter.Clock = _time;
        return world.Transactor;

        RecoveredWorld Open(RecoveryOptions? recovery) =>
            WorldRecovery.Open(setup.Definition, setup.Store, new Output(this), options, recovery);
    }

    private void StartRoom(long downSinceMs, PeerId? formerHost, long nowMs)
    {
        PeerId[] gone = formerHost is { } id ? [.. Enumerable.Range(0, Game.LocalPlayersMax).Select(id.LocalSeat)] : [];
        Status.Start(isRoom: Seats is not null, nowMs);
        if (SpectatorsMax > 0)
            Transactor.Replicator.CameraOf = peer => Sessions.Find(peer)?.Camera;
        Admission.RebuildRows(nowMs);
        Motion?.Ticks.Rollback?.Recover((IMotion)Definition.Motion!, gone, nowMs);
        _carried?.Restore(this);
        Bots?.Update();
        Outages.End(Game, Transactor, downSinceMs, nowMs);
        // A restart has dropped everybody.
        Departures.ReportPresence(nowMs);
        Bots?.StandInAfterRestart(gone);
        Seats?.Update(nowMs);
        Status.Publish(nowMs);
    }

    /// <summary>Runs what has waited for shared rows at once, since this node's turn to write may be short.</summary>
    private void RetryWaiting(long nowMs)
    {
        RunTicks(nowMs);
        Transactor.Tick(nowMs);
        Departures.ReportPresence(nowMs);
        Effects?.Settle(nowMs);
        Waiting.Retry();
    }

    /// <summary>A player's device often stops without warning, so it stores this four times a second.</summary>
    private void StoreMovement()
    {
        if (Motion?.Ticks.Rollback is { } match)
            match.Store();
        else
            StorePositions();
    }

    private void MeasureLoad(long nowMs)
    {
        var (percent, before) = (Loop.TakeLoadPercent(), Step);
        var players = Zone?.CountPlayers(nowMs) ?? Sessions.Count;
        Shedder.Measure(percent, players, latePercent: 100 * _lateTicks / _options.TickRateHz);
        _lateTicks = 0;
        Transactor.Replicator.DistantRowsMs = Shedder.DistantMs;
        Zone?.Load.Report(players, nowMs);
        _pace?.Update(percent, nowMs);
        if (Step > LoadStep.Normal)
            ServerMeter.SheddingSeconds.Add(1);
        if (Step == before)
            return;
        ServerMeter.ZoneSteps.Add(1, new KeyValuePair<string, object?>("step", Step.ToString()));
        Log.LogStep(Step > before ? LogLevel.Warning : LogLevel.Information, Name, Shedder.LoadPercent, before, Step);
    }

    private void SendUpdates(long nowMs)
    {
        var sendRateHz = Step == LoadStep.TimeDilation ? Math.Max(1, SendRateHz / 2) : SendRateHz;
        var sends = _tick * sendRateHz / _options.TickRateHz != _tickBefore * sendRateHz / _options.TickRateHz;
        Motion?.Ticks.Rollback?.Send(nowMs);
        if (sends)
        {
            Motion?.UpdateRelevance(nowMs);
            Transactor.Replicator.Flush();
            // Calls run in the tick, so their outcomes would otherwise wait for the next one.
            _sendsAfterCommit =
                Motion?.Ticks.HasTicks == true
                && Transactor.DurableTransaction < Transactor.Transaction
                && Sessions.Count <= SecondFlushSessionsMax;
        }

        Sender.SendBacklogs(nowMs);
        if (sends)
            Motion?.Broadcast(nowMs);
        Motion?.Ticks.Report(nowMs);
        Departures.RemoveKicked(nowMs);
        if (sends)
            Departures.EndAllIfClosed(nowMs);
        Sender.FlushAll(Sessions);
    }

    /// <summary>
    /// Whether something that happens once every given number of ticks is due. Ticks may have been skipped.
    /// </summary>
    private bool IsDue(int everyTicks, int phaseTicks = 0) => (_tick + phaseTicks) % everyTicks < _tick - _tickBefore;

    /// <summary>The ticks before the next multiple of a period, or before a call if that is due earlier.</summary>
    private int RestUntil(int periodTicks, long? callMs)
    {
        var toFrame = periodTicks - 1 - (_tick % periodTicks);
        var toCallMs = Math.Min(1_000, (callMs ?? long.MaxValue) - NowMs);
        var toCall = (toCallMs * _options.TickRateHz / 1_000) - 1;
        return (int)Math.Max(0, Math.Min(toFrame, toCall));
    }

    /// <summary>When the next scheduled call is due or a grace period ends. A slow room does both on time.</summary>
    private long NextDeadlineMs()
    {
        var atMs = Transactor.Simulation.Timers.NextCallMs ?? long.MaxValue;
        foreach (var session in Transactor.Sessions.All)
        {
            if (session is { HasEnded: false, DisconnectedMs: { } sinceMs })
                atMs = Math.Min(atMs, sinceMs + GraceMs);
        }

        return atMs;
    }

    private void ShutDown(string reason)
    {
        StopPart(() => Zone?.Stop());
        StopPart(() => Seats?.Stop());
        StopPart(() => Effects?.Stop());
        StopPart(() => Requests.Stop(reason));
        StopPart(() => Router.Stop(reason));
        // Nobody hears these refusals any more, so clients repeat their calls on the next host.
        StopPart(() => Waiting.Stop(reason));
        StopPart(Modules.Stop);
        StopPart(Transactor.Scheduler.AbandonPostponed);
        StopPart(() => Shared?.Stop());
        Statistics?.Stop();
    }

    /// <summary>After a fault, any part may be broken. The others still have to release what they hold.</summary>
    private void StopPart(Action stop)
    {
        try
        {
            stop();
        }
#pragma warning disable CA1031
        catch (Exception exception)
#pragma warning restore CA1031
        {
            Log.LogShutdownFailed(Name, exception);
        }
    }

    private void Refresh()
    {
        if (Loop.TakeSnapshotFailure() is { } failure)
            Log.LogNoSnapshot(Name, failure);
        Meter.Measure(NowMs);
        Statistics?.Refresh(_queue.Count, _relays.Percent, NowMs);
    }

    private sealed class Output(WorldAuthority world) : ITransactorOutput
    {
        public void Send(ulong session, Kind kind, ReadOnlySpan<byte> payload)
        {
            if (world.Sessions.Find(session) is not { } found)
                return;
            if (kind is Kind.Delta or Kind.CallResult && payload.Length > SessionSender.PartBytesMax)
                world.Sender.SendInParts(found, kind, payload);
            else
                world.Sender.SendOrDefer(found, kind, payload);
        }

        public void ObservationReported(ulong session, int? hitAfterMs, bool? wasVisible)
        {
            if (world.Sessions.Find(session) is { } found)
                world.Moderation?.RecordObservation(found, hitAfterMs, wasVisible, world.NowMs);
        }

        public void ReducerRejected(string reducer, string reason) => world.Log.ReducerRejected(reducer, reason);

        public void CallLost(string reducer, PeerId sender, string reason) =>
            world.Log.CallLost(reducer, sender, reason);

        public void ReducerFailed(string reducer, Exception exception) => world.Log.ReducerFailed(reducer, exception);

        public void VisibilityFailed(string table, Exception exception) =>
            world.Log.RuleFailed($"the visibility method or the priority of the table {table}", exception);
    }
}
