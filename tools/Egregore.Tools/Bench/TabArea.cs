using System.Globalization;
using System.Runtime.CompilerServices;
using System.Text.Json;

namespace Egregore.Tools.Bench;

/// <summary>
/// <c>tab.start_s</c>, <c>tab.mb</c> and <c>tab.frame_ms</c>: the time from navigation until the player can walk in a
/// browser with an empty cache, the bytes downloaded until then, and the C# time per frame with ten other players
/// nearby (median). tools/bench/peers/tab.mjs drives Debian's headless Chromium, which renders in software.
/// <c>tab.small_*</c> measures the same for the published CoinRush, and <c>tab.blazor_*</c> the start of Doodle. The
/// pages (./run) and the packages (./pack) must be built first.
/// </summary>
public sealed class TabArea : IBenchArea
{
    private const int Others = 10;
    private const int OthersSideBlocks = 16;
    private const int FrameSeconds = 15;
    private const double BytesPerMegabyte = 1e6;

    private static readonly TimeSpan WaitTimeout = TimeSpan.FromSeconds(130);

    private enum TabPart
    {
        Rows,
        Blazor,
        Samples,
    }

    private sealed record Start(double StartS, long Bytes, Dictionary<string, int> Encodings);

    private sealed record Frames(double MeanMs, double MedianMs, double P95Ms, double Fps, double Others);

    /// <inheritdoc/>
    public string Name => "tab";

    /// <inheritdoc/>
    public AreaHelp Help =>
        new(
            "start, download and frame time of the game in a tab",
            "Node, Chromium, built pages and packages",
            Seconds: 400
        );

    /// <inheritdoc/>
    public async IAsyncEnumerable<Measure> RunAsync(
        BenchContext context,
        [EnumeratorCancellation] CancellationToken cancellation
    )
    {
        RequirePages(context);
        await NodePeers.InstallAsync(context, cancellation).ConfigureAwait(false);
        var parts = context.Parts<TabPart>();
        if (parts.Contains(TabPart.Rows))
        {
            await foreach (var measure in MovingRows.RunAsync(context, cancellation).ConfigureAwait(false))
                yield return measure;
        }

        if (parts.Contains(TabPart.Blazor))
        {
            foreach (var measure in await MeasureBlazorAsync(context, cancellation).ConfigureAwait(false))
                yield return measure;
        }

        if (!parts.Contains(TabPart.Samples))
            yield break;
        await foreach (var measure in MeasureArenaAsync(context, cancellation).ConfigureAwait(false))
            yield return measure;
        var published = await PublishedSamples
            .PublishAsync(["CoinRush"], BrowserCode.Interpreted, context, cancellation)
            .ConfigureAwait(false);
        var game = Path.Combine(published, "CoinRush");
        await foreach (var measure in MeasureAsync(game, context, cancellation).ConfigureAwait(false))
            yield return measure;
    }

    private static async Task<Measure[]> MeasureBlazorAsync(BenchContext context, CancellationToken cancellation)
    {
        var published = await PublishedSamples
            .PublishAsync(["Doodle"], BrowserCode.Interpreted, context, cancellation)
            .ConfigureAwait(false);
        ChildProcess Start(string[] arguments) => StartPublished(Path.Combine(published, "Doodle"), arguments);

        await using var server = await ServedGame.StartAsync(Start, [], cancellation).ConfigureAwait(false);
        await using var tab = StartTab(context, server.Url, "blazor");
        return await MeasureStartsAsync("tab.blazor_", tab, context, cancellation).ConfigureAwait(false);
    }

    private static async IAsyncEnumerable<Measure> MeasureArenaAsync(
        BenchContext context,
        [EnumeratorCancellation] CancellationToken cancellation
    )
    {
        await using var server = await ServedGame.StartAsync(cancellation).ConfigureAwait(false);
        await using var tab = StartTab(context, server.Url);
        foreach (var measure in await MeasureStartsAsync("tab.", tab, context, cancellation).ConfigureAwait(false))
            yield return measure;

        await using var bots = ChildProcess.StartCli(
            "bots",
            server.Url,
            "--count",
            $"{Others}",
            "--side",
            $"{OthersSideBlocks}",
            "--json"
        );
        await bots.ReadAsync("{", WaitTimeout, cancellation).ConfigureAwait(false);
        await tab.WriteAsync("frames").ConfigureAwait(false);
        var drawn = await ReadFramesAsync(tab, cancellation).ConfigureAwait(false);
        var undrawn = await ReadFramesAsync(tab, cancellation).ConfigureAwait(false);
        yield return Measure.Alone(
            "tab.frame_ms",
            "ms",
            drawn.MeanMs,
            $"C# time per frame (reading and validating messages, any movement tick that is due, sending, "
                + $"preparing the frame), mean over {FrameSeconds} s with software rendering at 960 x "
                + $"540; median {Number(drawn.MedianMs)}, {Text(drawn)}; the same page with drawing off: "
                + $"median {Number(undrawn.MedianMs)}, {Text(undrawn)}; {drawn.Others:0.0} others who walk and "
                + $"build nearby, with direct links where these opened"
        );
    }

