using Egregore.World;

namespace Egregore.Client.Core;

/// <summary>
/// Finds the shortest delay at which smoothed fields seldom run out of updates. It rises at once when an update is
/// late, and then sinks slowly, like the jitter buffer of a voice call. Pages do the same in
/// <c>web/src/thin/delay.ts</c>.
/// </summary>
internal sealed class InterpolationDelay(WorldDefinition world)
{
    // On a worse line, rows stop for a moment. A longer delay would hurt more.
    private const int DelayMsMax = 150;

    // About one frame.
    private const int MarginMs = 20;
    private const double SinkRate = 0.01;

    // A table that a loop moves this slowly gets a longer delay, once that many of its updates have been regular.
    private const int PeriodMsMax = 1_000;
    private const int RegularUpdatesMin = 3;
    private const int PeriodErrorMsMax = 50;
    private const int SlowMarginMs = 100;

    private readonly Dictionary<TableDefinition, Update> _updates = [];
    private long _newestMs;

    /// <summary>The delay to aim for, in milliseconds.</summary>
    public double WantedMs { get; set; } = world.SmoothDelayMs > 0 ? world.SmoothDelayMs : DelayMsMax;

    /// <summary>Takes an update of a table into account.</summary>
    /// <param name="table">A table with smoothed fields.</param>
    /// <param name="atMs">The server time of the update.</param>
    /// <param name="lateMs">How much longer than half a round trip it has taken to arrive.</param>
    public void Add(TableDefinition table, long atMs, double lateMs)
    {
        var last = _updates.GetValueOrDefault(table);
        var gapMs = atMs - last.AtMs;
        if (world.SmoothDelayMs > 0 || gapMs == 0)
            return;
        var isRegular = gapMs is > 0 and <= PeriodMsMax && Math.Abs(gapMs - last.GapMs) <= PeriodErrorMsMax;
        _updates[table] = last = new(atMs, gapMs, isRegular ? last.Regular + 1 : 0);
        var isSlow = last.Regular >= RegularUpdatesMin && gapMs + MarginMs > DelayMsMax;
        var mostMs = isSlow ? gapMs + SlowMarginMs : DelayMsMax;
        // After a longer gap, the table has rested.
        if (gapMs < 0 || gapMs > mostMs)
            return;
        var sunkMs = WantedMs - (SinkRate * Math.Clamp(atMs - _newestMs, 0, gapMs));
        WantedMs = Math.Max(sunkMs, Math.Clamp(gapMs + lateMs + MarginMs, MarginMs, mostMs));
        _newestMs = atMs;
    }

    /// <summary>A table's last update, the time since the one before, and how many such gaps were alike.</summary>
    private readonly record struct Update(long AtMs, long GapMs, int Regular);
}
