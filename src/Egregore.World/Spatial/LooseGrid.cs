namespace Egregore.World;

/// <summary>
/// The geometry of a hierarchical loose grid (Ulrich, "Loose Octrees", 2000). A circle lies in the one cell that has
/// its centre, on the first level that allows its radius. So a search widens by each level's largest radius.
/// </summary>
/// <remarks>
/// Level 0 has the usual cells of 16 units, and radii up to 4. Each further level doubles the cells and allows four
/// times the radius. The last level is a single cell for all larger circles.
/// </remarks>
internal static class LooseGrid
{
    public const int Levels = 5;

    private const int LastLevel = Levels - 1;

    public static int LevelOf(double radius)
    {
        var level = 0;
        while (level < LastLevel && radius > RadiusMaxOf(level))
            level++;
        return level;
    }

    /// <summary>The cell of a level that contains a cell of level 0.</summary>
    public static Cell CellOn(int level, Cell cell) =>
        level == LastLevel ? default : new Cell(cell.X >> level, cell.Z >> level);

    /// <summary>The cells of a level that contain some cells of level 0, which must not be empty.</summary>
    public static CellRange CellsOn(int level, CellRange cells) =>
        level == LastLevel
            ? default
            : new(cells.LowX >> level, cells.HighX >> level, cells.LowZ >> level, cells.HighZ >> level);

    /// <summary>How far a level's circles reach beyond their centres, in 1/256 unit.</summary>
    public static long MarginRawOf(int level) => (long)RadiusMaxOf(level) * Position.RawPerUnit;

    private static int RadiusMaxOf(int level) => 4 << (2 * level);
}
