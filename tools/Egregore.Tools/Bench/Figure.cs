namespace Egregore.Tools.Bench;

/// <summary>The median, minimum and maximum of several runs of one measurement.</summary>
/// <param name="Middle">The median, which is the reported value.</param>
/// <param name="Low">The lowest run.</param>
/// <param name="High">The highest run.</param>
public readonly record struct Figure(double Middle, double Low, double High)
{
    /// <summary>Whether the runs gave different values.</summary>
    public bool HasSpread => Low < High;

    /// <summary>Summarizes runs. For an even count, the median is the lower of the two middle values.</summary>
    /// <exception cref="ArgumentException">There are no runs.</exception>
    public static Figure Of(IEnumerable<double> runs)
    {
        double[] sorted = [.. runs.Order()];
        return sorted.Length > 0
            ? new(sorted[(sorted.Length - 1) / 2], sorted[0], sorted[^1])
            : throw new ArgumentException("At least one run is required.", nameof(runs));
    }

    /// <summary>Scales all three values, to convert them to another unit.</summary>
    public Figure Times(double factor) => new(Middle * factor, Low * factor, High * factor);

    /// <summary>Creates a result from a single run.</summary>
    public static Figure FromDouble(double value) => new(value, value, value);

    /// <inheritdoc cref="FromDouble"/>
    public static implicit operator Figure(double value) => FromDouble(value);
}
