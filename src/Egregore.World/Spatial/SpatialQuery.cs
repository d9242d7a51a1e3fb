namespace Egregore.World;

/// <summary>
/// The shape of a spatial query: all points within a radius of a line segment. If both ends are equal, that is a circle
/// or a sphere. It uses only operations that IEEE 754 rounds exactly, so all machines agree.
/// </summary>
/// <exception cref="ArgumentOutOfRangeException">The radius is negative or NaN.</exception>
internal readonly struct SpatialQuery(Position from, Position to, double radius)
{
    private readonly int _rawRadius = Position.RawRadius(radius);

    /// <summary>The cells that the shape may touch.</summary>
    /// <param name="isFlat">Whether the game is 2D.</param>
    /// <param name="marginRaw">Widens the shape, in 1/256 unit.</param>
    public CellRange CellsIn(bool isFlat, long marginRaw = 0)
    {
        var reach = _rawRadius + marginRaw;
        return CellRange.Around(from, reach, isFlat).Union(CellRange.Around(to, reach, isFlat));
    }

    /// <summary>The shape with a radius that is larger by 0 or more units.</summary>
    public SpatialQuery Widened(double units) => new(from, to, radius + units);

    /// <summary>
    /// The value by which matches are sorted: the distance from the centre, or the progress along the segment. Null for
    /// a position outside of the shape.
    /// </summary>
    public double? Measure(Position at)
    {
        if (from == to)
            return at.IsWithinRaw(_rawRadius, from) ? at.DistanceTo(from) : null;
        var (x, y, z) = (to.X - from.X, to.Y - from.Y, to.Z - from.Z);
        var along =
            (((at.X - from.X) * x) + ((at.Y - from.Y) * y) + ((at.Z - from.Z) * z)) / ((x * x) + (y * y) + (z * z));
        var part = Math.Clamp(along, 0, 1);
        return at.DistanceTo(from.X + (x * part), from.Y + (y * part), from.Z + (z * part)) <= radius ? along : null;
    }
}
