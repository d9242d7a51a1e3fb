using System.Diagnostics;
using System.Net.Http.Json;
using System.Net.Sockets;
using System.Text.Json;
using Egregore.Client.Internal;
using Egregore.Protocol;
using Egregore.Tools.Bench.Net;
using Egregore.Tools.Bench.Play;

namespace Egregore.Tools.Bench.Worlds;

/// <summary>
/// Finds how many players one core serves. It adds light players to a running server in steps, until two in a row fail.
/// </summary>
internal sealed class PlayerLimit(BenchContext context, bool isCrowd, bool isColyseus, CancellationToken cancellation)
{
    public const int PlayersMax = 4_000;

    /// <summary>The crowd's hunting ground, among the slimes, and the place of the probe.</summary>
    public static readonly Position Plaza = Position.At(91.5, 46.5);

    private const int ServerCore = 0;
    private const int ClientsCore = 1;
    private const int SettleSecondsMax = 60;
    private const int QuietCompilerMs = 40;
    private const int WindowMsMin = 10_000;

    // On one core, .NET otherwise optimizes nothing until no new method has run for a second.
    private const string PromptTiering = "DOTNET_TC_CallCountingDelayMs=0";

    private static readonly IMotion Motion = new ClickToMove(new TopDown());

    public static async Task<Measure> CompareAsync(BenchContext context, bool isCrowd, CancellationToken cancellation)
    {
        if (!OperatingSystem.IsLinux() || Environment.ProcessorCount < 2)
            throw new BenchException("the server and its players need a core each: run this on Linux, with two cores.");
        await NodePeers.InstallAsync(context, cancellation);
        var ours = await new PlayerLimit(context, isCrowd, isColyseus: false, cancellation).RunAsync();
        var theirs = await new PlayerLimit(context, isCrowd, isColyseus: true, cancellation).RunAsync();
        var name = isCrowd ? "world.crowd_players" : "world.rpg_players";
        var note =
            $"without load shedding; {string.Join("; ", ours.TakeLast(3))}. "
            + $"Colyseus: {string.Join("; ", theirs.TakeLast(3))}";
        var peer = NodePeers.Named(context, "@colyseus/core");
        return LimitOf(theirs) == 0
            ? Measure.Alone(name, "players", LimitOf(ours), note)
            : Measure.MoreIsBetter(name, "players", LimitOf(ours), peer, LimitOf(theirs), note);

        static int LimitOf(List<LimitStep> steps) => steps.FindLast(step => step.Problem is null)?.Players ?? 0;
    }

    /// <summary>The steps shrink as the core fills, to a tenth.</summary>
    private static int PlayersAfter(LimitStep step) =>
        10 * (int)Math.Ceiling(step.Players * Math.Clamp(Math.Sqrt(0.75 / step.Cpu.Server), 1.1, 2.5) / 10);

    private async Task<List<LimitStep>> RunAsync()
    {
        var data = Directory.CreateTempSubdirectory("egregore-bench-");
        try
        {
            var lairs = JsonSerializer.Serialize(Adventurer.Lairs.Select(at => new[] { at.X, at.Y }));
            await using var server = Start(ServerCore, "crowd", isColyseus ? lairs : data.FullName);
            var listening = await server.ReadAsync("listening", NetProgram.WaitTimeout, cancellation);
            using var http = new HttpClient { BaseAddress = new Uri($"http://127.0.0.1:{listening.Split(' ')[1]}") };
            await using var probe = Start(ClientsCore, "probe", $"{http.BaseAddress}");
            await probe.ReadAsync("playing", NetProgram.WaitTimeout, cancellation);
            await using var crowd = new LightCrowd(ClientsCore);
            List<LimitStep> steps = [];
            var players = context.IsQuick ? 100 : 200;
            do
            {
                await GrowAsync(crowd, players, steps.LastOrDefault()?.Cpu.Server ?? 0, server, http);
                await SettleAsync(server);
                steps.Add(await MeasureAsync(crowd, players, server, probe));
                context.Log($"{(isColyseus ? "Colyseus" : "Egregore")}, {steps[^1]}");
                players = PlayersAfter(steps[^1]);
            } while (
                !context.IsQuick
                && players <= PlayersMax
                && steps is not [.., { Problem: not null }, { Problem: not null }]
            );
            return steps;
        }
        finally
        {
            data.Delete(recursive: true);
        }
    }

    private ChildProcess Start(int core, string role, string argument)
    {
        var program =
            isColyseus
                ? ["node", "--experimental-websocket", Path.Combine(context.PeersDirectory, "crowd-colyseus.mjs")]
            : core == ClientsCore ? NetProgram.Command
            : ["env", Setup.EarlyTiering, PromptTiering, .. NetProgram.Command];
        return ChildProcess.Start("taskset", ["--cpu-list", $"{core}", .. program, role, argument]);
    }

