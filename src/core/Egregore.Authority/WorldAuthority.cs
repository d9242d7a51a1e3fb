using System.Diagnostics;
using Egregore.Authority.Links;
using Egregore.Authority.Loop;
using Egregore.Authority.Movement;
using Egregore.Authority.Routing;
using Egregore.Authority.Sessions;
using Egregore.Authority.Telemetry;
using Egregore.Authority.Zones;
using Egregore.Wire;
using Egregore.World;
using Egregore.World.Journal;
using Egregore.World.Zones;

namespace Egregore.Authority;

/// <summary>
/// The authoritative server of one world, without I/O: the main world, a room, a zone, or a world in a test. Its host
/// supplies the clock, randomness, schedulers, the journal and connections.
/// </summary>
/// <remarks>
/// Connections hand their messages to <see cref="Router"/>, which queues commands for the loop. Commands wake the
/// loop and run at once, except that in a game with a motion, inputs and calls wait for their tick. Each tick steps the
/// simulation, runs the modules, and sends each session its deltas and snapshots in one write.
/// </remarks>
internal sealed partial class WorldAuthority : ITruthWork, IDisposable
{
    // How far back a walker may find itself after a crash.
    private const int KeepSeconds = 10;

    /// <summary>After so much time on commands, the loop ticks, and other worlds on its thread run.</summary>
    private const double CommandsMsMax = 2.5 * AddressBudgets.CommandMsMax;

    private readonly AuthorityOptions _options;
    private readonly ILogger _log;
    private readonly TimeProvider _time;
    private readonly RandomSource _random;
    private readonly Truth _truth;
    private readonly long _awayFromMs;
    private readonly SessionTable _sessions;
    private readonly CommandQueue _commands;
    private readonly AddressBudgets _budgets;
    private readonly Conduct _conduct;
    private readonly RelayMonitor _relays;
    private readonly TruthHost _host;
    private readonly MotionHost? _crowd;
    private readonly ModuleHost[] _modules = [];
    private readonly RoomSeats? _seats;
    private readonly RoomPace? _pace;
    private readonly List<Session> _unflushed = [];

    // Hellos of players who are between two zones: one for each connection, until its time for a hello is over.
    private readonly Queue<(Connection Connection, Greeting Greeting)> _onTheWay = [];
    private TokenBucket _rejectionLines = new(1, 10, 0);
    private TokenBucket _failureLines = new(1, 1, 0);
    private long _mispredictionLineMs;
    private int _rejectionsUnlogged;
    private long _tick;
    private long _tickBefore;
    private long _receivedMs;
    private bool _isResting;

    // The tick's rows were not durable when it sent its deltas.
    private bool _sendsAfterCommit;

