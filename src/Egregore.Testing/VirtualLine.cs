namespace Egregore.Testing;

/// <summary>One player's location and last mile, under <see cref="TestLines"/>. All delays are one way.</summary>
/// <remarks>
/// Its queue delays all packets alike. The queue's length depends only on the seed and the time, so two runs with
/// different traffic meet the same jitter and the same spikes.
/// </remarks>
internal sealed class VirtualLine
{
    private const int StepMs = 4;
    private const double JitterEveryMs = 16;
    private const int SpikeMsMin = 60;
    private const int SpikeMsMax = 200;
    private const double MobileShare = 0.4;
    private const double UnlinkableShare = 0.15;

    private readonly DeterministicRandom _random;
    private readonly ulong _seed;
    private readonly (double X, double Y) _atKm;
    private readonly double _lastMileMs;
    private readonly double _jitterMs;
    private readonly double _spikeEveryMs;
    private long _step;
    private double _queueMs;

    public VirtualLine(TestLines kind, ulong seed)
    {
        _random = new DeterministicRandom(seed);
        _seed = _random.NextUInt64();
        var isGood = kind == TestLines.Good;
        var (squareKm, serverKm) = kind == TestLines.Overseas ? (50, 6_000) : (1_200, 0);
        _atKm = (Between(-0.5, 0.5) * squareKm, Between(-0.5, 0.5) * squareKm);
        _lastMileMs = Chance(isGood ? 0 : MobileShare) ? Between(15, 28) : Between(4, 12);
        _jitterMs = isGood ? Between(2, 8) : Between(5, 30);
        _spikeEveryMs = isGood ? 120_000 : 30_000;
        ToServer = new TestNetwork
        {
            LatencyMs = _lastMileMs + RouteMs((serverKm, 0)),
            Loss = isGood ? Between(0.001, 0.003) : Between(0.01, 0.02),
            Line = this,
        };
    }

    public TestNetwork ToServer { get; }

    /// <summary>The direct path to another player; null if the two cannot link.</summary>
    public TestNetwork? To(VirtualLine other)
    {
        _random.Reset(_seed + other._seed);
        return Chance(UnlinkableShare)
            ? null
            : new TestNetwork
            {
                LatencyMs = _lastMileMs + other._lastMileMs + RouteMs(other._atKm),
                Loss = ToServer.Loss + other.ToServer.Loss,
                Line = this,
                OtherLine = other,
            };
    }

    /// <summary>How long a packet waits in the queue. The time must not go back.</summary>
    public double QueueMs(long nowUs)
    {
        var step = nowUs / 1_000 / StepMs;
        // Whatever was queued before these steps has drained.
        _step = Math.Max(_step, step - (SpikeMsMax / StepMs));
        while (_step < step)
        {
            _random.Reset(_seed + (ulong)++_step);
            var burstMs =
                Chance(StepMs / _spikeEveryMs) ? Between(SpikeMsMin, SpikeMsMax)
                : Chance(StepMs / JitterEveryMs) ? Between(0, _jitterMs)
                : 0;
            _queueMs = Math.Max(_queueMs - StepMs, burstMs);
        }

        return _queueMs;
    }

    // Fibre carries a packet 200 km in a millisecond. Routes are 1.8 times the distance, and routers add 2 ms.
    private double RouteMs((double X, double Y) toKm) =>
        2 + (1.8 * double.Hypot(toKm.X - _atKm.X, toKm.Y - _atKm.Y) / 200);

    private bool Chance(double share) => Between(0, 1) < share;

    private double Between(double low, double high) => low + ((high - low) * _random.NextUInt64() / ulong.MaxValue);
}
