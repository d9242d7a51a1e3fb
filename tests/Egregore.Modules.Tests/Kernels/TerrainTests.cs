namespace Egregore.Kernels.Tests;

/// <summary>
/// Compares <c>voxel-terrain</c> with a C# reference and with floating-point noise over several chunks, and checks that
/// falsified terrain is rejected.
/// </summary>
public sealed class TerrainTests
{
    [Fact]
    public void Every_column_matches_the_reference()
    {
        for (var seed = 0; seed < 60; seed++)
        {
            var input = TerrainChunk.Encode(Scenes.Chunk(new Random(seed), seed % 3));
            var chunk = Assert.Single(TerrainChunk.Decode(input));
            var columns = Enumerable.Range(0, 256).SelectMany(i => chunk.Column(i % 16, i / 16));
            Assert.Equal(columns.ToArray(), KernelRun.Of("voxel-terrain", input).Output);
        }
    }

    [Fact]
    public void Chunks_are_the_same_in_one_task_as_in_separate_tasks()
    {
        byte[][] chunks =
        [
            .. Enumerable
                .Range(0, TerrainChunk.ChunksMax)
                .Select(seed => TerrainChunk.Encode(Scenes.Chunk(new Random(seed), 2))),
        ];
        var together = KernelRun.Of("voxel-terrain", [.. chunks.SelectMany(chunk => chunk)]).Output;
        Assert.Equal([.. chunks.SelectMany(chunk => KernelRun.Of("voxel-terrain", chunk).Output)], together);
        Assert.Equal(1, KernelRun.Of("voxel-terrain", [.. chunks.SelectMany(chunk => chunk), .. chunks[0]]).Code);
    }

    [Theory]
    [InlineData(3)]
    [InlineData(5)]
    [InlineData(7)]
    public void Terrain_is_continuous_across_chunk_borders(int shift)
    {
        // Compares the heights of nine chunks around the origin with floating-point noise at the same world
        // coordinates.
        const int amplitude = 24;
        var shape = new TerrainShape
        {
            Water = 0,
            Beach = 0,
            RockLine = 64,
            SnowLine = 64,
            Base = 30 << 8,
        };
        for (var chunk = 0; chunk < 9; chunk++)
        {
            (var x0, var z0) = ((chunk % 3 - 1) * 16, (chunk / 3 - 1) * 16);
            var octave = new TerrainOctave(
                (byte)shift,
                (byte)(x0 & ((1 << shift) - 1)),
                (byte)(z0 & ((1 << shift) - 1)),
                amplitude << 8
            );
            var values = octave.Values;
            for (var i = 0; i < values.Length; i++)
                values[i] = Lattice((x0 >> shift) + i % octave.PointsX, (z0 >> shift) + i / octave.PointsX);
            var input = TerrainChunk.Encode(new TerrainChunk(shape) { Octaves = { octave } });
            var output = KernelRun.Of("voxel-terrain", input).Output;
            for (var column = 0; column < 256; column++)
            {
                var top = output.AsSpan(64 * column, 64).LastIndexOfAnyExcept((byte)0);
                var height = 30 + (Smooth(x0 + column % 16, z0 + column / 16, shift) - 0.5) * amplitude;
                Assert.InRange(top, height - 1.2, height + 0.2);
            }
        }

        static ushort Lattice(int x, int z) =>
            (ushort)(unchecked((uint)((x * 73856093) ^ (z * 19349663)) * 2654435761) >> 20);

        static double Smooth(int x, int z, int shift)
        {
            (var px, var pz) = (x >> shift, z >> shift);
            (var fx, var fz) = (
                Ease((x & ((1 << shift) - 1)) / (double)(1 << shift)),
                Ease((z & ((1 << shift) - 1)) / (double)(1 << shift))
            );
            var north = Lattice(px, pz) * (1 - fx) + Lattice(px + 1, pz) * fx;
            var south = Lattice(px, pz + 1) * (1 - fx) + Lattice(px + 1, pz + 1) * fx;
            return (north * (1 - fz) + south * fz) / 4096;
        }

        static double Ease(double t) => t * t * (3 - 2 * t);
    }

    [Theory]
    [InlineData("kind", "a block has an unknown kind")]
    [InlineData("floor", "a column's bottom or top is wrong")]
    [InlineData("sky", "a column's bottom or top is wrong")]
    [InlineData("gift", "a column is wrong")]
    public void Wrong_outputs_are_rejected(string lie, string reason)
    {
        var input = TerrainChunk.Encode(Scenes.Chunk(new Random(4), 0), Scenes.Chunk(new Random(9), 0));
        var output = KernelRun.Of("voxel-terrain", input).Output;
        Assert.True(KernelCase.Invariant("voxel-terrain").Check([], input, output).Holds);
        for (var at = 0; at < output.Length; at += TerrainChunk.Height)
        {
            if (lie == "kind")
                output[at + 9] = 200;
            if (lie == "floor")
                output[at] = 1;
            if (lie == "sky")
                output[at + 63] = 1;
            if (lie == "gift")
                output[at + 1] = 4;
        }
        Assert.Equal(reason, KernelCase.Invariant("voxel-terrain").Check([], input, output).Reason);
    }
}
