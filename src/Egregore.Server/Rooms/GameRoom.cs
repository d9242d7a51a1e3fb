using Egregore.Server.Core;
using Egregore.Server.Core.Faults;
using Egregore.Server.Core.Routing;
using Egregore.Server.Core.Sessions;
using Egregore.World;
using Egregore.World.Journal;

namespace Egregore.Server.Rooms;

/// <summary>
/// One room: a world of the server's game. While awake, it runs on threads shared with other rooms. While asleep, only
/// its journal exists. Any thread.
/// </summary>
/// <param name="name">Its name, also its code.</param>
/// <param name="address">The address of the client that created it; empty if unknown.</param>
/// <param name="waker">Starts its world.</param>
/// <param name="usedMs">When it last had a player; null for a new room without a journal.</param>
/// <param name="nowMs">The current time, from which players can reach the room.</param>
internal sealed partial class GameRoom(string name, string address, RoomWaker waker, long? usedMs, long nowMs)
{
    /// <summary>A file in its folder that holds <see cref="Address"/>.</summary>
    public const string CreatorFile = "creator";

    /// <summary>Rooms that the application creates share one quota, as those of one client address do.</summary>
    public const string ServerAddress = "(server)";

    /// <summary>A room wakes this long before its call is due, since sweeps are a second apart.</summary>
    public const int WakeEarlyMs = 2_000;

    private const int WakeRetryMs = 60_000;

    private readonly Lock _gate = new();
    private readonly FaultHistory _faults = new();
    private AwakeRoom? _awake;
    private volatile Occupancy? _seats;
    private int _visitors;
    private long _emptySinceMs = usedMs ?? nowMs;
    private long _reachableSinceMs = nowMs;
    private volatile bool _wasUsed = usedMs is not null;
    private volatile bool _hasEnded;
    private volatile bool _isUnavailable;
    private long? _closedMs;

    /// <summary>Its name, also its code.</summary>
    public string Name { get; } = name;

    /// <summary>The address whose room quota it counts against.</summary>
    public string Address { get; } = address;

    /// <summary>Whether its world runs or restarts.</summary>
    public bool IsAwake => Volatile.Read(ref _awake) is { Supervisor.HasEnded: false };

    /// <summary>Its world while it runs, or null.</summary>
    public WorldAuthority? World => Volatile.Read(ref _awake)?.Supervisor.World;

    /// <summary>Whether the last attempt to open its journal failed, or its world could not recover.</summary>
    public bool IsUnavailable => _isUnavailable;

    /// <summary>Whether a player was in it before it last fell asleep.</summary>
    public bool WasUsed => _wasUsed;

    /// <summary>Whether the game has closed it.</summary>
    public bool IsClosed { get; private set; }

    /// <summary>
    /// While it sleeps: when its next scheduled call is due, or null. Set it before others see the room.
    /// </summary>
    public long? AlarmMs { get; set; }

    /// <summary>Its retention class while it sleeps. Set it before others see the room.</summary>
    public Retention Retention
    {
        get => Address == ServerAddress ? Retention.Kept : field;
        set;
    } = Retention.Played;

    /// <summary>When it was last entered, left or woken.</summary>
    public long EmptySinceMs => Volatile.Read(ref _emptySinceMs);

    /// <summary>
    /// Whether it may be evicted for a new room. One with a scheduled call or an undelivered effect is awake or has an
    /// alarm. One that was never used waits for its creator, and ends by itself.
    /// </summary>
    public bool IsEvictable =>
        _awake is null && _wasUsed && !_hasEnded && _visitors == 0 && AlarmMs is null && Retention != Retention.Kept;

    /// <summary>The latest snapshot of its seats; null if it has not run here yet.</summary>
    public Occupancy? Seats => _seats;

    /// <summary>Players who have a seat, connected or not.</summary>
    public int Players => Peers.Length;

    /// <summary>The ids of the players who have a seat.</summary>
    public PeerId[] Peers => Volatile.Read(ref _awake) is { } awake ? Seats?.Players ?? awake.Sessions.Peers : [];

    /// <summary>Whether it is a zone, or the game keeps it for good. Nobody can wait for such a world to end.</summary>
    public bool IsPersistent => World is { Parts.Zone: not null } or { Status.IsPersistent: true };

