namespace Egregore.Server.Hosting;

/// <summary>
/// .NET stops an application whose background service has thrown, and then throws that exception again, which aborts
/// the process. This logs it, and sets <see cref="ExitCodes.Fault"/>, so that the default server can exit in order.
/// </summary>
internal sealed partial class ServiceFailures(
    IServiceProvider services,
    IHostApplicationLifetime lifetime,
    ILogger<ServiceFailures> log
) : IHostedService
{
    private volatile bool _hasReported;

    public Task StartAsync(CancellationToken cancellationToken)
    {
        lifetime.ApplicationStopping.Register(Report);
        return Task.CompletedTask;
    }

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>Waits until the application has stopped, without the exception of a service that has failed.</summary>
    public async Task AwaitStopAsync(Task stopping)
    {
        try
        {
            await stopping;
        }
        catch (Exception) when (_hasReported)
        {
            // The log and the exit code have it.
        }
    }

    private void Report()
    {
        foreach (var service in services.GetServices<IHostedService>())
        {
            if (service is not BackgroundService { ExecuteTask.Exception.InnerException: { } exception })
                continue;
            LogFailed(log, service.GetType().Name, exception);
            Environment.ExitCode = ExitCodes.Fault;
            _hasReported = true;
        }
    }

    [LoggerMessage(Level = LogLevel.Critical, Message = "the service {Service} has failed, so the server stops")]
    private static partial void LogFailed(ILogger log, string service, Exception exception);
}
