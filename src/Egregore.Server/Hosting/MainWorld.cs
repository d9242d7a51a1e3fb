using Egregore.Server.Core;
using Egregore.Server.Core.Faults;
using Egregore.Server.Nodes;
using Egregore.World.Journal;

namespace Egregore.Server.Hosting;

/// <summary>
/// Starts and stops the main world with its application or, in a cluster, when it is assigned to this node.
/// Stopping begins before the web server stops, so that it need not wait for sessions.
/// </summary>
/// <remarks>
/// It restarts after a fault. A process that loses the main world for good ends, at once or after a drain.
/// </remarks>
internal sealed class MainWorld(
    IServiceProvider services,
    NodeDrain drain,
    IHostApplicationLifetime lifetime,
    INodes? nodes = null
) : IHostedService
{
    private readonly Lock _gate = new();
    private volatile WorldSupervisor? _supervisor;

    /// <summary>The world; null: it is restarting, another node runs it, or none does yet. Do not store it.</summary>
    public WorldAuthority? World => _supervisor?.World;

    /// <summary>Whether this process has the world, also while it restarts.</summary>
    public bool IsHere => _supervisor is not null;

    /// <summary>Whether this is a single server, which runs all worlds itself.</summary>
    public bool IsAlone => nodes is null;

    /// <inheritdoc cref="WorldSupervisor.CheckHealth"/>
    public string? CheckHealth() => _supervisor?.CheckHealth();

    public void Start()
    {
        lock (_gate)
        {
            if (_supervisor is not null)
                return;
            if (drain.IsDraining)
                throw new InvalidOperationException("this node is draining");
            // Resolved late: this opens the journal, which another process may have had until now.
            var supervisor = services.GetRequiredService<WorldSupervisor>();
            lifetime.ApplicationStopping.Register(supervisor.BeginStop);
            supervisor.Ended += () =>
            {
                Environment.ExitCode = ExitCodes.Fault;
                lifetime.StopApplication();
            };
            supervisor.Start();
            _supervisor = supervisor;
        }
    }

    /// <summary>Stops the world, and waits for it.</summary>
    public void Stop() => _supervisor?.Stop();

    /// <summary>Stops the world, and releases its journal.</summary>
    public void Release()
    {
        lock (_gate)
        {
            _supervisor?.Dispose();
            if (IsAlone)
                services.GetRequiredService<IJournalStore>().Dispose();
            _supervisor = null;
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
        Stop();
        return Task.CompletedTask;
    }
}
