using Egregore.Kernels.Work;
using Egregore.Protocol;
using Xunit;

namespace Egregore.Sandbox.Tests;

public sealed class KernelSandboxTests : IDisposable
{
    private const ulong Fuel = 100_000;
    private readonly KernelSandbox _sandbox = new(null, TimeProvider.System);

    public void Dispose() => _sandbox.Dispose();

    [Fact]
    public void A_kernel_gets_the_shared_block_followed_by_the_input()
    {
        var run = Run(Kernels.Echo(), [1, 2, 3], [4, 5]);
        Assert.Equal(WorkFault.None, run.Fault);
        Assert.Equal([1, 2, 3, 4, 5], run.Output);
        Assert.Equal(run.Fuel, Run(Kernels.Echo(), [1, 2, 3], [4, 5]).Fuel);
        Assert.InRange(run.Fuel, 1u, 100u);
    }

    [Fact]
    public void A_run_sees_no_state_from_earlier_runs()
    {
        // Counts its runs in a global and in memory, and returns the counter byte.
        var writer = Kernels.Writer(
            WasmWriter.Join(
                [0x23, 0, 0x41, 1, 0x6A, 0x24, 0], // global 0 += 1
                [0x41, 0, 0x41, 0, 0x2D, 0, 0, 0x23, 0, 0x6A, 0x3A, 0, 0], // memory[0] += global 0
                [0x42, 1]
            )
        ); // one byte at 0
        writer.Global(WasmWriter.I32, true, WasmWriter.Const(0));
        var counting = Kernels.Of(writer);
        Assert.Equal([1], Run(counting, [], []).Output);
        Assert.Equal([1], Run(counting, [], []).Output);
    }

    [Fact]
    public void An_infinite_loop_stops_when_its_fuel_runs_out()
    {
        var run = Run(Endless(), [], []);
        Assert.Equal(WorkFault.OutOfFuel, run.Fault);
        Assert.Equal(Fuel, run.Fuel);
    }

    [Fact]
    public void Infinite_recursion_stops_at_the_depth_limit()
    {
        // run calls itself; alloc is function 0.
        var run = Run(
            Kernels.Of(Kernels.Writer([.. WasmWriter.Get(0), .. WasmWriter.Get(1), .. WasmWriter.Call(1)])),
            [],
            []
        );
        Assert.Equal(WorkFault.Trapped, run.Fault);
        Assert.Contains("call stack exhausted", run.Text, StringComparison.Ordinal);
    }

    // Wasmtime and .NET handle the same signals. A failure of this test crashes the process.
    [Theory]
    [InlineData(0, null)]
    public void A_division_by_zero_traps_in_a_kernel_and_still_throws_in_managed_code(int zero, string? nothing)
    {
        // i64(1 / len)
        var run = Run(Kernels.Of(Kernels.Writer([.. WasmWriter.Const(1), .. WasmWriter.Get(1), 0x6E, 0xAD])), [], []);
        Assert.Contains("divide by zero", run.Text, StringComparison.Ordinal);

        // A thread that has run no kernel has only .NET's small alternate stack.
        Exception?[] thrown = [];
        var thread = new Thread(() =>
            thrown = [Record.Exception(() => 1_000 / zero), Record.Exception(() => nothing!.Length)]
        );
        thread.Start();
        thread.Join();
        Assert.Equal([typeof(DivideByZeroException), typeof(NullReferenceException)], thrown.Select(e => e?.GetType()));
    }

    [Fact]
    public void Memory_does_not_grow_past_its_bound()
    {
        // Asks for 60,000 pages and returns the result as one byte, which is 255 for -1.
        var run = Run(
            Kernels.Of(
                Kernels.Writer(WasmWriter.Join([0x41, 0], WasmWriter.Const(60_000), [0x40, 0, 0x3A, 0, 0, 0x42, 1]))
            ),
            [],
            [],
            100_000_000
        );
        Assert.Equal([255], run.Output);
    }

    [Theory]
    [InlineData(0x0000_0000_7FFF_FFFF, WorkFault.TooLarge)] // a length above the output limit
    [InlineData(0x0000_FFFF_0000_0100, WorkFault.Trapped)] // a range outside its memory
    [InlineData(0x7FFF_FFFF_0000_0001, WorkFault.Trapped)]
    [InlineData(-7, WorkFault.Trapped)] // it refuses its input
    [InlineData(long.MinValue, WorkFault.Trapped)]
    public void A_kernels_output_range_is_validated(long answer, WorkFault fault)
    {
        var run = Run(Kernels.Answering(answer), [], [1]);
        Assert.Equal(fault, run.Fault);
        Assert.Empty(run.Output);
        Assert.NotNull(run.Text);
    }

