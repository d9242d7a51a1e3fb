using System.Globalization;
using System.Numerics;

namespace Egregore.Tiled;

/// <summary>Reads a map, as specified at https://doc.mapeditor.org/en/stable/reference/tmx-map-format/.</summary>
internal sealed class MapReader
{
    /// <summary>The limit of <c>TileMap</c>.</summary>
    private const int SideMax = 10_000;

    private const int LayersMax = 1_000;
    private const int TilesetsMax = 1_000;
    private const int ObjectsMax = 20_000;
    private const int TileCost = 64;

    /// <summary>Above these bits of a global tile id are its flips, and a rotation that only hexagons have.</summary>
    private const uint IdMask = 0x0FFFFFFF;

    private readonly MapFiles _files;
    private readonly TiledMap _map;
    private readonly Dictionary<string, Tileset> _external = new(StringComparer.Ordinal);
    private readonly Dictionary<Element, (int First, Tileset Set)[]> _tilesets = [];
    private readonly List<(Layer Layer, List<Chunk> Chunks)> _tileLayers = [];
    private int _objectCount;

    private MapReader(MapFiles files, Element root) => (_files, _map) = (files, new TiledMap(root));

    /// <summary>Reads the map at a full path. The files are untrusted.</summary>
    /// <exception cref="TiledException">The map is invalid, too large or not orthogonal.</exception>
    public static TiledMap Read(string path, MapFiles files)
    {
        var root = files.Open(new Element(path, 1, ""), path)!;
        if (root.Name != "map" || root["tilewidth"] is null || root["width"] is null)
            throw root.Error("The file is not a Tiled map.");
        if (root["orientation"] is not (null or "orthogonal"))
        {
            throw root.Error(
                $"The map's orientation is {Element.Quote(root["orientation"])}. Only orthogonal maps are supported, "
                    + "because walls, paths and movement use a grid of rectangles."
            );
        }
        var reader = new MapReader(files, root);
        reader.ReadLayers(new Layer(root, [], IsVisible: true, default, new(1, 1), Vector4.One, Symbol: null));
        reader.PlaceChunks();
        return reader._map;
    }

    private void ReadLayers(Layer group)
    {
        foreach (var source in group.Source.Children)
        {
            if (source.Name is not ("layer" or "objectgroup" or "imagelayer" or "group"))
                continue;
            var layer = Combine(group, source);
            if (source.Name == "group")
            {
                ReadLayers(layer);
                continue;
            }
            if (_map.Layers.Count == LayersMax)
                throw source.Error($"The map has more than {LayersMax} layers.");
            layer = layer with { Objects = [.. source.All("object").Select(one => ReadObject(one, layer))] };
            _map.Layers.Add(layer);
            if (source.Name == "layer")
                _tileLayers.Add((layer, ReadChunks(layer)));
        }
    }

    private Layer Combine(Layer group, Element source)
    {
        string[] names = [.. group.Names, source["name"] ?? ""];
        _files.Budget.Spend(names.Sum(name => name.Length + 1.0), source);
        var properties = new Properties(_files.Budget).Add(source.Child("properties"));
        var collides = properties.Collides
            ?? (names[^1].ToLowerInvariant() is "collision" or "collisions" or "walls" ? true : null);
        var tint = source.Colour("tintcolor") ?? uint.MaxValue;
        var alpha = (tint >> 24) * (float)Math.Clamp(source.Number("opacity", 1), 0, 1);
        // Before Tiled 0.15, an image layer had a position in place of an offset.
        var (x, y) = source.Name == "imagelayer" ? (source.Number("x"), source.Number("y")) : (0, 0);
        return new Layer(
            source,
            names,
            group.IsVisible && source.Flag("visible") != false,
            new(group.Offset.X + source.Number("offsetx", x), group.Offset.Y + source.Number("offsety", y)),
            new(Scroll(group.Parallax.X, "parallaxx"), Scroll(group.Parallax.Y, "parallaxy")),
            group.Tint * new Vector4((byte)(tint >> 16), (byte)(tint >> 8), (byte)tint, alpha) / byte.MaxValue,
            properties.Symbol(source)
                ?? (
                    collides is null ? group.Symbol
                    : collides.Value ? Properties.Wall
                    : null
                )
        );

        double Scroll(double outer, string attribute) =>
            Math.Clamp(outer * source.Number(attribute, 1), -SideMax, SideMax);
    }

