using Egregore.Server.Core.Calling;
using Egregore.Server.Core.Effects;
using Egregore.Server.Core.Identity;
using Egregore.Server.Core.Immunity;
using Egregore.Server.Core.Joining;
using Egregore.Server.Core.Leaving;
using Egregore.Server.Core.Lifecycle;
using Egregore.Server.Core.Links;
using Egregore.Server.Core.Loop;
using Egregore.Server.Core.Movement;
using Egregore.Server.Core.Routing;
using Egregore.Server.Core.Sessions;
using Egregore.Server.Core.Shared;
using Egregore.Server.Core.Telemetry;
using Egregore.Server.Core.Zones;
using Egregore.World;
using Egregore.World.Journal;

namespace Egregore.Server.Core;

/// <summary>
/// Creates the parts of one world. Each is made from those before it, so the constructor reads as their layers, from
/// the bottom up. No part takes this class.
/// </summary>
internal sealed class WorldParts
{
    /// <summary>
    /// The length of the queues of commands and of the host's requests. More are refused as overload.
    /// </summary>
    private const int CommandsMax = 8_192;

    /// <param name="setup">What the host supplies for this world.</param>
    /// <param name="services">What all its worlds share.</param>
    /// <param name="work">What the loop will run, once it is started.</param>
    /// <exception cref="JournalStoreException">The journal cannot be read.</exception>
    /// <exception cref="SchemaRefusedException">This version of the game cannot migrate the stored rows.</exception>
    public WorldParts(WorldSetup setup, AuthorityServices services, ILoopWork work)
    {
        var settings = Settings = new WorldSettings(setup.Game, setup.Definition, setup.Options, setup.Kind);
        var (game, options, time) = (settings.Game, settings.Options, services.Time);
        // The trimmer removes zones and statistics from a browser's server.
        var hasZones = !OperatingSystem.IsBrowser() && settings.HasZones;

        // Sessions and rows.
        Log = new WorldLog(setup.Log, time);
        Sessions = new SessionTable(options, settings.IsRoom ? new(options.SessionsMax) : services.Departed);
        Seats = new SeatTable(Sessions);
        Sender = new SessionSender(options, options.SessionsMax + settings.SpectatorsMax, Log, time);
        Queue = new CommandQueue(CommandsMax, services.Budgets);
        var output = new TransactorOutput(Sessions, Sender, Log);
        var transactor = Transactor = Recover(setup, services, output);
        Downtime = new Downtime(transactor.WorldTimeMs, time.NowMs());
        if (setup.Shared is var (data, name) && SharedData.IsUsedBy(setup.Definition))
        {
            Shared = new SharedLink(data, transactor, name, setup.Store, options.Shared)
            {
                AddressOf = player => Sessions.Find(player)?.Address,
            };
        }

        Waiting = new WaitingCalls(time);
        Modules = new ModuleSet(transactor.Db, Sender, Log);
        Attendance = new RatedAttendance(transactor, Sessions);
        if (setup.OpensOnDemand)
            transactor.Sessions.AwaitResume(time.NowMs());
        var gameLog = ConnectGameLog(services);
        if (setup.Definition.FindReducer(EffectCalls.Reducer) is not null)
            Effects = new EffectRunner(settings, transactor, Sessions, services, gameLog, setup.Log);

        // The room.
        Room = new RoomState(game, transactor, isZone: settings.Kind == WorldKind.Zone);
        if (setup.Room is { } room)
        {
            var idleSeconds = game.RoomIdleSeconds;
            RoomSeats = new RoomSeats(options, Sessions, transactor, room, Room, idleSeconds, services.Visits, Log);
            Pace = new RoomPace(idleSeconds, options, Sessions, services.Slots, HasFastLoops(setup.Definition));
            Ending = new RoomEnding(game, transactor, Room, Effects, Log);
        }

        Carried = new CarriedRows(game, transactor, Log);
        Status = new RoomStatus(transactor, Room, Pace, setup.Room);

        // The netcode.
        Links = new LinkControl(settings, transactor.Db, Sessions, services);
        Ice = new IceLogins(options, Sessions, Links, time);
        Shedder = new LoadShedder(options.ZoneLoad, dilatesTime: hasZones);
        Suspects = new Suspects(Log);
        var kicked = new KickQueue();
        transactor.Context.Kicked = kicked.Add;
        var motion = Motion = new MotionParts(
            settings,
            transactor,
            Sessions,
            Seats,
            Sender,
            Links,
            kicked,
            Suspects,
            Shedder,
            Downtime,
            Log,
            services
        );
        var seating = motion.Seating;
        output.Observed += (session, hitAfterMs, wasVisible) =>
            motion.Moderation.RecordObservation(session, hitAfterMs, wasVisible, time.NowMs());
        if (setup.Definition.Bot is not null)
        {
            Bots = new BotSeating(
                transactor,
                Sessions,
                Seats,
                Room,
                RoomSeats,
                seating,
                motion.Positions,
                motion.Inputs,
                Log,
                time
            );
        }

        // Leaving.
        var bans = new Bans(game, transactor, services.Sanctions, setup.Faults);
        DropHooks = new DropHooks(game, transactor, Sessions, Room, Log);
        var departures = new Departures(
            settings,
            transactor,
            Sessions,
            Sender,
            RoomSeats,
            seating,
            Bots,
            Modules,
            DropHooks,
            Attendance,
            Log,
            time
        );
        Kicks = new Kicks(options, kicked, Sessions, Seats, departures, Bots);
        Sweeper = new SessionSweeper(settings, transactor, Sessions, Room, departures, bans, Kicks, Attendance, Log);

        Loop = new WorldLoop(transactor, setup.Store, work, LoopOptionsOf(settings), time, setup.Schedulers);
        try
        {
            // The host's requests, and other zones.
            Schedule = new TickSchedule(options.TickRateHz);
            Health = new WorldHealth(settings.Name, Loop, transactor.Context, Log, time);
            Requests = new HostRequests(transactor, Loop, Room, Status, Waiting, time, CommandsMax);
            Accounts = new AccountSync(
                game,
                Settings.RoomName,
                services.Accounts,
                transactor,
                Sessions,
                Requests,
                bans,
                Kicks,
                departures,
                time
            );
            Checkpoints = new Checkpoints(
                game,
                transactor,
                Loop,
                Sessions,
                Schedule,
                motion.Positions,
                Bots,
                motion.Rollback,
                services.IsHostedByPlayer
            );
            Orders = new OrderHandler(
                transactor,
                Room,
                Status,
                RoomSeats,
                Requests,
                Accounts,
                Checkpoints,
                services.Random
            );
            Uploads = new Uploads(settings, transactor, Sender);
            var ghosts = hasZones ? new ZoneGhosts(Seats, seating, Loop, settings.Motion.StateSizeBytes) : null;
            var chat = new ChatRelay(
                options,
                Sessions,
                transactor,
                services.Sanctions,
                Waiting,
                ghosts,
                game.Hooks.FiltersChat,
                time
            );
            if (!OperatingSystem.IsBrowser() && ghosts is not null)
            {
                Zone = new ZoneRunner(
                    settings,
                    setup.Zone,
                    transactor,
                    Loop,
                    Sessions,
                    seating,
                    motion.Positions,
                    ghosts,
                    Bots,
                    departures,
                    Uploads,
                    Modules,
                    Links,
                    chat,
                    Shedder,
                    services,
                    setup.Log
                );
            }

            // Calls and ticks.
            var loopTime = new LoopTime(Loop, services.Budgets, time);
            var calls = new CallRunner(
                settings,
                transactor,
                Room,
                Waiting,
                setup.Faults,
                Accounts,
                Kicks,
                motion.Rewind,
                Zone,
                loopTime,
                time
            );
            HeldCalls = new HeldCalls(settings.Clock, calls, motion.Inputs, motion.Rewind);
            Ticks = new TickRunner(
                settings,
                transactor,
                services.Datagrams,
                Queue,
                motion.Stepped,
                HeldCalls,
                Bots,
                motion.Rollback,
                Pace,
                time
            );
            Updates = new UpdateSender(
                settings,
                transactor,
                Sessions,
                Sender,
                Schedule,
                Shedder,
                motion.Bodies,
                motion.Stepped,
                motion.Neighbours,
                motion.Snapshots,
                motion.Corrections,
                motion.Rollback,
                Kicks,
                Sweeper
            );

            // Joining.
            Spawner = new Spawner(transactor, seating, Bots, Log);
            Admission = CreateAdmission(services, bans, departures, chat);

            // Clients' messages.
            var handlers = new MessageHandlers(
                motion.Inputs,
                motion.Rollback,
                new CallReceiver(settings, Uploads, HeldCalls, calls),
                HeldCalls,
                chat,
                Modules,
                Links,
                motion.Neighbours,
                motion.Levels,
                seating,
                motion.Moderation,
                new LocalJoins(settings, Admission, departures),
                departures
            );
            Commands = new CommandRunner(
                settings,
                Loop,
                loopTime,
                Queue,
                handlers,
                Admission,
                Accounts,
                Kicks,
                Status,
                time
            );
            Router = new MessageRouter(settings, Sessions, Queue, services, ghosts, Links, Log);

            // Measurements.
            Load = new LoadMonitor(settings, transactor, Loop, Sessions, Shedder, Zone, Pace, Log);
            LateTicks = new LateTicks(settings, Loop, transactor.Profile, Log);
            Meter = new WorldMeter(
                settings.RoomName,
                Loop,
                LateTicks,
                Sessions,
                motion.Bodies,
                services.Activity,
                time.NowMs()
            );
            if (!OperatingSystem.IsBrowser() && setup.HostReports is { } reports)
            {
                Statistics = new WorldStatistics(
                    settings,
                    transactor,
                    Loop,
                    Sessions,
                    motion.Bodies,
                    motion.Corrections,
                    calls,
                    Meter,
                    Zone?.Load,
                    services.Reputation,
                    Modules,
                    reports
                );
            }

            var bots = new ModuleBots(
                motion.ModuleBotsMax,
                transactor,
                Seats,
                motion.Bodies,
                seating,
                Room,
                Waiting,
                Carried,
                time
            );
            ForModules = new ModuleAccess(
                settings,
                services,
                transactor,
                Loop,
                Sessions,
                Seats,
                Sender,
                motion.Bodies,
                bots,
                chat,
                Links,
                Ice,
                Waiting,
                Shedder,
                Shared,
                Zone
            );
        }
        catch
        {
            // The journal writer has joined its scheduler, which other worlds may share.
            Loop.Dispose();
            throw;
        }
    }

