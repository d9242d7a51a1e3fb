namespace Egregore.Scenarios.Clusters;

/// <summary>What worlds and players cost a node. docs/concepts/scale.md says where each comes from.</summary>
public sealed record ClusterCosts
{
    /// <summary>CPU time of a player who walks about, seconds a second.</summary>
    public double PlayerCpu { get; init; } = 0.0004;

    /// <summary>What the server sends a player, bytes a second.</summary>
    public double PlayerBytes { get; init; } = 2_700;

    /// <summary>CPU time of a world in which nothing happens, seconds a second.</summary>
    public double WorldCpu { get; init; } = 0.0005;

    /// <summary>Memory of a world, MB.</summary>
    public double WorldMb { get; init; } = 0.3;

    /// <summary>Memory of a player's session, MB.</summary>
    public double PlayerMb { get; init; } = 0.1;

    /// <summary>CPU time of an action: its transaction, the journal, the answer and what others are told.</summary>
    public double ActionCpu { get; init; } = 0.00005;

    /// <summary>CPU time of somebody's coming in: the key's signature, the ticket, the first rows.</summary>
    public double JoinCpu { get; init; } = 0.004;

    /// <summary>Groups that one world writes a second, at most: one for each tick.</summary>
    public double WorldCommits { get; init; } = 20;
}
