using Egregore.Authority;
using Egregore.Server.Nodes;
using Egregore.World.Journal;

namespace Egregore.Server.Hosting;

/// <summary>
/// Starts and stops the main world with its application or, in a cluster, when it is assigned to this node.
/// Stopping begins before the web server stops, so that it need not wait for sessions.
/// </summary>
/// <remarks>It starts only once. A process that loses the main world ends, at once or after a drain.</remarks>
internal sealed class MainWorld(IServiceProvider services, IHostApplicationLifetime lifetime, INodes? nodes = null)
    : IHostedService
{
    private readonly Lock _gate = new();
    private volatile WorldAuthority? _world;

    /// <summary>The world; null: another node runs it, or none does yet.</summary>
    public WorldAuthority? World => _world;

    /// <summary>Whether this is a single server, which runs all worlds itself.</summary>
    public bool IsAlone => nodes is null;

    public void Start()
    {
        lock (_gate)
        {
            if (_world is not null)
                return;
            if (services.GetRequiredService<NodeDrain>().IsDraining)
                throw new InvalidOperationException("this node is draining");
            var world = services.GetRequiredService<WorldAuthority>();
            lifetime.ApplicationStopping.Register(world.Loop.BeginStop);
            world.Faulted += _ =>
            {
                Environment.ExitCode = ExitCodes.Fault;
                lifetime.StopApplication();
            };
            world.Loop.Start();
            _world = world;
        }
    }

    /// <summary>Stops the world, and releases its journal.</summary>
    public void Release()
    {
        lock (_gate)
        {
            _world?.Dispose();
            if (IsAlone)
                services.GetRequiredService<IJournalStore>().Dispose();
            _world = null;
        }
    }

    public Task StartAsync(CancellationToken cancellationToken)
    {
        if (IsAlone)
            Start();
        return Task.CompletedTask;
    }

    public Task StopAsync(CancellationToken cancellationToken)
    {
        _world?.Loop.Stop();
        return Task.CompletedTask;
    }
}
