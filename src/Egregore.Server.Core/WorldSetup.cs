using Egregore.Server.Core.Faults;
using Egregore.Server.Core.Identity;
using Egregore.Server.Core.Loop;
using Egregore.Server.Core.Sessions;
using Egregore.Server.Core.Shared;
using Egregore.World;
using Egregore.World.Journal;
using Egregore.World.Zones;

namespace Egregore.Server.Core;

/// <summary>What a host supplies to open one world.</summary>
/// <param name="Game">An instance that no other world uses.</param>
/// <param name="Definition">What that instance has registered.</param>
/// <param name="Options">The world's name and limits.</param>
/// <param name="Store">Its journal. The host disposes of it after the world.</param>
/// <param name="Schedulers">Run its loop and its journal writer.</param>
/// <param name="Log">Its log.</param>
internal sealed record WorldSetup(
    Game Game,
    WorldDefinition Definition,
    AuthorityOptions Options,
    IJournalStore Store,
    Schedulers Schedulers,
    ILogger Log
)
{
    /// <summary>
    /// The server's shared tables, and the world's name in their journal: empty for the main world. Null: there are
    /// none.
    /// </summary>
    public (SharedData Data, string Name)? Shared { get; init; }

    /// <summary>The faults of its earlier instances. Its host passes the same history at each restart.</summary>
    public FaultHistory Faults { get; init; } = new();

    /// <summary>Null for the main world and for zones.</summary>
    public RoomSetup? Room { get; init; }

    /// <summary>Whether it sleeps while it is empty, as rooms and zones do on a server.</summary>
    public bool OpensOnDemand { get; init; }

    /// <summary>The player whose device has hosted this world before, and for whom it does not wait.</summary>
    public PeerId? FormerHost { get; init; }

    /// <summary>The console reports of the host's modules. Null: the world collects no statistics.</summary>
    public IReadOnlyList<HostReport>? HostReports { get; init; }

    /// <summary>Its place among the zones; the default for the main world and for rooms.</summary>
    public ZoneId Zone => Room is null && ZoneId.TryParse(Options.World, out var zone) ? zone : default;

    public WorldKind Kind =>
        Room switch
        {
            null => Zone == default ? WorldKind.Main : WorldKind.Zone,
            { IsMatch: true } => WorldKind.Match,
            { IsPrivate: true } => WorldKind.PrivateRoom,
            _ => WorldKind.PublicRoom,
        };
}

/// <summary>The console report of one of the host's modules.</summary>
/// <param name="Name">The module's name.</param>
/// <param name="Create">Given the number of players and the time, returns the report or null.</param>
internal sealed record HostReport(string Name, Func<int, long, object?> Create);

/// <summary>What makes a world a room.</summary>
/// <param name="IsMatch">Whether matchmaking created it, so that it closes once it is full.</param>
/// <param name="IsPrivate">Whether only invited players know its code.</param>
/// <param name="SeatsChanged">Receives each new snapshot of its seats.</param>
internal sealed record RoomSetup(bool IsMatch, bool IsPrivate, Action<Occupancy> SeatsChanged)
{
    public const string PrivatePrefix = "p-";
    public const string MatchPrefix = "m-";

    /// <summary>Whether a player may be the first in the room. It must not block.</summary>
    public Predicate<PeerId> MayCreate { get; init; } = static _ => true;

    /// <summary>A room's name says what kind it is.</summary>
    public static RoomSetup Of(string name, Action<Occupancy> seatsChanged, Predicate<PeerId> mayCreate) =>
        new(name.StartsWith(MatchPrefix, StringComparison.Ordinal), IsPrivateName(name), seatsChanged)
        {
            MayCreate = mayCreate,
        };

    public static bool IsPrivateName(string name) =>
        name.StartsWith(PrivatePrefix, StringComparison.Ordinal) || InstanceRooms.IsInstance(name);
}
