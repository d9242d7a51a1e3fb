using Egregore;
using VoxelArena.Terrain;

namespace VoxelArena;

/// <summary>The kind of structure on a plot.</summary>
public enum PlotKind
{
    House,
    Smithy,
    Bakery,
    Quarry,
    Field,
}

/// <summary>An area of five by five blocks in the village. Its door faces the plaza.</summary>
/// <param name="Kind">The structure on the plot.</param>
/// <param name="X">The X coordinate of its centre block.</param>
/// <param name="Z">The Z coordinate of its centre block.</param>
public readonly record struct Plot(PlotKind Kind, int X, int Z)
{
    internal const int Radius = 2;

    // The land under a plot is at most this far above or below the plaza.
    private const int DepthBlocks = 6;
    private const int HeightBlocks = 14;

    /// <summary>The plot's centre, at floor level.</summary>
    public Position Middle => VillagePlan.At(X + 0.5, Z + 0.5);

    /// <summary>The point on the plaza in front of it.</summary>
    public Position Porch
    {
        get
        {
            var blocks = Kind == PlotKind.Field ? 5 : 4;
            return VillagePlan.At(X + 0.5 + (Inward.X * blocks), Z + 0.5 + (Inward.Z * blocks));
        }
    }

    /// <summary>Where the eight crops of a field grow.</summary>
    internal IEnumerable<BlockAt> Crops
    {
        get
        {
            for (var i = 0; i < 9; i++)
            {
                if (i != 4)
                    yield return new(X + (2 * ((i % 3) - 1)), VillagePlan.Floor, Z + (2 * ((i / 3) - 1)));
            }
        }
    }

    /// <summary>The 24 blocks that make a field's fence two high.</summary>
    internal IEnumerable<BlockAt> FenceTops
    {
        get
        {
            const int Ring = Radius + 1;
            for (var i = 0; i < 4 * 2 * Ring; i++)
            {
                var along = (i % (2 * Ring)) - Ring;
                var (dx, dz) = (i / (2 * Ring)) switch
                {
                    0 => (along, -Ring),
                    1 => (Ring, along),
                    2 => (-along, Ring),
                    _ => (-Ring, -along),
                };
                yield return new(X + dx, VillagePlan.Floor + 1, Z + dz);
            }
        }
    }

    private (int X, int Z) Inward => Math.Abs(X) > Math.Abs(Z) ? (-Math.Sign(X), 0) : (0, -Math.Sign(Z));

    /// <summary>Returns 0 for the centre column, 1 for the ring around it, and so on.</summary>
    internal int RingOf(BlockAt at) => Math.Max(Math.Abs(at.X - X), Math.Abs(at.Z - Z));

    /// <summary>
    /// The blocks of the undamaged plot, from the bottom up. A new field also gets its fence, and level ground around
    /// that.
    /// </summary>
    internal IEnumerable<(BlockAt At, BlockKind Kind)> Blocks(TerrainCache terrain, bool isNew)
    {
        var radius = isNew && Kind == PlotKind.Field ? Radius + 2 : Radius;
        var side = (2 * radius) + 1;
        for (var up = -DepthBlocks; up < HeightBlocks; up++)
        {
            for (var i = 0; i < side * side; i++)
            {
                var (dx, dz) = ((i % side) - radius, (i / side) - radius);
                var at = new BlockAt(X + dx, VillagePlan.Floor + up, Z + dz);
                yield return (at, up < 0 ? Ground(at, terrain.At(at.X, at.Y, at.Z)) : Above(dx, up, dz));
            }
        }
    }

    private BlockKind Ground(BlockAt at, BlockKind terrain) =>
        at.Y == TerrainGenerator.PlazaLevel && RingOf(at) <= Radius
            ? Kind switch
            {
                PlotKind.Field => BlockKind.Dirt,
                PlotKind.Quarry or PlotKind.Smithy => BlockKind.Cobble,
                _ => BlockKind.Planks,
            }
        : VoxelWorld.Class(terrain) == Egregore.Voxels.VoxelClass.Solid ? terrain
        : BlockKind.Dirt;

    private BlockKind Above(int dx, int up, int dz)
    {
        var ring = Math.Max(Math.Abs(dx), Math.Abs(dz));
        return Kind switch
        {
            PlotKind.Quarry => ring <= 1 && up <= 1 ? BlockKind.Stone : BlockKind.Air,
            PlotKind.Field when up == 0 && ring == Radius + 1 => BlockKind.Wood,
            PlotKind.Field when up == 0 && ring == Radius && ((dx | dz) & 1) == 0 => BlockKind.Leaves,
            PlotKind.Field => BlockKind.Air,
            _ when up < 3 => ring == Radius ? Wall(dx, up, dz) : BlockKind.Air,
            PlotKind.Smithy when (dx, dz) == (1, -1) && up is > 3 and < 8 => BlockKind.Bricks,
            _ when ring > Radius + 3 - up => BlockKind.Air,
            _ when ring == 0 && up == 3 => BlockKind.Lamp,
            _ => Kind == PlotKind.Bakery ? BlockKind.Planks : BlockKind.Bricks,
        };
    }

    private BlockKind Wall(int dx, int up, int dz) =>
        (dx, dz) == (Radius * Inward.X, Radius * Inward.Z) ? (up < 2 ? BlockKind.Air : BlockKind.Lamp)
        : Math.Abs(dx) == Math.Abs(dz) ? BlockKind.Wood
        : up == 1 && (dx == 0 || dz == 0) ? BlockKind.Glass
        : Kind == PlotKind.Smithy ? BlockKind.Cobble
        : Kind == PlotKind.Bakery ? BlockKind.Sand
        : BlockKind.Planks;
}
