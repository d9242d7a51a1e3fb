using Orleans.Placement;
using Orleans.Runtime.Placement;

namespace Egregore.Cluster.Worlds;

/// <summary>
/// A world starts on a node that has less than its share, by the directory. Orleans' own placement goes by statistics
/// that nodes send now and then, and so gave all worlds of a lost node to an old one while a new one had none.
/// </summary>
internal sealed class WorldPlacement(PlaceDirectory directory) : IPlacementDirector
{
    public async Task<SiloAddress> OnAddActivation(
        PlacementStrategy strategy,
        PlacementTarget target,
        IPlacementContext context
    )
    {
        var nodes = context.GetCompatibleSilos(target);
        return IPlacementDirector.GetPlacementHint(target.RequestContextData, nodes)
            ?? Choose(target.GrainIdentity, nodes, await directory.CountAsync());
    }

    /// <summary>
    /// By the world's hash among the free places: worlds that start at once spread, and nodes that ask at once agree.
    /// </summary>
    /// <param name="world">The world.</param>
    /// <param name="nodes">Those that may take it, at least one.</param>
    /// <param name="worlds">How many each node has. Those of other nodes will come to these as well.</param>
    public static SiloAddress Choose(GrainId world, SiloAddress[] nodes, Dictionary<SiloAddress, int> worlds)
    {
        var share = (worlds.Values.Sum() / nodes.Length) + 1;
        var free = nodes
            .Order()
            .SelectMany(node => Enumerable.Repeat(node, Math.Max(0, share - worlds.GetValueOrDefault(node))))
            .ToArray();
        return free[world.GetUniformHashCode() % (uint)free.Length];
    }
}

/// <summary>Names <see cref="WorldPlacement"/> for Orleans.</summary>
internal sealed class WorldPlacementStrategy : PlacementStrategy;

/// <summary>Has a grain placed by <see cref="WorldPlacement"/>.</summary>
[AttributeUsage(AttributeTargets.Class)]
internal sealed class PlacedAsWorldAttribute() : PlacementAttribute(new WorldPlacementStrategy());
