namespace Egregore;

/// <summary>
/// The rectangle along the ground that a seat's screen shows. A game returns it from <c>SightOf</c>. NaN and negative
/// sizes count as 0, and sizes above 256 units as 256.
/// </summary>
/// <param name="HalfWidth">How far the seat sees to each side along X, in units.</param>
/// <param name="HalfHeight">How far it sees to each side along Y, or along Z in a 3D game.</param>
public readonly record struct Sight(double HalfWidth, double HalfHeight)
{
    /// <summary>A square.</summary>
    /// <param name="range">How far the seat sees to each side on both axes, in units.</param>
    public Sight(double range)
        : this(range, range) { }

    /// <summary>The rectangle's centre. Default null: the seat's position, or a spectator's camera.</summary>
    public Position? Centre { get; init; }

    /// <summary>A square that reaches this many units to each side.</summary>
    public static implicit operator Sight(double range) => new(range);
}
