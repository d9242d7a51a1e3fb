using System.Diagnostics;
using System.Text;
using Egregore.Server.Identity;
using Egregore.Server.Photos;
using Egregore.Server.Rooms;
using Egregore.Server.Sessions;
using Egregore.Server.Sockets;
using Egregore.Server.Telemetry;
using Egregore.Server.Work;
using Egregore.Server.Zones;
using Egregore.Wire;
using Egregore.World;
using Egregore.World.Journal;
using Egregore.World.Zones;

namespace Egregore.Server.Hosting;

/// <summary>
/// The world on truth's thread, which <see cref="TruthHost"/> runs. Commands (hellos, actions, subscriptions) wake it
/// and are done at once; at each tick it takes reflex states, runs what is scheduled, flushes deltas and crowd frames,
/// and hands every session's outbox to the transport in one write.
/// </summary>
internal sealed partial class WorldHost : ITruthWork, IDisposable
{
    // How far back a walker may find itself after a crash.
    private const int KeepSeconds = 10;

    private readonly ServerOptions _options;
    private readonly ILogger _log;
    private readonly TimeProvider _time;
    private readonly Truth _truth;
    private readonly long _awayFromMs;
    private readonly SessionTable _sessions;
    private readonly CommandQueue _commands;
    private readonly Conduct _conduct;
    private readonly TruthHost _host;
    private readonly CrowdHost? _crowd;
    private readonly PhysicsHost? _physics;
    private readonly PhotoHost? _photos;
    private readonly RoomSeats? _seats;
    private readonly List<Session> _unflushed = [];

    // Hellos of players who are between two zones: one for each connection, until its time for a hello is over.
    private readonly Queue<(SessionConnection Connection, Greeting Greeting)> _onTheWay = [];
    private TokenBucket _rejectionLines = new(1, 10, 0);
    private TokenBucket _failureLines = new(1, 1, 0);
    private int _rejectionsUnlogged;
    private long _tick;
    private long _tickBefore;

    public WorldHost(
        ServerOptions options,
        Func<ITruthOutput, Truth> open,
        IJournalStore store,
        SessionTable sessions,
        CommandQueue commands,
        Conduct conduct,
        PhysicsHost? physics,
        PhotoHost? photos,
        WorkReporter? work,
        ZonedWorld? zones,
        HostThreads? threads,
        TimeProvider time,
        ILogger log,
        long? reachableSinceMs = null,
        RoomSeats? seats = null
    )
    {
        _options = options;
        _log = log;
        _time = time;
        _sessions = sessions;
        _commands = commands;
        _conduct = conduct;
        _truth = open(new TruthOutput(this));
        _awayFromMs = _truth.WorldTimeMs;
        _seats = seats;
        if (reachableSinceMs is { } sinceMs)
        {
            var recovered = _truth.AwaitResume(sinceMs);
            _seats?.Start(_truth, recovered, NowMs);
        }

        Definition = _truth.Definition;
        _crowd = Definition.Reflex is { } rules
            ? new CrowdHost(rules, options, sessions, conduct, _truth.States)
            : null;
        _host = new TruthHost(
            _truth,
            store,
            this,
            new TruthHostOptions
            {
                TickRateHz = options.TickRateHz,
                // A bounded journal has to be compacted before it is full.
                SnapshotEveryBytes =
                    options.JournalBytesMax == 0
                        ? options.SnapshotEveryBytes
                        : Math.Min(options.SnapshotEveryBytes, options.JournalBytesMax / 8),
            },
            time,
            threads
        );
        _commands.Woken = _host.Wake;
        _physics = physics;
        if (_physics is not null)
            _physics.Woken = _host.Wake;
        _photos = photos;
        if (_photos is not null)
            _photos.Woken = _host.Wake;
        if (zones is not null && Definition.ZoneCells > 0 && _crowd is not null)
        {
            // Physics runs in the main world only, so its land stays whole.
            if (physics is not null)
                zones = zones with { SideCellsMin = 0 };
            var zone = ZoneId.TryParse(options.World, out var named) ? named : default;
            Zone = new ZoneHost(_truth, zone, _crowd, sessions, zones, options, _host.Wake, SendOn, log, NowMs);
        }

        Statistics = work is null ? null : new WorldStatistics(options, Definition, _host, work, conduct);
        Refresh();
    }

    public WorldDefinition Definition { get; }

    /// <summary>Null: the world is whole.</summary>
    public ZoneHost? Zone { get; }

    /// <summary>Null for a room's world: reports are of the main one.</summary>
    public WorldStatistics? Statistics { get; }

