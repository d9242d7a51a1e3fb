using System.Diagnostics;
using Egregore.Kernels.Work;
using Egregore.Modules;
using Egregore.Protocol;
using Egregore.Tasks.Work;

namespace Egregore.Helpers.Lend;

/// <summary>Feeds one worker process with tasks, and replaces it when it exits or exceeds a limit.</summary>
internal sealed class WorkerSlot(
    Func<ProcessStartInfo> command,
    LendOptions options,
    KernelStore kernels,
    LeaseTable leases,
    LendStatus status
)
{
    // A late task may run this much longer before its worker is killed, because a restart takes about as long.
    private const int GraceMs = 300;
    private const int RestartMsMin = 100;
    private const int RestartMsMax = 30_000;
    private const int SampleRunsMax = 20;
    private const int SampleMs = 1_000;

    // A large kernel takes seconds to compile, and ten times as long on a busy machine.
    private static readonly TimeSpan LoadTimeout = TimeSpan.FromMinutes(3);

    private int _failures;

    /// <summary>The id of the running process, or null.</summary>
    public int? ProcessId { get; private set; }

    /// <summary>The idle time that keeps a worker's duty cycle at the given share.</summary>
    public static TimeSpan RestAfter(TimeSpan run, double share) =>
        TimeSpan.FromMilliseconds(Math.Ceiling(run.TotalMilliseconds * (1 - share) / share));

    public async Task RunAsync(CancellationToken stop)
    {
        while (true)
        {
            try
            {
                using var process = await WorkerProcess.StartAsync(command(), WorkerProcess.StartTimeout, stop);
                ProcessId = process.Id;
                await ServeAsync(process, stop);
            }
            catch (WorkerException e)
            {
                ProcessId = null;
                status.Problem = e.Message;
                status.Restarts++;
            }

            await Task.Delay(Math.Min(RestartMsMax, RestartMsMin << Math.Min(10, _failures++)), stop);
        }
    }

    private async Task ServeAsync(WorkerProcess process, CancellationToken stop)
    {
        while (true)
        {
            // All kernels are loaded before the first one runs, because only then is their machine code cached.
            KernelHash[] fresh = [.. kernels.Held.TakeLast(KernelStore.PreloadMax).Where(one => !process.Knows(one))];
            foreach (var kernel in fresh)
                await LoadAsync(process, kernel, stop);
            foreach (var kernel in fresh)
                await MeasureAsync(process, kernel, stop);
            var took = TimeSpan.Zero;
            await leases.RunNextAsync(async lease => took = await RunAsync(process, lease, stop), stop);
            _failures = 0;
            status.BusySeconds += took.TotalSeconds;
            if ((await Task.Run(() => ProcessTree.Of(process.Id), stop)).ResidentBytes > options.WorkerBytes)
                throw new WorkerException($"a worker has used more than {options.WorkerBytes >> 20} MB");
            await Task.Delay(RestAfter(took, options.Share), stop);
        }
    }

    /// <summary>Runs a task and answers it. Returns the time that the worker has computed.</summary>
    private async Task<TimeSpan> RunAsync(WorkerProcess process, Lease lease, CancellationToken stop)
    {
        if (options.GameKernels.FirstOrDefault(one => one.Id.Span.SequenceEqual(lease.Task.Kernel.Span)) is { } own)
            return await RunInProcessAsync(own, lease, stop);
        try
        {
            if (await LoadAsync(process, KernelHash.Read(lease.Task.Kernel.Span), stop) is { } problem)
                leases.Complete(lease, new(WorkFault.Missing, problem));
            if (!leases.IsOpen(lease))
                return TimeSpan.Zero;
            var started = Stopwatch.GetTimestamp();
            var timeout = TimeSpan.FromMilliseconds(Math.Max(0, lease.DeadlineMs - Environment.TickCount64) + GraceMs);
            leases.Complete(lease, await process.RunAsync(lease.Task, lease.Shared, timeout, stop));
            return Stopwatch.GetElapsedTime(started);
        }
        catch (WorkerException)
        {
            leases.Complete(lease, new(WorkFault.Internal, "the worker has exited"));
            throw;
        }
    }

    private async Task<TimeSpan> RunInProcessAsync(IGameKernel kernel, Lease lease, CancellationToken stop)
    {
        var started = Stopwatch.GetTimestamp();
        var (output, fuel) = await Task.Run(() => kernel.Run(lease.Task.Input), stop);
        var took = Stopwatch.GetElapsedTime(started);
        leases.Complete(
            lease,
            new(WorkFault.None, "")
            {
                Output = output,
                Fuel = fuel,
                RunUs = (uint)took.TotalMicroseconds,
            }
        );
        return took;
    }

    /// <summary>Returns why the worker cannot run the kernel, or null.</summary>
    private async Task<string?> LoadAsync(WorkerProcess process, KernelHash kernel, CancellationToken stop)
    {
        try
        {
            var module = await kernels.GetAsync(kernel).WaitAsync(stop);
            return await process.LoadAsync(kernel, module, kernels.Compiled, LoadTimeout, stop);
        }
        catch (HttpRequestException e)
        {
            return e.Message;
        }
    }

    /// <summary>Runs the kernel's sample a few times. The server uses that speed until it has results.</summary>
    private async Task MeasureAsync(WorkerProcess process, KernelHash kernel, CancellationToken stop)
    {
        if (!kernels.Samples.TryGetValue(kernel, out var sample))
            return;
        var task = new WorkAssign
        {
            Kernel = kernel.ToArray(),
            Input = sample,
            Fuel = 2_000_000_000,
            OutputMax = 1 << 20,
        };
        var untilMs = Environment.TickCount64 + SampleMs;
        for (var i = 0; i < SampleRunsMax && Environment.TickCount64 < untilMs; i++)
        {
            if (await process.RunAsync(task, default, LoadTimeout, stop) is not { Fault: WorkFault.None } run)
                return;
            kernels.FuelPerMs[kernel] = (uint)Math.Min(uint.MaxValue, run.Fuel * 1_000 / Math.Max(1, run.RunUs));
        }
    }
}
