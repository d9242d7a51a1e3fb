using System.Diagnostics;
using Egregore.Helpers.Lend;
using Egregore.Kernels.Work;
using Egregore.Protocol;
using Egregore.Sandbox;
using Egregore.Sandbox.Wasm;
using Egregore.Sandbox.Worker;
using Egregore.Tasks.Work;

namespace Egregore.Lend.Tests;

/// <summary>Real worker processes that hang, are killed, or ask for more memory than is available.</summary>
[Trait("Suite", "Full")]
public sealed class WorkerTests
{
    [Fact]
    public async Task A_worker_that_is_killed_fails_its_task_and_another_takes_its_place()
    {
        await using var coordinator = await FakeCoordinator.StartAsync();
        await using var helper = new Helper(coordinator);
        await coordinator.WelcomeAsync();
        await coordinator.WaitForFreeSlotsAsync(1);
        await coordinator.AssignAsync(1, ProbeKernel.Forever, runMs: 60_000, fuel: long.MaxValue);
        await helper.View.UntilAsync(status => status.BusyWorkers == 1);
        var killed = Assert.Single(helper.Lender.ProcessIds);
        using (var process = Process.GetProcessById(killed))
            process.Kill();
        var failure = await coordinator.ExpectAsync<WorkFailure>(Kind.WorkFailure);
        Assert.Equal((1UL, WorkFault.Internal), (failure.Lease, failure.Code));
        await coordinator.WaitForFreeSlotsAsync(1);
        Assert.NotEqual(killed, Assert.Single(helper.Lender.ProcessIds));
        await coordinator.AssignAsync(2, ProbeKernel.Sum(9));
        Assert.Equal(2UL, (await coordinator.ExpectAsync<WorkResult>(Kind.WorkResult)).Lease);
        Assert.Equal(1, (await helper.View.UntilAsync(status => status.Done == 1)).Restarts);
    }

    [Fact]
    public async Task A_task_that_times_out_is_abandoned_and_its_worker_is_restarted()
    {
        await using var coordinator = await FakeCoordinator.StartAsync();
        await using var helper = new Helper(coordinator);
        await coordinator.WelcomeAsync();
        await coordinator.WaitForFreeSlotsAsync(1);
        // A warm-up task loads the kernel, so that only the run is measured.
        await coordinator.AssignAsync(1, ProbeKernel.Sum());
        await coordinator.ExpectAsync<WorkResult>(Kind.WorkResult);
        await coordinator.WaitForFreeSlotsAsync(1);
        var hung = Assert.Single(helper.Lender.ProcessIds);
        var started = Stopwatch.GetTimestamp();
        await coordinator.AssignAsync(2, ProbeKernel.Forever, runMs: 200, fuel: long.MaxValue);
        var failure = await coordinator.ExpectAsync<WorkFailure>(Kind.WorkFailure);
        Assert.Equal((2UL, WorkFault.TooLate), (failure.Lease, failure.Code));
        Assert.InRange(Stopwatch.GetElapsedTime(started).TotalMilliseconds, 190, 10_000);
        await coordinator.WaitForFreeSlotsAsync(1);
        Assert.NotEqual(hung, Assert.Single(helper.Lender.ProcessIds));
        Assert.False(IsAlive(hung));
        await coordinator.AssignAsync(3, ProbeKernel.Sum());
        Assert.Equal(3UL, (await coordinator.ExpectAsync<WorkResult>(Kind.WorkResult)).Lease);
    }

    [Fact]
    public async Task A_kernel_that_allocates_without_end_stops_at_its_memory_limit()
    {
        const int Pages = 512;
        using var worker = await StartAsync(Pages);
        Assert.Null(await LoadAsync(worker, ProbeKernel.Module));
        var run = await RunAsync(worker, ProbeKernel.Greedy, 1_000_000_000);
        Assert.Equal(WorkFault.None, run.Fault);
        var pages = BitConverter.ToUInt32(run.Output.Span);
        Assert.InRange(pages, 16u, (uint)Pages);
        Assert.InRange(ProcessTree.Of(worker.Id).ResidentBytes, 1L << 20, 300L << 20);
    }

    [Fact]
    public async Task A_worker_with_less_memory_than_a_run_may_ask_for_fails_that_run_alone()
    {
        await using var coordinator = await FakeCoordinator.StartAsync();
        await using var helper = new Helper(coordinator, worker: () => Isolation.Worker(null, 48 << 20, 4_096));
        await coordinator.WelcomeAsync();
        await coordinator.WaitForFreeSlotsAsync(1);
        await coordinator.AssignAsync(1, ProbeKernel.Greedy);
        // Either the kernel's allocation fails, or the process ends and is replaced.
        var (kind, code) = await coordinator.NextAnswerAsync();
        Assert.True(kind == Kind.WorkResult || code == WorkFault.Internal, $"{kind} {code}");
        await coordinator.WaitForFreeSlotsAsync(1);
        await coordinator.AssignAsync(2, ProbeKernel.Sum());
        Assert.Equal(2UL, (await coordinator.ExpectAsync<WorkResult>(Kind.WorkResult)).Lease);
    }

    [Fact]
    public async Task A_run_sees_no_state_from_the_previous_run()
    {
        using var worker = await StartAsync(64);
        Assert.Null(await LoadAsync(worker, ProbeKernel.Module));
        for (var i = 0; i < 2; i++)
        {
            var run = await RunAsync(worker, ProbeKernel.Remember, 1_000);
            Assert.Equal((WorkFault.None, 0u), (run.Fault, BitConverter.ToUInt32(run.Output.Span)));
        }
    }

