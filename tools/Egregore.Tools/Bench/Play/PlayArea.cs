using System.Runtime.CompilerServices;
using Egregore.Tools.Bench.Net;

namespace Egregore.Tools.Bench.Play;

/// <summary>
/// The cost and the latency of real games under rollback, compared with the same games on a central server.
/// </summary>
public sealed class PlayArea : IBenchArea
{
    private const string Peer = "a central server";

    /// <inheritdoc/>
    public string Name => "play";

    /// <inheritdoc/>
    public AreaHelp Help =>
        new(
            "the hosting cost and latency of four games, against a central server",
            "Linux, root, ip, Node, Chromium, built pages",
            Seconds: 540
        );

    /// <inheritdoc/>
    public async IAsyncEnumerable<Measure> RunAsync(
        BenchContext context,
        [EnumeratorCancellation] CancellationToken cancellation
    )
    {
        await LossyLink.RequireAsync(cancellation).ConfigureAwait(false);
        foreach (var part in context.Parts<PlayPart>())
        {
            var measures = part switch
            {
                PlayPart.Chromium => LatencyAsync(context, new Setup(part), cancellation),
                PlayPart.Resimulate => Resimulation.RunAsync(context, cancellation),
                _ => CostAsync(context, new Setup(part), cancellation),
            };
            await foreach (var measure in measures.ConfigureAwait(false))
                yield return measure;
        }
    }

    private static async IAsyncEnumerable<Measure> CostAsync(
        BenchContext context,
        Setup setup,
        [EnumeratorCancellation] CancellationToken cancellation
    )
    {
        var name = $"play.{setup.Part.ToString().ToLowerInvariant()}";
        var ours = await MeasureAsync(setup).ConfigureAwait(false);
        var peer = await MeasureAsync(setup with { SnapshotHz = Setup.EveryTick }).ConfigureAwait(false);
        yield return Measure.LessIsBetter(
            $"{name}_egress",
            "bytes/s",
            ours.Bytes,
            Peer,
            peer.Bytes,
            "IP bytes to each player"
        );
        yield return Measure.LessIsBetter(
            $"{name}_cpu",
            Bill.Unit,
            ours.CpuDollars,
            Peer,
            peer.CpuDollars,
            "the CPU's part of the bill"
        );
        var note = $"{ours.Note}. The peer, {peer.Note}";
        yield return Measure.LessIsBetter($"{name}_bill", Bill.Unit, ours.Dollars, Peer, peer.Dollars, note);

        Task<Bill> MeasureAsync(Setup one) => Bill.MeasureAsync(context, one, cancellation);
    }

    private static async IAsyncEnumerable<Measure> LatencyAsync(
        BenchContext context,
        Setup setup,
        [EnumeratorCancellation] CancellationToken cancellation
    )
    {
        TabArea.RequirePages(context, "Football");
        await NodePeers.InstallAsync(context, cancellation).ConfigureAwait(false);
        var ours = await MeasureAsync(setup).ConfigureAwait(false);
        var peer = await MeasureAsync(setup with { SnapshotHz = Setup.EveryTick }).ConfigureAwait(false);
        yield return Compare("outcome_ms", "ms", kick => kick.RivalMs);
        yield return Compare("kicker_ms", "ms", kick => kick.KickerMs);
        yield return Compare("kicker_frames", "frames", kick => kick.KickerFrames);

        Task<Kick[]> MeasureAsync(Setup one) => Kicks.MeasureAsync(context, one, cancellation);

        Measure Compare(string label, string unit, Func<Kick, double> value) =>
            Measure.LessIsBetter(
                $"play.chromium_{label}",
                unit,
                Figure.Of(ours.Select(value)),
                Peer,
                Figure.Of(peer.Select(value)),
                $"the median of {ours.Length} kicks, {ours.Count(kick => kick.IsLinked)} of them with a direct link; "
                    + $"means {ours.Average(value):0.0} and {peer.Average(value):0.0}; "
                    + $"{Setup.DirectMs} ms between the players and {LossyLink.DelayMs} ms to the server, one way"
            );
    }
}
