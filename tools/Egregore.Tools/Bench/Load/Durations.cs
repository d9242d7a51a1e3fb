namespace Egregore.Tools.Bench.Load;

/// <summary>A histogram of durations, to a tenth of a millisecond. Adding to it allocates nothing.</summary>
internal sealed class Durations
{
    private const int BucketsPerMs = 10;

    // A longer duration counts as this long.
    private const int MsMax = 1_000;

    /// <summary>The number of durations in each bucket.</summary>
    public int[] Counts { get; init; } = new int[(MsMax * BucketsPerMs) + 1];

    public long Count => Counts.Sum(count => (long)count);

    public void Add(double ms) =>
        Interlocked.Increment(ref Counts[(int)Math.Clamp(ms * BucketsPerMs, 0, Counts.Length - 1)]);

    public void Add(Durations other)
    {
        for (var i = 0; i < other.Counts.Length; i++)
            Counts[i] += other.Counts[i];
    }

    /// <summary>Returns what was added since the last call. Other threads may add meanwhile.</summary>
    public Durations Take()
    {
        var taken = new int[Array.FindLastIndex(Counts, count => count > 0) + 1];
        for (var i = 0; i < taken.Length; i++)
            taken[i] = Interlocked.Exchange(ref Counts[i], 0);
        return new Durations { Counts = taken };
    }

    public long CountAbove(double ms) => Counts.Skip((int)Math.Round(ms * BucketsPerMs)).Sum(count => (long)count);

    /// <summary>The upper end of the bucket in which a percentile lies, in milliseconds.</summary>
    public double Percentile(double percent)
    {
        var left = (long)Math.Ceiling(Count * percent / 100);
        var bucket = 0;
        while (bucket < Counts.Length - 1 && (left -= Counts[bucket]) > 0)
            bucket++;
        return (bucket + 1.0) / BucketsPerMs;
    }
}
