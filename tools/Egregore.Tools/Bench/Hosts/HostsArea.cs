using System.Diagnostics;
using System.Runtime.CompilerServices;
using System.Text.Json;
using Egregore.Tools.Bench.Net;
using Egregore.Tools.Bench.Play;

namespace Egregore.Tools.Bench.Hosts;

/// <summary>Football in a friend's browser. The players are tools/bench/peers/hosts.mjs.</summary>
public sealed class HostsArea : IBenchArea
{
    private const int MatchSeconds = 600;

    /// <summary>Each device pings the server once in this time.</summary>
    private const int PingMs = 20_000;

    private const int PlayMs = 10_000;
    private static readonly Setup Football = new(PlayPart.Football);
    private static readonly TimeSpan AnswerTimeout = TimeSpan.FromMinutes(10);

    private enum HostsPart
    {
        Match,
        Bill,
        Download,
    }

    /// <inheritdoc/>
    public string Name => "hosts";

    /// <inheritdoc/>
    public AreaHelp Help =>
        new(
            "a room in a friend's browser: its migration, its host's load, and its cost against a central server",
            "Linux, root, ip, Node, Chromium, built pages; ./pack for the download",
            Seconds: 360
        );

    /// <inheritdoc/>
    public async IAsyncEnumerable<Measure> RunAsync(
        BenchContext context,
        [EnumeratorCancellation] CancellationToken cancellation
    )
    {
        await LossyLink.RequireAsync(cancellation).ConfigureAwait(false);
        TabArea.RequirePages(context, "Football");
        await NodePeers.InstallAsync(context, cancellation).ConfigureAwait(false);
        foreach (var part in context.Parts<HostsPart>())
        {
            var measures = part switch
            {
                HostsPart.Match => MatchAsync(context, cancellation),
                HostsPart.Bill => BillAsync(context, cancellation),
                _ => DownloadAsync(context, cancellation),
            };
            foreach (var measure in await measures.ConfigureAwait(false))
                yield return measure;
        }
    }

    private static async Task<Measure[]> MatchAsync(BenchContext context, CancellationToken cancellation)
    {
        var matches = await Football.RunAsync(Players(context), PlayAsync, cancellation).ConfigureAwait(false);
        var note = $"4 players in Chromium, without drawing, {Setup.DirectMs} ms apart";
        return
        [
            Median("migration_s", "s", one => one.MigrationS, "from kill -9 of the host until the last guest plays"),
            Median("host_cpu", "% of a core", one => one.WorkerPercent, "the worker that runs the room"),
            Median("host_browser_cpu", "% of a core", one => one.BrowserPercent, "all of the host's browser"),
            Median("host_upload", "bytes/s", one => one.HostBytes, "IP bytes on all links of the host"),
            Median("guest_upload", "bytes/s", one => one.GuestBytes, "the same for the last guest"),
        ];

        Measure Median(string name, string unit, Func<Match, double> value, string what) =>
            Measure.Alone($"hosts.{name}", unit, Figure.Of(matches.Select(value)), $"{what}; {note}");

        async Task<List<Match>> PlayAsync(ChildProcess server, ChildProcess players, LossyLink link)
        {
            var all = new List<Match>();
            while (all.Count < context.Repeats)
            {
                var json = await AskAsync(players, $"match {context.Scaled(PlayMs)}", cancellation)
                    .ConfigureAwait(false);
                context.Log(json);
                all.Add(JsonSerializer.Deserialize<Match>(json)!);
            }

            return all;
        }
    }