    /// <summary>Recovers the world from its journal. It runs after <see cref="Start"/>.</summary>
    /// <exception cref="JournalStoreException">The journal cannot be read.</exception>
    /// <exception cref="SchemaRefusedException">This version of the game cannot take over the stored rows.</exception>
    public WorldAuthority(WorldSetup setup, AuthorityServices services)
    {
        var motion = setup.Definition.Motion is IMotion moving and not Still ? moving : null;
        var options = _options = setup.Options with
        {
            TickRateHz = motion?.TickRateHz ?? setup.Options.TickRateHz,
            ResumeSeconds = setup.Game.GraceSeconds ?? setup.Options.ResumeSeconds,
        };
        SendRateHz = Math.Min(setup.Options.TickRateHz, options.TickRateHz);
        _opensOnDemand = setup.ReachableSinceMs is not null;
        SpectatorsMax = setup.Room is null && setup.Definition.ZoneCells > 0 ? 0 : setup.Game.SpectatorsMax;
        (Game, _isMatch, _handlesDrops) = (setup.Game, setup.Room?.IsMatch == true, setup.Game.HandlesDrops);
        _log = setup.Log;
        _time = services.Time;
        _random = services.Random;
        _conduct = services.Conduct;
        (_accounts, _accountRules) = (services.Accounts, setup.Game.AccountRules);
        _serverKey = _accounts is null ? default : services.Trust.PublicKey;
        _sessions = new SessionTable(options);
        _relays = services.Relays;
        Links = new LinkHost(LinkHost.PolicyOf(setup.Game, setup.Definition, options), _sessions, services.Random);
        _budgets = services.Budgets;
        _commands = new CommandQueue(options.CommandsMax, _budgets);
        _truth = Recover(setup, services.Random);
        _truth.Db.PseudonymOf = player => services.Trust.PseudonymOf(player, setup.Definition.Options.Room);
        _truth.BeforeGroup = () => Array.ForEach(_modules, module => module.BeforeCommit(NowMs));
        _awayFromMs = _truth.WorldTimeMs;
        _room = new RoomState(setup.Game, _truth, isZone: ZoneId.TryParse(options.World, out var id) && id != default);
        Chat = new ChatHost(options, _sessions, _truth, setup.Game.FiltersChat, _time);
        if (setup.Room is { } room)
        {
            var idleSeconds = Game.RoomIdleSeconds;
            _seats = new RoomSeats(options, _sessions, _truth, room, _room, idleSeconds, services.Visits, OnRuleFailed);
            _pace = new RoomPace(idleSeconds, options, _sessions, services.Slots);
        }

        if (setup.ReachableSinceMs is { } sinceMs)
            _truth.AwaitResume(sinceMs);

        Definition = _truth.Definition;
        StartGameServices(services);
        if (Definition.Motion is IMotion rules)
        {
            _crowd = new MotionHost(this, setup.Game, rules, options, (uint)services.Random.Next(int.MaxValue));
            Moderation = new Moderation(_truth, _sessions, _conduct, _crowd);
            _truth.Context.Kicked = Moderation.Kick;
        }

        _host = new TruthHost(
            _truth,
            setup.Store,
            this,
            new TruthHostOptions
            {
                TickRateHz = options.TickRateHz,
                FollowsMotion = motion is not null,
                // A bounded journal has to be compacted before it is full.
                SnapshotEveryBytes =
                    options.JournalBytesMax == 0
                        ? options.SnapshotEveryBytes
                        : Math.Min(options.SnapshotEveryBytes, options.JournalBytesMax / 8),
            },
            _time,
            setup.Schedulers
        );
        _commands.Woken = _host.Wake;
        try
        {
            if (setup.Room is null && Definition.ZoneCells > 0 && _crowd is not null)
            {
                var zone = ZoneId.TryParse(options.World, out var named) ? named : default;
                Zone = new ZoneHost(
                    _truth,
                    zone,
                    _crowd,
                    _sessions,
                    services,
                    setup.Game.ZoneCellsMin,
                    options,
                    _host.Wake,
                    SendOn,
                    _log,
                    NowMs
                );
            }

            Router = new MessageRouter(options, Definition, _sessions, _commands, services, Zone?.Ghosts);
            foreach (var module in setup.Game.ActiveModules)
            {
                if (ModuleHost.Create(module, this, services) is { } created)
                    _modules = [.. _modules, created];
            }

            if (setup.HostReports is { } hostReports)
            {
                Statistics = new WorldStatistics(options, Definition, _host, _conduct, nowMs =>
                    Reports(hostReports, nowMs)
                );
            }

            StartRoom(NowMs);
            Refresh();
        }
        catch
        {
            // The journal writer has joined its scheduler, which other worlds may share.
            StopModules();
            _host.Dispose();
            throw;
        }
    }

    public WorldDefinition Definition { get; }

    /// <summary>How often a second it sends deltas and snapshots.</summary>
    public int SendRateHz { get; }

    /// <summary>The name of the world, the room or the zone.</summary>
    public string Name => _options.World;

