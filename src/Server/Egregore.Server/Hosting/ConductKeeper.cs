using Egregore.Authority.Sessions;

namespace Egregore.Server.Hosting;

/// <summary>Persists players' <see cref="Conduct"/> across restarts, so that removed players stay out.</summary>
internal sealed class ConductKeeper : IHostedService, IDisposable
{
    private readonly ReputationStore _keeper;
    private readonly Conduct _conduct;

    public ConductKeeper(ServerOptions options, Conduct conduct, ILogger<ConductKeeper> log)
    {
        _conduct = conduct;
        _keeper = new ReputationStore(
            options.DataFolder,
            "players.db",
            "players' trust and penalties",
            everySeconds: 2,
            () => conduct.Version,
            conduct.Export,
            log
        );
        try
        {
            _keeper.Load(conduct.Import);
        }
        catch (EgregoreEnvironmentException)
        {
            _keeper.Dispose();
            throw;
        }
    }

    public Task StartAsync(CancellationToken cancellationToken)
    {
        _keeper.Start();
        return Task.CompletedTask;
    }

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public void Dispose()
    {
        _conduct.KeepPraise();
        _keeper.Dispose();
    }
}
