namespace Egregore.Authority.Sessions;

/// <summary>
/// Tells a fast clock from a line that catches up. Both bring more ticks than time for a while, but late states never
/// get ahead of the time at which they used to come.
/// </summary>
/// <remarks>A field of its session; not thread-safe.</remarks>
internal struct TickLead
{
    /// <summary>A program that paused stays behind for good. It saves no more than this for later.</summary>
    private const int BehindMsMax = 10_000;

    private const int AheadMs = 1_000;

    /// <summary>Honest clocks differ by less than a thousandth.</summary>
    private const double Drift = 1.001;

    /// <summary>A lead fades: the very first state may have been late.</summary>
    private const double DriftAhead = 1.03;

    private double _leadMs;
    private long _atMs;
    private uint _tick;

    /// <summary>Whether the player has counted more ticks than any delay explains.</summary>
    public readonly bool IsAhead => _leadMs > AheadMs;

    /// <summary>A state came.</summary>
    public void Add(uint tick, int tickRateHz, long nowMs)
    {
        if (tick <= _tick)
            return;
        if (_tick != 0)
        {
            var gainMs =
                ((tick - _tick) * 1_000.0 / tickRateHz) - ((nowMs - _atMs) * (_leadMs > 0 ? DriftAhead : Drift));
            _leadMs = Math.Clamp(_leadMs + gainMs, -BehindMsMax, 2 * AheadMs);
        }

        (_tick, _atMs) = (tick, nowMs);
    }
}