    public WorldSettings Settings { get; }

    public WorldLog Log { get; }

    public SessionTable Sessions { get; }

    public SeatTable Seats { get; }

    public SessionSender Sender { get; }

    public CommandQueue Queue { get; }

    public Transactor Transactor { get; }

    public Downtime Downtime { get; }

    /// <summary>Null if the game has no shared tables.</summary>
    public SharedLink? Shared { get; }

    public WaitingCalls Waiting { get; }

    public ModuleSet Modules { get; }

    public RatedAttendance Attendance { get; }

    /// <summary>Null if the game has no effects.</summary>
    public EffectRunner? Effects { get; }

    public RoomState Room { get; }

    /// <summary>Null for the main world and for zones.</summary>
    public RoomSeats? RoomSeats { get; }

    /// <inheritdoc cref="RoomSeats"/>
    public RoomPace? Pace { get; }

    /// <inheritdoc cref="RoomSeats"/>
    public RoomEnding? Ending { get; }

    public CarriedRows Carried { get; }

    public RoomStatus Status { get; }

    public LinkControl Links { get; }

    public IceLogins Ice { get; }

    public LoadShedder Shedder { get; }

    public Suspects Suspects { get; }

    public MotionParts Motion { get; }

    /// <summary>Null if the game has no <c>[Bot]</c> method.</summary>
    public BotSeating? Bots { get; }

