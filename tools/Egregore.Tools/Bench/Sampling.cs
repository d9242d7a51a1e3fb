namespace Egregore.Bench;

/// <summary>Repeats a measurement.</summary>
public static class Sampling
{
    /// <summary>
    /// Runs once to warm up, then <paramref name="repeats"/> times, and gives the result in the middle.
    /// </summary>
    /// <param name="repeats">1 or more; odd numbers have a middle.</param>
    /// <param name="measure">One run, and its figure.</param>
    /// <param name="warmUps">Runs before the first that counts.</param>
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

    /// <summary>
    /// Runs several measurements in turns, so that what else the machine does meets all of them alike.
    /// </summary>
    /// <param name="repeats">Rounds that count, 1 or more.</param>
    /// <param name="warmUps">Rounds before the first that counts.</param>
    /// <param name="measures">One run of each, and its figure.</param>
    /// <returns>A figure for each, in their order.</returns>
    public static async Task<Figure[]> InTurnsAsync(int repeats, int warmUps, params Func<Task<double>>[] measures)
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

    /// <summary>The value in the middle; of an even number, the lower of the two.</summary>
    public static double Middle(IEnumerable<double> values) => Figure.Of(values).Middle;
}
