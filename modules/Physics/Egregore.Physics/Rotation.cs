namespace Egregore.Physics;

/// <summary>The orientation of a <see cref="RigidBody"/>, as a quaternion of length 1.</summary>
/// <remarks>In 2D, X and Y are 0, and the clockwise angle in radians is <c>2 * atan2(Z, W)</c>.</remarks>
public readonly record struct Rotation(float X, float Y, float Z, float W)
{
    /// <summary>No rotation.</summary>
    public static Rotation Identity => new(0, 0, 0, 1);

    /// <summary>A rotation in 2D. 65,536 is a full turn, clockwise.</summary>
    public static Rotation FromAngle(ushort angle)
    {
        var half = (ushort)(angle >> 1);
        return new(
            0,
            0,
            IntegerMath.Sin(half) / (float)IntegerMath.One,
            IntegerMath.Cos(half) / (float)IntegerMath.One
        );
    }

    /// <summary>A rotation in 3D about the upward axis. 65,536 is a full turn, as for a player's yaw.</summary>
    public static Rotation FromYaw(ushort yaw)
    {
        var flat = FromAngle(yaw);
        return new(0, flat.Z, 0, flat.W);
    }

    /// <summary>A rotation about an axis, anticlockwise as seen from the axis' tip.</summary>
    /// <param name="axis">A direction of any length but 0.</param>
    /// <param name="radians">The angle.</param>
    public static Rotation FromAxis(Position axis, double radians) => FromAxis(new Vec(axis), radians);

    /// <summary>This rotation, followed by another.</summary>
    public Rotation Then(Rotation next) =>
        Of((Axis * next.W) + (next.Axis * W) + next.Axis.Cross(Axis), ((double)W * next.W) - Axis.Dot(next.Axis));

    /// <summary>The rotation that undoes this one.</summary>
    public Rotation Inverse() => new(-X, -Y, -Z, W);

    /// <summary>Rotates an offset or a direction.</summary>
    public Position Rotate(Position offset) => Rotate(new Vec(offset)).ToPosition();

    internal static Rotation FromAxis(Vec axis, double radians) =>
        Of(axis.Normalized() * DeterministicMath.Sin(radians / 2), DeterministicMath.Cos(radians / 2));

    internal Vec Rotate(Vec offset)
    {
        var twice = Axis.Cross(offset) * 2;
        return offset + (twice * W) + Axis.Cross(twice);
    }

    /// <summary>The quaternion of these parts, with its length scaled to 1.</summary>
    internal static Rotation Of(Vec axis, double w) =>
        Math.Sqrt(axis.Dot(axis) + (w * w)) is > 0 and var length
            ? new((float)(axis.X / length), (float)(axis.Y / length), (float)(axis.Z / length), (float)(w / length))
            : Identity;

    internal Vec Axis => new(X, Y, Z);

    internal double LengthSquared => ((double)X * X) + ((double)Y * Y) + ((double)Z * Z) + ((double)W * W);
}
