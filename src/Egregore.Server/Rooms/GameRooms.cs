using System.Collections.Concurrent;
using Egregore.Server.Core;
using Egregore.Server.Core.Routing;
using Egregore.Server.Core.Sessions;
using Egregore.Server.Takeovers;
using Egregore.World.Journal;

namespace Egregore.Server.Rooms;

/// <summary>
/// All rooms of the server. A room is created on the first request for it. It sleeps once it has been empty for
/// <see cref="ServerOptions.RoomSleepSeconds"/>, and wakes when a player enters. It is deleted after the time that
/// <see cref="RoomRetention"/> sets, or when a new room needs its slot.
/// </summary>
internal sealed partial class GameRooms(
    RoomWaker waker,
    RoomRetention retention,
    ServerOptions options,
    TimeProvider time,
    IHostApplicationLifetime lifetime,
    ILogger<GameRooms> log,
    Succession? succession = null
) : BackgroundService
{
    /// <summary>Further stored rooms load in the background, or when a player asks for them.</summary>
    private const int LoadedAtStartMax = 500;
    private static readonly TimeSpan SweepEvery = TimeSpan.FromSeconds(1),
        IdleSweepEvery = TimeSpan.FromSeconds(5);

    private readonly Lock _gate = new();
    private readonly Lock _sweeping = new();
    private TaskCompletionSource _swept = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly SortedDictionary<string, GameRoom> _rooms = new(StringComparer.Ordinal);
    private readonly ConcurrentQueue<GameRoom> _interrupted = [];
    private ConcurrentQueue<string> _unloaded = [];
    private readonly AddressSlots _slots = new(options.RoomsMax, perAddressMax: 0);

    // Matches end by themselves, and have a quota of their own.
    private readonly AddressSlots _stored = new(int.MaxValue, options.RoomsPerAddressMax);
    private readonly AddressSlots _matches = new(int.MaxValue, options.RoomsPerAddressMax);

    /// <summary>The maximum number of players in one room.</summary>
    public int PlayersMax => waker.PlayersMax;

    /// <summary>Whether all rooms run here.</summary>
    public bool IsAlone => waker.IsAlone;

    /// <summary>
    /// At most <see cref="ServerOptions.RoomsListedMax"/> public rooms of this node that have players, unless the
    /// game hides them. Rooms are picked round-robin by their first player's address, so that no address fills the
    /// list.
    /// </summary>
    public IReadOnlyList<RoomInfo> Listed()
    {
        lock (_gate)
        {
            return
            [
                .. _rooms
                    .Values.Where(room => room.IsAwake && RoomNames.IsListed(room.Name) && !waker.IsDraining)
                    .Select(room => (room.Name, room.Seats))
                    .Where(room => room.Seats is { Players.Length: > 0, Listing: not null })
                    .GroupBy(
                        room => AddressPrefix.SiteOf(room.Seats!.Addresses[0]),
                        room => Describe(room.Name, room.Seats)
                    )
                    .SelectMany(own => own.OrderBy(HasNoSeat).Index())
                    .OrderBy(room => (room.Index, HasNoSeat(room.Item)))
                    .Select(room => room.Item)
                    .Take(options.RoomsListedMax),
            ];
        }
    }

    /// <summary>The first <see cref="ServerOptions.RoomsListedMax"/> rooms, sorted by free seat and name.</summary>
    public IReadOnlyList<RoomInfo> Shortlist(IEnumerable<RoomInfo> rooms) =>
        [.. rooms.Take(options.RoomsListedMax).OrderBy(HasNoSeat).ThenBy(room => room.Room, StringComparer.Ordinal)];

    private static bool HasNoSeat(RoomInfo room) => room.IsLocked || room.Players >= room.PlayersMax;

    private RoomInfo Describe(string name, Occupancy? seats) =>
        new(name, seats?.Players.Length ?? 0, PlayersMax)
        {
            Spectators = seats?.Spectators ?? 0,
            SpectatorsMax = waker.SpectatorsMax,
            IsLocked = seats?.IsLocked == true,
            Listing = seats?.Listing,
        };

    /// <summary>The number of players in each room that has any, including private rooms.</summary>
    public IReadOnlyList<(string Room, PeerId[] Players)> Players()
    {
        lock (_gate)
            return [.. _rooms.Values.Select(room => (room.Name, room.Peers)).Where(room => room.Peers.Length > 0)];
    }

    /// <summary>The worlds of all rooms and zones that run.</summary>
    public IReadOnlyList<WorldAuthority> Worlds()
    {
        lock (_gate)
            return [.. _rooms.Values.Select(room => room.World).OfType<WorldAuthority>()];
    }

    /// <summary>The seats of all matches that run. While the server drains, they have no vacancies.</summary>
    public IReadOnlyList<(string Room, Occupancy Seats)> Matches()
    {
        lock (_gate)
        {
            return
            [
                .. _rooms
                    .Values.Where(room => RoomNames.IsForMatch(room.Name) && room.IsAwake)
                    .Select(room => (room.Name, waker.IsDraining ? room.Seats! with { Vacancy = null } : room.Seats!)),
            ];
        }
    }

    /// <summary>
    /// Finds a private room by its code, or a public room by its name. A missing public room is created.
    /// </summary>
    /// <param name="name">Its name, or code.</param>
    /// <param name="address">The client's address: addresses share the quota of new rooms.</param>
    /// <param name="room">The room.</param>
    /// <param name="creates">If false, a missing room is not created.</param>
    public RoomRefusal Find(string name, string address, out GameRoom? room, bool creates = true)
    {
        room = null;
        if (PlayersMax == 0)
            return RoomRefusal.NotOffered;
        if (!RoomNames.IsName(name))
            return RoomRefusal.BadName;
        // A player who was told that a stored room does not exist would give up.
        if (!_unloaded.IsEmpty && !RunsOnPredecessor(name))
            Load(name);
        lock (_gate)
        {
            if (_rooms.TryGetValue(name, out room))
                return RoomRefusal.None;
            if (!waker.IsAlone || waker.IsDraining || RunsOnPredecessor(name))
                return RoomRefusal.Elsewhere;
            return RoomNames.IsReservedName(name) || !creates ? RoomRefusal.Unknown : Add(name, address, out room);
        }
    }

    /// <summary>The world of a public or private room that has players; otherwise null.</summary>
    public WorldAuthority? FindWorld(string name)
    {
        lock (_gate)
            return _rooms.GetValueOrDefault(name)?.World;
    }

    /// <summary>Whether a room's world runs or restarts.</summary>
    public bool IsAwake(string name)
    {
        lock (_gate)
            return _rooms.GetValueOrDefault(name)?.IsAwake == true;
    }

    /// <summary>Checks all rooms and zones, and describes the first problem; null if there is none.</summary>
    public string? CheckHealth()
    {
        string? first = null;
        foreach (var room in Snapshot())
        {
            var problem = room.CheckHealth(NowMs);
            first ??= problem;
        }

        return first;
    }

    /// <summary>Runs a room on this node, for a player who is about to enter.</summary>
    /// <exception cref="JournalStoreException">Its journal cannot be opened.</exception>
    public void Start(string name)
    {
        GameRoom? room;
        lock (_gate)
        {
            if (!_rooms.TryGetValue(name, out room))
                room = AddRoom(name, "", NowMs);
        }

        room.Wake(NowMs);
    }

    /// <summary>A running room's world, or null. The room stays awake as if a player had just left.</summary>
    public WorldAuthority? Visit(string name)
    {
        GameRoom? room;
        lock (_gate)
            room = _rooms.GetValueOrDefault(name);
        return room?.Visit(NowMs);
    }

    /// <summary>Stops a room on this node, so that another node may run it.</summary>
    public void Stop(string name)
    {
        GameRoom? room;
        lock (_gate)
            room = _rooms.GetValueOrDefault(name);
        // It is forgotten last, because its next host opens its journal then.
        room?.Stop();
        lock (_gate)
        {
            if (room is not null && _rooms.GetValueOrDefault(name) == room && !room.IsAwake)
                Forget(name);
        }
    }

    /// <summary>All rooms that no other process may open, with their players.</summary>
    public IReadOnlyList<(string Room, PeerId[] Players)> Held() =>
        [.. Snapshot().Select(room => (room.Name, room.Peers))];

    /// <summary>The rooms and zones that can move to another node without ending a round.</summary>
    public IEnumerable<string> Movable() => Snapshot().Where(room => room.IsMovable).Select(room => room.Name);

    /// <summary>Whether the version that this server has taken over from still runs a room.</summary>
    public bool RunsOnPredecessor(string name) => succession?.Running(name) is not null;

    /// <summary>Loads rooms that a predecessor has released, unless it has deleted them.</summary>
    public void Adopt(IEnumerable<string> names)
    {
        foreach (var name in names)
            Load(name);
    }

    /// <summary>When the server begins to drain: releases all rooms but those whose players are in a round.</summary>
    public void ReleaseIdle()
    {
        lock (_sweeping)
            Parallel.ForEach(Snapshot().Where(room => room.IsPersistent), room => Stop(room.Name));
        Sweep();
    }

    /// <summary>A new room, named by <see cref="RoomNames.NewName"/>.</summary>
    public RoomRefusal Create(string name, string address, out GameRoom? room)
    {
        room = null;
        lock (_gate)
        {
            if (PlayersMax == 0)
                return RoomRefusal.NotOffered;
            return waker.IsDraining ? RoomRefusal.Elsewhere : Add(name, address, out room);
        }
    }

    /// <summary>Wakes a room of a single server. False: there is none, or the log says why it cannot run.</summary>
    public bool TryWake(string name)
    {
        GameRoom? room;
        lock (_gate)
            room = _rooms.GetValueOrDefault(name);
        if (room?.Enter(NowMs) is null)
            return false;
        room.Leave(NowMs);
        return true;
    }

    public override Task StartAsync(CancellationToken cancellationToken)
    {
        if (PlayersMax > 0 && waker.IsAlone && Directory.Exists(waker.RoomsFolder))
        {
            var folders = new DirectoryInfo(waker.RoomsFolder).EnumerateDirectories();
            _unloaded = new(folders.Select(folder => folder.Name).Where(name => !RunsOnPredecessor(name)));
            LoadNext(LoadedAtStartMax, cancellationToken);
        }

        return base.StartAsync(cancellationToken);
    }

    public override async Task StopAsync(CancellationToken cancellationToken)
    {
        await base.StopAsync(cancellationToken);
        await Parallel.ForEachAsync(Snapshot(), CancellationToken.None, (room, _) =>
        {
            room.Stop();
            return ValueTask.CompletedTask;
        });
    }

    /// <summary>Rooms whose world runs.</summary>
    internal int AwakeCount
    {
        get
        {
            lock (_gate)
                return _rooms.Values.Count(room => room.IsAwake);
        }
    }

    /// <summary>Whether a room's world runs, or a player who asked for it may still join.</summary>
    internal bool IsAwakeOrRequested(string name)
    {
        lock (_gate)
            return _rooms.TryGetValue(name, out var room) && (room.IsAwake || !Directory.Exists(waker.FolderOf(name)));
    }

    /// <summary>Completes after the next sweep of the rooms.</summary>
    internal Task NextSweepAsync() => Volatile.Read(ref _swept).Task;

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        if (PlayersMax == 0)
            return;
        // The web server stops first, and would wait for the players.
        await using var stopping = lifetime.ApplicationStopping.Register(BeginStop);
        using var timer = new PeriodicTimer(SweepEvery, time);
        LoadNext(int.MaxValue, stoppingToken);
        WakeInterrupted(stoppingToken);
        while (await timer.WaitForNextTickAsync(stoppingToken))
        {
            WakeInterrupted(stoppingToken);
            var period = Sweep() ? SweepEvery : IdleSweepEvery;
            if (timer.Period != period)
                timer.Period = period;
            Interlocked.Exchange(ref _swept, new(TaskCreationOptions.RunContinuationsAsynchronously)).SetResult();
        }
    }

    private long NowMs => time.GetUtcNow().ToUnixTimeMilliseconds();

    private long HoursEmpty(GameRoom room) => (NowMs - room.EmptySinceMs) / 3_600_000;

    private AddressSlots QuotaOf(string name) => RoomNames.IsForMatch(name) ? _matches : _stored;

    private RoomRefusal Add(string name, string address, out GameRoom? room)
    {
        var isWithinQuota = QuotaOf(name).Check(address) == SlotResult.Taken;
        var hasSlot = (isWithinQuota && _slots.Check(address) == SlotResult.Taken) || TryFreeSlot(name, address);
        room = hasSlot ? AddRoom(name, address, usedMs: null) : null;
        return room is null ? RoomRefusal.TooMany : RoomRefusal.None;
    }

    /// <summary>
    /// Finds a slot for a new room when there are few. Abandoned rooms count as free, and the longest-idle one goes
    /// first. If there is none, the address with the most rooms loses its longest-idle one. An address beyond its share
    /// evicts only its own, so it cannot displace more than four rooms that others still use. Anybody can be the first
    /// to ask for a name that others have chosen, so a room with such a name is its own only once it is abandoned.
    /// </summary>
    /// <remarks>The cluster's <c>NewRooms</c> has the same rule in SQL.</remarks>
    private bool TryFreeSlot(string name, string address)
    {
        var abandonedBeforeMs = NowMs - RoomRetention.AbandonedMs;
        var evictable = _rooms.Values.Where(room => room.IsEvictable && !RoomNames.IsZone(room.Name)).ToList();
        var abandoned = evictable.Count(room => room.EmptySinceMs < abandonedBeforeMs);
        // Even a table without an abandoned room grants each address its first slots.
        var reclaimable = Math.Max(abandoned, _slots.Count - options.RoomsMax + 1);
        var isWithinQuota = QuotaOf(name).Check(address) == SlotResult.Taken;
        var isWithinShare = isWithinQuota && _slots.Check(address, reclaimable) == SlotResult.Taken;
        if (isWithinShare && _slots.Count < options.RoomsMax)
            return true;
        var victim = isWithinShare
            ? evictable.MinBy(room =>
                (
                    room.EmptySinceMs < abandonedBeforeMs ? int.MinValue : -_slots.CountOf(room.Address),
                    room.EmptySinceMs
                )
            )
            : evictable
                .Where(room => room.Address == address && (isWithinQuota || QuotaOf(room.Name) == QuotaOf(name)))
                .Where(room => RoomNames.IsReservedName(room.Name) || room.EmptySinceMs < abandonedBeforeMs)
                .MinBy(room => room.EmptySinceMs);
        if (victim?.TryEvict() != true)
            return false;
        var hours = HoursEmpty(victim);
        LogDeleted(log, victim.Name, "for a new one", hours);
        try
        {
            Delete(victim);
            return true;
        }
        // The next sweep tries again.
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            LogTrouble(log, victim.Name, e);
            return false;
        }
    }

    private GameRoom AddRoom(string name, string address, long? usedMs)
    {
        var room = new GameRoom(name, address, waker, usedMs, NowMs);
        _rooms.Add(name, room);
        _slots.Take(address);
        QuotaOf(name).Take(address);
        return room;
    }

    private GameRoom? Forget(string name)
    {
        if (!_rooms.Remove(name, out var room))
            return null;
        _slots.Return(room.Address);
        QuotaOf(name).Return(room.Address);
        return room;
    }

    private GameRoom[] Snapshot()
    {
        lock (_gate)
            return [.. _rooms.Values];
    }

    private void LoadNext(int countMax, CancellationToken stop)
    {
        for (var i = 0; i < countMax && !stop.IsCancellationRequested && _unloaded.TryPeek(out var name); i++)
        {
            Load(name);
            _unloaded.TryDequeue(out _);
        }
    }

    /// <summary>Loads a room that an earlier run of the server stored.</summary>
    private void Load(string name)
    {
        var folder = waker.FolderOf(name);
        var creator = Path.Combine(folder, GameRoom.CreatorFile);
        lock (_gate)
        {
            if (!RoomNames.IsName(name) || _rooms.ContainsKey(name) || waker.IsDraining || !Directory.Exists(folder))
                return;
            var room = AddRoom(name, File.Exists(creator) ? File.ReadAllText(creator) : "", UsedMs(folder));
            room.AlarmMs = waker.ReadAlarm(name);
            room.Retention = waker.ReadRetention(name);
            if (room.AlarmMs == 0 || (RoomNames.IsForMatch(name) && room.AlarmMs is null))
                _interrupted.Enqueue(room);
        }
    }

    /// <summary>As in the main world, time passes in these rooms whether or not a player comes back.</summary>
    private void WakeInterrupted(CancellationToken stop)
    {
        while (!stop.IsCancellationRequested && !waker.IsDraining && _interrupted.TryDequeue(out var room))
            room.TryWake(NowMs);
    }

    private void BeginStop()
    {
        lock (_gate)
        {
            foreach (var room in _rooms.Values)
                room.BeginStop();
        }
    }

    /// <returns>Whether there are rooms.</returns>
    private bool Sweep()
    {
        // A sweep must not touch a room that a drain has released.
        using var sweeping = _sweeping.EnterScope();
        var rooms = Snapshot();
        var isDraining = waker.IsDraining;
        foreach (var room in rooms)
        {
            try
            {
                if (!room.Rest(isDraining ? 0 : options.RoomSleepSeconds * 1000L, retention, NowMs))
                {
                    if (isDraining && (!room.IsAwake || room.IsPersistent))
                        Stop(room.Name);
                    continue;
                }

                if (room.IsClosed)
                    waker.DeleteShared(room.Name);
                else if (room.WasUsed && HoursEmpty(room) is > 0 and var hours)
                    LogDeleted(log, room.Name, "as expired", hours);
                lock (_gate)
                    Delete(room);
            }
            // A failure in one room, such as a disk error or a bug, must not affect the others.
#pragma warning disable CA1031
            catch (Exception exception)
#pragma warning restore CA1031
            {
                LogTrouble(log, room.Name, exception);
            }
        }

        if (waker.IsAlone)
            retention.Report(_slots.Count, options.RoomsMax);
        return rooms.Length > 0;
    }

    /// <summary>When a room's journal was written last.</summary>
    private static long UsedMs(string folder) =>
        new DirectoryInfo(folder)
            .EnumerateFiles()
            // SQLite also writes its shared memory file when the schema check only reads.
            .Where(file => !file.Name.EndsWith("-shm", StringComparison.Ordinal))
            .Select(file => file.LastWriteTimeUtc)
            .Append(Directory.GetLastWriteTimeUtc(folder))
            .Max(time => new DateTimeOffset(time).ToUnixTimeMilliseconds());

    /// <summary>Deletes a room that has ended, unless its name belongs to a new one by now. Hold the lock.</summary>
    private void Delete(GameRoom room)
    {
        if (_rooms.GetValueOrDefault(room.Name) != room)
            return;
        var folder = waker.FolderOf(room.Name);
        if (Directory.Exists(folder))
        {
            // First, or a kill in between would leave what looks like a lost journal.
            File.Delete(Path.Combine(folder, "world.db.lock"));
            Directory.Delete(folder, recursive: true);
        }

        Forget(room.Name);
    }

    [LoggerMessage(Level = LogLevel.Information, Message = "room {Room} is deleted {Why}, empty for {Hours} h")]
    private static partial void LogDeleted(ILogger log, string room, string why, long hours);

    [LoggerMessage(Level = LogLevel.Error, Message = "room {Room} could not be put to sleep or deleted")]
    private static partial void LogTrouble(ILogger log, string room, Exception exception);
}
