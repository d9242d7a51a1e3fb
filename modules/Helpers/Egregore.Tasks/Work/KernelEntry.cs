using Egregore.Kernels.Work;

namespace Egregore.Tasks.Work;

/// <summary>A registered kernel, with statistics about its tasks.</summary>
public sealed class KernelEntry
{
    private const double Weight = 0.05;

    private double _largestFuel;
    private long _fuelSamples;
    private double? _helperSpeed;

    internal KernelEntry(KernelManifest manifest) =>
        (Manifest, FuelMean) = (manifest, Math.Min(1_000_000, manifest.FuelMax));

    /// <summary>Its name and limits.</summary>
    public KernelManifest Manifest { get; }

    /// <summary>The number of first results, indexed by <see cref="FailoverLevel"/>.</summary>
    public long[] ByLevel { get; } = new long[4];

    /// <summary>The total time from submission to first result, in microseconds.</summary>
    public long ElapsedUs { get; internal set; }

    /// <summary>The number of its tasks that have failed.</summary>
    public long Failed { get; internal set; }

    internal Ringers Ringers { get; } = new();

    /// <summary>The mean fuel, used for tasks that have no estimate of their own.</summary>
    internal double FuelMean { get; private set; }

    /// <summary>The server's speed. All speeds are in fuel per microsecond.</summary>
    internal double ServerSpeed { get; private set; } = 2_000;

    /// <summary>The assumed speed of an unmeasured helper: half of the usual one.</summary>
    internal double SpeedGuess => (_helperSpeed ?? ServerSpeed) / 2;

    /// <summary>Run times are claims, so no helper gets more tasks by being faster than this.</summary>
    internal double SpeedMax => (_helperSpeed ?? ServerSpeed) * 4;

    /// <summary>The 95th percentile of a lease's duration divided by its predicted duration.</summary>
    internal double Slowness { get; private set; } = 2;

    /// <summary>The price of a run, in millionths of a credit.</summary>
    internal long PriceOf(ulong fuel) => long.CreateSaturating((Int128)fuel * Manifest.PricePerMegafuel / 1_000_000);

    internal void RecordTask(double fuelExpected) => _largestFuel = Math.Max(fuelExpected, _largestFuel * 0.999);

    /// <summary>
    /// How much a run says about speed, 0 to 1. Small runs are mostly setup, so only those of at least a quarter of the
    /// largest recent size count fully.
    /// </summary>
    internal double WeightOf(double fuelExpected)
    {
        var share = Math.Min(1, 4 * fuelExpected / _largestFuel);
        return share * share;
    }

    internal void MeasureFuel(ulong fuel) => FuelMean += (fuel - FuelMean) * Math.Max(Weight, 1.0 / ++_fuelSamples);

    internal void MeasureServer(double speed, double weight) => ServerSpeed += (speed - ServerSpeed) * Weight * weight;

    internal void MeasureHelper(double speed, double weight, double slowness)
    {
        _helperSpeed = _helperSpeed is { } mean ? mean + ((speed - mean) * Weight * weight) : speed;
        // Stochastic approximation of a quantile (Robbins and Monro, 1951): it settles where 5 % of samples exceed it.
        Slowness = Math.Clamp(Slowness * (1 + (Weight * (slowness > Slowness ? 0.95 : -0.05))), 1, 16);
    }
}
