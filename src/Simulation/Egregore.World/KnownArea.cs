namespace Egregore.World;

/// <summary>A square of cells whose rows are all in a client's cache.</summary>
internal readonly record struct KnownArea(Cell Middle, long Radius)
{
    /// <summary>The area of a subscription to all rows.</summary>
    public static KnownArea Everywhere { get; } = new(default, long.MaxValue);

    public bool Contains(Cell cell) => Middle.DistanceTo(cell) <= Radius;
}
