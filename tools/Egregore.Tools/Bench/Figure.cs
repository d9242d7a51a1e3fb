namespace Egregore.Bench;

/// <summary>What several runs of one measurement gave: the run in the middle, the lowest and the highest.</summary>
/// <param name="Middle">The median, which is the figure.</param>
/// <param name="Low">The lowest run.</param>
/// <param name="High">The highest run.</param>
public readonly record struct Figure(double Middle, double Low, double High)
{
    /// <summary>Whether several runs stand behind it.</summary>
    public bool HasSpread => Low < High;

    /// <summary>The figure of some runs; of an even number, the lower of the two in the middle.</summary>
    /// <exception cref="ArgumentException">There are no runs.</exception>
    public static Figure Of(IEnumerable<double> runs)
    {
        double[] sorted = [.. runs.Order()];
        return sorted.Length > 0
            ? new(sorted[(sorted.Length - 1) / 2], sorted[0], sorted[^1])
            : throw new ArgumentException("There is nothing to take the middle of.", nameof(runs));
    }

    /// <summary>The same in another unit.</summary>
    public Figure Times(double factor) => new(Middle * factor, Low * factor, High * factor);

    /// <summary>A figure of which only one run is known.</summary>
    public static Figure FromDouble(double value) => new(value, value, value);

    /// <inheritdoc cref="FromDouble"/>
    public static implicit operator Figure(double value) => FromDouble(value);
}
