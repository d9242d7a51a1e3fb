using Egregore.Protocol;
using Egregore.Server.Core.Lifecycle;
using Egregore.Server.Core.Sessions;
using Egregore.Server.Hosting;
using Egregore.Server.Pages;
using Egregore.Server.Rooms;

namespace Egregore.Server.Nodes;

/// <summary>The worlds that this node runs, as directed by <see cref="INodes"/>. Any thread.</summary>
public sealed partial class HostedWorlds
{
    /// <summary>Names the main world; no room can have this name.</summary>
    public const string Main = Egregore.Server.Core.WorldSettings.MainName;

    private const int DrainPollMs = 500;

    private readonly MainWorld _main;
    private readonly GameRooms _rooms;
    private readonly RoomWaker _waker;
    private readonly SharedTablesService _shared;
    private readonly GameFiles _files;
    private readonly NodeDrain _drain;
    private readonly ServerOptions _options;
    private readonly TimeProvider _time;
    private readonly IHostApplicationLifetime _lifetime;
    private readonly ILogger<NodeDrain> _log;
    private readonly Lazy<Task> _released;
    private readonly Lazy<Task> _exited;

    internal HostedWorlds(
        MainWorld main,
        GameRooms rooms,
        RoomWaker waker,
        SharedTablesService shared,
        GameFiles files,
        NodeDrain drain,
        ServerOptions options,
        TimeProvider time,
        IHostApplicationLifetime lifetime,
        ILogger<NodeDrain> log
    )
    {
        _main = main;
        _rooms = rooms;
        _waker = waker;
        _shared = shared;
        _files = files;
        _drain = drain;
        _options = options;
        _time = time;
        _lifetime = lifetime;
        _log = log;
        _released = new(() => Task.Run(Release));
        _exited = new(ExitWhenEmptyAsync);
    }

    /// <summary>
    /// Identifies this node's version: a hash of the game's assemblies, of its pages, and of the engine.
    /// </summary>
    public string Build => _files.Build;

    /// <summary>
    /// Begins the <see cref="NodeDrain"/>, unless it has begun. Completes when the main world, the zones, the
    /// persistent rooms and the empty rooms have stopped, so that other nodes may run them.
    /// </summary>
    public Task DrainAsync() => _released.Value;

    /// <summary>
    /// After <see cref="DrainAsync"/>: stops the application when its last room has ended, or after
    /// <see cref="ServerOptions.DrainMinutes"/>.
    /// </summary>
    public void ExitWhenEmpty() => _ = _exited.Value;

    /// <summary>The rooms and zones that can move to another node without ending a round.</summary>
    public IEnumerable<string> Movable() => _rooms.Movable();

    /// <summary>
    /// Opens a world's journal and starts the world in it. Does nothing if the world is already running.
    /// </summary>
    /// <exception cref="World.Journal.JournalStoreException">Its journal cannot be opened.</exception>
    /// <exception cref="InvalidOperationException">
    /// This node is stopping or draining, so another node has to run the world.
    /// </exception>
    public void Start(string world)
    {
        if (IsStopping || _drain.IsDraining)
            throw new InvalidOperationException("this node is stopping");
        if (world != Main)
            _rooms.Start(world);
        else if (!_main.TryStart())
            throw new InvalidOperationException("the main world is closed; the console says why");
    }

    /// <summary>Whether it runs or restarts here. A room falls asleep when nobody is in it.</summary>
    public bool IsRunning(string world) => !IsStopping && (world == Main ? _main.IsHere : _rooms.IsAwake(world));

