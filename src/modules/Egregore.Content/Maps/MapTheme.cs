using Egregore.World;

namespace Egregore.Content.Maps;

/// <summary>How the maps of a theme are built and furnished.</summary>
/// <param name="Name">The theme's name.</param>
/// <param name="IsBuilt">Rooms with doors, or ground that nobody built.</param>
/// <param name="Ground">What is walked on.</param>
/// <param name="Solid">What stands around it.</param>
/// <param name="Furniture">What stands about in wide places.</param>
internal sealed record MapTheme(string Name, bool IsBuilt, Tile Ground, Tile Solid, Tile Furniture)
{
    private static readonly MapTheme[] _s_all =
    [
        new("forest", false, Tile.Grass, Tile.Tree, Tile.Tree),
        new("ruins", true, Tile.Floor, Tile.Wall, Tile.Pillar),
        new("sea", false, Tile.Grass, Tile.Water, Tile.Tree),
        new("desert", false, Tile.Floor, Tile.Wall, Tile.Tree),
        new("mountains", false, Tile.Floor, Tile.Wall, Tile.Pillar),
        new("city", true, Tile.Floor, Tile.Wall, Tile.Pillar),
    ];

    /// <summary>A theme by its name; the first if nobody knows it.</summary>
    public static MapTheme Of(string name) => Array.Find(_s_all, theme => theme.Name == name) ?? _s_all[0];

    /// <summary>Gives bare ground the theme's tiles, and puts things where there is room to walk around them.</summary>
    public void Furnish(Grid grid, DeterministicRandom random)
    {
        for (var cell = 0; cell < grid.Count; cell++)
        {
            var bare = grid[cell];
            if (bare == Tile.Floor)
                grid[cell] = !grid.IsEdge(cell) && IsSpot(grid, cell, random) ? Furniture : Ground;
            else if (bare == Tile.Wall)
                grid[cell] = Solid;
        }
        for (var cell = 0; cell < grid.Count && Solid == Tile.Wall; cell++)
        {
            if (grid[cell] == Tile.Wall && !SeesGround(grid, cell))
                grid[cell] = Tile.Rock;
        }
    }

    // Pillars stand in rows, and trees as they grew.
    private bool IsSpot(Grid grid, int cell, DeterministicRandom random) =>
        grid.Openness(cell) == 9
        && (IsBuilt ? cell % grid.Width % 3 == 0 && cell / grid.Width % 3 == 0 : random.Chance(1, 14));

    private static bool SeesGround(Grid grid, int cell)
    {
        var (x, y) = (cell % grid.Width, cell / grid.Width);
        for (var row = Math.Max(0, y - 1); row <= Math.Min(grid.Height - 1, y + 1); row++)
        {
            for (var column = Math.Max(0, x - 1); column <= Math.Min(grid.Width - 1, x + 1); column++)
            {
                if (grid[(row * grid.Width) + column] is not (Tile.Wall or Tile.Rock))
                    return true;
            }
        }
        return false;
    }
}
