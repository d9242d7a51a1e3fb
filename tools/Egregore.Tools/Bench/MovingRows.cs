using System.Runtime.CompilerServices;
using System.Text.Json;
using Egregore.Bench.Rows;
using Egregore.Server;
using Egregore.Tools.Bench.Net;
using Egregore.Tools.Bench.Play;

namespace Egregore.Tools.Bench;

/// <summary>
/// The frame rate of a page that reads all rows of <see cref="Dust"/> in each frame, with .NET and without.
/// tools/bench/peers/rows.mjs drives it.
/// </summary>
internal static class MovingRows
{
    private sealed record Frames(double Fps, double CpuMs, double MovedRows);

    public static async IAsyncEnumerable<Measure> RunAsync(
        BenchContext context,
        [EnumeratorCancellation] CancellationToken cancellation
    )
    {
        var (game, data) = (new Dust(), Directory.CreateTempSubdirectory("egregore-bench-"));
        try
        {
            var options = Setup.OptionsOf(game, "http://127.0.0.1:0", data.FullName, pages: "");
            await using var server = await EgregoreServer
                .StartAsync(game, options, cancellationToken: cancellation)
                .ConfigureAwait(false);
            foreach (var (name, runtime) in new[] { ("tab.rows_fps", "first"), ("tab.rows_thin_fps", "never") })
            {
                string[] arguments =
                [
                    "rows.mjs",
                    $"{server.Address}",
                    runtime,
                    $"{Dust.MoteCount}",
                    $"{context.Scaled(10_000)}",
                ];
                await using var page = ChildProcess.Start("node", arguments, context.PeersDirectory);
                var line = await page.ReadAsync("{", NetProgram.WaitTimeout, cancellation).ConfigureAwait(false);
                var frames = JsonSerializer.Deserialize<Frames>(line, JsonSerializerOptions.Web)!;
                yield return Measure.Alone(
                    name,
                    "frames/s",
                    frames.Fps,
                    $"{frames.MovedRows:0} rows move in a frame, which takes {frames.CpuMs:0.0} ms of the main thread"
                );
            }
        }
        finally
        {
            data.Delete(recursive: true);
        }
    }
}
