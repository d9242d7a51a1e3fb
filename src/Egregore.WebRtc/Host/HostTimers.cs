namespace Egregore.WebRtc.Host;

/// <summary>A connection's single timer.</summary>
internal sealed class HostTimer(Action onDue)
{
    private static long _ids;

    /// <summary>When it is due. Written under the lock of <see cref="HostTimers"/>, and also read without it.</summary>
    public long DueUs = long.MaxValue;

    public long Id { get; } = Interlocked.Increment(ref _ids);

    public Action OnDue => onDue;
}

/// <summary>Runs the timers of all connections on one thread, which sleeps until the earliest is due.</summary>
/// <remarks>
/// A timer is only ever moved to an earlier time. If a deadline is postponed, the timer fires early and is
/// set again, which is cheaper than moving it for every packet.
/// </remarks>
internal sealed class HostTimers : IDisposable
{
    private readonly SortedSet<HostTimer> _armed = new(
        Comparer<HostTimer>.Create(static (a, b) => (a.DueUs, a.Id).CompareTo((b.DueUs, b.Id)))
    );

    private readonly TimeProvider _time;
    private readonly long _startTimestamp;
    private readonly Thread _thread;
    private bool _isStopped;

    public HostTimers(TimeProvider time)
    {
        (_time, _startTimestamp) = (time, time.GetTimestamp());
        _thread = new Thread(Run) { IsBackground = true, Name = "webrtc timers" };
        _thread.Start();
    }

    /// <summary>Microseconds since the start.</summary>
    public long NowUs => (long)_time.GetElapsedTime(_startTimestamp).TotalMicroseconds;

    /// <summary>The number of timers that are set.</summary>
    public int Count => _armed.Count;

    /// <summary>Sets a timer, unless it is due earlier already. Calls for one timer must not overlap.</summary>
    public void Arm(HostTimer timer, long dueUs)
    {
        if (dueUs >= Volatile.Read(ref timer.DueUs))
            return;
        lock (_armed)
        {
            _armed.Remove(timer);
            Volatile.Write(ref timer.DueUs, dueUs);
            _armed.Add(timer);
            if (_armed.Min == timer)
                Monitor.Pulse(_armed);
        }
    }

    public void Cancel(HostTimer timer)
    {
        lock (_armed)
        {
            _armed.Remove(timer);
            Volatile.Write(ref timer.DueUs, long.MaxValue);
        }
    }

    public void Dispose()
    {
        lock (_armed)
        {
            _isStopped = true;
            Monitor.Pulse(_armed);
        }

        if (Thread.CurrentThread != _thread)
            _thread.Join();
    }

    private void Run()
    {
        while (WaitForNext() is { } timer)
            timer.OnDue();
    }

    private HostTimer? WaitForNext()
    {
        lock (_armed)
        {
            while (!_isStopped)
            {
                var first = _armed.Min;
                var waitUs = first is null ? long.MaxValue : first.DueUs - NowUs;
                if (waitUs <= 0)
                {
                    Cancel(first!);
                    return first;
                }

                Monitor.Wait(_armed, (int)Math.Min(int.MaxValue, ((waitUs - 1) / 1_000) + 1));
            }

            return null;
        }
    }
}
