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
    public Enumerator Except(CellRange other) => new(this, other);

    public Enumerator GetEnumerator() => Except(None);

    /// <summary>Lists cells by x, and then by z, without allocating.</summary>
    public struct Enumerator(CellRange range, CellRange excluded)
    {
        private long _x = range.LowX;
        private long _z = range.LowZ - 1;

        public readonly Cell Current => new((int)_x, (int)_z);

        public readonly Enumerator GetEnumerator() => this;

        public bool MoveNext()
        {
            while (_x <= range.HighX)
            {
                _z++;
                if (_z > range.HighZ)
                    (_x, _z) = (_x + 1, range.LowZ - 1);
                else if (excluded.Contains(Current))
                    _z = excluded.HighZ;
                else
                    return true;
            }

            return false;
        }
    }
}
