using Egregore;
using Egregore.Voxels;
using VoxelArena.Terrain;
using static VoxelArena.Landscape;

namespace VoxelArena;

/// <summary>The voxel world: the generated terrain, overlaid with the rows of dug and placed blocks.</summary>
public readonly struct VoxelWorld : IVoxelSource
{
    private readonly TerrainCache _terrain;
    private readonly StepTable<Block, ulong> _blocks;

    private readonly bool _marksUnknown;

    /// <summary>
    /// Creates a view of the locally known blocks. Where rows are missing, it shows the generated terrain.
    /// </summary>
    /// <param name="terrain">The generated terrain.</param>
    /// <param name="blocks">The changed blocks.</param>
    public VoxelWorld(TerrainCache terrain, Table<Block, ulong> blocks) =>
        (_terrain, _blocks) = (terrain, new StepTable<Block, ulong>(blocks));

    /// <summary>Creates a view for movement, which marks the blocks that this machine does not know.</summary>
    /// <param name="terrain">The generated terrain.</param>
    /// <param name="blocks">The changed blocks.</param>
    public VoxelWorld(TerrainCache terrain, StepTable<Block, ulong> blocks) =>
        (_terrain, _blocks, _marksUnknown) = (terrain, blocks, true);

    /// <summary>Returns the kind of block at a position.</summary>
    public BlockKind KindAt(int x, int y, int z)
    {
        var change = Change(x, y, z);
        return change is null ? _terrain.At(x, y, z) : change.Kind;
    }

    /// <inheritdoc/>
    public VoxelClass At(int x, int y, int z) =>
        _marksUnknown && !_blocks.Knows(new Cell(x >> 4, z >> 4)) ? VoxelClass.Unknown : Class(KindAt(x, y, z));

    /// <summary>Copies a chunk's current blocks, in the layout of <see cref="TerrainGenerator.Fill"/>.</summary>
    public static void CopyChunk(
        TerrainCache terrain,
        Table<Block, ulong> changes,
        int chunkX,
        int chunkZ,
        Span<byte> blocks
    )
    {
        terrain.Chunk(chunkX, chunkZ).CopyTo(blocks);
        foreach (var change in changes.InCell(new Cell(chunkX, chunkZ)))
        {
            var at = BlockAt.Of(change.At);
            if (at.Y < TerrainGenerator.Height)
                blocks[((((at.Z & 15) << 4) + (at.X & 15)) * TerrainGenerator.Height) + at.Y] = (byte)change.Kind;
        }
    }

    /// <summary>Returns how movement treats a kind of block.</summary>
    public static VoxelClass Class(BlockKind kind) =>
        kind switch
        {
            BlockKind.Air => VoxelClass.Air,
            BlockKind.Water => VoxelClass.Liquid,
            _ => VoxelClass.Solid,
        };

    private Block? Change(int x, int y, int z) =>
        (uint)y < TerrainGenerator.Height ? _blocks.Find(new BlockAt(x, y, z).Packed) : null;
}
