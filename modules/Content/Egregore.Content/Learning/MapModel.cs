using Egregore.Content.Maps;

namespace Egregore.Content.Learning;

/// <summary>Learns each tile of a map from the tiles before it, the theme and the distance to the edges.</summary>
/// <param name="maps">Valid maps, at least one.</param>
internal sealed class MapModel(IReadOnlyList<Asset> maps)
{
    public const int Inputs = 17;
    public const int Symbols = Outside + 1;

    private const byte Outside = (int)Tile.Pillar + 1;
    private const int StepsPerMap = 3_000;
    private const int FirstRate = IntegerNet.One / 32;
    private const int RoomMin = 6;
    private const int Tries = 4;

    private static readonly (int X, int Y)[] Neighbours =
    [
        (-1, 0),
        (0, -1),
        (-1, -1),
        (1, -1),
        (-2, 0),
        (0, -2),
        (2, -1),
        (-2, -1),
        (1, -2),
        (-1, -2),
        (-3, 0),
        (0, -3),
        (3, -1),
        (2, -2),
    ];

    private readonly DeterministicRandom _random = new(2);
    private int _step;

    public IntegerNet Net { get; } = new(Inputs, Symbols);

    /// <summary>How much of the training is done, 0 to 100.</summary>
    public int Percent => (int)(100L * _step / Steps);

    private int Steps => StepsPerMap * maps.Count;

    /// <summary>Writes the <see cref="Inputs"/> symbols from which a cell is predicted.</summary>
    public static void ReadContext(ReadOnlySpan<byte> tiles, int width, string theme, int cell, Span<byte> context)
    {
        var (y, x) = Math.DivRem(cell, width);
        for (var i = 0; i < Neighbours.Length; i++)
        {
            var (dx, dy) = Neighbours[i];
            context[i] = (uint)(x + dx) < width && y + dy >= 0 ? tiles[cell + (dy * width) + dx] : Outside;
        }
        context[^3] = (byte)ContentGenerator.Themes.IndexOf(theme);
        context[^2] = (byte)Math.Min(width - 1 - x, 4);
        context[^1] = (byte)Math.Min((tiles.Length / width) - 1 - y, 4);
    }

    /// <summary>Generates a map, which may be invalid.</summary>
    public Asset Make(Recipe recipe)
    {
        if (maps.All(map => map.Theme != recipe.Theme))
            recipe = recipe with { Theme = maps[(int)(recipe.Seed % (ulong)maps.Count)].Theme };
        return ContentGenerator.Make(recipe, valid =>
            AssetData.Map(MapGenerator.Generate(valid, (grid, random) => TryDraw(grid, valid.Theme, random)))
        );
    }

    /// <summary>Learns from some more tiles. Slices keep a page responsive, and do not change the result.</summary>
    public void Train(int count = int.MaxValue)
    {
        Span<byte> context = stackalloc byte[Inputs];
        for (; count > 0 && _step < Steps; count--, _step++)
        {
            var example = maps[_random.Next(maps.Count)];
            var map = (Map)example.Data.Value;
            var cell = _random.Next(map.Tiles.Length);
            ReadContext(map.Tiles.Span, map.Width, example.Theme, cell, context);
            Net.Learn(context, map.Tiles.Span[cell], (int)((long)FirstRate * (Steps - _step) / Steps));
        }
    }

    /// <summary>Samples a map without entry, exit and treasure. Returns false if it has too little ground.</summary>
    private bool TryDraw(Grid grid, string themeName, DeterministicRandom random)
    {
        var (theme, context) = (MapTheme.Of(themeName), new byte[Inputs]);
        for (var attempt = 0; attempt < Tries; attempt++)
        {
            foreach (var cell in grid.Cells)
            {
                ReadContext(grid.Bytes, grid.Width, themeName, cell, context);
                var tile = (Tile)Net.Sample(context, random);
                grid[cell] =
                    tile > Tile.Pillar || (grid.IsEdge(cell) && Grid.IsGround(tile)) ? theme.Solid
                    : tile is Tile.Entry or Tile.Exit or Tile.Treasure ? theme.Ground
                    : tile;
            }
            if (grid.FindRooms(out _).Sum(room => room.Count >= RoomMin ? room.Count : 0) < grid.Count / 5)
                continue;
            // The network sees only a few tiles, so it cannot know whether rooms are connected.
            grid.Connect(RoomMin, theme.Solid, theme.Ground);
            foreach (var cell in grid.Cells.Where(cell => grid[cell] == Tile.Door && !grid.IsDoorway(cell)))
                grid[cell] = theme.Ground;
            return true;
        }
        return false;
    }
}
