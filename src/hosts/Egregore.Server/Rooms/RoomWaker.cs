using Egregore.Authority;
using Egregore.Authority.Loop;
using Egregore.Authority.Sessions;
using Egregore.Server.Hosting;
using Egregore.Server.Nodes;
using Egregore.World;

namespace Egregore.Server.Rooms;

/// <summary>
/// Starts the worlds of rooms: each has a game and a journal of its own, and shares its threads with others.
/// </summary>
internal sealed class RoomWaker(
    Game game,
    ServerOptions options,
    AuthorityServices services,
    ILoggerFactory logs,
    INodes? nodes = null
) : IDisposable
{
    /// <summary>What a room that wakes has to read again at most, about.</summary>
    private const long SnapshotEveryBytes = 1 << 20;

    private readonly RoomThreads _threads = new();

    /// <summary>Players of one room at once, as the game says; 0: the game has no rooms.</summary>
    public int PlayersMax { get; } = game.PlayersMax;

    /// <summary>Whether all rooms run on this node, so that any entering client may wake one.</summary>
    public bool IsAlone => nodes is null;

    /// <summary>The log of a room.</summary>
    public ILogger LogOf(string room) => new RoomLog(logs.CreateLogger("Egregore.Server.Rooms"), room);

    /// <summary>The folder of a room's journal.</summary>
    public string FolderOf(string room) => Path.Combine(RoomsFolder, room);

    /// <summary>The folder of all of them.</summary>
    public string RoomsFolder { get; } = Path.Combine(options.DataFolder, "rooms");

    /// <summary>Opens a room's journal and starts its world.</summary>
    /// <param name="room">Its name.</param>
    /// <param name="reachableSinceMs">Since when players could have resumed the sessions in its journal.</param>
    /// <param name="seatsChanged">Gets each new snapshot of its seats. A zone has none.</param>
    public GameRoom.Awake Wake(string room, long reachableSinceMs, Action<Occupancy> seatsChanged)
    {
        var isZone = GameRooms.IsZone(room);
        var own = options with { World = room, DataFolder = FolderOf(room), SnapshotEveryBytes = SnapshotEveryBytes };
        if (!isZone)
            own = own with { SessionsMax = PlayersMax };

        var instance = (Game)Activator.CreateInstance(game.GetType())!;
        var definition = WorldDefinition.Of(instance, new WorldOptions { Seed = options.Seed });
        var store = nodes?.OpenJournal(room) ?? WorldStorage.OpenStore(own);
        try
        {
            var threads = _threads.Next();
            var schedulers = new Schedulers(threads.Truth, threads.Journal);
            var setup = new WorldSetup(instance, definition, own, store, schedulers, LogOf(room))
            {
                ReachableSinceMs = reachableSinceMs,
                Room = isZone ? null : RoomSetup.Of(room, seatsChanged),
            };
            var world = new WorldAuthority(setup, services);
            world.Start();
            return new GameRoom.Awake(world, store);
        }
        catch
        {
            store.Dispose();
            throw;
        }
    }

    /// <summary>After all rooms have stopped.</summary>
    public void Dispose() => _threads.Dispose();
}
