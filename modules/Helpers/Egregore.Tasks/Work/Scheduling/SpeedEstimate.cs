namespace Egregore.Tasks.Work;

/// <summary>Exponential moving averages of one owner's speed, latency and jitter with one kernel.</summary>
/// <remarks>
/// The coordinator's clock measures the total time, and the helper's claim only divides it into run time and latency.
/// A helper that lies about that gets tasks that it cannot finish in time, which costs reputation.
/// </remarks>
public sealed class SpeedEstimate
{
    private const double Weight = 0.2;
    private const double GuessWeight = 0.25;
    private const double LatencyGuessUs = 60_000;

    // A helper that was too slow gets another try after this time. Its estimate could never recover otherwise.
    private const long RetryAfterUs = 5_000_000;

    private double _totalWeight;
    private long _timedOutUs;

    /// <summary>Whether a lease has ended with a result or a timeout.</summary>
    public bool IsMeasured { get; private set; }

    /// <summary>The speed. Before the first result, it is that of the helper's sample run, if any.</summary>
    public double? FuelPerUs { get; private set; }

    /// <summary>The time from a lease to its result without the run itself, in microseconds.</summary>
    public double LatencyUs { get; private set; } = LatencyGuessUs;

    /// <summary>The mean error of the predicted time, in microseconds.</summary>
    public double JitterUs { get; private set; }

    internal static SpeedEstimate Unknown { get; } = new();

    internal long? LeasedAtUs { get; set; }

    internal (double FuelPerUs, double LatencyUs, double JitterUs) Current(double speedGuess, long nowUs) =>
        IsMeasured && nowUs - LeasedAtUs > RetryAfterUs
            ? (Math.Max(FuelPerUs ?? 0, speedGuess), Math.Min(LatencyUs, LatencyGuessUs), 0)
            : (FuelPerUs ?? speedGuess, LatencyUs, JitterUs);

    internal void Claim(double fuelPerUs)
    {
        if (!IsMeasured && fuelPerUs > 0)
            FuelPerUs = fuelPerUs;
    }

    /// <summary>Updates the helper's estimate and load, and the kernel's averages, from a result.</summary>
    internal void Measure(Lease lease, ulong fuel, uint claimedRunUs, long nowUs)
    {
        var (helper, task, kernel) = (lease.Helper, lease.Task, lease.Task.Kernel);
        var totalUs = nowUs - lease.GrantedUs;
        var elapsedUs = totalUs - Math.Min(lease.WaitUs, Math.Max(0, totalUs - claimedRunUs));
        var runUs = Math.Clamp(claimedRunUs, 1, Math.Max(1, elapsedUs));
        var weight = kernel.WeightOf(task.FuelExpected);

        // The first runs form a plain weighted mean with the guess, until there are enough for a moving one.
        var speed = FuelPerUs ?? kernel.SpeedGuess;
        speed += (Math.Max(0.001, fuel / runUs) - speed) * weight / (weight + Math.Max(_totalWeight, GuessWeight));
        _totalWeight = Math.Min(_totalWeight + weight, (1 / Weight) - 1);

        // The setup time of a small run counts as latency.
        var latencyUs = elapsedUs - Math.Min(runUs, fuel / speed);
        var errorUs = Math.Abs(totalUs - lease.PredictedUs);
        LatencyUs = IsMeasured ? LatencyUs + ((latencyUs - LatencyUs) * Weight) : latencyUs;
        JitterUs = IsMeasured ? JitterUs + ((errorUs - JitterUs) * Weight) : latencyUs / 4;
        FuelPerUs = speed;
        IsMeasured = true;

        kernel.MeasureHelper(Math.Min(speed, kernel.SpeedMax), weight, totalUs / Math.Max(1, lease.PredictedUs));
        helper.Load = helper.Load.Plus(helper.LoadOf(kernel, fuel - task.FuelExpected), nowUs);
    }

    /// <summary>Notes that a result would have taken at least until now. Overlapping timeouts count once.</summary>
    internal void MeasureTimeout(long grantedUs, long nowUs)
    {
        if (grantedUs < _timedOutUs)
            return;
        _timedOutUs = nowUs;
        var elapsedUs = nowUs - grantedUs;
        LatencyUs = IsMeasured ? LatencyUs + (Math.Max(0, elapsedUs - LatencyUs) * Weight) : elapsedUs;
        IsMeasured = true;
    }
}
