using System.Diagnostics;
using System.Globalization;
using System.Text.Json;
using Egregore.Kernels;
using Egregore.Kernels.Physics;
using Egregore.Kernels.Work;
using Egregore.Sandbox;

namespace Egregore.Tools.Bench.Physics;

/// <summary>
/// Times island frames alternately in the sandboxed physics kernel, the same module in Node's V8, and the official
/// Rapier package in Node. The fastest run of each counts.
/// </summary>
internal sealed class IslandMeter : IAsyncDisposable
{
    private const int SettleFrames = 15;
    private const int WarmFrames = 3;
    private const int WarmBodies = 50;
    private const ulong Plenty = 1UL << 50;

    private static readonly TimeSpan Warm = TimeSpan.FromSeconds(4);
    private static readonly TimeSpan Within = TimeSpan.FromSeconds(120);

    private readonly KernelSandbox _sandbox = new(null, TimeProvider.System);
    private readonly KernelHash _kernel = KernelModules.HashOf(PhysicsTask.KernelName);
    private readonly PhysicsInvariant _invariant = new();
    private readonly ChildProcess _rapier;
    private readonly ChildProcess _tab;

    private IslandMeter(ChildProcess rapier, ChildProcess tab)
    {
        _rapier = rapier;
        _tab = tab;
        _sandbox.Load(_kernel, KernelModules.Get(PhysicsTask.KernelName).Span);
    }

    /// <summary>Starts the peers, and lets all engines compile what they will run.</summary>
    /// <exception cref="BenchException">Node or the packages are missing.</exception>
    public static async Task<IslandMeter> StartAsync(BenchContext context, CancellationToken cancellation)
    {
        var meter = new IslandMeter(
            ChildProcess.Start("node", ["physics-island.mjs"], context.PeersDirectory),
            ChildProcess.Start(
                "node",
                ["run.mjs"],
                Path.Combine(context.PeersDirectory, "..", "..", "..", "modules/Helpers/kernels/physics")
            )
        );
        for (var started = Stopwatch.GetTimestamp(); Stopwatch.GetElapsedTime(started) < Warm; )
            await meter.MeasureAsync(WarmBodies, rounds: 1, cancellation).ConfigureAwait(false);
        return meter;
    }

    /// <summary>Lets bodies fall into a heap, then measures frames of it.</summary>
    /// <param name="bodies">The number of bodies.</param>
    /// <param name="rounds">The number of frames to measure.</param>
    /// <param name="cancellation">Cancels the measurement.</param>
    /// <exception cref="BenchException">A result differs from the peer's, or breaks the kernel's invariant.</exception>
    public async Task<IslandTimes> MeasureAsync(int bodies, int rounds, CancellationToken cancellation)
    {
        var scene = new IslandScene(bodies);
        for (var i = 0; i < SettleFrames; i++)
            scene.Apply(Frame(scene.Task()).Output);
        await RunRapierAsync("keep", Convert.ToBase64String(scene.Task()), cancellation).ConfigureAwait(false);
        double kernel = double.MaxValue,
            tab = double.MaxValue,
            fresh = double.MaxValue,
            persistent = double.MaxValue;
        ulong fuel = 0;
        for (var round = -WarmFrames; round < rounds; round++)
        {
            var task = scene.Task();
            (var kernelMs, var output, fuel) = Frame(task);
            var text = Convert.ToBase64String(task);
            (var tabMs, var tabOutput) = await RunInBrowserAsync(text, cancellation).ConfigureAwait(false);
            (var newMs, var newState) = await RunRapierAsync("new", text, cancellation).ConfigureAwait(false);
            (var persistentMs, _) = await RunRapierAsync("step", IslandScene.Steps, cancellation).ConfigureAwait(false);
            if (tabOutput != Convert.ToBase64String(output))
                throw new BenchException($"{bodies} bodies: the kernel gives a different result in V8");
            if (newState != Convert.ToBase64String(IslandScene.StateOf(output)))
                throw new BenchException($"{bodies} bodies: the results of Rapier in Node and the kernel differ");
            scene.Apply(output);
            if (round < 0)
                continue;
            kernel = Math.Min(kernel, kernelMs);
            tab = Math.Min(tab, tabMs);
            fresh = Math.Min(fresh, newMs);
            persistent = Math.Min(persistent, persistentMs);
        }
        return new IslandTimes(bodies, kernel, tab, fresh, persistent, fuel);
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await _tab.DisposeAsync().ConfigureAwait(false);
        await _rapier.DisposeAsync().ConfigureAwait(false);
        _sandbox.Dispose();
    }

    private (double Ms, byte[] Output, ulong Fuel) Frame(byte[] task)
    {
        var started = Stopwatch.GetTimestamp();
        var run = _sandbox.Run(_kernel, [], task, Plenty, PhysicsOutput.BytesMax);
        var ms = Stopwatch.GetElapsedTime(started).TotalMilliseconds;
        if (run.Text is not null)
            throw new BenchException($"the physics kernel: {run.Text}");
        if (_invariant.Check([], task, run.Output) is { Holds: false } broken)
            throw new BenchException($"the physics kernel's answer: {broken.Reason}");
        return (ms, run.Output, run.Fuel);
    }

    private async Task<(double Ms, string State)> RunRapierAsync<T>(
        string command,
        T value,
        CancellationToken cancellation
    )
    {
        await _rapier
            .WriteAsync(JsonSerializer.Serialize(new Dictionary<string, T> { [command] = value }))
            .ConfigureAwait(false);
        var answer = JsonSerializer.Deserialize<JsonElement>(
            await _rapier.ReadAsync("{", Within, cancellation).ConfigureAwait(false)
        );
        return (answer.GetProperty("ms").GetDouble(), answer.GetProperty("state").GetString()!);
    }

    private async Task<(double Ms, string Output)> RunInBrowserAsync(string task, CancellationToken cancellation)
    {
        await _tab.WriteAsync(task).ConfigureAwait(false);
        var answer = JsonSerializer.Deserialize<JsonElement>(
            await _tab.ReadAsync("{", Within, cancellation).ConfigureAwait(false)
        );
        if (answer.GetProperty("code").GetInt32() is var code and not 0)
        {
            throw new BenchException(
                string.Create(
                    CultureInfo.InvariantCulture,
                    $"the physics kernel rejected its task in V8 with code {code}"
                )
            );
        }

        return (answer.GetProperty("ms").GetDouble(), answer.GetProperty("output").GetString()!);
    }
}
