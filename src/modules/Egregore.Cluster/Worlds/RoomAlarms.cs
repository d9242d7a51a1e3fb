using Egregore.Cluster.Storage;
using Egregore.Server.Nodes;
using Egregore.Server.Rooms;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Npgsql;

namespace Egregore.Cluster.Worlds;

/// <summary>
/// Wakes rooms for their scheduled calls. Each node looks after the rooms that it has run last, and after those of
/// nodes that are gone.
/// </summary>
internal sealed partial class RoomAlarms(
    INodes nodes,
    GameRooms rooms,
    IClusterMembershipService membership,
    NpgsqlDataSource data,
    TimeProvider time,
    ILogger<RoomAlarms> log
) : BackgroundService
{
    private const int RoomsAtOnce = 16;
    private const int RetryMs = 30_000;

    // Moving the alarm claims the room, and has it tried again if it does not start.
    private const string Claim = """
        UPDATE world SET alarm = $5 WHERE name IN (
          SELECT name FROM world WHERE alarm <= $1 AND node <> ALL($2) AND name <> ALL($3)
          ORDER BY alarm LIMIT $4 FOR UPDATE SKIP LOCKED)
        RETURNING name
        """;

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using var timer = new PeriodicTimer(TimeSpan.FromSeconds(1), time);
        while (await timer.WaitForNextTickAsync(stoppingToken))
        {
            try
            {
                List<string> due;
                do
                {
                    due = await ClaimAsync(stoppingToken);
                    await Task.WhenAll(due.Select(room => nodes.FindAsync(room, stoppingToken)));
                } while (due.Count == RoomsAtOnce);
            }
            catch (Exception e) when (e is NpgsqlException or EgregoreEnvironmentException)
            {
                LogMissed(log, e.Message);
            }
        }
    }

    private async Task<List<string>> ClaimAsync(CancellationToken cancel)
    {
        var nowMs = time.GetUtcNow().ToUnixTimeMilliseconds();
        var others = membership
            .CurrentSnapshot.Members.Values.Where(node => node.Status == SiloStatus.Active && node.Name != nodes.Here)
            .Select(node => node.Name);
        await using var command = data.CreateCommand(
            Claim,
            nowMs + GameRoom.WakeEarlyMs,
            others.ToArray(),
            rooms.Worlds().Select(world => world.Name).ToArray(),
            RoomsAtOnce,
            nowMs + RetryMs
        );
        await using var reader = await command.ExecuteReaderAsync(cancel);
        List<string> due = [];
        while (await reader.ReadAsync(cancel))
            due.Add(reader.GetString(0));
        return due;
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "rooms could not be woken for their scheduled calls: {Why}")]
    private static partial void LogMissed(ILogger log, string why);
}
