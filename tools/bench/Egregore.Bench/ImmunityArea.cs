using System.Diagnostics;
using System.Runtime.CompilerServices;
using System.Text.Json;
using Egregore.Bench.Tab;
using Egregore.Voxels;
using Egregore.Wire;

namespace Egregore.Bench;

/// <summary>What it costs a player to watch a neighbour, and to be watched.</summary>
public sealed class ImmunityArea : IBenchArea
{
    private const int States = 40_000;
    private const int Signatures = 2_000;

    /// <summary>As players sign them.</summary>
    private const int StatesPerCheckpoint = 40;

    private static readonly PeerId Neighbour = new(1, 2);

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(130);

    private sealed record InTab(double WatchS, double Signed, double Verified);

    /// <inheritdoc/>
    public string Name => "immunity";

    /// <inheritdoc/>
    public AreaHelp Help =>
        new(
            "watching a neighbour's movement, its evidence and signatures, natively and in a tab",
            "Node, Chromium, built pages",
            Seconds: 30
        );

    /// <inheritdoc/>
    public async IAsyncEnumerable<Measure> RunAsync(
        BenchContext context,
        [EnumeratorCancellation] CancellationToken cancellation
    )
    {
        var walk = new NeighbourWalk(States);
        using var key = EcdsaP256.Create();
        var bytes = new byte[ChainCheckpoint.SigningBytes];
        var signature = key.Sign(bytes);
        var figures = await Sampling
            .InTurnsAsync(
                context.Repeats,
                1,
                () => Task.FromResult(Seconds(() => Watch(walk)) / States),
                () => Task.FromResult(Signatures / Seconds(() => Repeat(() => key.Sign(bytes)))),
                () =>
                    Task.FromResult(
                        Signatures / Seconds(() => Repeat(() => EcdsaP256.Verify(key.PublicKey.Span, bytes, signature)))
                    )
            )
            .ConfigureAwait(false);
        yield return Measure.Alone(
            "immunity.watch_us",
            "us/s",
            figures[0].Times(NeighbourWalk.RateHz * 1e6),
            $"of one core for one neighbour at {NeighbourWalk.RateHz} Hz: the rules of movement among blocks, the hash "
                + "chain and all detectors"
        );
        var checkpoint = Checkpoint(walk);
        yield return Measure.Alone(
            "immunity.evidence_bytes",
            "bytes",
            checkpoint.WriteTable(new byte[ChainCheckpoint.TableBytesMax], signature, key.PublicKey.Span)
                / (double)StatesPerCheckpoint,
            $"that a signed checkpoint of {StatesPerCheckpoint} states adds to each of them"
        );
        yield return Measure.Alone("immunity.signed", "1/s", figures[1], "checkpoints signed by one core");
        yield return Measure.Alone("immunity.verified", "1/s", figures[2], "signatures verified by one core");

        TabArea.RequirePages(context);
        await NodePeers.InstallAsync(context, cancellation).ConfigureAwait(false);
        var runs = await InTabAsync(context, cancellation).ConfigureAwait(false);
        yield return Measure.Alone(
            "immunity.tab_watch_us",
            "us/s",
            Figure.Of([.. runs.Select(run => run.WatchS / States)]).Times(NeighbourWalk.RateHz * 1e6),
            "the same in a tab of Chromium"
        );
        yield return Measure.Alone(
            "immunity.tab_signed",
            "1/s",
            Figure.Of([.. runs.Select(run => run.Signed)]),
            "checkpoints signed by its WebCrypto, which may use other cores"
        );
        yield return Measure.Alone(
            "immunity.tab_verified",
            "1/s",
            Figure.Of([.. runs.Select(run => run.Verified)]),
            "signatures verified by it"
        );
    }

    private static async Task<InTab[]> InTabAsync(BenchContext context, CancellationToken cancellation)
    {
        var game = typeof(WatchGame).Assembly.Location;
        await using var server = await ServedGame.StartAsync(cancellation, game).ConfigureAwait(false);
        await using var tab = ChildProcess.Start(
            "node",
            ["immunity.mjs", server.Url, $"{States}", $"{Signatures}"],
            context.PeersDirectory
        );
        var runs = new InTab[context.Repeats];
        for (var i = 0; i < runs.Length; i++)
        {
            await tab.WriteAsync("").ConfigureAwait(false);
            var json = await tab.ReadAsync("{", Patience, cancellation).ConfigureAwait(false);
            runs[i] = JsonSerializer.Deserialize<InTab>(json, JsonSerializerOptions.Web)!;
        }

        return runs;
    }

    private static double Seconds(Action run)
    {
        var started = Stopwatch.GetTimestamp();
        run();
        return Stopwatch.GetElapsedTime(started).TotalSeconds;
    }

    private static void Repeat(Action run)
    {
        for (var i = 0; i < Signatures; i++)
            run();
    }

    private static void Watch(NeighbourWalk walk)
    {
        if (!walk.Watch())
            throw new BenchException("an honest walk is held against the player");
    }

    private static ChainCheckpoint Checkpoint(NeighbourWalk walk)
    {
        var chain = new StateChain(Neighbour, 1);
        Span<byte> state = stackalloc byte[MoveState.SizeBytes];
        for (var i = 0; i < StatesPerCheckpoint; i++)
        {
            walk.States[i].Write(state);
            chain.TryAppend((uint)i + 1, state);
        }

        chain.TryCheckpoint(out var checkpoint);
        return checkpoint;
    }
}