    /// <summary>What ended the loop against its will; with the main world's, the process ends.</summary>
    public event Action<Exception>? Faulted;

    /// <summary>Whether that has happened.</summary>
    public bool HasFaulted { get; private set; }

    private LoadStep Step => Zone?.Load.Ladder.Step ?? LoadStep.Normal;

    private long NowMs => _time.GetUtcNow().ToUnixTimeMilliseconds();

    public void Start() => _host.Start();

    /// <summary>Lets the loop end: sessions are told, the journal takes what is left.</summary>
    public void BeginStop() => _host.BeginStop();

    /// <summary>Ends the loop and waits for it.</summary>
    public void Stop() => _host.Stop();

    public void Dispose() => _host.Dispose();

    public void Take(long nowMs)
    {
        Zone?.Take(nowMs);
        for (var left = _onTheWay.Count; left > 0 && _onTheWay.TryDequeue(out var hello); left--)
            Open(hello.Connection, hello.Greeting);
        while (_commands.TryTake(out var command))
        {
            try
            {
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
                        Run(session, command, nowMs);
                        break;
                    case CommandType.Excess
                        when command.Session?.Connection == command.Connection
                            && !command.Session.IsMoving
                            && ActionRequestView.TryRead(command.Payload, out var action) == VerifyError.None:
                        _truth.Decline(command.Session.Id, action.Request, RefusalCode.RateLimited, "too many actions");
                        break;
                    case CommandType.Removal when command.Session is { IsOpen: true } session:
                        Remove(session, Encoding.UTF8.GetString(command.Payload), nowMs);
                        break;
                }
            }
            finally
            {
                command.Return();
            }
        }

