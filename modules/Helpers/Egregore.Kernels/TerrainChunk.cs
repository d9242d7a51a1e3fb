using System.Buffers;
using System.Numerics;
using Egregore.Kernels.Work;

namespace Egregore.Kernels;

/// <summary>The layers and the materials of terrain. Heights are in blocks, from 0 to 63.</summary>
public readonly record struct TerrainShape()
{
    /// <summary>The water level.</summary>
    public byte Water { get; init; } = 17;

    /// <summary>Ground up to this height is sand.</summary>
    public byte Beach { get; init; } = 18;

    /// <summary>Ground from this height on is bare stone; 64 for none.</summary>
    public byte RockLine { get; init; } = 36;

    /// <summary>Ground from this height on is snow; 64 for none.</summary>
    public byte SnowLine { get; init; } = 42;

    /// <summary>The blocks of soil under the topmost block, 1 to 8.</summary>
    public byte SoilDepth { get; init; } = 3;

    /// <summary>The blocks under the surface that never contain caves or ores, 1 to 32.</summary>
    public byte Roof { get; init; } = 4;

    /// <summary>The mean height of the ground, 0 to 16,383, in 1/256 of a block.</summary>
    public int Base { get; init; } = 22 << 8;

    /// <summary>The kinds of blocks. 0 is air.</summary>
    public (byte Stone, byte Soil, byte Grass, byte Sand, byte Snow, byte Water, byte Bedrock) Kinds { get; init; } =
        (1, 2, 3, 4, 5, 6, 7);
}

/// <summary>One octave of value noise for the ground's height.</summary>
/// <param name="Shift">The lattice points are 2^shift blocks apart; 2 to 7.</param>
/// <param name="X">The chunk's offset from a lattice point along x, below 2^shift.</param>
/// <param name="Z">The same along z.</param>
/// <param name="Amplitude">The range of heights, in 1/256 of a block; -16,384 to 16,384.</param>
public sealed record TerrainOctave(byte Shift, byte X, byte Z, int Amplitude)
{
    /// <summary>The number of lattice points along x that the chunk touches.</summary>
    public int PointsX => TerrainChunk.Points(X, Shift);

    /// <summary>To be filled with 0 to 4,095 for each lattice point, x within z.</summary>
    public ushort[] Values { get; } = new ushort[TerrainChunk.Points(X, Shift) * TerrainChunk.Points(Z, Shift)];
}

/// <summary>A cave or an ore: stone becomes another kind where a 3D value noise exceeds a threshold.</summary>
/// <param name="Shift">The lattice points are 2^shift blocks apart; 2 to 5.</param>
/// <param name="X">The chunk's offset from a lattice point along x, below 2^shift.</param>
/// <param name="Y">The same along y.</param>
/// <param name="Z">The same along z.</param>
/// <param name="Kind">The kind that replaces stone.</param>
/// <param name="Low">The lowest layer, at least 1.</param>
/// <param name="High">The highest layer, at most 63.</param>
/// <param name="Threshold">On the noise's scale of 0 to 255.</param>
public sealed record TerrainVein(byte Shift, byte X, byte Y, byte Z, byte Kind, byte Low, byte High, byte Threshold)
{
    /// <summary>The number of lattice points along x and z that the chunk touches.</summary>
    public (int X, int Z) Points => (TerrainChunk.Points(X, Shift), TerrainChunk.Points(Z, Shift));

    /// <summary>To be filled with a value for each lattice point, x within z within y.</summary>
    public byte[] Values { get; } =
        new byte[
            TerrainChunk.Points(X, Shift)
                * TerrainChunk.Points(Z, Shift)
                * TerrainChunk.Points(Y, Shift, TerrainChunk.Height)
        ];
}

/// <summary>
/// One chunk in the input of <c>voxel-terrain</c>. The caller supplies the noise at lattice points, so helpers learn
/// neither the seed nor the coordinates. The output has a kind for each block, at <c>(z * 16 + x) * 64 + y</c>.
/// </summary>
public sealed record TerrainChunk(TerrainShape Shape)
{
    /// <summary>A chunk's blocks along x and along z.</summary>
    public const int Side = 16;

    public const int Height = 64;
    public const int Blocks = Side * Side * Height;
    public const int ChunksMax = 64;
    internal const int OctavesMax = 8;
    internal const int VeinsMax = 4;

    /// <summary>The octaves of the height noise, at most 8.</summary>
    public List<TerrainOctave> Octaves { get; } = [];

    /// <summary>The caves and ores, at most 4.</summary>
    public List<TerrainVein> Veins { get; } = [];

    /// <summary>An upper bound on the chunk's fuel.</summary>
    public ulong FuelMax => FuelOf(Octaves.Count, Veins.Count);

