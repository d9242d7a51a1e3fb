using System.Text.Json;
using Egregore.Server.Rooms;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Egregore.Cluster.Worlds;

/// <summary>Collects the room lists of all nodes. There is one.</summary>
internal interface IRoomListGrain : IGrainWithIntegerKey
{
    /// <summary>A node reports its list once a second, as JSON.</summary>
    Task ReportAsync(string node, byte[] rooms);

    /// <summary>The nodes' recent reports, newest first.</summary>
    Task<byte[][]> ListAsync();
}

/// <summary>It stores nothing: after a move, the nodes' next reports fill it again.</summary>
internal sealed class RoomListGrain(TimeProvider time) : Grain, IRoomListGrain
{
    private static readonly TimeSpan KeepFor = TimeSpan.FromSeconds(3);

    private readonly List<(string Node, byte[] Rooms, long At)> _reports = [];

    public Task ReportAsync(string node, byte[] rooms)
    {
        _reports.RemoveAll(report => report.Node == node || IsOld(report.At));
        _reports.Insert(0, (node, rooms, time.GetTimestamp()));
        return Task.CompletedTask;
    }

    public Task<byte[][]> ListAsync() =>
        Task.FromResult(_reports.Where(report => !IsOld(report.At)).Select(report => report.Rooms).ToArray());

    private bool IsOld(long at) => time.GetElapsedTime(at) > KeepFor;
}

/// <summary>Reports this node's room list once a second, unless it stays empty.</summary>
internal sealed partial class RoomListReporter(
    GameRooms rooms,
    IGrainFactory grains,
    ClusterOptions options,
    TimeProvider time,
    ILogger<RoomListReporter> log
) : BackgroundService
{
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        var wasEmpty = true;
        using var timer = new PeriodicTimer(TimeSpan.FromSeconds(1), time);
        while (await timer.WaitForNextTickAsync(stoppingToken))
        {
            var listed = rooms.Listed();
            if (wasEmpty && listed.Count == 0)
                continue;
            wasEmpty = listed.Count == 0;
            try
            {
                await grains
                    .GetGrain<IRoomListGrain>(0)
                    .ReportAsync(options.NodeUrl, JsonSerializer.SerializeToUtf8Bytes(listed))
                    .WaitAsync(timer.Period, stoppingToken);
            }
            // The grain moves when its node ends, and the next report reaches it.
#pragma warning disable CA1031
            catch (Exception e) when (!stoppingToken.IsCancellationRequested)
#pragma warning restore CA1031
            {
                LogMissed(log, e.Message);
            }
        }
    }

    [LoggerMessage(Level = LogLevel.Debug, Message = "the room list does not answer: {Why}")]
    private static partial void LogMissed(ILogger log, string why);
}
