using System.Data.Common;
using System.Diagnostics.Metrics;
using Egregore.Payments.Server.Views;
using Egregore.Server.Nodes;

namespace Egregore.Payments.Server;

/// <summary>Opens the ledger, and runs the background work. Every node does all of it.</summary>
internal sealed partial class Upkeep(
    PaymentSystem payments,
    HostedWorlds worlds,
    TimeProvider time,
    ILogger<Upkeep> log,
    INodes? cluster = null
) : BackgroundService
{
    /// <summary>The number of rows that one step handles.</summary>
    public const int BatchSize = 200;

    /// <summary>The interval of retries, releases and refunds.</summary>
    public const int PeriodMs = 2_000;

    private static readonly Meter Meter = new("Egregore.Server");

    public static readonly Gauge<int> OpenAlerts = Meter.CreateGauge<int>(
        "egregore.payments.alerts",
        "{alert}",
        "Open payment alerts"
    );

    private List<string> _alerts = [];
    private bool _isRepaired;

    public override async Task StartAsync(CancellationToken cancellationToken)
    {
        try
        {
            await payments.OpenAsync();
        }
        catch (Exception e)
            when (e is DbException or IOException or InvalidDataException or UnauthorizedAccessException)
        {
            throw new EgregoreEnvironmentException($"payments cannot start: {e.Message}", e);
        }
        // The server does not listen yet. A cluster has the game and the ledger in one database, so neither lags.
        if (cluster is null)
            await RepairOnceAsync();
        await base.StartAsync(cancellationToken);
    }

    protected override Task ExecuteAsync(CancellationToken stoppingToken) =>
        Task.WhenAll(
            RepeatAsync(PeriodMs, ServeGameAsync, stoppingToken),
            RepeatAsync(PeriodMs, payments.ServeProviderAsync, stoppingToken),
            RepeatAsync(Times.MinuteMs, () => payments.Failures.TryAsync("monitoring", MonitorAsync), stoppingToken)
        );

    private async Task RepeatAsync(long periodMs, Func<Task> run, CancellationToken stop)
    {
        using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(periodMs), time);
        using var stopping = stop.Register(timer.Dispose);
        while (await timer.WaitForNextTickAsync(CancellationToken.None))
            await run();
    }

    private async Task ServeGameAsync()
    {
        await RepairOnceAsync();
        await payments.ServeGameAsync();
    }

    private async Task RepairOnceAsync() =>
        _isRepaired = _isRepaired || await payments.Failures.TryAsync("comparing with the game", RepairAsync);

    /// <summary>Takes refunded goods back at once, before their buyers can use them again.</summary>
    private async Task RepairAsync()
    {
        var revived = await payments.Deliveries.RepairAsync();
        if (revived is not [] && cluster is null)
            worlds.Start(HostedWorlds.Main);
        foreach (var order in revived)
            await payments.Deliveries.TryNowAsync(order.Id);
    }

    private async Task MonitorAsync()
    {
        var players = worlds.Players().Sum(world => world.Players.Length);
        await payments.Database.WriteAsync(sql => Economics.CountPlayers(sql, players * Times.MinuteMs));
        var alerts = await payments.Database.ReadAsync(sql => Overview.Read(sql, payments).Alerts);
        foreach (var alert in alerts.Except(_alerts))
            LogAlert(log, alert);
        _alerts = alerts;
        OpenAlerts.Record(alerts.Count);
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "payments: {Alert}")]
    private static partial void LogAlert(ILogger log, string alert);
}
