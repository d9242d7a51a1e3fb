using Egregore.Server.Access;
using Egregore.Server.Core;
using Egregore.Server.Core.Telemetry;

namespace Egregore.Server.Operations;

/// <summary>Stores this node's visits and load, reads new sanctions, and deletes what has expired.</summary>
internal sealed partial class ConsoleRecorder(
    ConsoleDatabase database,
    PlayerDirectory players,
    SanctionStore sanctions,
    LoadHistory history,
    NodeAgent node,
    AuthorityServices services,
    ILogger<ConsoleRecorder> log
) : BackgroundService
{
    private const int TrimEveryMs = 600_000;
    private const int BatchesPerPeriodMax = 20;

    private static readonly TimeSpan StopTimeout = TimeSpan.FromSeconds(2);

    private List<Visit> _unstored = [];
    private (long Number, long Errors, TimeSpan Cpu) _sample;
    private long _trimmedMs;

    private long NowMs => database.Sql.NowMs;

    public override async Task StartAsync(CancellationToken cancellationToken)
    {
        // Before the server listens, or a banned player could join.
        await sanctions.RefreshAsync();
        ServerMeter.Observe(node.Load);
        _sample = (NowMs / LoadHistory.SampleMs, 0, Environment.CpuUsage.TotalTime);
        _trimmedMs = NowMs;
        await base.StartAsync(cancellationToken);
    }

    public override async Task StopAsync(CancellationToken cancellationToken)
    {
        // A frozen database must not keep the server from stopping.
        await FinishAsync()
            .WaitAsync(StopTimeout, cancellationToken)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

        async Task FinishAsync()
        {
            await base.StopAsync(cancellationToken);
            await StoreVisitsAsync();
            // Writes run in order, so this also waits for the audit log.
            await database.Sql.WriteAsync(_ => { });
        }
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(LoadHistory.RecordEveryMs), services.Time);
        using var stopping = stoppingToken.Register(timer.Dispose);
        while (await timer.WaitForNextTickAsync(CancellationToken.None))
        {
            try
            {
                await sanctions.RefreshAsync();
                await SampleAsync();
                await StoreVisitsAsync();
                await TrimAsync();
            }
            catch (Exception e) when (e is not OutOfMemoryException)
            {
                LogFailed(log, e.Message, ConsoleDatabase.IsOutage(e) ? null : e);
            }
        }
    }

    private async Task StoreVisitsAsync()
    {
        for (var batch = 0; batch < BatchesPerPeriodMax; batch++)
        {
            if (_unstored is [] && (_unstored = services.Activity.TakeVisits(PlayerDirectory.BatchMax)) is [])
                return;
            await players.RecordAsync(_unstored);
            _unstored = [];
        }
    }

    private async Task SampleAsync()
    {
        var number = NowMs / LoadHistory.SampleMs;
        if (number <= _sample.Number)
            return;
        var before = _sample;
        var load = node.Load();
        var usage = services.Activity.TakeUsage();
        _sample = (number, load.Errors, Environment.CpuUsage.TotalTime);
        var errors = _sample.Errors - before.Errors;
        var cpu = _sample.Cpu - before.Cpu;
        // An idle server leaves its disk alone.
        if (load is not { Load.Players: 0, Rooms: 0 } || errors > 0 || usage.Traffic != default)
        {
            await history.AddAsync(
                before.Number * LoadHistory.SampleMs,
                load,
                usage,
                errors,
                (long)cpu.TotalMilliseconds
            );
        }
    }

    private async Task TrimAsync()
    {
        if (NowMs - _trimmedMs < TrimEveryMs)
            return;
        _trimmedMs = NowMs;
        await database.Sql.WriteAsync(sql =>
        {
            PlayerDirectory.Trim(sql);
            LoadHistory.Trim(sql);
            AuditLog.Trim(sql);
            sanctions.Trim(sql);
        });
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "the console's database has failed, and is tried again: {Why}")]
    private static partial void LogFailed(ILogger log, string why, Exception? exception);
}
