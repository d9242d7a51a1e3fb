using System.Diagnostics;
using Egregore.Sandbox;
using Egregore.Wire;
using Egregore.Work;

namespace Egregore.Helpers;

/// <summary>
/// Truth's own runs of kernels: a few threads and two queues, urgent answers before checks. How many may wait is the
/// coordinator's bound.
/// </summary>
internal sealed class LocalRuns : IDisposable
{
    private readonly KernelSandbox _sandbox;
    private readonly KernelLibrary _library;
    private readonly Action<ulong, KernelRun, long> _done;

    // Its monitor guards both queues. Threads wait on it without spinning, which would take time from the rest.
    private readonly object _gate = new();
    private readonly Queue<Run> _urgent = new();
    private readonly Queue<Run> _checks = new();
    private readonly Thread[] _threads;
    private readonly CancellationTokenSource _stop = new();

    /// <param name="sandbox">Where they run.</param>
    /// <param name="library">Where a kernel is fetched from that made room for another.</param>
    /// <param name="threads">How many run at one time.</param>
    /// <param name="done">Told of each run, on the run's thread: its token, what it gave, microseconds.</param>
    public LocalRuns(KernelSandbox sandbox, KernelLibrary library, int threads, Action<ulong, KernelRun, long> done)
    {
        _sandbox = sandbox;
        _library = library;
        _done = done;
        _threads = new Thread[threads];
        for (var i = 0; i < threads; i++)
        {
            _threads[i] = new Thread(Loop, 4 << 20)
            {
                IsBackground = true,
                Name = $"kernel {i}",
                Priority = ThreadPriority.BelowNormal,
            };
            _threads[i].Start();
        }
    }

    public void Add(in LocalRun run)
    {
        var copy = new Run(run.Token, run.Kernel, run.Shared.ToArray(), run.Input.ToArray(), run.Fuel, run.OutputMax);
        lock (_gate)
        {
            (run.Urgent ? _urgent : _checks).Enqueue(copy);
            Monitor.Pulse(_gate);
        }
    }

    public void Dispose()
    {
        _stop.Cancel();
        lock (_gate)
            Monitor.PulseAll(_gate);
        // A run ends at once. A kernel that is being compiled holds its thread, which is a background one.
        foreach (var thread in _threads)
            thread.Join(2_000);
    }

    private void Loop()
    {
        while (Next() is { } run)
        {
            var started = Stopwatch.GetTimestamp();
            var computed = Compute(run);
            if (_stop.IsCancellationRequested)
                return;
            _done(run.Token, computed, (long)Stopwatch.GetElapsedTime(started).TotalMicroseconds);
        }
    }

    /// <summary>Waits for a run; null: there are no more.</summary>
    private Run? Next()
    {
        lock (_gate)
        {
            while (!_stop.IsCancellationRequested)
            {
                if (_urgent.TryDequeue(out var run) || _checks.TryDequeue(out run))
                    return run;
                Monitor.Wait(_gate);
            }

            return null;
        }
    }

    private KernelRun Compute(Run run)
    {
        try
        {
            if (!_sandbox.Holds(run.Kernel) && _library.TryGet(run.Kernel, out var module))
                _sandbox.Load(run.Kernel, module.Span);
            return _sandbox.Run(run.Kernel, run.Shared, run.Input, run.Fuel, run.OutputMax, _stop.Token);
        }
        catch (KernelRefusedException e)
        {
            return new KernelRun(WorkFault.Missing, [], 0, e.Message);
        }
    }

    private sealed record Run(ulong Token, KernelHash Kernel, byte[] Shared, byte[] Input, ulong Fuel, int OutputMax);
}
