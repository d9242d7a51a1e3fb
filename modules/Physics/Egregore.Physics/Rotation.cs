using System.Numerics;

namespace Egregore.Physics;

/// <summary>Converts the integer angles of inputs to the orientation of a <see cref="RigidBody"/>.</summary>
/// <remarks>In 2D, X and Y are 0, and the clockwise angle in radians is <c>2 * atan2(Z, W)</c>.</remarks>
public static class Rotation
{
    /// <summary>A rotation in 2D. 65,536 is a full turn, clockwise.</summary>
    public static Quaternion FromAngle(ushort angle)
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
    public static Quaternion FromYaw(ushort yaw)
    {
        var flat = FromAngle(yaw);
        return new(0, flat.Z, 0, flat.W);
    }

    /// <summary>One rotation, followed by another.</summary>
    internal static Quaternion Then(this Quaternion first, Quaternion next)
    {
        var (a, b) = (first.Axis(), next.Axis());
        return Of((a * next.W) + (b * first.W) + b.Cross(a), ((double)first.W * next.W) - a.Dot(b));
    }

    internal static Quaternion Inverse(this Quaternion turn) => new(-turn.X, -turn.Y, -turn.Z, turn.W);

    internal static Quaternion FromAxis(Vec axis, double radians) =>
        Of(axis.Normalized() * DeterministicMath.Sin(radians / 2), DeterministicMath.Cos(radians / 2));

    internal static Vec Rotate(this Quaternion turn, Vec offset)
    {
        var twice = turn.Axis().Cross(offset) * 2;
        return offset + (twice * turn.W) + turn.Axis().Cross(twice);
    }

    /// <summary>The quaternion of these parts, with its length scaled to 1.</summary>
    internal static Quaternion Of(Vec axis, double w) =>
        Math.Sqrt(axis.Dot(axis) + (w * w)) is > 0 and var length
            ? new((float)(axis.X / length), (float)(axis.Y / length), (float)(axis.Z / length), (float)(w / length))
            : Quaternion.Identity;

    /// <summary>The squared length, in double precision.</summary>
    internal static double Norm(this Quaternion turn) => turn.Dot(turn);

    internal static double Dot(this Quaternion a, Quaternion b) => a.Axis().Dot(b.Axis()) + ((double)a.W * b.W);

    internal static Vec Axis(this Quaternion turn) => new(turn.X, turn.Y, turn.Z);
}