    /// <summary>Whether a move to another node costs its players only a short pause, and ends no round.</summary>
    public bool IsMovable =>
        IsPersistent
        || (!RoomNames.IsForMatch(Name) && World is { Definition: { IsRollback: false, HasNonDurableTables: false } });

    private bool MayWake => waker.IsAlone && !waker.IsDraining;

    /// <inheritdoc cref="WorldSupervisor.CheckHealth"/>
    public string? CheckHealth(long nowMs)
    {
        if (_faults.CannotRecover(nowMs))
            return WorldSupervisor.CannotRecover;
        return Volatile.Read(ref _awake) is { Supervisor: { HasEnded: false } supervisor }
            ? supervisor.CheckHealth()
            : null;
    }

    /// <summary>Wakes it if it sleeps, for a player who is about to enter.</summary>
    /// <exception cref="JournalStoreException">Its journal cannot be opened.</exception>
    /// <exception cref="SchemaRefusedException">This version of the game cannot migrate its rows.</exception>
    public void Wake(long nowMs)
    {
        lock (_gate)
        {
            StopIfEnded(nowMs);
            _emptySinceMs = nowMs;
            if (_awake is not null)
                return;
            if (waker.IsDraining)
                throw new EgregoreEnvironmentException("this server is draining");
            try
            {
                if (_faults.CannotRecover(nowMs))
                    throw new EgregoreEnvironmentException(WorldSupervisor.CannotRecover);
                _awake = waker.Wake(Name, _reachableSinceMs, _faults, seats => _seats = seats);
            }
            finally
            {
                _isUnavailable = _awake is null;
                if (_isUnavailable)
                    _reachableSinceMs = nowMs;
            }

            AlarmMs = null;
            waker.SetAlarm(Name, 0);
            if (waker.IsAlone)
                StoreCreator();
        }
    }

    /// <summary>Like <see cref="Wake"/>, but logs why it cannot run, and returns false.</summary>
    public bool TryWake(long nowMs)
    {
        // The reason is in the log before anybody is refused.
        lock (_gate)
        {
            var wasUnavailable = _isUnavailable;
            try
            {
                Wake(nowMs);
                return true;
            }
            // This also catches errors in a module's CreateWorld: one room must not stop the server.
            catch (Exception e) when (e is not OutOfMemoryException)
            {
                var isBug = e is not (JournalStoreException or SchemaRefusedException or EgregoreEnvironmentException);
                if (!wasUnavailable)
                    LogUnavailable(waker.LogOf(Name), e.Message, isBug ? e : null);
                return false;
            }
        }
    }

    /// <summary>
    /// Wakes the room if necessary, and keeps it awake until <see cref="Leave"/>. Returns null if it has been deleted,
    /// is unavailable or restarting, or if only <see cref="Wake"/> may wake it.
    /// </summary>
    public MessageRouter? Enter(long nowMs)
    {
        lock (_gate)
        {
            if (_hasEnded || (!IsAwake && !MayWake) || !TryWake(nowMs) || World is not { } world)
                return null;
            _visitors++;
            return world.Router;
        }
    }

    /// <summary>Releases a call of <see cref="Enter"/>.</summary>
    public void Leave(long nowMs)
    {
        lock (_gate)
        {
            _visitors--;
            _emptySinceMs = nowMs;
        }
    }

    /// <summary>Ends it if it is still evictable. It does not wait for a thread that is waking it.</summary>
    public bool TryEvict()
    {
        if (!_gate.TryEnter())
            return false;
        var isEvicted = IsEvictable;
        _hasEnded |= isEvicted;
        _gate.Exit();
        return isEvicted;
    }

    /// <summary>Keeps its journal although no player has entered it: the server has written rows.</summary>
    public void MarkUsed() => _wasUsed = true;

    /// <summary>Its world if it runs, which then stays awake for a while.</summary>
    public WorldAuthority? Visit(long nowMs)
    {
        lock (_gate)
        {
            _emptySinceMs = nowMs;
            return World;
        }
    }

