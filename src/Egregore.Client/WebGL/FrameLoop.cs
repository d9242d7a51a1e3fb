namespace Egregore.Client.WebGL;

/// <summary>Waits and timers for a program that has only its frames. Each is a condition that a frame checks.</summary>
internal sealed class FrameLoop : TimeProvider
{
    private readonly List<Func<bool>> _checks = [];
    private bool _isPolling;

    /// <summary>Completes in the first frame in which a condition holds or throws, or the token is cancelled.</summary>
    public Task UntilAsync(Func<bool> isDone, CancellationToken cancel)
    {
        var done = new TaskCompletionSource<bool>();
        if (!Check())
            _checks.Add(Check);
        return done.Task;

        bool Check()
        {
            try
            {
                return cancel.IsCancellationRequested
                    ? done.TrySetCanceled(cancel)
                    : isDone() && done.TrySetResult(true);
            }
            catch (Exception e)
            {
                return done.TrySetException(e);
            }
        }
    }

    public Task DelayAsync(TimeSpan delay, CancellationToken cancel)
    {
        var start = GetTimestamp();
        return UntilAsync(() => GetElapsedTime(start) >= delay, cancel);
    }

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        var timer = new FrameTimer(this, () => callback(state));
        timer.Change(dueTime, period);
        _checks.Add(timer.Check);
        return timer;
    }

    /// <summary>Runs the checks, and what waits for them.</summary>
    /// <remarks>
    /// Under a synchronization context, a task would pass continuations that do not need it to the thread pool. Those
    /// that do need it run when the context next does.
    /// </remarks>
    public void Poll()
    {
        if (_isPolling)
            return;
        var context = SynchronizationContext.Current;
        SynchronizationContext.SetSynchronizationContext(null);
        _isPolling = true;
        try
        {
            // A check may add others.
            for (var i = 0; i < _checks.Count; i++)
            {
                if (_checks[i]())
                    _checks.RemoveAt(i--);
            }
        }
        finally
        {
            _isPolling = false;
            SynchronizationContext.SetSynchronizationContext(context);
        }
    }

    private sealed class FrameTimer(TimeProvider time, Action fire) : ITimer
    {
        private long _start;
        private TimeSpan _due;
        private TimeSpan _period;
        private bool _isDisposed;

        public bool Change(TimeSpan dueTime, TimeSpan period)
        {
            (_start, _due, _period) = (time.GetTimestamp(), dueTime, period);
            return !_isDisposed;
        }

        /// <summary>Returns whether the timer has ended.</summary>
        public bool Check()
        {
            if (!_isDisposed && _due != Timeout.InfiniteTimeSpan && time.GetElapsedTime(_start) >= _due)
            {
                Change(_period, _period);
                fire();
            }

            return _isDisposed;
        }

        public void Dispose() => _isDisposed = true;

        public ValueTask DisposeAsync()
        {
            Dispose();
            return default;
        }
    }
}
