using System.Collections.Concurrent;

namespace Egregore.Server.Tests.Support;

/// <summary>
/// The system's clock, which a test can move ahead. That also fires the periodic timers whose period it skips. Other
/// timers and timestamps are not affected.
/// </summary>
internal sealed class ManualTime : TimeProvider
{
    private readonly ConcurrentBag<Periodic> _timers = [];
    private long _offsetTicks;

    public override DateTimeOffset GetUtcNow() => DateTimeOffset.UtcNow.AddTicks(Interlocked.Read(ref _offsetTicks));

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        var timer = base.CreateTimer(callback, state, dueTime, period);
        if (period <= TimeSpan.Zero)
            return timer;
        var periodic = new Periodic(timer, period);
        _timers.Add(periodic);
        return periodic;
    }

    public void Advance(TimeSpan by)
    {
        Interlocked.Add(ref _offsetTicks, by.Ticks);
        foreach (var timer in _timers)
            timer.Skip(by);
    }

    private sealed class Periodic(ITimer timer, TimeSpan period) : ITimer
    {
        private TimeSpan _period = period;

        public void Skip(TimeSpan time)
        {
            if (_period > TimeSpan.Zero && time >= _period)
                timer.Change(TimeSpan.Zero, _period);
        }

        public bool Change(TimeSpan dueTime, TimeSpan period) => timer.Change(dueTime, _period = period);

        public void Dispose() => timer.Dispose();

        public ValueTask DisposeAsync() => timer.DisposeAsync();
    }
}