    private List<Chunk> ReadChunks(Layer layer)
    {
        var data = layer.Source.Child("data") ?? layer.Source;
        var parts = IsInfinite ? data.All("chunk").Select(chunk => (chunk, chunk)) : [(layer.Source, data)];
        List<Chunk> chunks = [];
        foreach (var (frame, part) in parts)
        {
            var (width, height) = (frame.Size("width"), frame.Size("height"));
            _files.Budget.Spend((double)width * height, frame);
            var ids = LayerData.Decode(part, data["compression"], data["encoding"] == "base64", width * height)
                ?? throw part.Error(
                    $"The layer {Element.Quote(layer.Names[^1])} is damaged: its data is not {width} by {height} tiles."
                );
            chunks.Add(new Chunk(frame.Integer("x"), frame.Integer("y"), width, ids));
        }
        return chunks;
    }

    private bool IsInfinite => _map.Source.Flag("infinite") == true;

    /// <summary>Finds the map's extent, and gives each tile layer one array of that size.</summary>
    private void PlaceChunks()
    {
        var (left, top, right, bottom) = (int.MaxValue, int.MaxValue, int.MinValue, int.MinValue);
        foreach (var (x, y, _) in _tileLayers.SelectMany(one => IsInfinite ? one.Chunks : []).SelectMany(TilesOf))
            (left, top, right, bottom) = (Math.Min(left, x), Math.Min(top, y), Math.Max(right, x), Math.Max(bottom, y));
        var (_, _, width, height) = _map.Bounds =
            left <= right
                ? (left, top, right - left + 1, bottom - top + 1)
                : (0, 0, _map.Source.Size("width"), _map.Source.Size("height"));
        if (width > SideMax || height > SideMax)
            throw _map.Source.Error($"The map is {width} by {height} tiles; each side may have up to {SideMax}.");
        foreach (var (layer, chunks) in _tileLayers)
        {
            _files.Budget.Spend(width * height, layer.Source);
            layer.Cells = new int[width * height];
            foreach (var (x, y, id) in chunks.SelectMany(TilesOf))
            {
                var (column, row) = (x - _map.Bounds.Left, y - _map.Bounds.Top);
                if ((uint)column >= width || (uint)row >= height)
                    continue;
                var cell = layer.Cells[(row * width) + column] = CellOf(id, _map.Source, layer);
                if (cell == 0 && _map.Warnings.Count == 0)
                    WarnOfTile(layer.Source, $"The tile at {x}, {y} in the layer {Element.Quote(layer.Names[^1])}");
            }
        }
    }

    private static IEnumerable<(int X, int Y, uint Id)> TilesOf(Chunk chunk)
    {
        for (var i = 0; i < chunk.Ids.Length; i++)
        {
            if ((chunk.Ids[i] & IdMask) != 0)
                yield return (chunk.X + (i % chunk.Width), chunk.Y + (i / chunk.Width), chunk.Ids[i]);
        }
    }

