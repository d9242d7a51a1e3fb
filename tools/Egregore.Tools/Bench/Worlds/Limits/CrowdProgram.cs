using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using System.Text.Json;
using Egregore.Client;
using Egregore.Client.Internal;
using Egregore.Server;
using Egregore.Server.Core;
using Egregore.Server.Core.Telemetry;
using Egregore.Server.Hosting;
using Egregore.Tools.Bench.Net;
using Egregore.Tools.Bench.Play;
using Microsoft.Extensions.DependencyInjection;

namespace Egregore.Tools.Bench.Worlds;

/// <summary>What a server has done since it was last asked.</summary>
/// <param name="PeriodMs">The time between two ticks.</param>
/// <param name="TickMs">For each tick, also a skipped one, the time from when it was due until it was done.</param>
/// <param name="CompilerMs">The time of its JIT compiler, since the start.</param>
internal sealed record ServerTicks(double PeriodMs, double[] TickMs, double CompilerMs);

/// <summary>Where a player will start.</summary>
internal sealed record Spawn(ulong High, ulong Low, double X, double Y);

/// <summary>Our server and probe for <see cref="PlayerLimit"/>. <c>crowd-colyseus.mjs</c> has their twins.</summary>
internal static class CrowdProgram
{
    /// <summary>Answers an empty line with <see cref="ServerTicks"/>. Any other is a <see cref="Spawn"/>.</summary>
    public static async Task ServeAsync(string data)
    {
        var game = new Orchard();
        var options = Setup.OptionsOf(game, "http://127.0.0.1:0", data, "") with
        {
            DirectLinks = false,
            SessionsMax = 2 * PlayerLimit.PlayersMax,
            // It sheds no load, since that would hide its limit.
            ZoneLoad = new() { BusySeconds = 3_600 },
        };
        await using var server = await EgregoreServer.StartAsync(game, options);
        var world = server.Services.GetRequiredService<MainWorld>().World!;
        var (clock, periodMs) = (world.Loop.Clock, 1_000.0 / world.Definition.Motion!.TickRateHz);
        var (ticks, skipped, thread) = (new ConcurrentQueue<double>(), 0L, 0);
        world.Requests.Post(() => thread = Environment.CurrentManagedThreadId, Console.Error.WriteLine);
        using var listener = new MeterListener();
        listener.SetMeasurementEventCallback<double>((_, ms, _, _) => OnTick(ms));
        listener.EnableMeasurementEvents(ServerMeter.TickMs);
        Console.WriteLine($"listening {server.Address.Port}");
        while (Console.ReadLine() is { } line)
        {
            if (line.Length > 0)
            {
                var spawn = JsonSerializer.Deserialize<Spawn>(line)!;
                world.Requests.Post(() => Store(world, spawn), Console.Error.WriteLine);
                continue;
            }

            var done = Interlocked.Exchange(ref ticks, new()).ToArray();
            var compilerMs = System.Runtime.JitInfo.GetCompilationTime().TotalMilliseconds;
            var report = new ServerTicks(periodMs, done, compilerMs);
            Console.WriteLine(JsonSerializer.Serialize(report));
        }

        void OnTick(double ms)
        {
            // The cave has a thread of its own.
            if (Environment.CurrentManagedThreadId != thread)
                return;
            for (var i = 0; i <= clock.Skipped - skipped; i++)
                ticks.Enqueue(clock.LateMs + ms - (i * periodMs));
            skipped = clock.Skipped;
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
            client.Move(here.DistanceTo(PlayerLimit.Plaza) > 2 ? ClickToMoveInput.To(PlayerLimit.Plaza) : default);
            client.Update();
            var fighters = client.Table<Combat.Fighter, PeerId>();
            heroes = client
                .Players.Where(one => one.Id != client.Self && fighters.Find(one.Id)?.Kind == Combat.Kind.Hero)
                .ToDictionary(one => $"{one.Id}", one => new[] { one.X, one.Y });
        }
    }

    /// <summary>Stores a position, as of a returning player. The walk from the village takes 40 seconds.</summary>
    private static void Store(WorldAuthority world, Spawn spawn)
    {
        var (motion, player) = ((IMotion)world.Definition.Motion!, new PeerId(spawn.High, spawn.Low));
        var state = new byte[motion.StateSizeBytes];
        motion.Start(player, state);
        motion.Teleport(state, Position.At(spawn.X, spawn.Y));
        motion.Keep(world.Transactor, player, state, world.NowMs);
    }
}
