using Egregore.Cluster.Storage;
using Egregore.Server;
using Egregore.Server.Nodes;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Npgsql;

namespace Egregore.Cluster.Worlds;

/// <summary>Looks once an hour for rooms that nobody visited for <see cref="ServerOptions.RoomKeepDays"/>.</summary>
internal sealed partial class RoomCleaner(
    HostedWorlds worlds,
    ServerOptions options,
    NpgsqlDataSource data,
    TimeProvider time,
    ILogger<RoomCleaner> log
) : BackgroundService
{
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using var timer = new PeriodicTimer(TimeSpan.FromHours(1), time);
        while (await timer.WaitForNextTickAsync(stoppingToken))
        {
            try
            {
                var visited = worlds.Players().Select(world => world.World);
                await OldRooms.DeleteAsync(data, visited, options.RoomKeepDays, stoppingToken);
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
