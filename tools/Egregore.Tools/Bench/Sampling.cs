namespace Egregore.Tools.Bench;

/// <summary>Repeats a measurement.</summary>
public static class Sampling
{
    /// <summary>Runs once to warm up, then <paramref name="repeats"/> times, and returns the median.</summary>
    /// <param name="repeats">The number of runs, at least 1. An odd number gives a true median.</param>
    /// <param name="measure">Does one run, and returns its result.</param>
    /// <param name="warmUps">The number of warm-up runs.</param>
    public static double Median(int repeats, Func<double> measure, int warmUps = 1)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(repeats, 1);
        for (var i = 0; i < warmUps; i++)
            measure();
        var values = new double[repeats];
        for (var i = 0; i < repeats; i++)
            values[i] = measure();
        return Middle(values);
    }

    /// <summary>Interleaves several measurements, so that background load affects all of them equally.</summary>
    /// <param name="repeats">The number of measured rounds, at least 1.</param>
    /// <param name="warmUps">The number of warm-up rounds.</param>
    /// <param name="measures">For each measurement, a function that does one run and returns its result.</param>
    /// <returns>One result per measurement, in the same order.</returns>
    public static async Task<Figure[]> InterleavedAsync(int repeats, int warmUps, params Func<Task<double>>[] measures)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(repeats, 1);
        var runs = new double[measures.Length][];
        for (var i = 0; i < measures.Length; i++)
            runs[i] = new double[repeats];
        for (var round = -warmUps; round < repeats; round++)
        {
            for (var i = 0; i < measures.Length; i++)
            {
                var run = await measures[i]().ConfigureAwait(false);
                if (round >= 0)
                    runs[i][round] = run;
            }
        }
        return [.. runs.Select(Figure.Of)];
    }

    /// <summary>The median. For an even count, it is the lower of the two middle values.</summary>
    public static double Middle(IEnumerable<double> values) => Figure.Of(values).Middle;
}
