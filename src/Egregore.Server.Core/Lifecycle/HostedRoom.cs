using Egregore.Server.Core.Faults;
using Egregore.Server.Core.Sessions;
using Egregore.World;
using Egregore.World.Journal;

namespace Egregore.Server.Core.Lifecycle;

/// <summary>
/// One room or zone while this process has it: from its waking until it sleeps again, or is deleted. Any thread.
/// </summary>
/// <remarks>
/// A room is never deleted in its sleep. It wakes when it expires, and its own world then closes and ends it; see
/// <see cref="RoomEnding"/>. Its record says that it runs before its world can write, so a crash cannot hide a timer.
/// </remarks>
internal sealed partial class HostedRoom(
    string name,
    IRoomHost host,
    IRoomStore store,
    RoomQuota quota,
    AuthorityOptions options,
    TimeProvider time
)
{
    /// <summary>A room runs at least this long, for the call or the player that it has woken for.</summary>
    private const int AwakeMsMin = RoomPolicy.WakeEarlyMs + 1_000;

    private readonly Lock _gate = new();
    private readonly FaultHistory _faults = new();
    private volatile WorldSupervisor? _supervisor;
    private volatile Occupancy? _seats;
    private volatile bool _isStopping;
    private IJournalStore? _journal;
    private int _visitors;
    private long _wokeMs;
    private long _visitedMs;

    // The record that it would get if it fell asleep now, and the one that the store has.
    private StoredRoom _record = new(name, "");
    private StoredRoom? _stored;

    public string Name => name;

    /// <summary>When it woke last.</summary>
    public long WokeMs => Volatile.Read(ref _wokeMs);

    /// <summary>Whether its world runs or restarts.</summary>
    public bool IsAwake => !_isStopping && _supervisor is { HasEnded: false };

    /// <summary>Whether its journal is open, so that no other process can have it.</summary>
    public bool IsHeld => _supervisor is not null;

    /// <summary>Its world while it runs, or null.</summary>
    public WorldAuthority? World => _isStopping ? null : _supervisor?.World;

    /// <summary>Its newest world, which may have faulted or stopped; null while it sleeps.</summary>
    public WorldAuthority? Latest => _supervisor?.Latest;

    /// <summary>The latest snapshot of its seats; null for a zone, and before it has run.</summary>
    public Occupancy? Seats => _seats;

    /// <summary>The players who have a seat, connected or not.</summary>
    public PeerId[] Players => Latest is { } world ? Seats?.Players ?? world.Sessions.Peers : [];

    /// <summary>Whether it is a zone, or the game keeps it. Nobody can wait for such a world to end.</summary>
    public bool IsPersistent => World is { Parts.Zone: not null } or { Status.IsPersistent: true };

    /// <summary>Whether a move to another node costs its players only a short pause, and ends no round.</summary>
    public bool IsMovable =>
        IsPersistent
        || (!RoomNames.IsForMatch(name) && World is { Definition: { IsRollback: false, HasNonDurableTables: false } });

    /// <summary>Whether a host that drains can stop it now, because nobody is in a round in it.</summary>
    public bool IsDispensable => IsPersistent || (!IsOccupied && World is not { Status.IsBusy: true });

    /// <summary>Whether it runs although nobody has wanted it of late, as for its timers.</summary>
    public bool IsUnattended(long nowMs) =>
        World is { } world
        && !IsOccupied
        && nowMs - Math.Max(Volatile.Read(ref _visitedMs), world.Status.VisitedMs) >= options.RoomSleepSeconds * 1_000L;

    /// <summary>Whether it holds nothing that the store lacks.</summary>
    public bool IsForgettable(long nowMs) => !IsHeld && !HasVisitors && !_faults.CannotRecover(nowMs);

    private bool HasVisitors => Volatile.Read(ref _visitors) > 0;

    private bool IsOccupied => HasVisitors || Players.Length > 0 || Seats?.Reserved > 0;

    /// <inheritdoc cref="WorldSupervisor.CheckHealth"/>
    public string? CheckHealth(long nowMs) =>
        _faults.CannotRecover(nowMs) ? WorldSupervisor.CannotRecover
        : IsAwake ? _supervisor?.CheckHealth()
        : null;

    /// <summary>Keeps it from falling asleep until <see cref="Release"/>.</summary>
    public void Hold() => Interlocked.Increment(ref _visitors);

    public void Release() => Interlocked.Decrement(ref _visitors);

    /// <summary>Its world if it runs, which then stays awake as if a player had just left.</summary>
    public WorldAuthority? Visit()
    {
        lock (_gate)
        {
            Volatile.Write(ref _visitedMs, time.NowMs());
            return World;
        }
    }

    /// <summary>Starts its world, unless that runs. If it cannot, its record says why, and it is tried again.</summary>
    /// <param name="creates">Whether to create it if there is no such room.</param>
    /// <returns>False if there is no such room.</returns>
    /// <exception cref="JournalStoreException">Its journal cannot be opened.</exception>
    /// <exception cref="SchemaRefusedException">This version of the game cannot migrate its rows.</exception>
    /// <exception cref="EgregoreEnvironmentException">The host is draining, or the world cannot recover.</exception>
    public bool Wake(bool creates)
    {
        lock (_gate)
        {
            if (IsAwake)
                return true;
            Stop();
            if (host.IsDraining)
                throw new EgregoreEnvironmentException("this server is draining");
            if ((store.Find(name) ?? (creates ? new StoredRoom(name, "") : null)) is not { } found)
                return false;
            var nowMs = _wokeMs = time.NowMs();
            _stored = found;
            _record = found.IdleSinceMs > 0 ? found : found with { IdleSinceMs = nowMs, IsUnplayed = false };
            try
            {
                Start(nowMs);
                return true;
            }
            // This also catches errors in a module's CreateWorld: one room must not stop the server.
            catch (Exception e) when (e is not OutOfMemoryException)
            {
                _journal?.Dispose();
                _journal = null;
                // The message of a loss ends with a command, which needs the room's name.
                var why = e is JournalStoreException { Loss: not null } ? $"{e.Message} {name}" : e.Message;
                var problem = $"it cannot be opened: {why}";
                var isBug = e is not (JournalStoreException or SchemaRefusedException or EgregoreEnvironmentException);
                if (found.Problem != problem)
                    LogUnavailable(host.LogOf(name), why, isBug ? e : null);
                StoreProblem(problem, nowMs);
                throw;
            }
        }
    }

    /// <summary>Lets an empty room expire or fall asleep. Call it every second.</summary>
    /// <param name="sleepAfterMs">How long it stays awake without players, and before a call that is due.</param>
    /// <param name="nowMs">The current time.</param>
    public void Rest(long sleepAfterMs, long nowMs)
    {
        lock (_gate)
        {
            // A world that is restarting has no state to judge.
            if (World is not { } world)
            {
                if (_supervisor is { HasEnded: true } || (_isStopping && Latest!.HasStopped))
                    Stop();
                return;
            }

            Observe(world, nowMs);
            if (!IsQuiet(world, sleepAfterMs, nowMs))
            {
                TryPut(Running);
            }
            else if (ExpiryOf(world) <= nowMs)
            {
                world.Requests.Post(() => world.Parts.Ending!.Expire(world.NowMs), fail: static _ => { });
            }
            else if (!HasWork(world) && !(world.Status.WakeAtMs < nowMs + sleepAfterMs))
            {
                _isStopping = true;
                BeginStop();
            }
        }
    }

    /// <summary>Asks its world to stop. Does not wait.</summary>
    public void BeginStop() => _supervisor?.BeginStop();

    /// <summary>Stops its world and waits for that. It then stores when to wake the room, or deletes it.</summary>
    public void Stop()
    {
        lock (_gate)
        {
            if (_supervisor is not { } supervisor || _journal is not { } journal)
                return;
            var isSleeping = _isStopping;
            _isStopping = true;
            _journal = null;
            try
            {
                supervisor.Dispose();
                journal.Dispose();
                OnStopped(supervisor.Latest, journal, isSleeping, time.NowMs());
            }
            finally
            {
                _supervisor = null;
                _seats = null;
                _isStopping = false;
            }
        }
    }

    private StoredRoom Running => _record with { DueMs = 0, IdleSinceMs = 0, HasCalls = false, IsUnplayed = false };

    /// <summary>Whether it has no rows that a game has made in it, so that it needs no end.</summary>
    private static bool IsVoid(WorldAuthority world) => world.Status.IsBlank || world.Status.AwaitsLoad;

    private static bool HasWork(WorldAuthority world) => world.Status.IsBusy || world.Parts.Ending is { IsBusy: true };

    private void Start(long nowMs)
    {
        if (_faults.CannotRecover(nowMs))
            throw new EgregoreEnvironmentException(WorldSupervisor.CannotRecover);
        var journal = _journal = store.OpenJournal(name);
        store.Put(_stored = Running);
        var setup = RoomNames.IsZone(name) ? null : RoomSetup.Of(name, seats => _seats = seats, quota.HasShare);
        var supervisor = new WorldSupervisor(Open(), Open, time);
        supervisor.Start();
        _supervisor = supervisor;
        // Its time stays, in case the room still cannot end.
        _record = _record with { Problem = null };
        TryPut(Running);

        WorldAuthority Open() => host.Open(name, journal, setup, _faults);
    }

    private void Observe(WorldAuthority world, long nowMs)
    {
        var status = world.Status;
        var hasCalls = status.WakeAtMs is not null;
        var problem = world.Parts.Ending?.Problem;
        _record = _record with
        {
            Creator = _record.Creator.IsNone ? status.Creator : _record.Creator,
            HasCalls = hasCalls,
            // Players get the room's usual time to see what its last call has done.
            IdleSinceMs = _record.HasCalls && !hasCalls ? nowMs : Math.Max(_record.IdleSinceMs, status.VisitedMs),
            IsUnplayed = status.IsUnplayed || (_record.IsUnplayed && status.VisitedMs == 0),
            Problem = problem,
            ProblemSinceMs = _record.ProblemSinceMs > 0 || problem is null ? _record.ProblemSinceMs : nowMs,
        };
    }

    private bool IsQuiet(WorldAuthority world, long sleepAfterMs, long nowMs)
    {
        if (IsOccupied || world.Status.HasSessions)
            return false;
        if (world.Status.WasRefused)
            return true;
        if (!host.IsDraining && nowMs - _wokeMs < Math.Min(AwakeMsMin, options.RoomSleepSeconds * 1_000L))
            return false;
        // Dropped players learn in this time that a room is closed, and their attempts do not extend it.
        var wantedMs = world.Parts.Ending is { IsClosed: true } ? 0 : Math.Max(_wokeMs, _visitedMs);
        return nowMs - Math.Max(wantedMs, world.Status.VisitedMs) >= sleepAfterMs;
    }

    private long? ExpiryOf(WorldAuthority world) =>
        IsVoid(world) || world.Parts.Ending is not { IsClosed: false }
            ? null
            : RoomPolicy.ExpiryOf(_record, world.Settings.RoomKeepMinutes, world.Status.IsPersistent, options);

    private void OnStopped(WorldAuthority world, IJournalStore journal, bool isSleeping, long nowMs)
    {
        // What a world has published before a fault may not be durable. Its record still says that it runs.
        if (world.HasFaulted)
        {
            if (_faults.CannotRecover(nowMs))
            {
                _record = _record with { IdleSinceMs = nowMs };
                StoreProblem(WorldSupervisor.CannotRecover, nowMs);
            }

            return;
        }

        // A room that somebody has asked for moves to another node, since its first player may be on the way.
        if (IsVoid(world) && !isSleeping && !host.IsAlone && _record.Origin.Length > 0)
            return;
        Observe(world, nowMs);
        if (IsVoid(world) || world.Parts.Ending is { IsOver: true })
        {
            Delete(world, journal);
        }
        else if (_record.Problem is { } problem && world.Parts.Ending!.IsRetried)
        {
            StoreProblem(problem, nowMs);
        }
        else if (!world.Status.HasSessions)
        {
            var dueMs = HasWork(world) ? nowMs : world.Status.WakeAtMs ?? ExpiryOf(world);
            TryPut(
                _record with
                {
                    DueMs = dueMs,
                    ProblemSinceMs = _record.Problem is null ? 0 : _record.ProblemSinceMs,
                }
            );
        }
    }

    /// <summary>If it fails, the record still says that the room runs, so it wakes and is deleted later.</summary>
    private void Delete(WorldAuthority world, IJournalStore journal)
    {
        try
        {
            if (!IsVoid(world) && KeyedCalls.ReceiptsIn(world.Transactor.Db) is { Count: > 0 } receipts)
                host.EndedCalls.Keep(name, [.. receipts.Rows]);
            store.Delete(name, journal);
            if (!IsVoid(world))
                LogEnded(host.LogOf(name), RoomEnds.ReasonOf(world.Transactor.Db));
        }
        catch (JournalStoreException e)
        {
            LogUnstored(host.LogOf(name), e.Message);
        }
    }

    private void StoreProblem(string problem, long nowMs)
    {
        var record = _record with
        {
            Problem = problem,
            ProblemSinceMs = _record.ProblemSinceMs > 0 ? _record.ProblemSinceMs : nowMs,
        };
        TryPut(record with { DueMs = RoomPolicy.RetryOf(record, nowMs) });
    }

    /// <summary>If it fails, the stored record makes the room wake too early, but never too late.</summary>
    private void TryPut(StoredRoom record)
    {
        if (record == _stored)
            return;
        _stored = record;
        try
        {
            store.Put(record);
        }
        catch (JournalStoreException e)
        {
            LogUnstored(host.LogOf(name), e.Message);
        }
    }

    [LoggerMessage(LogLevel.Error, "cannot be opened, so its players are refused: {Why}")]
    private static partial void LogUnavailable(ILogger log, string why, Exception? exception);

    [LoggerMessage(LogLevel.Information, "has ended ({Reason}), and is deleted")]
    private static partial void LogEnded(ILogger log, RoomEndReason reason);

    [LoggerMessage(LogLevel.Warning, "its state cannot be stored, so it will be woken again: {Why}")]
    private static partial void LogUnstored(ILogger log, string why);
}
