using System.Collections.Immutable;
using Egregore;

/// <summary>
/// The map, 172 by 314 tiles: a village in the north, four ever wilder lands along a road, and a cave in the south.
/// </summary>
/// <remarks>
/// <c>#</c> blocks, <c>.</c> is the road, <c>T</c> an apple tree, <c>D</c> a door, <c>S</c> the smith, and
/// <c>s b w k R</c> are the lairs of monsters.
/// </remarks>
public static class Valley
{
    private const int Width = 172;
    private const int Height = 314;
    private const int LandRows = 48;
    private const int FirstLandRow = 36;
    private const int CliffRow = FirstLandRow + (4 * LandRows);

    /// <summary>The rows of tiles.</summary>
    public static ImmutableArray<string> Lines { get; } = Draw();

    public static TileMap Map { get; } = new(string.Join('\n', Lines));

    /// <summary>Where heroes start, and return.</summary>
    public static Position Well { get; } = Map.Find('@')[4];

    public static Position Smith { get; } = Map.Find('S')[0];

    /// <summary>The cave's door, from outside.</summary>
    public static Position Entrance { get; } = Map.Find('D')[0];

    /// <summary>The cave's door, from inside.</summary>
    public static Position Exit { get; } = Map.Find('D')[1];

    private static ImmutableArray<string> Draw()
    {
        var random = new DeterministicRandom(7);
        var tiles = Enumerable
            .Range(0, Height)
            .Select(y => Enumerable.Range(0, Width).Select(x => Ground(x, y)).ToArray())
            .ToArray();
        for (var i = 0; i < 900; i++)
        {
            var (x, y) = (random.Next(Width - 3), random.Next(CliffRow - 3));
            for (var part = 0; part < 6 && (y > FirstLandRow || Math.Abs(x - 86) > 26); part++)
                Put(x + random.Next(3), y + random.Next(3), '#');
        }

        for (var y = 12; y < 32; y += 4)
        {
            for (var x = 66; x < 110; x += 5)
                Put(x, y, Math.Abs(x - 86) > 8 ? 'T' : ' ');
        }

        // 60 trees, and 239 lairs besides the Rotking's.
        for (var i = 0; i < 299; i += Put(random.Next(Width), RowOf(i), i < 239 ? "sbwk"[i % 4] : 'T') ? 1 : 0) { }
        for (var i = 0; i < 9; i++)
            tiles[21 + (i / 3)][85 + (i % 3)] = '@';
        (tiles[17][91], tiles[CliffRow - 1][RoadAt(CliffRow - 1)], tiles[285][86], tiles[302][86]) = (
            'S',
            'D',
            'D',
            'R'
        );
        return [.. tiles.Select(row => new string(row))];

        int RowOf(int i) => FirstLandRow + (i % 4 * LandRows) + random.Next(LandRows - 4);

        bool Put(int x, int y, char tile)
        {
            var isFree = tiles[y][x] == ' ';
            tiles[y][x] = isFree ? tile : tiles[y][x];
            return isFree;
        }
    }

    private static char Ground(int x, int y) =>
        y >= CliffRow ? (((x - 86) * (x - 86)) + (3 * (y - 297) * (y - 297)) < 26 * 26 ? '.' : '#')
        : x < 2 || x >= Width - 2 || y < 2 ? '#'
        : y > 16 && Math.Abs(x - RoadAt(y)) <= (y < 28 ? 4 : 1) ? '.'
        : ' ';

    /// <summary>The road swings from side to side.</summary>
    private static int RoadAt(int y) =>
        y < FirstLandRow ? 86 : 66 + (Math.Abs(((y - FirstLandRow + 120) % 160) - 80) / 2);
}
