using System.Runtime.CompilerServices;
using System.Text.Json;
using Egregore.Bench.Strategy;
using Egregore.Client;
using Egregore.Server;
using Egregore.Tools.Bench.Net;

namespace Egregore.Tools.Bench.Play;

/// <summary>
/// How long a page takes to roll back some ticks, resimulate them, and collect the changed rows. It runs the
/// interpreter in Chromium, in a full room; tools/bench/peers/resimulate.mjs drives it.
/// </summary>
internal static class Resimulation
{
    public static async IAsyncEnumerable<Measure> RunAsync(
        BenchContext context,
        [EnumeratorCancellation] CancellationToken cancellation
    )
    {
        TabArea.RequirePages(context, "Football");
        await NodePeers.InstallAsync(context, cancellation).ConfigureAwait(false);
        yield return await MeasureAsync(() => new Football(), 8, context, cancellation).ConfigureAwait(false);
        yield return await MeasureAsync(() => new Rts(), 8, context, cancellation).ConfigureAwait(false);
        yield return await MeasureAsync(() => new Scramble(), 4, context, cancellation).ConfigureAwait(false);
    }

    private static async Task<Measure> MeasureAsync(
        Func<Game> create,
        int ticks,
        BenchContext context,
        CancellationToken stop
    )
    {
        var (game, data) = (create(), Directory.CreateTempSubdirectory("egregore-bench-"));
        var others = new List<GameClient>();
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(stop);
        try
        {
            var options = Setup.OptionsOf(game, "http://127.0.0.1:0", data.FullName, pages: "");
            await using var server = await EgregoreServer
                .StartAsync(game, options, cancellationToken: stop)
                .ConfigureAwait(false);
            // Scramble fills its seats with bots, which are more work for a page than people.
            while (game is not Scramble && others.Count < game.PlayersMax - 1)
            {
                var joining = GameClient.JoinAsync(server.Address, create(), cancellationToken: stop);
                others.Add(await joining.ConfigureAwait(false));
            }

            var frames = Frames.RunAsync(others.Count, index => others[index].Update(), ended.Token);
            string[] arguments = ["resimulate.mjs", $"{server.Address}", $"{ticks}", $"{context.Scaled(10_000)}"];
            await using var page = ChildProcess.Start("node", arguments, context.PeersDirectory);
            var line = await page.ReadAsync("[", NetProgram.WaitTimeout, stop).ConfigureAwait(false);
            await ended.CancelAsync().ConfigureAwait(false);
            await frames.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            foreach (var other in others)
                await other.DisposeAsync().ConfigureAwait(false);
            var times = JsonSerializer.Deserialize<double[]>(line)!;
            return Measure.Alone(
                $"play.{game.Name}_resimulate_ms",
                "ms",
                Figure.Of(times),
                $"{ticks} ticks with {Setup.PlayersOf(game)} players, in Chromium's interpreter; {times.Length} samples"
            );
        }
        finally
        {
            await ended.CancelAsync().ConfigureAwait(false);
            data.Delete(recursive: true);
        }
    }
}
