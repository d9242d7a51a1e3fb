using System.Collections.Immutable;
using Egregore;
using VoxelArena.Terrain;

namespace VoxelArena;

/// <summary>The village's layout, which is the same for every seed: a well, and eight plots around the plaza.</summary>
public static class VillagePlan
{
    /// <summary>Within this many blocks of the well, only plots and fences can change.</summary>
    public const int ProtectedRadius = TerrainGenerator.PlazaRadius + 1;

    /// <summary>The height at which everybody in the village stands.</summary>
    public const int Floor = TerrainGenerator.PlazaLevel + 1;

    /// <summary>The middle of the plaza.</summary>
    public static Position Well => Position.At(0.5, Floor, 0.5);

    /// <summary>Where a trapped villager escapes to by day.</summary>
    public static Position Refuge => At(0.5, -3.5);

    /// <summary>Where the smith lives and works.</summary>
    public static Plot Smithy => new(PlotKind.Smithy, -7, -14);

    /// <summary>Where the baker lives and works.</summary>
    public static Plot Bakery => new(PlotKind.Bakery, 7, -14);

    /// <summary>A heap of stone, which the mason fills up.</summary>
    public static Plot Quarry => new(PlotKind.Quarry, 14, 7);

    /// <summary>The homes of the two farmers and of the mason.</summary>
    public static ImmutableArray<Plot> Houses { get; } =
    [new(PlotKind.House, -14, 7), new(PlotKind.House, -14, -7), new(PlotKind.House, 14, -7)];

    /// <summary>The two fields.</summary>
    public static ImmutableArray<Plot> Fields { get; } = [new(PlotKind.Field, -7, 14), new(PlotKind.Field, 7, 14)];

    /// <summary>All plots. Reducer calls identify a plot by its index here.</summary>
    public static ImmutableArray<Plot> Plots { get; } = [.. Fields, Quarry, Smithy, Bakery, .. Houses];

    /// <summary>A point on the plaza's floor.</summary>
    public static Position At(double x, double z) => Position.At(x, Floor, z);

    /// <summary>The horizontal distance between two points.</summary>
    public static double Across(Position from, Position to) => from.DistanceTo(to.X, from.Y, to.Z);

    /// <summary>Whether goblins leave a player alone at this point, as on the ring where players spawn.</summary>
    public static bool IsSafe(Position at) => Across(at, At(0, 0)) <= 6.5;

    /// <summary>The plot that a block belongs to; with a margin of 1, also the ring around it.</summary>
    internal static Plot? PlotAt(BlockAt at, int margin = 0)
    {
        foreach (var plot in Plots)
        {
            if (plot.RingOf(at) <= Plot.Radius + margin)
                return plot;
        }

        return null;
    }

    /// <summary>Whether a block is part of the plaza, and of no plot or fence.</summary>
    internal static bool IsPlaza(BlockAt at) =>
        ((long)at.X * at.X) + ((long)at.Z * at.Z) <= ProtectedRadius * ProtectedRadius
        && PlotAt(at) is null
        && PlotAt(at, margin: 1)?.Kind != PlotKind.Field;

    /// <summary>The blocks of the well. Its bucket keeps NPCs from taking a short cut over it.</summary>
    internal static IEnumerable<(BlockAt At, BlockKind Kind)> WellBlocks()
    {
        for (var i = 0; i < 9; i++)
        {
            var (x, z) = ((i % 3) - 1, (i / 3) - 1);
            var isMiddle = x == 0 && z == 0;
            yield return (new(x, Floor, z), isMiddle ? BlockKind.Water : BlockKind.Cobble);
            yield return (new(x, Floor + 3, z), BlockKind.Planks);
            if (x != 0 && z != 0)
                yield return (new(x, Floor + 1, z), BlockKind.Wood);
            if (isMiddle || (x != 0 && z != 0))
                yield return (new(x, Floor + 2, z), isMiddle ? BlockKind.Lamp : BlockKind.Wood);
        }
    }
}
