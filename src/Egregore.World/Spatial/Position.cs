using System.ComponentModel;
using System.Globalization;
using System.Numerics;
using System.Runtime.CompilerServices;
using System.Text.Json.Serialization;

namespace Egregore;

/// <summary>A point in units, the engine's measure of length. A tile or a block is one unit wide.</summary>
/// <remarks>
/// Coordinates are fixed-point numbers: multiples of 1/256 unit, within 8,388,608 units of the origin. A <c>double</c>
/// holds each of them exactly, so adding, multiplying and comparing them gives the same result on every machine. Only
/// the members with <c>Raw</c> in their name count in 1/256 unit.
/// A <see cref="Vector2"/> or a <see cref="Vector3"/> converts to a position, so every method accepts those too.
/// </remarks>
public readonly record struct Position
{
    /// <summary>A raw coordinate is this many times the coordinate in units.</summary>
    public const int RawPerUnit = 256;

    /// <summary>The x coordinate in units. Setting it rounds as <see cref="At"/> does.</summary>
    public double X
    {
        get => RawX / (double)RawPerUnit;
        init => RawX = ToRaw(value);
    }

    /// <summary>The y coordinate in units. Setting it rounds as <see cref="At"/> does.</summary>
    public double Y
    {
        get => RawY / (double)RawPerUnit;
        init => RawY = ToRaw(value);
    }

    /// <summary>The z coordinate in units; 0 in a 2D game. Setting it rounds as <see cref="At"/> does.</summary>
    public double Z
    {
        get => RawZ / (double)RawPerUnit;
        init => RawZ = ToRaw(value);
    }

    /// <summary>The x coordinate in 1/256 unit, for the integer arithmetic of a motion's step.</summary>
    [JsonIgnore]
    public int RawX { get; private init; }

    /// <summary>The y coordinate in 1/256 unit, for the integer arithmetic of a motion's step.</summary>
    [JsonIgnore]
    public int RawY { get; private init; }

    /// <summary>The z coordinate in 1/256 unit, for the integer arithmetic of a motion's step.</summary>
    [JsonIgnore]
    public int RawZ { get; private init; }

    /// <summary>The point of a 2D game as a vector.</summary>
    [JsonIgnore]
    public Vector2 XY
    {
        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        get => new() { X = (float)X, Y = (float)Y };
    }

    /// <summary>The point of a 3D game without its height.</summary>
    [JsonIgnore]
    public Vector2 XZ => new() { X = (float)X, Y = (float)Z };

    /// <summary>Rounds as <see cref="At"/> does. Z is 0.</summary>
    public static implicit operator Position(Vector2 point) => At(point.X, point.Y);

    /// <summary>Rounds as <see cref="At"/> does.</summary>
    public static implicit operator Position(Vector3 point) => At(point.X, point.Y, point.Z);

    /// <summary>The result is exact within 65,536 units of the origin.</summary>
    public static implicit operator Vector3(Position at) => new((float)at.X, (float)at.Y, (float)at.Z);

    /// <summary>The vector from one point to another. It is as precise far from the origin as near it.</summary>
    public static Vector3 operator -(Position to, Position from) =>
        new((float)(to.X - from.X), (float)(to.Y - from.Y), (float)(to.Z - from.Z));

    // Both types convert to each other, so a mixed difference would be ambiguous without these two.
    public static Vector3 operator -(Position to, Vector3 from) => (Vector3)to - from;

    public static Vector3 operator -(Vector3 to, Position from) => to - (Vector3)from;

    /// <summary>
    /// The position at coordinates in units. Each is rounded to the nearest 1/256 unit and clamped to the range; NaN
    /// becomes 0.
    /// </summary>
    /// <example><code>var ahead = Position.At(ctx.Here.X + 2, ctx.Here.Y);</code></example>
    public static Position At(double x, double y, double z = 0) => FromRaw(ToRaw(x), ToRaw(y), ToRaw(z));

    /// <summary>The position at coordinates in 1/256 unit.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static Position FromRaw(int x, int y, int z) =>
        new()
        {
            RawX = x,
            RawY = y,
            RawZ = z,
        };

    /// <summary>The distance to another position, in units.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public double DistanceTo(Position other) => DistanceTo(other.X, other.Y, other.Z);

    /// <summary>The distance to a point, in units.</summary>
    /// <remarks>The same on every machine: IEEE 754 rounds each of these operations exactly.</remarks>
    /// <example><code>if (ctx.Here.DistanceTo(20, 20) > 1.5) throw ctx.Reject("Too far away.");</code></example>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public double DistanceTo(double x, double y, double z = 0)
    {
        (var dx, var dy, var dz) = (X - x, Y - y, Z - z);
        return Math.Sqrt((dx * dx) + (dy * dy) + (dz * dz));
    }

    /// <summary>Whether another position is within a distance in 1/256 unit. It uses only integers.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public bool IsWithinRaw(int distance, Position other)
    {
        long dx = Math.Abs((long)RawX - other.RawX),
            dy = Math.Abs((long)RawY - other.RawY),
            dz = Math.Abs((long)RawZ - other.RawZ);
        // Check each axis first, so that the squares cannot overflow.
        return dx <= distance
            && dy <= distance
            && dz <= distance
            && (ulong)(dx * dx) + (ulong)(dy * dy) + (ulong)(dz * dz) <= (ulong)((long)distance * distance);
    }

    /// <summary>The coordinates in units, as in <c>(2.5, 3, 0)</c>.</summary>
    public override string ToString() => string.Format(CultureInfo.InvariantCulture, "({0}, {1}, {2})", X, Y, Z);

    /// <summary>Converts a radius in units. Infinity reaches every position.</summary>
    /// <exception cref="ArgumentOutOfRangeException">It is negative or NaN.</exception>
    internal static int RawRadius(double radius) =>
        radius >= 0
            ? (int)Math.Min(radius * RawPerUnit, int.MaxValue)
            : throw new ArgumentOutOfRangeException(nameof(radius), radius, "A radius must be 0 or more.");

    // Before .NET 9, the conversion of NaN and of large values depends on the processor.
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static int ToRaw(double units) =>
        double.IsNaN(units) ? 0 : (int)Math.Clamp(Math.Round(units * RawPerUnit), int.MinValue, int.MaxValue);
}
