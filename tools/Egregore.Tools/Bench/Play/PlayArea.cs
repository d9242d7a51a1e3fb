using System.Runtime.CompilerServices;
using Egregore.Bench.Net;

namespace Egregore.Bench.Play;

/// <summary>
/// The cost and the latency of real games under rollback, compared with the same games on a central server.
/// </summary>
public sealed class PlayArea : IBenchArea
{
    private const string Peer = "a central server";
    private const int FewSnapshotsHz = 20;

    // The route through the server takes 60 ms.
    private const int SlowDirectMs = 80;

    /// <inheritdoc/>
    public string Name => "play";

    /// <inheritdoc/>
    public AreaHelp Help =>
        new(
            "the hosting cost and latency of four games, against a central server",
            "Linux, root, ip, Node, Chromium, built pages",
            Seconds: 720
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
                PlayPart.Outcome or PlayPart.Chromium => LatencyAsync(context, new Setup(part), cancellation),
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
        yield return Compare("bill", ours, Peer, peer);
        var unlinked = await MeasureAsync(setup with { Unlinked = 1 }).ConfigureAwait(false);
        yield return Compare("bill_unlinked", unlinked, Peer, peer);

        // The strategy game has only 10 ticks a second.
        if (setup.Part == PlayPart.Rts)
            yield break;
        var slower = await MeasureAsync(setup with { SnapshotHz = FewSnapshotsHz }).ConfigureAwait(false);
        yield return Compare("bill_20hz", ours, $"{Peer} with {FewSnapshotsHz} snapshots per second", slower);

        Task<Bill> MeasureAsync(Setup one) => Bill.MeasureAsync(context, one, cancellation);

        Measure Compare(string label, Bill one, string peerName, Bill other) =>
            Measure.LessIsBetter(
                $"{name}_{label}",
                Bill.Unit,
                one.Dollars,
                peerName,
                other.Dollars,
                $"{one.Note}. The peer, {other.Note}"
            );
    }

    private static async IAsyncEnumerable<Measure> LatencyAsync(
        BenchContext context,
        Setup setup,
        [EnumeratorCancellation] CancellationToken cancellation
    )
    {
        var hasPages = setup.Part == PlayPart.Chromium;
        if (hasPages)
        {
            TabArea.RequirePages(context, "Football");
            await NodePeers.InstallAsync(context, cancellation).ConfigureAwait(false);
        }

        var ours = await MeasureAsync(setup).ConfigureAwait(false);
        var peer = await MeasureAsync(setup with { SnapshotHz = Setup.EveryTick }).ConfigureAwait(false);
        yield return Compare("outcome_ms", "ms", ours, setup.DirectMs, kick => kick.RivalMs);
        yield return Compare("kicker_ms", "ms", ours, setup.DirectMs, kick => kick.KickerMs);
        yield return Compare("kicker_frames", "frames", ours, setup.DirectMs, kick => kick.KickerFrames);
        if (hasPages)
            yield break;
        var slow = await MeasureAsync(setup with { DirectMs = SlowDirectMs }).ConfigureAwait(false);
        yield return Compare("outcome_slow_link_ms", "ms", slow, SlowDirectMs, kick => kick.RivalMs);
        yield return Compare("kicker_slow_link_ms", "ms", slow, SlowDirectMs, kick => kick.KickerMs);

        Task<Kick[]> MeasureAsync(Setup one) => Kicks.MeasureAsync(context, one, cancellation);

        Measure Compare(string label, string unit, Kick[] kicks, int directMs, Func<Kick, double> value) =>
            Measure.LessIsBetter(
                hasPages ? $"play.chromium_{label}" : $"play.{label}",
                unit,
                Figure.Of(kicks.Select(value)),
                Peer,
                Figure.Of(peer.Select(value)),
                $"the median of {kicks.Length} kicks, {kicks.Count(kick => kick.IsLinked)} of them with a direct link; "
                    + $"means {kicks.Average(value):0.0} and {peer.Average(value):0.0}; "
                    + $"{directMs} ms between the players and {LossyLink.DelayMs} ms to the server, one way"
            );
    }
}
