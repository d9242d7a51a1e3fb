using Egregore.Server.Core.Lifecycle;
using Egregore.Server.Nodes;
using Egregore.Server.Rooms;

namespace Egregore.Server.Regions;

/// <summary>The rooms of this region, on a single server or in a cluster.</summary>
internal sealed class LocalRooms(GameRooms rooms, INodes? nodes = null)
{
    public bool AreOffered => rooms.PlayersMax > 0;

    /// <summary>Whether it runs or is stored.</summary>
    public async Task<bool> ExistsAsync(string name) =>
        nodes is null
            ? rooms.Find(name, address: "", creates: false) is RoomRefusal.None or RoomRefusal.Elsewhere
            : await nodes.HasJournalAsync(name, CancellationToken.None);
}
