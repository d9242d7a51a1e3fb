using System.Numerics;
using System.Runtime.CompilerServices;
using Egregore.Physics.Internal;
using static System.Runtime.CompilerServices.MethodImplOptions;

namespace Egregore.Physics;

/// <summary>
/// A vector that rounds alike on every machine. The methods of <see cref="Vector3"/> may not, because they fuse and
/// reorder operations. Browsers interpret it, and inline only tiny methods by themselves.
/// </summary>
[method: MethodImpl(AggressiveInlining)]
internal readonly struct Vec(double x, double y, double z)
{
    public readonly double X = x;
    public readonly double Y = y;
    public readonly double Z = z;

    public Vec(Position at)
        : this(at.RawX / 256.0, at.RawY / 256.0, at.RawZ / 256.0) { }

    [MethodImpl(AggressiveInlining)]
    public Vec(Vector3 value)
        : this(value.X, value.Y, value.Z) { }

    public double Length => Math.Sqrt((X * X) + (Y * Y) + (Z * Z));

    public bool IsZero => X == 0 && Y == 0 && Z == 0;

    /// <summary>The vector without its y.</summary>
    public Vec Level => new(X, 0, Z);

    [MethodImpl(AggressiveInlining)]
    public static Vec operator +(Vec a, Vec b) => new(a.X + b.X, a.Y + b.Y, a.Z + b.Z);

    [MethodImpl(AggressiveInlining)]
    public static Vec operator -(Vec a, Vec b) => new(a.X - b.X, a.Y - b.Y, a.Z - b.Z);

    [MethodImpl(AggressiveInlining)]
    public static Vec operator *(Vec a, double factor) => new(a.X * factor, a.Y * factor, a.Z * factor);

    public static Vec Axis(int axis) => new(axis == 0 ? 1 : 0, axis == 1 ? 1 : 0, axis == 2 ? 1 : 0);

    public static Vec Min(Vec a, Vec b) => new(Math.Min(a.X, b.X), Math.Min(a.Y, b.Y), Math.Min(a.Z, b.Z));

    public static Vec Max(Vec a, Vec b) => new(Math.Max(a.X, b.X), Math.Max(a.Y, b.Y), Math.Max(a.Z, b.Z));

    [MethodImpl(AggressiveInlining)]
    public double Dot(Vec other) => (X * other.X) + (Y * other.Y) + (Z * other.Z);

    public Vec Cross(Vec other) =>
        new((Y * other.Z) - (Z * other.Y), (Z * other.X) - (X * other.Z), (X * other.Y) - (Y * other.X));

    public Vec Abs() => new(Math.Abs(X), Math.Abs(Y), Math.Abs(Z));

    /// <summary>The vector with a length of 1; zero stays zero.</summary>
    public Vec Normalized() => Length is > 0 and var length ? this * (1 / length) : this;

    public Vec Limited(double lengthMax) =>
        Length is var length && length > lengthMax ? this * (lengthMax / length) : this;

    /// <summary>The distance to a box around the origin.</summary>
    public double DistanceToBox(Vec half) => Max(Abs() - half, default).Length;

    public Position ToPosition() => Position.At(X, Y, Z);

    [MethodImpl(AggressiveInlining)]
    public Vector3 ToFloats() => Egregore.Internal.Substitutes.Vectors.Create((float)X, (float)Y, (float)Z);
}

/// <summary>An axis-aligned bounding box, in units.</summary>
[method: MethodImpl(AggressiveInlining)]
internal readonly struct Aabb(Vec min, Vec max)
{
    public readonly Vec Min = min;
    public readonly Vec Max = max;

    public Aabb(in BlockBounds blocks)
        : this(new(blocks.MinX, blocks.MinY, blocks.MinZ), new(blocks.MaxX + 1, blocks.MaxY + 1, blocks.MaxZ + 1)) { }

    [MethodImpl(AggressiveInlining)]
    public static Aabb Around(Vec centre, Vec half) => new(centre - half, centre + half);

    [MethodImpl(AggressiveInlining)]
    public bool Meets(in Aabb other) =>
        Min.X <= other.Max.X
        && other.Min.X <= Max.X
        && Min.Z <= other.Max.Z
        && other.Min.Z <= Max.Z
        && Min.Y <= other.Max.Y
        && other.Min.Y <= Max.Y;

    [MethodImpl(AggressiveInlining)]
    public Aabb Grown(double by) =>
        new(new(Min.X - by, Min.Y - by, Min.Z - by), new(Max.X + by, Max.Y + by, Max.Z + by));

    public Aabb With(in Aabb other) => new(Vec.Min(Min, other.Min), Vec.Max(Max, other.Max));

    public BlockBounds Blocks(bool isFlat) =>
        new(
            Floor(Min.X),
            Floor(Min.Y),
            isFlat ? 0 : Floor(Min.Z),
            Floor(Max.X),
            Floor(Max.Y),
            isFlat ? 0 : Floor(Max.Z)
        );

    public static int Floor(double units) => DeterministicMath.ToInt(Math.Floor(units));
}
