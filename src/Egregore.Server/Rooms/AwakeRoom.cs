using Egregore.Server.Core.Faults;
using Egregore.Server.Core.Sessions;
using Egregore.World.Journal;

namespace Egregore.Server.Rooms;

/// <summary>The resources of a room while its world runs.</summary>
internal sealed class AwakeRoom(WorldSupervisor supervisor, IJournalStore store) : IDisposable
{
    public WorldSupervisor Supervisor { get; } = supervisor;

    public IJournalStore Journal { get; } = store;

    public SessionTable Sessions => Supervisor.Latest.Sessions;

    /// <summary>Whether a player has entered. After a fault, one may have entered an earlier instance.</summary>
    public bool WasUsed => Sessions.WasUsed || Supervisor.HasRestarted;

    public void Dispose()
    {
        Supervisor.Dispose();
        Journal.Dispose();
    }
}
