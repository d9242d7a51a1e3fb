using System.Numerics;
using Egregore.Kernels.Rays;
using Egregore.Voxels;

namespace Egregore.Photos.Server;

/// <summary>
/// The blocks around one photo's camera, mostly in front of it, as the shared block of <c>ray-tile</c>. Its coordinates
/// are relative, so helpers do not learn where in the world it is.
/// </summary>
/// <param name="Shared">The shared block.</param>
/// <param name="View">The whole image, without a tile and a seed.</param>
internal sealed record PhotoScene(byte[] Shared, RayView View)
{
    private const int BlockShift = 12;

    /// <summary>The blocks behind a level camera, which cast shadows and light into its view.</summary>
    private const int Behind = 24;

    private const int ReachSteps = 8;

    /// <summary>Bounces of light: enough for the bottom of a lake under a glass roof.</summary>
    private const int Bounces = 4;

    /// <summary>Copies the scene of a request. Null if the camera is too far above or below the world.</summary>
    public static PhotoScene? Cut(IPhotoSource source, Database world, PhotoRequest request)
    {
        var eyeY = request.Y >> BlockShift;
        var (lowest, top) = (Math.Min(source.LowestY, eyeY), Math.Max(source.LowestY + source.Layers, eyeY + 1));
        if (top - lowest > RayScene.SideMax)
            return null;
        var (sinYaw, cosYaw) = MathF.SinCos(request.Yaw);
        var (sinPitch, cosPitch) = MathF.SinCos(request.Pitch);
        var forward = new Vector3(-sinYaw * cosPitch, sinPitch, -cosYaw * cosPitch);
        var right = new Vector3(cosYaw, 0, -sinYaw);
        var down = -Vector3.Cross(right, forward);

        var side = Math.Min(RayScene.SideMax, (int)MathF.Sqrt((float)RayScene.CellsMax / (top - lowest)));
        var ahead = (side / 2) - Behind;
        var bounds = new PhotoBounds(
            (request.X >> BlockShift) - (side / 2) + (int)(forward.X * ahead),
            lowest,
            (request.Z >> BlockShift) - (side / 2) + (int)(forward.Z * ahead),
            side,
            top - lowest,
            side
        );
        var kinds = new byte[bounds.Width * bounds.Height * bounds.Depth];
        source.CopyPublic(world, bounds, kinds);
        RayLook[] looks = [.. Enumerable.Range(0, 256).Select(source.Looks.ElementAtOrDefault).Select(ToRayLook)];
        bounds = Trimmed(bounds, eyeY, source, ref kinds);

        var camera = new Vector3(Within(request.X, bounds.X), Within(request.Y, bounds.Y), Within(request.Z, bounds.Z));
        var high = 2 * request.HalfHeight;
        var view = new RayView
        {
            Camera = camera,
            Forward = forward,
            Right = right * (high * request.Width / request.Height),
            Down = down * high,
            Sun = source.Light.Sun,
            SunLight = source.Light.SunLight,
            Zenith = source.Light.Zenith,
            Horizon = source.Light.Horizon,
            SunSize = source.Light.SunSize,
            Picture = (request.Width, request.Height),
            Samples = request.Samples,
            Bounces = Bounces,
        };
        var shared = RayScene.Encode((bounds.Width, bounds.Height, bounds.Depth), looks, kinds);
        return new PhotoScene(shared, view with { Reach = Reach(view, bounds) });
    }

    /// <summary>Cuts the image into tiles of as many pixels as one task may have, the middle first.</summary>
    public RayView[] Tiles(uint seed)
    {
        var (width, height) = View.Picture;
        var side = Math.Clamp((int)MathF.Sqrt((float)RayView.SamplesMax / View.Samples) & ~7, 8, 64);
        return
        [
            .. from top in Enumerable.Sequence(0, height - 1, side)
            from left in Enumerable.Sequence(0, width - 1, side)
            orderby float.Hypot(left + ((side - width) / 2f), top + ((side - height) / 2f))
            select View with
            {
                Tile = (left, top, Math.Min(side, width - left), Math.Min(side, height - top)),
                Seed = seed * 0x9E3779B97F4A7C15,
            },
        ];
    }

    // Subtracting integers first keeps rounding from revealing the camera's position.
    private static float Within(int units, int block) => (units - (block << BlockShift)) / (float)MoveState.BlockUnits;

    private static RayLook ToRayLook(PhotoLook look) =>
        new(look.Red, look.Green, look.Blue, (RayForm)look.Form, look.Glow.Red, look.Glow.Green, look.Glow.Blue)
        {
            Top = look.Top,
            Gloss = look.Gloss,
            Grain = look.Grain,
        };

    // Rock below and air above are left out: that saves bytes, and hides the altitude.
    private static PhotoBounds Trimmed(in PhotoBounds bounds, int eyeY, IPhotoSource source, ref byte[] kinds)
    {
        var layer = bounds.Width * bounds.Depth;
        var (low, high) = (0, bounds.Height);
        while (low < eyeY - bounds.Y - 1 && source.AreAll(kinds.AsSpan((low + 1) * layer, layer), PhotoForm.Solid))
            low++;
        while (high > eyeY - bounds.Y + 1 && source.AreAll(kinds.AsSpan((high - 1) * layer, layer), PhotoForm.Open))
            high--;
        kinds = kinds[(low * layer)..(high * layer)];
        return bounds with { Y = bounds.Y + low, Height = high - low };
    }

    // The haze must hide the nearest side of the scene that is in view.
    private static float Reach(RayView view, in PhotoBounds bounds)
    {
        var reach = 1_000f;
        for (var i = 0; i <= ReachSteps; i++)
        {
            for (var j = 0; j <= ReachSteps; j++)
            {
                var direction = Vector3.Normalize(
                    view.Forward
                        + (view.Right * (((float)i / ReachSteps) - 0.5f))
                        + (view.Down * (((float)j / ReachSteps) - 0.5f))
                );
                reach = Math.Min(
                    reach,
                    Math.Min(
                        DistanceToSide(view.Camera.X, direction.X, bounds.Width),
                        DistanceToSide(view.Camera.Z, direction.Z, bounds.Depth)
                    )
                );
            }
        }

        return Math.Max(1, reach);
    }

    private static float DistanceToSide(float from, float direction, int size) =>
        direction > 1e-3f ? (size - from) / direction
        : direction < -1e-3f ? from / -direction
        : 1_000;
}
