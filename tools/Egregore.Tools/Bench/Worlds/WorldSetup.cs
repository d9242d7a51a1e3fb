using System.Diagnostics;
using System.Text.Json;
using Egregore.Bench.Strategy;
using Egregore.Client;
using Egregore.Client.Internal;
using Egregore.Server;
using Egregore.Tools.Bench.Net;
using Egregore.Tools.Bench.Play;

namespace Egregore.Tools.Bench.Worlds;

/// <summary>What the server and the players of a world have done so far, or in one second.</summary>
/// <param name="Bytes">IP bytes from the server.</param>
/// <param name="Packets">IP packets from the server.</param>
/// <param name="MeshBytes">IP bytes between players.</param>
/// <param name="CpuSeconds">The server's CPU time.</param>
/// <param name="Counts">What the players have counted, by name.</param>
internal sealed record Traffic(
    double Bytes,
    double Packets,
    double MeshBytes,
    double CpuSeconds,
    Dictionary<string, double> Counts
)
{
    public string Describe(int players) =>
        $"{Bytes / players:0} bytes in {Packets / players:0.#} packets "
        + $"and {CpuSeconds * 1_000 / players:0.00} ms of CPU "
        + "per player and second; in all, per second: "
        + string.Join(
            ", ",
            Counts.OrderBy(one => one.Key, StringComparer.Ordinal).Select(one => $"{one.Value:0.#} {one.Key}")
        );
}

/// <summary>A world to measure. Its server and its players are two processes, with a <see cref="LossyLink"/>.</summary>
/// <param name="IsRts">Whether the game is the strategy game with fog of war, and not Orchard.</param>
/// <param name="Players">The number of players.</param>
internal sealed record WorldSetup(bool IsRts, int Players)
{
    /// <summary>Whether the players are thin clients in Node, and not .NET clients.</summary>
    public bool IsThin { get; init; }

    public bool HasLinks { get; init; }

    /// <summary>Whether the players stand still in the village.</summary>
    public bool IsIdle { get; init; }

    /// <summary>A recording of <see cref="Rehearsal"/>, which Colyseus then serves in place of our server.</summary>
    public string? Recording { get; init; }

    private string Json => JsonSerializer.Serialize(this);

    public static WorldSetup Parse(string json) => JsonSerializer.Deserialize<WorldSetup>(json)!;

    /// <summary>Lets the players play, and returns the mean of each second.</summary>
    public async Task<Traffic> MeasureAsync(BenchContext context, CancellationToken cancellation)
    {
        var serve = Recording is not null
            ? Node("world-colyseus.mjs", "server", Recording)
            : [.. NetProgram.Command, "world", Json];
        var players =
            Recording is not null ? Node("world-colyseus.mjs", "players", $"{Players}")
            : IsThin ? Node("world-players.mjs", Json, Grounds())
            : [.. NetProgram.Command, "adventurers", Json];
        var traffic = await Setup
            .RunAsync(serve, players, directMs: 20, MeterAsync, cancellation)
            .ConfigureAwait(false);
        context.Log($"{this}: {traffic.Describe(Players)}");
        return traffic;

        string[] Node(string script, params string[] arguments) =>
            ["node", Path.Combine(context.PeersDirectory, script), .. arguments];

        string Grounds() =>
            JsonSerializer.Serialize(
                Enumerable.Range(0, Players).Select(Adventurer.GroundOf),
                JsonSerializerOptions.Web
            );

        async Task<Traffic> MeterAsync(ChildProcess server, ChildProcess bots, LossyLink link)
        {
            // The walk from the village to the farthest hunting ground takes about 40 seconds.
            var from = await ReadAfterAsync(
                    Recording is not null ? 3_000
                    : IsRts || IsIdle ? 12_000
                    : 45_000
                )
                .ConfigureAwait(false);
            var started = Stopwatch.GetTimestamp();
            var to = await ReadAfterAsync(context.Repeats * 10_000).ConfigureAwait(false);
            var seconds = Stopwatch.GetElapsedTime(started).TotalSeconds;
            return new Traffic(
                (to.Bytes - from.Bytes) / seconds,
                (to.Packets - from.Packets) / seconds,
                (to.MeshBytes - from.MeshBytes) / seconds,
                (to.CpuSeconds - from.CpuSeconds) / seconds,
                to.Counts.ToDictionary(
                    one => one.Key,
                    one => (one.Value - from.Counts.GetValueOrDefault(one.Key)) / seconds
                )
            );

            async Task<Traffic> ReadAfterAsync(int delayMs)
            {
                await Task.Delay(context.Scaled(delayMs), cancellation).ConfigureAwait(false);
                var counts = await NetProgram
                    .QueryAsync<Dictionary<string, double>>(bots, cancellation)
                    .ConfigureAwait(false);
                var cpu = await NetProgram.QueryAsync<double>(server, cancellation).ConfigureAwait(false);
                return new Traffic(link.Sent.Bytes, link.Sent.Packets, link.DirectBytes, cpu, counts);
            }
        }
    }

    /// <summary>The server's process. It reports its CPU time in seconds.</summary>
    public async Task ServeAsync(string data)
    {
        var game = CreateGame();
        var options = Setup.OptionsOf(game, LossyLink.Url, data, "") with
        {
            DirectLinks = HasLinks,
            ConnectionsPerAddressMax = 2 * Players,
        };
        await using var server = await EgregoreServer.StartAsync(game, options).ConfigureAwait(false);
        NetProgram.Answer("listening", Setup.CpuSeconds);
    }

    /// <summary>The process of the .NET players. It answers with its counts.</summary>
    public async Task PlayAsync()
    {
        Console.WriteLine("waiting");
        Console.ReadLine();
        var players = new Action?[Players];
        var frames = Frames.RunAsync(Players, index => players[index]?.Invoke(), CancellationToken.None, rateHz: 30);
        await Parallel
            .ForAsync(0, Players, new ParallelOptions { MaxDegreeOfParallelism = 10 }, JoinAsync)
            .ConfigureAwait(false);

        NetProgram.Answer("playing", () => frames.Exception is { } failure ? throw failure : Bot.Counts);

        async ValueTask JoinAsync(int i, CancellationToken cancellation)
        {
            var client = await GameClient
                .JoinAsync(
                    new Uri(LossyLink.Url),
                    CreateGame(),
                    new() { LinkWithStrangers = true },
                    time: null,
                    cancellation
                )
                .ConfigureAwait(false);
            players[i] = IsRts ? new Commander(new NativeBotClient(client), i).FrameOn(client) : FrameOf(client, i);
        }
    }

    private Action FrameOf(GameClient client, int index)
    {
        var adventurer = new Adventurer(client.ClientCore, index, call => Bot.Call(client, "calls", call));
        var countedMs = Libc.NowUs / 1_000;
        return () =>
        {
            if (!IsIdle)
                client.Move(adventurer.Frame(DateTimeOffset.UtcNow.ToUnixTimeMilliseconds()));
            client.Update();
            for (; countedMs + 1_000 <= Libc.NowUs / 1_000; countedMs += 1_000)
            {
                Bot.Count("players and monsters in sight", client.Players.Count - 1);
                Bot.Count("ends of direct links", client.DirectLinkCount);
            }
        };
    }

    private Game CreateGame() => IsRts ? new FoggedRts() : new Orchard();
}
