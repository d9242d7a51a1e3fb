using System.Globalization;
using System.Runtime.CompilerServices;
using Egregore.Tools.Scenarios.Work;

namespace Egregore.Tools.Bench.Physics;

/// <summary>
/// <c>physics.*</c>, part of the <c>work</c> area. It compares one step of an island in the physics kernel with Rapier
/// in Node on the same host. It then simulates the production coordinator with those kernel times, to measure how more
/// helpers speed up a cascade's frame.
/// </summary>
internal static class PhysicsMeasures
{
    private const string Peer = "Rapier in Node";

    private static readonly (int Bodies, int Rounds)[] Islands = [(100, 25), (200, 15), (1_000, 9)];

    // A blast's rubble: many small heaps, few large ones.
    private static readonly int[] CascadeIslands = [10, 20, 30, 40, 60];
    private static readonly int[] CascadeMix = [0, 1, 2, 1, 3, 2, 0, 4];
    private const int CascadeRounds = 15;
    private const int Waves = 3;
    private const int TasksPerWave = 128;
    private const int HelpersMax = 64;

    /// <summary>Runs the measures.</summary>
    /// <exception cref="BenchException">A dependency is missing.</exception>
    public static async IAsyncEnumerable<Measure> RunAsync(
        BenchContext context,
        [EnumeratorCancellation] CancellationToken cancellation
    )
    {
        context.Log("physics: warming up ...");
        await using var meter = await IslandMeter.StartAsync(context, cancellation).ConfigureAwait(false);
        double product = 1;
        foreach ((var bodies, var rounds) in Islands)
        {
            context.Log($"physics: {bodies} bodies ...");
            var times = await meter.MeasureAsync(bodies, rounds, cancellation).ConfigureAwait(false);
            product *= times.KeptMs / times.KernelMs;
            yield return Step(times, rounds);
        }
        var mean = Math.Round(Math.Pow(product, 1.0 / Islands.Length), 3);
        yield return new Measure(
            "physics.step",
            "of Rapier in Node",
            mean,
            Peer,
            1,
            mean,
            $"geometric mean of islands of {string.Join(", ", Islands.Select(island => island.Bodies))} bodies"
        );

        var cascade = new List<IslandTimes>();
        foreach (var bodies in CascadeIslands)
        {
            context.Log($"physics: {bodies} bodies ...");
            cascade.Add(await meter.MeasureAsync(bodies, CascadeRounds, cancellation).ConfigureAwait(false));
        }
        foreach (var measure in Speedup(context, cascade, cancellation))
            yield return measure;
    }

    private static Measure Step(IslandTimes times, int rounds) =>
        Measure.LessIsBetter(
            $"physics.step.{times.Bodies}",
            "ms",
            times.KernelMs / IslandScene.Steps,
            Peer,
            times.KeptMs / IslandScene.Steps,
            string.Create(
                CultureInfo.InvariantCulture,
                $"one step of a heap, {IslandScene.Steps} per frame; ours builds a new world each frame, metered "
                    + $"({times.Fuel / 1e6:#,0} million fuel), the peer reuses its world; best of {rounds} rounds. "
                    + $"With a new world Rapier in Node takes {times.NewMs / IslandScene.Steps:0.00} ms, equal bit "
                    + $"for bit; the kernel in V8, as in a tab, takes {times.TabMs / IslandScene.Steps:0.00} ms"
            )
        );

    private static IEnumerable<Measure> Speedup(
        BenchContext context,
        List<IslandTimes> islands,
        CancellationToken cancellation
    )
    {
        // The cascade submits a frame's largest islands first.
        IslandTimes[] mix =
        [
            .. Enumerable
                .Range(0, TasksPerWave)
                .Select(i => islands[CascadeMix[i % CascadeMix.Length]])
                .OrderByDescending(island => island.Bodies),
        ];
        double[] wave = [.. mix.Select(island => island.KernelMs * 1_000)];
        var persistentMs = Waves * mix.Sum(island => island.KeptMs);
        var all = new List<string>();
        Measure last = null!;
        for (var helpers = 1; helpers <= HelpersMax; helpers *= 2)
        {
            cancellation.ThrowIfCancellationRequested();
            var report = WorkSimulation.Cascade(
                new CascadeSettings
                {
                    Helpers = helpers,
                    WavesUs = [.. Enumerable.Repeat<IReadOnlyList<double>>(wave, Waves)],
                }
            );
            context.Log(
                string.Create(CultureInfo.InvariantCulture, $"physics: {helpers} helpers: {report.FrameMs:0.0} ms")
            );
            all.Add(string.Create(CultureInfo.InvariantCulture, $"{helpers}: {report.Speedup:0.0}"));
            last = Measure.MoreIsBetter(
                $"physics.speedup.{helpers}",
                "of one core",
                report.Speedup,
                $"{Peer} on one core",
                report.SerialMs / persistentMs,
                string.Create(
                    CultureInfo.InvariantCulture,
                    $"by simulation: {Waves} waves of {TasksPerWave} islands of {CascadeIslands[0]} to "
                        + $"{CascadeIslands[^1]} bodies, {report.SerialMs:#,0} ms of the kernel on one core as "
                        + $"measured, {report.FrameMs:#,0.0} ms with {helpers}, the slowest {report.FrameMaxMs:#,0.0} "
                        + $"ms, {report.Redundant:0%} checks; Rapier in Node alone {persistentMs:#,0} ms"
                )
            );
            yield return last;
        }
        yield return last with
        {
            Name = "physics.speedup",
            Note = $"by helpers: {string.Join(", ", all)}",
        };
    }
}
