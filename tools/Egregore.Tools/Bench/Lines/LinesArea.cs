using Egregore.Testing;
using Egregore.Tools.Bench.Play;

namespace Egregore.Tools.Bench.Lines;

/// <summary>The traffic and the latency of whole matches of the samples, on <see cref="TestLines"/>.</summary>
public sealed class LinesArea : IBenchArea
{
    private const string Central = "replication at every tick";
    private const string NoLinks = "rollback without links";
    private const string Slower = "replication at 20 Hz";
    private const int FewSnapshotsHz = 20;
    private const int MatchSeconds = 600;
    private const int ShortSeconds = 40;

    private enum Part
    {
        Football,
        Outcome,
        Skirmish,
        Scramble,
    }

    /// <inheritdoc/>
    public string Name => "lines";

    /// <inheritdoc/>
    public AreaHelp Help =>
        new("traffic and latency of three games on simulated lines, against a central server", "nothing", Seconds: 240);

    /// <inheritdoc/>
    public IAsyncEnumerable<Measure> RunAsync(BenchContext context, CancellationToken cancellation)
    {
        return context.Parts<Part>().SelectMany(MeasuresOf).ToAsyncEnumerable();

        IEnumerable<Measure> MeasuresOf(Part part) =>
            part switch
            {
                Part.Football => Traffic("lines.", new(new Setup(PlayPart.Football), MatchSeconds), Play),
                Part.Skirmish => Traffic("lines.skirmish_", new(new Setup(PlayPart.Skirmish), ShortSeconds), Play),
                Part.Scramble => Traffic("lines.scramble_", new(new Setup(PlayPart.Scramble), ShortSeconds), Play),
                _ => Enum.GetValues<TestLines>().SelectMany(lines => Latency(lines, context.Repeats, Play)),
            };

        LinesResult Play(LinesMatch match) =>
            (match with { Seconds = context.Scaled(match.Seconds) }).Play(cancellation);
    }

    private static IEnumerable<Measure> Traffic(string prefix, LinesMatch match, Func<LinesMatch, LinesResult> play)
    {
        var linked = play(match);
        if (linked.LinkShares is [var first, .., var last])
        {
            var shares = string.Join(' ', linked.LinkShares.Select(share => $"{100 * share:0}"));
            var note = $"% of the changes that a link delivered first, in each tenth of the match: {shares}";
            yield return Measure.Alone($"{prefix}links_kept", "ratio", first > 0 ? last / first : 0, note);
        }

        var rated = play(match with { Setup = match.Setup with { IsRated = true } });
        var sticks = play(new(match.Setup with { HasSticks = true }, ShortSeconds));
        var central = play(new(match.Setup with { SnapshotHz = Setup.EveryTick }, ShortSeconds));
        foreach (var (label, one) in new[] { ("", linked), ("rated_", rated), ("stick_", sticks) })
        {
            var (name, changes) = (prefix + label, $"{one.Changes:0.0} changes a second");
            var upload = $"IP bytes from each player, {one.ToPeers:0} of them to peers";
            yield return Measure.LessIsBetter($"{name}upload", "bytes/s", one.Upload, Central, central.Upload, upload);
            yield return Egress($"{name}egress", one, Central, central);
            yield return Measure.Alone($"{name}late_changes", "%", 100 * one.LateShare, $"of {changes}");
            yield return Measure.Alone($"{name}lost_presses", "presses", one.LostPresses, $"of {one.Presses}");
        }

        var slower = play(new(match.Setup with { SnapshotHz = FewSnapshotsHz }, ShortSeconds));
        yield return Egress($"{prefix}egress_20hz", linked, Slower, slower);
        if (linked.OutcomesMs.Length == 0)
            yield break;
        yield return Outcome($"{prefix}outcome_match", linked.OutcomesMs, NoLinks, rated.OutcomesMs);
        yield return Outcome($"{prefix}outcome_20hz", linked.OutcomesMs, Slower, slower.OutcomesMs);

        static Measure Egress(string name, LinesResult ours, string peer, LinesResult other) =>
            Measure.LessIsBetter(name, "bytes/s", ours.Egress, peer, other.Egress, "IP bytes to each player");
    }

    /// <summary>Latency depends on the players' lines, so it pools short matches of several seeds.</summary>
    private static IEnumerable<Measure> Latency(TestLines lines, int seeds, Func<LinesMatch, LinesResult> play)
    {
        var (name, setup) = (lines.ToString().ToLowerInvariant(), new Setup(PlayPart.Football));
        var linked = OutcomesMs(setup);
        var central = OutcomesMs(setup with { SnapshotHz = Setup.EveryTick });
        yield return Outcome($"lines.outcome_{name}", linked, Central, central);
        var rated = OutcomesMs(setup with { IsRated = true });
        yield return Outcome($"lines.rated_outcome_{name}", rated, Central, central);
        var laterMs = Figure.Of(linked).Middle - Figure.Of(rated).Middle;
        yield return Measure.Alone($"lines.link_delay_{name}", "ms", laterMs, $"the median, minus that of {NoLinks}");

        double[] OutcomesMs(Setup one) =>
            [.. Enumerable.Range(1, seeds).SelectMany(seed => play(new(one, ShortSeconds, lines, seed)).OutcomesMs)];
    }

    private static Measure Outcome(string name, double[] oursMs, string peer, double[] peerMs)
    {
        var note = $"the median of {oursMs.Length}; 95th percentiles {Tail(oursMs):0} and {Tail(peerMs):0}";
        return Measure.LessIsBetter(name, "ms", Figure.Of(oursMs).Middle, peer, Figure.Of(peerMs).Middle, note);

        static double Tail(double[] values) => values.Order().ElementAt(values.Length * 95 / 100);
    }
}
