using System.Numerics;
using Egregore.Kernels.Rays;
using Egregore.Tasks;
using Egregore.Voxels;

namespace Egregore.Photos.Server;

/// <summary>
/// The distant view of one player, traced by <c>ray-tile</c> (<c>Panorama</c> in photos.d.ts). Each of its four faces
/// looks from the corner of a scene of its own, a quadrant, so that a helper receives only a quarter of the terrain.
/// </summary>
internal sealed class PanoramaJob(SceneryCaller caller, CoarseTerrain terrain, SceneryRequest request, Position feet)
    : SceneryJob(caller)
{
    private const int Faces = 4,
        Samples = 2,
        PixelBytes = 4,
        ChunkCells = CoarseTerrain.ChunkCells,
        CellBlocks = CoarseTerrain.CellBlocks;

    /// <summary>The measured fuel of a ray, for each cell between the eye and the haze.</summary>
    private const long RayCellFuel = 60;

    /// <summary>The cells of a scene, and the pixels, that cost the server about as much as reading a chunk.</summary>
    private const int CellsPerWork = 32_768,
        PixelsPerWork = 4_096;

    private const float SlopeMin = 0.1f,
        SlopeMax = 1.5f,
        LightMax = 1_000;

    /// <summary>The direction of each face's left edge.</summary>
    private static readonly Vector3[] Corners = [-Vector3.UnitZ, Vector3.UnitX, Vector3.UnitZ, -Vector3.UnitX];

    /// <summary>Linear light from 0 to 1 in sRGB.</summary>
    private static readonly byte[] Srgb =
    [
        .. Enumerable
            .Range(0, 4_096)
            .Select(i => i / 4_095.0)
            .Select(light => light <= 0.0031308 ? light * 12.92 : (1.055 * Math.Pow(light, 1 / 2.4)) - 0.055)
            .Select(value => (byte)Math.Round(255 * value)),
    ];

    private readonly Dictionary<(int X, int Z), CoarseChunk> _chunks = [];

    // In cells. A surface lies half a block higher in cells, on average, so the eye rises with it.
    private readonly (double X, double Y, double Z) _eye = (
        feet.X / CellBlocks,
        (feet.Y + request.EyeHeight + 0.5 - terrain.Source.LowestY) / CellBlocks,
        feet.Z / CellBlocks
    );

    private readonly float _near = (float)request.Near / CellBlocks,
        _far = (float)request.Far / CellBlocks;

    private readonly Vector3 _sky = Bright(terrain.Source.Light.Horizon);
    private (float Up, float Down) _slopes = (SlopeMin, SlopeMin);
    private byte[] _pixels = [];
    private int _height;
    private int _facesDone;

    public override void Advance(ref int workLeft, long nowMs)
    {
        if (_pixels.Length > 0)
            return;
        for (var z = ChunkOf(_eye.Z - _far); z <= ChunkOf(_eye.Z + _far); z++)
        {
            for (var x = ChunkOf(_eye.X - _far); x <= ChunkOf(_eye.X + _far); x++)
            {
                if (_chunks.ContainsKey((x, z)) || DistanceTo(x, z) > _far)
                    continue;
                if (terrain.Find(x, z, ref workLeft, nowMs) is not { } chunk)
                    return;
                _chunks.Add((x, z), chunk);
            }
        }

        workLeft -= Trace();
    }

    private static int ChunkOf(double cell) => (int)Math.Floor(cell / ChunkCells);

    private static Vector3 Bright(Vector3 light) => Vector3.Min(light * CoarseTerrain.Exposure, new Vector3(LightMax));

    /// <summary>From the eye to the nearest column of a chunk, in cells.</summary>
    private float DistanceTo(int x, int z) =>
        (float)
            double.Hypot(
                Math.Clamp(_eye.X, x * ChunkCells, (x + 1) * ChunkCells) - _eye.X,
                Math.Clamp(_eye.Z, z * ChunkCells, (z + 1) * ChunkCells) - _eye.Z
            );

    /// <returns>The work of cutting the scenes now, and of developing the pixels later.</returns>
    private int Trace()
    {
        // The scenes and the faces are no higher than the terrain needs.
        var (low, high) = ((int)Math.Floor(_eye.Y), (int)Math.Floor(_eye.Y) + 1);
        foreach (var ((x, z), chunk) in _chunks)
        {
            (low, high) = (Math.Min(low, chunk.Low - 1), Math.Max(high, chunk.High));
            var distance = Math.Max(_near, DistanceTo(x, z));
            _slopes.Up = Math.Clamp((float)(chunk.High - _eye.Y) / distance, _slopes.Up, SlopeMax);
            _slopes.Down = Math.Clamp((float)(_eye.Y - chunk.Low) / distance, _slopes.Down, SlopeMax);
        }

        var side = (int)Math.Ceiling(_far) + 2;
        if (high - low > Math.Min(RayScene.SideMax, RayScene.CellsMax / (side * side)))
        {
            Fail("you are too far above or below the world");
            return 0;
        }

        _height = Math.Min(
            request.Width,
            (int)MathF.Ceiling(request.Width * (_slopes.Up + _slopes.Down) / MathF.Sqrt(2))
        );
        _pixels = new byte[Faces * _height * request.Width * PixelBytes];
        for (var face = 0; face < Faces; face++)
        {
            var (left, right) = (Corners[face], Corners[(face + 1) % Faces]);
            var ahead = (left + right) / 2;
            var x = (int)Math.Floor(_eye.X) - (ahead.X > 0 ? 1 : side - 2);
            var z = (int)Math.Floor(_eye.Z) - (ahead.Z > 0 ? 1 : side - 2);
            var view = new RayView
            {
                Camera = new(
                    (float)(_eye.X - x),
                    MathF.Min((float)(_eye.Y - low), high - low - 0.01f),
                    (float)(_eye.Z - z)
                ),
                Forward = ahead with { Y = (_slopes.Up - _slopes.Down) / 2 },
                Right = right - left,
                Down = -Vector3.UnitY * (_slopes.Up + _slopes.Down),
                Sun = terrain.Source.Light.Sun,
                SunLight = Bright(terrain.Source.Light.SunLight),
                // One colour, by which the sky is recognised: the page draws its own.
                Zenith = _sky,
                Horizon = _sky,
                Reach = _far,
                Picture = (request.Width, _height),
                Samples = Samples,
            };
            TraceRows(face, Cut(new PhotoBounds(x, low, z, side, high - low, side)), view, top: 0);
        }

        _chunks.Clear();
        return Faces * (1 + (side * side * (high - low) / CellsPerWork) + (_height * request.Width / PixelsPerWork));
    }

    /// <summary>A box of cells as a scene, without the columns near the eye.</summary>
    private SharedBlock Cut(in PhotoBounds box)
    {
        var cells = new byte[box.Width * box.Height * box.Depth];
        for (var z = box.Z; z < box.Z + box.Depth; z++)
        {
            for (var x = box.X; x < box.X + box.Width; x++)
            {
                var (dx, dz) = (x + 0.5 - _eye.X, z + 0.5 - _eye.Z);
                if (
                    (dx * dx) + (dz * dz) < _near * _near
                    || !_chunks.TryGetValue((ChunkOf(x), ChunkOf(z)), out var chunk)
                )
                {
                    continue;
                }

                var column = ((z & (ChunkCells - 1)) * ChunkCells) + (x & (ChunkCells - 1));
                for (var y = Math.Max(0, box.Y); y < chunk.High; y++)
                {
                    var cell = ((((y - box.Y) * box.Depth) + z - box.Z) * box.Width) + x - box.X;
                    cells[cell] = chunk.Cells[(y * ChunkCells * ChunkCells) + column];
                }
            }
        }

        var scene = RayScene.Encode((box.Width, box.Height, box.Depth), terrain.Looks, cells);
        return new SharedBlock(scene);
    }

    // Run one task per face at a time: the helper that holds its scene is then free for the next one.
    private void TraceRows(int face, SharedBlock scene, RayView view, int top)
    {
        var rows = Math.Min(_height - top, RayView.SamplesMax / Samples / request.Width);
        var input = (view with { Tile = (0, top, request.Width, rows) }).Encode();
        var fuel = RayCellFuel * (long)_far * request.Width * rows * Samples;
        Submit(new ComputeTask<Tile>(input) { Shared = scene, FuelExpected = fuel }, tile =>
        {
            Develop(tile, rows, _pixels.AsSpan(((face * _height) + top) * request.Width * PixelBytes));
            if (top + rows < _height)
                TraceRows(face, scene, view, top + rows);
            else if (++_facesDone == Faces)
                Finish(_pixels, Describe());
        });
    }

    private void Develop(Tile result, int rows, Span<byte> pixels)
    {
        if (!RayTile.TryRead(result.Output.Span, request.Width, rows, out var tile))
            throw new InvalidDataException("A verified tile cannot be read.");
        for (var i = 0; i < rows * request.Width; i++)
        {
            var light = tile.Pixel(i % request.Width, i / request.Width);
            var index = Vector3.Clamp(light / CoarseTerrain.Exposure, Vector3.Zero, Vector3.One) * (Srgb.Length - 1);
            var pixel = pixels.Slice(i * PixelBytes, PixelBytes);
            (pixel[0], pixel[1], pixel[2]) = (Srgb[(int)index.X], Srgb[(int)index.Y], Srgb[(int)index.Z]);
            pixel[3] = light == _sky ? (byte)0 : byte.MaxValue;
        }
    }

    private SceneryPart Describe() =>
        new()
        {
            Height = (ushort)_height,
            X = (int)(feet.X * MoveState.BlockUnits),
            Y = (int)((feet.Y + request.EyeHeight) * MoveState.BlockUnits),
            Z = (int)(feet.Z * MoveState.BlockUnits),
            Up = _slopes.Up,
            Down = _slopes.Down,
        };

    /// <summary>The result of <c>ray-tile</c>.</summary>
    private sealed record Tile(ReadOnlyMemory<byte> Output) : ITaskResult<Tile>
    {
        public static Kernel Kernel { get; } = Kernel.Standard("ray-tile");

        public static Tile Read(ReadOnlySpan<byte> block, ReadOnlySpan<byte> input, ReadOnlyMemory<byte> output) =>
            new(output);
    }
}
