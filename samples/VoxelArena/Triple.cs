using Egregore;
using Egregore.Voxels;

namespace VoxelArena;

/// <summary>
/// An integer vector: a position in 1/4096 block, a velocity in 1/4096 block per second, or an angular velocity in
/// 1/4096 radian per second.
/// </summary>
public readonly record struct Triple(int X, int Y, int Z)
{
    /// <summary>Adds two vectors.</summary>
    public static Triple operator +(Triple left, Triple right) =>
        new(left.X + right.X, left.Y + right.Y, left.Z + right.Z);

    /// <summary>Converts to the engine's coarser resolution.</summary>
    internal Position ToPosition() => Position.FromRaw(X >> 4, Y >> 4, Z >> 4);

    /// <summary>Converts a position to 1/4096 block.</summary>
    internal static Triple Of(Position position) => new(position.RawX << 4, position.RawY << 4, position.RawZ << 4);

    /// <summary>The centre of a block.</summary>
    internal static Triple MiddleOf(BlockAt at) =>
        new(
            (at.X << 12) + (MoveState.BlockUnits / 2),
            (at.Y << 12) + (MoveState.BlockUnits / 2),
            (at.Z << 12) + (MoveState.BlockUnits / 2)
        );

    /// <summary>The squared distance to another position.</summary>
    internal long SquareTo(Triple other)
    {
        (var x, var y, var z) = ((long)X - other.X, (long)Y - other.Y, (long)Z - other.Z);
        return (x * x) + (y * y) + (z * z);
    }

    /// <summary>Scales the vector to a length. A zero vector points straight up.</summary>
    internal Triple WithLength(int length)
    {
        long own = IntegerMath.Sqrt((ulong)SquareTo(default));
        return own == 0
            ? new Triple(0, length, 0)
            : new Triple((int)(X * (long)length / own), (int)(Y * (long)length / own), (int)(Z * (long)length / own));
    }
}
