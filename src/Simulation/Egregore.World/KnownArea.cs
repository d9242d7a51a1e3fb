namespace Egregore.World;

/// <summary>A square of cells whose rows a client's copy has.</summary>
internal readonly record struct KnownArea(Cell Middle, long Radius)
{
    /// <summary>For a subscription to all rows.</summary>
    public static KnownArea Everywhere { get; } = new(default, long.MaxValue);

    public bool Contains(Cell cell) => Middle.DistanceTo(cell) <= Radius;
}
