using Egregore.Cluster.Players;
using Egregore.Cluster.Worlds;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Egregore.Cluster;

/// <summary>Runs a node's periodic work. Each job has its own timer, and a failed run is logged and repeated.</summary>
internal sealed partial class NodeUpkeep(
    ClusterLogins logins,
    ReputationSharer reputation,
    LobbyReports lobby,
    WorldMover mover,
    TimeProvider time,
    ILogger<NodeUpkeep> log
) : BackgroundService
{
    private const int SecondMs = 1_000;

    /// <summary>The interval for reputation only: sanctions are shared every second.</summary>
    private const int ReputationEverySeconds = 30;

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        var seconds = 0;
        await ShareAllAsync();
        await Task.WhenAll(
            RepeatAsync("reading the login keys", ClusterLogins.RefreshMs, LogLevel.Warning, _ =>
                logins.RefreshAsync()
            ),
            RepeatAsync("sharing reputation", SecondMs, LogLevel.Debug, cancel =>
                reputation.ShareAsync(all: ++seconds % ReputationEverySeconds == 0, cancel)
            ),
            RepeatAsync("reporting to the lobby", SecondMs, LogLevel.Debug, lobby.ReportAsync),
            RepeatAsync("moving worlds", SecondMs, LogLevel.Warning, mover.MoveAsync)
        );
        await ShareAllAsync();

        Task ShareAllAsync() =>
            TryAsync("sharing reputation", LogLevel.Debug, cancel => reputation.ShareAsync(all: true, cancel), default);

        async Task RepeatAsync(string job, int periodMs, LogLevel level, Func<CancellationToken, Task> run)
        {
            using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(periodMs), time);
            using var stopping = stoppingToken.Register(timer.Dispose);
            while (await timer.WaitForNextTickAsync(CancellationToken.None))
                await TryAsync(job, level, run, stoppingToken);
        }
    }

    private async Task TryAsync(string job, LogLevel level, Func<CancellationToken, Task> run, CancellationToken stop)
    {
        try
        {
            await run(stop);
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            if (!stop.IsCancellationRequested)
                LogFailed(log, level, job, e.Message);
        }
    }

    [LoggerMessage(Message = "{Job} has failed, and will be retried: {Why}")]
    private static partial void LogFailed(ILogger log, LogLevel level, string job, string why);
}
