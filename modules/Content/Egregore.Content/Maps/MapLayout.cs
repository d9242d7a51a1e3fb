using Egregore.Content.Maps;

namespace Egregore.Content;

/// <summary>A standard map as the studio and reducers see it.</summary>
/// <param name="Name">Its name, if it has one.</param>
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
    // Indexed by the value of Tile.
    private const string Symbols = "%#.+<>$,T~o";

    /// <exception cref="ArgumentException">The map is malformed.</exception>
    internal static MapLayout Of(Map map)
    {
        var tiles = map.Tiles.ToArray();
        if (tiles is [] || tiles.Length != map.Width * map.Height || tiles.Max() >= Symbols.Length)
            throw new ArgumentException(MapRules.Check(map));
        var rows = tiles.Select(tile => Symbols[tile]).Chunk(map.Width);
        return new(map.Name, string.Join('\n', rows.Select(row => new string(row))));
    }

    internal Map ToMap()
    {
        var rows = Tiles.Split('\n');
        return new Map
        {
            Name = Name,
            Width = (byte)rows[0].Length,
            Height = (byte)rows.Length,
            Tiles = string.Concat(rows).Select(symbol => (byte)Symbols.IndexOf(symbol)).ToArray(),
        };
    }
}
