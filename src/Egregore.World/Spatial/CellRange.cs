namespace Egregore.World;

/// <summary>A rectangle of cells, including its edges.</summary>
internal readonly record struct CellRange(long LowX, long HighX, long LowZ, long HighZ)
{
    /// <summary>The only empty range.</summary>
    public static CellRange None => new(0, -1, 0, -1);

    public static CellRange All => new(int.MinValue, int.MaxValue, int.MinValue, int.MaxValue);

    /// <summary>The number of cells. Not valid for <see cref="All"/>.</summary>
    public long Count => (HighX - LowX + 1) * (HighZ - LowZ + 1);

    /// <summary>
    /// The cells that reach within a distance of a position on both axes. The distance is in 1/256 unit.
    /// </summary>
    public static CellRange Around(Position centre, long distance, bool isFlat) =>
        Around(centre, distance, distance, isFlat);

    /// <summary>The same, with a distance for each axis.</summary>
    public static CellRange Around(Position centre, long alongX, long alongZ, bool isFlat)
    {
        var (x, z) = (centre.RawX, isFlat ? centre.RawY : centre.RawZ);
        return new(OnAxis(x - alongX), OnAxis(x + alongX), OnAxis(z - alongZ), OnAxis(z + alongZ));

        static int OnAxis(long raw) => Cell.OnAxis((int)Math.Clamp(raw, int.MinValue, int.MaxValue));
    }

    /// <summary>The smallest range that contains both. Neither may be empty.</summary>
    public CellRange Union(CellRange other) =>
        new(
            Math.Min(LowX, other.LowX),
            Math.Max(HighX, other.HighX),
            Math.Min(LowZ, other.LowZ),
            Math.Max(HighZ, other.HighZ)
        );

    public bool Contains(Cell cell) => cell.X >= LowX && cell.X <= HighX && cell.Z >= LowZ && cell.Z <= HighZ;

    public CellRange Intersect(CellRange other)
    {
        var (lowX, highX) = (Math.Max(LowX, other.LowX), Math.Min(HighX, other.HighX));
        var (lowZ, highZ) = (Math.Max(LowZ, other.LowZ), Math.Min(HighZ, other.HighZ));
        return lowX > highX || lowZ > highZ ? None : new(lowX, highX, lowZ, highZ);
    }

    /// <summary>The cells that another range does not have.</summary>
    public IEnumerable<Cell> Except(CellRange other)
    {
        for (var x = LowX; x <= HighX; x++)
        {
            for (var z = LowZ; z <= HighZ; z++)
            {
                var cell = new Cell((int)x, (int)z);
                if (other.Contains(cell))
                {
                    z = other.HighZ;
                    continue;
                }
                yield return cell;
            }
        }
    }
}
