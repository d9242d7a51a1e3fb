using System.Numerics;
using Egregore.Kernels.Rays;

namespace Egregore.Photos.Server;

/// <summary>
/// Encodes light as RGBE: three colours with a shared exponent (Ward, <em>Real Pixels</em>, Graphics Gems II, 1991).
/// </summary>
internal static class PhotoPixels
{
    /// <summary>The size of a pixel in bytes.</summary>
    public const int Bytes = 4;

    public static byte[] Pack(in RayTile tile, int width, int height)
    {
        var bytes = new byte[width * height * Bytes];
        for (var i = 0; i < width * height; i++)
            Pack(tile.Pixel(i % width, i / width), bytes.AsSpan(i * Bytes, Bytes));
        return bytes;
    }

    /// <summary>Writes a pixel. Light that is not positive, or is NaN, is black.</summary>
    public static void Pack(Vector3 light, Span<byte> pixel)
    {
        var brightest = MathF.Max(light.X, MathF.Max(light.Y, light.Z));
        pixel.Clear();
        // These are within the exponent's range, and far beyond what the kernel's invariant accepts.
        if (!(brightest > 1e-30f) || brightest > 1e30f)
            return;
        var exponent = MathF.ILogB(brightest) + 1;
        var scale = MathF.ScaleB(256, -exponent);
        (pixel[0], pixel[1], pixel[2], pixel[3]) = (
            Channel(light.X),
            Channel(light.Y),
            Channel(light.Z),
            (byte)(exponent + 128)
        );

        byte Channel(float value) => (byte)Math.Clamp(value * scale, 0, 255);
    }
}