    /// <summary>Receives the connections of this world's players.</summary>
    public MessageRouter Router { get; }

    public SessionTable Sessions => _sessions;

    public ChatHost Chat { get; }

    public LinkHost Links { get; }

    /// <summary>For the world's loop only.</summary>
    public Truth Truth => _truth;

    /// <summary>Null if the game has no motion. For the world's loop only.</summary>
    public MotionHost? Crowd => _crowd;

    /// <summary>Null if the game has no motion. For the world's loop only.</summary>
    public Moderation? Moderation { get; }

    /// <summary>Null: the world is whole.</summary>
    public ZoneHost? Zone { get; }

    /// <summary>Null for a room's world: reports are of the main one.</summary>
    public WorldStatistics? Statistics { get; }

    /// <summary>What ended the loop against its will; with the main world's, the process ends.</summary>
    public event Action<Exception>? Faulted;

    /// <summary>Whether that has happened.</summary>
    public bool HasFaulted { get; private set; }

    public LoadStep Step => Zone?.Load.Shedder.Step ?? LoadStep.Normal;

    public long NowMs => _time.GetUtcNow().ToUnixTimeMilliseconds();

    public void Start() => _host.Start();

    /// <summary>Asks for an iteration of the loop. Any thread.</summary>
    public void Wake() => _host.Wake();

    /// <summary>Lets the loop end: sessions are told, the journal takes what is left.</summary>
    public void BeginStop() => _host.BeginStop();

    /// <summary>Ends the loop and waits for it.</summary>
    public void Stop() => _host.Stop();

    public void Dispose() => _host.Dispose();

    private Truth Recover(WorldSetup setup, RandomSource random)
    {
        var options = new TruthOptions
        {
            SessionsMax = 2 * (_options.SessionsMax + SpectatorsMax),
            // Clients subscribe to every table. A subscription that is being changed counts twice.
            SubscriptionsPerSessionMax = Math.Min(ushort.MaxValue, 64 + (2 * setup.Definition.Tables.Count())),
            ResumeWithinMs = _options.ResumeSeconds * 1000L,
            // Loops run in the server's ticks, so the time between two of these is not a delay.
            LoopCatchUpMsMax = Math.Max(new TruthOptions().LoopCatchUpMsMax, 2_000 / _options.TickRateHz),
            RandomSecret = random.NextBytes(32),
        };
        var world = OpenJournal(setup, options);
        if (world.Damage is { } damage)
            LogDamage(_log, damage.ToString(), world.Truth.Transaction, world.SetAside ?? "");
        foreach (var step in world.Schema.Preview())
            LogSchema(_log, Name, step);
        world.Truth.Db.Meter.Clock = _time;
        world.Truth.BoundViews(setup.Game.ViewCells);
        return world.Truth;
    }

    public void Take(long nowMs)
    {
        if (!IsSlow)
            RunTicks(nowMs);
        Zone?.Take(nowMs);
        for (var left = _onTheWay.Count; left > 0 && _onTheWay.TryDequeue(out var hello); left--)
            Open(hello.Connection, hello.Greeting);
        RunCommands(nowMs);
        if (!IsSlow)
            RunTicks(nowMs);
        foreach (var module in _modules)
            module.Poll(nowMs);
        RunRequests();
        RemoveKicked(nowMs);
        if (!_host.IsFinishing)
            return;
        _effects?.Settle(nowMs);
        RunTicks(nowMs);
        StorePositions();
    }

    /// <summary>Runs the ticks that are due, except those whose inputs may still be in the queue.</summary>
    private void RunTicks(long nowMs) => _crowd?.Ticks.RunUntil(Math.Min(nowMs, _commands.OldestMs ?? nowMs), IsSlow);

    /// <summary>Charges an address for the loop's time since a timestamp, and returns that in milliseconds.</summary>
    private double ChargeLoopTime(string address, long started)
    {
        var ms = Math.Min(_time.GetElapsedTime(started).TotalMilliseconds, AddressBudgets.CommandMsMax);
        _budgets.ChargeLoopTime(address, ms);
        return ms;
    }

