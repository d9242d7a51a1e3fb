namespace Egregore.Tiled;

/// <summary>An image that a tileset, a tile or a layer names. Its path is resolved only if it is drawn.</summary>
/// <param name="Place">The element that names it.</param>
/// <param name="Source">The path as it is written there.</param>
/// <param name="Transparent">The colour that stands for transparency, as AARRGGBB.</param>
internal sealed record Image(Element Place, string? Source, uint? Transparent)
{
    /// <summary>Null if the image's data is embedded, or if there is no image.</summary>
    public string? Source { get; } =
        Source?.StartsWith("data:", StringComparison.Ordinal) == true ? null
        : Source?.Length > MapFiles.PathLengthMax ? throw Place.Error("The image's path is too long.")
        : Source;

    public static Image? Of(Element? owner) =>
        owner?.Child("image") is { } xml ? new(xml, xml["source"], xml.Colour("trans"))
        : owner?["image"] is { } source ? new(owner, source, owner.Colour("transparentcolor"))
        : null;
}

/// <summary>A sheet of tiles, or a collection of images.</summary>
internal sealed class Tileset
{
    private readonly Dictionary<int, Element> _tiles = [];

    /// <param name="source">The tileset's element; an empty one if its file is missing.</param>
    /// <param name="isMissing">Whether it is missing. It then has every tile, and no image.</param>
    public Tileset(Element source, bool isMissing)
    {
        (Source, Sheet) = (source, Image.Of(source));
        Count =
            isMissing ? int.MaxValue
            : Sheet is null ? 0
            : source.Integer("tilecount") is > 0 and var count ? count
            : int.MaxValue;
        foreach (var tile in source.All("tile"))
            _tiles[tile.Integer("id")] = tile;
        // Before Tiled 1.2, JSON had objects with the ids as keys.
        foreach (var tile in source.Child("tiles")?.Children ?? [])
            _tiles[(int)tile.ToNumber(tile.Name, "A tile's id")] = tile;
    }

    public Element Source { get; }

    /// <summary>Null for a collection.</summary>
    public Image? Sheet { get; }

    /// <summary>The tiles that the map uses, by their ids.</summary>
    public Dictionary<int, Tile> Used { get; } = [];

    private int Count { get; }

    public bool Has(int id) => id >= 0 && (id < Count || _tiles.ContainsKey(id));

    /// <summary>What the tileset says about one tile; null if nothing.</summary>
    public Element? Describe(int id) => _tiles.GetValueOrDefault(id);
}

/// <summary>A tile that the map uses.</summary>
internal sealed class Tile
{
    public Tile(Tileset set, int id, int number, Budget budget)
    {
        (Set, Id, Number, Source) = (set, id, number, set.Describe(id));
        PropertyList = Source?.Child("properties") ?? set.Source.Child("tileproperties")?.Child($"{id}");
        var properties = new Properties(budget).Add(PropertyList);
        Symbol = properties.Symbol(PropertyList ?? set.Source);
        Collides = properties.Collides ?? Source?.Child("objectgroup")?.Child("object") is not null;
    }

    public Tileset Set { get; }

    public int Id { get; }

    /// <summary>Its place in <see cref="TiledMap.Tiles"/>, from 1.</summary>
    public int Number { get; }

    public Element? Source { get; }

    public Element? PropertyList { get; }

    public char? Symbol { get; }

    /// <summary>Whether it has the property <c>collides</c>, or else a shape from Tiled's collision editor.</summary>
    public bool Collides { get; }

    /// <summary>Whether a visible layer shows it. Other tiles need no image.</summary>
    public bool IsDrawn { get; set; }

    /// <summary>Its animation. Null until a visible layer uses the tile itself.</summary>
    public List<(Tile Tile, int DurationMs)>? Frames { get; set; }

    /// <summary>Its width or its height in pixels, as far as the tileset says.</summary>
    public double SizeOf(string side) =>
        Set.Sheet is null && Source is { } own
            ? own.Number(side, own.Child("image")?.Number(side) ?? own.Number("image" + side))
            : Set.Source.Number("tile" + side);
}
