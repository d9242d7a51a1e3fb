using Box = (double Left, double Top, double Width, double Height);

namespace Egregore.Tiled;

/// <summary>The geometry of objects.</summary>
internal static class Shapes
{
    private const int EllipseCorners = 32;
    private const int CornerCost = 16;
    private static readonly string[] Kinds = ["polygon", "polyline", "ellipse", "point"];

    /// <summary>An object's rectangle, relative to its position. A tile's tileset sets its alignment.</summary>
    public static Box BoxOf(Element source, Tile? tile)
    {
        var (width, height) = (source.Number("width"), source.Number("height"));
        if (source["gid"] is null)
            return (0, 0, width, height);
        if (tile is not null && (width == 0 || height == 0))
            (width, height) = (tile.SizeOf("width"), tile.SizeOf("height"));
        var (x, y) = tile?.Set.Source["objectalignment"] switch
        {
            "topleft" => (0, 0),
            "top" => (0.5, 0),
            "topright" => (1, 0),
            "left" => (0, 0.5),
            "center" => (0.5, 0.5),
            "right" => (1, 0.5),
            "bottom" => (0.5, 1),
            "bottomright" => (1, 1),
            _ => (0.0, 1.0),
        };
        return (-x * width, -y * height, width, height);
    }

    /// <summary>An object's corners in its layer, in pixels.</summary>
    public static (Point[] Corners, bool IsClosed) OutlineOf(Element source, Element? template, Box box, Budget budget)
    {
        var owner = Kinds.Any(kind => source.Child(kind) is not null) ? source : template ?? source;
        var kind = Array.Find(Kinds, kind => owner.Child(kind) is not null || source.Flag(kind) == true);
        var (left, top, width, height) = box;
        var corners = kind switch
        {
            "polygon" or "polyline" when owner.Child(kind) is { } list => CornersOf(list, budget),
            _ when kind == "point" || (width == 0 && height == 0) => [],
            "ellipse" =>
            [
                .. Enumerable
                    .Range(0, EllipseCorners)
                    .Select(i => double.SinCosPi(2.0 * i / EllipseCorners))
                    .Select(at => new Point(width / 2 * (1 + at.CosPi), height / 2 * (1 + at.SinPi))),
            ],
            _ => [new(left, top), new(left + width, top), new(left + width, top + height), new(left, top + height)],
        };
        budget.Spend(corners.Length * CornerCost, source);
        var (x, y, (sin, cos)) = (
            source.Number("x"),
            source.Number("y"),
            double.SinCosPi(source.Number("rotation") / 180)
        );
        var turned = corners
            .DefaultIfEmpty()
            .Select(at => new Point(x + (at.X * cos) - (at.Y * sin), y + (at.X * sin) + (at.Y * cos)));
        return ([.. turned], kind != "polyline" && corners.Length > 2);
    }

    /// <summary>The tiles whose centres are in a shape. If there are none, those that its outline crosses.</summary>
    /// <param name="corners">In tiles.</param>
    /// <param name="isClosed">Whether it has an inside.</param>
    /// <param name="map">The map to which the result is clipped.</param>
    /// <param name="spend">Charges the map's budget.</param>
    public static List<(int X, int Y)> Cover(Point[] corners, bool isClosed, TiledMap map, Action<double> spend)
    {
        var (_, _, width, height) = map.Bounds;
        var (left, right) = (Clip(corners.Min(at => at.X), width), Clip(corners.Max(at => at.X), width));
        var (top, bottom) = (Clip(corners.Min(at => at.Y), height), Clip(corners.Max(at => at.Y), height));
        List<(int, int)> covered = [];
        for (var y = top; isClosed && y <= bottom; y++)
        {
            spend(corners.Length + right - left);
            // The row's centre line enters and leaves the shape at these points, in turn.
            var crossings = Edges()
                .Where(edge => (edge.From.Y > y + 0.5) != (edge.To.Y > y + 0.5))
                .Select(e => e.From.X + ((y + 0.5 - e.From.Y) * (e.To.X - e.From.X) / (e.To.Y - e.From.Y)))
                .Order();
            foreach (var span in crossings.Chunk(2))
            {
                for (var x = Clip(span[0], width); x < width && x + 0.5 < span[1]; x++)
                {
                    if (x + 0.5 >= span[0])
                        covered.Add((x, y));
                }
            }
        }
        if (covered.Count > 0)
            return covered;

        // Just inside the shape, so that an edge on the border of two tiles marks only one.
        const double Inset = 1e-6;
        var centre = new Point(corners.Average(at => at.X), corners.Average(at => at.Y));
        foreach (var (from, to) in Edges().DefaultIfEmpty((corners[0], corners[0])))
        {
            var steps = Math.Ceiling(4 * Math.Max(Math.Abs(to.X - from.X), Math.Abs(to.Y - from.Y))) + 1;
            spend(steps);
            for (var i = 0; i <= steps; i++)
            {
                var (x, y) = (double.Lerp(from.X, to.X, i / steps), double.Lerp(from.Y, to.Y, i / steps));
                (x, y) = (x + (Math.Sign(centre.X - x) * Inset), y + (Math.Sign(centre.Y - y) * Inset));
                if (x >= 0 && x < width && y >= 0 && y < height)
                    covered.Add(((int)x, (int)y));
            }
        }
        return covered;

        IEnumerable<(Point From, Point To)> Edges() =>
            corners.Zip(isClosed ? corners.Skip(1).Append(corners[0]) : corners.Skip(1));

        static int Clip(double at, int side) => (int)Math.Clamp(at, 0, side - 1);
    }

    private static Point[] CornersOf(Element list, Budget budget)
    {
        budget.Spend(list["points"]?.Length ?? 0, list);
        return list["points"] is { } text
            ?
            [
                .. text.Split([' ', ','], StringSplitOptions.RemoveEmptyEntries)
                    .Select(number => list.ToNumber(number, "A corner"))
                    .Chunk(2)
                    .Select(pair => new Point(pair[0], pair[^1])),
            ]
            : [.. list.Children.Select(corner => new Point(corner.Number("x"), corner.Number("y")))];
    }
}
