using Egregore.Server.Core.Faults;
using Egregore.World.Journal;

namespace Egregore.Server.Core.Lifecycle;

/// <summary>The process in which rooms and zones run: a server, a cluster's node, or a test. Thread-safe.</summary>
internal interface IRoomHost
{
    /// <summary>Whether all rooms run here, so that any client may wake one.</summary>
    bool IsAlone { get; }

    /// <summary>Whether it starts no more rooms.</summary>
    bool IsDraining { get; }

    EndedCalls EndedCalls { get; }

    /// <summary>Recovers a world from its journal, with a new instance of the game. It does not start it.</summary>
    /// <param name="name">The room or the zone.</param>
    /// <param name="journal">Its journal.</param>
    /// <param name="room">Null for a zone.</param>
    /// <param name="faults">Its earlier faults.</param>
    WorldAuthority Open(string name, IJournalStore journal, RoomSetup? room, FaultHistory faults);

    /// <summary>In a cluster: has some node wake a room. It does not wait.</summary>
    void WakeOnAnyNode(string name);

    ILogger LogOf(string name);
}
