using System.Collections.Concurrent;
using System.Diagnostics;
using Egregore.Sandbox;
using Egregore.Tasks.Work;

namespace Egregore.Helpers;

/// <summary>The threads on which the server runs kernels. The coordinator starts at most one run for each.</summary>
internal sealed class KernelThreads : IDisposable
{
    private const int StackBytes = 4 << 20;

    private readonly BlockingCollection<ServerRun> _runs = [];
    private readonly CancellationTokenSource _stop = new();
    private readonly Thread[] _threads;

    /// <param name="library">Runs the kernels.</param>
    /// <param name="count">The number of threads.</param>
    /// <param name="onEnded">
    /// Receives each run with its result and its duration in microseconds, on the run's thread.
    /// </param>
    public KernelThreads(KernelLibrary library, int count, Action<ServerRun, KernelRun, long> onEnded)
    {
        _threads = [.. Enumerable.Range(0, count).Select(i => new Thread(Loop, StackBytes) { Name = $"kernel {i}" })];
        foreach (var thread in _threads)
        {
            thread.IsBackground = true;
            thread.Priority = ThreadPriority.BelowNormal;
            thread.Start();
        }

        void Loop()
        {
            foreach (var run in _runs.GetConsumingEnumerable())
            {
                var (kernel, started) = (run.Kernel, Stopwatch.GetTimestamp());
                var result = kernel.GameCode is { } code
                    ? KernelRun.Of(code(run.Input))
                    : library.Run(
                        kernel.Hash,
                        run.Shared.Span,
                        run.Input.Span,
                        kernel.FuelMax,
                        kernel.OutputBytesMax,
                        _stop.Token
                    );
                if (_stop.IsCancellationRequested)
                    return;
                onEnded(run, result, (long)Stopwatch.GetElapsedTime(started).TotalMicroseconds);
            }
        }
    }

    public void Start(ServerRun run)
    {
        lock (_runs)
        {
            if (!_runs.IsAddingCompleted)
                _runs.Add(run);
        }
    }

    public void Dispose()
    {
        _stop.Cancel();
        lock (_runs)
            _runs.CompleteAdding();
        // A run ends at once, but a compilation cannot be cancelled.
        Array.ForEach(_threads, thread => thread.Join(2_000));
    }
}
