using System.Collections.Immutable;
using System.ComponentModel;
using System.Globalization;

namespace Egregore;

/// <summary>An object of a Tiled map: a point, an area or a path, in units. Immutable.</summary>
/// <param name="id">Tiled's id, which is unique in the map.</param>
/// <param name="name">Its name.</param>
/// <param name="className">Its class.</param>
/// <param name="layer">The name of its layer.</param>
/// <param name="points">Its corners; at least one.</param>
/// <param name="isArea">Whether the corners enclose an area.</param>
/// <param name="properties">Its custom properties.</param>
[method: EditorBrowsable(EditorBrowsableState.Never)]
public sealed class MapObject(
    int id,
    string name,
    string className,
    string layer,
    ImmutableArray<Position> points,
    bool isArea,
    ImmutableArray<(string Name, string Value)> properties
)
{
    /// <summary>Tiled's id, which is unique in the map and stays the same when the map is edited.</summary>
    public int Id => id;

    /// <summary>Its name; empty if it has none.</summary>
    public string Name => name;

    /// <summary>Its class, which Tiled called type before version 1.9; empty if it has none.</summary>
    public string Class => className;

    /// <summary>The name of its layer.</summary>
    public string Layer => layer;

    /// <summary>The corners of an area or of a polyline, after rotation. A point has one, and an ellipse 32.</summary>
    public ImmutableArray<Position> Points => points;

    /// <summary>A point's position, or the centre of the box around the corners.</summary>
    public Position Position { get; } = CentreOf(points);

    /// <summary>Whether a position is in the area. A rectangle includes only its top and left edges.</summary>
    /// <returns>Always false for a point and a polyline.</returns>
    public bool Contains(Position position)
    {
        // The even-odd rule, in integers: count the edges that cross the ray to the right.
        var (x, y, isInside) = ((long)position.RawX, (long)position.RawY, false);
        for (var i = 0; isArea && i < points.Length; i++)
        {
            var (a, b) = (points[i], points[(i + 1) % points.Length]);
            (a, b) = a.RawY <= b.RawY ? (a, b) : (b, a);
            if (a.RawY <= y && y < b.RawY)
                isInside ^= (x - a.RawX) * ((long)b.RawY - a.RawY) < (y - a.RawY) * ((long)b.RawX - a.RawX);
        }
        return isInside;
    }

    /// <summary>
    /// A custom property as text, including those of its template and its tile; null if there is none. A reference to
    /// an object is its id, and a member of a class is named <c>property.member</c>.
    /// </summary>
    public string? Text(string property)
    {
        foreach (var (key, value) in properties)
        {
            if (key == property)
                return value;
        }
        return null;
    }

    /// <summary>A custom property as a number; null if there is none, or if it is not a number.</summary>
    public double? Number(string property) =>
        double.TryParse(Text(property), NumberStyles.Float, CultureInfo.InvariantCulture, out var number)
            ? number
            : null;

    /// <summary>Whether a custom property of type bool is present and checked.</summary>
    public bool Flag(string property) => Text(property) == "true";

    private static Position CentreOf(ImmutableArray<Position> points)
    {
        var (left, top, right, bottom) = (long.MaxValue, long.MaxValue, long.MinValue, long.MinValue);
        foreach (var point in points)
        {
            (left, right) = (Math.Min(left, point.RawX), Math.Max(right, point.RawX));
            (top, bottom) = (Math.Min(top, point.RawY), Math.Max(bottom, point.RawY));
        }
        return Position.FromRaw((int)((left + right) / 2), (int)((top + bottom) / 2), 0);
    }
}
