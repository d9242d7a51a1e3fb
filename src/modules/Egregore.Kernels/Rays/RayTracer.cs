using System.Numerics;

namespace Egregore.Kernels.Rays;

/// <summary>
/// Traces one pixel as the kernel does: the same operations on f32 in the same order, so that the bits agree. No fused
/// multiply-add is written, and .NET makes none of its own.
/// </summary>
internal ref struct RayTracer
{
    private const float Far = 1e30f;
    private const float Least = 1e-6f;
    private const float Lift = 0.001f;
    private const float HazeFrom = 0.45f;
    private const float Texels = 16;

    /// <summary>The sun's disc, in its light.</summary>
    public const float Disc = 6;

    private readonly RayScene _scene;
    private readonly RayView _view;
    private ulong _state;
    private byte _kind;
    private float _distance;
    private int _axis;
    private int _cell;

    public RayTracer(RayScene scene, in RayView view)
    {
        _scene = scene;
        _view = view;
    }

    /// <summary>The light of a pixel of the picture.</summary>
    public Vector3 Pixel(int x, int y)
    {
        _state = unchecked(
            ((_view.Seed ^ ((ulong)((y * _view.Picture.Width) + x) * 0x9E3779B97F4A7C15)) * 6364136223846793005)
            + 1442695040888963407
        );
        (float r, float g, float b) = (0, 0, 0);
        for (var sample = 0; sample < _view.Samples; sample++)
        {
            var u = ((x + Random()) / _view.Picture.Width) - 0.5f;
            var v = ((y + Random()) / _view.Picture.Height) - 0.5f;
            var dx = _view.Forward.X + (_view.Right.X * u) + (_view.Down.X * v);
            var dy = _view.Forward.Y + (_view.Right.Y * u) + (_view.Down.Y * v);
            var dz = _view.Forward.Z + (_view.Right.Z * u) + (_view.Down.Z * v);
            var square = (dx * dx) + (dy * dy) + (dz * dz);
            if (square < Least)
            {
                (dx, dy, dz) = (0, 0, 1);
            }
            else
            {
                var length = MathF.Sqrt(square);
                (dx, dy, dz) = (dx / length, dy / length, dz / length);
            }
            Sample(dx, dy, dz, ref r, ref g, ref b);
        }
        var share = 1f / _view.Samples;
        return new Vector3(r * share, g * share, b * share);
    }

    private float Random()
    {
        var old = _state;
        _state = unchecked((old * 6364136223846793005) + 1442695040888963407);
        var word = (uint)(((old >> 18) ^ old) >> 27);
        return (uint.RotateRight(word, (int)(old >> 59)) >> 8) * (1f / 16777216f);
    }

    private void Sample(float dx, float dy, float dz, ref float r, ref float g, ref float b)
    {
        (var ox, var oy, var oz) = (_view.Camera.X, _view.Camera.Y, _view.Camera.Z);
        (float red, float green, float blue) = (1, 1, 1);
        var seen = true;
        for (var bounce = 0; ; bounce++)
        {
            if (!Meet(ox, oy, oz, dx, dy, dz, false))
            {
                Sky(dy, red, green, blue, ref r, ref g, ref b);
                if (seen)
                    Disk(dx, dy, dz, red, green, blue, ref r, ref g, ref b);
                return;
            }
            var look = _scene.Look(_kind);
            (var axis, var cell, var t) = (_axis, _cell, _distance);
            if (bounce == 0 && _view.Reach > 0 && t > _view.Reach * HazeFrom)
            {
                var far = ((t / _view.Reach) - HazeFrom) / (1 - HazeFrom);
                var haze = far < 1 ? far * far : 1;
                Sky(dy, red * haze, green * haze, blue * haze, ref r, ref g, ref b);
                if (haze >= 1)
                    return;
                red *= 1 - haze;
                green *= 1 - haze;
                blue *= 1 - haze;
            }
            r += red * (look[4] * 0.0625f);
            g += green * (look[5] * 0.0625f);
            b += blue * (look[6] * 0.0625f);
            float nx = axis == 0 ? (dx > 0 ? -1 : 1) : 0;
            float ny = axis == 1 ? (dy > 0 ? -1 : 1) : 0;
            float nz = axis == 2 ? (dz > 0 ? -1 : 1) : 0;
            (var px, var py, var pz) = (ox + (dx * t), oy + (dy * t), oz + (dz * t));
            var gloss = look[7] * 0.00390625f;
            if (gloss > 0)
            {
                var slant =
                    1
                    - (
                        axis == 0 ? MathF.Abs(dx)
                        : axis == 1 ? MathF.Abs(dy)
                        : MathF.Abs(dz)
                    );
                var slant2 = slant * slant;
                if (Random() < gloss + ((1 - gloss) * (slant2 * slant2 * slant)))
                {
                    if (bounce == _view.Bounces)
                    {
                        Sky(axis == 1 ? -dy : dy, red, green, blue, ref r, ref g, ref b);
                        return;
                    }
                    (ox, oy, oz) = (px + (nx * Lift), py + (ny * Lift), pz + (nz * Lift));
                    (dx, dy, dz) = (axis == 0 ? -dx : dx, axis == 1 ? -dy : dy, axis == 2 ? -dz : dz);
                    continue;
                }
            }
            var top = axis == 1 && dy < 0 ? 8 : 0;
            var shade = look[11] == 0 ? 1 : Grained(look[11], axis, cell, px, py, pz);
            red = red * (look[top] * 0.00390625f) * shade;
            green = green * (look[top + 1] * 0.00390625f) * shade;
            blue = blue * (look[top + 2] * 0.00390625f) * shade;
            if (look[3] == (byte)RayForm.Clear)
            {
                if (bounce == _view.Bounces)
                {
                    Sky(dy, red, green, blue, ref r, ref g, ref b);
                    return;
                }
                (ox, oy, oz) = (px - (nx * Lift), py - (ny * Lift), pz - (nz * Lift));
                continue;
            }
            (ox, oy, oz) = (px + (nx * Lift), py + (ny * Lift), pz + (nz * Lift));
            var facing = (nx * _view.Sun.X) + (ny * _view.Sun.Y) + (nz * _view.Sun.Z);
            if (facing > 0)
            {
                (var lx, var ly, var lz) = (_view.Sun.X, _view.Sun.Y, _view.Sun.Z);
                if (_view.SunSize > 0)
                {
                    Ball(out var bx, out var by, out var bz);
                    lx += bx * _view.SunSize;
                    ly += by * _view.SunSize;
                    lz += bz * _view.SunSize;
                }
                if (!Meet(ox, oy, oz, lx, ly, lz, true))
                {
                    r += red * _view.SunLight.X * facing;
                    g += green * _view.SunLight.Y * facing;
                    b += blue * _view.SunLight.Z * facing;
                }
            }
            if (bounce == _view.Bounces)
                return;
            seen = false;
            Scatter(nx, ny, nz, out dx, out dy, out dz);
        }
    }

    private readonly void Sky(float dy, float red, float green, float blue, ref float r, ref float g, ref float b)
    {
        var up = dy > 0 ? dy : 0;
        var part = up * (2 - up);
        r += red * (_view.Horizon.X + ((_view.Zenith.X - _view.Horizon.X) * part));
        g += green * (_view.Horizon.Y + ((_view.Zenith.Y - _view.Horizon.Y) * part));
        b += blue * (_view.Horizon.Z + ((_view.Zenith.Z - _view.Horizon.Z) * part));
    }

    private readonly void Disk(
        float dx,
        float dy,
        float dz,
        float red,
        float green,
        float blue,
        ref float r,
        ref float g,
        ref float b
    )
    {
        var toward = (dx * _view.Sun.X) + (dy * _view.Sun.Y) + (dz * _view.Sun.Z);
        if (_view.SunSize <= 0 || toward <= 0)
            return;
        var square = MathF.Min(toward * toward, 1);
        var p4 = square * square;
        var p8 = p4 * p4;
        var p16 = p8 * p8;
        var p64 = p16 * p16 * p16 * p16;
        var light = (0.04f * p8) + (0.12f * p64 * p64 * p64);
        if (square * (1 + (_view.SunSize * _view.SunSize)) > 1)
            light = Disc;
        r += red * _view.SunLight.X * light;
        g += green * _view.SunLight.Y * light;
        b += blue * _view.SunLight.Z * light;
    }

    private static float Grained(byte grain, int axis, int cell, float px, float py, float pz)
    {
        var x = axis == 0 ? cell << 4 : (int)MathF.Floor(px * Texels);
        var y = axis == 1 ? cell << 4 : (int)MathF.Floor(py * Texels);
        var z = axis == 2 ? cell << 4 : (int)MathF.Floor(pz * Texels);
        unchecked
        {
            var texel =
                ((uint)x * 0x8DA6B343) ^ ((uint)y * 0xD8163841) ^ ((uint)z * 0xCB1AB31F) ^ ((uint)axis * 0x9E3779B9);
            texel = (texel ^ (texel >> 15)) * 0x2C1B3C6D;
            var patch = ((uint)(x >> 2) * 0x8DA6B343) ^ ((uint)(y >> 2) * 0xD8163841) ^ ((uint)(z >> 2) * 0xCB1AB31F);
            patch = (patch ^ (patch >> 15)) * 0x2C1B3C6D;
            return 1 - (grain * (float)((texel >> 24) + (patch >> 24)) * (1f / 131072f));
        }
    }

    private void Ball(out float x, out float y, out float z)
    {
        for (var attempt = 0; attempt < 8; attempt++)
        {
            x = (Random() * 2) - 1;
            y = (Random() * 2) - 1;
            z = (Random() * 2) - 1;
            var square = (x * x) + (y * y) + (z * z);
            if (square <= 1 && square >= Least)
                return;
        }
        (x, y, z) = (0, 0, 0);
    }

    // A direction around the normal, more of them near it: the normal and a point on the unit sphere, from a point in
    // it.
    private void Scatter(float nx, float ny, float nz, out float dx, out float dy, out float dz)
    {
        Ball(out var x, out var y, out var z);
        var inside = (x * x) + (y * y) + (z * z);
        var length = inside > 0 ? MathF.Sqrt(inside) : 1;
        (dx, dy, dz) = (nx + (x / length), ny + (y / length), nz + (z / length));
        var square = (dx * dx) + (dy * dy) + (dz * dz);
        if (square < Least)
        {
            (dx, dy, dz) = (nx, ny, nz);
            return;
        }
        var whole = MathF.Sqrt(square);
        (dx, dy, dz) = (dx / whole, dy / whole, dz / whole);
    }

    // The place of the cell in the scene moves along with its coordinates: this loop is most of what a check takes, and
    // it takes it under the coordinator's lock.
    private bool Meet(float ox, float oy, float oz, float dx, float dy, float dz, bool sunward)
    {
        ReadOnlySpan<byte> cells = _scene.Cells,
            looks = _scene.Looks;
        (var width, var height, var depth) = (_scene.Width, _scene.Height, _scene.Depth);
        (var x, var y, var z) = (Clamped(ox, width), Clamped(oy, height), Clamped(oz, depth));
        (var stepX, var stepY, var stepZ) = (dx > 0 ? 1 : -1, dy > 0 ? 1 : -1, dz > 0 ? 1 : -1);
        var at = (((y * depth) + z) * width) + x;
        var within = cells[at];
        (var ax, var tx) = Axis(ox, dx, x);
        (var ay, var ty) = Axis(oy, dy, y);
        (var az, var tz) = Axis(oz, dz, z);
        for (var left = width + height + depth; left > 0; left--)
        {
            float distance;
            int axis;
            if (tx <= ty && tx <= tz)
            {
                (distance, axis) = (tx, 0);
                x += stepX;
                tx += ax;
                if ((uint)x >= (uint)width)
                    return false;
                at += stepX;
            }
            else if (ty <= tz)
            {
                (distance, axis) = (ty, 1);
                y += stepY;
                ty += ay;
                if ((uint)y >= (uint)height)
                    return false;
                at += stepY * width * depth;
            }
            else
            {
                (distance, axis) = (tz, 2);
                z += stepZ;
                tz += az;
                if ((uint)z >= (uint)depth)
                    return false;
                at += stepZ * width;
            }
            var kind = cells[at];
            var form = (RayForm)looks[(RayLook.Bytes * kind) + 3];
            if (form == RayForm.Solid || (form == RayForm.Clear && !sunward && kind != within))
            {
                (_kind, _distance, _axis) = (kind, distance, axis);
                _cell =
                    axis == 0 ? x
                    : axis == 1 ? y
                    : z;
                return true;
            }
        }
        return false;
    }

    private static int Clamped(float value, int size) => Math.Clamp((int)MathF.Floor(value), 0, size - 1);

    // Way from border to border, and to the first one.
    private static (float Each, float First) Axis(float from, float direction, int cell)
    {
        var size = MathF.Abs(direction);
        if (size < Least)
            return (Far, Far);
        var each = 1 / size;
        return (each, (direction > 0 ? cell + 1 - from : from - cell) * each);
    }
}
