namespace Egregore.World.Replication;

/// <summary>Where a seat looks and how far, in whole units, so that a move within one unit changes nothing.</summary>
/// <param name="Centre">Rounded down.</param>
/// <param name="HasSight">If false, each table's range applies instead of the two sizes.</param>
/// <param name="HalfWidth">Rounded up.</param>
/// <param name="HalfHeight">Rounded up.</param>
internal readonly record struct Viewpoint(Position Centre, bool HasSight, int HalfWidth, int HalfHeight)
{
    // A cell is dropped only this much beyond the range, so that it does not flicker. In 1/256 unit.
    private const int HysteresisRawMax = 8 * Position.RawPerUnit;

    // A small sight has this fraction of its size instead.
    private const int HysteresisDivisor = 8;

    /// <summary>Null if the seat has no position, and its sight no centre.</summary>
    public static Viewpoint? Of(Position? seat, Sight? sight) =>
        (sight?.Centre ?? seat) is { } centre
            ? new Viewpoint(
                Position.At(Math.Floor(centre.X), Math.Floor(centre.Y), Math.Floor(centre.Z)),
                sight is not null,
                WholeUnits(sight?.HalfWidth ?? 0),
                WholeUnits(sight?.HalfHeight ?? 0)
            )
            : null;

    /// <summary>Rounds a size that the game has computed up, and bounds it.</summary>
    public static int WholeUnits(double size) => size > 0 ? (int)Math.Ceiling(Math.Min(size, WorldLimits.RangeMax)) : 0;

    /// <summary>The cells that the seat covers from now on.</summary>
    /// <param name="table">A table with a range.</param>
    /// <param name="level">The level of the <see cref="LooseGrid"/>; 0 in a table without a radius.</param>
    /// <param name="covered">The cells that it has covered until now.</param>
    /// <param name="mayLoad">If false, it only loses cells.</param>
    public CellRange NextWindow(TableDefinition table, int level, CellRange covered, bool mayLoad)
    {
        var (x, z) = (RangeRaw(table, HalfWidth), RangeRaw(table, HalfHeight));
        var kept = covered.Intersect(CellsWithin(table, level, x + HysteresisRaw(x), z + HysteresisRaw(z)));
        if (!mayLoad)
            return kept;
        var wanted = CellsWithin(table, level, x, z);
        return kept == CellRange.None ? wanted : kept.Union(wanted);
    }

    private int RangeRaw(TableDefinition table, int size) =>
        (HasSight ? Math.Min(size, table.SightMax) : table.Range) * Position.RawPerUnit;

    private int HysteresisRaw(int rangeRaw) =>
        HasSight ? Math.Min(rangeRaw / HysteresisDivisor, HysteresisRawMax) : HysteresisRawMax;

    private CellRange CellsWithin(TableDefinition table, int level, int rawX, int rawZ)
    {
        var margin = table.HasRadius ? LooseGrid.MarginRawOf(level) : 0;
        return LooseGrid.CellsOn(level, CellRange.Around(Centre, rawX + margin, rawZ + margin, table.IsFlat));
    }
}
