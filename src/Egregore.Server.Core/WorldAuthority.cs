using Egregore.Server.Core.Faults;
using Egregore.Server.Core.Loop;
using Egregore.Server.Core.Routing;
using Egregore.Server.Core.Sessions;
using Egregore.Server.Core.Telemetry;
using Egregore.Server.Core.Zones;
using Egregore.World;
using Egregore.World.Journal;

namespace Egregore.Server.Core;

/// <summary>
/// The authoritative server of one world, without I/O: the main world, a room, a zone, or a world in a test. Its host
/// supplies the clock, randomness, schedulers, the journal and connections. This class decides the order in which its
/// <see cref="Parts"/> run. Unless a part says otherwise, only the world's loop may use it.
/// </summary>
/// <remarks>
/// Connections hand their messages to <see cref="Router"/>, which queues commands for the loop. Commands wake the
/// loop and run at once, except that in a game with a motion, inputs and calls wait for their tick. Each tick steps the
/// simulation, runs the modules, and sends each session its deltas and snapshots in one write.
/// </remarks>
internal sealed class WorldAuthority : ILoopWork, IDisposable
{
    private readonly AuthorityServices _services;
    private readonly WorldParts _parts;
    private readonly bool _opensOnDemand;
    private bool _isResting;
    private volatile bool _hasStopped;

