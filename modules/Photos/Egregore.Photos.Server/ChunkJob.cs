using System.Buffers;
using Egregore.Kernels;
using Egregore.Tasks;

namespace Egregore.Photos.Server;

/// <summary>
/// Builds one chunk for a client: the kernel <c>voxel-light</c> spreads its light, and <c>voxel-mesh</c> finds its
/// faces. The response contains the chunk's blocks, and each face with the light at its corners (<c>SceneryChunk</c> in
/// photos.d.ts).
/// </summary>
internal sealed class ChunkJob(SceneryCaller caller, SceneryBlocks blocks, SceneryRequest request) : SceneryJob(caller)
{
    private const int Side = SceneryBlocks.ChunkSide,
        FaceBytes = 14;

    /// <summary>Light loses two of its 15 levels with each block, so it reaches no farther than the margin.</summary>
    private const int LightFalloff = 2,
        Margin = 8;

    /// <summary>The region is the chunk with its margin: the area of four chunks.</summary>
    private const int RegionSide = Side + (2 * Margin),
        RegionLayer = RegionSide * RegionSide;

    /// <summary>
    /// The cost in work units: nine for the chunks read, and three for verification and the response.
    /// </summary>
    private const int WorkCost = 12;

    private readonly ArrayBufferWriter<byte> _answer = new();

    /// <summary>The layers that have faces, and one more below and above. Empty until it is read.</summary>
    private byte[] _region = [];

    /// <summary>The chunk layer that corresponds to the region's second layer.</summary>
    private int _firstY;
    private LightLevels? _light;
    private Quads? _quads;

    public override void Advance(ref int workLeft, long nowMs)
    {
        if (_region.Length > 0)
            return;
        workLeft -= WorkCost;
        var layers = blocks.Source.Layers;
        var all = blocks.Read(
            new PhotoBounds(
                (request.ChunkX * Side) - Margin,
                blocks.Source.LowestY - 1,
                (request.ChunkZ * Side) - Margin,
                RegionSide,
                layers + 2,
                RegionSide
            )
        );
        CopyMiddle(all[RegionLayer..^RegionLayer], Side, _answer.GetSpan(Side * Side * layers));
        _answer.Advance(Side * Side * layers);

        // Rock below and air above have no faces, and are not sent to helpers.
        var (low, high) = (0, layers + 1);
        while (
            high - low > 2 && blocks.Source.AreAll(all.Slice((low + 1) * RegionLayer, 2 * RegionLayer), PhotoForm.Solid)
        )
        {
            low++;
        }
        while (high - low > 2 && blocks.Source.AreAll(all.Slice((high - 1) * RegionLayer, RegionLayer), PhotoForm.Open))
            high--;
        (_region, _firstY) = (all[(low * RegionLayer)..((high + 1) * RegionLayer)].ToArray(), low);
        var height = high - low - 1;
        if (height > MeshInput.SideMax)
        {
            Fail($"the chunk has faces in more than {MeshInput.SideMax} layers");
            return;
        }

        Submit(LightLevels.Spread((RegionSide, height + 2, RegionSide), _region, blocks.Lights, LightFalloff), light =>
        {
            _light = light;
            TryFinish();
        });
        Submit(MeshTask(height), quads =>
        {
            _quads = quads;
            TryFinish();
        });
    }

    /// <summary>Copies a square from the middle of each layer of a region.</summary>
    private static void CopyMiddle(ReadOnlySpan<byte> region, int side, Span<byte> destination)
    {
        var inset = (RegionSide - side) / 2;
        for (var y = 0; y < region.Length / RegionLayer; y++)
        {
            for (var z = 0; z < side; z++)
            {
                var row = region.Slice((y * RegionLayer) + ((z + inset) * RegionSide) + inset, side);
                row.CopyTo(destination[(((y * side) + z) * side)..]);
            }
        }
    }

