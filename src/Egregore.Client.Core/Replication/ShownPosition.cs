namespace Egregore.Client.Core;

/// <summary>Where a player is drawn, in 1/256 unit, with fractions.</summary>
public readonly record struct ShownPosition(double X, double Y, double Z)
{
    /// <summary>After this long, about a third of a smoothed error is left.</summary>
    internal const double GlideMs = 50;

    // Smoothing an error of more than four units would look worse than a jump.
    private const double GlideMax = 1_024;

    /// <summary>Only the type's name, since the generated text would add to every page's download.</summary>
    public override string ToString() => nameof(ShownPosition);

    /// <summary>Interpolates between two positions, by a fraction from 0 to 1.</summary>
    public static ShownPosition Between(Position from, Position to, double fraction) =>
        new(
            from.RawX + (((double)to.RawX - from.RawX) * fraction),
            from.RawY + (((double)to.RawY - from.RawY) * fraction),
            from.RawZ + (((double)to.RawZ - from.RawZ) * fraction)
        );

    /// <summary>The sum of two vectors.</summary>
    public static ShownPosition operator +(ShownPosition a, ShownPosition b) => new(a.X + b.X, a.Y + b.Y, a.Z + b.Z);

    /// <summary>The difference of two vectors.</summary>
    public static ShownPosition operator -(ShownPosition a, ShownPosition b) => new(a.X - b.X, a.Y - b.Y, a.Z - b.Z);

    /// <summary>The scaled vector.</summary>
    public static ShownPosition operator *(ShownPosition a, double part) => new(a.X * part, a.Y * part, a.Z * part);

    /// <summary>The distance from the origin.</summary>
    public double Length => Math.Sqrt((X * X) + (Y * Y) + (Z * Z));

    /// <summary>The part of a smoothed error that is left after a time.</summary>
    internal static double ErrorLeftAfter(double passedMs) => GlideMs / (GlideMs + passedMs);

    /// <summary>Returns the error, or zero if it is too large to smooth.</summary>
    internal static ShownPosition Smoothed(ShownPosition error) => error.Length > GlideMax ? default : error;
}
