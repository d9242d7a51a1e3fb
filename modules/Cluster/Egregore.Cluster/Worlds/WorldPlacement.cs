using Orleans.Placement;
using Orleans.Runtime.Placement;

namespace Egregore.Cluster.Worlds;

/// <summary>
/// Starts a world on a node that has less than its share in the directory. Orleans' own placement uses periodic
/// statistics, and so gave all worlds of a failed node to an old node while a new one had none.
/// </summary>
internal sealed class WorldPlacement(WorldDirectory directory, NodeRoster roster) : IPlacementDirector
{
    public async Task<SiloAddress> OnAddActivation(
        PlacementStrategy strategy,
        PlacementTarget target,
        IPlacementContext context
    )
    {
        var (serving, counts) = (roster.ServingAsync(context.GetCompatibleSilos(target)), directory.CountAsync());
        await Task.WhenAll(serving, counts);
        if (await serving is not [_, ..] nodes)
            throw new InvalidOperationException("all nodes are draining");
        return IPlacementDirector.GetPlacementHint(target.RequestContextData, nodes)
            ?? Choose(target.GrainIdentity, nodes, await counts);
    }

    /// <summary>
    /// Picks a free slot by the world's hash, so worlds that start together spread, and all nodes pick the same.
    /// </summary>
    /// <param name="world">The world.</param>
    /// <param name="nodes">The candidates; at least one.</param>
    /// <param name="worlds">Each node's number of worlds. Those of other nodes count as if they moved here.</param>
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

/// <summary>Marks a grain for placement by <see cref="WorldPlacement"/>.</summary>
[AttributeUsage(AttributeTargets.Class)]
internal sealed class PlacedAsWorldAttribute() : PlacementAttribute(new WorldPlacementStrategy());
