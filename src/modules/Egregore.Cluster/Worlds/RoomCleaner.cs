using Egregore.Cluster.Storage;
using Egregore.Server;
using Egregore.Server.Nodes;
using Egregore.Server.Rooms;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Npgsql;

namespace Egregore.Cluster.Worlds;

/// <summary>Deletes expired rooms once a minute, and counts the others.</summary>
internal sealed partial class RoomCleaner(
    HostedWorlds worlds,
    INodes nodes,
    NewRooms rooms,
    RoomRetention retention,
    ServerOptions options,
    NpgsqlDataSource data,
    TimeProvider time,
    ILogger<RoomCleaner> log
) : BackgroundService
{
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using var timer = new PeriodicTimer(TimeSpan.FromMinutes(1), time);
        while (await timer.WaitForNextTickAsync(stoppingToken))
        {
            try
            {
                var visited = worlds.Players().Select(world => world.World);
                await OldRooms.DeleteAsync(data, visited, retention, stoppingToken);
                retention.Report(
                    await rooms.CountAsync(stoppingToken),
                    options.RoomsMax * Math.Max(1L, nodes.All.Count)
                );
            }
            catch (NpgsqlException e)
            {
                LogMissed(log, e.Message);
            }
        }
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "old rooms are still in the database: {Why}")]
    private static partial void LogMissed(ILogger log, string why);
}
