using System.Buffers.Binary;
using System.Security.Cryptography;
using Egregore.Kernels;

namespace Egregore.Tasks;

/// <summary>Procedural terrain, in chunks of 16 by 64 by 16 blocks. Neighbouring chunks fit together.</summary>
public sealed class TerrainChunks : ITaskResult<TerrainChunks>
{
    // With one more chunk, the output would not fit into a helper's message.
    private const int ChunksMax = TerrainChunk.ChunksMax - 1;
    private const int Side = TerrainChunk.Side;
    private const int CaveShift = 4;
    private const long ChunkFuel = 150_000;
    private const long CaveFuel = 400_000;

    private readonly ReadOnlyMemory<byte> _blocks;

    private TerrainChunks(ReadOnlyMemory<byte> blocks) => _blocks = blocks;

    /// <inheritdoc/>
    public static Kernel Kernel => field ??= Kernel.Standard("voxel-terrain");

    /// <summary>The number of chunks.</summary>
    public int Count => _blocks.Length / TerrainChunk.Blocks;

    /// <summary>Returns the task that generates chunks. Helpers learn neither the seed nor the coordinates.</summary>
    /// <param name="seed">The same for all chunks of a world.</param>
    /// <param name="chunks">1 to 63 chunks. Chunk (1, 0) begins at the block x = 16.</param>
    /// <param name="hills">The difference between the lowest and the highest ground, 0 to 64 blocks.</param>
    /// <param name="hasCaves">Whether there are caves.</param>
    /// <param name="shape">
    /// The heights of water, sand, rock and snow, and the kinds of blocks; null for defaults.
    /// </param>
    /// <exception cref="ArgumentException">A number is out of range.</exception>
    public static ComputeTask<TerrainChunks> Generate(
        ulong seed,
        ReadOnlySpan<(int X, int Z)> chunks,
        int hills = 32,
        bool hasCaves = false,
        TerrainShape? shape = null
    )
    {
        if (chunks.Length is < 1 or > ChunksMax)
            throw new ArgumentException($"The task has {chunks.Length} chunks; it must have 1 to {ChunksMax}.");
        if (hills is < 0 or > TerrainChunk.Height)
            throw Kernel.OutOfRange(nameof(hills), hills, "0 to 64");
        var input = TerrainChunk.Encode(
            chunks.ToArray().Select(at => Describe(seed, at, hills, hasCaves, shape ?? new()))
        );
        return new(input) { FuelExpected = chunks.Length * (ChunkFuel + (hasCaves ? CaveFuel : 0)) };
    }

    /// <summary>
    /// The 64 blocks of a column, from the bottom up. Air is 0, and the task's shape defines the other kinds.
    /// </summary>
    /// <param name="chunk">An index into the task's chunks.</param>
    /// <param name="x">0 to 15.</param>
    /// <param name="z">0 to 15.</param>
    public ReadOnlyMemory<byte> Column(int chunk, int x, int z) =>
        _blocks.Slice(
            StandardTasks.IndexOf(x, chunk, z, (Side, Count, Side)) * TerrainChunk.Height,
            TerrainChunk.Height
        );

    private static TerrainChunk Describe(ulong seed, (int X, int Z) at, int hills, bool hasCaves, TerrainShape shape)
    {
        var (chunk, x, z) = (new TerrainChunk(shape), (long)at.X * Side, (long)at.Z * Side);
        // Lattices of 64, 32, 16 and 8 blocks, each half as high as the one before.
        for (var shift = 6; shift >= 3; shift--)
        {
            var mask = (1 << shift) - 1;
            var octave = new TerrainOctave((byte)shift, (byte)(x & mask), (byte)(z & mask), hills << (shift + 1));
            for (var i = 0; i < octave.Values.Length; i++)
            {
                var (row, column) = Math.DivRem(i, octave.PointsX);
                octave.Values[i] = (ushort)(Noise(seed, (x >> shift) + column, -shift, (z >> shift) + row) & 4_095);
            }

            chunk.Octaves.Add(octave);
        }

        if (!hasCaves)
            return chunk;
        var caves = new TerrainVein(CaveShift, 0, 0, 0, Kind: 0, Low: 2, High: 40, Threshold: 180);
        var (wide, deep) = caves.Points;
        for (var i = 0; i < caves.Values.Length; i++)
        {
            caves.Values[i] = (byte)Noise(
                seed,
                (long)at.X + (i % wide),
                i / (wide * deep),
                (long)at.Z + (i / wide % deep)
            );
        }
        chunk.Veins.Add(caves);
        return chunk;
    }

    /// <summary>A cryptographic hash, because helpers see these values and must not find the seed from them.</summary>
    private static int Noise(ulong seed, long x, int layer, long z)
    {
        Span<byte> point = stackalloc byte[28];
        BinaryPrimitives.WriteUInt64LittleEndian(point, seed);
        BinaryPrimitives.WriteInt64LittleEndian(point[8..], x);
        BinaryPrimitives.WriteInt64LittleEndian(point[16..], z);
        BinaryPrimitives.WriteInt32LittleEndian(point[24..], layer);
        Span<byte> hash = stackalloc byte[SHA256.HashSizeInBytes];
        SHA256.HashData(point, hash);
        return BinaryPrimitives.ReadUInt16LittleEndian(hash);
    }

    static TerrainChunks ITaskResult<TerrainChunks>.Read(
        ReadOnlySpan<byte> block,
        ReadOnlySpan<byte> input,
        ReadOnlyMemory<byte> output
    ) => new(output);
}