        _physics?.Take(_truth, nowMs);
        _photos?.ApplyAnswers(nowMs);
        AnswerReads();
        if (!_host.IsFinishing)
            return;
        _crowd?.TakeStates(_truth.Db, nowMs);
        KeepPlaces(nowMs);
    }

    private void KeepPlaces(long nowMs)
    {
        foreach (var session in _sessions.All)
            _crowd?.Keep(session, _truth, nowMs);
    }

    private void Run(Session session, in Command command, long nowMs)
    {
        switch (command.Kind)
        {
            // Not answered: the client says it again where it goes on.
            case Kind.Subscribe when session.IsMoving:
            case Kind.Action when Zone?.Leaves(session) == true:
                break;
            case Kind.Action:
                if (Statistics is not null)
                    Statistics.Actions++;
                _crowd?.TakeAction(session, command.Payload, _truth.Db, nowMs);
                _truth.Submit(session.Id, command.Payload, nowMs);
                break;
            case Kind.PeerLeave:
                if (PeerLeave.TryRead(command.Payload, out var leave) == VerifyError.None && leave!.Reason == "reload")
                    _seats?.Hold(session, nowMs);
                Leave(session, nowMs);
                break;
            case Kind.PhotoRequest when _photos is not null:
                _photos.Request(session, command.Payload, _truth.Db, isBusy: Step >= LoadStep.NoExtras, nowMs);
                break;
            case Kind.PhotoRequest:
                if (PhotoRequestView.TryRead(command.Payload, out var request) == VerifyError.None && !request.Cancel)
                    PhotoHost.Refuse(session, request.Photo, "this server has no pictures traced");
                break;
            case Kind.Attestation:
                _crowd?.Witnesses?.TakeAttestation(session, command.Payload, nowMs);
                break;
            case Kind.Account:
                _crowd?.Witnesses?.TakeAccount(session, command.Payload, _truth.Db, nowMs);
                break;
            case Kind.Vote:
                _crowd?.TakeVote(session, command.Payload, nowMs);
                break;
            default:
                if (_truth.Subscribe(session.Id, command.Payload) is var code and not RefusalCode.None)
                    ServerMeter.Refused(code);
                break;
        }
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
                    SessionConnection.CloseTryAgainLater,
                    NowMs
                );
            }
        }
    }

    public void Tick(long tick, long nowMs)
    {
        var started = Stopwatch.GetTimestamp();
        (_tickBefore, _tick) = (_tick, tick);
        _crowd?.TakeStates(_truth.Db, nowMs);
        _truth.Tick(nowMs);
        _physics?.Tick(_truth, nowMs);
        _photos?.Tick(nowMs);
        Zone?.Tick(nowMs);
        var updateTicks = Step >= LoadStep.FewerUpdates ? 2 : 1;
        if (IsTurn(updateTicks))
            _truth.Flush();
        SendBacklogs(nowMs);
        if (_crowd is not null && IsTurn(updateTicks * _crowd.FramePeriod))
            _crowd.Broadcast(tick, nowMs);
        while (_crowd?.TakeRemoved() is { IsOpen: true } removed)
            Remove(removed, _conduct.TextFor(removed.Peer, nowMs) ?? "", nowMs);
        foreach (var session in _sessions.All)
        {
            session.AnswerPing(nowMs);
            session.Flush();
        }

        _unflushed.Clear();
        if (IsTurn(Math.Max(1, _options.TickRateHz / 4)))
            Sweep(nowMs);
        if (IsTurn(KeepSeconds * _options.TickRateHz))
            KeepPlaces(nowMs);

        var elapsed = Stopwatch.GetElapsedTime(started).TotalMilliseconds;
        ServerMeter.TickMs.Record(elapsed);
        Statistics?.TickDone(elapsed);
        if (!IsTurn(_options.TickRateHz))
            return;
        Zone?.Measure(_host.TakeLoadPercent(), nowMs);
        Refresh();
    }

    /// <summary>Whether what happens once in so many ticks is to happen in this one. Some are skipped.</summary>
    private bool IsTurn(int every) => _tick / every != _tickBefore / every;

    /// <summary>
    /// Where peers carry movement, a calm world wakes up for crowd frames and for what its rules have planned.
    /// </summary>
    public int RestTicks
    {
        get
        {
            var nowMs = NowMs;
            if (
                _options.Authority == AuthorityMode.Server
                || _crowd is null
                || _backlogs.Count > 0
                || _crowd.IsWatching(nowMs)
                || _physics is { IsResting: false }
                || _photos is { Count: > 0 }
                || Zone is { IsBusy: true }
                || Step >= LoadStep.FewerUpdates
            )
            {
                return 0;
            }

            // Without frames there are still players who tell their places once a second, and are answered.
            var period = _crowd.IsAsked ? _crowd.FramePeriod : Math.Max(_crowd.FramePeriod, _options.TickRateHz / 2);
            var toFrame = period - 1 - (_tick % period);
            var toCallMs = Math.Min(1_000, (_truth.NextCallMs ?? long.MaxValue) - nowMs);
            var toCall = (toCallMs * _options.TickRateHz / 1_000) - 1;
            return (int)Math.Max(0, Math.Min(toFrame, toCall));
        }
    }

    /// <summary>Answers do not wait for the tick.</summary>
    public void EndTurn()
    {
        Zone?.Settle(NowMs);
        _seats?.Update(NowMs);
        foreach (var session in _unflushed)
            session.Flush();
        _unflushed.Clear();
    }

    public void Stopped()
    {
        Zone?.Stop();
        CloseConnections("the server is going down");
        Refresh();
    }

    private void CloseConnections(string why)
    {
        foreach (var connection in _sessions.Connections)
            connection.Close(RefusalCode.Stopping, why, SessionConnection.CloseGoingAway);
    }

    void ITruthWork.Faulted(Exception exception)
    {
        // The journal holds what was acknowledged, and players come back to whoever runs the world next.
        HasFaulted = true;
        if (exception is JournalStoreException { IsTaken: true })
            LogTaken(_log, _options.World, exception.Message);
        else
            LogFault(_log, exception);
        Zone?.Stop();
        CloseConnections("the world goes on elsewhere");
        Faulted?.Invoke(exception);
    }

    private void Refresh() =>
        Statistics?.Refresh(_truth, _sessions, _crowd, _physics, Zone?.Load.Zones ?? [], _commands.Count, NowMs);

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

    private sealed class TruthOutput(WorldHost host) : ITruthOutput
    {
        public void Send(ulong session, Kind kind, ReadOnlySpan<byte> payload)
        {
            if (
                host._sessions.Find(session) is not { } found
                || (kind == Kind.Delta && host.TryDefer(found, payload))
                || !found.Send(kind, payload)
            )
            {
                return;
            }

            if (host._unflushed.Count < host._options.SessionsMax)
                host._unflushed.Add(found);
        }

        public void Noted(ulong session, int? hitAfterMs, bool? couldKnow)
        {
            if (host._sessions.Find(session) is { } found)
                host._crowd?.Noted(found, hitAfterMs, couldKnow, host.NowMs);
        }

        public void ReducerRejected(string reducer, string reason)
        {
            if (!host._rejectionLines.TryTake(1, host.NowMs))
            {
                host._rejectionsUnlogged++;
                return;
            }

            LogRejected(host._log, reducer, reason, host._rejectionsUnlogged);
            host._rejectionsUnlogged = 0;
        }

        public void ReducerFailed(string reducer, Exception exception) => LogReducer(host._log, reducer, exception);
    }
}
