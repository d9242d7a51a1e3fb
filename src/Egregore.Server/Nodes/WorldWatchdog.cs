using Egregore.Server.Core.Telemetry;
using Egregore.Server.Hosting;
using Egregore.Server.Rooms;

namespace Egregore.Server.Nodes;

/// <summary>Checks all worlds of this node periodically, so that a stall is logged without a health probe.</summary>
internal sealed class WorldWatchdog(MainWorld main, GameRooms rooms, TimeProvider time) : BackgroundService
{
    /// <summary>
    /// Describes a problem of the main world, a room or a zone; null if all are healthy. Room codes are left out.
    /// </summary>
    public string? Check()
    {
        var (ofMain, ofRoom) = (main.CheckHealth(), rooms.CheckHealth());
        return ofMain ?? (ofRoom is null ? null : $"in a room or zone, {ofRoom}");
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(WorldHealth.StuckMs), time);
        while (await timer.WaitForNextTickAsync(stoppingToken))
            Check();
    }
}
