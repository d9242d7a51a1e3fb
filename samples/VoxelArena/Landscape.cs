using Egregore;
using Egregore.Voxels;
using VoxelArena.Terrain;
using static VoxelArena.VillageLife;

namespace VoxelArena;

/// <summary>The blocks of the world: the generated terrain, and the rows of those that have changed.</summary>
public sealed partial class Landscape(VoxelArenaGame game) : GameSystem
{
    /// <summary>The farthest view that the page offers, in blocks.</summary>
    public const int ViewRange = 192;

    /// <summary>A block that differs from the generated terrain, because it was placed or dug.</summary>
    /// <param name="At">The position, packed by <see cref="BlockAt"/>.</param>
    /// <param name="Kind">The current kind; air if the block was dug.</param>
    /// <param name="By">The player who changed it last.</param>
    /// <param name="Changed">The world time of that change, in milliseconds.</param>
    [Table(Range = ViewRange)]
    public partial record Block([Key] ulong At, BlockKind Kind, PeerRef By, long Changed)
    {
        /// <summary>The chunk that it is in.</summary>
        [Cell]
        public Cell Chunk => BlockAt.Of(At).Chunk;
    }

    /// <summary>The generated terrain.</summary>
    public TerrainCache Terrain => game.Terrain;

    private VoxelWorld Voxels => new(Terrain, Blocks);

    public void SetBlock(ReducerContext ctx, BlockAt at, BlockKind kind)
    {
        // Stone that is put back keeps its row, or it could be mined again.
        if (kind == Terrain.At(at.X, at.Y, at.Z) && (kind != BlockKind.Stone || Villages.Count == 0))
            Blocks.Delete(at.Packed);
        else
            Blocks.Put(new Block(at.Packed, kind, ctx.Sender, ctx.WorldTimeMs));
    }

    // A chunk as the page draws it: 16 x 64 x 16 block kinds, indexed by (y * 16 + z) * 16 + x.
    [Query]
    private ReadOnlyMemory<byte> Chunk(int x, int z)
    {
        var columns = new byte[TerrainGenerator.ChunkBytes];
        VoxelWorld.CopyChunk(Terrain, Blocks, x, z, columns);
        var blocks = new byte[TerrainGenerator.ChunkBytes];
        for (var column = 0; column < 256; column++)
        {
            for (var y = 0; y < TerrainGenerator.Height; y++)
                blocks[(y << 8) | column] = columns[(column * TerrainGenerator.Height) + y];
        }

        return blocks;
    }

    // The same chunk for a page that has not loaded .NET yet: pairs of a count and a kind, column by column, upwards.
    [Reducer]
    private ReadOnlyMemory<byte> ChunkRuns(ReducerContext ctx, int x, int z)
    {
        const int ChunksAwayMax = 8;
        if (Math.Max(Math.Abs(x - (ctx.Here.X / 16)), Math.Abs(z - (ctx.Here.Z / 16))) > ChunksAwayMax)
            throw ctx.Reject("That chunk is too far away.");
        Span<byte> rest = new byte[TerrainGenerator.ChunkBytes];
        VoxelWorld.CopyChunk(Terrain, Blocks, x, z, rest);
        List<byte> runs = [];
        while (!rest.IsEmpty)
        {
            var end = rest.IndexOfAnyExcept(rest[0]);
            var count = (byte)Math.Min(end < 0 ? rest.Length : end, byte.MaxValue);
            runs.Add(count);
            runs.Add(rest[0]);
            rest = rest[count..];
        }

        return runs.ToArray();
    }

    public BlockKind KindAt(BlockAt at) => Voxels.KindAt(at.X, at.Y, at.Z);

    public bool IsSolid(BlockAt at) => VoxelWorld.Class(KindAt(at)) == VoxelClass.Solid;

    public bool HasNeighbour(BlockAt at)
    {
        var voxels = Voxels;
        return Solid(1, 0, 0)
            || Solid(-1, 0, 0)
            || Solid(0, 1, 0)
            || Solid(0, -1, 0)
            || Solid(0, 0, 1)
            || Solid(0, 0, -1);

        bool Solid(int dx, int dy, int dz) =>
            VoxelWorld.Class(voxels.KindAt(at.X + dx, at.Y + dy, at.Z + dz)) == VoxelClass.Solid;
    }

    internal bool IsSolidIn(in BodyBox box)
    {
        var voxels = Voxels;
        for (var x = (int)(box.MinX >> 12); x <= (int)((box.MaxX - 1) >> 12); x++)
        {
            for (var z = (int)(box.MinZ >> 12); z <= (int)((box.MaxZ - 1) >> 12); z++)
            {
                for (var y = (int)(box.MinY >> 12); y <= (int)((box.MaxY - 1) >> 12); y++)
                {
                    if (VoxelWorld.Class(voxels.KindAt(x, y, z)) == VoxelClass.Solid)
                        return true;
                }
            }
        }
        return false;
    }

    /// <summary>Placing is free, so stone that a player has placed is worth nothing.</summary>
    public bool YieldsStone(BlockAt at) =>
        Villages.Count > 0 && KindAt(at) == BlockKind.Stone && (Blocks.Find(at.Packed)?.By ?? default) == default;

    public void SetVillageBlock(ReducerContext ctx, BlockAt at, BlockKind kind)
    {
        if (kind == Terrain.At(at.X, at.Y, at.Z))
            Blocks.Delete(at.Packed);
        else
            Blocks.Put(new Block(at.Packed, kind, By: default, ctx.WorldTimeMs));
    }
}