    private ComputeTask<Quads> MeshTask(int height)
    {
        var cells = new byte[(Side + 2) * (height + 2) * (Side + 2)];
        CopyMiddle(_region, Side + 2, cells);
        var input = MeshInput.Encode((Side, height, Side), blocks.MeshLooks, cells);
        return new(input) { FuelExpected = Quads.CellFuel * Side * height * Side };
    }

    private void TryFinish()
    {
        if (_light is null || _quads is null)
            return;
        // Overlapping quads could turn a small forged result into a huge response. A checkerboard has three faces for
        // each block.
        if (_quads.All.Sum(quad => (long)quad.Wide * quad.High) > 6 * Side * Side * (_region.Length / RegionLayer))
        {
            Fail("a helper's mesh is wrong");
            return;
        }

        // The light differs from corner to corner, so merged quads are cut into single faces again.
        foreach (var quad in _quads.All)
        {
            var (ahead, u, v) = Axes(quad.Face);
            var first = ((quad.Y + 1) * RegionLayer) + ((quad.Z + Margin) * RegionSide) + quad.X + Margin;
            for (var i = 0; i < quad.Wide * quad.High; i++)
                WriteFace(quad, first + (i % quad.Wide * u) + (i / quad.Wide * v), ahead, u, v);
        }

        Finish(_answer.WrittenSpan, new SceneryPart { Height = (ushort)blocks.Source.Layers });
    }

    /// <summary>Index strides in the region: to the cell in front of a face, and along the face's two axes.</summary>
    private static (int Ahead, int U, int V) Axes(int face)
    {
        var sign = (face & 1) == 0 ? 1 : -1;
        return (face >> 1) switch
        {
            0 => (sign, RegionLayer, RegionSide),
            1 => (sign * RegionLayer, 1, RegionSide),
            _ => (sign * RegionSide, 1, RegionLayer),
        };
    }

    private static (int X, int Y, int Z) Coordinates(int cell) =>
        (cell % RegionSide, cell / RegionLayer, cell / RegionSide % RegionSide);

    private void WriteFace(in MeshQuad quad, int cell, int ahead, int u, int v)
    {
        var face = _answer.GetSpan(FaceBytes);
        var (x, y, z) = Coordinates(cell);
        (face[0], face[1], face[2]) = ((byte)(x - Margin), (byte)(y - 1 + _firstY), (byte)(z - Margin));
        (face[3], face[4], face[5]) = (quad.Face, _region[cell], quad.Occlusion);
        for (var corner = 0; corner < 4; corner++)
        {
            (face[6 + corner], face[10 + corner]) = CornerLight(
                cell + ahead,
                (corner & 1) == 0 ? -u : u,
                (corner & 2) == 0 ? -v : v
            );
        }

        _answer.Advance(FaceBytes);
    }

    /// <summary>The mean light of the open cells that touch a corner from the front, from 0 to 255.</summary>
    private (byte Sky, byte Lamp) CornerLight(int front, int u, int v)
    {
        var (sky, lamp, cells) = (0, 0, 0);
        Add(front);
        // Light does not pass between two blocks that share an edge.
        if (Add(front + u) | Add(front + v))
            Add(front + u + v);
        return (Mean(sky), Mean(lamp));

        bool Add(int cell)
        {
            if (blocks.Lights[_region[cell]].IsOpaque)
                return false;
            var (x, y, z) = Coordinates(cell);
            (sky, lamp, cells) = (sky + _light!.Sky(x, y, z), lamp + _light.Lamp(x, y, z), cells + 1);
            return true;
        }

        byte Mean(int sum) => (byte)(((sum * 17) + (cells / 2)) / Math.Max(1, cells));
    }

    /// <summary>The result of <c>voxel-mesh</c>.</summary>
    private sealed class Quads(MeshQuad[] all) : ITaskResult<Quads>
    {
        public const long CellFuel = 500;

        public static Kernel Kernel { get; } = Kernel.Standard("voxel-mesh");

        public MeshQuad[] All => all;

        public static Quads Read(ReadOnlySpan<byte> block, ReadOnlySpan<byte> input, ReadOnlyMemory<byte> output) =>
            new(MeshQuad.Decode(output.Span).ToArray());
    }
}
