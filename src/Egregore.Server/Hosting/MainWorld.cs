using Egregore.Server.Core;
using Egregore.Server.Core.Faults;
using Egregore.Server.Core.Lifecycle;
using Egregore.Server.Nodes;
using Egregore.World.Journal;

namespace Egregore.Server.Hosting;

/// <summary>
/// Starts and stops the main world with its application or, in a cluster, when it is assigned to this node.
/// Stopping begins before the web server stops, so that it need not wait for sessions.
/// </summary>
/// <remarks>
/// It restarts after a fault. A process that loses the main world for good ends, at once or after a drain. If its
/// journal has lost transactions, the server runs without it, so that the operator can see that and decide.
/// </remarks>
internal sealed partial class MainWorld(
    IServiceProvider services,
    NodeDrain drain,
    IHostApplicationLifetime lifetime,
    ILogger<MainWorld> log,
    INodes? nodes = null
) : IHostedService
{
    private readonly Lock _gate = new();
    private volatile WorldSupervisor? _supervisor;
    private volatile string? _problem;

    /// <summary>
    /// Why a single server's main world is closed; otherwise null. A cluster lists it with its rooms.
    /// </summary>
    public string? Problem => IsAlone ? _problem : null;

    /// <summary>The world; null: it is restarting, another node runs it, or none does yet. Do not store it.</summary>
    public WorldAuthority? World => _supervisor?.World;

    /// <summary>Whether this process has the world, also while it restarts.</summary>
    public bool IsHere => _supervisor is not null;

    /// <summary>Whether this is a single server, which runs all worlds itself.</summary>
    public bool IsAlone => nodes is null;

    /// <inheritdoc cref="WorldSupervisor.CheckHealth"/>
    public string? CheckHealth() => _supervisor?.CheckHealth();

    /// <summary>Recovers the world from its journal, unless that is done. False: it is closed.</summary>
    /// <exception cref="JournalStoreException">The journal cannot be used for another reason.</exception>
    public bool TryOpen()
    {
        try
        {
            // Resolved late: this opens the journal, which another process may have had until now.
            services.GetRequiredService<WorldSupervisor>();
            Report(problem: null);
            return true;
        }
        catch (JournalStoreException e) when (e.Loss is not null)
        {
            if (_problem != e.Message)
                LogClosed(log, e.Message);
            Report(e.Message);
            return false;
        }
    }

    /// <summary>Starts the world, unless it runs. False: it is closed.</summary>
    /// <inheritdoc cref="TryOpen" path="/exception"/>
    public bool TryStart()
    {
        lock (_gate)
        {
            if (_supervisor is not null)
                return true;
            if (drain.IsDraining)
                throw new InvalidOperationException("this node is draining");
            if (!TryOpen())
                return false;
            var supervisor = services.GetRequiredService<WorldSupervisor>();
            lifetime.ApplicationStopping.Register(supervisor.BeginStop);
            supervisor.Ended += () =>
            {
                Environment.ExitCode = ExitCodes.Fault;
                lifetime.StopApplication();
            };
            supervisor.Start();
            _supervisor = supervisor;
            return true;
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
        if (IsAlone && _problem is null)
            TryStart();
        return Task.CompletedTask;
    }

    public Task StopAsync(CancellationToken cancellationToken)
    {
        Stop();
        return Task.CompletedTask;
    }

    private void Report(string? problem)
    {
        _problem = problem;
        nodes?.Rooms.Put(new StoredRoom(HostedWorlds.Main, "") { DueMs = null, Problem = problem });
    }

    [LoggerMessage(LogLevel.Critical, "the main world cannot be opened: {Why}")]
    private static partial void LogClosed(ILogger log, string why);
}
