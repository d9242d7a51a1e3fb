using System.Diagnostics.Metrics;
using System.Runtime.Versioning;
using System.Text.Json;
using Egregore.Bench.Banking;
using Egregore.Client;
using Egregore.Client.Internal;
using Egregore.Server;
using Egregore.Server.Core;
using Egregore.Server.Core.Telemetry;
using Egregore.Server.Hosting;
using Egregore.Tools.Bench.Net;
using Egregore.Tools.Bench.Play;
using Microsoft.Extensions.DependencyInjection;

namespace Egregore.Tools.Bench.Load;

/// <summary>What a server has done.</summary>
/// <param name="Ticks">
/// For each tick since the last report, the time from when it was due until its updates were queued. A skipped tick
/// counts as late.
/// </param>
/// <param name="Sent">For each large tick, the time from its start until a second thread has sent its updates.</param>
/// <param name="CompilerMs">The time of its JIT compiler, since the start.</param>
/// <param name="AllocatedBytes">What it has allocated, since the start.</param>
/// <param name="Collections">Its garbage collections, since the start.</param>
/// <param name="PausedMs">The time for which those have paused it.</param>
internal sealed record ServerReport(
    Durations Ticks,
    Durations Sent,
    double CompilerMs,
    long AllocatedBytes,
    int Collections,
    double PausedMs
);

/// <summary>Where a player will start.</summary>
internal sealed record Spawn(ulong High, ulong Low, double X, double Y);

/// <summary>The processes of <c>bench load</c>. <c>crowd-colyseus.mjs</c> has their twins.</summary>
[SupportedOSPlatform("linux")]
internal static class LoadProgram
{
    /// <summary>The line that asks a bank for the coins of its tellers, followed by the sum of all accounts.</summary>
    public const string Audit = "audit";

    private const double SkippedTickMs = 1_000;
    private const string MainThread = "world";
    private const string RoomThread = "room worlds";

    /// <summary>
    /// Answers an empty line with a <see cref="ServerReport"/>. Any other is <see cref="Audit"/> or a
    /// <see cref="Spawn"/>.
    /// </summary>
    public static async Task ServeAsync(string gameName, string data)
    {
        var game = CreateGame(gameName);
        await using var server = await EgregoreServer.StartAsync(game, OptionsOf(game, data));
        var world = server.Services.GetRequiredService<MainWorld>().World!;
        var (ticks, sent) = (new Durations(), new Durations());
        // Orchard's cave is a second world, and Football's main world is empty.
        using var listener = Listen(game is Football ? RoomThread : MainThread, ticks);
        using var sentListener = ListenToSends(sent);
        Console.WriteLine($"listening {server.Address.Port}");
        while (Console.ReadLine() is { } line)
        {
            if (line == Audit)
                world.Requests.Post(() => WriteCoins(world), Console.Error.WriteLine);
            else if (line.Length > 0)
                world.Requests.Post(() => Store(world, line), Console.Error.WriteLine);
            else
                Console.WriteLine(JsonSerializer.Serialize(Report(ticks, sent)));
        }
    }

    /// <summary>A real client that walks to the plaza. It answers with the heroes that it sees, and where.</summary>
    public static async Task ProbeAsync(string url)
    {
        await using var client = await GameClient.JoinAsync(new Uri(url), new Orchard());
        Dictionary<string, double[]> heroes = [];
        var frames = Frames.RunAsync(clients: 1, _ => Frame(), CancellationToken.None, rateHz: 10);
        NetProgram.Answer("playing", () => frames.Exception is { } failure ? throw failure : heroes);

        void Frame()
        {
            var here = client.ClientCore.Player.Position;
            client.Move(here.DistanceTo(Heroes.Plaza) > 2 ? ClickToMoveInput.To(Heroes.Plaza) : default);
            client.Update();
            var fighters = client.Table<Combat.Fighter, PeerId>();
            heroes = client
                .Players.Where(one => one.Id != client.Self && fighters.Find(one.Id)?.Kind == Combat.Kind.Hero)
                .ToDictionary(one => $"{one.Id}", one => new[] { one.X, one.Y });
        }
    }

    private static Game CreateGame(string name) =>
        name switch
        {
            nameof(Football) => new Football(),
            nameof(Orchard) => new Orchard(),
            nameof(Amoeba) => new Amoeba(),
            _ => new Bank(),
        };

    private static ServerOptions OptionsOf(Game game, string data)
    {
        var options = Setup.OptionsOf(game, "https://127.0.0.1:0", data, pages: "") with
        {
            CertificateFile = LoadedServer.CertificateIn(data),
            UdpPort = 0,
            // As in a rated room, or among strangers.
            DirectLinks = false,
            SessionsMax = 2 * LoadRun.ClientsMax,
            RoomsPerAddressMax = LoadRun.ClientsMax,
            // It sheds no load, since that would hide its limit.
            ZoneLoad = new() { BusySeconds = 3_600 },
        };
        if (game is not Bank)
            return options;
        return options with { CallsPerSecond = 100_000, MessagesPerSecond = 100_000, BytesPerSecond = 100_000_000 };
    }

    private static MeterListener Listen(string thread, Durations ticks)
    {
        var listener = new MeterListener();
        listener.SetMeasurementEventCallback<double>((_, ms, _, _) => Add(ms, count: 1));
        listener.SetMeasurementEventCallback<long>((_, count, _, _) => Add(SkippedTickMs, count));
        listener.EnableMeasurementEvents(ServerMeter.TickLatencyMs);
        listener.EnableMeasurementEvents(ServerMeter.TicksSkipped);
        return listener;

        void Add(double ms, long count)
        {
            for (var i = 0; i < count && Thread.CurrentThread.Name == thread; i++)
                ticks.Add(ms);
        }
    }

    private static MeterListener ListenToSends(Durations sent)
    {
        var listener = new MeterListener();
        listener.SetMeasurementEventCallback<double>((_, ms, _, _) => sent.Add(ms));
        listener.EnableMeasurementEvents(ServerMeter.TickSentMs);
        return listener;
    }

    private static ServerReport Report(Durations ticks, Durations sent) =>
        new(
            ticks.Take(),
            sent.Take(),
            System.Runtime.JitInfo.GetCompilationTime().TotalMilliseconds,
            GC.GetTotalAllocatedBytes(),
            GC.CollectionCount(0),
            GC.GetTotalPauseDuration().TotalMilliseconds
        );

    private static void WriteCoins(WorldAuthority world)
    {
        var accounts = world.Transactor.Db.Table<Bank.Account, int>();
        var tellers = Enumerable.Range(0, Bank.Tellers).Select(id => accounts.Find(id)?.Coins ?? 0);
        Console.WriteLine(JsonSerializer.Serialize(tellers.Append(accounts.Rows.Sum(account => account.Coins))));
    }

    /// <summary>Stores a position, as of a returning player. The walk from the village takes 40 seconds.</summary>
    private static void Store(WorldAuthority world, string json)
    {
        var spawn = JsonSerializer.Deserialize<Spawn>(json)!;
        var (motion, player) = ((IMotion)world.Definition.Motion!, new PeerId(spawn.High, spawn.Low));
        var state = new byte[motion.StateSizeBytes];
        motion.Start(player, state);
        motion.Teleport(state, Position.At(spawn.X, spawn.Y));
        motion.Keep(world.Transactor, player, state, world.NowMs);
    }
}
