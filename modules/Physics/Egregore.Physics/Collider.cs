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
    private const int BoxAxes = 15;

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
        var s = rotation.Norm() is > 0 and var norm ? 2 / norm : 0;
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
        Span<Separator> gaps = stackalloc Separator[BoxAxes];
        var (direction, count) = (Vec.Axis(axis), 0);
        for (var i = 0; i < (_shape == BodyShape.Box ? BoxAxes : 3); i++)
        {
            var along = SeparatingAxis(i);
            var gap = new Separator(along, ReachAlong(along));
            // The swept box contains the box, so only an axis that separates the box can separate it.
            if (along.Dot(along) <= 1e-6 || gap.Clearance(offset, half) < -1e-6)
                continue;
            var by = direction * (distance / PerUnit / 2);
            if (gap.Clearance(offset + by, half + by.Abs()) >= 0)
                return distance;
            gaps[count++] = gap;
        }

        gaps = gaps[..count];
        if (!OverlapsSwept(gaps, offset, half, direction, distance))
            return distance;
        if (OverlapsSwept(gaps, offset, half, direction, 0))
            return IsInwards(offset, half, axis, distance) ? 0 : distance;
        var (free, blocked) = (0, distance);
        while (Math.Abs(blocked - free) > 1)
        {
            var middle = free + ((blocked - free) / 2);
            if (OverlapsSwept(gaps, offset, half, direction, middle))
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

    private bool OverlapsSwept(ReadOnlySpan<Separator> gaps, Vec offset, Vec half, Vec direction, int distance)
    {
        var by = direction * (distance / PerUnit / 2);
        (offset, half) = (offset + by, half + by.Abs());
        foreach (ref readonly var gap in gaps)
        {
            if (gap.Clearance(offset, half) >= 0)
                return false;
        }

        if (_shape == BodyShape.Box)
            return true;
        // A row of spheres, half a radius apart.
        var steps = DeterministicMath.ToInt(Math.Min(32, Math.Ceiling(2 * HalfSegment / _half.X)));
        for (var i = -steps; i <= steps; i++)
        {
            if ((offset + (_v * (steps == 0 ? 0 : HalfSegment * i / steps))).DistanceToBox(half) < _half.X)
                return true;
        }

        return false;
    }

    /// <summary>The world's three axes, then its faces' normals, and then the cross products of the edges.</summary>
    private Vec SeparatingAxis(int index)
    {
        if (index < 3)
            return Vec.Axis(index);
        var own =
            index % 3 == 0 ? _u
            : index % 3 == 1 ? _v
            : _w;
        return index < 6 ? own : own.Cross(Vec.Axis((index / 3) - 2));
    }

    /// <summary>For a sphere or a capsule, the direction must have the length 1.</summary>
    private double ReachAlong(Vec direction) =>
        _shape == BodyShape.Box
            ? _half.Dot(new Vec(direction.Dot(_u), direction.Dot(_v), direction.Dot(_w)).Abs())
            : _half.X + (HalfSegment * Math.Abs(direction.Dot(_v)));

    /// <summary>An axis, and how far the shape reaches along it.</summary>
    private readonly struct Separator(Vec along, double reach)
    {
        /// <summary>The gap to a box along the axis; negative if they overlap on it.</summary>
        public double Clearance(in Vec offset, in Vec half) =>
            Math.Abs(offset.Dot(along)) - (reach + half.Dot(along.Abs()));
    }
}