    private void RunCommands(long nowMs)
    {
        var totalMs = 0.0;
        while (_commands.TryTake(out var command, takesAll: _host.IsFinishing))
        {
            var started = _time.GetTimestamp();
            try
            {
                Run(command, nowMs);
            }
            finally
            {
                command.Return();
            }

            totalMs += ChargeLoopTime(command.Connection.Address, started);
            if (totalMs >= CommandsMsMax && !_host.IsFinishing)
            {
                _host.Wake();
                return;
            }
        }
    }

    private void Run(in Command command, long nowMs)
    {
        _receivedMs = command.ReceivedMs;
        if (_pace is not null && IsPlay(command))
            OnPlay(command.Session, nowMs);
        switch (command.Type)
        {
            case CommandType.Hello:
                Open(command.Connection, command.Greeting!);
                break;
            case CommandType.Closed:
                Detach(command.Connection);
                break;
            case CommandType.Message
                when command.Session is { IsOpen: true } session && session.Connection == command.Connection:
                RestoreAccount(session, nowMs);
                MessageKinds.Find(command.Kind)!.OnLoop!(this, session, command.Payload, nowMs);
                break;
            case CommandType.Inputs when command.Session?.Connection == command.Connection:
                _crowd!.Ticks.ReceiveInputs(command.Session, command.Sequence, command.Payload, _receivedMs);
                break;
            case CommandType.Excess when command.Session?.Connection == command.Connection:
                MessageKinds.Find(command.Kind)!.OnExcess!(this, command.Session, command.Payload, nowMs);
                break;
        }

        // A kicked player's next call must not run.
        RemoveKicked(nowMs);
    }

    private void StorePositions()
    {
        foreach (var session in _sessions.All)
            _crowd?.Store(session);
    }

    public void Committed(GroupCommit commit)
    {
        ServerMeter.CommitMs.Record(commit.Elapsed.TotalMilliseconds);
        using var activity = ServerMeter.Activities.StartActivity(
            "journal.commit",
            ActivityKind.Internal,
            default(ActivityContext),
            startTime: commit.StartedAt
        );
        activity?.SetEndTime((commit.StartedAt + commit.Elapsed).UtcDateTime);
        SettleCalls(commit.Failure is null ? null : TruthHost.CannotStore);
        if (_sendsAfterCommit)
            _truth.Flush();
        _sendsAfterCommit = false;
        if (commit.Failure is null)
            return;
        if (_failureLines.TryTake(1, NowMs))
            LogJournal(_log, commit.Failure);
        // A join that was undone with the group has no session behind its connection.
        foreach (var session in _sessions.All)
        {
            if (session is { Connection: not null, IsMoving: false } && _truth.PeerOf(session.Id) is null)
            {
                EndNow(
                    session,
                    RefusalCode.StorageUnavailable,
                    TruthHost.CannotStore,
                    CloseStatus.TryAgainLater,
                    NowMs
                );
            }
        }
    }

