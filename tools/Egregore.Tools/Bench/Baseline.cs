using System.Text.Json;

namespace Egregore.Tools.Bench;

/// <summary>A committed result in <c>tools/bench/baseline.json</c>, with which <c>bench --check</c> compares.</summary>
/// <param name="Name">The measure's name, which begins with that of its area.</param>
/// <param name="Figure">Its ratio if it has a peer, which depends least on the machine; otherwise its value.</param>
/// <param name="LessIsBetter">For a value such as a time. A ratio is always better if it is higher.</param>
public sealed record Baseline(string Name, double Figure, bool LessIsBetter = false)
{
    /// <summary>The exit code if a measure is worse, or is missing.</summary>
    public const int ExitWorse = 1;

    private const double WorseFactor = 1.2;

    /// <summary>Reads the committed results.</summary>
    public static Baseline[] Read(BenchContext context) =>
        JsonSerializer.Deserialize<Baseline[]>(
            File.ReadAllBytes(Path.Combine(context.PeersDirectory, "../baseline.json")),
            JsonSerializerOptions.Web
        )!;

    /// <summary>Runs the areas that have baselines, and writes a line for each. Returns an exit code.</summary>
    public static async Task<int> CheckAsync(
        Baseline[] baselines,
        IEnumerable<IBenchArea> areas,
        BenchContext context,
        TextWriter output,
        CancellationToken cancellation
    )
    {
        Dictionary<string, double?> figures = [];
        foreach (var area in areas.Where(area => baselines.Any(one => one.Name.Split('.')[0] == area.Name)))
        {
            await foreach (var measure in area.RunAsync(context, cancellation).ConfigureAwait(false))
                figures[measure.Name] = measure.Peer is null ? measure.Value : measure.Ratio;
        }

        var exit = BenchRunner.ExitOk;
        foreach (var (name, committed, lessIsBetter) in baselines)
        {
            var figure = figures.GetValueOrDefault(name);
            var holds = lessIsBetter ? figure <= committed * WorseFactor : figure * WorseFactor >= committed;
            exit = holds ? exit : ExitWorse;
            var line = $"{(holds ? "ok" : "WORSE"), -6}{name}: {(object?)figure ?? "missing"}, committed {committed}";
            await output.WriteLineAsync(line, cancellation).ConfigureAwait(false);
        }

        return exit;
    }
}
