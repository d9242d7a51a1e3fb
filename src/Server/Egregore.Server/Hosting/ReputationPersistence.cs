using Egregore.Authority.Sessions;

namespace Egregore.Server.Hosting;

/// <summary>
/// Persists players' <see cref="ReputationService"/> across restarts, so that removed players stay out.
/// </summary>
internal sealed class ReputationPersistence : IHostedService, IDisposable
{
    private readonly ReputationStore _store;
    private readonly ReputationService _reputation;

    public ReputationPersistence(
        ServerOptions options,
        ReputationService reputation,
        ILogger<ReputationPersistence> log
    )
    {
        _reputation = reputation;
        _store = new ReputationStore(
            options.DataFolder,
            "players.db",
            "players' trust and penalties",
            everySeconds: 2,
            () => reputation.Version,
            reputation.Export,
            log
        );
        try
        {
            _store.Load(reputation.Import);
        }
        catch (EgregoreEnvironmentException)
        {
            _store.Dispose();
            throw;
        }
    }

    public Task StartAsync(CancellationToken cancellationToken)
    {
        _store.Start();
        return Task.CompletedTask;
    }

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public void Dispose()
    {
        _reputation.MarkGrowthUnsaved();
        _store.Dispose();
    }
}
