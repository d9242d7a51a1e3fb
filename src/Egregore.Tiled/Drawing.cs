using System.Text.Json;

namespace Egregore.Tiled;

/// <summary>Writes a map in the one form that pages read. web/src/maps/drawing.ts declares and documents it.</summary>
internal static class Drawing
{
    /// <param name="map">The map.</param>
    /// <param name="rows">Its characters.</param>
    /// <param name="fileOf">Returns the name under which a page finds an image.</param>
    /// <param name="missing">The tilesets and templates that were not found.</param>
    public static byte[] Write(TiledMap map, string[] rows, Func<Image, string> fileOf, IEnumerable<string> missing)
    {
        var (left, top) = ((double)map.Bounds.Left * map.TileWidth, (double)map.Bounds.Top * map.TileHeight);
        var order = map.Source["renderorder"] ?? "";
        Dictionary<Image, int> images = [];
        using var bytes = new MemoryStream();
        using var json = new Utf8JsonWriter(bytes);
        json.WriteStartObject();
        Numbers(("width", map.Bounds.Width), ("height", map.Bounds.Height));
        Numbers(("tileWidth", map.TileWidth), ("tileHeight", map.TileHeight));
        Numbers(("parallaxX", map.Source.Number("parallaxoriginx") - left));
        Numbers(("parallaxY", map.Source.Number("parallaxoriginy") - top));
        json.WriteBoolean("isLeftward", order.StartsWith("left", StringComparison.Ordinal));
        json.WriteBoolean("isUpward", order.EndsWith("up", StringComparison.Ordinal));
        if (map.Source.Colour("backgroundcolor") is { } background)
            json.WriteString("background", $"#{uint.RotateLeft(background, 8):x8}");
        List("rows", rows, json.WriteStringValue);
        List("missing", missing, json.WriteStringValue);
        Objects("layers", map.Layers, WriteLayer);
        Objects("tiles", map.Tiles, WriteTile);
        Objects("images", images.OrderBy(one => one.Value).Select(one => one.Key), WriteImage);
        json.WriteEndObject();
        json.Flush();
        return bytes.ToArray();

        void WriteLayer(Layer layer)
        {
            List("names", layer.Names, json.WriteStringValue);
            // Cells are already relative to the map's corner.
            var (x, y) = layer.Cells is null
                ? (layer.Offset.X - left, layer.Offset.Y - top)
                : (layer.Offset.X, layer.Offset.Y);
            Numbers(("x", x), ("y", y), ("parallaxX", layer.Parallax.X), ("parallaxY", layer.Parallax.Y));
            Numbers(("opacity", layer.Tint.W));
            List("tint", [layer.Tint.X, layer.Tint.Y, layer.Tint.Z], json.WriteNumberValue);
            if (!layer.IsVisible)
                return;
            if (layer.Cells is not null)
                List("cells", layer.Cells, json.WriteNumberValue);
            var sprites = layer.Objects.Where(one => one.Cell != 0 && one.Source.Flag("visible") != false);
            var isByIndex = layer.Source["draworder"] == "index";
            Objects("sprites", sprites.OrderBy(one => isByIndex ? 0 : one.Source.Number("y")), WriteSprite);
            // An image layer without an image has an empty source.
            if (Image.Of(layer.Source) is { } image && (image.Source is not null || image.Place.Children.Count > 0))
            {
                Refer(image);
                json.WriteBoolean("repeatsX", layer.Source.Flag("repeatx") == true);
                json.WriteBoolean("repeatsY", layer.Source.Flag("repeaty") == true);
            }
        }

        void WriteSprite(TiledObject sprite)
        {
            var (source, box) = (sprite.Source, sprite.Box);
            Numbers(("cell", sprite.Cell), ("x", source.Number("x")), ("y", source.Number("y")));
            Numbers(("left", box.Left), ("top", box.Top), ("width", box.Width), ("height", box.Height));
            Numbers(("degrees", source.Number("rotation")));
        }

        void WriteTile(Tile tile)
        {
            var set = tile.Set.Source;
            json.WriteString("name", $"{set["name"]} {tile.Id}");
            json.WriteString("class", tile.Source?.Class ?? "");
            if (!tile.IsDrawn || (tile.Set.Sheet ?? Image.Of(tile.Source)) is not { } image)
                return;
            Refer(image);
            if (tile.Set.Sheet is null)
            {
                var own = tile.Source!;
                List(
                    "part",
                    [own.Number("x"), own.Number("y"), own.Number("width"), own.Number("height")],
                    json.WriteNumberValue
                );
            }
            else
            {
                int[] sheet =
                [
                    tile.Id,
                    set.Size("tilewidth"),
                    set.Size("tileheight"),
                    set.Integer("margin"),
                    set.Integer("spacing"),
                ];
                List("sheet", sheet, json.WriteNumberValue);
            }
            if (set.Child("tileoffset") is { } offset)
                Numbers(("offsetX", offset.Number("x")), ("offsetY", offset.Number("y")));
            json.WriteBoolean("fillsCell", set["tilerendersize"] == "grid");
            json.WriteBoolean("keepsAspect", set["fillmode"] == "preserve-aspect-fit");
            if (tile.Frames is [_, ..])
                Objects("frames", tile.Frames, frame => Numbers(("tile", frame.Tile.Number), ("ms", frame.DurationMs)));
        }

        void WriteImage(Image image)
        {
            json.WriteString("file", fileOf(image));
            if (image.Transparent is { } colour)
                Numbers(("transparent", colour & 0xFFFFFF));
        }

        void Refer(Image image)
        {
            images.TryAdd(image, images.Count);
            Numbers(("image", images[image]));
        }

        void Numbers(params ReadOnlySpan<(string Name, double Value)> fields)
        {
            foreach (var (name, value) in fields)
                json.WriteNumber(name, value);
        }

        void List<T>(string name, IEnumerable<T> items, Action<T> write)
        {
            json.WriteStartArray(name);
            foreach (var item in items)
                write(item);
            json.WriteEndArray();
        }

        void Objects<T>(string name, IEnumerable<T> items, Action<T> write) => List(name, items, item =>
            {
                json.WriteStartObject();
                write(item);
                json.WriteEndObject();
            });
    }
}
