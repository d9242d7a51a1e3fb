using Egregore.Server.Hosting;
using Egregore.Server.Rooms;
using Egregore.Server.Takeovers;

namespace Egregore.Server.Nodes;

/// <summary>After a takeover, adopts the rooms that the earlier servers release, until they have exited.</summary>
internal sealed class PredecessorWatch(
    Succession succession,
    GameRooms rooms,
    SharedTablesService shared,
    NodeDrain drain
) : BackgroundService
{
    private const int PollMs = 500;

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        while (succession.Predecessors is not [] && !drain.IsDraining)
        {
            await succession.PollAsync(rooms.Adopt, stoppingToken);
            if (succession.Predecessors is [])
                shared.EndSharing();
            await Task.Delay(PollMs, stoppingToken);
        }

        succession.ForgetPredecessors();
    }
}