    public DropHooks DropHooks { get; }

    public Kicks Kicks { get; }

    public SessionSweeper Sweeper { get; }

    public WorldLoop Loop { get; }

    public TickSchedule Schedule { get; }

    public WorldHealth Health { get; }

    public HostRequests Requests { get; }

    public AccountSync Accounts { get; }

    public Checkpoints Checkpoints { get; }

    public OrderHandler Orders { get; }

    public Uploads Uploads { get; }

    /// <summary>Null if the world is not divided into zones.</summary>
    public ZoneRunner? Zone { get; }

    public HeldCalls HeldCalls { get; }

    public TickRunner Ticks { get; }

    public UpdateSender Updates { get; }

    public Spawner Spawner { get; }

    public Admission Admission { get; }

    public CommandRunner Commands { get; }

    public MessageRouter Router { get; }

    public LoadMonitor Load { get; }

    public LateTicks LateTicks { get; }

    public WorldMeter Meter { get; }

    /// <summary>Null for a room: only the main world has detailed statistics.</summary>
    public WorldStatistics? Statistics { get; }

    public ModuleAccess ForModules { get; }

    private static bool HasFastLoops(WorldDefinition definition) =>
        definition.Reducers.Any(one => one.EveryMs is > 0 and < 1_000 || one.Name == EngineNames.Tick);

