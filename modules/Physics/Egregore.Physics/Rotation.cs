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

    internal double LengthSquared => ((double)X * X) + ((double)Y * Y) + ((double)Z * Z) + ((double)W * W);
}
