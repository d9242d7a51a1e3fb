namespace Egregore.Server.Nodes;

/// <summary>Where the worlds of a cluster run, for the dashboard.</summary>
/// <param name="Nodes">Nodes that are up, and those that ended in the last day.</param>
/// <param name="Worlds">Worlds that run, those with most players first; at most 1,000.</param>
/// <param name="Moves">The last times that a world went on at another node, the newest first; at most 50.</param>
public sealed record NodesReport(
    IReadOnlyList<NodeInfo> Nodes,
    IReadOnlyList<NodeWorld> Worlds,
    IReadOnlyList<WorldMove> Moves
);

/// <summary>A node.</summary>
/// <param name="Url">Its address, as players reach it.</param>
/// <param name="State">Up, starting, stopping or ended.</param>
/// <param name="SinceMs">When it was started.</param>
/// <param name="SeenMs">When it last said that it is there.</param>
public sealed record NodeInfo(string Url, string State, long SinceMs, long SeenMs);

/// <summary>A world that runs.</summary>
/// <param name="Name">Its name; empty: the main world.</param>
/// <param name="Node">The address of its node.</param>
/// <param name="Epoch">How often it was opened.</param>
/// <param name="SinceMs">When it was opened last.</param>
/// <param name="Players">Players in it.</param>
public sealed record NodeWorld(string Name, string Node, long Epoch, long SinceMs, int Players);

/// <summary>A world went on elsewhere: its node ended, or it had slept.</summary>
/// <param name="World">Its name; empty: the main world.</param>
/// <param name="From">The node before.</param>
/// <param name="To">The node from then on.</param>
/// <param name="AtMs">When.</param>
public sealed record WorldMove(string World, string From, string To, long AtMs);