    public void Tick(long tick, long nowMs)
    {
        var started = _time.GetTimestamp();
        (_tickBefore, _tick) = (_tick, tick);
        // Journal writes and clients' messages wake a slow room, too, and must not run its game.
        var runsGame = !IsSlow || IsTurn(_options.TickRateHz) || NextDeadlineMs() <= nowMs;
        if (runsGame)
        {
            RunTicks(nowMs);
            _crowd?.Update(nowMs);
            _truth.Tick(nowMs);
        }

        _effects?.Tick(nowMs);
        foreach (var module in runsGame ? _modules : [])
            module.Tick(nowMs);
        Zone?.Tick(nowMs);
        Moderation?.Tick(nowMs);
        _shared?.Leaderboards?.Tick(nowMs);
        var sendRateHz = Step >= LoadStep.FewerUpdates ? Math.Max(1, SendRateHz / 2) : SendRateHz;
        var sends = _tick * sendRateHz / _options.TickRateHz != _tickBefore * sendRateHz / _options.TickRateHz;
        if (sends)
        {
            _truth.Flush();
            // Calls run in the tick, so their outcomes would otherwise wait for the next one.
            _sendsAfterCommit = _crowd?.Ticks.HasTicks == true && _truth.DurableTransaction < _truth.Transaction;
        }

        SendBacklogs(nowMs);
        if (sends)
            _crowd?.Broadcast(nowMs);
        _crowd?.Ticks.Report(nowMs);
        RemoveKicked(nowMs);
        if (sends)
            CloseIfEnded(nowMs);
        foreach (var session in _sessions.All)
            session.Flush();
        _unflushed.Clear();
        if (IsTurn(Math.Max(1, _options.TickRateHz / 4)))
            Sweep(nowMs);
        if (IsTurn(KeepSeconds * _options.TickRateHz))
            StorePositions();

        var elapsed = _time.GetElapsedTime(started).TotalMilliseconds;
        ServerMeter.TickMs.Record(elapsed);
        Statistics?.TickDone(elapsed);
        if (!IsTurn(_options.TickRateHz))
            return;
        _relays.Tick(_log, nowMs);
        Zone?.Measure(_host.TakeLoadPercent(), nowMs);
        _pace?.Update(_host.TakeLoadPercent(), nowMs);
        Refresh();
    }

    /// <summary>Whether what happens once in so many ticks is to happen in this one. Some are skipped.</summary>
    private bool IsTurn(int every) => _tick / every != _tickBefore / every;

    /// <summary>
    /// A world in which nothing moves wakes up twice a second, and for what its rules have planned. A slow room wakes
    /// up once a second, and for its deadlines.
    /// </summary>
    public int RestTicks
    {
        get
        {
            var isBusy = _backlogged.Count > 0 || _commands.HasPostponed || _effects is { IsBusy: true };
            if (IsSlow && !isBusy)
                return RestUntil(_options.TickRateHz, NextDeadlineMs(), NowMs);
            _isResting =
                !isBusy
                && _crowd is { IsBusy: false }
                && Array.TrueForAll(_modules, static module => module.IsIdle)
                && Zone is not { IsBusy: true }
                && Step < LoadStep.FewerUpdates;
            return _isResting ? RestUntil(Math.Max(1, _options.TickRateHz / 2), _truth.NextCallMs, NowMs) : 0;
        }
    }

    /// <summary>The ticks before the next multiple of a period, or before a call if that is due earlier.</summary>
    private int RestUntil(int periodTicks, long? callMs, long nowMs)
    {
        var toFrame = periodTicks - 1 - (_tick % periodTicks);
        var toCallMs = Math.Min(1_000, (callMs ?? long.MaxValue) - nowMs);
        var toCall = (toCallMs * _options.TickRateHz / 1_000) - 1;
        return (int)Math.Max(0, Math.Min(toFrame, toCall));
    }

    /// <summary>Queues a message, which leaves at the end of this iteration of the loop.</summary>
    public bool Send(Session session, Kind kind, ReadOnlySpan<byte> payload)
    {
        if (!session.Send(kind, payload))
            return false;
        if (_unflushed.Count < _options.SessionsMax + SpectatorsMax)
            _unflushed.Add(session);
        return true;
    }

    /// <summary>Answers do not wait for the tick.</summary>
    public void EndTurn()
    {
        Zone?.Settle(NowMs);
        _seats?.Update(NowMs);
        _commands.WakesAlways = IsSlow || _isResting;
        if (_opensOnDemand)
            PublishTimes(NowMs);
        foreach (var session in _unflushed)
            session.Flush();
        _unflushed.Clear();
    }

