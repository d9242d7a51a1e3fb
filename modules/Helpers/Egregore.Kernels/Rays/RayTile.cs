using System.Numerics;
using System.Runtime.InteropServices;
using Egregore.Kernels.Work;

namespace Egregore.Kernels.Rays;

/// <summary>The output of <c>ray-tile</c>: the linear light of each pixel, before tone mapping.</summary>
public readonly ref struct RayTile
{
    private const int PixelBytes = 12;

    private readonly ReadOnlySpan<Vector3> _pixels;
    private readonly int _width;

    private RayTile(ReadOnlySpan<byte> bytes, int width)
    {
        _pixels = MemoryMarshal.Cast<byte, Vector3>(bytes);
        _width = width;
    }

    /// <summary>Reads untrusted bytes. Returns false if their length does not fit the tile.</summary>
    public static bool TryRead(ReadOnlySpan<byte> bytes, int width, int height, out RayTile tile)
    {
        tile = new(bytes, width);
        return bytes.Length == PixelBytes * width * height;
    }

    public Vector3 Pixel(int x, int y) => _pixels[(y * _width) + x];

    internal static KernelManifest Manifest(ulong salt) =>
        StandardKernels.Manifest("ray-tile", Check, salt, hasShared: true) with
        {
            Version = 2,
            Class = VerificationClass.Cosmetic,
            // A scene of 128 by 128 by 61 cells has the longest rays. Its bound is 3 % above the common limit.
            FuelMax = Math.Min(StandardKernels.FuelMax, RayView.FuelOf(RayView.SamplesMax, RayView.BouncesMax, 317)),
            InputBytesMax = RayScene.HeaderBytes + RayScene.CellsMax + 128,
            OutputBytesMax = PixelBytes * RayView.SamplesMax,
            MemoryPagesMax = 24,
        };

    /// <summary>No pixel is brighter than the lights allow. Sampled pixels are recomputed bit for bit.</summary>
    private static string? Check(
        ReadOnlySpan<byte> shared,
        ReadOnlySpan<byte> input,
        ReadOnlySpan<byte> output,
        ulong salt
    )
    {
        var scene = new RayScene(shared);
        var view = RayView.Decode(input);
        view.RequireInside(scene);
        var (left, top, width, height) = view.Tile;
        if (!TryRead(output, width, height, out var tile))
            return StandardKernels.MalformedOutput;
        var surfaces = (new Vector3(16) + (view.SunLight * 1.01f)) * (view.Bounces + 1);
        var sky = (view.SunLight * (RayTracer.Disc + 0.2f)) + Vector3.Max(view.Zenith, view.Horizon);
        foreach (var light in tile._pixels)
        {
            if (
                !Vector3.GreaterThanOrEqualAll(light, default)
                || !Vector3.LessThanOrEqualAll(light, (surfaces + sky) * 1.01f)
            )
            {
                return "a pixel's light is out of range";
            }
        }

        var sample = Sample.Of(shared, input, salt);
        var tracer = new RayTracer(scene, view);
        for (var i = 0; i < 2 + (width * height / 32); i++)
        {
            var (x, y) = (sample.Next(width), sample.Next(height));
            if (!Sample.HasSameBits(tracer.Pixel(left + x, top + y), tile.Pixel(x, y)))
                return "a pixel is wrong";
        }

        return null;
    }
}
