using Egregore.World;

namespace Egregore.Peer;

/// <summary>Where a player is drawn, in 1/256 unit and parts of it.</summary>
public readonly record struct ShownPosition(double X, double Y, double Z)
{
    /// <summary>After this long, about a third of a smoothed error is left.</summary>
    internal const double GlideMs = 50;

    // Gliding over more than four units would look worse than a jump.
    private const double GlideMax = 1_024;

    /// <summary>The type's name: pages would load the compiler's text, with all values, for nobody.</summary>
    public override string ToString() => nameof(ShownPosition);

    /// <summary>On the way from one place to another, 0 to 1.</summary>
    public static ShownPosition Between(Position from, Position to, double fraction) =>
        new(
            from.RawX + (((double)to.RawX - from.RawX) * fraction),
            from.RawY + (((double)to.RawY - from.RawY) * fraction),
            from.RawZ + (((double)to.RawZ - from.RawZ) * fraction)
        );

    /// <summary>Both, axis by axis.</summary>
    public static ShownPosition operator +(ShownPosition a, ShownPosition b) => new(a.X + b.X, a.Y + b.Y, a.Z + b.Z);

    /// <summary>The way from <paramref name="b"/> to <paramref name="a"/>.</summary>
    public static ShownPosition operator -(ShownPosition a, ShownPosition b) => new(a.X - b.X, a.Y - b.Y, a.Z - b.Z);

    /// <summary>A part of it.</summary>
    public static ShownPosition operator *(ShownPosition a, double part) => new(a.X * part, a.Y * part, a.Z * part);

    /// <summary>How far it is from the origin.</summary>
    public double Length => Math.Sqrt((X * X) + (Y * Y) + (Z * Z));

    /// <summary>The part of a smoothed error that is left after a time.</summary>
    internal static double ErrorLeftAfter(double passedMs) => GlideMs / (GlideMs + passedMs);

    /// <summary>An error, or none if it is too large to glide over.</summary>
    internal static ShownPosition Smoothed(ShownPosition error) => error.Length > GlideMax ? default : error;
}