    /// <summary>Encodes an input of 1 to 64 chunks.</summary>
    /// <exception cref="ArgumentException">A value is out of bounds.</exception>
    public static byte[] Encode(params IEnumerable<TerrainChunk> chunks)
    {
        var writer = new LayoutWriter();
        foreach (var chunk in chunks)
        {
            var (shape, kinds) = (chunk.Shape, chunk.Shape.Kinds);
            writer.U8(chunk.Octaves.Count, chunk.Veins.Count, shape.Water, shape.Beach, shape.RockLine, shape.SnowLine);
            writer.U8(shape.SoilDepth, shape.Roof).Write(shape.Base);
            writer.U8(kinds.Stone, kinds.Soil, kinds.Grass, kinds.Sand, kinds.Snow, kinds.Water, kinds.Bedrock, 0);
            foreach (var octave in chunk.Octaves)
            {
                writer.U8(octave.Shift, octave.X, octave.Z, 0).Write(octave.Amplitude);
                writer.Write<ushort>(octave.Values).Zeros((-2 * octave.Values.Length) & 3);
            }

            foreach (var vein in chunk.Veins)
            {
                writer.U8(vein.Shift, vein.X, vein.Y, vein.Z, vein.Kind, vein.Low, vein.High, vein.Threshold);
                writer.Write<byte>(vein.Values).Zeros(-vein.Values.Length & 3);
            }
        }

        return writer.ToArray(bytes => Decode(bytes));
    }

    /// <summary>Parses an input.</summary>
    /// <exception cref="ArgumentException">The kernel would refuse it.</exception>
    public static List<TerrainChunk> Decode(ReadOnlySpan<byte> bytes)
    {
        var reader = new LayoutReader(bytes);
        List<TerrainChunk> chunks = [];
        do
        {
            LayoutReader.InRange("number of chunks", chunks.Count + 1, 1, ChunksMax);
            chunks.Add(Read(ref reader));
        } while (!reader.IsAtEnd);
        return chunks;
    }

    internal static int Points(int offset, int shift, int length = Side) => ((offset + length - 1) >> shift) + 2;

    internal static KernelManifest Manifest(ulong salt) =>
        StandardKernels.Manifest("voxel-terrain", Check, salt) with
        {
            FuelMax = ChunksMax * FuelOf(OctavesMax, VeinsMax),
            // The finest lattices have 6 by 6 points for an octave, and 6 by 18 by 6 for a vein.
            InputBytesMax = ChunksMax * (20 + (OctavesMax * (8 + 72)) + (VeinsMax * (8 + 648))),
            OutputBytesMax = ChunksMax * Blocks,
            MemoryPagesMax = 32,
        };

    /// <summary>Generates one column from the bottom up, as the kernel does.</summary>
    internal byte[] Column(int x, int z)
    {
        var sum = Shape.Base << 8;
        foreach (var octave in Octaves)
        {
            var value = Bilinear<ushort>(octave.Values, octave.PointsX, octave.X + x, octave.Z + z, octave.Shift);
            sum += (((value >> 16) - 2048) * octave.Amplitude) >> 4;
        }

        var ground = Math.Clamp(sum >> 16, 1, Height - 2);
        var (kinds, column) = (Shape.Kinds, new byte[Height]);
        var (soil, surface) =
            ground <= Shape.Beach ? (kinds.Sand, kinds.Sand)
            : ground >= Shape.RockLine ? (kinds.Stone, ground >= Shape.SnowLine ? kinds.Snow : kinds.Stone)
            : (kinds.Soil, ground >= Shape.SnowLine ? kinds.Snow : kinds.Grass);
        column.AsSpan(..(Shape.Water + 1)).Fill(kinds.Water);
        column.AsSpan(..ground).Fill(kinds.Stone);
        column.AsSpan(Math.Max(ground - Shape.SoilDepth, 1)..ground).Fill(soil);
        (column[0], column[ground]) = (kinds.Bedrock, surface);
        foreach (var vein in Veins)
        {
            var (wide, deep) = vein.Points;
            for (int y = vein.Low; y <= Math.Min(vein.High, ground - Shape.Roof); y++)
            {
                var layers = vein.Values.AsSpan(((vein.Y + y) >> vein.Shift) * wide * deep);
                var below = Bilinear<byte>(layers, wide, vein.X + x, vein.Z + z, vein.Shift);
                var above = Bilinear<byte>(layers[(wide * deep)..], wide, vein.X + x, vein.Z + z, vein.Shift);
                var value = below + (((above - below) >> 8) * Smoothstep(vein.Y + y, vein.Shift));
                if (value > vein.Threshold << 16 && column[y] == kinds.Stone)
                    column[y] = vein.Kind;
            }
        }

        return column;
    }

