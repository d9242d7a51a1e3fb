namespace Egregore.Scenarios.Clusters;

/// <summary>The resources that worlds and players use on a node. docs/concepts/scale.md gives the sources.</summary>
public sealed record ClusterCosts
{
    /// <summary>The CPU time of a moving player, in seconds per second.</summary>
    public double PlayerCpu { get; init; } = 0.0004;

    /// <summary>The traffic from the server to a player, in bytes per second.</summary>
    public double PlayerBytes { get; init; } = 2_700;

    /// <summary>The CPU time of an idle world, in seconds per second.</summary>
    public double WorldCpu { get; init; } = 0.0005;

    /// <summary>The memory of a world, in MB.</summary>
    public double WorldMb { get; init; } = 0.3;

    /// <summary>The memory of a player's session, in MB.</summary>
    public double PlayerMb { get; init; } = 0.1;

    /// <summary>
    /// The CPU seconds of a reducer call: its transaction, journal record, response and updates to others.
    /// </summary>
    public double ActionCpu { get; init; } = 0.00005;

    /// <summary>The CPU seconds of a join: the signature check, the ticket and the initial rows.</summary>
    public double JoinCpu { get; init; } = 0.004;

    /// <summary>The maximum number of group commits per world and second: one per tick.</summary>
    public double WorldCommits { get; init; } = 20;
}
