using Egregore.World;

namespace Egregore.Server.Core.Loop;

/// <summary>
/// Determines when the world's ticks are due, on the monotonic clock. A loop that fell behind skips ticks rather than
/// run them in a burst, and one that has nothing to do may sleep through ticks. Not thread-safe.
/// </summary>
/// <remarks>
/// All clocks begin at a multiple of 10 ms, so that rooms on one thread tick in a few groups. With 50 rooms on it, the
/// thread wakes up 170 times a second instead of 650. The clock of a world with a motion follows its ticks instead.
/// </remarks>
internal sealed class TickClock(int rateHz, TimeProvider time, bool followsMotion = false)
{
    private readonly long _period = time.TimestampFrequency / rateHz;
    private long _due = time.GetTimestamp() / (time.TimestampFrequency / 100) * (time.TimestampFrequency / 100);

    /// <summary>The most recently started tick.</summary>
    public long Tick { get; private set; }

    /// <summary>How many of the next ticks may be left out, unless the loop is woken.</summary>
    public int SkippableTicks { get; set; }

    /// <summary>The number of ticks skipped since startup, excluding idle ticks.</summary>
    public long Skipped { get; private set; }

    /// <summary>How many of those were skipped right before the last tick.</summary>
    public long JustSkipped { get; private set; }

    /// <summary>How late the last tick began, in milliseconds. Idle time does not count.</summary>
    public double LateMs { get; private set; }

    public bool IsDue => time.GetTimestamp() >= _due;

    /// <summary>
    /// Milliseconds to wait for the next tick that must be run, 0 when it is due. Rounded up: a wait of 0 for the last
    /// fraction of each tick would be a busy loop.
    /// </summary>
    public int WaitMs
    {
        get
        {
            var left = _due + (SkippableTicks * _period) - time.GetTimestamp();
            return (int)Math.Max(0, ((left * 1000) + time.TimestampFrequency - 1) / time.TimestampFrequency);
        }
    }

    /// <summary>Begins the tick that is due.</summary>
    public long Next()
    {
        LateMs = Math.Max(0, time.GetElapsedTime(_due + (SkippableTicks * _period)).TotalMilliseconds);
        var late = (time.GetTimestamp() - _due) / _period;
        JustSkipped = Math.Max(0, late - SkippableTicks);
        Skipped += JustSkipped;
        SkippableTicks = 0;
        Tick += 1 + late;
        _due = followsMotion ? NextMotionTick() : _due + ((1 + late) * _period);
        return Tick;
    }

    private long NextMotionTick()
    {
        var (clock, now) = (new MotionClock(rateHz), time.GetUtcNow());
        var left =
            DateTimeOffset.FromUnixTimeMilliseconds(clock.TimeOf(clock.TickAt(now.ToUnixTimeMilliseconds()) + 1)) - now;
        return time.GetTimestamp() + (left.Ticks * time.TimestampFrequency / TimeSpan.TicksPerSecond);
    }
}