    /// <summary>Recovers the world from its journal. It runs once its <see cref="Loop"/> is started.</summary>
    /// <exception cref="JournalStoreException">The journal cannot be read.</exception>
    /// <exception cref="SchemaRefusedException">This version of the game cannot migrate the stored rows.</exception>
    public WorldAuthority(WorldSetup setup, AuthorityServices services)
    {
        _services = services;
        _opensOnDemand = setup.OpensOnDemand;
        Faults = setup.Faults;
        _parts = new WorldParts(setup, services, this);
        try
        {
            Start(setup.FormerHost);
        }
        catch
        {
            _parts.Modules.Stop();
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

    /// <summary>Whether its loop has ended, in order or by a fault. Any thread.</summary>
    public bool HasStopped => _hasStopped;

    public FaultHistory Faults { get; }

    /// <summary>For hosts, which need more than the members below, and for tests.</summary>
    public WorldParts Parts => _parts;

    public WorldSettings Settings => _parts.Settings;

    public Game Game => Settings.Game;

    public WorldDefinition Definition => Settings.Definition;

    /// <inheritdoc cref="WorldSettings.Name"/>
    public string Name => Settings.Name;

    public Transactor Transactor => _parts.Transactor;

    public WorldLoop Loop => _parts.Loop;

    /// <summary>Receives the connections of this world's players.</summary>
    public MessageRouter Router => _parts.Router;

    /// <summary>Runs the host's reads and calls.</summary>
    public HostRequests Requests => _parts.Requests;

    public SessionTable Sessions => _parts.Sessions;

    public RoomStatus Status => _parts.Status;

    public long NowMs => _services.Time.NowMs();

    /// <summary>
    /// A world in which nothing moves wakes up twice a second, and for its scheduled calls. A slow room wakes
    /// up once a second, and for its deadlines.
    /// </summary>
    public int RestTicks
    {
        get
        {
            var tickRateHz = Settings.Options.TickRateHz;
            var hasBacklog = HasBacklog();
            if (IsSlow && !hasBacklog)
                return _parts.Schedule.TicksUntil(tickRateHz, NextDeadlineMs() - NowMs);
            _isResting = !hasBacklog && IsStill();
            if (!_isResting)
                return 0;
            var nextCallMs = Transactor.Scheduler.NextDueMs ?? long.MaxValue;
            return _parts.Schedule.TicksUntil(Math.Max(1, tickRateHz / 2), nextCallMs - NowMs);
        }
    }

    private bool AwaitsAnswer => _parts.Effects is { IsBusy: true } || _parts.Zone is { IsHandingOff: true };

    private bool IsSlow => _parts.Pace is { IsSlow: true };

    public void Dispose() => Loop.Dispose();

    /// <summary>For a clock that jumps: when more than a tick or a fast loop is due next; null if nothing is.</summary>
    /// <param name="loopMsMin">The shortest period of a loop that counts.</param>
    public long? NextDueMs(int loopMsMin)
    {
        var nowMs = NowMs;
        var hasPlayers = Transactor.Sessions.All.Any(session => session.DisconnectedMs is null);
        if (hasPlayers || AwaitsAnswer || Transactor.Scheduler.IsHeldUp)
            return nowMs;
        var dueMs = Definition
            .Reducers.Where(reducer => reducer.EveryMs >= loopMsMin)
            .Select(loop => nowMs - (nowMs % loop.EveryMs) + loop.EveryMs)
            .Append(NextDeadlineMs())
            .Min();
        return dueMs == long.MaxValue ? null : dueMs;
    }

    /// <summary>For a host whose clock is paused: runs the calls and sends the rows that wait for a tick.</summary>
    public void ServeWithoutTick()
    {
        if (Loop.HasThrown)
            return;
        foreach (var session in Sessions.All)
            _parts.HeldCalls.RunAllOf(session);
        Transactor.Replicator.Flush();
        _parts.Sender.FlushAll(Sessions);
    }

    /// <summary>Takes what has arrived since the last iteration.</summary>
    void ILoopWork.Take(long nowMs)
    {
        _parts.Carried.Forget();
        // A command must not see a world that is behind its own arrival.
        RunTicksUnlessSlow(nowMs);
        // Another zone's handoff comes before the hello of the player that it brings.
        _parts.Zone?.Process(nowMs);
        // What has waited goes before what is new.
        ContinueSharedWork(nowMs);
        _parts.Admission.RetryWaiting();
        _parts.Commands.RunQueued(nowMs);
        // Inputs that were still in the queue have held these ticks back.
        RunTicksUnlessSlow(nowMs);
        _parts.Modules.Poll(nowMs);
        Requests.RunQueued();
        // Any of the above may have kicked a player, or freed a seat for a bot.
        _parts.Kicks.Execute(nowMs);
        _parts.Bots?.Update();
        if (Loop.IsFinishing)
            Finish(nowMs);
    }

    void ILoopWork.Tick(long tick, long nowMs)
    {
        var started = _services.Time.GetTimestamp();
        using var phase = Transactor.Profile.Enter(Phases.Upkeep);
        _parts.Schedule.Advance(tick);
        // Players hear that there are strangers before any is introduced to them.
        _parts.Links.Tick();
        // Everything that changes rows or positions runs before the updates, so that it is sent in this tick.
        RunGame(nowMs);
        _parts.Ending?.Tick(nowMs);
        _parts.Zone?.Tick(nowMs);
        _parts.Motion.Moderation.Tick(nowMs);
        _parts.Shared?.Leaderboards?.Tick(nowMs);
        _parts.Uploads.Tick(NowMs);
        _parts.Updates.Send(nowMs);
        // Upkeep comes after them, so that it delays no update.
        if (_parts.Schedule.IsNewQuarter)
            Sweep(nowMs);
        _parts.Checkpoints.Tick(nowMs);
        CountTick(_services.Time.GetElapsedTime(started).TotalMilliseconds, nowMs);
        if (_parts.Schedule.IsNewSecond)
            EndSecond(nowMs);
    }

    void ILoopWork.Committed(GroupCommit commit)
    {
        ServerMeter.Committed(commit);
        Requests.Settle(commit.Failure is null ? null : WorldLoop.CannotStore);
        _parts.Updates.OnCommitted(NowMs);
        if (commit.Failure is null)
            return;
        _parts.Log.JournalFailed(commit.Failure);
        _parts.Sweeper.EndUndoneJoins(NowMs);
    }

    /// <summary>Answers do not wait for the tick.</summary>
    void ILoopWork.EndTurn()
    {
        _parts.Zone?.Settle(NowMs);
        _parts.RoomSeats?.Update(NowMs);
        Loop.SetPrice(_parts.Pace?.Price ?? 1);
        _parts.Queue.WakesAlways = IsSlow || _isResting;
        if (_opensOnDemand)
            PublishStatus();
        _parts.Sender.FlushQueued();
    }

    void ILoopWork.Stopped()
    {
        Refresh();
        PublishStatus();
        ShutDown("the server is going down");
    }

    void ILoopWork.Faulted(Exception exception)
    {
        // The journal holds what was acknowledged, and players reconnect to the next instance of the world.
        HasFaulted = true;
        var fault = WorldFault.Of(exception, Transactor.Scheduler.Running);
        if (exception is JournalStoreException)
            _parts.Log.LogStorageStop(Name, exception.Message);
        else
            _parts.Log.LogFault(Name, fault.Running, fault.Exception);
        StopPart(() => _parts.Shared?.OnFaulted());
        ShutDown(fault.IsTaken ? "the world is moving to another host" : "the world is restarting");
        Faulted?.Invoke(fault);
    }

    private void Start(PeerId? formerHost)
    {
        Loop.SetPrice(_parts.Pace?.Price ?? 1);
        _parts.Queue.Woken = Loop.Wake;
        _parts.Shared?.Wake = Loop.Wake;
        Transactor.Journal.BeforeGroup = () =>
        {
            _parts.Modules.BeforeCommit(NowMs);
            _parts.Checkpoints.BeforeGroup();
        };
        if (Settings.SpectatorsMax > 0)
            Transactor.Replicator.CameraOf = peer => Sessions.Find(peer)?.Seat.Camera;
        Transactor.Replicator.PredictingSessionOf = seat =>
            Sessions.Find(seat)?.Device is { } device && _parts.Motion.Inputs.HasPredictor(device) ? device.Id : 0;

        // The loop does not run yet, so nothing could try again later.
        _parts.Shared?.MayBlock = true;
        _parts.Modules.Start(Game.ActiveModules, module => new WorldModuleContext(module, _parts.ForModules));
        Resume(formerHost is { } id ? [.. Enumerable.Range(0, Game.LocalPlayersMax).Select(id.LocalSeat)] : [], NowMs);
        _parts.Shared?.MayBlock = false;
        Refresh();
    }

    /// <summary>Restores what the journal does not hold, and tells the game what has happened meanwhile.</summary>
    /// <param name="gone">The players that the world does not wait for.</param>
    /// <param name="nowMs">The server's clock.</param>
    private void Resume(PeerId[] gone, long nowMs)
    {
        Status.Start(Settings.IsRoom, nowMs);
        _parts.Ending?.StopPlay();
        // The stored match and the carried rows are newer than what the hooks rebuild, and replace that.
        _parts.Spawner.RebuildRows(nowMs);
        var hasMatch = _parts.Motion.Rollback?.Recover(gone, areRowsCarried: _parts.Carried.AreStored, nowMs);
        _parts.Carried.Restore(hasMatch == true);
        _parts.Bots?.Update();
        Outages.End(Game, Transactor, _parts.Downtime.StartMs, nowMs);
        // A restart has dropped everybody.
        _parts.DropHooks.ReportAll(nowMs);
        _parts.Bots?.StandInAfterRestart(gone);
        _parts.RoomSeats?.Update(nowMs);
        PublishStatus();
    }

    private void PublishStatus()
    {
        Status.Publish(AwaitsAnswer, NowMs);
        _parts.Ending?.Publish();
    }

    private void RunTicksUnlessSlow(long nowMs)
    {
        if (!IsSlow)
            _parts.Ticks.RunDue(nowMs);
    }

    private void RunGame(long nowMs)
    {
        // Journal writes and clients' messages wake a slow room, too, and must not run its game.
        var isDue = !IsSlow || _parts.Schedule.IsNewSecond || NextDeadlineMs() <= nowMs;
        if (isDue)
        {
            _parts.Ticks.RunDue(nowMs);
            _parts.Motion.Seating.Tick(nowMs);
            Transactor.Tick(nowMs);
        }

        _parts.Effects?.Tick(nowMs);
        if (!isDue)
            return;
        using var phase = Transactor.Profile.Enter(Phases.Modules);
        _parts.Modules.Tick(nowMs);
    }

    /// <summary>Runs what has waited for shared rows at once, since this node's turn to write may be short.</summary>
    private void ContinueSharedWork(long nowMs)
    {
        if (_parts.Shared is not { } shared)
            return;
        shared.MayBlock = Loop.IsFinishing;
        if (!shared.TakeNews() && !Loop.IsFinishing)
            return;
        _parts.Ticks.RunDue(nowMs);
        Transactor.Tick(nowMs);
        _parts.DropHooks.ReportAll(nowMs);
        _parts.Effects?.Settle(nowMs);
        _parts.Waiting.Retry();
    }

    private void Sweep(long nowMs)
    {
        _parts.Waiting.Retry();
        _parts.Accounts.Refresh(nowMs);
        _parts.Sweeper.Sweep(nowMs);
        _parts.DropHooks.ReportAll(nowMs);
        _parts.Attendance.Update(nowMs);
        _parts.Ice.RenewDue(nowMs);
    }

    private void CountTick(double ms, long nowMs)
    {
        ServerMeter.TickLatencyMs.Record(Loop.Clock.LateMs + ms);
        if (Loop.Clock.JustSkipped > 0)
            ServerMeter.TicksSkipped.Add(Loop.Clock.JustSkipped);
        // Steps and reducers mostly run before this part of a tick, as soon as they are due.
        var workedMs = _parts.LateTicks.TickDone(Loop.Clock.LateMs + ms, nowMs);
        ServerMeter.TickMs.Record(workedMs);
        _parts.Meter.TickDone(workedMs);
        _parts.Statistics?.TickDone();
        _parts.Load.TickDone();
    }

    private void EndSecond(long nowMs)
    {
        _parts.Motion.Rollback?.Store();
        _services.Relays.Tick(_parts.Log.Logger, nowMs);
        _parts.Load.Measure(nowMs);
        Refresh();
    }

    /// <summary>No further tick will store the latest departures, forfeits and positions.</summary>
    private void Finish(long nowMs)
    {
        _parts.Attendance.Update(nowMs);
        _parts.Effects?.Settle(nowMs);
        _parts.Ticks.RunDue(nowMs);
        Transactor.Scheduler.StorePostponed(isStopping: true);
        _parts.Checkpoints.StoreLast(nowMs);
        if (!Status.IsBlank)
            _parts.Carried.Store(isAsleep: _opensOnDemand && Transactor.Sessions.Count == 0);
    }

    private bool HasBacklog() =>
        _parts.Sender.HasBacklog
        || Transactor.Replicator.HasBacklog
        || _parts.Queue.HasPostponed
        || _parts.Uploads.IsBusy
        || _parts.Effects is { IsBusy: true };

    /// <summary>Whether the next tick would have nothing to compute or to send.</summary>
    private bool IsStill() =>
        !_parts.Motion.Bodies.IsBusy
        && !_parts.Ticks.IsBusy
        && _parts.Modules.AreIdle
        && _parts.Zone is not { IsBusy: true }
        && _parts.Shedder.Step < LoadStep.FewerUpdates;

    /// <summary>When the next scheduled call is due or a grace period ends. A slow room does both on time.</summary>
    private long NextDeadlineMs()
    {
        var atMs = Transactor.Simulation.Timers.NextCallMs ?? long.MaxValue;
        foreach (var session in Transactor.Sessions.All)
        {
            if (session is { HasEnded: false, DisconnectedMs: { } sinceMs })
                atMs = Math.Min(atMs, sinceMs + Settings.GraceMs);
        }

        return atMs;
    }

    private void Refresh()
    {
        if (Loop.TakeSnapshotFailure() is { } failure)
            _parts.Log.LogNoSnapshot(Name, failure);
        _parts.Meter.Measure(NowMs);
        _parts.Statistics?.Refresh(_parts.Queue.Count, _services.Relays.Percent, NowMs);
    }

    private void ShutDown(string reason)
    {
        StopPart(() => _parts.Zone?.Stop());
        StopPart(() => _parts.RoomSeats?.Stop());
        StopPart(() => _parts.Effects?.Stop());
        StopPart(() => Requests.Stop(reason));
        StopPart(() => Router.Stop(reason));
        // Nobody hears these refusals any more, so clients repeat their calls on the next host.
        StopPart(() => _parts.Waiting.Stop(reason));
        StopPart(_parts.Modules.Stop);
        StopPart(Transactor.Scheduler.AbandonPostponed);
        StopPart(() => _parts.Shared?.Stop());
        _parts.Statistics?.Stop();
        _hasStopped = true;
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
            _parts.Log.LogShutdownFailed(Name, exception);
        }
    }
}
