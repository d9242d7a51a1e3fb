using System.Text.Json;

namespace Egregore.Tools.Bench.Work;

/// <summary>
/// <c>work.weak_frame</c>: the arena's frame time in a throttled Chromium without a helper, divided by that with a
/// helper, at the same view distance. tools/bench/peers/weak-frame.mjs drives the page, and <c>egregore lend</c> is the
/// helper.
/// </summary>
internal static class WeakFrame
{
    private const int Throttle = 6,
        ViewChunks = 8,
        WalkSeconds = 16;

    private static readonly TimeSpan WaitTimeout = TimeSpan.FromMinutes(5);

    private sealed record Walk(
        bool IsHelped,
        double FrameMs,
        double Triangles,
        double PanoramaShare,
        int Panoramas,
        int ChunksHelped
    );

    public static async Task<Measure> RunAsync(BenchContext context, CancellationToken cancellation)
    {
        TabArea.RequirePages(context);
        await using var server = await ServedGame.StartAsync(cancellation, "--seed", "7").ConfigureAwait(false);
        // The browser keeps this machine busy, which would pause a helper with the default settings.
        await using var helper = ChildProcess.StartCli(
            "lend",
            server.Url,
            "--cores",
            "1",
            "--busy",
            "100",
            "--on-battery"
        );
        await using var tab = ChildProcess.Start(
            "node",
            [
                "weak-frame.mjs",
                server.Url,
                server.Key,
                $"{context.Repeats}",
                $"{WalkSeconds}",
                $"{Throttle}",
                $"{ViewChunks}",
            ],
            context.PeersDirectory
        );
        var walks = new List<Walk>();
        while (walks.Count < 2 * context.Repeats)
        {
            var line = await tab.ReadAsync("{", WaitTimeout, cancellation).ConfigureAwait(false);
            walks.Add(JsonSerializer.Deserialize<Walk>(line, JsonSerializerOptions.Web)!);
            context.Log($"work.weak_frame: {line}");
        }

        var (alone, helped) = (walks.FindAll(walk => !walk.IsHelped), walks.FindAll(walk => walk.IsHelped));
        return Measure.Alone(
            "work.weak_frame",
            "x",
            Sampling.Middle(alone.Zip(helped, (without, with) => without.FrameMs / with.FrameMs)),
            $"mean frame time without help ({Text(alone)}) divided by that with help ({Text(helped)}); arena at "
                + $"960 x 540, quality Lowest, {ViewChunks * 16} blocks of view, walking for {WalkSeconds} s, Chromium "
                + $"with its page's thread throttled {Throttle} times and rendering in software; one helper on the "
                + $"same machine traced {helped.Sum(walk => walk.Panoramas)} panoramas and built "
                + $"{helped.Sum(walk => walk.ChunksHelped)} chunks, and a panorama was shown "
                + $"{helped.Average(walk => walk.PanoramaShare):0%} of the time"
        );
    }

    private static string Text(List<Walk> walks) =>
        $"{walks.Average(walk => walk.FrameMs):0.0} ms, {walks.Average(walk => walk.Triangles):0} triangles";
}
