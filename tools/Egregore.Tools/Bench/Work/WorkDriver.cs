using System.Diagnostics;
using Egregore.Helpers;
using Egregore.Kernels.Work;
using Egregore.Sandbox;
using Egregore.Tasks.Work;

namespace Egregore.Tools.Bench.Work;

/// <summary>Submits tasks of an empty kernel to a server's coordinator, from one thread at a time.</summary>
internal sealed class WorkDriver(WorkService work) : IDisposable
{
    // (memory 0 1), alloc: (i32) -> i32.const 0, run: (i32 i32) -> i64.const 0
    private static readonly byte[] EmptyKernel = Convert.FromHexString(
        "0061736d01000000"
            + "010c0260017f017f60027f7f017e"
            + "0303020001"
            + "05040101"
            + "0001"
            + "0718"
            + "03066d656d6f72790200"
            + "05616c6c6f630000"
            + "0372756e0001"
            + "0a0b02040041000b040042000b"
    );

    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(1);

    private readonly SemaphoreSlim _answered = new(0);
    private KernelHash _kernel;

    /// <summary>The tasks that have a result.</summary>
    public long Answers => work.Read((coordinator, _) => coordinator.Counters.ByLevel.Sum());

    /// <summary>The tasks that the server has answered, because no helper was in time.</summary>
    public long ByServer => work.Read((coordinator, _) => coordinator.Counters.ByLevel[(int)FailoverLevel.Server]);

    public long Failed => work.Read((coordinator, _) => coordinator.Counters.Failed);

    public void Dispose() => _answered.Dispose();

    /// <summary>Registers the empty kernel, and returns the fuel of one run.</summary>
    public ulong AddKernel()
    {
        var metered = KernelModule.Meter(EmptyKernel);
        _kernel = KernelHash.Of(metered);
        work.AddKernel(new KernelManifest { Hash = _kernel, Name = "empty" }, metered);
        using var sandbox = new KernelSandbox(null, TimeProvider.System);
        sandbox.Load(_kernel, metered);
        return sandbox.Run(_kernel, [], [], 1_000, 0).Fuel;
    }

    /// <summary>Runs one task after another, and returns the milliseconds until each one's first settlement.</summary>
    public double[] RunSequentially(int count, VerificationClass kind, CancellationToken cancellation)
    {
        var times = new double[count];
        for (var i = 0; i < count; i++)
        {
            var started = Stopwatch.GetTimestamp();
            Submit(kind);
            Wait(cancellation);
            times[i] = Stopwatch.GetElapsedTime(started).TotalMilliseconds;
        }

        return times;
    }

    /// <summary>
    /// Keeps a fixed number of tasks outstanding for some seconds, and returns the results per second.
    /// </summary>
    public double Run(double seconds, int outstanding, CancellationToken cancellation)
    {
        var started = Stopwatch.GetTimestamp();
        long submitted = 0;
        for (; submitted < outstanding; submitted++)
            Submit(VerificationClass.Simulated);
        for (; Stopwatch.GetElapsedTime(started).TotalSeconds < seconds; submitted++)
        {
            Wait(cancellation);
            Submit(VerificationClass.Simulated);
        }

        for (var i = 0; i < outstanding; i++)
            Wait(cancellation);
        return submitted / Stopwatch.GetElapsedTime(started).TotalSeconds;
    }

    public Task WaitForIdleAsync(int count, TimeSpan within, CancellationToken cancellation) =>
        UntilAsync(
            coordinator => coordinator.ParkedCount >= count,
            "not all helpers have parked",
            within,
            cancellation
        );

    public Task SettledAsync(TimeSpan within, CancellationToken cancellation) =>
        UntilAsync(coordinator => coordinator.TaskCount == 0, "not all tasks were settled", within, cancellation);

    private async Task UntilAsync(
        Func<WorkCoordinator, bool> holds,
        string failure,
        TimeSpan within,
        CancellationToken cancellation
    )
    {
        for (var started = Stopwatch.GetTimestamp(); !work.Read((coordinator, _) => holds(coordinator)); )
        {
            if (Stopwatch.GetElapsedTime(started) > within)
                throw new BenchException(failure);
            await Task.Delay(20, cancellation).ConfigureAwait(false);
        }
    }

    private void Wait(CancellationToken cancellation)
    {
        if (!_answered.Wait(Timeout, cancellation))
            throw new BenchException("a task was never settled");
    }

    private void Submit(VerificationClass kind)
    {
        var isAnswered = false;
        var task = new WorkTask
        {
            Kernel = _kernel,
            Class = kind,
            Input = default,
            OnSettled = _ =>
            {
                if (!isAnswered)
                    _answered.Release();
                isAnswered = true;
            },
        };
        if (work.Submit(task) is { Taken: false } refused)
            throw new BenchException($"a task was refused: {refused.Refusal}");
    }
}
