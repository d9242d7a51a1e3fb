using System.Diagnostics;
using System.Globalization;
using System.Runtime.CompilerServices;
using System.Text.Json;

namespace Egregore.Bench;

/// <summary>
/// <c>room.cpu</c> and <c>room.bytes</c>: the server's cost for 200 clients that walk at 20 Hz in one world, compared
/// with Colyseus with the same rows, movement, rate and view distance. The two alternate in the same run, and the
/// clients run in a separate process. Both send every player in view at 20 Hz; <c>room.attention_*</c> uses our
/// default, priority-based rates instead. On a busy machine both fall below 20 Hz (Colyseus skips patches), so the cost
/// is measured per delivered message and scaled to the full rate. Byte counts exclude WebSocket and TCP framing on both
/// sides. Our server runs without direct links.
/// </summary>
public sealed class RoomArea : IBenchArea
{
    private const int Clients = 200;
    private const int RateHz = 20;
    private const int Radius = 64;
    private const int SideBlocks = 250;
    private const int FewBodies = 21;
    private const int SmallSideBlocks = 40;

    // The farthest home is 180 blocks from the spawn point: a 30-second run, with trees and lakes in the way.
    private const int SpreadSeconds = 60;
    private const int SmallSpreadSeconds = 10;
    private const int WindowSeconds = 10;
    private const int WarmSeconds = 10;

    private const string Transport =
        "Colyseus on its ws transport without compression, a StateView for each client. Its uWebSockets "
        + "transport needs "
        + "a package that npm does not have: dev.to/sahaj-b/benchmarking-socketio-servers-4n9k finds that faster than "
        + "ws throughout. A profile gave ws and Node's sockets about a third of Colyseus' CPU, so it cannot save more";

    private static readonly TimeSpan WaitTimeout = TimeSpan.FromSeconds(90);

    private static readonly Load Crowd = new(Clients, SpreadSeconds, [], ["--walk-only", "--side", $"{SideBlocks}"]);
    private static readonly Load Few = new(
        FewBodies,
        SmallSpreadSeconds,
        [],
        ["--walk-only", "--side", $"{SmallSideBlocks}"]
    );

    /// <summary>
    /// The number of bots, their time to spread out, and the arguments for <c>serve</c> and <c>bots</c>.
    /// </summary>
    private sealed record Load(int Count, int SpreadSeconds, string[] Serve, string[] Bots);

    private sealed record BotsLine(int Live, double Neighbours, double BytesInPerSecond, double MessagesInPerSecond);

    private sealed record PeerLine(double Seconds, long DownBytes, long DownMessages, double Others);

    /// <summary>
    /// One measurement window: the CPU load of the server and the clients, the downstream bytes and messages per
    /// second, and the number of players in a client's view.
    /// </summary>
    private sealed record Window(double Cpu, double ClientsCpu, double Bytes, double Messages, double Others);

    /// <inheritdoc/>
    public string Name => "room";

    /// <inheritdoc/>
    public AreaHelp Help =>
        new("CPU and bytes of a server with 200 players, against Colyseus", "Node, Linux", Seconds: 480);

    /// <inheritdoc/>
    public async IAsyncEnumerable<Measure> RunAsync(
        BenchContext context,
        [EnumeratorCancellation] CancellationToken cancellation
    )
    {
        await NodePeers.InstallAsync(context, cancellation).ConfigureAwait(false);
        var small = await OursAsync(context, Few, cancellation).ConfigureAwait(false);
        yield return Measure.Alone(
            "room.client_bytes",
            "bytes/s",
            Figure.Of(small.Select(window => window.Bytes / FewBodies)),
            $"sent to a client with {Others(small):0.0} others around, all of them walking, "
                + $"{Median(small).Messages / FewBodies:0} messages/s"
        );
        var ours = await OursAsync(context, Crowd with { Serve = ["--full-rate"] }, cancellation).ConfigureAwait(false);
        // Run Colyseus before and after our next run, to reveal a machine that is getting busier or slower.
        var peer = await ColyseusAsync(context, Others(ours), cancellation).ConfigureAwait(false);
        var attention = await OursAsync(context, Crowd, cancellation).ConfigureAwait(false);
        peer.AddRange(await ColyseusAsync(context, Others(ours), cancellation).ConfigureAwait(false));
        var name = NodePeers.Named(context, "@colyseus/core");

        const string Full = "both send everybody in view at the full rate";
        yield return Cpu("room.cpu", ours, name, peer, Full);
        yield return Bytes("room.bytes", ours, name, peer, Full);
        const string Policy =
            "our defaults: the 5 nearest at the full rate, others at 4 to 1 Hz within a budget; Colyseus all "
            + "at the full rate";
        yield return Cpu("room.attention_cpu", attention, name, peer, Policy);
        yield return Bytes("room.attention_bytes", attention, name, peer, Policy);
    }

