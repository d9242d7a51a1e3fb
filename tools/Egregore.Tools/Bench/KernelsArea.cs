using System.Diagnostics;
using System.Globalization;
using System.Runtime.CompilerServices;
using Egregore.Kernels;
using Egregore.Kernels.Work;
using Egregore.Sandbox;

namespace Egregore.Tools.Bench;

/// <summary>
/// <c>kernels.*</c>: runs a task for each standard kernel in the sandbox, metered and in a new instance each time, as
/// hosts do. The fastest run counts. It also measures the time to check a result, relative to the kernel's run time.
/// </summary>
public sealed class KernelsArea : IBenchArea
{
    private const int Rounds = 20;
    private const ulong Plenty = 1UL << 60;

    private static readonly TimeSpan CheckedFor = TimeSpan.FromSeconds(1);

    /// <inheritdoc/>
    public string Name => "kernels";

    /// <inheritdoc/>
    public AreaHelp Help => new("the standard kernels, and the checks of their results", "nothing", Seconds: 30);

    /// <inheritdoc/>
    public async IAsyncEnumerable<Measure> RunAsync(
        BenchContext context,
        [EnumeratorCancellation] CancellationToken cancellation
    )
    {
        await Task.Yield();
        using var sandbox = new KernelSandbox(null, TimeProvider.System);
        foreach (var task in KernelTask.All)
        {
            cancellation.ThrowIfCancellationRequested();
            var kernel = KernelModules.HashOf(task.Name);
            sandbox.Load(kernel, KernelModules.Get(task.Name).Span);
            var (best, output, fuel) = Enumerable
                .Range(0, Rounds)
                .Select(_ => Run(sandbox, kernel, task))
                .MinBy(run => run.Ms);
            var note = string.Create(
                CultureInfo.InvariantCulture,
                $"{task.What}; {fuel / 1e6:0.00} million fuel; best of {Rounds} rounds"
            );
            yield return Measure.Alone($"kernels.{task.Name}{task.Variant}", "ms", best, note);
            var check = Check(task, output);
            yield return Measure.Alone(
                $"kernels.{task.Name}{task.Variant}.check",
                "ms",
                check,
                string.Create(
                    CultureInfo.InvariantCulture,
                    $"checking the result's invariant: {100 * check / best:0.0} % of the run"
                )
            );
        }
    }

    private static (double Ms, byte[] Output, ulong Fuel) Run(KernelSandbox sandbox, KernelHash kernel, KernelTask task)
    {
        var started = Stopwatch.GetTimestamp();
        var run = sandbox.Run(kernel, task.Shared, task.Input, Plenty, int.MaxValue);
        var ms = Stopwatch.GetElapsedTime(started).TotalMilliseconds;
        return run.Text is null ? (ms, run.Output, run.Fuel) : throw new BenchException($"{task.Name}: {run.Text}.");
    }

    private static double Check(KernelTask task, byte[] output)
    {
        var invariant = StandardKernels.All.Single(manifest => manifest.Name == task.Name).Invariant!;
        var best = double.MaxValue;
        // Long enough for .NET to recompile the check with optimizations.
        var begun = Stopwatch.GetTimestamp();
        while (Stopwatch.GetElapsedTime(begun) < CheckedFor)
        {
            var started = Stopwatch.GetTimestamp();
            var verdict = invariant.Check(task.Shared, task.Input, output);
            best = Math.Min(best, Stopwatch.GetElapsedTime(started).TotalMilliseconds);
            if (!verdict.Holds)
                throw new BenchException($"{task.Name}: {verdict.Reason}.");
        }
        return best;
    }
}
