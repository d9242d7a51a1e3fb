using System.Numerics;

namespace VoxelArena.Terrain;

/// <summary>
/// A fixed-size cache of generated terrain chunks, in which a newer chunk evicts an older one. Not thread-safe.
/// </summary>
public sealed class TerrainCache
{
    private readonly byte[]?[] _chunks;
    private readonly (int X, int Z)[] _names;
    private readonly int _mask;
    private byte[] _last = [];
    private (int X, int Z) _lastName;

    /// <summary>Creates a cache for a generator.</summary>
    /// <param name="generator">The generator of the chunks.</param>
    /// <param name="bytesMax">
    /// The memory limit. A chunk takes 16 KiB. The cache holds the largest square of chunks that fits and whose side is
    /// a power of two: 16 by 16 in 4 MiB.
    /// </param>
    public TerrainCache(TerrainGenerator generator, int bytesMax)
    {
        var chunksMax = Math.Max(1, bytesMax / TerrainGenerator.ChunkBytes);
        Generator = generator;
        Width = 1 << (BitOperations.Log2((uint)chunksMax) / 2);
        _chunks = new byte[Width * Width][];
        _names = new (int, int)[Width * Width];
        _mask = Width - 1;
    }

    /// <summary>The generator of the chunks.</summary>
    public TerrainGenerator Generator { get; }

    /// <summary>The side length of the cached square, in chunks.</summary>
    public int Width { get; }

    /// <summary>
    /// Returns a chunk's blocks, in the layout of <see cref="TerrainGenerator.Fill"/>. Do not modify the array. It is
    /// valid until another chunk is requested.
    /// </summary>
    public byte[] Chunk(int chunkX, int chunkZ)
    {
        if (_lastName == (chunkX, chunkZ) && _last.Length != 0)
            return _last;
        var slot = ((chunkX & _mask) * Width) + (chunkZ & _mask);
        var blocks = _chunks[slot];
        if (blocks is null || _names[slot] != (chunkX, chunkZ))
        {
            blocks ??= new byte[TerrainGenerator.ChunkBytes];
            Generator.Fill(chunkX, chunkZ, blocks);
            _chunks[slot] = blocks;
            _names[slot] = (chunkX, chunkZ);
        }
        _last = blocks;
        _lastName = (chunkX, chunkZ);
        return blocks;
    }

    /// <summary>Returns the block at a position: air above the world, and bedrock below it.</summary>
    public BlockKind At(int x, int y, int z)
    {
        if ((uint)y >= TerrainGenerator.Height)
            return y < 0 ? BlockKind.Bedrock : BlockKind.Air;
        return (BlockKind)Chunk(x >> 4, z >> 4)[((((z & 15) << 4) + (x & 15)) * TerrainGenerator.Height) + y];
    }
}