    /// <summary>Delivers a message to a zone, or a command to a room, and keeps that world awake.</summary>
    /// <returns>As <see cref="INodes.TellAsync"/>.</returns>
    /// <exception cref="InvalidOperationException">It does not run here.</exception>
    public Task<byte[]> TellAsync(string world, byte[] message)
    {
        var running = (world == Main ? _main.World : _rooms.Visit(world))
            ?? throw new InvalidOperationException($"{world} does not run here");
        var done = new TaskCompletionSource<byte[]>(TaskCreationOptions.RunContinuationsAsynchronously);
        if (running.Parts.Zone is not { } zone)
        {
            running.Parts.Orders.Execute(
                RoomOrder.TryRead(message, out var order) == VerifyError.None ? order! : new RoomOrder(),
                answer => done.SetResult(answer.ToArray())
            );
            return done.Task;
        }

        zone.Receive(message, (reply, failure) =>
        {
            if (reply is null)
                done.SetException(new IOException(failure));
            else
                done.SetResult(reply);
        });
        return done.Task;
    }

    /// <summary>Runs a reducer in a world that runs here, and keeps it awake.</summary>
    /// <returns>As <see cref="INodes.CallAsync"/>.</returns>
    /// <exception cref="InvalidOperationException">It does not run here.</exception>
    public async Task<byte[]> CallAsync(string world, ReducerCall call)
    {
        var running = (world == Main ? _main.World : _rooms.Visit(world))
            ?? throw new InvalidOperationException($"world {world} does not run here");
        return CallOutcomes.Encode(await CallOutcomes.RunAsync(running, world, call, _waker.EndedCalls));
    }

    /// <summary>The number of players in each world that has any.</summary>
    public IReadOnlyList<(string World, PeerId[] Players)> Players() =>
        _main.World?.Sessions.Peers is { Length: > 0 } players
            ? [(Main, players), .. _rooms.Players()]
            : _rooms.Players();

    /// <summary>The world on this node that a player is in, or null.</summary>
    public string? FindPlayer(PeerId player) => Players().FirstOrDefault(world => world.Players.Contains(player)).World;

    /// <summary>Whether this node is stopping. Other nodes then take over its worlds.</summary>
    public bool IsStopping => _lifetime.ApplicationStopping.IsCancellationRequested;

    /// <summary>Stops a world gracefully. The main world stops only with its node.</summary>
    public void Stop(string world)
    {
        if (world != Main)
            _rooms.Stop(world);
        else if (IsStopping)
            _main.Stop();
    }

    /// <summary>This node's part of the public room list.</summary>
    public IReadOnlyList<RoomInfo> Listed() => _rooms.Listed();

    /// <summary>The seats of the matches that run here. <c>Members</c> is null unless the match is locked.</summary>
    public IEnumerable<(string Room, PeerId[] Players, PeerId[]? Members, MatchVacancy? Vacancy)> Matches() =>
        _rooms.Matches().Select(match => (match.Room, match.Seats.Players, match.Seats.Members, match.Seats.Vacancy));

    /// <summary>Loads the shared tables, so that the first world does not wait for them.</summary>
    /// <exception cref="World.Journal.JournalStoreException">They cannot be loaded.</exception>
    public void OpenSharedTables() => _shared.Data?.Open();

    /// <summary>Starts and stops an empty room, so that the code for that is compiled before players come.</summary>
    /// <exception cref="World.Journal.JournalStoreException">Its journal cannot be opened.</exception>
    public void WarmUp()
    {
        if (_waker.PlayersMax == 0)
            return;
        // Nobody has played in it, so it is deleted when it stops, or when another node wakes it.
        var room = _waker.NewMatchName() + "-warm-up";
        _rooms.Start(room);
        _rooms.Stop(room);
    }

    private void Release()
    {
        _drain.Begin();
        Parallel.Invoke(_main.Release, _rooms.ReleaseIdle);
        var rooms = _rooms.AwakeCount;
        LogDraining(_log, rooms);
    }

    private async Task ExitWhenEmptyAsync()
    {
        var deadline = _time.GetUtcNow().AddMinutes(_options.DrainMinutes);
        do await Task.Delay(DrainPollMs);
        while (!IsStopping && _rooms.AwakeCount > 0 && _time.GetUtcNow() < deadline);
        _lifetime.StopApplication();
    }

    [LoggerMessage(
        Level = LogLevel.Information,
        Message = "draining: this server starts no more rooms, and exits when its rooms have ended (running: {Rooms})"
    )]
    private static partial void LogDraining(ILogger log, int rooms);
}