    [Theory]
    [InlineData(-1)]
    [InlineData(65_536)]
    [InlineData(int.MaxValue)]
    [InlineData(int.MinValue)]
    public void A_kernels_input_address_is_validated(int pointer)
    {
        var run = Run(Kernels.Of(Kernels.Writer(Kernels.EchoBody, WasmWriter.Const(pointer))), [], [1, 2]);
        Assert.Equal(WorkFault.Trapped, run.Fault);
        Assert.Contains("outside its memory", run.Text, StringComparison.Ordinal);
    }

    [Fact]
    public void An_unknown_kernel_is_reported_as_missing() =>
        Assert.Equal(WorkFault.Missing, _sandbox.Run(KernelHash.Of([1]), [], [], Fuel, 10).Fault);

    [Fact]
    public void The_least_recently_used_kernel_is_evicted()
    {
        var kernels = Enumerable.Range(0, KernelSandbox.KernelsMax + 1).Select(i => Kernels.Answering(i)).ToArray();
        foreach (var (hash, module) in kernels[..^1])
            _sandbox.Load(hash, module);
        _sandbox.Run(kernels[0].Hash, [], [], Fuel, 10);
        _sandbox.Load(kernels[1].Hash, kernels[1].Module);
        _sandbox.Load(kernels[^1].Hash, kernels[^1].Module);
        Assert.Equal(kernels[2], Assert.Single(kernels, kernel => !_sandbox.Holds(kernel.Hash)));
    }

    [Fact]
    public async Task A_run_can_be_cancelled_while_others_continue()
    {
        var endless = Endless();
        _sandbox.Load(endless.Hash, endless.Module);
        using var end = new CancellationTokenSource();
        var begins = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var ended = Task.Run(() =>
        {
            begins.SetResult();
            return _sandbox.Run(endless.Hash, [], [], long.MaxValue, 1, end.Token);
        });
        await begins.Task;
        // A second run uses up its fuel, which takes long enough for the first run to enter its loop.
        await Task.Run(() => _sandbox.Run(endless.Hash, [], [], 1_000_000_000, 1));
        var other = Task.Run(() => _sandbox.Run(endless.Hash, [], [], 1_000_000_000, 1));
        await end.CancelAsync();
        var run = await ended;
        Assert.Equal((WorkFault.TooLate, "it was cancelled"), (run.Fault, run.Text));
        Assert.InRange(run.Fuel, 1u, ulong.MaxValue);
        Assert.Equal(WorkFault.OutOfFuel, (await other).Fault);
        // A run that is already cancelled stops early.
        Assert.Equal(WorkFault.TooLate, _sandbox.Run(endless.Hash, [], [], long.MaxValue, 1, end.Token).Fault);
    }

    [Fact]
    public void A_run_stops_at_its_time_limit()
    {
        var endless = Endless();
        using var hasty = new KernelSandbox(
            new SandboxOptions { RunTimeMax = TimeSpan.FromMilliseconds(20) },
            TimeProvider.System
        );
        hasty.Load(endless.Hash, endless.Module);
        var run = hasty.Run(endless.Hash, [], [], long.MaxValue, 1);
        Assert.Equal((WorkFault.TooLate, "it took more than 20 ms"), (run.Fault, run.Text));
    }

    [Fact]
    public void Threads_share_a_sandbox()
    {
        var echo = Kernels.Echo();
        _sandbox.Load(echo.Hash, echo.Module);
        Parallel.For(0, 200, i => Assert.Equal([(byte)i], _sandbox.Run(echo.Hash, [], [(byte)i], Fuel, 10).Output));
    }

    private static (KernelHash Hash, byte[] Module) Endless() =>
        Kernels.Of(Kernels.Writer([0x03, 0x40, 0x0C, 0, 0x0B, 0x42, 0]));

    private KernelRun Run((KernelHash Hash, byte[] Module) kernel, byte[] shared, byte[] input, ulong fuel = Fuel)
    {
        _sandbox.Load(kernel.Hash, kernel.Module);
        return _sandbox.Run(kernel.Hash, shared, input, fuel, 4096);
    }
}
