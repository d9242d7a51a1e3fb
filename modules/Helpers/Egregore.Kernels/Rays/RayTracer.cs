using System.Numerics;

namespace Egregore.Kernels.Rays;

/// <summary>
/// The path tracer of <c>modules/Helpers/kernels/ray-tile</c>, for single pixels. It performs the kernel's f32
/// operations in the same order, so that the bits agree. Vector operators work on each element, and .NET never fuses
/// multiply and add implicitly.
/// </summary>
internal ref struct RayTracer
{
    /// <summary>The brightness of the sun's disc, as a multiple of its light.</summary>
    public const float Disc = 6;

    private const float Epsilon = 1e-6f;
    private const float Bias = 0.001f;
    private const float HazeFrom = 0.45f;
    private const float Per256 = 1f / 256;

    private readonly RayScene _scene;
    private readonly RayView _view;
    private ulong _state;
    private Vector3 _light;

    public RayTracer(RayScene scene, in RayView view)
    {
        _scene = scene;
        _view = view;
    }

    /// <summary>The light of a pixel of the whole image.</summary>
    public Vector3 Pixel(int x, int y)
    {
        _state = _view.Seed ^ ((ulong)((y * _view.Picture.Width) + x) * 0x9E3779B97F4A7C15);
        _light = default;
        Random();
        for (var sample = 0; sample < _view.Samples; sample++)
        {
            var u = ((x + Random()) / _view.Picture.Width) - 0.5f;
            var v = ((y + Random()) / _view.Picture.Height) - 0.5f;
            Trace(Normalize(_view.Forward + (_view.Right * u) + (_view.Down * v), Vector3.UnitZ));
        }

        return _light * (1f / _view.Samples);
    }

    // Vector3.Dot may add in another order.
    private static float Dot(Vector3 a, Vector3 b) => (a.X * b.X) + (a.Y * b.Y) + (a.Z * b.Z);

    private static Vector3 Normalize(Vector3 v, Vector3 fallback) =>
        Dot(v, v) < Epsilon ? fallback : v / MathF.Sqrt(Dot(v, v));

    /// <summary>PCG32 (O'Neill, 2014), as a number from 0 to 1.</summary>
    private float Random()
    {
        var old = _state;
        _state = (old * 6364136223846793005) + 1442695040888963407;
        return (uint.RotateRight((uint)(((old >> 18) ^ old) >> 27), (int)(old >> 59)) >> 8) * (1f / 16777216f);
    }

    private void Trace(Vector3 direction)
    {
        var (origin, tint, isDirect) = (_view.Camera, Vector3.One, true);
        for (var bounce = 0; ; bounce++)
        {
            if (Cast(origin, direction, isShadow: false) is not var (kind, distance, axis, cell))
            {
                AddSky(direction.Y, tint);
                if (isDirect)
                    AddSun(direction, tint);
                return;
            }

            if (bounce == 0 && _view.Reach > 0 && distance > _view.Reach * HazeFrom)
            {
                var far = ((distance / _view.Reach) - HazeFrom) / (1 - HazeFrom);
                var haze = far < 1 ? far * far : 1;
                AddSky(direction.Y, tint * haze);
                if (haze >= 1)
                    return;
                tint *= 1 - haze;
            }

            // In the order of RayLook.Encode: colour, form, glow, gloss, the top's colour and grain.
            var look = _scene.Looks.Slice(RayLook.Bytes * kind, RayLook.Bytes);
            _light += tint * (new Vector3(look[4], look[5], look[6]) * 0.0625f);
            var (point, normal) = (origin + (direction * distance), Vector3.Zero);
            normal[axis] = direction[axis] > 0 ? -1 : 1;
            origin = point + (normal * Bias);
            // Schlick's approximation of the Fresnel term.
            var (gloss, slant) = (look[7] * Per256, 1 - MathF.Abs(direction[axis]));
            var isMirrored = gloss > 0 && Random() < gloss + ((1 - gloss) * (slant * slant * (slant * slant) * slant));
            var isClear = look[3] == (byte)RayForm.Clear;
            if (isMirrored)
            {
                direction[axis] = -direction[axis];
            }
            else
            {
                var colour = look[(axis == 1 && direction.Y < 0 ? 8 : 0)..];
                var shade = look[11] == 0 ? 1 : Grain(look[11], axis, cell, point);
                tint = tint * (new Vector3(colour[0], colour[1], colour[2]) * Per256) * shade;
                if (isClear)
                    origin = point - (normal * Bias);
                else
                    AddSunlight(origin, normal, tint);
            }

            if (bounce == _view.Bounces)
            {
                if (isMirrored || isClear)
                    AddSky(direction.Y, tint);
                return;
            }

            if (!isMirrored && !isClear)
                (direction, isDirect) = (Scatter(normal), false);
        }
    }

    private void AddSky(float y, Vector3 tint)
    {
        var up = y > 0 ? y : 0;
        _light += tint * (_view.Horizon + ((_view.Zenith - _view.Horizon) * (up * (2 - up))));
    }

    /// <summary>The sun's disc and its halo.</summary>
    private void AddSun(Vector3 direction, Vector3 tint)
    {
        var cosine = Dot(direction, _view.Sun);
        if (_view.SunSize <= 0 || cosine <= 0)
            return;
        var p2 = MathF.Min(cosine * cosine, 1);
        var p8 = p2 * p2 * (p2 * p2);
        var p16 = p8 * p8;
        var p64 = p16 * p16 * p16 * p16;
        var isInDisc = p2 * (1 + (_view.SunSize * _view.SunSize)) > 1;
        _light += tint * _view.SunLight * (isInDisc ? Disc : (0.04f * p8) + (0.12f * p64 * p64 * p64));
    }

    /// <summary>Direct light on a diffuse surface, by one shadow ray.</summary>
    private void AddSunlight(Vector3 origin, Vector3 normal, Vector3 tint)
    {
        var facing = Dot(normal, _view.Sun);
        if (facing <= 0)
            return;
        var toSun = _view.SunSize > 0 ? _view.Sun + (PointInBall() * _view.SunSize) : _view.Sun;
        if (Cast(origin, toSun, isShadow: true) is null)
            _light += tint * _view.SunLight * facing;
    }

    /// <summary>The brightness of a texel, from hashes of its position at two scales.</summary>
    private static float Grain(byte grain, int axis, int cell, Vector3 point)
    {
        var (x, y, z) = (Texel(0), Texel(1), Texel(2));
        var noise = Hash(x, y, z, (uint)axis * 0x9E3779B9) + Hash(x >> 2, y >> 2, z >> 2, 0);
        return 1 - (grain * (float)noise * (1f / 131072f));

        int Texel(int along) => along == axis ? cell << 4 : (int)MathF.Floor(point[along] * 16);

        static uint Hash(int x, int y, int z, uint seed)
        {
            var hash = ((uint)x * 0x8DA6B343) ^ ((uint)y * 0xD8163841) ^ ((uint)z * 0xCB1AB31F) ^ seed;
            return ((hash ^ (hash >> 15)) * 0x2C1B3C6D) >> 24;
        }
    }

    private Vector3 PointInBall()
    {
        for (var attempt = 0; attempt < 8; attempt++)
        {
            var point = (new Vector3(Random(), Random(), Random()) * 2) - Vector3.One;
            if (Dot(point, point) is <= 1 and >= Epsilon)
                return point;
        }

        return default;
    }

    /// <summary>A cosine-weighted direction: the normal plus a point on the unit sphere.</summary>
    private Vector3 Scatter(Vector3 normal) => Normalize(normal + Normalize(PointInBall(), default), normal);

    /// <summary>Voxel traversal after Amanatides and Woo. Most of a check's time is spent here.</summary>
    /// <returns>The hit's kind, distance and axis, and its coordinate on that axis; null if the ray leaves.</returns>
    private readonly (byte Kind, float Distance, int Axis, int Cell)? Cast(
        Vector3 origin,
        Vector3 direction,
        bool isShadow
    )
    {
        var cells = _scene.Cells;
        var looks = _scene.Looks;
        var (width, height, depth) = _scene.Size;
        var (x, stepX, deltaX, nextX) = Start(origin.X, direction.X, width);
        var (y, stepY, deltaY, nextY) = Start(origin.Y, direction.Y, height);
        var (z, stepZ, deltaZ, nextZ) = Start(origin.Z, direction.Z, depth);
        var within = cells[(((y * depth) + z) * width) + x];
        for (var left = width + height + depth; left > 0; left--)
        {
            float distance;
            int axis;
            if (nextX <= nextY && nextX <= nextZ)
                (distance, axis, x, nextX) = (nextX, 0, x + stepX, nextX + deltaX);
            else if (nextY <= nextZ)
                (distance, axis, y, nextY) = (nextY, 1, y + stepY, nextY + deltaY);
            else
                (distance, axis, z, nextZ) = (nextZ, 2, z + stepZ, nextZ + deltaZ);
            if ((uint)x >= (uint)width || (uint)y >= (uint)height || (uint)z >= (uint)depth)
                return null;
            var kind = cells[(((y * depth) + z) * width) + x];
            var form = (RayForm)looks[(RayLook.Bytes * kind) + 3];
            if (form == RayForm.Solid || (form == RayForm.Clear && !isShadow && kind != within))
            {
                return (
                    kind,
                    distance,
                    axis,
                    axis == 0 ? x
                    : axis == 1 ? y
                    : z
                );
            }
        }

        return null;
    }

    /// <summary>Along one axis: the first cell, the step, the distance between borders, and to the first one.</summary>
    private static (int Cell, int Step, float Delta, float Next) Start(float origin, float direction, int size)
    {
        var (cell, step) = (Math.Clamp((int)MathF.Floor(origin), 0, size - 1), direction > 0 ? 1 : -1);
        if (MathF.Abs(direction) < Epsilon)
            return (cell, step, 1e30f, 1e30f);
        var delta = 1 / MathF.Abs(direction);
        return (cell, step, delta, (direction > 0 ? cell + 1 - origin : origin - cell) * delta);
    }
}
