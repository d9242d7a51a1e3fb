using System.Numerics;

namespace Egregore.Kernels.Rays;

/// <summary>The input of <c>ray-tile</c>: a camera, the light, and the part of the image to trace.</summary>
public readonly record struct RayView
{
    /// <summary>The maximum of the tile's pixel count times <see cref="Samples"/>.</summary>
    public const int SamplesMax = 16_384;

    internal const int BouncesMax = 4;
    private const int ImageSideMax = 8192;

    /// <summary>The camera's position, in cells. It must be inside the scene.</summary>
    public Vector3 Camera { get; init; }

    /// <summary>
    /// The vector from the camera to the middle of the image. Each coordinate is -16 to 16, as in the next two.
    /// </summary>
    public Vector3 Forward { get; init; }

    /// <summary>Spans the image's width.</summary>
    public Vector3 Right { get; init; }

    /// <summary>Spans the image's height.</summary>
    public Vector3 Down { get; init; }

    /// <summary>The unit vector towards the sun.</summary>
    public Vector3 Sun { get; init; }

    /// <summary>The sun's light, 0 to 1,000.</summary>
    public Vector3 SunLight { get; init; }

    /// <summary>The sky's light overhead, 0 to 1,000.</summary>
    public Vector3 Zenith { get; init; }

    /// <summary>The sky's light at the horizon and below, 0 to 1,000.</summary>
    public Vector3 Horizon { get; init; }

    /// <summary>The tangent of the sun's angular radius, 0 to 0.5. 0 gives sharp shadows and no disc.</summary>
    public float SunSize { get; init; }

    /// <summary>The distance at which haze hides everything, up to 1,000 cells; 0 for no haze.</summary>
    public float Reach { get; init; }

    /// <summary>The size of the whole image, 1 to 8,192 pixels a side.</summary>
    public (int Width, int Height) Picture { get; init; }

    /// <summary>The part of the image to trace.</summary>
    public (int Left, int Top, int Width, int Height) Tile { get; init; }

    /// <summary>The number of rays per pixel, 1 to 255.</summary>
    public int Samples { get; init; }

    /// <summary>The bounces after the first hit, 0 to 4.</summary>
    public int Bounces { get; init; }

    /// <summary>The seed of the pixels' random numbers.</summary>
    public ulong Seed { get; init; }

    /// <summary>Parses an input. The kernel also requires that the camera is inside the scene.</summary>
    /// <exception cref="ArgumentException">The kernel would refuse it.</exception>
    public static RayView Decode(ReadOnlySpan<byte> bytes)
    {
        var reader = new LayoutReader(bytes);
        var view = new RayView
        {
            Camera = reader.Read<Vector3>(),
            Forward = reader.Vector("forward vector", -16, 16),
            Right = reader.Vector("right vector", -16, 16),
            Down = reader.Vector("down vector", -16, 16),
            Sun = reader.Vector("sun's direction", -1.01f, 1.01f),
            SunLight = reader.Vector("sun's light", 0, 1000),
            Zenith = reader.Vector("zenith's light", 0, 1000),
            Horizon = reader.Vector("horizon's light", 0, 1000),
            SunSize = reader.F32("sun's size", 0, 0.5f),
            Reach = reader.F32("reach", 0, 1000),
            Picture = (reader.U16("image's width", 1, ImageSideMax), reader.U16("image's height", 1, ImageSideMax)),
        };
        var (left, top) = (reader.Read<ushort>(), reader.Read<ushort>());
        var width = reader.U16("tile's width", 1, view.Picture.Width - left);
        var height = reader.U16("tile's height", 1, view.Picture.Height - top);
        var samples = reader.U8("number of samples", 1, SamplesMax / (width * height));
        var bounces = reader.U8("number of bounces", 0, BouncesMax);
        reader.Reserved(2);
        var seed = reader.Read<ulong>();
        reader.End();
        return view with { Tile = (left, top, width, height), Samples = samples, Bounces = bounces, Seed = seed };
    }

    /// <summary>Encodes the input.</summary>
    /// <exception cref="ArgumentException">A value is out of bounds.</exception>
    public byte[] Encode() =>
        new LayoutWriter()
            .Write(Camera, Forward, Right, Down, Sun, SunLight, Zenith, Horizon)
            .Write(SunSize, Reach)
            .U16(Picture.Width, Picture.Height, Tile.Left, Tile.Top, Tile.Width, Tile.Height)
            .U8(Samples, Bounces, 0, 0)
            .Write(Seed)
            .ToArray(bytes => Decode(bytes));

    /// <summary>An upper bound on the task's fuel.</summary>
    /// <exception cref="ArgumentException">The camera is outside the scene.</exception>
    public ulong FuelIn(RayScene scene)
    {
        RequireInside(scene);
        return FuelOf(Tile.Width * Tile.Height * Samples, Bounces, scene.Size.X + scene.Size.Y + scene.Size.Z);
    }

    internal static ulong FuelOf(int samples, int bounces, int sides) =>
        30_000 + ((ulong)samples * (600 + (((ulong)bounces + 1) * (6_000 + (140 * (ulong)sides)))));

    internal void RequireInside(RayScene scene) =>
        LayoutReader.Require(
            Vector3.GreaterThanOrEqualAll(Camera, Vector3.Zero)
                && Vector3.LessThanAll(Camera, new(scene.Size.X, scene.Size.Y, scene.Size.Z)),
            "The camera is outside the scene."
        );
}
