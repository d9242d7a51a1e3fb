using Egregore.Protocol;
using Egregore.Server.Core.Lifecycle;
using Egregore.Server.Core.Sessions;
using Egregore.Server.Rooms;
using Egregore.World.Journal;

namespace Egregore.Server.Nodes;

/// <summary>
/// The cluster of nodes that share a game's worlds. Without this service, a single server runs all worlds itself.
/// </summary>
/// <remarks>
/// It decides where a world runs, and controls the node through <see cref="HostedWorlds"/>. Worlds are named as rooms
/// are; <see cref="HostedWorlds.Main"/> is the main one.
/// </remarks>
public interface INodes
{
    /// <summary>This node's address, as players reach it.</summary>
    string Here { get; }

    /// <summary>Addresses of the nodes that are up, as players reach them.</summary>
    IReadOnlyList<Uri> All { get; }

    /// <summary>The rooms and zones of all nodes.</summary>
    IRoomStore Rooms { get; }

    /// <summary>Opens a module's own tables in the PostgreSQL database that the nodes share.</summary>
    Sqlite.SqlDatabase OpenDatabase(string name, TimeProvider time);

    /// <summary>Whether a page of that origin came from a node, perhaps from one that has since stopped.</summary>
    bool HasServed(string origin);

    /// <summary>The address of the node that runs a world. If none does, one starts it.</summary>
    /// <exception cref="EgregoreEnvironmentException">No node could start it in time.</exception>
    Task<Uri> FindAsync(string world, CancellationToken cancel);

    /// <summary>
    /// Delivers a message to a zone, or a command to a room. The world is started if it is not running.
    /// </summary>
    /// <returns>The reply, once the message's effects are durable.</returns>
    Task<byte[]> TellAsync(string world, byte[] message);

    /// <summary>The room list of all nodes.</summary>
    Task<IReadOnlyList<RoomInfo>> RoomsAsync(CancellationToken cancel);

    /// <summary>Runs a reducer in a world, which is started if it is not running. The call is sent only once.</summary>
    /// <returns>An encoded <see cref="CallResult"/>, when the call is refused or durable.</returns>
    /// <exception cref="EgregoreEnvironmentException">No node has answered. The call may have run.</exception>
    Task<byte[]> CallAsync(string world, string reducer, byte[] arguments);

    /// <summary>The world that a player is in, on any node, or null.</summary>
    Task<string?> FindPlayerAsync(PeerId player, CancellationToken cancel);

    /// <summary>The matches of all nodes that accept waiting players, as of about a second ago.</summary>
    /// <exception cref="EgregoreEnvironmentException">No node answers.</exception>
    Task<IReadOnlyList<MatchVacancy>> VacanciesAsync();

    /// <summary>False if a match is known to have no seat for a player.</summary>
    Task<bool> AdmitsAsync(string room, PeerId player, int playersMax, CancellationToken cancel);

    /// <summary>Nodes, worlds and moves, for the operator.</summary>
    Task<NodesReport> LookAsync(CancellationToken cancel);

    /// <summary>The address at which this node reaches a running node of a version; null if there is none.</summary>
    /// <param name="build">A <see cref="HostedWorlds.Build"/>. It is untrusted.</param>
    string? FindBuild(string build);

    /// <summary>Makes nodes drain. Each begins within a second; see <see cref="NodeDrain"/>.</summary>
    /// <param name="urls">The nodes' addresses, as players reach them.</param>
    /// <exception cref="System.Data.Common.DbException">The database does not answer.</exception>
    Task DrainAsync(IReadOnlyList<string> urls);

    /// <summary>Passes a request of the console to each node's <see cref="Operations.NodeAgent"/>.</summary>
    /// <returns>Each node's address, and its reply; null if it has failed or has not answered in time.</returns>
    Task<(string Node, byte[]? Reply)[]> AskAllAsync(byte[] request);

    /// <summary>Replaces the login key on all nodes.</summary>
    /// <returns>The Unix time at which the new key starts, in milliseconds.</returns>
    /// <exception cref="System.Data.Common.DbException">The database does not answer.</exception>
    Task<long> RotateKeyAsync();

    /// <summary>Maps the cluster runtime's dashboard under a path.</summary>
    IEndpointConventionBuilder MapDashboard(IEndpointRouteBuilder app, string path);

    /// <summary>Whether a world of that name was ever created.</summary>
    Task<bool> HasJournalAsync(string world, CancellationToken cancel);

    /// <summary>Whether a room runs, or did when its node failed.</summary>
    Task<bool> IsAwakeAsync(string room, CancellationToken cancel);

    /// <summary>Opens a world's journal. Nobody else can write to it from now on.</summary>
    /// <exception cref="JournalStoreException">It cannot be opened.</exception>
    IJournalStore OpenJournal(string world);
}