    private static Measure Cpu(string name, List<Window> ours, string peer, List<Window> theirs, string policy) =>
        Measure.LessIsBetter(
            name,
            "CPU s/s",
            Figure.Of(ours.Select(window => AtFullRate(window).Cpu)),
            peer,
            Figure.Of(theirs.Select(window => AtFullRate(window).Cpu)),
            $"of the server's process; {Describe(ours, theirs, policy)}. {Transport}"
        );

    private static Measure Bytes(string name, List<Window> ours, string peer, List<Window> theirs, string policy) =>
        Measure.LessIsBetter(
            name,
            "bytes/s",
            Figure.Of(ours.Select(window => AtFullRate(window).Bytes)),
            peer,
            Figure.Of(theirs.Select(window => AtFullRate(window).Bytes)),
            $"messages sent to all clients; {Describe(ours, theirs, policy)}"
        );

    private static string Describe(List<Window> all, List<Window> theirs, string policy)
    {
        (var ours, var peer) = (Median(all), Median(theirs));
        return $"{Clients} clients at {RateHz} Hz, sight {Radius} blocks, others in view {ours.Others:0.0} and "
            + $"{peer.Others:0.0}; {policy}; scaled to {Clients * RateHz} messages/s down; "
            + $"measured {ours.Messages:0} with {ours.Cpu:0.000} CPU s/s and {peer.Messages:0} with {peer.Cpu:0.000}; "
            + $"clients' process {ours.ClientsCpu:0.00} and {peer.ClientsCpu:0.00}";
    }

    private static double Others(List<Window> windows) => Median(windows).Others;

    private static async Task<List<Window>> OursAsync(BenchContext context, Load load, CancellationToken cancellation)
    {
        var clients = load.Count;
        await using var server = await ServedGame
            .StartAsync(cancellation, [.. load.Serve, "--no-direct-links", "--sessions", "1024"])
            .ConfigureAwait(false);
        string[] arguments = ["bots", server.Url, "--count", $"{clients}", "--json", .. load.Bots];
        await using var bots = ChildProcess.StartCli(arguments);
        var line = await BotsAsync(bots, cancellation).ConfigureAwait(false);
        context.Log($"room: {line.Live} bots joined, and are spreading out ...");
        for (var second = 0; second < load.SpreadSeconds; second++)
            line = await BotsAsync(bots, cancellation).ConfigureAwait(false);
        if (line.Live < clients)
        {
            throw new BenchException(
                $"only {line.Live} of {clients} bots are in the world: the machine is too busy to measure."
            );
        }

        var windows = new List<Window>();
        for (var i = 0; i < context.Repeats; i++)
        {
            (var cpu, var clientsCpu, var started) = (
                server.Process.CpuSeconds(),
                bots.CpuSeconds(),
                Stopwatch.GetTimestamp()
            );
            var lines = new List<BotsLine>();
            while (lines.Count < WindowSeconds)
                lines.Add(await BotsAsync(bots, cancellation).ConfigureAwait(false));
            var seconds = Stopwatch.GetElapsedTime(started).TotalSeconds;
            windows.Add(
                new Window(
                    (server.Process.CpuSeconds() - cpu) / seconds,
                    (bots.CpuSeconds() - clientsCpu) / seconds,
                    lines.Average(l => l.BytesInPerSecond),
                    lines.Average(l => l.MessagesInPerSecond),
                    lines.Average(l => l.Neighbours)
                )
            );
            context.Log($"room: {windows[^1]}");
        }
        return windows;
    }

