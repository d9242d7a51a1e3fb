namespace Egregore.Authority.Sessions;

/// <summary>
/// Holds a peer's movement ticks to truth's clock: they may run a twentieth faster, because clocks differ, and come two
/// seconds' worth at once, because arrival jitters. Time in which nothing came counts in full.
/// </summary>
/// <remarks>A field of its session; not thread-safe.</remarks>
internal struct TickPace(int ticksPerSecond, long nowMs)
{
    private const int MarginParts = 20;
    private const int ArrearsSeconds = 2;

    private readonly int _milliTicksPerMs = ticksPerSecond + Math.Max(1, ticksPerSecond / MarginParts);
    private readonly long _milliTicksMax = ArrearsSeconds * ticksPerSecond * 1000L;
    private long _milliTicks = ArrearsSeconds * ticksPerSecond * 1000L;
    private long _takenMs = nowMs;

    /// <summary>Takes ticks that a peer says have passed; false, and nothing taken: not so many can have.</summary>
    /// <param name="ticks">How many.</param>
    /// <param name="nowMs">Truth's clock.</param>
    /// <param name="isCatchingUp">More of the time that passed is still to be told of: all of it is kept.</param>
    public bool TryTake(long ticks, long nowMs, bool isCatchingUp)
    {
        var left = _milliTicks + (Math.Max(0, nowMs - _takenMs) * _milliTicksPerMs) - (ticks * 1000);
        if (left < 0)
            return false;
        _milliTicks = isCatchingUp ? left : Math.Min(left, _milliTicksMax);
        _takenMs = Math.Max(_takenMs, nowMs);
        return true;
    }
}
