using Egregore;
using Egregore.Voxels;

namespace VoxelArena;

/// <summary>
/// Whole numbers: a place in 1/4096 block, a velocity in 1/4096 block a second, or a spin in 1/4096 radian a second.
/// </summary>
public readonly record struct Triple(int X, int Y, int Z)
{
    /// <summary>Component by component.</summary>
    public static Triple operator +(Triple left, Triple right) =>
        new(left.X + right.X, left.Y + right.Y, left.Z + right.Z);

    /// <summary>The same in the engine's coarser resolution.</summary>
    internal Position ToPosition() => Position.FromRaw(X >> 4, Y >> 4, Z >> 4);

    /// <summary>The same in 1/4096 block.</summary>
    internal static Triple Of(Position position) => new(position.RawX << 4, position.RawY << 4, position.RawZ << 4);

    /// <summary>The middle of a block.</summary>
    internal static Triple MiddleOf(BlockAt at) =>
        new(
            (at.X << 12) + (MoveState.BlockUnits / 2),
            (at.Y << 12) + (MoveState.BlockUnits / 2),
            (at.Z << 12) + (MoveState.BlockUnits / 2)
        );

    /// <summary>The square of the distance to another place.</summary>
    internal long SquareTo(Triple other)
    {
        (var x, var y, var z) = ((long)X - other.X, (long)Y - other.Y, (long)Z - other.Z);
        return (x * x) + (y * y) + (z * z);
    }

    /// <summary>The same direction with this length; straight up where there is no direction.</summary>
    internal Triple WithLength(int length)
    {
        long own = IntegerMath.Sqrt((ulong)SquareTo(default));
        return own == 0
            ? new Triple(0, length, 0)
            : new Triple((int)(X * (long)length / own), (int)(Y * (long)length / own), (int)(Z * (long)length / own));
    }
}