    private static TerrainChunk Read(ref LayoutReader reader)
    {
        var (octaves, veins) = (
            reader.U8("number of octaves", 0, OctavesMax),
            reader.U8("number of veins", 0, VeinsMax)
        );
        var shape = new TerrainShape
        {
            Water = reader.U8("water level", 0, Height - 1),
            Beach = reader.U8("beach's height", 0, Height - 1),
            RockLine = reader.U8("rock line", 0, Height),
            SnowLine = reader.U8("snow line", 0, Height),
            SoilDepth = reader.U8("soil depth", 1, 8),
            Roof = reader.U8("roof", 1, 32),
            Base = reader.I32("base height", 0, (Height << 8) - 1),
        };
        var k = reader.Array<byte>(7);
        reader.Reserved(1);
        var chunk = new TerrainChunk(shape with { Kinds = (k[0], k[1], k[2], k[3], k[4], k[5], k[6]) });
        for (var i = 0; i < octaves; i++)
        {
            var shift = reader.U8("octave's shift", 2, 7);
            var (x, z) = (Offset(ref reader, shift), Offset(ref reader, shift));
            reader.Reserved(1);
            var octave = new TerrainOctave(shift, x, z, reader.I32("amplitude", -(Height << 8), Height << 8));
            reader.Array<ushort>((octave.Values.Length + 1) & ~1)[..octave.Values.Length].CopyTo(octave.Values);
            LayoutReader.InRange("octave's greatest value", (int)octave.Values.Max(), 0, 4095);
            chunk.Octaves.Add(octave);
        }

        for (var i = 0; i < veins; i++)
        {
            var shift = reader.U8("vein's shift", 2, 5);
            var (x, y, z) = (Offset(ref reader, shift), Offset(ref reader, shift), Offset(ref reader, shift));
            var (kind, low) = (reader.Read<byte>(), reader.U8("vein's lowest layer", 1, byte.MaxValue));
            var high = reader.U8("vein's highest layer", 0, Height - 1);
            var vein = new TerrainVein(shift, x, y, z, kind, low, high, Threshold: reader.Read<byte>());
            reader.Array<byte>((vein.Values.Length + 3) & ~3)[..vein.Values.Length].CopyTo(vein.Values);
            chunk.Veins.Add(vein);
        }

        return chunk;

        static byte Offset(ref LayoutReader reader, int shift) => reader.U8("lattice offset", 0, (1 << shift) - 1);
    }

    private static ulong FuelOf(int octaves, int veins) =>
        150_000 + ((ulong)octaves * 40_000) + ((ulong)veins * 1_600_000);

    /// <summary>Only the chunk's kinds occur, with bedrock at the bottom. Sampled columns are recomputed.</summary>
    private static string? Check(
        ReadOnlySpan<byte> shared,
        ReadOnlySpan<byte> input,
        ReadOnlySpan<byte> output,
        ulong salt
    )
    {
        var chunks = Decode(input);
        if (output.Length != chunks.Count * Blocks)
            return StandardKernels.MalformedOutput;
        var sample = Sample.Of(shared, input, salt);
        foreach (var chunk in chunks)
        {
            var (stone, soil, grass, sand, snow, water, bedrock) = chunk.Shape.Kinds;
            byte[] kinds =
            [
                0,
                stone,
                soil,
                grass,
                sand,
                snow,
                water,
                bedrock,
                .. chunk.Veins.Select(vein => vein.Kind),
            ];
            if (output[..Blocks].ContainsAnyExcept(SearchValues.Create(kinds)))
                return "a block has an unknown kind";
            for (var at = 0; at < Blocks; at += Height)
            {
                // The ground ends at 62, so the highest layer holds only air or water.
                if (output[at] != bedrock || (output[at + Height - 1] != 0 && output[at + Height - 1] != water))
                    return "a column's bottom or top is wrong";
            }

            for (var i = 0; i < 4; i++)
            {
                var (x, z) = (sample.Next(Side), sample.Next(Side));
                if (!output.Slice(((z * Side) + x) * Height, Height).SequenceEqual(chunk.Column(x, z)))
                    return "a column is wrong";
            }

            output = output[Blocks..];
        }

        return null;
    }

    /// <summary>Interpolates in a layer of lattice points. The result is scaled by 65,536.</summary>
    private static int Bilinear<T>(ReadOnlySpan<T> values, int pointsX, int x, int z, int shift)
        where T : IBinaryInteger<T>
    {
        var at = ((z >> shift) * pointsX) + (x >> shift);
        var (nw, ne) = (int.CreateChecked(values[at]), int.CreateChecked(values[at + 1]));
        var (sw, se) = (int.CreateChecked(values[at + pointsX]), int.CreateChecked(values[at + pointsX + 1]));
        var west = (nw << 8) + ((sw - nw) * Smoothstep(z, shift));
        var east = (ne << 8) + ((se - ne) * Smoothstep(z, shift));
        return (west << 8) + ((east - west) * Smoothstep(x, shift));
    }

    /// <summary>The weight, 0 to 256, of a position between two lattice points.</summary>
    private static int Smoothstep(int at, int shift)
    {
        var t = ((at & ((1 << shift) - 1)) << 8) >> shift;
        return (t * t * (768 - (2 * t))) >> 16;
    }
}