    /// <summary>
    /// Puts the room to sleep, and later ends it, once it has been empty for some time. One that is closed, or that
    /// nobody ever used, ends when it falls asleep, and one whose creation was refused ends at once. Wakes it for its
    /// scheduled calls.
    /// </summary>
    /// <param name="sleepAfterMs">How long until it sleeps.</param>
    /// <param name="retention">Determines how long until it ends.</param>
    /// <param name="nowMs">The current time.</param>
    /// <returns>Whether it has ended: nobody can enter it again, and its journal can be deleted.</returns>
    public bool Rest(long sleepAfterMs, RoomRetention retention, long nowMs)
    {
        lock (_gate)
        {
            if (_hasEnded && _awake is null)
                return true;
            StopIfEnded(nowMs);
            // In a cluster, the database has the alarms, since any node may run the room next.
            if (MayWake && _awake is null && AlarmMs <= nowMs + WakeEarlyMs && !TryWake(nowMs))
                AlarmMs = nowMs + WakeRetryMs;
            // Dropped players learn in this time that it is closed, and their attempts do not extend it.
            _closedMs ??= World is { Status.IsClosed: true } ? nowMs : null;
            var emptyMs = nowMs - (_closedMs ?? _emptySinceMs);
            if (World is { Status.WasRefused: true })
                sleepAfterMs = 0;
            if (_visitors > 0 || Players > 0 || (IsAwake && Seats?.Reserved > 0) || emptyMs < sleepAfterMs)
                return false;
            if (_awake is not null)
            {
                // A world that is restarting has no state to judge.
                if (World is not { } world || waker.WakeTimeOf(world, nowMs) < nowMs + sleepAfterMs)
                    return false;
                _wasUsed |= _awake.WasUsed;
                var journal = _awake.Journal;
                Stop();
                if (world.Status.IsBlank)
                {
                    // In a cluster, its grain may wake it again at any moment, with a new journal.
                    waker.DeleteBlank(journal);
                    _wasUsed = !waker.IsAlone;
                    return _hasEnded = waker.IsAlone;
                }

                AlarmMs = waker.WakeTimeOf(world, nowMs);
                // Its journal stays for as long as it has a failed effect.
                IsClosed = world.Status.IsClosed && AlarmMs is null;
                Retention = RoomRetention.Of(world);
                waker.SetAsleep(Name, Retention, AlarmMs);
            }

            // A match is over when it is empty.
            var endAfterMs =
                _isUnavailable ? retention.KeepMs(Retention.Kept)
                : RoomNames.IsForMatch(Name) ? 0
                : retention.KeepMs(Retention);
            // In a cluster, the database decides that.
            var hasExpired = waker.IsAlone && emptyMs >= endAfterMs && AlarmMs is null;
            _hasEnded = IsClosed || (!RoomNames.IsZone(Name) && (!_wasUsed || hasExpired));
            return _hasEnded;
        }
    }

    /// <summary>Asks its world to stop. Does not wait.</summary>
    public void BeginStop() => Volatile.Read(ref _awake)?.Supervisor.BeginStop();

    /// <summary>Stops the room gracefully, because the server stops or the room moves.</summary>
    public void Stop()
    {
        lock (_gate)
        {
            _awake?.Dispose();
            _awake = null;
        }
    }

    private void StopIfEnded(long nowMs)
    {
        if (_awake is null || IsAwake)
            return;
        // Its players were disconnected just now, and get the whole time to resume.
        _reachableSinceMs = _emptySinceMs = nowMs;
        _wasUsed |= _awake.WasUsed;
        _isUnavailable = _faults.CannotRecover(nowMs);
        Retention = RoomRetention.Of(_awake.Supervisor.Latest);
        AlarmMs = _awake.Supervisor.Latest.Status.WakeAtMs is { } atMs ? Math.Max(atMs, nowMs + WakeRetryMs) : null;
        Stop();
    }

    /// <summary>The next run of the server has to know it without opening the journal.</summary>
    private void StoreCreator()
    {
        try
        {
            var creator = Path.Combine(waker.FolderOf(Name), CreatorFile);
            if (Address.Length > 0 && !File.Exists(creator))
                File.WriteAllText(creator, Address);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            LogUnmarked(waker.LogOf(Name), e.Message);
        }
    }

    [LoggerMessage(Level = LogLevel.Error, Message = "cannot be opened, so its players are refused: {Why}")]
    private static partial void LogUnavailable(ILogger log, string why, Exception? exception);

    [LoggerMessage(Level = LogLevel.Warning, Message = "its folder cannot be written: {Why}")]
    private static partial void LogUnmarked(ILogger log, string why);
}
