using System.Diagnostics;
using System.Runtime.CompilerServices;
using Egregore.Kernels;
using Egregore.Kernels.Physics;
using Egregore.Sandbox;
using Egregore.Sandbox.Wasm;
using Wasmtime;

namespace Egregore.Tools.Bench;

/// <summary>
/// <c>wasm.*</c>: runs the kernels in tools/bench/kernels in Wasmtime with the sandbox's settings (metered,
/// interruptible, with canonical NaNs and bounded memory), and the same metered modules in Node's V8. The two alternate
/// in separate processes, so that background load affects both. The fastest run of each counts, and the results must
/// match. It also measures the sandbox's overhead: loading a kernel, and an almost empty run.
/// </summary>
public sealed class WasmArea : IBenchArea
{
    private const int WarmUps = 4;
    private const int Rounds = 15;
    private const int RunBatch = 2_000;
    private const string V8 = "Node's V8";

    /// <inheritdoc/>
    public string Name => "wasm";

    /// <inheritdoc/>
    public AreaHelp Help => new("WebAssembly in the sandbox, against Node's V8", "Node", Seconds: 90);

    /// <inheritdoc/>
    public async IAsyncEnumerable<Measure> RunAsync(
        BenchContext context,
        [EnumeratorCancellation] CancellationToken cancellation
    )
    {
        var folder = Directory.CreateTempSubdirectory("egregore-bench-").FullName;
        try
        {
            await using var peer = await WasmPeer.StartAsync(context, cancellation).ConfigureAwait(false);
            using var engine = WasmtimeEngine.Create();
            double product = 1;
            var min = double.MaxValue;
            foreach (var kernel in WasmKernel.All)
            {
                var measure = await KernelAsync(engine, kernel, context, folder, peer, cancellation)
                    .ConfigureAwait(false);
                product *= measure.Ratio!.Value;
                min = Math.Min(min, measure.Ratio.Value);
                yield return measure;
            }

            var mean = Math.Round(Math.Pow(product, 1.0 / WasmKernel.All.Count), 3);
            yield return new Measure(
                "wasm.kernels",
                "of V8",
                mean,
                V8,
                1,
                mean,
                $"geometric mean of {WasmKernel.All.Count} kernels, metered in both; the lowest is {min:0.00}"
            );
            yield return MeterCost(engine, context, cancellation);
            foreach (var measure in Load(folder))
                yield return measure;
            yield return SmallRun();
        }
        finally
        {
            Directory.Delete(folder, recursive: true);
        }
    }

    private static async Task<Measure> KernelAsync(
        Engine engine,
        WasmKernel kernel,
        BenchContext context,
        string folder,
        WasmPeer peer,
        CancellationToken cancellation
    )
    {
        var bytes = kernel.Metered(context.PeersDirectory);
        var file = Path.Combine(folder, $"{kernel.Name}.wasm");
        await File.WriteAllBytesAsync(file, bytes, cancellation).ConfigureAwait(false);
        using var ours = new WasmKernelRun(engine, bytes);
        var best = double.MaxValue;
        var peerBest = double.MaxValue;
        for (var round = -WarmUps; round < Rounds; round++)
        {
            var our = ours.Run(kernel.N);
            var their = await peer.RunAsync(file, kernel.N, cancellation).ConfigureAwait(false);
            if (our.Result != their.Result)
                throw new BenchException($"{kernel.Name}({kernel.N}) is {our.Result} here and {their.Result} in {V8}.");
            if (round < 0)
                continue;
            best = Math.Min(best, our.Ms);
            peerBest = Math.Min(peerBest, their.Ms);
        }

        return Measure.LessIsBetter(
            $"wasm.kernel.{kernel.Name}",
            "ms",
            best,
            V8,
            peerBest,
            $"{kernel.What}; the same metered module in both, here with the sandbox's settings; best of {Rounds} "
                + "alternating rounds, checksums match"
        );
    }

    private static Measure MeterCost(Engine engine, BenchContext context, CancellationToken cancellation)
    {
        double product = 1;
        var each = new List<string>();
        foreach (var kernel in WasmKernel.All)
        {
            cancellation.ThrowIfCancellationRequested();
            var bytes = kernel.Read(context.PeersDirectory);
            using var plain = new WasmKernelRun(engine, bytes);
            using var metered = new WasmKernelRun(
                engine,
                Meter.Instrument(bytes, new MeterOptions { InitialFuel = long.MaxValue })
            );
            var best = double.MaxValue;
            var plainBest = double.MaxValue;
            for (var round = -WarmUps; round < Rounds; round++)
            {
                var counted = metered.Run(kernel.N);
                var uncounted = plain.Run(kernel.N);
                if (counted.Result != uncounted.Result)
                    throw new BenchException($"{kernel.Name} metered is {counted.Result}, without {uncounted.Result}.");
                if (round < 0)
                    continue;
                best = Math.Min(best, counted.Ms);
                plainBest = Math.Min(plainBest, uncounted.Ms);
            }

            product *= plainBest / best;
            each.Add($"{kernel.Name} {plainBest / best:0.00}");
        }

        var mean = Math.Round(Math.Pow(product, 1.0 / WasmKernel.All.Count), 3);
        return new Measure(
            "wasm.meter",
            "of unmetered",
            mean,
            "unmetered",
            1,
            mean,
            $"geometric mean of the kernels' speed in Wasmtime with fuel counted: {string.Join(", ", each)}"
        );
    }

    private static IEnumerable<Measure> Load(string folder)
    {
        var kernel = KernelModules.HashOf(PhysicsTask.KernelName);
        var module = KernelModules.Get(PhysicsTask.KernelName);
        var options = new SandboxOptions { CompiledFolder = Path.Combine(folder, "compiled") };
        double LoadMs()
        {
            using var sandbox = new KernelSandbox(options, TimeProvider.System);
            var started = Stopwatch.GetTimestamp();
            sandbox.Load(kernel, module.Span);
            return Stopwatch.GetElapsedTime(started).TotalMilliseconds;
        }

        var size = $"the physics kernel, {module.Length / 1e6:0.0} MB";
        yield return Measure.Alone("wasm.compile_ms", "ms", LoadMs(), $"{size}, checked and compiled");
        var cachedMs = Enumerable.Range(0, Rounds).Min(_ => LoadMs());
        yield return Measure.Alone("wasm.load_ms", "ms", cachedMs, $"{size}, checked and read from its compiled file");
    }

    private static Measure SmallRun()
    {
        using var sandbox = new KernelSandbox(null, TimeProvider.System);
        var task = KernelTask.All.First(task => task.Name == "npc-decide");
        var kernel = KernelModules.HashOf(task.Name);
        sandbox.Load(kernel, KernelModules.Get(task.Name).Span);
        var best = double.MaxValue;
        for (var round = 0; round < Rounds; round++)
        {
            var started = Stopwatch.GetTimestamp();
            // An input that the kernel rejects immediately.
            for (var i = 0; i < RunBatch; i++)
                sandbox.Run(kernel, [], [], 1_000, 0);
            best = Math.Min(best, Stopwatch.GetElapsedTime(started).TotalMicroseconds / RunBatch);
        }

        return Measure.Alone("wasm.run_us", "us", best, "a run that returns immediately, in a new instance");
    }
}
