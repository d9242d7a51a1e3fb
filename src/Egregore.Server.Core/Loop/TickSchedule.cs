namespace Egregore.Server.Core.Loop;

/// <summary>
/// Says which periodic work falls into the loop's current tick. Ticks before it may have been skipped.
/// </summary>
/// <remarks>Belongs to the world's loop.</remarks>
internal sealed class TickSchedule(int tickRateHz)
{
    private long _tick;
    private long _tickBefore;

    /// <summary>Whether work is due that is done once a second.</summary>
    public bool IsNewSecond => IsDue(tickRateHz);

    /// <summary>Whether work is due that is done four times a second.</summary>
    public bool IsNewQuarter => IsDue(Math.Max(1, tickRateHz / 4));

    public void Advance(long tick)
    {
        _tickBefore = _tick;
        _tick = tick;
    }

    /// <summary>Whether work is due that is done once in a number of seconds, at an offset in milliseconds.</summary>
    public bool IsDueEvery(int seconds, int phaseMs = 0) => IsDue(seconds * tickRateHz, phaseMs * tickRateHz / 1_000);

    /// <summary>Whether work is due that is done at a rate, which is at most the tick rate.</summary>
    public bool IsDueAt(int rateHz) => _tick * rateHz / tickRateHz != _tickBefore * rateHz / tickRateHz;

    /// <summary>The ticks before the next multiple of a period, or before a deadline if that comes first.</summary>
    public int TicksUntil(int periodTicks, long deadlineInMs)
    {
        var toPeriod = periodTicks - 1 - (_tick % periodTicks);
        var toDeadline = (Math.Min(1_000, deadlineInMs) * tickRateHz / 1_000) - 1;
        return (int)Math.Max(0, Math.Min(toPeriod, toDeadline));
    }

    private bool IsDue(int everyTicks, int phaseTicks = 0) => (_tick + phaseTicks) % everyTicks < _tick - _tickBefore;
}
