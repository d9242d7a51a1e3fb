using Egregore.Content.Learning;
using Egregore.Content.Words;
using Egregore.World;

namespace Egregore.Content.Maps;

#pragma warning disable EGGAME105 // The mutable fields are caches.

/// <summary>
/// Makes maps: buildings with doors, or caves and woods that nobody built. Everything that can be walked on can be
/// reached from the entry.
/// </summary>
public static class MapGenerator
{
    private const int Tries = 12;
    private const int NookTries = 200;
    private const int Apart = 5;

    [ThreadStatic]
    private static Drawing? _s_drawing;

    /// <summary>Makes the map of a recipe.</summary>
    /// <remarks>
    /// A map is 32 by 24 tiles; the wish <c>size:small</c> gives 24 by 16, and <c>size:large</c> 48 by 36.
    /// </remarks>
    public static Creation Make(Recipe recipe) => Make(recipe, model: null);

    /// <summary>The same, with the tiles from a learned model if it is given and draws enough ground.</summary>
    internal static Creation Make(Recipe recipe, MapModel? model)
    {
        ArgumentNullException.ThrowIfNull(recipe);
        var theme = MapTheme.Of(recipe.Theme);
        var (width, height) = SizeOf(recipe);
        var drawing = _s_drawing ??= new Drawing();
        drawing.Random.Reset(recipe.Seed);
        drawing.Grid.Reset(width, height);
        if (model?.TryDraw(drawing.Grid, theme, drawing.Random) != true)
            Draw(drawing, theme);
        Place(drawing, theme);
        return new Creation
        {
            Thing = Thing.Map(
                new Map
                {
                    Name = new TextTemplates(recipe with { Theme = theme.Name }, "common").Tell("map name"),
                    Width = (byte)width,
                    Height = (byte)height,
                    Tiles = drawing.Grid.ToBytes(),
                }
            ),
            Theme = theme.Name,
            Level = (byte)Math.Clamp(recipe.Level, 1, Recipe.LevelMax),
            Seed = recipe.Seed,
        };
    }

    private static (int Width, int Height) SizeOf(Recipe recipe)
    {
        foreach (var wish in recipe.Wanted)
        {
            if (wish == "size:small")
                return (24, 16);
            if (wish == "size:large")
                return (48, 36);
        }
        return (32, 24);
    }

    private static void Draw(Drawing drawing, MapTheme theme)
    {
        var (grid, random) = (drawing.Grid, drawing.Random);
        for (var i = 0; i < Tries; i++)
        {
            if (
                theme.IsBuilt
                    ? Halls.TryDraw(drawing.Wave, grid, drawing.Sizes, random)
                    : Caves.TryDraw(drawing.Wave, grid, drawing.Sizes, random)
            )
            {
                theme.Furnish(grid, random);
                return;
            }
        }
        // One bare hall: plain, but a good map.
        for (var cell = 0; cell < grid.Count; cell++)
            grid[cell] = grid.IsEdge(cell) ? Tile.Wall : Tile.Floor;
    }

    /// <summary>Puts the entry and the exit far from each other, and treasure in nooks between them.</summary>
    private static void Place(Drawing drawing, MapTheme theme)
    {
        var (grid, random) = (drawing.Grid, drawing.Random);
        var anywhere = 0;
        while (!grid.IsWalkable(anywhere))
            anywhere++;
        var entry = Farthest(grid, anywhere);
        var exit = Farthest(grid, entry);
        grid[entry] = Tile.Entry;
        grid[exit] = Tile.Exit;
        var ground = grid.Walk(entry).Length;
        for (var left = ground / 80 + random.Next(1, 3); left > 0; left--)
        {
            for (var i = 0; i < NookTries; i++)
            {
                var cell = random.Next(grid.Count);
                if (IsGround(grid[cell]) && grid.Openness(cell) <= 5 && IsAlone(grid, cell))
                {
                    grid[cell] = Tile.Treasure;
                    break;
                }
            }
        }
    }

    private static int Farthest(Grid grid, int from)
    {
        var reached = grid.Walk(from);
        var last = reached.Length - 1;
        while (!IsGround(grid[reached[last]]))
            last--;
        return reached[last];
    }

    private static bool IsGround(Tile tile) => tile is Tile.Floor or Tile.Grass;

    private static bool IsAlone(Grid grid, int cell)
    {
        var (x, y) = (cell % grid.Width, cell / grid.Width);
        for (var row = Math.Max(0, y - Apart); row < Math.Min(grid.Height, y + Apart + 1); row++)
        {
            for (var column = Math.Max(0, x - Apart); column < Math.Min(grid.Width, x + Apart + 1); column++)
            {
                if (grid[(row * grid.Width) + column] is Tile.Entry or Tile.Exit or Tile.Treasure)
                    return false;
            }
        }
        return true;
    }

    /// <summary>What one map after the other is drawn with.</summary>
    private sealed class Drawing
    {
        public DeterministicRandom Random { get; } = new(0);

        public Wave Wave { get; } = new();

        public Grid Grid { get; } = new();

        public List<int> Sizes { get; } = [];
    }
}