    private static WorldLoopOptions LoopOptionsOf(WorldSettings settings)
    {
        var options = settings.Options;
        // A bounded journal has to be compacted before it is full.
        var compactedBytes = options.JournalBytesMax == 0 ? long.MaxValue : options.JournalBytesMax / 8;
        return new WorldLoopOptions
        {
            TickRateHz = options.TickRateHz,
            FollowsMotion = settings.HasTicks,
            SnapshotEveryBytes = Math.Min(options.SnapshotEveryBytes, compactedBytes),
        };
    }

    /// <summary>Opens the journal, and rebuilds the tables from it.</summary>
    private Transactor Recover(WorldSetup setup, AuthorityServices services, TransactorOutput output)
    {
        var options = new TransactorOptions
        {
            SessionsMax = 2 * (Settings.Options.SessionsMax + Settings.SpectatorsMax),
            ResumeWithinMs = Settings.GraceMs,
            // Loops run in the server's ticks, so the time between two of these is not a delay.
            LoopCatchUpMsMax = Math.Max(new TransactorOptions().LoopCatchUpMsMax, 2_000 / Settings.Options.TickRateHz),
            RandomSecret = services.Random.NextBytes(32),
        };
        // A player's device has neither an operator nor a backup.
        var acceptsLoss =
            services.IsHostedByPlayer || services.AcceptedLosses.TryTake(Settings.RoomName, services.Time.NowMs());
        var world = setup.Shared is var (data, key) ? data.OpenWorld(key, setup.Store, Open) : Open(new());
        var transactor = world.Transactor;
        if (world.Damage is { } damage)
            Log.LogDamage(damage.ToString(), transactor.Transaction, world.SetAside ?? "");
        foreach (var step in world.Schema.Preview())
            Log.LogSchema(Settings.Name, step);
        transactor.Db.Meter.Clock = services.Time;
        transactor.Profile.Clock = services.Time;
        transactor.Db.PseudonymOf = player => services.Trust.PseudonymOf(player, setup.Definition.Options.Room);
        transactor.Scheduler.IsDropped = setup.Faults.IsDropped;
        transactor.Journal.RecordsAllCalls = services.IsHostedByPlayer && Settings.IsRollback;
        return transactor;

        RecoveredWorld Open(RecoveryOptions recovery) =>
            WorldRecovery.Open(
                setup.Definition,
                setup.Store,
                output,
                options,
                recovery with
                {
                    AcceptsLoss = acceptsLoss,
                }
            );
    }

    /// <summary>Gives reducers their <c>ctx.Log</c>.</summary>
    private GameLogWriter ConnectGameLog(AuthorityServices services)
    {
        var writer = new GameLogWriter(Settings.Name, services.Game.Log, services.Time);
        var ctx = Transactor.Context;
        ctx.Log = new GameLog(
            (level, text) =>
            {
                // A reducer that has missed a shared row runs again.
                if (Shared?.HasMissed != true)
                    writer.Write(level, ctx.Running?.Name, ctx.Sender, Seats.FindLocal(ctx.Sender)?.Name, text);
            }
        );
        return writer;
    }

    private Admission CreateAdmission(AuthorityServices services, Bans bans, Departures departures, ChatRelay chat)
    {
        var waiting = new WaitingHellos();
        var rules = new EntryRules(
            Settings,
            Transactor,
            Sessions,
            Room,
            RoomSeats,
            Status,
            bans,
            Kicks,
            departures,
            Bots
        );
        var welcomes = new Welcomes(Settings, Transactor, Links, Ice, Motion.Positions, Motion.Corrections, services);
        var binder = new SessionBinder(
            Settings,
            Transactor,
            Sessions,
            Seats,
            Sender,
            Status,
            RoomSeats,
            services.Activity,
            Links,
            Motion.Seating,
            Motion.Neighbours,
            HeldCalls,
            DropHooks,
            welcomes,
            Modules,
            Shared
        );
        var opener = new SessionOpener(
            Transactor,
            Sessions,
            Room,
            RoomSeats,
            rules,
            chat.Language,
            waiting,
            Spawner,
            Motion.Seating,
            departures,
            Attendance,
            binder,
            Zone,
            Shared
        );
        return new Admission(
            Settings,
            Transactor,
            Sessions,
            Room,
            Status,
            bans,
            Accounts,
            rules,
            waiting,
            opener,
            Ticks,
            Zone,
            Shared,
            services.Time
        );
    }
}