    public void Stopped()
    {
        Refresh();
        PublishTimes(NowMs);
        ShutDown("the server is going down");
    }

    private void ShutDown(string why)
    {
        Zone?.Stop();
        _seats?.Stop();
        _effects?.Stop();
        _hasStopped = true;
        SettleCalls(why);
        FailRequests();
        foreach (var connection in _sessions.Connections)
            connection.Close(RefusalCode.Stopping, why, CloseStatus.GoingAway);
        StopModules();
        _truth.AbandonPostponed();
        _shared?.Stop();
    }

    void ITruthWork.Faulted(Exception exception)
    {
        // The journal holds what was acknowledged, and players reconnect to the next host of the world.
        HasFaulted = true;
        if (exception is JournalStoreException { IsTaken: true })
            LogTaken(_log, _options.World, exception.Message);
        else
            LogFault(_log, exception);
        ShutDown("the world goes on elsewhere");
        Faulted?.Invoke(exception);
    }

    private void Refresh() =>
        Statistics?.Refresh(_truth, _sessions, _crowd, Zone?.Load.Zones ?? [], _commands.Count, _relays.Percent, NowMs);

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "{Damage} The world continues from its last good transaction, "
            + "{Transaction}; the damaged file is kept as {Aside}"
    )]
    private static partial void LogDamage(ILogger log, string damage, ulong transaction, string aside);

    [LoggerMessage(Level = LogLevel.Information, Message = "schema of {World}: {Step}")]
    private static partial void LogSchema(ILogger log, string world, string step);

    [LoggerMessage(Level = LogLevel.Error, Message = "{Rule} failed")]
    private static partial void LogRule(ILogger log, string rule, Exception exception);

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "player {Player} is being corrected all the time. Either its inputs keep arriving late (its round "
            + "trip is {RttMs} ms), or the motion's step is not deterministic, or the client is modified"
    )]
    private static partial void LogMispredicts(ILogger log, PeerId player, int rttMs);

    [LoggerMessage(Level = LogLevel.Error, Message = "journal: {Failure}; calls and joins are refused")]
    private static partial void LogJournal(ILogger log, string failure);

    [LoggerMessage(Level = LogLevel.Warning, Message = "world {World}: {Why}")]
    private static partial void LogTaken(ILogger log, string world, string why);

    [LoggerMessage(Level = LogLevel.Critical, Message = "the world's loop ended")]
    private static partial void LogFault(ILogger log, Exception exception);

    [LoggerMessage(Level = LogLevel.Error, Message = "reducer {Reducer} failed; its transaction left no trace")]
    private static partial void LogReducer(ILogger log, string reducer, Exception exception);

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "reducer {Reducer} was rejected, and all that it wrote or scheduled is undone: {Reason} "
            + "({Unlogged} earlier rejections were not logged)"
    )]
    private static partial void LogRejected(ILogger log, string reducer, string reason, int unlogged);

    private sealed class TruthOutput(WorldAuthority host) : ITruthOutput
    {
        public void Send(ulong session, Kind kind, ReadOnlySpan<byte> payload)
        {
            if (host._sessions.Find(session) is { } found && !host.TryDefer(found, kind, payload))
                host.Send(found, kind, payload);
        }

        public void Noted(ulong session, int? hitAfterMs, bool? couldKnow)
        {
            if (host._sessions.Find(session) is { } found)
                host.Moderation?.Noted(found, hitAfterMs, couldKnow, host.NowMs);
        }

        public void ReducerRejected(string reducer, string reason) => host.OnRejected(reducer, reason);

        public void CallLost(string reducer, PeerId sender, string reason) => host.OnLost(reducer, sender, reason);

        public void ReducerFailed(string reducer, Exception exception) => LogReducer(host._log, reducer, exception);

        public void VisibilityFailed(string table, Exception exception) =>
            host.OnRuleFailed($"the visibility method of the table {table}", exception, host.NowMs);
    }
}
