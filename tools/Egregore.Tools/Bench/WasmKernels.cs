using System.Diagnostics;
using System.Globalization;
using Egregore.Sandbox;
using Egregore.Sandbox.Wasm;
using Wasmtime;

namespace Egregore.Tools.Bench;

/// <summary>A kernel in tools/bench/kernels, with its workload.</summary>
/// <param name="Name">The name of its folder and file.</param>
/// <param name="N">The argument of <c>run</c>, chosen for about 20 ms of work.</param>
/// <param name="What">What it exercises, in a few words.</param>
internal sealed record WasmKernel(string Name, int N, string What)
{
    /// <summary>All kernels.</summary>
    public static IReadOnlyList<WasmKernel> All { get; } =
    [
        new("nbody", 400_000, "f64 arithmetic"),
        new("matmul", 20, "f32 product of 128 by 128, scalar"),
        new("matmul-simd", 80, "the same with f32x4"),
        new("sha256", 80_000, "rotates, shifts, adds"),
        new("astar", 20, "a grid of 256 by 256, binary heap"),
        new("ray", 480, "spheres, calls and globals"),
        new("mandelbrot", 400, "one f64 loop"),
        new("fib", 31, "recursive calls"),
        new("blur-simd", 500, "16 bytes at once, widening and narrowing"),
        new("hashmap", 150, "i64 keys, dependent loads"),
        new("sort", 9, "call_indirect in the innermost loop"),
    ];

    /// <summary>Reads the compiled module.</summary>
    /// <param name="peersDirectory">The path of tools/bench/peers.</param>
    public byte[] Read(string peersDirectory) =>
        File.ReadAllBytes(Path.Combine(peersDirectory, "..", "kernels", Name, $"{Name}.wasm"));

    /// <summary>The module as helpers run it: with fuel metering, a call depth limit and canonical NaNs.</summary>
    public byte[] Metered(string peersDirectory) =>
        Meter.Instrument(
            Read(peersDirectory),
            new MeterOptions
            {
                CallDepthMax = KernelModule.CallDepthMax,
                CanonicalizeNaN = true,
                InitialFuel = long.MaxValue,
            }
        );
}

/// <summary>A kernel in Wasmtime with the sandbox's settings, ready to be run.</summary>
internal sealed class WasmKernelRun : IDisposable
{
    private readonly Store _store;
    private readonly Func<int, long> _run;

    /// <summary>Compiles and instantiates a module without imports.</summary>
    public WasmKernelRun(Engine engine, byte[] bytes)
    {
        _store = new Store(engine);
        _store.SetLimits(
            (long)new SandboxOptions().MemoryPagesMax * Memory.PageSize,
            KernelModule.TableEntriesMax,
            instances: null,
            tables: null,
            memories: null
        );
        _store.SetEpochDeadline(1);
        using var module = Wasmtime.Module.FromBytes(engine, "bench", bytes);
        _run = new Instance(_store, module).GetFunction<int, long>("run")!;
    }

    /// <summary>Runs once, and returns the time and the checksum as text.</summary>
    public WasmPeerRun Run(int n)
    {
        var started = Stopwatch.GetTimestamp();
        var result = _run(n);
        var ms = Stopwatch.GetElapsedTime(started).TotalMilliseconds;
        return new WasmPeerRun(ms, result.ToString(CultureInfo.InvariantCulture));
    }

    /// <inheritdoc/>
    public void Dispose() => _store.Dispose();
}
