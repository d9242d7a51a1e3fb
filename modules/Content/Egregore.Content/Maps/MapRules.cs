namespace Egregore.Content.Maps;

/// <summary>Validates untrusted maps.</summary>
public static class MapRules
{
    /// <summary>The minimum width and height.</summary>
    public const int SideMin = 12;

    /// <summary>The maximum width and height.</summary>
    public const int SideMax = 64;

    private const int TilesPerTreasure = 64;

    /// <summary>Whether players can walk on a tile.</summary>
    public static bool IsWalkable(Tile tile) => Grid.IsGround(tile);

    /// <summary>Returns a sentence that says what is wrong with a map, or null.</summary>
    public static string? Check(Map map) => Find(map)?.Message;

    internal static void Check(Map map, ContentCheck check)
    {
        if (Find(map) is var (message, cell))
            check.Report(message, cell < 0 ? "tiles" : $"tiles.{cell % map.Width}.{cell / map.Width}");
    }

    /// <summary>The first problem, with its cell or -1.</summary>
    private static (string Message, int Cell)? Find(Map map)
    {
        const string EntryExitMessage = "A map must have one entry and one exit.";
        if (map is not { Width: >= SideMin and <= SideMax, Height: >= SideMin and <= SideMax })
            return ($"A map must be {SideMin} to {SideMax} tiles wide and high.", -1);
        if (map.Tiles.Length != map.Width * map.Height)
            return ("The map's tiles do not fill its width and height.", -1);
        var grid = new Grid(map.Width, map.Tiles.ToArray());
        var cells = grid.Cells.ToLookup(cell => grid[cell]);
        return At(
            "The map has a tile of an unknown kind.",
            cells.Where(all => all.Key > Tile.Pillar).SelectMany(all => all)
        )
            ?? At("The map's edge is open.", grid.Cells.Where(cell => grid.IsWalkable(cell) && grid.IsEdge(cell)))
            ?? At("A door must be in a wall.", cells[Tile.Door].Where(cell => !grid.IsDoorway(cell)))
            ?? At(EntryExitMessage, cells[Tile.Entry].Skip(1).Concat(cells[Tile.Exit].Skip(1)))
            ?? (cells.Contains(Tile.Entry) && cells.Contains(Tile.Exit) ? null : At(EntryExitMessage, [-1]))
            ?? At(
                "The map has more treasure than its size allows.",
                cells[Tile.Treasure].Skip(grid.Count / TilesPerTreasure)
            )
            ?? At(
                "Not all of the map's ground can be reached.",
                grid.Cells.Where(grid.IsWalkable).Except(grid.Reach(cells[Tile.Entry].First()))
            );

        static (string, int)? At(string message, IEnumerable<int> invalidCells) =>
            invalidCells.Take(1).ToArray() is [var cell] ? (message, cell) : null;
    }
}
