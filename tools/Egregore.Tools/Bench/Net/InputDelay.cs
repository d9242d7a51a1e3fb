using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using Egregore.Client;
using Egregore.Server;
using Egregore.Server.Core.Faults;
using Egregore.Server.Core.Telemetry;
using Egregore.World;
using Microsoft.Extensions.DependencyInjection;

namespace Egregore.Tools.Bench.Net;

/// <summary>
/// CoinRush over a <see cref="LossyLink"/>. The players note when they sample each input, and the server notes when it
/// arrives. Both read the same system clock.
/// </summary>
internal static class InputDelay
{
    public const int Players = 32;
    public const double Loss = 0.02;

    // With 20 ticks a second, a run has over 10,000 inputs.
    private const int RunMs = 16_000;
    private const int WarmUpMs = 6_000;

    // An input counts as lost if it has not arrived this long after the last run.
    private const int DrainMs = 2_000;

    private static long NowMs => DateTimeOffset.UtcNow.ToUnixTimeMilliseconds();

    /// <summary>Plays several consecutive runs.</summary>
    public static async Task<InputRun[]> MeasureAsync(
        BenchContext context,
        string data,
        bool usesUdp,
        CancellationToken cancellation
    )
    {
        await using var server = LossyLink.Start(
            LossyLink.ServerAddress,
            [.. NetProgram.Command, "server", data, $"{usesUdp}"]
        );
        await using var players = LossyLink.Start(
            LossyLink.PlayersAddress,
            [.. NetProgram.Command, "players", $"{usesUdp}"]
        );
        await server.ReadAsync("listening", NetProgram.WaitTimeout, cancellation).ConfigureAwait(false);
        await players.ReadAsync("waiting", NetProgram.WaitTimeout, cancellation).ConfigureAwait(false);
        using var link = new LossyLink(server, players, Loss);
        await players.WriteAsync("").ConfigureAwait(false);
        await players.ReadAsync("playing", NetProgram.WaitTimeout, cancellation).ConfigureAwait(false);

        var (startMs, runMs) = (NowMs + context.Scaled(WarmUpMs), context.Scaled(RunMs));
        await Task.Delay((int)(startMs - NowMs) + (context.Repeats * runMs) + DrainMs, cancellation)
            .ConfigureAwait(false);
        var samples = await NetProgram.QueryAsync<Sample[]>(players, cancellation).ConfigureAwait(false);
        var arrivals = (await NetProgram.QueryAsync<Arrival[]>(server, cancellation).ConfigureAwait(false)).ToLookup(
            arrival => (arrival.Player, arrival.Tick)
        );
        return [.. Enumerable.Range(0, context.Repeats).Select(run => Summarize(startMs + (run * runMs)))];

        InputRun Summarize(long fromMs)
        {
            var inputs = samples
                .Where(sample => sample.AtMs >= fromMs && sample.AtMs < fromMs + runMs)
                .Select(sample => (Sample: sample, Arrival: arrivals[(sample.Player, sample.Tick)].FirstOrDefault()))
                .ToArray();
            if (inputs.Length == 0)
                throw new BenchException("the players sampled no input during a whole run.");
            var endMs = startMs + (context.Repeats * runMs) + DrainMs;
            long[] delaysMs = [.. inputs.Select(input => (input.Arrival?.AtMs ?? endMs) - input.Sample.AtMs).Order()];
            return new InputRun(
                inputs.Length,
                delaysMs[delaysMs.Length / 2],
                delaysMs[delaysMs.Length * 99 / 100],
                delaysMs[^1],
                inputs.Count(input => input.Arrival?.IsLate != false),
                inputs.Count(input => input.Sample.IsDatagram),
                inputs.Average(input => input.Sample.LeadMs)
            );
        }
    }

    /// <summary>The server's process.</summary>
    public static async Task ServeAsync(string data, bool usesUdp)
    {
        var options = new ServerOptions
        {
            Url = LossyLink.Url,
            DataFolder = data,
            Udp = usesUdp,
        };
        await using var server = await NetProgram.ServeAsync(options).ConfigureAwait(false);
        var world = server.Services.GetRequiredService<WorldSupervisor>().Latest;
        var clock = new MotionClock(world.Definition.Motion!.TickRateHz);
        var newest = new Dictionary<ulong, long>();
        var arrivals = new ConcurrentQueue<Arrival>();
        using var listener = new MeterListener();
        // The world's loop records each input as it takes it, so its sender is the player whose tick has changed.
        listener.SetMeasurementEventCallback<long>(
            (_, earlyMs, _, _) =>
            {
                foreach (var session in world.Sessions.All)
                {
                    var player = session.Peer.Low;
                    if (session.Inputs?.NewestTick is not { } tick || tick == newest.GetValueOrDefault(player))
                        continue;
                    newest[player] = tick;
                    if (tick != session.Inputs.WelcomeTick)
                        arrivals.Enqueue(new Arrival(player, tick, clock.TimeOf(tick) - earlyMs, earlyMs <= 0));
                }
            }
        );
        listener.EnableMeasurementEvents(ServerMeter.InputEarlyMs);
        NetProgram.Answer("listening", arrivals.ToArray);
    }

    /// <summary>The players' process. Each turns round in every tick, since only changes are sent.</summary>
    public static async Task PlayAsync(bool usesUdp)
    {
        Console.WriteLine("waiting");
        Console.ReadLine();
        var clients = await Task.WhenAll(
                Enumerable.Range(0, Players).Select(_ => GameClient.JoinAsync(new Uri(LossyLink.Url), new CoinRush()))
            )
            .ConfigureAwait(false);
        var clock = new MotionClock(clients[0].ClientCore.World.Motion!.TickRateHz);
        var samples = new ConcurrentQueue<Sample>();
        var ready = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var frames = Frames.RunAsync(Players, Frame, CancellationToken.None);
        await await Task.WhenAny(ready.Task, frames).ConfigureAwait(false);
        NetProgram.Answer("playing", samples.ToArray);

        void Frame(int index)
        {
            var (core, nowMs) = (clients[index].ClientCore, NowMs);
            var before = core.Player.Tick;
            clients[index].Move(new TopDownInput(before % 2 == 0 ? (sbyte)127 : (sbyte)-127, 0));
            clients[index].Update();
            for (var tick = before + 1; tick <= core.Player.Tick; tick++)
            {
                if (core.Player.InputAt(tick).SequenceEqual(core.Player.InputAt(tick - 1)))
                    continue;
                samples.Enqueue(new Sample(core.Self.Low, tick, nowMs, clock.TimeOf(tick) - nowMs, core.UsesDatagrams));
            }

            if (!ready.Task.IsCompleted && clients.All(client => client.ClientCore.UsesDatagrams == usesUdp))
                ready.SetResult();
        }
    }

    private sealed record Sample(ulong Player, long Tick, long AtMs, long LeadMs, bool IsDatagram);

    private sealed record Arrival(ulong Player, long Tick, long AtMs, bool IsLate);
}

/// <summary>The inputs of all players in one run.</summary>
/// <param name="Count">How many were sampled.</param>
/// <param name="P50Ms">The median time from sampling to arrival.</param>
/// <param name="P99Ms">Its 99th percentile.</param>
/// <param name="MaxMs">Its maximum.</param>
/// <param name="Late">How many missed their tick, or never arrived.</param>
/// <param name="Datagrams">How many were sampled while the datagram channel was open.</param>
/// <param name="LeadMs">The mean time from sampling an input to its tick.</param>
internal sealed record InputRun(int Count, long P50Ms, long P99Ms, long MaxMs, int Late, int Datagrams, double LeadMs);
