using Egregore.Content.Maps;

namespace Egregore.Content;

/// <summary>A standard map as the studio and reducers see it.</summary>
/// <param name="Name">Its name; older maps have none.</param>
/// <param name="Tiles">One line for each row, with the characters of the palette.</param>
public sealed record MapLayout(
    [Between(0, ContentTexts.NameLengthMax)] string Name,
    [Between(MapRules.SideMin, MapRules.SideMax)]
    [Tiles(
        32,
        24,
        "# #596275 Wall",
        ". #e6dcc3 Floor",
        "+ #a5682a Door",
        "< #2e9e5b Entry",
        "> #d64545 Exit",
        "$ #f5c518 Treasure",
        ", #9ccc65 Grass",
        "T #33691e Tree",
        "~ #4a90d9 Water",
        "o #9e9e9e Pillar",
        "% #2b303b Rock"
    )]
        string Tiles
)
{
    // By the value of each Tile.
    private const string Symbols = "%#.+<>$,T~o";

    /// <exception cref="ArgumentException">The map is malformed.</exception>
    internal static MapLayout Of(Map map)
    {
        var tiles = map.Tiles.Span;
        if (
            tiles.IsEmpty
            || tiles.Length != map.Width * map.Height
            || tiles.ContainsAnyExceptInRange((byte)0, (byte)Tile.Pillar)
        )
        {
            throw new ArgumentException(MapRules.Check(map));
        }
        var text = new char[tiles.Length + map.Height - 1];
        Array.Fill(text, '\n');
        for (var cell = 0; cell < tiles.Length; cell++)
            text[cell + (cell / map.Width)] = Symbols[tiles[cell]];
        return new(map.Name, new string(text));
    }

    internal Map ToMap()
    {
        var rows = Tiles.Split('\n');
        var tiles = new byte[Tiles.Length - rows.Length + 1];
        var cell = 0;
        foreach (var symbol in string.Concat(rows))
            tiles[cell++] = (byte)Symbols.IndexOf(symbol);
        return new Map
        {
            Name = Name,
            Width = (byte)rows[0].Length,
            Height = (byte)rows.Length,
            Tiles = tiles,
        };
    }
}