    private TiledObject ReadObject(Element own, Layer layer)
    {
        if (++_objectCount > ObjectsMax)
            throw own.Error($"The map has more than {ObjectsMax} objects.");
        var template = own["template"] is { } path ? _files.Open(own, _files.Resolve(own, path)) : null;
        var inherited = template is null ? null : template.Child("object") ?? throw template.Error("It has no object.");
        // A template's tile id refers to the template's own tileset.
        var owner = own["gid"] is null ? template : _map.Source;
        foreach (var (name, value) in inherited?.Attributes ?? [])
        {
            _files.Budget.Spend(name.Length + value.Length + TileCost, own);
            own.Attributes.TryAdd(name, value);
        }

        var cell = 0;
        if (own["gid"] is { } text)
        {
            cell = uint.TryParse(text, CultureInfo.InvariantCulture, out var id) ? CellOf(id, owner!, layer) : 0;
            if (cell == 0 && _map.Warnings.Count == 0)
                WarnOfTile(own, $"The tile of object {own.Integer("id")}");
        }
        var tile = _map.TileOf(cell);
        var properties = new Properties(_files.Budget)
            .Add(tile?.PropertyList)
            .Add(inherited?.Child("properties"))
            .Add(own.Child("properties"));
        var box = Shapes.BoxOf(own, tile);
        var (outline, isClosed) = Shapes.OutlineOf(own, inherited, box, _files.Budget);
        var type = own.Class ?? tile?.Source?.Class ?? "";
        _files.Budget.Spend(type.Length + layer.Names[^1].Length, own);
        return new TiledObject(own, type, properties, cell, box, outline, isClosed);
    }

    private void WarnOfTile(Element place, string subject) =>
        _map.Warnings.Add(place.Error($"{subject} is in no tileset. It is left out, and so are others like it."));

    /// <summary>Converts a global tile id; 0 if no tileset has it.</summary>
    /// <param name="id">The id with its flips.</param>
    /// <param name="owner">The map or the template whose tilesets count.</param>
    /// <param name="layer">The layer that uses the tile.</param>
    private int CellOf(uint id, Element owner, Layer layer)
    {
        var sets = TilesetsOf(owner);
        var (low, high) = (0, sets.Length);
        while (low < high)
        {
            var middle = (low + high) / 2;
            (low, high) = sets[middle].First <= (id & IdMask) ? (middle + 1, high) : (low, middle);
        }
        if (low == 0 || Use(sets[low - 1].Set, (int)(id & IdMask) - sets[low - 1].First) is not { } tile)
            return 0;
        if (layer.IsVisible && tile.Frames is null)
        {
            tile.IsDrawn = true;
            tile.Frames = [];
            foreach (var frame in tile.Source?.Child("animation")?.Children ?? [])
            {
                if (Use(tile.Set, frame.Integer("tileid")) is not { } shown)
                    continue;
                shown.IsDrawn = true;
                tile.Frames.Add((shown, Math.Max(frame.Integer("duration"), 1)));
            }
        }
        return (tile.Number << TiledMap.FlipBits) | (int)(id >> (32 - TiledMap.FlipBits));
    }

    private Tile? Use(Tileset set, int id)
    {
        if (set.Used.TryGetValue(id, out var tile) || !set.Has(id))
            return tile;
        _files.Budget.Spend(TileCost + (set.Source["name"]?.Length ?? 0), set.Source);
        _map.Tiles.Add(new Tile(set, id, _map.Tiles.Count + 1, _files.Budget));
        return set.Used[id] = _map.Tiles[^1];
    }

    /// <summary>The tilesets of a map or a template, ordered by their first global ids.</summary>
    private (int First, Tileset Set)[] TilesetsOf(Element owner)
    {
        if (_tilesets.TryGetValue(owner, out var sets))
            return sets;
        if (owner.All("tileset").Count() > TilesetsMax)
            throw owner.Error($"The map has more than {TilesetsMax} tilesets.");
        var listed = owner.All("tileset").Select(one => (First: one.Size("firstgid"), Set: ReadTileset(one)));
        return _tilesets[owner] = [.. listed.OrderBy(one => one.First)];
    }

    private Tileset ReadTileset(Element entry)
    {
        if (entry["source"] is not { } source)
            return new Tileset(entry, isMissing: false);
        var path = _files.Resolve(entry, source);
        if (_external.TryGetValue(path, out var set))
            return set;
        var root = _files.Open(entry, path);
        if (root is not null && (root["tilewidth"] is null || root["orientation"] is not null))
            throw root.Error("The file is not a Tiled tileset.");
        entry.Attributes["name"] = Path.GetFileNameWithoutExtension(path);
        return _external[path] = new Tileset(root ?? entry, isMissing: root is null);
    }

    private sealed record Chunk(int X, int Y, int Width, uint[] Ids);
}
