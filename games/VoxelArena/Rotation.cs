using Egregore;

namespace VoxelArena;

/// <summary>A unit quaternion.</summary>
public readonly record struct Rotation(short X, short Y, short Z, short W)
{
    /// <summary>What stands for 1.</summary>
    public const short One = short.MaxValue;

    /// <summary>No turn.</summary>
    public static Rotation None { get; } = new(0, 0, 0, One);

    /// <summary>A turn about the upward axis, 65,536 to the full one, as a heading is.</summary>
    public static Rotation Heading(ushort yaw)
    {
        var half = (ushort)(yaw >> 1);
        return new Rotation(
            0,
            (short)(IntegerMath.Sin(half) * One / IntegerMath.One),
            0,
            (short)(IntegerMath.Cos(half) * One / IntegerMath.One)
        );
    }
}
