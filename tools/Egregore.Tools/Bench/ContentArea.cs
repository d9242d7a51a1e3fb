using System.Diagnostics;
using System.Runtime.CompilerServices;
using System.Text.Json;
using Egregore.Content;
using Egregore.Content.Sharing;
using Egregore.Protocol;

namespace Egregore.Tools.Bench;

/// <summary>Measures the time to generate an asset, and the validity and variety of ten thousand assets.</summary>
public sealed class ContentArea : IBenchArea
{
    private const int Assets = 10_000;
    private const int TabAssets = 200;

    private static readonly TimeSpan WaitTimeout = TimeSpan.FromSeconds(130);

    private static readonly AssetDataType[] Kinds =
    [
        AssetDataType.Character,
        AssetDataType.Item,
        AssetDataType.Quest,
        AssetDataType.Dialog,
        AssetDataType.Map,
    ];

    private sealed record InTab(double[] MedianMs);

    /// <inheritdoc/>
    public string Name => "content";

    /// <inheritdoc/>
    public AreaHelp Help =>
        new(
            "generating characters, items, quests, dialogs and maps, natively and in a tab",
            "Node, Chromium, built pages, wamerican-large",
            Seconds: 60
        );

    /// <inheritdoc/>
    public async IAsyncEnumerable<Measure> RunAsync(
        BenchContext context,
        [EnumeratorCancellation] CancellationToken cancellation
    )
    {
        var (p50, p99) = (0.0, 0.0);
        var (invalid, distinct) = (0, 1.0);
        foreach (var kind in Kinds)
        {
            cancellation.ThrowIfCancellationRequested();
            var (generated, times) = GenerateAssets(kind);
            p50 = Math.Max(p50, times[times.Length / 2]);
            p99 = Math.Max(p99, times[times.Length * 99 / 100]);
            invalid += generated.Count(asset => ContentValidator.Check(asset.ToArray(), out _) is not null);
            distinct = Math.Min(
                distinct,
                generated.Select(Read).Distinct(StringComparer.Ordinal).Count() / (double)Assets
            );
            context.Log(
                $"{kind}: p50 {times[times.Length / 2]:0.000} ms, p99 {times[times.Length * 99 / 100]:0.000} ms"
            );
        }

        yield return Measure.Alone("content.p50_ms", "ms", p50, "time to generate the slowest kind of asset");
        yield return Measure.Alone("content.p99_ms", "ms", p99, "time to generate the slowest kind of asset");
        yield return Measure.Alone("content.invalid", "assets", invalid, $"rejected, out of {Assets} per kind");
        yield return Measure.Alone(
            "content.distinct",
            "of 1",
            distinct,
            $"compared by name and text, or by tiles, among {Assets} assets of the worst kind"
        );

        foreach (var measure in ContentVariety.Run().Concat(ContentLearning.Run()))
            yield return measure;
        await NodePeers.InstallAsync(context, cancellation).ConfigureAwait(false);
        foreach (var measure in FilterAccuracy.Run(context))
            yield return measure;

        TabArea.RequirePages(context);
        yield return Measure.Alone(
            "content.tab_p50_ms",
            "ms",
            await InTabAsync(context, cancellation).ConfigureAwait(false),
            "until the studio's page has a new asset of the slowest kind, from an agent"
        );
    }

    private static async Task<double> InTabAsync(BenchContext context, CancellationToken cancellation)
    {
        await using var server = await ServedGame.StartAsync(cancellation).ConfigureAwait(false);
        await using var tab = ChildProcess.Start("node", ["studio.mjs", server.Url], context.PeersDirectory);
        await tab.WriteAsync(JsonSerializer.Serialize(Kinds.Select(Questions))).ConfigureAwait(false);
        var json = await tab.ReadAsync("{", WaitTimeout, cancellation).ConfigureAwait(false);
        var times = JsonSerializer.Deserialize<InTab>(json, JsonSerializerOptions.Web)!.MedianMs;
        context.Log("in a tab: " + string.Join(", ", Kinds.Zip(times, (kind, ms) => $"{kind} {ms:0.0} ms")));
        return times.Max();
    }

    private static IEnumerable<string> Questions(AssetDataType kind) =>
        Enumerable
            .Range(0, TabAssets)
            .Select(i => new Generate
            {
                Kind = kind.ToString().ToLowerInvariant(),
                Theme = "",
                Level = 3,
                Seed = (ulong)i,
                Count = 1,
            })
            .Select(request =>
                Convert.ToBase64String(new StudioRequest { Request = Request.Generate(request) }.ToArray())
            );

    private static (Asset[] Made, double[] TimesMs) GenerateAssets(AssetDataType kind)
    {
        var (generated, times) = (new Asset[Assets], new double[Assets]);
        for (var i = 0; i < Assets; i++)
        {
            var started = Stopwatch.GetTimestamp();
            generated[i] = ContentGenerator.Make(RecipeOf(kind, i));
            times[i] = Stopwatch.GetElapsedTime(started).TotalMilliseconds;
        }
        Array.Sort(times);
        return (generated, times);
    }

    internal static Recipe RecipeOf(AssetDataType kind, int i) =>
        new(kind, (ulong)i)
        {
            Theme = ContentGenerator.Themes[i % ContentGenerator.Themes.Length],
            Level = 1 + (i % Recipe.LevelMax),
        };

    /// <summary>The content of an asset that a player reads or sees.</summary>
    private static string Read(Asset asset) =>
        asset.Data.Value is Map map
            ? Convert.ToHexString(map.Tiles.Span)
            : string.Join('\n', ContentTexts.Of(asset).Select(text => text.Text));
}
