using System.Globalization;
using System.Net;
using System.Runtime.CompilerServices;
using System.Text.Json;
using Egregore.Scenarios;

namespace Egregore.Bench;

/// <summary>
/// <c>mesh.latency</c>: the age of a movement state when the other player's page reads it, over a direct link and from
/// the server's snapshots. It uses two real Chromium pages and a real server, with all links delayed by the simulator's
/// model (tools/bench/peers/mesh-latency.mjs, <see cref="DelayedLinks"/>). <c>mesh.gossip_p99_ms</c> and
/// <c>mesh.copies</c> run the real server and clients in the simulator, with 100 peers, 20 to 40 ms between them, and 2
/// % loss.
/// </summary>
public sealed class MeshArea : IBenchArea
{
    private const int Seconds = 15;

    private static readonly TimeSpan WaitTimeout = TimeSpan.FromSeconds(100);

    /// <summary>All links take 28 to 32 ms each way, so that neither route has an advantage.</summary>
    private static readonly SimulationSettings Links = new()
    {
        Peers = 2,
        LatencyMinMs = 28,
        LatencyMaxMs = 32,
        JitterMs = 4,
        ServerLatencyMs = 28,
    };

    private sealed record Line(
        int? Link,
        string? Ip,
        int Port,
        string? Way,
        double P50Ms,
        double P95Ms,
        int States,
        int Sent,
        double Fps,
        double? HudDirectMs,
        double? HudServerMs
    );

    /// <inheritdoc/>
    public string Name => "mesh";

    /// <inheritdoc/>
    public AreaHelp Help =>
        new(
            "age of a movement state over a direct link, against the server's snapshots; gossip",
            "Node, Chromium, built pages",
            Seconds: 60
        );

    /// <inheritdoc/>
    public async IAsyncEnumerable<Measure> RunAsync(
        BenchContext context,
        [EnumeratorCancellation] CancellationToken cancellation
    )
    {
        yield return await LatencyAsync(context, cancellation).ConfigureAwait(false);
        var gossip = SimulationRunner.Run(new SimulationSettings(), cancel: cancellation);
        yield return Measure.Alone(
            "mesh.gossip_p99_ms",
            "ms",
            gossip.P99Ms!.Value,
            $"publish to delivery at each of 100 peers, 2 % packet loss; {gossip.Delivered:0.####} delivered"
        );
        yield return Measure.Alone(
            "mesh.copies",
            "copies",
            gossip.CopiesMean!.Value,
            $"mean copies of a message per peer; maximum {gossip.CopiesMax}"
        );
    }

    private static async Task<Measure> LatencyAsync(BenchContext context, CancellationToken cancellation)
    {
        TabArea.RequirePages(context);
        await NodePeers.InstallAsync(context, cancellation).ConfigureAwait(false);
        await using var server = await ServedGame
            .StartAsync(cancellation, "--set", "Config:Village=off")
            .ConfigureAwait(false);
        var target = new Uri(server.Url);
        using var links = new DelayedLinks();
        string[] urls =
        [
            .. Enumerable
                .Range(0, 2)
                .Select(peer =>
                    "http://127.0.0.1:"
                    + links.ForwardTcp(
                        new IPEndPoint(IPAddress.Loopback, target.Port),
                        VirtualLink.ToServer(Links, peer)
                    )
                ),
        ];
        await using var pages = ChildProcess.Start(
            "node",
            ["mesh-latency.mjs", .. urls, $"{Seconds}"],
            context.PeersDirectory
        );
        var direct = await ReadPartAsync(pages, links, cancellation).ConfigureAwait(false);
        context.Log($"mesh: {Text(direct)}");
        var snapshots = await ReadPartAsync(pages, links, cancellation).ConfigureAwait(false);
        context.Log($"mesh: {Text(snapshots)}");
        return Measure.LessIsBetter(
            "mesh.latency",
            "ms",
            direct.P50Ms,
            "through the server",
            snapshots.P50Ms,
            $"time from one page sending an input until the other page's C# has the state; median "
                + $"of {direct.States} and {snapshots.States} states; 95th percentile {Number(direct.P95Ms)} and "
                + $"{Number(snapshots.P95Ms)}; two pages of the game in Chromium, drawing off ({direct.Fps:0} "
                + $"frames/s), every link (page to page, page to server) 28 to 32 ms each way and 2 % loss "
                + $"between pages "
                + $"by the simulator's model, seed {Links.Seed}; through the server: after its tick, in a snapshot"
        );
    }

    /// <summary>Creates the links that the pages request, until this part's results arrive.</summary>
    private static async Task<Line> ReadPartAsync(
        ChildProcess pages,
        DelayedLinks links,
        CancellationToken cancellation
    )
    {
        while (true)
        {
            var json = await pages.ReadAsync("{", WaitTimeout, cancellation).ConfigureAwait(false);
            var line = JsonSerializer.Deserialize<Line>(json, JsonSerializerOptions.Web)
                ?? throw new BenchException($"mesh-latency.mjs wrote: {json}");
            if (line.Way is not null)
                return line.States > 0 ? line : throw new BenchException($"no state arrived: {json}");
            if (line.Link is not { } link || !IPAddress.TryParse(line.Ip, out var address))
                throw new BenchException($"mesh-latency.mjs wrote: {json}");
            var port = links.ForwardUdp(new IPEndPoint(address, line.Port), VirtualLink.BetweenPeers(Links, 0, 1));
            await pages.WriteAsync(JsonSerializer.Serialize(new { link, port })).ConfigureAwait(false);
        }
    }

    private static string Text(Line line) =>
        $"{line.Way}: {Number(line.P50Ms)} ms, 95th percentile {Number(line.P95Ms)}, {line.States} of {line.Sent} "
        + $"states at {line.Fps:0} frames/s; the page's own round trips: direct {Hud(line.HudDirectMs)}, through "
        + $"the server {Hud(line.HudServerMs)}";

    private static string Hud(double? milliseconds) => milliseconds is { } known ? $"{Number(known)} ms" : "none";

    private static string Number(double value) => value.ToString("0.0", CultureInfo.InvariantCulture);
}
