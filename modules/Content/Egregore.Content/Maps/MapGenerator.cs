using Egregore.Content.Words;

namespace Egregore.Content.Maps;

/// <summary>Whether a theme's maps are buildings, and its tiles.</summary>
internal sealed record MapTheme(bool IsBuilding, Tile Ground, Tile Solid, Tile Furniture)
{
    public static MapTheme Of(string name) =>
        name switch
        {
            "ruins" or "city" => new(true, Tile.Floor, Tile.Wall, Tile.Pillar),
            "sea" => new(false, Tile.Grass, Tile.Water, Tile.Tree),
            "desert" => new(false, Tile.Floor, Tile.Wall, Tile.Tree),
            "mountains" => new(false, Tile.Floor, Tile.Wall, Tile.Pillar),
            _ => new(false, Tile.Grass, Tile.Tree, Tile.Tree),
        };
}

/// <summary>Generates buildings and terrain, in which all ground can be reached from the entry.</summary>
internal static class MapGenerator
{
    private const int Tries = 12;
    private const int NookTries = 200;
    private const int TreasureDistanceMin = 5;

    /// <param name="recipe">A recipe with a valid theme.</param>
    /// <param name="tryDraw">Draws the ground instead of the wave function, unless it returns false.</param>
    public static Map Generate(Recipe recipe, Func<Grid, DeterministicRandom, bool>? tryDraw = null)
    {
        var (width, height) = new WantedTags(recipe.Wanted)
            .Of("size")
            .FirstOrDefault(size => size is "small" or "large") switch
        {
            "small" => (24, 16),
            "large" => (48, 36),
            _ => (32, 24),
        };
        var (grid, random) = (new Grid(width, new byte[width * height]), new DeterministicRandom(recipe.Seed));
        if (tryDraw?.Invoke(grid, random) != true)
            Draw(grid, MapTheme.Of(recipe.Theme), random);
        PlaceGoals(grid, random);
        return new()
        {
            Name = new TextTemplates(recipe, "common").Expand("map name"),
            Width = (byte)width,
            Height = (byte)height,
            Tiles = grid.Bytes,
        };
    }

    private static void Draw(Grid grid, MapTheme theme, DeterministicRandom random)
    {
        for (var i = 0; i < Tries; i++)
        {
            if (theme.IsBuilding ? Halls.TryDraw(grid, random) : Caves.TryDraw(grid, random))
            {
                Furnish(grid, theme, random);
                return;
            }
        }
        // One bare hall is still a valid map.
        foreach (var cell in grid.Cells)
            grid[cell] = grid.IsEdge(cell) ? Tile.Wall : Tile.Floor;
    }

    /// <summary>Applies the theme's tiles, and adds obstacles where there is room to walk around them.</summary>
    private static void Furnish(Grid grid, MapTheme theme, DeterministicRandom random)
    {
        foreach (var cell in grid.Cells.Where(cell => grid[cell] == Tile.Floor))
        {
            // Pillars stand in rows, and trees at random.
            var isObstacle =
                grid.CountAround(cell, 1, Grid.IsGround) == 9
                && (theme.IsBuilding ? cell % grid.Width % 3 == 0 && cell / grid.Width % 3 == 0 : random.Chance(1, 14));
            grid[cell] = isObstacle ? theme.Furniture : theme.Ground;
        }
        foreach (var cell in grid.Cells.Where(cell => grid[cell] == Tile.Wall))
        {
            var isHidden = theme.Solid == Tile.Wall && grid.CountAround(cell, 1, tile => tile > Tile.Wall) == 0;
            grid[cell] = isHidden ? Tile.Rock : theme.Solid;
        }
    }

    /// <summary>Puts the entry and the exit far from each other, and treasure in nooks.</summary>
    private static void PlaceGoals(Grid grid, DeterministicRandom random)
    {
        var entry = grid.Reach(grid.Cells.First(grid.IsWalkable)).FindLast(IsGround);
        var reached = grid.Reach(entry);
        var exit = reached.FindLast(IsGround);
        (grid[entry], grid[exit]) = (Tile.Entry, Tile.Exit);
        for (var left = (reached.Count / 80) + random.Next(1, 3); left > 0; left--)
        {
            var candidates = Enumerable.Range(0, NookTries).Select(_ => random.Next(grid.Count));
            if (candidates.FirstOrDefault(IsNook, -1) is >= 0 and var nook)
                grid[nook] = Tile.Treasure;
        }

        // A small, open map may have no nook.
        if (!reached.Exists(cell => grid[cell] == Tile.Treasure) && reached.FindAll(IsGround) is [_, ..] ground)
            grid[ground[ground.Count / 2]] = Tile.Treasure;

        bool IsGround(int cell) => grid[cell] is Tile.Floor or Tile.Grass;

        bool IsNook(int cell) =>
            IsGround(cell)
            && grid.CountAround(cell, 1, Grid.IsGround) <= 5
            && grid.CountAround(cell, TreasureDistanceMin, tile => tile is Tile.Entry or Tile.Exit or Tile.Treasure)
                == 0;
    }
}
