using Egregore.Tools.Bench.Net;

namespace Egregore.Tools.Bench.Play;

/// <summary>
/// One page kicks a resting ball again and again, and two watch it as it is drawn; see tools/bench/peers/kicks.mjs.
/// </summary>
internal static class Kicks
{
    private const int KicksPerRepeat = 8;

    // The stalls of a start raise the lead, which falls slowly.
    private const int WarmUpKicks = 24;

    /// <summary>Returns the kicks after the warm-up.</summary>
    public static Task<Kick[]> MeasureAsync(BenchContext context, Setup setup, CancellationToken cancellation) =>
        setup.RunAsync(
            ["node", Path.Combine(context.PeersDirectory, "kicks.mjs"), LossyLink.Url, setup.Json],
            async (_, players, _) =>
            {
                var warmUps = context.Scaled(WarmUpKicks);
                var kicks = new Kick[warmUps + context.Scaled(context.Repeats * KicksPerRepeat)];
                for (var i = 0; i < kicks.Length; i++)
                    kicks[i] = await NetProgram.QueryAsync<Kick>(players, cancellation).ConfigureAwait(false);
                var times = kicks.Select(one => $"{one.KickerMs:0}/{one.RivalMs:0}");
                context.Log($"{setup}, ms of kicker/rival: {string.Join(' ', times)}");
                return kicks[warmUps..];
            },
            cancellation
        );
}

/// <summary>The times from a key press until a frame in which the ball has moved.</summary>
/// <param name="KickerMs">On the kicker's screen.</param>
/// <param name="KickerFrames">Which frame that is; 1 for the next one.</param>
/// <param name="RivalMs">On the rival's screen.</param>
/// <param name="IsLinked">Whether the two have a direct link.</param>
internal sealed record Kick(double KickerMs, int KickerFrames, double RivalMs, bool IsLinked);