    [Fact]
    public async Task A_workers_compiled_code_is_reused_only_if_no_kernel_had_run_in_it()
    {
        var memoryCache = new MemoryKernelCache();
        var probe = File.ReadAllBytes(Path.Combine(AppContext.BaseDirectory, "Kernels", "probe.wasm"));
        var later = Meter.Instrument(probe, new MeterOptions { CallDepthMax = 10 });
        using (var first = await StartAsync(64))
        {
            Assert.Null(await LoadAsync(first, ProbeKernel.Module, memoryCache));
            Assert.Equal([ProbeKernel.Hash], memoryCache.Written);
            await SumAsync(first);
            Assert.Null(await LoadAsync(first, later, memoryCache));
        }

        using var second = await StartAsync(64);
        Assert.Null(await LoadAsync(second, ProbeKernel.Module, memoryCache));
        await SumAsync(second);
        Assert.Equal([ProbeKernel.Hash], memoryCache.Written);

        static async Task SumAsync(WorkerProcess worker)
        {
            var run = await RunAsync(worker, ProbeKernel.Sum(2, 3), 10_000);
            Assert.Equal((WorkFault.None, 5u), (run.Fault, BitConverter.ToUInt32(run.Output.Span)));
        }
    }

    [Fact]
    public async Task A_worker_exits_when_its_input_closes_even_while_a_kernel_runs()
    {
        using var process = Process.Start(Isolation.Worker(null, 128 << 20, 64))!;
        var output = process.StandardOutput.BaseStream;
        Assert.Equal(FrameType.Ready, (await WorkerFrame.ReadAsync(output)).Type);
        await new WorkerFrame(FrameType.Load, ProbeKernel.Module).WriteAsync(process.StandardInput.BaseStream);
        Assert.Equal(FrameType.Loaded, (await WorkerFrame.ReadAsync(output)).Type);
        var task = Assignment(ProbeKernel.Forever, long.MaxValue);
        await new WorkerFrame(FrameType.Run, task.ToArray()).WriteAsync(process.StandardInput.BaseStream);
        process.StandardInput.Close();
        await process.WaitForExitAsync().WaitAsync(FakeCoordinator.WaitTimeout);
        Assert.True(process.HasExited);
    }

    [Fact]
    public async Task A_worker_that_sends_malformed_output_is_not_trusted()
    {
        var start = new ProcessStartInfo("/bin/sh")
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        start.ArgumentList.Add("-c");
        start.ArgumentList.Add("printf 'not a frame at all'; echo why >&2");
        var error = await Assert.ThrowsAsync<WorkerException>(() =>
            WorkerProcess.StartAsync(start, FakeCoordinator.WaitTimeout, CancellationToken.None)
        );
        Assert.Contains("why", error.Message, StringComparison.Ordinal);
        start.FileName = "/no/such/program";
        await Assert.ThrowsAsync<WorkerException>(() =>
            WorkerProcess.StartAsync(start, FakeCoordinator.WaitTimeout, CancellationToken.None)
        );
    }

    [Fact]
    public async Task A_worker_that_fails_to_start_is_retried_and_reported()
    {
        await using var coordinator = await FakeCoordinator.StartAsync();
        await using var helper = new Helper(coordinator, worker: () => new ProcessStartInfo("/no/such/program")
            {
                RedirectStandardInput = true,
                RedirectStandardOutput = true,
                RedirectStandardError = true,
            });
        await coordinator.WelcomeAsync();
        var shown = await helper.View.UntilAsync(status => status.Restarts >= 2);
        Assert.Equal((0, 0), (shown.FreeWorkers, shown.BusyWorkers));
        Assert.Contains("cannot start", shown.Problem, StringComparison.Ordinal);
    }

    private static Task<WorkerProcess> StartAsync(int pages) =>
        WorkerProcess.StartAsync(Isolation.Worker(null, 128 << 20, pages), FakeCoordinator.WaitTimeout, default);

    private static Task<string?> LoadAsync(WorkerProcess worker, byte[] module, ICompiledKernels? cache = null) =>
        worker.LoadAsync(KernelHash.Of(module), module, cache, FakeCoordinator.WaitTimeout, default);

    private static Task<WorkerRun> RunAsync(WorkerProcess worker, byte[] input, ulong fuel) =>
        worker.RunAsync(Assignment(input, fuel), default, FakeCoordinator.WaitTimeout, default);

    private static WorkAssign Assignment(byte[] input, ulong fuel) =>
        new()
        {
            Kernel = ProbeKernel.Hash.ToArray(),
            Input = input,
            Fuel = fuel,
            OutputMax = 64,
        };

    private static bool IsAlive(int id)
    {
        try
        {
            using var process = Process.GetProcessById(id);
            return !process.HasExited;
        }
        catch (ArgumentException)
        {
            return false;
        }
    }

    private sealed class MemoryKernelCache : ICompiledKernels
    {
        private readonly Dictionary<KernelHash, ReadOnlyMemory<byte>> _kernels = [];

        public List<KernelHash> Written { get; } = [];

        public ReadOnlyMemory<byte> Read(KernelHash kernel) => _kernels.GetValueOrDefault(kernel);

        public void Write(KernelHash kernel, ReadOnlyMemory<byte> compiled)
        {
            Written.Add(kernel);
            _kernels[kernel] = compiled;
        }
    }
}
