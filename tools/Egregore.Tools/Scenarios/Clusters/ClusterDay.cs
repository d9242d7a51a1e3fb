namespace Egregore.Scenarios.Clusters;

/// <summary>What a day showed. Shares are of what there is: above 1, it does not hold.</summary>
public sealed class ClusterDay
{
    private double _playerMinutes;

    /// <summary>The busiest node's processors.</summary>
    public double Cpu { get; private set; }

    /// <summary>The busiest node's memory.</summary>
    public double Memory { get; private set; }

    /// <summary>The busiest node's line.</summary>
    public double Network { get; private set; }

    /// <summary>The busiest database's commits.</summary>
    public double Database { get; private set; }

    /// <summary>The thread of the busiest world.</summary>
    public double World { get; private set; }

    /// <summary>The longest pause after a failure, seconds; 0: no node failed.</summary>
    public double RecoverySeconds { get; internal set; }

    /// <summary>Gigabytes sent.</summary>
    public double Gigabytes { get; private set; }

    /// <summary>Players at a time, in the mean.</summary>
    public double Players => _playerMinutes / 1_440;

    internal void Take(ClusterRun now, double players)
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
