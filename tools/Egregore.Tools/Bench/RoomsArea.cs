using System.Diagnostics;
using System.Runtime.CompilerServices;
using System.Text.Json;

namespace Egregore.Tools.Bench;

/// <summary>
/// One process's CPU time and memory for 100 rooms of 8 players who walk at 20 Hz and see each other, compared with
/// Colyseus with the same rows. The clients run in a separate process.
/// </summary>
public sealed class RoomsArea : IBenchArea
{
    private const int Rooms = 100;
    private const int RoomPlayers = 8;
    private const int Players = Rooms * RoomPlayers;
    private const int RateHz = 20;
    private const int WarmSeconds = 10;
    private const int WindowSeconds = 10;

    private static readonly TimeSpan WaitTimeout = TimeSpan.FromSeconds(90);

    private sealed record ClientsLine(int Live, double Neighbours, double MessagesInPerSecond);

    private sealed record Window(double UsedCpu, double Megabytes, double Messages, double Others);

    /// <inheritdoc/>
    public string Name => "rooms";

    /// <inheritdoc/>
    public AreaHelp Help =>
        new("CPU and memory of a server with 100 rooms of 8 players, against Colyseus", "Node, Linux", Seconds: 200);

    /// <inheritdoc/>
    public async IAsyncEnumerable<Measure> RunAsync(
        BenchContext context,
        [EnumeratorCancellation] CancellationToken cancellation
    )
    {
        await NodePeers.InstallAsync(context, cancellation).ConfigureAwait(false);
        var ours = await OursAsync(context, cancellation).ConfigureAwait(false);
        var theirs = await ColyseusAsync(context, cancellation).ConfigureAwait(false);
        var peer = NodePeers.Named(context, "@colyseus/core");
        var note =
            $"{Rooms} rooms of {RoomPlayers} players at {RateHz} Hz; {Describe(ours)} and {Describe(theirs)}; "
            + "Colyseus on its ws transport without compression and without views";
        yield return Measure.LessIsBetter(
            "rooms.cpu_used",
            "CPU s/s",
            Figure.Of(ours.Select(window => window.UsedCpu)),
            peer,
            Figure.Of(theirs.Select(window => window.UsedCpu)),
            note
        );
        yield return Measure.LessIsBetter(
            "rooms.memory",
            "MB",
            Figure.Of(ours.Select(window => window.Megabytes)),
            peer,
            Figure.Of(theirs.Select(window => window.Megabytes)),
            "RssAnon of the server's process: what it allocated, without programs and libraries; ours keeps a journal "
                + "for each room, Colyseus keeps nothing"
        );
    }

    private static string Describe(List<Window> windows) =>
        $"{windows[^1].Messages:0} messages/s down with {windows[^1].Others:0.0} others around";

    private static async Task<List<Window>> OursAsync(BenchContext context, CancellationToken cancellation)
    {
        var game = GameOf(context);
        await using var server = await ServedGame
            .StartAsync(
                cancellation,
                game,
                "--no-direct-links",
                "--sessions",
                $"{2 * Players}",
                "--per-address",
                $"{2 * Players}"
            )
            .ConfigureAwait(false);
        await using var clients = ChildProcess.StartCli(
            "bots",
            server.Url,
            "--game",
            game,
            "--rooms",
            $"{Rooms}",
            "--count",
            $"{Players}",
            "--relayed",
            "--json"
        );
        return await MeasureAsync(context, "ours", server.Process, clients, cancellation).ConfigureAwait(false);
    }

    private static async Task<List<Window>> ColyseusAsync(BenchContext context, CancellationToken cancellation)
    {
        (string, string)[] settings =
        [
            ("CLIENTS", $"{Players}"),
            ("RATE_HZ", $"{RateHz}"),
            ("ROOM_PLAYERS", $"{RoomPlayers}"),
            ("NODE_ENV", "production"),
        ];
        await using var server = ChildProcess.Start("node", ["rooms-server.mjs"], context.PeersDirectory, settings);
        var port = (await server.ReadAsync("ready ", WaitTimeout, cancellation).ConfigureAwait(false))[
            "ready ".Length..
        ];
        await using var clients = ChildProcess.Start(
            "node",
            ["rooms-clients.mjs", port],
            context.PeersDirectory,
            settings
        );
        return await MeasureAsync(context, "colyseus", server, clients, cancellation).ConfigureAwait(false);
    }

    private static async Task<List<Window>> MeasureAsync(
        BenchContext context,
        string name,
        ChildProcess server,
        ChildProcess clients,
        CancellationToken cancellation
    )
    {
        for (var second = 0; second < WarmSeconds; second++)
            await LineAsync(clients, cancellation).ConfigureAwait(false);
        var windows = new List<Window>();
        for (var i = 0; i < context.Repeats; i++)
        {
            (var cpu, var started) = (server.CpuSeconds(), Stopwatch.GetTimestamp());
            var lines = new List<ClientsLine>();
            while (lines.Count < WindowSeconds)
                lines.Add(await LineAsync(clients, cancellation).ConfigureAwait(false));
            var seconds = Stopwatch.GetElapsedTime(started).TotalSeconds;
            if (lines[^1].Live < Players)
            {
                throw new BenchException(
                    $"only {lines[^1].Live} of {Players} players joined: the machine is too busy to measure."
                );
            }

            var messages = lines.Average(line => line.MessagesInPerSecond);
            if (messages == 0)
                throw new BenchException($"the clients of '{name}' counted no message from their server.");
            windows.Add(
                new Window(
                    (server.CpuSeconds() - cpu) / seconds,
                    server.PrivateBytes() / 1e6,
                    messages,
                    lines.Average(line => line.Neighbours)
                )
            );
            context.Log($"rooms, {name}: {windows[^1]}");
        }

        return windows;
    }

    private static async Task<ClientsLine> LineAsync(ChildProcess clients, CancellationToken cancellation)
    {
        var json = await clients.ReadAsync("{", WaitTimeout, cancellation).ConfigureAwait(false);
        return JsonSerializer.Deserialize<ClientsLine>(json, JsonSerializerOptions.Web)
            ?? throw new BenchException($"the clients wrote: {json}");
    }

    /// <summary>The path of the built CoinRush sample.</summary>
    private static string GameOf(BenchContext context)
    {
        var path = Path.GetFullPath(
            Path.Combine(context.PeersDirectory, "../../../samples/CoinRush/bin/Release/net11.0/CoinRush.dll")
        );
        return File.Exists(path)
            ? path
            : throw new BenchException("samples/CoinRush is not built: dotnet build samples/CoinRush -c Release");
    }
}
