namespace Egregore.Scenarios.Clusters;

/// <summary>The results of one simulated day. Loads are fractions of capacity, so above 1 means overload.</summary>
public sealed class ClusterDay
{
    private double _playerMinutes;

    /// <summary>The CPU load of the busiest node.</summary>
    public double Cpu { get; private set; }

    /// <summary>The memory load of the busiest node.</summary>
    public double Memory { get; private set; }

    /// <summary>The network load of the busiest node.</summary>
    public double Network { get; private set; }

    /// <summary>The commit load of the busiest database.</summary>
    public double Database { get; private set; }

    /// <summary>The load of the busiest world's thread.</summary>
    public double World { get; private set; }

    /// <summary>The longest pause after a node failure, in seconds; 0 if no node failed.</summary>
    public double RecoverySeconds { get; internal set; }

    /// <summary>Gigabytes sent.</summary>
    public double Gigabytes { get; private set; }

    /// <summary>The mean number of concurrent players.</summary>
    public double Players => _playerMinutes / 1_440;

    internal void Record(ClusterRun now, double players)
    {
        _playerMinutes += players;
        Gigabytes += now.BytesSent * 60 / 1e9;
        Cpu = Math.Max(Cpu, now.Cpu);
        Memory = Math.Max(Memory, now.Memory);
        Network = Math.Max(Network, now.Network);
        Database = Math.Max(Database, now.Database);
        World = Math.Max(World, now.World);
    }
}