    private async Task GrowAsync(LightCrowd crowd, int players, double load, ChildProcess server, HttpClient http)
    {
        List<Task> joins = [];
        // The joins must not overload the server, so they slow down as its core fills.
        using var pace = new PeriodicTimer(TimeSpan.FromMilliseconds(double.Lerp(6, 24, load)));
        for (var index = crowd.Players.Length; index < players; index++)
        {
            var ground = isCrowd ? Plaza : Adventurer.GroundOf(index);
            var start = LightPlayer.Around(ground, new Random(PlayersMax + index));
            if (isColyseus)
            {
                joins.Add(AddAsync(JoinColyseusAsync(http, ground, index, start)));
            }
            else
            {
                var key = EcdsaP256.Create();
                await server.WriteAsync(
                    JsonSerializer.Serialize(new Spawn(key.Peer.High, key.Peer.Low, start.X, start.Y))
                );
                joins.Add(AddAsync(JoinOrchardAsync(http, ground, index, key)));
            }

            await pace.WaitForNextTickAsync(cancellation);
        }

        await Task.WhenAll(joins);

        async Task AddAsync(Task<LightPlayer> join)
        {
            try
            {
                crowd.Add(await join);
            }
            catch (Exception failure) when (failure is HttpRequestException or SocketException)
            {
                // The step counts it as not served.
                context.Log($"A player could not join: {failure.Message}");
            }
        }
    }

    private async Task<LightPlayer> JoinOrchardAsync(HttpClient http, Position ground, int index, EcdsaP256 key)
    {
        using var owned = key;
        var ticket = await new ServerLogin(http).TicketAsync(key, cancellation);
        return new OrchardPlayer(new LightSocket(http.BaseAddress!.Port, "/ws", index), ground, index, ticket, Motion);
    }

    private async Task<LightPlayer> JoinColyseusAsync(HttpClient http, Position ground, int index, Position start)
    {
        using var options = new StringContent(
            JsonSerializer.Serialize(new { x = start.X, y = start.Y }),
            null,
            "application/json"
        );
        using var reply = await http.PostAsync(
            new Uri("/matchmake/join/valley", UriKind.Relative),
            options,
            cancellation
        );
        var seat = await reply.EnsureSuccessStatusCode().Content.ReadFromJsonAsync<Reservation>(cancellation);
        var path = $"/{seat!.ProcessId}/{seat.RoomId}?sessionId={seat.SessionId}";
        return new ColyseusPlayer(new LightSocket(http.BaseAddress!.Port, path, index), ground, index, start);
    }

    /// <summary>Waits until the compiler is done.</summary>
    private async Task SettleAsync(ChildProcess server)
    {
        var before = await NetProgram.QueryAsync<ServerTicks>(server, cancellation);
        for (var second = 0; second < context.Scaled(SettleSecondsMax); second++)
        {
            await Task.Delay(1_000, cancellation);
            var ticks = await NetProgram.QueryAsync<ServerTicks>(server, cancellation);
            if (second > 0 && ticks.CompilerMs - before.CompilerMs < QuietCompilerMs)
                return;
            before = ticks;
        }
    }

    private async Task<LimitStep> MeasureAsync(LightCrowd crowd, int players, ChildProcess server, ChildProcess probe)
    {
        var before = await NetProgram.QueryAsync<Dictionary<string, double[]>>(probe, cancellation);
        await NetProgram.QueryAsync<ServerTicks>(server, cancellation);
        var (startMs, started, from) = (LightCrowd.NowMs, Stopwatch.GetTimestamp(), Count());
        await Task.Delay(Math.Max(WindowMsMin, WindowMsMin * context.Repeats / 3), cancellation);
        var ticks = await NetProgram.QueryAsync<ServerTicks>(server, cancellation);
        var (seconds, to) = (Stopwatch.GetElapsedTime(started).TotalSeconds, Count());
        var seen = await NetProgram.QueryAsync<Dictionary<string, double[]>>(probe, cancellation);
        return new LimitStep(players, ticks)
        {
            Cpu = ((to.Server - from.Server) / seconds, (to.Clients - from.Clients) / seconds),
            MissedFrames = (to.Missed - from.Missed) / seconds,
            Unserved = players - crowd.Players.Count(one => one.Socket.IsOpen && one.AnsweredMs >= startMs),
            Refusal = crowd.Players.Select(one => one.Refusal).LastOrDefault(text => text is not null),
            Traffic = ((to.Bytes - from.Bytes) / seconds / players, (to.Calls - from.Calls) / seconds / players),
            Probe = (seen.Count, seen.Count(one => !one.Value.SequenceEqual(before.GetValueOrDefault(one.Key, [])))),
        };

        (double Server, double Clients, double Missed, long Bytes, int Calls) Count() =>
            (
                server.CpuSeconds(),
                crowd.CpuSeconds,
                crowd.MissedSeconds,
                crowd.Players.Sum(one => one.Bytes),
                crowd.Players.Sum(one => one.Answers)
            );
    }

    private sealed record Reservation(string ProcessId, string RoomId, string SessionId);
}
