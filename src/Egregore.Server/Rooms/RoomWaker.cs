using Egregore.Internal;
using Egregore.Server.Core;
using Egregore.Server.Core.Faults;
using Egregore.Server.Core.Lifecycle;
using Egregore.Server.Core.Loop;
using Egregore.Server.Hosting;
using Egregore.Server.Nodes;
using Egregore.World;
using Egregore.World.Journal;

namespace Egregore.Server.Rooms;

/// <summary>
/// Starts the worlds of rooms: each has a game and a journal of its own, and shares its threads with others.
/// </summary>
internal sealed partial class RoomWaker(
    Game game,
    ServerOptions options,
    AuthorityServices services,
    SharedTablesService shared,
    ILoggerFactory logs,
    NodeDrain drain,
    EndedCalls endedCalls,
    INodes? nodes = null
) : IRoomHost, IDisposable
{
    /// <summary>Roughly the maximum number of journal bytes that a waking room has to replay.</summary>
    private const long SnapshotEveryBytes = 1 << 20;

    private readonly RoomThreads _threads = new();
    private bool? _matchesRollBack;

    /// <summary>The game's maximum number of players per room; 0 if the game has no rooms.</summary>
    public int PlayersMax { get; } = game.PlayersMax;

    public int SpectatorsMax { get; } = game.SpectatorsMax;

    public bool IsAlone => nodes is null;

    public bool IsDraining => drain.IsDraining;

    public EndedCalls EndedCalls => endedCalls;

    public ILogger LogOf(string name) => new RoomLog(logs.CreateLogger("Egregore.Server.Rooms"), name);

    /// <summary>An unguessable name for a match.</summary>
    public string NewMatchName(string? region = null) => RoomNames.NewMatchName(region, services.Random);

    /// <summary>A code for a new room.</summary>
    public string NewName(bool isPrivate, string? region) => RoomNames.NewName(isPrivate, region, services.Random);

    /// <summary>Whether a client with these results of <see cref="Game.VersionUnder"/> can play a match.</summary>
    public bool AdmitsToMatches(string[] versions) =>
        versions.Contains(game.VersionUnder(isRollback: true))
        || (
            versions.Contains(game.VersionUnder(isRollback: false))
            && !(_matchesRollBack ??= NewGame(NewMatchName()).Definition.IsRollback)
        );

    /// <summary>An instance of the game that no world uses yet.</summary>
    public (Game Game, WorldDefinition Definition) NewGame(string room = "")
    {
        var instance = (Game)Activator.CreateInstance(game.GetType())!;
        return (instance, WorldDefinition.Of(instance, new WorldOptions { Seed = options.Seed, Room = room }));
    }

    public WorldAuthority Open(string name, IJournalStore journal, RoomSetup? room, FaultHistory faults)
    {
        var own = options with
        {
            World = name,
            SnapshotEveryBytes = SnapshotEveryBytes,
            SessionsMax = room is null ? options.SessionsMax : PlayersMax,
        };
        var (instance, definition) = NewGame(room is null ? "" : name);
        var threads = _threads.Next();
        var schedulers = new Schedulers(threads.World, threads.Journal);
        var setup = new WorldSetup(instance, definition, own, journal, schedulers, LogOf(name))
        {
            Shared = shared.For(name),
            OpensOnDemand = true,
            Room = room,
            Faults = faults,
        };
        // Zones compare their ticks, so they keep the server's clock.
        var clock = room is null ? services.Time : RoomClock.Of(name, definition, services.Time);
        return new WorldAuthority(setup, services with { Time = clock });
    }

    public void WakeOnAnyNode(string name) => _ = WakeOnAnyNodeAsync(name);

    /// <summary>Call it after all rooms have stopped.</summary>
    public void Dispose() => _threads.Dispose();

    private async Task WakeOnAnyNodeAsync(string name)
    {
        try
        {
            await nodes!.FindAsync(name, CancellationToken.None);
        }
        catch (EgregoreEnvironmentException e)
        {
            LogNotWoken(LogOf(name), e.Message);
        }
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "has not woken, and will be tried again: {Why}")]
    private static partial void LogNotWoken(ILogger log, string why);
}