    /// <summary>The one match also pays for all that the idle server does.</summary>
    private static async Task<Measure[]> BillAsync(BenchContext context, CancellationToken cancellation)
    {
        var ours = await Football.RunAsync(Players(context), MeterAsync, cancellation).ConfigureAwait(false);
        var central = Football with { SnapshotHz = Setup.EveryTick };
        var peer = await Bill.MeasureAsync(context, central, cancellation).ConfigureAwait(false);
        var note = $"{ours.Note}. The peer, {peer.Note}";
        return [Measure.LessIsBetter("hosts.bill", Bill.Unit, ours.Dollars, "a central server", peer.Dollars, note)];

        async Task<Bill> MeterAsync(ChildProcess server, ChildProcess players, LossyLink link)
        {
            // The first meeting downloads the script, and compiles the server's code.
            await MeetAsync().ConfigureAwait(false);
            var start = await CostOfAsync(MeetAsync).ConfigureAwait(false);
            var rest = await CostOfAsync(() => Task.Delay(context.Repeats * PingMs, cancellation))
                .ConfigureAwait(false);
            var (bytes, cpuMs) = (rest.Bytes * MatchSeconds / rest.Seconds, rest.CpuMs * MatchSeconds / rest.Seconds);
            return new Bill(
                (start.Bytes + bytes) / MatchSeconds,
                (start.CpuMs + cpuMs) / MatchSeconds,
                $"for each of {Football.Players} devices: {start.Bytes:0} bytes and {start.CpuMs:0} ms of CPU to meet, "
                    + $"then {bytes:0} bytes and {cpuMs:0} ms in ten minutes, extrapolated from {rest.Seconds:0} s"
            );

            Task MeetAsync() => AskAsync(players, $"meet {Football.Players}", cancellation);

            Task<double> CpuSecondsAsync() => NetProgram.QueryAsync<double>(server, cancellation);

            async Task<(double Bytes, double CpuMs, double Seconds)> CostOfAsync(Func<Task> action)
            {
                var before = await CpuSecondsAsync().ConfigureAwait(false);
                var (sent, watch) = (link.Sent.Bytes, Stopwatch.StartNew());
                await action().ConfigureAwait(false);
                var usedMs = 1_000 * (await CpuSecondsAsync().ConfigureAwait(false) - before);
                double devices = Football.Players;
                return ((link.Sent.Bytes - sent) / devices, usedMs / devices, watch.Elapsed.TotalSeconds);
            }
        }
    }

    private static async Task<Measure[]> DownloadAsync(BenchContext context, CancellationToken cancellation)
    {
        var scripts = Path.Combine(context.PeersDirectory, "../../../modules/Hosts/web/dist");
        var mqtt = Kilobytes(scripts, "mqtt*.br");
        Measure[] measures =
        [
            Measure.Alone("hosts.scripts_kb", "kB", Kilobytes(scripts) - mqtt, "all of the module's, with Brotli"),
            Measure.Alone("hosts.mqtt_kb", "kB", mqtt, "MQTT.js, for a page that uses a public relay"),
        ];
        const string Download = "hosts.download_kb";
        try
        {
            var folder = await PublishedSamples
                .PublishAsync(["Football"], BrowserCode.Interpreted, context, cancellation)
                .ConfigureAwait(false);
            var size = Kilobytes(Path.Combine(folder, "Football/wwwroot/_egregore/host"));
            return [.. measures, Measure.Alone(Download, "kB", size, "the server, for the host and its successor")];
        }
        catch (BenchException e)
        {
            return [.. measures, Measure.AreaMissing(Download, e.Message)];
        }

        static double Kilobytes(string folder, string pattern = "*.br") =>
            new DirectoryInfo(folder).GetFiles(pattern, SearchOption.AllDirectories).Sum(file => file.Length) / 1e3;
    }

    private static string[] Players(BenchContext context) =>
        ["node", Path.Combine(context.PeersDirectory, "hosts.mjs"), LossyLink.Url];

    private static async Task<string> AskAsync(ChildProcess players, string command, CancellationToken cancellation)
    {
        await players.WriteAsync(command).ConfigureAwait(false);
        return await players.ReadAsync("{", AnswerTimeout, cancellation).ConfigureAwait(false);
    }

    private sealed record Match(
        double MigrationS,
        double WorkerPercent,
        double BrowserPercent,
        double HostBytes,
        double GuestBytes
    );
}
