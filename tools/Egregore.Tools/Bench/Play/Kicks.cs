extern alias kick;
using Egregore.Bench.Net;
using Egregore.Client;
using SetPiece = kick::Football;

namespace Egregore.Bench.Play;

/// <summary>
/// One player kicks a resting ball again and again, and both watch it as it is drawn. tools/bench/peers/kicks.mjs does
/// the same with two pages.
/// </summary>
internal sealed class Kicks(GameClient[] clients)
{
    private const int KicksPerRepeat = 8;
    private const int BallId = 8;
    private const int FrameUs = 1_000_000 / Frames.RateHz;

    // The stalls of a start raise the lead, which falls slowly. Pages stall longer, and get twice as many warm-up
    // kicks.
    private const int WarmUpKicks = 12;

    // Screens are in step neither with each other nor with the ticks.
    private const int DriftUs = 100;

    // The ball glides to its spot. By then, both players draw it at rest.
    private const int SettleUs = 300_000;

    // A key that is still down would kick the ball as soon as it is placed.
    private const int ReleaseUs = 100_000;

    // The rival runs back and forth, so that there are rollbacks as in a match.
    private const int TurnUs = 250_000;

    // About a pixel in a window that is 1,000 pixels wide.
    private const float VisibleUnits = 0.05f;

    private readonly Random _random = new(1);
    private readonly long[] _frameAtUs = new long[clients.Length];
    private readonly bool[] _isMoved = new bool[clients.Length];

    /// <summary>Returns the kicks after the warm-up.</summary>
    public static Task<Kick[]> MeasureAsync(BenchContext context, Setup setup, CancellationToken cancellation) =>
        setup.RunAsync(
            setup.Part == PlayPart.Chromium
                ? ["node", Path.Combine(context.PeersDirectory, "kicks.mjs"), LossyLink.Url, setup.Json]
                : [.. NetProgram.Command, "kicks", setup.Json],
            async (_, players, _) =>
            {
                var warmUps = context.Scaled(setup.Part == PlayPart.Chromium ? 2 * WarmUpKicks : WarmUpKicks);
                var kicks = new Kick[warmUps + context.Scaled(context.Repeats * KicksPerRepeat)];
                for (var i = 0; i < kicks.Length; i++)
                    kicks[i] = await NetProgram.QueryAsync<Kick>(players, cancellation).ConfigureAwait(false);
                var times = kicks.Select(one => $"{one.KickerMs:0}/{one.RivalMs:0}");
                context.Log($"{setup}, ms of kicker/rival: {string.Join(' ', times)}");
                return kicks[warmUps..];
            },
            cancellation
        );

    /// <summary>The players' process. It answers each line with a <see cref="Kick"/>.</summary>
    public static async Task PlayAsync(Setup setup)
    {
        Console.WriteLine("waiting");
        Console.ReadLine();
        GameClient[] clients =
        [
            await setup.JoinAsync(0).ConfigureAwait(false),
            await setup.JoinAsync(1).ConfigureAwait(false),
        ];
        var kicks = new Kicks(clients);
        while (!setup.IsConnected(clients[0], 0) || !setup.IsConnected(clients[1], 1))
            kicks.RunFrame();
        NetProgram.Answer("playing", kicks.Play);
    }

    private Kick Play()
    {
        var placed = clients[0].CallAsync(SetPiece.Calls.PlaceBall());
        while (!placed.IsCompleted || _isMoved.Contains(true))
            RunFrame();
        var pressedUs = Libc.NowUs + SettleUs + _random.Next(FrameUs);
        RunUntil(pressedUs);
        if (_isMoved.Contains(true))
            throw new BenchException("the ball is not at rest before the kick: the machine is too busy to measure.");

        clients[0].Move(new SetPiece.Pad(0, 0, Kick: 1));
        var (seenMs, kickerFrames) = (new double[clients.Length], 0);
        while (seenMs.Contains(0))
        {
            var index = RunFrame();
            if (seenMs[index] > 0)
                continue;
            kickerFrames += index == 0 ? 1 : 0;
            seenMs[index] = _isMoved[index] ? (Libc.NowUs - pressedUs) / 1_000.0 : 0;
        }

        clients[0].Move(default(SetPiece.Pad));
        RunUntil(Libc.NowUs + ReleaseUs);
        return new Kick(seenMs[0], kickerFrames, seenMs[1], clients[1].DirectLinkCount > 0);
    }

    private void RunUntil(long endUs)
    {
        while (_frameAtUs.Min() < endUs)
            RunFrame();
    }

    /// <summary>Waits for the next frame of either player, runs it, and returns whose it was.</summary>
    private int RunFrame()
    {
        var index = _frameAtUs[0] <= _frameAtUs[1] ? 0 : 1;
        Libc.WaitUntil(_frameAtUs[index]);
        _frameAtUs[index] =
            Math.Max(_frameAtUs[index], Libc.NowUs - FrameUs) + FrameUs + (index == 0 ? DriftUs : -DriftUs);
        clients[1].Move(new SetPiece.Pad(0, (sbyte)(Libc.NowUs / TurnUs % 2 == 0 ? 1 : -1), 0));
        clients[index].Update();
        _isMoved[index] = clients[index]
            .Smoothed<SetPiece.Disc, int>()
            .Any(disc => disc.Id == BallId && Math.Abs(disc.At.X) > VisibleUnits);
        return index;
    }
}

/// <summary>The times from a key press until a frame in which the ball has moved.</summary>
/// <param name="KickerMs">On the kicker's screen.</param>
/// <param name="KickerFrames">Which frame that is; 1 for the next one.</param>
/// <param name="RivalMs">On the rival's screen.</param>
/// <param name="IsLinked">Whether the two have a direct link.</param>
internal sealed record Kick(double KickerMs, int KickerFrames, double RivalMs, bool IsLinked);
