namespace Egregore.Hosts;

/// <summary>
/// The time of a local room and its client. It stands still during a pause, and while the game does not update, so
/// nothing times out behind a loading screen or a breakpoint.
/// </summary>
internal sealed class RoomClock(TimeProvider time) : TimeProvider
{
    private const long FrameTicksMax = 250 * TimeSpan.TicksPerMillisecond;

    private readonly DateTimeOffset _start = time.GetUtcNow();
    private long _frameStamp = time.GetTimestamp();
    private long _frameTicks;

    public bool IsPaused
    {
        get;
        set
        {
            BeginFrame();
            field = value;
        }
    }

    public override long TimestampFrequency => TimeSpan.TicksPerSecond;

    /// <summary>Returns the milliseconds since the start.</summary>
    public double BeginFrame()
    {
        var stamp = time.GetTimestamp();
        (_frameTicks, _frameStamp) = (TicksAt(stamp), stamp);
        return TimeSpan.FromTicks(_frameTicks).TotalMilliseconds;
    }

    public override long GetTimestamp() => TicksAt(time.GetTimestamp());

    public override DateTimeOffset GetUtcNow() => _start.AddTicks(GetTimestamp());

    private long TicksAt(long stamp) =>
        _frameTicks + (IsPaused ? 0 : Math.Min(FrameTicksMax, time.GetElapsedTime(_frameStamp, stamp).Ticks));
}
