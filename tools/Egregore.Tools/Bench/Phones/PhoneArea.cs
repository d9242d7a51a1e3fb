using System.Runtime.CompilerServices;
using Egregore.Tools.Bench.Net;

namespace Egregore.Tools.Bench.Phones;

/// <summary>The samples in a throttled Chromium, optionally beside those of another version of the engine.</summary>
public sealed class PhoneArea : IBenchArea
{
    private const string Playable = "from the link until a key moves the player";
    private const string Freeze = "the longest task until .NET has run for a second";

    private enum Sample
    {
        Football,
        Skirmish,
        Scramble,
    }

    /// <inheritdoc/>
    public string Name => "phone";

    /// <inheritdoc/>
    public AreaHelp Help =>
        new("frames and loading of three games on a slow device", "Linux, root, ip, Node, Chromium, ./pack", 420);

    /// <inheritdoc/>
    public async IAsyncEnumerable<Measure> RunAsync(
        BenchContext context,
        [EnumeratorCancellation] CancellationToken cancellation
    )
    {
        var samples = context.Parts<Sample>();
        await LossyLink.RequireAsync(cancellation).ConfigureAwait(false);
        await NodePeers.InstallAsync(context, cancellation).ConfigureAwait(false);
        var published = context.IsUnpublished
            ? null
            : await PublishedSamples
                .PublishAsync(samples.Select(sample => $"{sample}"), context, cancellation)
                .ConfigureAwait(false);
        List<(PhoneRun Ours, PhoneRun? Before)> all = [];
        foreach (var sample in samples)
        {
            Game game = sample switch
            {
                Sample.Football => new Football(),
                Sample.Skirmish => new Skirmish(),
                _ => new Scramble(),
            };
            var ours = await PhoneRun.MeasureAsync(game, published, context, cancellation).ConfigureAwait(false);
            var before = context.BeforeDirectory is { } other
                ? await PhoneRun.MeasureAsync(game, other, context, cancellation).ConfigureAwait(false)
                : null;
            all.Add((ours, before));

            var (name, runs) = ($"{sample}".ToLowerInvariant(), all[^1..]);
            var note = before is null ? ours.Frames.Note : $"{ours.Frames.Note}. Before: {before.Frames.Note}";
            yield return Worst($"{name}_frame_ms", "ms", runs, run => run.Frames.MeanMs, note);
            yield return Worst($"{name}_frame_p99_ms", "ms", runs, run => run.Frames.P99Ms, "of the same frames");
            var fps = Worst($"{name}_fps", "frames/s", runs, run => run.Frames.Fps, "without drawing");
            yield return fps with
            {
                Ratio = fps.Ratio is { } ratio ? Math.Round(1 / ratio, 3) : null,
            };
            yield return Worst($"{name}_playable_s", "s", runs, run => Figure.Of(run.Visits.PlayableS), Playable);
            yield return Worst($"{name}_predicts_s", "s", runs, run => run.Visits.PredictsS, "until .NET runs");
            yield return Worst($"{name}_freeze_ms", "ms", runs, run => run.Visits.FreezeMs, Freeze);
        }

        var among = $"; the worst of {string.Join(", ", samples)}, at {GoodLines.PhoneMegabits} Mbit/s";
        yield return Worst("playable_s", "s", all, run => Figure.Of(run.Visits.PlayableS), Playable + among);
        yield return Worst("freeze_ms", "ms", all, run => run.Visits.FreezeMs, Freeze + among);
    }

    private static Measure Worst(
        string name,
        string unit,
        List<(PhoneRun Ours, PhoneRun? Before)> runs,
        Func<PhoneRun, Figure> value,
        string note
    )
    {
        var ours = runs.Select(run => value(run.Ours)).MaxBy(figure => figure.Middle);
        if (runs[0].Before is null)
            return Measure.Alone($"phone.{name}", unit, ours, note);
        var before = runs.Select(run => value(run.Before!)).MaxBy(figure => figure.Middle);
        return Measure.LessIsBetter($"phone.{name}", unit, ours, "before", before, note);
    }
}
