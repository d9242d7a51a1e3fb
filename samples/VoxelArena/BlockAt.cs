using Egregore;

namespace VoxelArena;

/// <summary>
/// A block's position, packed into its row's key: 24 bits of x, 24 of z and 16 of y, so that a column's keys are
/// adjacent.
/// </summary>
public readonly record struct BlockAt(int X, int Y, int Z)
{
    /// <summary>Width of a chunk, and of an area-of-interest cell, in blocks.</summary>
    public const int ChunkWidth = 16;

    private const int Offset = 1 << 23;

    /// <summary>The key of the block's row.</summary>
    public ulong Packed => ((ulong)(uint)(X + Offset) << 40) | ((ulong)(uint)(Z + Offset) << 16) | (ushort)Y;

    /// <summary>The chunk that the block is in.</summary>
    public Cell Chunk => new(X >> 4, Z >> 4);

    /// <summary>Decodes a key. Every value is a valid position.</summary>
    public static BlockAt Of(ulong packed) =>
        new((int)(packed >> 40) - Offset, (ushort)packed, (int)(packed >> 16 & 0xFFFFFF) - Offset);
}
