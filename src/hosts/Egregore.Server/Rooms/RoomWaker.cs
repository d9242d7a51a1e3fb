using Egregore.Server.Hosting;
using Egregore.Server.Identity;
using Egregore.Server.Nodes;
using Egregore.Server.Sessions;
using Egregore.Server.Sockets;
using Egregore.Server.Zones;
using Egregore.World;

namespace Egregore.Server.Rooms;

/// <summary>
/// Starts the worlds of rooms: each has a game and a journal of its own, and shares its threads with others.
/// </summary>
internal sealed class RoomWaker(
    IGame game,
    ServerOptions options,
    MessageRouter main,
    TrustSigner trust,
    Tickets tickets,
    TimeProvider time,
    ILoggerFactory logs,
    ZonedWorld zones,
    INodes? nodes = null
) : IDisposable
{
    /// <summary>What a room that wakes has to read again at most, about.</summary>
    private const long SnapshotEveryBytes = 1 << 20;

    private readonly RoomThreads _threads = new();

    /// <summary>Players of one room at once, as the game says; 0: the game has no rooms.</summary>
    public int PlayersMax { get; } = (game as Game)?.PlayersMax ?? 0;

    /// <summary>Whether all rooms run here, so that whoever enters one may wake it.</summary>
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

        var definition = WorldDefinition.Of(
            (IGame)Activator.CreateInstance(game.GetType())!,
            new WorldOptions { Seed = options.Seed }
        );
        var sessions = new SessionTable(own);
        var commands = new CommandQueue(own.CommandsMax);
        var store = nodes?.OpenJournal(room) ?? WorldStorage.OpenStore(own);
        try
        {
            var host = WorldStorage.OpenWorld(
                own,
                definition,
                store,
                sessions,
                commands,
                main.Conduct,
                isZone ? zones : null,
                _threads.Next(),
                time,
                LogOf(room),
                reachableSinceMs,
                isZone ? null : new RoomSeats(own, sessions, seatsChanged)
            );
            host.Start();
            return new GameRoom.Awake(
                host,
                store,
                sessions,
                new MessageRouter(own, definition, sessions, commands, main.Conduct, trust, tickets, main.Schemas, time)
                {
                    Places = main.Places,
                    Guests = host.Zone?.Guests,
                }
            );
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
