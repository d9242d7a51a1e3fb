using Egregore.Authority.Sessions;
using Egregore.Server.Rooms;
using Egregore.Wire;
using Egregore.World.Journal;

namespace Egregore.Server.Nodes;

/// <summary>
/// The machines that share the worlds of one game. Without it, this server is alone and runs all worlds itself.
/// </summary>
/// <remarks>
/// It decides where a world runs, and tells the node by <see cref="HostedWorlds"/>. Worlds are named as rooms are;
/// <see cref="HostedWorlds.Main"/> is the main one.
/// </remarks>
public interface INodes
{
    /// <summary>The address of this one, as players reach it.</summary>
    string Here { get; }

    /// <summary>Addresses of the nodes that are up, as players reach them.</summary>
    IReadOnlyList<Uri> All { get; }

    /// <summary>The PostgreSQL database that the nodes share, for modules with tables of their own.</summary>
    System.Data.Common.DbDataSource Database { get; }

    /// <summary>Whether a page of that origin came from a node, perhaps from one that has ended since.</summary>
    bool HasServed(string origin);

    /// <summary>The address of the node that runs a world; where none does, one starts it.</summary>
    /// <exception cref="EgregoreEnvironmentException">No node could start it in time.</exception>
    Task<Uri> FindAsync(string world, CancellationToken cancel);

    /// <summary>Brings a message to a zone, or an order to a room, which is started where it does not run.</summary>
    /// <returns>Its reply, when that is done and kept.</returns>
    Task<byte[]> TellAsync(string world, byte[] message);

    /// <summary>The room list of all nodes.</summary>
    Task<IReadOnlyList<RoomInfo>> RoomsAsync(CancellationToken cancel);

    /// <summary>Runs a reducer in a world, which is started where it does not run. It is sent only once.</summary>
    /// <returns>An encoded <see cref="CallResult"/>, when the call is refused or durable.</returns>
    /// <exception cref="EgregoreEnvironmentException">No node has answered. The call may have run.</exception>
    Task<byte[]> CallAsync(string world, string reducer, byte[] arguments);

    /// <summary>The world in which a player is, on whichever node; null: in none.</summary>
    Task<string?> FindPlayerAsync(PeerId player, CancellationToken cancel);

    /// <summary>The matches of all nodes that take waiting players, as of about a second ago.</summary>
    /// <exception cref="EgregoreEnvironmentException">No node answers.</exception>
    Task<IReadOnlyList<MatchVacancy>> VacanciesAsync();

    /// <summary>False if a match is known to have no seat for a player.</summary>
    Task<bool> AdmitsAsync(string room, PeerId player, int playersMax, CancellationToken cancel);

    /// <summary>Nodes, worlds and moves, for the operator.</summary>
    Task<NodesReport> LookAsync(CancellationToken cancel);

    /// <summary>Replaces the login key on all nodes.</summary>
    /// <returns>The Unix time at which the new key starts, in milliseconds.</returns>
    /// <exception cref="System.Data.Common.DbException">The database does not answer.</exception>
    Task<long> RotateKeyAsync();

    /// <summary>Maps the pages of what runs the cluster below a path.</summary>
    IEndpointConventionBuilder MapDashboard(IEndpointRouteBuilder app, string path);

    /// <summary>Whether a world of that name was ever made.</summary>
    Task<bool> HasJournalAsync(string world, CancellationToken cancel);

    /// <summary>Whether a room runs, or will be started without a player.</summary>
    Task<bool> IsAwakeAsync(string room, CancellationToken cancel);

    /// <summary>Makes a room where there is none of that name. It may evict another one.</summary>
    /// <returns>False: there are too many rooms, or that address has made its share of them.</returns>
    Task<bool> TryMakeRoomAsync(string room, string address, CancellationToken cancel);

    /// <summary>Stores when a room has to wake, unless another node has taken it over.</summary>
    /// <param name="room">Its name.</param>
    /// <param name="atMs">A Unix time; 0 while it runs; null for never.</param>
    /// <exception cref="System.Data.Common.DbException">The database does not answer.</exception>
    void SetAlarm(string room, long? atMs);

    /// <summary>Stores what a room that falls asleep is worth, unless another node has taken it over.</summary>
    /// <exception cref="System.Data.Common.DbException">The database does not answer.</exception>
    void SetRetention(string room, Retention retention);

    /// <summary>Deletes a room with its rows.</summary>
    /// <exception cref="System.Data.Common.DbException">The database does not answer.</exception>
    void DeleteRoom(string room);

    /// <summary>Deletes the room of a journal that this node has opened, unless it was opened again since.</summary>
    /// <exception cref="System.Data.Common.DbException">The database does not answer.</exception>
    void DeleteOwnJournal(IJournalStore journal);

    /// <summary>Opens a world's journal. Nobody else can write to it from now on.</summary>
    /// <exception cref="JournalStoreException">It cannot be opened.</exception>
    IJournalStore OpenJournal(string world);
}
