using System.ComponentModel;

namespace Egregore;

/// <summary>The coordinates of a cell in the interest management grid, counted in cells.</summary>
public readonly record struct Cell(int X, int Z) : IComparable<Cell>
{
    /// <summary>
    /// Returns the cell, 16 units wide, that contains a position. A 2D game uses the position's X and Y.
    /// </summary>
    public static Cell Of(Position position, bool isFlat) =>
        new(OnAxis(position.RawX), OnAxis(isFlat ? position.RawY : position.RawZ));

    /// <summary>The cell, on one axis, that contains a coordinate in 1/256 unit.</summary>
    internal static int OnAxis(int raw) => raw >> 12;

    /// <summary>
    /// The Chebyshev distance in cells: the larger of the distances along the two axes. Does not overflow.
    /// </summary>
    public long DistanceTo(Cell other) => Math.Max(Math.Abs((long)X - other.X), Math.Abs((long)Z - other.Z));

    /// <summary>Compares by X, then by Z.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public int CompareTo(Cell other) => X != other.X ? X.CompareTo(other.X) : Z.CompareTo(other.Z);
}
