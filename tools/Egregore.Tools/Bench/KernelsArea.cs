using System.Diagnostics;
using System.Globalization;
using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using System.Text.Json;
using Egregore.Kernels;
using Egregore.Kernels.Work;
using Egregore.Sandbox;

namespace Egregore.Tools.Bench;

/// <summary>
/// <c>kernels.*</c>: runs a task for each standard kernel in the sandbox and in Node's V8, metered and in a new
/// instance each time, as hosts do. Results and fuel must match. The two engines alternate, and the fastest run of each
/// counts. It also measures the time to check a result, relative to the kernel's run time.
/// </summary>
public sealed class KernelsArea : IBenchArea
{
    private const int WarmUps = 6;
    private const int Rounds = 15;
    private const ulong Plenty = 1UL << 60;
    private const string V8 = "Node's V8";

    private static readonly TimeSpan Within = TimeSpan.FromSeconds(120);
    private static readonly TimeSpan CheckedFor = TimeSpan.FromSeconds(1);

    /// <inheritdoc/>
    public string Name => "kernels";

    /// <inheritdoc/>
    public AreaHelp Help => new("the standard kernels, against Node's V8", "Node", Seconds: 60);

    /// <inheritdoc/>
    public async IAsyncEnumerable<Measure> RunAsync(
        BenchContext context,
        [EnumeratorCancellation] CancellationToken cancellation
    )
    {
        var folder = Directory.CreateTempSubdirectory("egregore-bench-").FullName;
        await using var node = ChildProcess.Start(
            "node",
            ["run.mjs"],
            Path.Combine(context.PeersDirectory, "..", "..", "..", "kernels")
        );
        using var sandbox = new KernelSandbox(null, TimeProvider.System);
        try
        {
            double product = 1;
            foreach (var task in KernelTask.All)
            {
                var file = Path.Combine(folder, task.Name + task.Variant);
                await File.WriteAllBytesAsync(file, task.Bytes, cancellation).ConfigureAwait(false);
                var kernel = KernelModules.HashOf(task.Name);
                sandbox.Load(kernel, KernelModules.Get(task.Name).Span);
                var line = JsonSerializer.Serialize(new { name = task.Name, input = file });
                (var best, var peerBest, ulong fuel) = (double.MaxValue, double.MaxValue, 0);
                byte[] output = [];
                for (var round = -WarmUps; round < Rounds; round++)
                {
                    (var ms, output, fuel) = Run(sandbox, kernel, task);
                    await node.WriteAsync(line).ConfigureAwait(false);
                    var their = JsonSerializer.Deserialize<JsonElement>(
                        await node.ReadAsync("{", Within, cancellation).ConfigureAwait(false)
                    );
                    if (their.GetProperty("sha256").GetString() != Convert.ToHexStringLower(SHA256.HashData(output)))
                        throw new BenchException($"{task.Name} gives a different result in {V8}.");
                    if (their.GetProperty("fuel").GetString() != fuel.ToString(CultureInfo.InvariantCulture))
                    {
                        throw new BenchException(
                            $"{task.Name} used {fuel} fuel here and {their.GetProperty("fuel")} in {V8}."
                        );
                    }

                    if (round < 0)
                        continue;
                    best = Math.Min(best, ms);
                    peerBest = Math.Min(peerBest, their.GetProperty("ms").GetDouble());
                }
                product *= peerBest / best;
                var note = string.Create(
                    CultureInfo.InvariantCulture,
                    $"{task.What}; {fuel / 1e6:0.00} million fuel; best of {Rounds} alternating rounds, "
                        + $"results and fuel match"
                );
                yield return Measure.LessIsBetter($"kernels.{task.Name}{task.Variant}", "ms", best, V8, peerBest, note);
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
            var mean = Math.Round(Math.Pow(product, 1.0 / KernelTask.All.Count), 3);
            yield return new Measure(
                "kernels.all",
                "of V8",
                mean,
                V8,
                1,
                mean,
                $"geometric mean of {KernelTask.All.Count} tasks"
            );
        }
        finally
        {
            Directory.Delete(folder, recursive: true);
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
