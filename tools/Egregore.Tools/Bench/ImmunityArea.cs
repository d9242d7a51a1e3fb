using System.Diagnostics;
using System.Runtime.CompilerServices;
using System.Text.Json;
using Egregore.Bench.Tab;
using Egregore.Protocol;
using Egregore.World;
using Egregore.World.Immunity;

namespace Egregore.Tools.Bench;

/// <summary>What it costs a player to sign its inputs, and to verify its neighbours'.</summary>
public sealed class ImmunityArea : IBenchArea
{
    private const int Signatures = 2_000;

    /// <summary>A signature covers two seconds, here at 20 Hz.</summary>
    private const int SignedTicks = 40;

    private static readonly TimeSpan WaitTimeout = TimeSpan.FromSeconds(130);

    private sealed record InTab(double Signed, double Verified);

    /// <inheritdoc/>
    public string Name => "immunity";

    /// <inheritdoc/>
    public AreaHelp Help =>
        new("signing and verifying inputs, natively and in a tab", "Node, Chromium, built pages", Seconds: 30);

    /// <inheritdoc/>
    public async IAsyncEnumerable<Measure> RunAsync(
        BenchContext context,
        [EnumeratorCancellation] CancellationToken cancellation
    )
    {
        using var key = EcdsaP256.Create();
        var inputs = new SignedInputs
        {
            ConnectionId = 1,
            LastTick = SignedTicks + 1,
            Inputs = ChangingInputs(),
            PublicKey = key.PublicKey,
        };
        var bytes = InputProof.SigningBytes(inputs);
        var signature = key.Sign(bytes);
        var figures = await Sampling
            .InterleavedAsync(
                context.Repeats,
                1,
                () => Task.FromResult(Signatures / Seconds(() => Repeat(() => key.Sign(bytes)))),
                () =>
                    Task.FromResult(
                        Signatures / Seconds(() => Repeat(() => EcdsaP256.Verify(key.PublicKey.Span, bytes, signature)))
                    )
            )
            .ConfigureAwait(false);
        yield return Measure.Alone(
            "immunity.evidence_bytes",
            "bytes",
            (inputs with { Signature = signature }).ToArray().Length / (double)SignedTicks,
            $"signing overhead per tick over {SignedTicks} ticks, with a 4-byte input that changes every tick"
        );
        yield return Measure.Alone("immunity.signed", "1/s", figures[0], "signatures made by one core");
        yield return Measure.Alone("immunity.verified", "1/s", figures[1], "signatures verified by one core");

        TabArea.RequirePages(context);
        await NodePeers.InstallAsync(context, cancellation).ConfigureAwait(false);
        var runs = await InTabAsync(context, cancellation).ConfigureAwait(false);
        yield return Measure.Alone(
            "immunity.tab_signed",
            "1/s",
            Figure.Of([.. runs.Select(run => run.Signed)]),
            "signatures made by WebCrypto in a Chromium tab, which may use other cores"
        );
        yield return Measure.Alone(
            "immunity.tab_verified",
            "1/s",
            Figure.Of([.. runs.Select(run => run.Verified)]),
            "signatures verified by WebCrypto"
        );
    }

    private static async Task<InTab[]> InTabAsync(BenchContext context, CancellationToken cancellation)
    {
        var game = typeof(TallyGame).Assembly.Location;
        await using var server = await ServedGame.StartAsync(cancellation, game).ConfigureAwait(false);
        await using var tab = ChildProcess.Start(
            "node",
            ["immunity.mjs", server.Url, $"{Signatures}"],
            context.PeersDirectory
        );
        var runs = new InTab[context.Repeats];
        for (var i = 0; i < runs.Length; i++)
        {
            await tab.WriteAsync("").ConfigureAwait(false);
            var json = await tab.ReadAsync("{", WaitTimeout, cancellation).ConfigureAwait(false);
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

    private static byte[] ChangingInputs()
    {
        var payload = new byte[InputRuns.SizeMax(sizeof(int))];
        var length = InputRuns.Begin(payload, 0);
        for (var tick = 0; tick < SignedTicks; tick++)
            length = InputRuns.Append(payload, length, BitConverter.GetBytes(tick));
        return payload[..length];
    }
}
