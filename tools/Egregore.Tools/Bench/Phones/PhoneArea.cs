using System.Runtime.CompilerServices;
using Egregore.Testing;
using Egregore.Tools.Bench.Lines;
using Egregore.Tools.Bench.Net;
using Egregore.Tools.Bench.Play;

namespace Egregore.Tools.Bench.Phones;

/// <summary>The CPU time that the published samples take in Chromium, compiled beside interpreted.</summary>
public sealed class PhoneArea : IBenchArea
{
    private const string Playable = "from the link until a key moves the player";
    private const string Freeze = "CPU time of the longest task, from the first frame until .NET has run for a second";
    private const string Download = "of a first visit, without the physics kernel";
    private const int MatchSeconds = 15;
    private const int RaceSeconds = 300;
    private const int TrafficSeconds = 40;

    private enum Part
    {
        Football,
        Skirmish,
        Scramble,
        Race,
    }

    /// <inheritdoc/>
    public string Name => "phone";

    /// <inheritdoc/>
    public AreaHelp Help =>
        new("CPU time and loading of three games in a page", "Linux, root, ip, Node, Chromium, ./pack", 1500);

    /// <inheritdoc/>
    public async IAsyncEnumerable<Measure> RunAsync(
        BenchContext context,
        [EnumeratorCancellation] CancellationToken cancellation
    )
    {
        var parts = context.Parts<Part>();
        await LossyLink.RequireAsync(cancellation).ConfigureAwait(false);
        await NodePeers.InstallAsync(context, cancellation).ConfigureAwait(false);
        var samples = parts.Select(part => GameOf(part).GetType().Name).Distinct().ToList();
        var ours = context.FromDirectory ?? await PublishAsync(BrowserCode.Compiled).ConfigureAwait(false);
        var peerName = context.BeforeDirectory is null ? "interpreted" : "before";
        List<Pair> all = [];
        foreach (var part in parts.Where(part => part != Part.Race))
        {
            var peer = context.BeforeDirectory ?? await PublishAsync(BrowserCode.Interpreted).ConfigureAwait(false);
            var game = GameOf(part);
            var match = new PhoneMatch(game, Setup.PlayersOf(game), TestLines.Good, context.Scaled(MatchSeconds))
            {
                Visits = context.Scaled(context.Repeats),
            };
            var pair = new Pair(
                await match.PlayAsync(ours, context, cancellation).ConfigureAwait(false),
                await match.PlayAsync(peer, context, cancellation).ConfigureAwait(false)
            );
            all.Add(pair);
            foreach (var measure in MeasuresOf($"{part}".ToLowerInvariant(), pair, peerName))
                yield return measure;
        }

        if (all.Count > 0)
        {
            var among = $"; the worst sample, at {PhoneLines.PhoneMegabits} Mbit/s";
            yield return Worst("playable_s", "s", all, peerName, visit => visit.PlayableS, Playable + among);
            yield return Worst("freeze_ms", "ms", all, peerName, visit => visit.FreezeMs, Freeze + among);
        }

        if (!parts.Contains(Part.Race))
            yield break;
        foreach (var measure in await RaceAsync(ours, context, cancellation).ConfigureAwait(false))
            yield return measure;
        foreach (var measure in CountRaceBytes(context, cancellation))
            yield return measure;

        Task<string> PublishAsync(BrowserCode code) =>
            PublishedSamples.PublishAsync(samples, code, context, cancellation);
    }

    private static Game GameOf(Part part) =>
        part switch
        {
            Part.Football => new Football(),
            Part.Skirmish => new Skirmish(),
            _ => new Scramble(),
        };

    private static IEnumerable<Measure> MeasuresOf(string name, Pair pair, string peer)
    {
        var (ours, other) = (pair.Ours.Play, pair.Peer.Play);
        var note = $"{ours.Note}. The peer: {other.Note}";
        yield return Measure.LessIsBetter($"phone.{name}_cpu_ms", "ms/s", ours.CpuMs, peer, other.CpuMs, note);
        if (ours.InterpretedShare is { } share)
            yield return Measure.Alone($"phone.{name}_interpreted", "%", 100 * share, "of the time in .NET");
        yield return Worst($"{name}_playable_s", "s", [pair], peer, visit => visit.PlayableS, Playable);
        yield return Worst($"{name}_predicts_s", "s", [pair], peer, visit => visit.PredictsS, "until .NET runs");
        yield return Worst($"{name}_freeze_ms", "ms", [pair], peer, visit => visit.FreezeMs, Freeze);
        yield return Worst($"{name}_download_mb", "MB", [pair], peer, visit => visit.DownloadBytes / 1e6, Download);
    }

    private static async Task<Measure[]> RaceAsync(string folder, BenchContext context, CancellationToken cancellation)
    {
        var game = new Scramble();
        var match = new PhoneMatch(game, game.PlayersMax, TestLines.Rough, context.Scaled(RaceSeconds))
        {
            // One core cannot simulate the race 31 times in real time.
            BotOptions = ["--prediction", "own"],
        };
        var run = await match.PlayAsync(folder, context, cancellation).ConfigureAwait(false);
        return
        [
            Measure.Alone("phone.race_desyncs", "warnings", run.Desyncs, $"of the server, in {match.Seconds} s"),
            Measure.Alone("phone.race_cpu_ms", "ms/s", run.Play.CpuMs, run.Play.Note),
        ];
    }

    /// <summary>On the virtual clock, all clients simulate the race, and a desync throws.</summary>
    private static Measure[] CountRaceBytes(BenchContext context, CancellationToken cancellation)
    {
        const string Central = "replication at every tick";
        const string Egress = "IP bytes to each player, on the virtual clock";
        var setup = new Setup(PlayPart.Scramble) { Players = new Scramble().PlayersMax };
        var (ours, central) = (Play(setup), Play(setup with { SnapshotHz = Setup.EveryTick }));
        var upload = $"IP bytes from each player, {ours.ToPeers:0} of them to peers, on the virtual clock";
        return
        [
            Measure.LessIsBetter("phone.race_egress", "bytes/s", ours.Egress, Central, central.Egress, Egress),
            Measure.LessIsBetter("phone.race_upload", "bytes/s", ours.Upload, Central, central.Upload, upload),
        ];

        LinesResult Play(Setup one) => new LinesMatch(one, context.Scaled(TrafficSeconds)).Play(cancellation);
    }

    private static Measure Worst(
        string name,
        string unit,
        List<Pair> pairs,
        string peer,
        Func<PhoneVisit, double> value,
        string note
    )
    {
        return Measure.LessIsBetter($"phone.{name}", unit, Of(pair => pair.Ours), peer, Of(pair => pair.Peer), note);

        Figure Of(Func<Pair, PhoneRun> run) =>
            pairs.Select(pair => Figure.Of(run(pair).Visits.Select(value))).MaxBy(figure => figure.Middle);
    }

    private sealed record Pair(PhoneRun Ours, PhoneRun Peer);
}