    private static async IAsyncEnumerable<Measure> MeasureAsync(
        string game,
        BenchContext context,
        [EnumeratorCancellation] CancellationToken cancellation
    )
    {
        ChildProcess Start(string[] arguments) => StartPublished(game, arguments);

        await using var server = await ServedGame.StartAsync(Start, [], cancellation).ConfigureAwait(false);
        var url = server.Url;
        foreach (var measure in await PlayableMeasures.RunAsync(url, context, cancellation).ConfigureAwait(false))
            yield return measure;

        await using var tab = StartTab(context, url, "game");
        var starts = await MeasureStartsAsync("tab.small_", tab, context, cancellation).ConfigureAwait(false);
        foreach (var measure in starts)
            yield return measure;

        await using var bots = Start(["bots", url, "--count", $"{Others}", "--json"]);
        await bots.ReadAsync("{", WaitTimeout, cancellation).ConfigureAwait(false);
        await tab.WriteAsync("frames").ConfigureAwait(false);
        var frames = await ReadFramesAsync(tab, cancellation).ConfigureAwait(false);
        yield return Measure.Alone(
            "tab.small_frame_ms",
            "ms",
            frames.MeanMs,
            $"total frame time of CoinRush's page (C#, JavaScript and drawing), mean over {FrameSeconds} s; "
                + $"{Text(frames)}; {frames.Others:0.0} others"
        );
    }

    // The clone's script names the arena in this variable, which would override the folder's own game.
    private static ChildProcess StartPublished(string folder, string[] arguments) =>
        ChildProcess.Start("dotnet", ["egregore.dll", .. arguments], folder, ("EGREGORE_GAME", ""));

    private static ChildProcess StartTab(BenchContext context, string url, params string[] kind) =>
        ChildProcess.Start(
            "node",
            ["tab.mjs", url, $"{context.Repeats}", $"{Others}", $"{FrameSeconds}", .. kind],
            context.PeersDirectory
        );

    private static async Task<Measure[]> MeasureStartsAsync(
        string prefix,
        ChildProcess tab,
        BenchContext context,
        CancellationToken cancellation
    )
    {
        var starts = new List<Start>();
        for (var i = 0; i < context.Repeats; i++)
        {
            starts.Add(await ReadAsync<Start>(tab, cancellation).ConfigureAwait(false));
            context.Log(
                $"{prefix}start: playing after {starts[^1].StartS:0.00} s, {starts[^1].Bytes:#,0} bytes "
                    + $"({Text(starts[^1].Encodings)})"
            );
        }

        return
        [
            Measure.Alone(
                $"{prefix}start_s",
                "s",
                Sampling.Middle(starts.Select(s => s.StartS)),
                $"navigation to playing, cold cache, Chromium rendering in software on the machine that "
                    + $"serves; all: {Text(starts.Select(s => s.StartS))}"
            ),
            Measure.Alone(
                $"{prefix}mb",
                "MB",
                Sampling.Middle(starts.Select(s => (double)s.Bytes)) / BytesPerMegabyte,
                $"downloaded until playing, in Chromium's encodings ({Text(starts[^1].Encodings)}), headers "
                    + $"included, 3 kB of worker scripts excluded"
            ),
        ];
    }

    private static async Task<T> ReadAsync<T>(ChildProcess process, CancellationToken cancellation)
    {
        var json = await process.ReadAsync("{", WaitTimeout, cancellation).ConfigureAwait(false);
        return JsonSerializer.Deserialize<T>(json, JsonSerializerOptions.Web)
            ?? throw new BenchException($"tab.mjs wrote: {json}");
    }

    private static async Task<Frames> ReadFramesAsync(ChildProcess tab, CancellationToken cancellation)
    {
        string line;
        do
        {
            line = await tab.ReadAsync("{", WaitTimeout, cancellation).ConfigureAwait(false);
        } while (!line.Contains("meanMs", StringComparison.Ordinal));
        return JsonSerializer.Deserialize<Frames>(line, JsonSerializerOptions.Web)!;
    }

    internal static void RequirePages(BenchContext context, string game = "VoxelArena")
    {
        var root = Path.GetFullPath(Path.Combine(context.PeersDirectory, "..", "..", ".."));
        if (
            !File.Exists(Path.Combine(root, "web", "dist", "egregore.js"))
            || !File.Exists(Path.Combine(root, "samples", game, "wwwroot", "index.html"))
            || !Directory.Exists(Path.Combine(root, "artifacts", "browser"))
        )
        {
            throw new BenchException("the pages are not built: ./run builds them and serves them.");
        }
    }

    private static string Text(Dictionary<string, int> encodings) =>
        string.Join(
            ", ",
            encodings
                .Where(e => e.Key != "none")
                .OrderBy(e => e.Key, StringComparer.Ordinal)
                .Select(e => $"{e.Value} {e.Key}")
        );

    private static string Text(Frames frames) =>
        $"mean {Number(frames.MeanMs)}, 95th percentile {Number(frames.P95Ms)} at {frames.Fps:0} frames/s";

    private static string Text(IEnumerable<double> values) => string.Join(", ", values.Select(Number));

    private static string Number(double value) => value.ToString("0.00", CultureInfo.InvariantCulture);
}