    private static async Task<List<Window>> ColyseusAsync(
        BenchContext context,
        double others,
        CancellationToken cancellation
    )
    {
        (string, string)[] settings =
        [
            ("CLIENTS", $"{Clients}"),
            ("RATE_HZ", $"{RateHz}"),
            ("VIEW_BLOCKS", $"{Radius}"),
            ("SECONDS", $"{WindowSeconds}"),
            ("WARM_SECONDS", $"{WarmSeconds}"),
            ("WINDOWS", $"{context.Repeats}"),
            ("NODE_ENV", "production"),
            ("SIDE_BLOCKS", SideFor(others).ToString("0", CultureInfo.InvariantCulture)),
        ];
        await using var server = ChildProcess.Start("node", ["room-server.mjs"], context.PeersDirectory, settings);
        var port = (await server.ReadAsync("ready ", WaitTimeout, cancellation).ConfigureAwait(false))[
            "ready ".Length..
        ];
        await using var clients = ChildProcess.Start(
            "node",
            ["room-clients.mjs", port],
            context.PeersDirectory,
            settings
        );
        await clients.ReadAsync("start", WaitTimeout, cancellation).ConfigureAwait(false);
        (var cpu, var clientsCpu, var started) = (server.CpuSeconds(), clients.CpuSeconds(), Stopwatch.GetTimestamp());
        var windows = new List<Window>();
        for (var i = 0; i < context.Repeats; i++)
        {
            var json = await clients.ReadAsync("{", WaitTimeout, cancellation).ConfigureAwait(false);
            (var cpuNow, var clientsNow, var now) = (
                server.CpuSeconds(),
                clients.CpuSeconds(),
                Stopwatch.GetTimestamp()
            );
            var line = JsonSerializer.Deserialize<PeerLine>(json, JsonSerializerOptions.Web)
                ?? throw new BenchException($"room-clients.mjs wrote: {json}");
            var seconds = Stopwatch.GetElapsedTime(started, now).TotalSeconds;
            windows.Add(
                new Window(
                    (cpuNow - cpu) / seconds,
                    (clientsNow - clientsCpu) / seconds,
                    line.DownBytes / line.Seconds,
                    line.DownMessages / line.Seconds,
                    line.Others
                )
            );
            context.Log($"room, colyseus: {windows[^1]}");
            (cpu, clientsCpu, started) = (cpuNow, clientsNow, now);
        }
        return windows;
    }

    private static async Task<BotsLine> BotsAsync(ChildProcess bots, CancellationToken cancellation)
    {
        var json = await bots.ReadAsync("{", WaitTimeout, cancellation).ConfigureAwait(false);
        return JsonSerializer.Deserialize<BotsLine>(json, JsonSerializerOptions.Web)
            ?? throw new BenchException($"bots wrote: {json}");
    }

    private static Window AtFullRate(Window window)
    {
        var factor = Clients * RateHz / window.Messages;
        return window with { Cpu = window.Cpu * factor, Bytes = window.Bytes * factor };
    }

    private static Window Median(List<Window> windows) =>
        new(
            Sampling.Middle(windows.Select(w => w.Cpu)),
            Sampling.Middle(windows.Select(w => w.ClientsCpu)),
            Sampling.Middle(windows.Select(w => w.Bytes)),
            Sampling.Middle(windows.Select(w => w.Messages)),
            Sampling.Middle(windows.Select(w => w.Others))
        );

    /// <summary>
    /// The side of a square in which evenly spread clients each see this many others. Two random points in a unit
    /// square are within q of each other with probability pi q^2 - 8/3 q^3 + q^4 / 2. Obstacles keep our bots slightly
    /// closer together, so the peer's square is sized to match our number in view.
    /// </summary>
    private static double SideFor(double others)
    {
        double low = Radius,
            high = 100 * Radius;
        while (high - low > 0.5)
        {
            double side = (low + high) / 2,
                q = Radius / side;
            if ((Clients - 1) * ((Math.PI * q * q) - (8.0 / 3 * q * q * q) + (q * q * q * q / 2)) > others)
                low = side;
            else
                high = side;
        }
        return low;
    }
}
