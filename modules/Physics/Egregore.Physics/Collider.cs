using System.Numerics;
using Egregore.World;

namespace Egregore.Physics;

/// <summary>
/// A body's shape at one pose, in units; a mesh counts as its box. It uses only + - * / and square roots of doubles,
/// which round alike on every machine, so steps and reducers may depend on it.
/// </summary>
internal readonly struct Collider
{
    private const double PerUnit = Extent.PerUnit;

    private readonly BodyShape _shape;
    private readonly Vec _centre;
    private readonly Vec _half;
    private readonly Vec _u;
    private readonly Vec _v;
    private readonly Vec _w;

    public Collider(in RigidBody body)
        : this(body, body.At, body.Rotation) { }

    public Collider(in RigidBody body, Position at, Quaternion rotation)
    {
        (_shape, _centre) = (body.Shape == BodyShape.Mesh ? BodyShape.Box : body.Shape, new Vec(at));
        _half = new Vec(body.Size.X / 2, body.Size.Y / 2, body.Size.Z / 2);
        (double x, double y, double z, double w) = (rotation.X, rotation.Y, rotation.Z, rotation.W);
        var s = rotation.Norm() > 0 ? 2 / rotation.Norm() : 0;
        _u = new Vec(1 - (s * ((y * y) + (z * z))), s * ((x * y) + (z * w)), s * ((x * z) - (y * w)));
        _v = new Vec(s * ((x * y) - (z * w)), 1 - (s * ((x * x) + (z * z))), s * ((y * z) + (x * w)));
        _w = new Vec(s * ((x * z) + (y * w)), s * ((y * z) - (x * w)), 1 - (s * ((x * x) + (y * y))));
    }

    public Aabb Bounds =>
        Aabb.Around(
            _centre,
            _shape == BodyShape.Box
                ? (_u.Abs() * _half.X) + (_v.Abs() * _half.Y) + (_w.Abs() * _half.Z)
                : (_v.Abs() * HalfSegment) + new Vec(_half.X, _half.X, _half.X)
        );

    /// <summary>Half the line between the centres of a capsule's caps; 0 for a sphere.</summary>
    private double HalfSegment => _shape == BodyShape.Capsule ? _half.Y - _half.X : 0;

    public double DistanceTo(double x, double y, double z)
    {
        var offset = new Vec(x, y, z) - _centre;
        var local = new Vec(offset.Dot(_u), offset.Dot(_v), offset.Dot(_w));
        return _shape == BodyShape.Box
            ? local.DistanceToBox(_half)
            : Math.Max(0, local.DistanceToBox(new Vec(0, HalfSegment, 0)) - _half.X);
    }

    /// <summary>
    /// How far a player's box can move along an axis, at most that distance. Both are in 1/4096 unit.
    /// </summary>
    public int Sweep(in Extent box, int axis, int distance)
    {
        var (min, max) = (new Vec(box.MinX, box.MinY, box.MinZ), new Vec(box.MaxX, box.MaxY, box.MaxZ));
        var (offset, half) = (((min + max) * (0.5 / PerUnit)) - _centre, (max - min) * (0.5 / PerUnit));
        if (!OverlapsSwept(offset, half, axis, distance))
            return distance;
        if (Overlaps(offset, half))
            return IsInwards(offset, half, axis, distance) ? 0 : distance;
        var (free, blocked) = (0, distance);
        while (Math.Abs(blocked - free) > 1)
        {
            var middle = free + ((blocked - free) / 2);
            if (OverlapsSwept(offset, half, axis, middle))
                blocked = middle;
            else
                free = middle;
        }

        return free;
    }

    /// <summary>
    /// A body that has moved into a player does not trap it. It blocks only movement inwards along the axis of least
    /// penetration.
    /// </summary>
    private bool IsInwards(Vec offset, Vec half, int axis, int distance)
    {
        var (shortest, depthMin) = (0, double.MaxValue);
        for (var i = 0; i < 3; i++)
        {
            var depth = ReachAlong(Vec.Axis(i)) + half.Dot(Vec.Axis(i)) - Math.Abs(offset.Dot(Vec.Axis(i)));
            if (depth < depthMin)
                (shortest, depthMin) = (i, depth);
        }

        return axis == shortest && offset.Dot(Vec.Axis(axis)) * distance < 0;
    }

    private bool OverlapsSwept(Vec offset, Vec half, int axis, int distance) =>
        Overlaps(
            offset + (Vec.Axis(axis) * (distance / PerUnit / 2)),
            half + (Vec.Axis(axis) * (Math.Abs(distance) / PerUnit / 2))
        );

    /// <summary>Whether it overlaps an axis-aligned box whose centre is at this offset from its own.</summary>
    private bool Overlaps(Vec offset, Vec half)
    {
        for (var i = 0; i < 3; i++)
        {
            if (IsSeparated(Vec.Axis(i), offset, half))
                return false;
        }

        if (_shape != BodyShape.Box)
        {
            // A row of spheres, half a radius apart.
            var steps = DeterministicMath.ToInt(Math.Min(32, Math.Ceiling(2 * HalfSegment / _half.X)));
            for (var i = -steps; i <= steps; i++)
            {
                if ((offset + (_v * (steps == 0 ? 0 : HalfSegment * i / steps))).DistanceToBox(half) < _half.X)
                    return true;
            }

            return false;
        }

        // The remaining separating axes: its faces' normals, and the cross products of the edges.
        for (var i = 0; i < 12; i++)
        {
            var own =
                i % 3 == 0 ? _u
                : i % 3 == 1 ? _v
                : _w;
            var along = i < 3 ? own : own.Cross(Vec.Axis((i / 3) - 1));
            if (along.Dot(along) > 1e-6 && IsSeparated(along, offset, half))
                return false;
        }

        return true;
    }

    private bool IsSeparated(Vec along, Vec offset, Vec half) =>
        Math.Abs(offset.Dot(along)) >= ReachAlong(along) + half.Dot(along.Abs());

    /// <summary>For a sphere or a capsule, the direction must have the length 1.</summary>
    private double ReachAlong(Vec direction) =>
        _shape == BodyShape.Box
            ? _half.Dot(new Vec(direction.Dot(_u), direction.Dot(_v), direction.Dot(_w)).Abs())
            : _half.X + (HalfSegment * Math.Abs(direction.Dot(_v)));
}
