using Egregore.Server.Core;
using Egregore.Server.Core.Lifecycle;
using Egregore.Server.Core.Routing;
using Egregore.Server.Core.Sessions;
using Egregore.Server.Takeovers;
using Egregore.World.Journal;

namespace Egregore.Server.Rooms;

/// <summary>Runs the <see cref="RoomLife"/> of this server or node, and answers requests for its rooms.</summary>
internal sealed partial class GameRooms(
    RoomWaker waker,
    IRoomStore store,
    ServerOptions options,
    TimeProvider time,
    IHostApplicationLifetime lifetime,
    ILogger<GameRooms> log,
    Succession? succession = null
) : BackgroundService
{
    private readonly RoomLife _life = new(waker, store, options, time, log);
    private TaskCompletionSource _swept = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>The maximum number of players in one room.</summary>
    public int PlayersMax => waker.PlayersMax;

    /// <inheritdoc cref="RoomLife.Warning"/>
    public string? Warning => _life.Warning;

    /// <inheritdoc cref="IRoomStore.Troubled"/>
    public IReadOnlyList<StoredRoom> Troubled => store.Troubled;

    /// <summary>The number of rooms whose journals are open.</summary>
    public int AwakeCount => _life.Held.Count;

    /// <summary>
    /// At most <see cref="ServerOptions.RoomsListedMax"/> public rooms of this node that have players, unless the
    /// game hides them. Rooms are picked round-robin by their first player's address, so that no address fills the
    /// list.
    /// </summary>
    public IReadOnlyList<RoomInfo> Listed() =>
        [
            .. _life
                .Rooms.Where(room => room.IsAwake && RoomNames.IsListed(room.Name) && !waker.IsDraining)
                .Select(room => (room.Name, room.Seats))
                .Where(room => room.Seats is { Players.Length: > 0, Listing: not null })
                .GroupBy(
                    room => AddressPrefix.SiteOf(room.Seats!.Addresses[0]),
                    room => Describe(room.Name, room.Seats!)
                )
                .SelectMany(own => own.OrderBy(HasNoSeat).Index())
                .OrderBy(room => (room.Index, HasNoSeat(room.Item)))
                .Select(room => room.Item)
                .Take(options.RoomsListedMax),
        ];

    /// <summary>The first <see cref="ServerOptions.RoomsListedMax"/> rooms, sorted by free seat and name.</summary>
    public IReadOnlyList<RoomInfo> Shortlist(IEnumerable<RoomInfo> rooms) =>
        [.. rooms.Take(options.RoomsListedMax).OrderBy(HasNoSeat).ThenBy(room => room.Room, StringComparer.Ordinal)];

    /// <summary>The players of each room that has any, including private rooms.</summary>
    public IReadOnlyList<(string Room, PeerId[] Players)> Players() =>
        [.. Held().Where(room => room.Players.Length > 0)];

    /// <summary>All rooms that no other process may open, with their players.</summary>
    public IReadOnlyList<(string Room, PeerId[] Players)> Held() =>
        [.. _life.Rooms.Where(room => !room.IsForgettable(time.NowMs())).Select(room => (room.Name, room.Players))];

    /// <summary>The worlds of all rooms and zones that run.</summary>
    public IReadOnlyList<WorldAuthority> Worlds() =>
        [.. _life.Rooms.Select(room => room.World).OfType<WorldAuthority>()];

    /// <summary>The seats of all matches that run. While the server drains, they have no vacancies.</summary>
    public IReadOnlyList<(string Room, Occupancy Seats)> Matches() =>
        [
            .. from room in _life.Rooms
            let seats = room.Seats
            where seats is not null && room.IsAwake && RoomNames.IsForMatch(room.Name)
            select (room.Name, waker.IsDraining ? seats with { Vacancy = null } : seats),
        ];

    /// <summary>The rooms and zones that can move to another node without ending a round.</summary>
    public IEnumerable<string> Movable() => _life.Rooms.Where(room => room.IsMovable).Select(room => room.Name);

    /// <summary>
    /// Finds a private room by its code, or a public room by its name. A missing public room is created. In a cluster,
    /// it finds only the rooms that run on this node.
    /// </summary>
    /// <param name="name">Its name, or code.</param>
    /// <param name="address">The client's address, which has a rate of new rooms.</param>
    /// <param name="creates">If false, a missing room is not created.</param>
    public RoomRefusal Find(string name, string address, bool creates = true)
    {
        if (PlayersMax == 0)
            return RoomRefusal.NotOffered;
        if (!RoomNames.IsName(name))
            return RoomRefusal.BadName;
        if (IsAwake(name))
            return RoomRefusal.None;
        if (!waker.IsAlone || waker.IsDraining || RunsOnPredecessor(name))
            return RoomRefusal.Elsewhere;
        try
        {
            if (creates && !RoomNames.IsReservedName(name))
                return _life.Create(name, address);
            return store.Find(name) is null ? RoomRefusal.Unknown : RoomRefusal.None;
        }
        catch (JournalStoreException e)
        {
            LogUnreadable(log, name, e.Message);
            return RoomRefusal.Unavailable;
        }
    }

    /// <summary>Creates a room unless it exists. In a cluster, it blocks.</summary>
    /// <exception cref="JournalStoreException">The store cannot be used.</exception>
    public RoomRefusal Create(string name, string address) =>
        PlayersMax == 0 ? RoomRefusal.NotOffered
        : waker.IsAlone && waker.IsDraining ? RoomRefusal.Elsewhere
        : _life.Create(name, address);

    /// <inheritdoc cref="RoomLife.Enter"/>
    public RoomRefusal Enter(string name, out RoomVisit? visit) => _life.Enter(name, out visit);

    /// <summary>Wakes a room of a single server. False: there is none, or the log says why it cannot run.</summary>
    public bool TryWake(string name)
    {
        Enter(name, out var visit);
        visit?.Dispose();
        return visit is not null;
    }

    /// <inheritdoc cref="RoomLife.Wake"/>
    public void Start(string name) => _life.Wake(name);

    /// <summary>Stops a room on this node, so that another node may run it.</summary>
    public void Stop(string name) => _life.Find(name)?.Stop();

    /// <summary>A room's world if it runs; otherwise null.</summary>
    public WorldAuthority? FindWorld(string name) => _life.Find(name)?.World;

    /// <summary>The seats of a room that runs; otherwise null.</summary>
    public Occupancy? SeatsOf(string name) => _life.Find(name)?.Seats;

    /// <inheritdoc cref="HostedRoom.Visit"/>
    public WorldAuthority? Visit(string name) => _life.Find(name)?.Visit();

    /// <summary>Whether a room's world runs or restarts.</summary>
    public bool IsAwake(string name) => _life.Find(name)?.IsAwake == true;

    /// <summary>Whether a room sleeps with a problem, so that it may not open.</summary>
    public bool IsTroubled(string name) => !IsAwake(name) && Troubled.Any(room => room.Name == name);

    /// <summary>Checks all rooms and zones, and describes the first problem; null if there is none.</summary>
    public string? CheckHealth() =>
        Array.Find(Array.ConvertAll(_life.Rooms, room => room.CheckHealth(time.NowMs())), problem =>
            problem is not null
        );

    /// <summary>Whether the version that this server has taken over from still runs a room.</summary>
    public bool RunsOnPredecessor(string name) => succession?.Running(name) is not null;

    /// <summary>Reads the records of rooms, so that they wake when they are due.</summary>
    public void Adopt(IEnumerable<string> names)
    {
        foreach (var name in names)
        {
            try
            {
                store.Find(name);
            }
            catch (JournalStoreException e)
            {
                LogUnreadable(log, name, e.Message);
            }
        }
    }

    /// <summary>When the server begins to drain: releases all rooms but those whose players are in a round.</summary>
    public void ReleaseIdle() => Parallel.ForEach(_life.Rooms.Where(room => room.IsDispensable), room => room.Stop());

    public override async Task StopAsync(CancellationToken cancellationToken)
    {
        await base.StopAsync(cancellationToken);
        await Task.Run(() => Parallel.ForEach(_life.Rooms, room => room.Stop()), CancellationToken.None);
    }

    /// <summary>Whether a room's journal is open, or a player who asked for it may still join.</summary>
    internal bool IsAwakeOrRequested(string name) =>
        _life.Held.Contains(name)
        || (store is RoomFolders folders && store.Find(name) is not null && !Directory.Exists(folders.FolderOf(name)));

    /// <summary>Completes after the next sweep of the rooms.</summary>
    internal Task NextSweepAsync() => Volatile.Read(ref _swept).Task;

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        if (PlayersMax == 0)
            return;
        // The web server stops first, and would wait for the players.
        await using var stopping = lifetime.ApplicationStopping.Register(() =>
            Array.ForEach(_life.Rooms, room => room.BeginStop())
        );
        using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(RoomLife.SweepEveryMs), time);
        // A player who asks for a room meanwhile has it read at once.
        if (store is RoomFolders folders)
            Adopt(folders.Names.TakeWhile(_ => !stoppingToken.IsCancellationRequested && !waker.IsDraining));
        do
        {
            // A node can wake rooms only while it belongs to its cluster.
            var hasStarted = lifetime.ApplicationStarted.IsCancellationRequested;
            if (hasStarted && !lifetime.ApplicationStopping.IsCancellationRequested)
                _life.Sweep();
            Interlocked.Exchange(ref _swept, new(TaskCreationOptions.RunContinuationsAsynchronously)).SetResult();
        } while (await timer.WaitForNextTickAsync(stoppingToken));
    }

    private static bool HasNoSeat(RoomInfo room) => room.IsLocked || room.Players >= room.PlayersMax;

    private RoomInfo Describe(string name, Occupancy seats) =>
        new(name, seats.Players.Length, PlayersMax)
        {
            Spectators = seats.Spectators,
            SpectatorsMax = waker.SpectatorsMax,
            IsLocked = seats.IsLocked,
            Listing = seats.Listing,
        };

    [LoggerMessage(Level = LogLevel.Error, Message = "room {Room} cannot be read: {Why}")]
    private static partial void LogUnreadable(ILogger log, string room, string why);
}
