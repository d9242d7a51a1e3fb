namespace Egregore.Server.Core.Loop;

/// <summary>
/// A clock that its owner moves: a test from event to event, and a player's device by the time that has passed. Events
/// of the same time run in the order of their creation.
/// </summary>
/// <param name="startMs">Milliseconds since the Unix epoch. Default: the start of 2030.</param>
internal sealed class VirtualClock(long startMs = 1_893_456_000_000) : TimeProvider
{
    private readonly DateTimeOffset _start = DateTimeOffset.FromUnixTimeMilliseconds(startMs);
    private readonly PriorityQueue<Action, (long AtUs, long Order)> _events = new();
    private long _order;

    /// <summary>Microseconds since the start.</summary>
    public long NowUs { get; private set; }

    /// <summary>Milliseconds since the Unix epoch.</summary>
    public long NowMs => startMs + (NowUs / 1_000);

    /// <summary>When the next event is due; null if there is none.</summary>
    public long? NextUs => _events.TryPeek(out _, out var due) ? due.AtUs : null;

    public override long TimestampFrequency => 1_000_000;

    public override DateTimeOffset GetUtcNow() => _start.AddTicks(NowUs * TimeSpan.TicksPerMicrosecond);

    public override long GetTimestamp() => NowUs;

    public void At(long atUs, Action action) => _events.Enqueue(action, (Math.Max(atUs, NowUs), _order++));

    public void After(double delayMs, Action action) => At(NowUs + (long)(delayMs * 1_000), action);

    /// <summary>Moves on without running events. Those that it passes run late, as on a real clock.</summary>
    public void SkipTo(long nowUs) => NowUs = Math.Max(NowUs, nowUs);

    /// <summary>Runs events up to a time, or until the condition holds.</summary>
    /// <returns>Whether the condition holds.</returns>
    public bool Run(long untilUs, Func<bool>? condition = null)
    {
        while (condition?.Invoke() != true)
        {
            if (!_events.TryPeek(out var action, out var due) || due.AtUs > untilUs)
            {
                NowUs = Math.Max(NowUs, untilUs);
                return condition?.Invoke() == true;
            }

            _events.Dequeue();
            NowUs = Math.Max(NowUs, due.AtUs);
            action();
        }

        return true;
    }

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        var timer = new VirtualTimer(this, () => callback(state));
        timer.Change(dueTime, period);
        return timer;
    }

    private sealed class VirtualTimer(VirtualClock clock, Action callback) : ITimer
    {
        private long _version;

        public bool Change(TimeSpan dueTime, TimeSpan period)
        {
            var version = ++_version;
            if (dueTime >= TimeSpan.Zero)
                clock.After(dueTime.TotalMilliseconds, Fire);
            return true;

            void Fire()
            {
                if (version != _version)
                    return;
                if (period > TimeSpan.Zero)
                    clock.After(period.TotalMilliseconds, Fire);
                callback();
            }
        }

        public void Dispose() => _version++;

        public ValueTask DisposeAsync()
        {
            Dispose();
            return default;
        }
    }
}

/// <summary>Runs loops as events of the virtual clock.</summary>
/// <param name="clock">The clock.</param>
/// <param name="delayMs">The time from a wake-up to the iteration, as for a write to a disk.</param>
internal sealed class VirtualScheduler(VirtualClock clock, double delayMs) : IScheduler
{
    private const long StopTimeoutUs = 60_000_000;

    private readonly VirtualClock _clock = clock;
    private bool _isKilled;

    /// <summary>The time from a wake-up until the iteration.</summary>
    public double DelayMs { get; set; } = delayMs;

    /// <summary>The load that its loops report, 0 to 100 percent. Work takes no virtual time.</summary>
    public int LoadPercent { get; set; }

    /// <summary>Runs each iteration. A benchmark times them here.</summary>
    public Action<Action> Iterate { get; set; } = static iteration => iteration();

    private long DelayUs => (long)(DelayMs * 1_000);

    public IScheduledLoop Add(Action iteration, Func<int> waitMs) => new Loop(this, iteration, waitMs);

    /// <summary>Stops all further iterations, as in a process that was killed.</summary>
    public void Kill() => _isKilled = true;

    private sealed class Loop(VirtualScheduler owner, Action iteration, Func<int> waitMs) : IScheduledLoop
    {
        private long _dueUs = long.MaxValue;
        private bool _hasJoined;
        private bool _hasLeft;

        public int Price { get; set; } = 1;

        public TimeSpan Paused => default;

        public void Join()
        {
            _hasJoined = true;
            Wake();
        }

        public void Wake() => RunAfter(owner.DelayUs);

        public void Leave() => _hasLeft = true;

        public void WaitUntilLeft()
        {
            if (!owner._clock.Run(owner._clock.NowUs + StopTimeoutUs, () => _hasLeft || owner._isKilled))
                throw new TimeoutException("A world did not stop within a minute of virtual time.");
        }

        public int TakeLoadPercent() => owner.LoadPercent;

        private void RunAfter(long delayUs)
        {
            var atUs = owner._clock.NowUs + delayUs;
            if (_hasJoined && atUs < _dueUs)
                owner._clock.At(_dueUs = atUs, Run);
        }

        private void Run()
        {
            // An earlier wake-up has superseded this event.
            if (_hasLeft || owner._isKilled || owner._clock.NowUs < _dueUs)
                return;
            _dueUs = long.MaxValue;
            owner.Iterate(iteration);
            if (waitMs() is >= 0 and var ms)
                RunAfter(ms * 1_000L);
        }
    }
}
