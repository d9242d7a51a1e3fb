using Egregore.World.Journal;

namespace Egregore.Server.Core.Lifecycle;

/// <summary>
/// The life of all rooms and zones: it creates them, wakes them for players and for their timers, lets them sleep, and
/// ends them. A server, a cluster's node and a test differ only in their clock, store and host. Thread-safe.
/// </summary>
/// <remarks>It holds only the rooms that are awake. See docs/concepts/rooms.md.</remarks>
internal sealed partial class RoomLife(
    IRoomHost host,
    IRoomStore store,
    AuthorityOptions options,
    TimeProvider time,
    ILogger log
)
{
    public const int SweepEveryMs = 1_000;

    /// <summary>
    /// How many rooms may be awake only for their timers. Further ones wait their turn, so that timers cannot take the
    /// memory and the files that players need.
    /// </summary>
    public const int UnattendedMax = 500;

    private const int WakesPerSweepMax = 100;
    private const int WakeRetryMs = 30_000;
    private const int WarnEveryMs = 3_600_000;

    private readonly Lock _gate = new();
    private readonly SortedDictionary<string, HostedRoom> _rooms = new(StringComparer.Ordinal);
    private readonly RoomQuota _quota = new(store, options, time);
    private bool _haveTimersToWait;
    private long _quietUntilMs;

    /// <summary>The rooms that this process has, by name. Some may have just fallen asleep.</summary>
    public HostedRoom[] Rooms
    {
        get
        {
            lock (_gate)
                return [.. _rooms.Values];
        }
    }

    /// <summary>The names of the rooms whose journals are open.</summary>
    public IReadOnlySet<string> Held => Rooms.Where(room => room.IsHeld).Select(room => room.Name).ToHashSet();

    /// <summary>What an operator has to look at, without the names of rooms; null if there is nothing.</summary>
    public string? Warning =>
        store.Troubled.Count switch
        {
            0 => _quota.Warning,
            1 => "a world cannot open or end; the console names it",
            _ => "several worlds cannot open or end; the console names them",
        };

    /// <summary>A room that this process has; null if it sleeps, or does not exist.</summary>
    public HostedRoom? Find(string name)
    {
        lock (_gate)
            return _rooms.GetValueOrDefault(name);
    }

    /// <summary>Creates a room unless it exists. It is dropped again if nobody enters it.</summary>
    /// <param name="name">Its name.</param>
    /// <param name="address">The address that asks, or <see cref="StoredRoom.ServerAddress"/>.</param>
    /// <exception cref="JournalStoreException">The store cannot be used.</exception>
    public RoomRefusal Create(string name, string address)
    {
        if (store.Find(name) is not null)
            return RoomRefusal.None;
        if (!_quota.TryTake(name, address))
            return RoomRefusal.TooMany;
        store.Add(RoomPolicy.New(name, address, options, time.NowMs()));
        return RoomRefusal.None;
    }

    /// <summary>Runs a room or a zone here, and creates it if necessary.</summary>
    /// <inheritdoc cref="HostedRoom.Wake" path="/exception"/>
    public void Wake(string name)
    {
        var room = Hold(name);
        try
        {
            room.Wake(creates: true);
        }
        finally
        {
            room.Release();
        }
    }

    /// <summary>Enters a room that exists. A single server wakes it; in a cluster, it has to run here.</summary>
    /// <param name="name">Its name.</param>
    /// <param name="visit">Keeps it awake until it is disposed of; null after a refusal.</param>
    public RoomRefusal Enter(string name, out RoomVisit? visit)
    {
        var room = Hold(name);
        var refusal = room.IsAwake || !host.IsAlone || host.IsDraining ? RoomRefusal.None : TryWake(room);
        visit = refusal == RoomRefusal.None && room.Visit() is { } world ? new RoomVisit(room, world) : null;
        if (visit is not null)
            return RoomRefusal.None;
        room.Release();
        return refusal == RoomRefusal.None ? RoomRefusal.Elsewhere : refusal;
    }

    /// <summary>Lets empty rooms sleep or end, and wakes those that are due. Call it once a second.</summary>
    /// <remarks>One caller at a time. It blocks while it opens journals.</remarks>
    public void Sweep()
    {
        var nowMs = time.NowMs();
        var unattended = 0;
        foreach (var room in Rooms)
        {
            var isUnattended = room.IsUnattended(nowMs);
            var makesWay = host.IsDraining || (isUnattended && _haveTimersToWait);
            Guard(room.Name, () => room.Rest(makesWay ? 0 : options.RoomSleepSeconds * 1_000L, nowMs));
            if (host.IsDraining && room.IsPersistent)
                Guard(room.Name, room.Stop);
            unattended += isUnattended && room.IsAwake ? 1 : 0;
            Forget(room, nowMs);
        }

        // A single server's successor has the rooms that sleep.
        if (!host.IsAlone || !host.IsDraining)
            Guard("(all)", () => WakeDue(Math.Max(1, UnattendedMax - unattended), nowMs));
        if (_quota.Warning is { } warning && nowMs >= _quietUntilMs)
        {
            _quietUntilMs = nowMs + WarnEveryMs;
            LogWarning(log, warning);
        }
    }

    private static RoomRefusal TryWake(HostedRoom room)
    {
        try
        {
            return room.Wake(creates: false) ? RoomRefusal.None : RoomRefusal.Unknown;
        }
        // The room has logged it.
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            return RoomRefusal.Unavailable;
        }
    }

    private void WakeDue(int free, long nowMs)
    {
        var countMax = Math.Min(free, WakesPerSweepMax);
        var due = store.TakeDue(nowMs + RoomPolicy.WakeEarlyMs, nowMs + WakeRetryMs, countMax, Held);
        _haveTimersToWait = due.Count == countMax;
        foreach (var name in due)
        {
            if (!host.IsAlone)
            {
                host.WakeOnAnyNode(name);
                continue;
            }

            var room = Hold(name);
            TryWake(room);
            room.Release();
        }
    }

    private HostedRoom Hold(string name)
    {
        lock (_gate)
        {
            if (!_rooms.TryGetValue(name, out var room))
                _rooms[name] = room = new HostedRoom(name, host, store, _quota, options, time);
            room.Hold();
            return room;
        }
    }

    private void Forget(HostedRoom room, long nowMs)
    {
        lock (_gate)
        {
            if (room.IsForgettable(nowMs))
                _rooms.Remove(room.Name);
        }
    }

    /// <summary>A failure in one room, such as a disk error or a bug, must not affect the others.</summary>
    private void Guard(string room, Action work)
    {
        try
        {
            work();
        }
        catch (JournalStoreException e)
        {
            LogStoreFailed(log, e.Message);
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            LogTrouble(log, room, e);
        }
    }

    [LoggerMessage(LogLevel.Warning, "{Warning}")]
    private static partial void LogWarning(ILogger log, string warning);

    [LoggerMessage(LogLevel.Warning, "waking rooms has failed, and will be retried: {Why}")]
    private static partial void LogStoreFailed(ILogger log, string why);

    [LoggerMessage(LogLevel.Error, "the upkeep of room {Room} has failed")]
    private static partial void LogTrouble(ILogger log, string room, Exception exception);
}

/// <summary>A client's stay in a room, which keeps the room awake.</summary>
internal sealed class RoomVisit(HostedRoom room, WorldAuthority world) : IDisposable
{
    /// <summary>The room's world when the visit began.</summary>
    public WorldAuthority World => world;

    public void Dispose()
    {
        room.Visit();
        room.Release();
    }
}
