using System.Diagnostics;
using System.Runtime.CompilerServices;
using Egregore.Server.Core.Loop;

namespace Egregore.Server.Hosting;

/// <summary>
/// Runs many loops on one thread. A loop gets an iteration when it is woken or due. A long iteration delays the others.
/// </summary>
/// <remarks>
/// This is weighted fair queueing (Demers, Keshav and Shenker, 1989). Each loop has a virtual time, which grows with
/// its work times its <see cref="IScheduledLoop.Price"/>. Of the loops that are due, the one that would finish a slice
/// soonest in virtual time runs first. So a room does not queue behind the many rooms of another address.
/// </remarks>
internal sealed class LoopThread : IScheduler, IDisposable
{
    // After this much work, the thread looks again which loops are due.
    private static readonly TimeSpan s_slice = TimeSpan.FromMilliseconds(1);

    private readonly object _gate = new();
    private readonly Thread _thread;
    private readonly List<HostedLoop> _due = [];
    private readonly RoundSender _sender;
    private volatile HostedLoop[] _loops = [];
    private bool _woken;
    private bool _stop;
    private TimeSpan _worked;

    // The least time that a due loop has used. A loop that has rested starts from here, so it saves nothing up.
    private TimeSpan _floor;

    static LoopThread() => TimerResolution.Raise();

    /// <param name="name">Names the thread.</param>
    public LoopThread(string name)
    {
        _sender = new RoundSender($"{name} sends");
        _thread = new Thread(Run) { Name = name, IsBackground = true };
        _thread.Start();
    }

    /// <summary>The number of loops on this thread.</summary>
    public int Count => _loops.Length;

    public IScheduledLoop Add(Action iteration, Func<int> waitMs) => new HostedLoop(this, iteration, waitMs);

    /// <summary>Ends the thread after the current iteration.</summary>
    public void Dispose()
    {
        lock (_gate)
        {
            _stop = true;
            Monitor.Pulse(_gate);
        }
        _thread.Join();
    }

    private void Run()
    {
        using var sender = _sender;
        while (true)
        {
            var waitMs = ShortestWaitMs();
            lock (_gate)
            {
                if (!_woken && !_stop && waitMs != 0)
                    Monitor.Wait(_gate, waitMs);
                _woken = false;
                if (_stop)
                    return;
            }
            RunRound();
        }
    }

    /// <remarks>The frame of <see cref="Run"/> never ends, so its variables would keep closed worlds alive.</remarks>
    [MethodImpl(MethodImplOptions.NoInlining)]
    private int ShortestWaitMs()
    {
        var waitMs = Timeout.Infinite;
        foreach (var loop in _loops)
        {
            if (loop.WaitMs() is >= 0 and var due && (waitMs < 0 || due < waitMs))
                waitMs = due;
        }

        return waitMs;
    }

    [MethodImpl(MethodImplOptions.NoInlining)]
    private void RunRound()
    {
        var least = TimeSpan.MaxValue;
        foreach (var loop in _loops)
        {
            if (loop.WaitMs() != 0)
                continue;
            loop.Used = loop.Used > _floor ? loop.Used : _floor;
            least = loop.Used < least ? loop.Used : least;
            _due.Add(loop);
        }

        if (_due.Count == 0)
            return;
        _floor = least;
        _due.Sort(static (a, b) => a.FinishTicks.CompareTo(b.FinishTicks));
        var (end, limit) = (_worked + s_slice, _due[0].FinishTicks + (_due[0].Price * s_slice.Ticks));
        _sender.BeginRound();
        for (var i = 0; i < _due.Count && _worked < end && _due[i].FinishTicks <= limit; i++)
            _due[i].Iterate();
        _due.Clear();
        var sendingSince = Stopwatch.GetTimestamp();
        _sender.EndRound();
        _worked += Stopwatch.GetElapsedTime(sendingSince);
    }

    private void Wake()
    {
        lock (_gate)
        {
            _woken = true;
            Monitor.Pulse(_gate);
        }
    }

    private void Add(HostedLoop seat)
    {
        lock (_gate)
            _loops = [.. _loops, seat];
    }

    private void Remove(HostedLoop loop)
    {
        lock (_gate)
            _loops = [.. _loops.Where(other => other != loop)];
    }

    /// <summary>One loop on the thread.</summary>
    /// <param name="thread">The thread.</param>
    /// <param name="iterate">One iteration. It must not throw; while it runs, the others wait.</param>
    /// <param name="waitMs">Milliseconds until the next scheduled iteration; 0 for now, -1 for none.</param>
    private sealed class HostedLoop(LoopThread thread, Action iterate, Func<int> waitMs) : IScheduledLoop
    {
        private readonly Lock _iterationLock = new();
        private readonly TaskCompletionSource _hasLeft = new();
        private volatile bool _woken;
        private bool _left;
        private TimeSpan _worked;
        private TimeSpan _threadWorkedBefore = thread._worked;
        private long _measuredAt = Stopwatch.GetTimestamp();

        /// <summary>Its virtual time.</summary>
        public TimeSpan Used { get; set; }

        public int Price { get; set; } = 1;

        public TimeSpan Paused => GC.GetTotalPauseDuration();

        public long FinishTicks => Used.Ticks + (Price * s_slice.Ticks);

        /// <summary>Starts the loop. Its first iteration follows soon.</summary>
        public void Join()
        {
            thread.Add(this);
            Wake();
        }

        /// <summary>Asks for an iteration. Any thread; ignored after the loop has left.</summary>
        public void Wake()
        {
            _woken = true;
            thread.Wake();
        }

        /// <summary>Ends the loop: no iteration begins afterwards. Any thread, also within an iteration.</summary>
        public void Leave()
        {
            lock (_iterationLock)
                _left = true;
            thread.Remove(this);
            _hasLeft.TrySetResult();
        }

        public void WaitUntilLeft()
        {
            if (Thread.CurrentThread != thread._thread)
                _hasLeft.Task.Wait();
        }

        /// <summary>
        /// The thread's busy time since the last call, in percent. It is reduced for a loop that used less than an even
        /// share, since that loop is not the cause. Call it only within an iteration.
        /// </summary>
        public int TakeLoadPercent()
        {
            var worked = Math.Min((thread._worked - _threadWorkedBefore).Ticks, _worked.Ticks * thread.Count);
            var elapsed = Math.Max(1, Stopwatch.GetElapsedTime(_measuredAt).Ticks);
            (_worked, _threadWorkedBefore, _measuredAt) = (default, thread._worked, Stopwatch.GetTimestamp());
            return (int)Math.Min(100, 100 * worked / elapsed);
        }

        internal int WaitMs() => _woken ? 0 : waitMs();

        internal void Iterate()
        {
            // Cleared before the iteration, so that work queued from now on triggers another one.
            _woken = false;
            var started = Stopwatch.GetTimestamp();
            lock (_iterationLock)
            {
                if (!_left)
                    iterate();
            }
            var worked = Stopwatch.GetElapsedTime(started);
            Used += Price * worked;
            _worked += worked;
            thread._worked += worked;
        }
    }
}
