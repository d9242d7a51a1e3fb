namespace Egregore.World.Feeds;

/// <summary>A rectangle of cells, including its edges.</summary>
internal readonly record struct CellRange(long LowX, long HighX, long LowZ, long HighZ)
{
    /// <summary>An area that follows a player moves by at most this many cells at a time.</summary>
    private const int StepCellsMax = 3;

    /// <summary>The only empty range.</summary>
    public static CellRange None => new(0, -1, 0, -1);

    public static CellRange All => new(int.MinValue, int.MaxValue, int.MinValue, int.MaxValue);

    /// <summary>The number of cells. Not valid for <see cref="All"/>.</summary>
    public long Count => (HighX - LowX + 1) * (HighZ - LowZ + 1);

    public static CellRange Around(Cell center, long radius) =>
        All.Intersect(new(center.X - radius, center.X + radius, center.Z - radius, center.Z + radius));

    public bool Contains(Cell cell) => cell.X >= LowX && cell.X <= HighX && cell.Z >= LowZ && cell.Z <= HighZ;

    public CellRange Intersect(CellRange other)
    {
        var (lowX, highX) = (Math.Max(LowX, other.LowX), Math.Min(HighX, other.HighX));
        var (lowZ, highZ) = (Math.Max(LowZ, other.LowZ), Math.Min(HighZ, other.HighZ));
        return lowX > highX || lowZ > highZ ? None : new(lowX, highX, lowZ, highZ);
    }

    /// <summary>Whether each edge of another range is only a few cells from this one's.</summary>
    public bool IsStepTo(CellRange other) =>
        Math.Max(Math.Abs(LowX - other.LowX), Math.Abs(HighX - other.HighX)) <= StepCellsMax
        && Math.Max(Math.Abs(LowZ - other.LowZ), Math.Abs(HighZ - other.HighZ)) <= StepCellsMax;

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
