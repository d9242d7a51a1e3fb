using System.Runtime.InteropServices;
using Egregore.Server.Nodes;
using Egregore.Server.Rooms;
using Egregore.Wire;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Egregore.Cluster.Worlds;

/// <summary>Tells the lobby once a second who is in this node's worlds.</summary>
internal sealed partial class LobbyReporter(
    HostedWorlds worlds,
    GameRooms rooms,
    IGrainFactory grains,
    TimeProvider time,
    ILogger<LobbyReporter> log
) : BackgroundService
{
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        var told = new Dictionary<string, byte[]>();
        using var timer = new PeriodicTimer(TimeSpan.FromSeconds(1), time);
        while (await timer.WaitForNextTickAsync(stoppingToken))
        {
            var players = worlds.Players().ToDictionary(world => world.World, world => Bytes(world.Players));
            var news = players
                .Select(world => (world.Key, IsOld(told, world) ? null : world.Value))
                .ToArray<(string, byte[]?)>();
            told = [];
            var matches = rooms
                .Matches()
                .Select(match =>
                    (
                        match.Room,
                        Bytes(match.Seats.Players),
                        match.Seats.Members is { } members ? Bytes(members) : null,
                        match.Seats.Vacancy?.ToArray()
                    )
                )
                .ToArray();
            if (news.Length == 0 && matches.Length == 0)
                continue;
            try
            {
                var lobby = grains.GetGrain<ILobbyGrain>(0);
                if (matches.Length > 0)
                    await lobby.ReportMatchesAsync(matches).WaitAsync(timer.Period, stoppingToken);
                if (await lobby.ReportAsync(news).WaitAsync(timer.Period, stoppingToken))
                    told = players;
            }
            // The lobby moves when its node ends, and the next report reaches it.
#pragma warning disable CA1031
            catch (Exception e) when (!stoppingToken.IsCancellationRequested)
#pragma warning restore CA1031
            {
                LogMissed(log, e.Message);
            }
        }
    }

    private static byte[] Bytes(PeerId[] players) => MemoryMarshal.AsBytes<PeerId>(players).ToArray();

    private static bool IsOld(Dictionary<string, byte[]> told, KeyValuePair<string, byte[]> world) =>
        told.TryGetValue(world.Key, out var before) && before.AsSpan().SequenceEqual(world.Value);

    [LoggerMessage(Level = LogLevel.Debug, Message = "the lobby does not answer: {Why}")]
    private static partial void LogMissed(ILogger log, string why);
}
