namespace Egregore.Server.Hosting;

/// <summary>
/// .NET stops an application whose background service has thrown, but lets it exit with 0, so that no service manager
/// restarts it. This logs the exception, and sets <see cref="ExitCodes.Fault"/>.
/// </summary>
internal sealed partial class ServiceFailures(
    IServiceProvider services,
    IHostApplicationLifetime lifetime,
    ILogger<ServiceFailures> log
) : IHostedService
{
    public Task StartAsync(CancellationToken cancellationToken)
    {
        lifetime.ApplicationStopping.Register(Report);
        return Task.CompletedTask;
    }

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    private void Report()
    {
        foreach (var service in services.GetServices<IHostedService>())
        {
            if (service is not BackgroundService { ExecuteTask.Exception.InnerException: { } exception })
                continue;
            LogFailed(log, service.GetType().Name, exception);
            Environment.ExitCode = ExitCodes.Fault;
        }
    }

    [LoggerMessage(Level = LogLevel.Critical, Message = "the service {Service} has failed, so the server stops")]
    private static partial void LogFailed(ILogger log, string service, Exception exception);
}
