using Egregore.Server.Core.Immunity;
using Egregore.Server.Nodes;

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
        NodeDrain drain,
        ILogger<ReputationPersistence> log,
        INodes? nodes = null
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

        drain.Started.Register(() =>
        {
            // This starts to collect the later changes, for a successor. A cluster's node always collects them.
            if (nodes is null)
                reputation.ExportChanges(all: false);
            reputation.MarkGrowthUnsaved();
            _store.Stop();
        });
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
