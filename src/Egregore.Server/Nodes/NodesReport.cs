namespace Egregore.Server.Nodes;

/// <summary>Where the worlds of a cluster run, for the console.</summary>
/// <param name="Nodes">Nodes that are up, and those that stopped in the last day.</param>
/// <param name="Worlds">Worlds that run, those with most players first; at most 1,000.</param>
/// <param name="Moves">The latest moves of worlds between nodes, newest first; at most 50.</param>
public sealed record NodesReport(
    IReadOnlyList<NodeInfo> Nodes,
    IReadOnlyList<NodeWorld> Worlds,
    IReadOnlyList<WorldMove> Moves
);

/// <summary>A node.</summary>
/// <param name="Url">Its address, as players reach it.</param>
/// <param name="State">Up, starting, draining, stopping or ended.</param>
/// <param name="SinceMs">When it was started.</param>
/// <param name="SeenMs">The time of its last heartbeat.</param>
/// <param name="Version">The <see cref="HostedWorlds.Build"/> that it runs; empty if unknown.</param>
public sealed record NodeInfo(string Url, string State, long SinceMs, long SeenMs, string Version);

/// <summary>A world that runs.</summary>
/// <param name="Name">Its name; empty: the main world.</param>
/// <param name="Node">The address of its node.</param>
/// <param name="Epoch">How often it was opened.</param>
/// <param name="SinceMs">When it was opened last.</param>
/// <param name="Players">Players in it.</param>
public sealed record NodeWorld(string Name, string Node, long Epoch, long SinceMs, int Players);

/// <summary>A world's move to another node, because its node stopped or the world had been asleep.</summary>
/// <param name="World">Its name; empty: the main world.</param>
/// <param name="From">The previous node.</param>
/// <param name="To">The new node.</param>
/// <param name="AtMs">The time of the move.</param>
public sealed record WorldMove(string World, string From, string To, long AtMs);
