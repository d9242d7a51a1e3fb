using Egregore.Server.Core.Lifecycle;
using Egregore.Server.Rooms;
using Egregore.World.Journal;

namespace Egregore.Server.Nodes;

/// <summary>Handles players' room requests in a cluster, where any node may run a room.</summary>
internal sealed class SharedRooms(INodes nodes, GameRooms here)
{
    /// <summary>Creates a room whose name the server has generated.</summary>
    public async Task<RoomRefusal> CreateAsync(string room, string address, CancellationToken cancel) =>
        here.PlayersMax == 0 ? RoomRefusal.NotOffered : await CreateInClusterAsync(room, address, cancel);

    /// <summary>False if a match is known to have no seat for a player.</summary>
    public Task<bool> AdmitsAsync(string room, PeerId player, CancellationToken cancel) =>
        nodes.AdmitsAsync(room, player, here.PlayersMax, cancel);

    /// <summary>
    /// Whether somebody may enter a room of that name. With <paramref name="creates"/>, a missing public one is
    /// created.
    /// </summary>
    public async Task<RoomRefusal> CheckAsync(
        string room,
        string address,
        CancellationToken cancel,
        bool creates = true
    )
    {
        if (here.PlayersMax == 0)
            return RoomRefusal.NotOffered;
        if (!RoomNames.IsName(room))
            return RoomRefusal.BadName;
        if (creates && !RoomNames.IsReservedName(room))
            return await CreateInClusterAsync(room, address, cancel);
        return await nodes.HasJournalAsync(room, cancel) ? RoomRefusal.None : RoomRefusal.Unknown;
    }

    private async Task<RoomRefusal> CreateInClusterAsync(string room, string address, CancellationToken cancel)
    {
        if (await nodes.HasJournalAsync(room, cancel))
            return RoomRefusal.None;
        try
        {
            // It blocks, and the pool's threads have to answer other nodes and players.
            return await Task.Factory.StartNew(
                () => here.Create(room, address),
                cancel,
                TaskCreationOptions.LongRunning,
                TaskScheduler.Default
            );
        }
        catch (JournalStoreException e)
        {
            throw new EgregoreEnvironmentException(e.Message, e);
        }
    }
}
