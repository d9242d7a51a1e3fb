using System.Diagnostics;
using System.Net.Sockets;
using System.Runtime.Versioning;
using System.Security.Authentication;

namespace Egregore.Tools.Bench.Load;

/// <summary>
/// A running server, and a crowd of light clients that can grow. A smaller load needs a new run, because rooms and
/// players that clients have left go on using the core for a while.
/// </summary>
[SupportedOSPlatform("linux")]
internal sealed class LoadRun(
    BenchContext context,
    Scenario scenario,
    LoadedServer server,
    LightCrowd crowd,
    CancellationToken cancellation
)
{
    public const int ClientsMax = 8_000;

    /// <summary>A result holds for this long.</summary>
    public const int ResultSeconds = 60;

    /// <summary>The smallest ratio between two steps.</summary>
    public const double Growth = 1.08;

    private const int RampSeconds = 10;
    private const int PollSeconds = 5;
    private const int SettleSecondsMax = 40;
    private const int QuietCompilerMs = 20;
    private const int JoinsAtOnce = 8;
    private const int ReadyMsMax = 10_000;

    private const double RampCpu = 0.9;

    /// <summary>Raises the load in short steps until two in a row fail. Returns the most that may hold.</summary>
    public async Task<int> RampAsync()
    {
        List<LimitStep> ramp = [await MeasureAsync(scenario.FirstLoad, RampSeconds)];
        while (ramp is not [.., { Problem: not null }, { Problem: not null }] && Above(ramp[^1]) is { } next)
            ramp.Add(await MeasureAsync(next, RampSeconds));
        var good = ramp.FindLastIndex(one => one.Problem is null);
        if (good < 0 || good == ramp.Count - 1)
            return ramp[Math.Max(0, good)].Load;
        // The next step may have been a long one.
        return Math.Max(ramp[good].Load, (int)(ramp[good + 1].Load / Growth));
    }

    /// <summary>Measures one load. It ends early once too many ticks have been late.</summary>
    public async Task<LimitStep> MeasureAsync(int load, int seconds)
    {
        await GrowAsync(load * scenario.ClientsPerLoad);
        await SettleAsync();
        await scenario.BeginStepAsync(cancellation);
        var first = await server.ReportAsync(cancellation);
        var (startMs, started, from) = (LightCrowd.NowMs, Stopwatch.GetTimestamp(), Count());
        var lateMax = LimitStep.LateShareMax * seconds * scenario.TickRateHz * scenario.WorldsAt(load);
        var periodMs = 1_000.0 / scenario.TickRateHz;
        var (ticks, sent) = (new Durations(), new Durations());
        var last = first;
        for (var passed = 0; passed < seconds; passed += PollSeconds)
        {
            await Task.Delay(TimeSpan.FromSeconds(PollSeconds), cancellation);
            last = await server.ReportAsync(cancellation);
            ticks.Add(last.Ticks);
            sent.Add(last.Sent);
            if (seconds == ResultSeconds && scenario.StopsWhenLate && ticks.CountAbove(periodMs) > lateMax)
                break;
        }

        var (elapsed, to) = (Stopwatch.GetElapsedTime(started).TotalSeconds, Count());
        var step = new LimitStep(load, elapsed, ticks, periodMs)
        {
            Sent = sent,
            Cpu = ((to.Server - from.Server) / elapsed, (to.Clients - from.Clients) / elapsed),
            MissedFrames = (to.Missed - from.Missed) / elapsed,
            Complaint = FindUnserved(load, startMs) ?? await scenario.CheckStepAsync(cancellation),
            Traffic = to.Traffic - from.Traffic,
            Answers = to.Answers - from.Answers,
            Garbage = (
                last.AllocatedBytes - first.AllocatedBytes,
                last.Collections - first.Collections,
                last.PausedMs - first.PausedMs
            ),
        };
        context.Log($"{scenario.Title}, {step}");
        return step;
    }

    /// <summary>The steps shrink as the core fills.</summary>
    private int? Above(LimitStep step)
    {
        var load = (int)Math.Ceiling(step.Load * Math.Clamp(Math.Sqrt(RampCpu / step.Cpu.Server), Growth, 2));
        return load * scenario.ClientsPerLoad <= ClientsMax ? load : null;
    }

    private async Task GrowAsync(int clients)
    {
        // A few at a time, so that the joins do not overload the server.
        foreach (var indexes in Enumerable.Range(crowd.Count, clients - crowd.Count).Chunk(JoinsAtOnce))
        {
            var joined = (await Task.WhenAll(indexes.Select(TryJoinAsync))).OfType<LightClient>().ToList();
            joined.ForEach(crowd.Add);
            var untilMs = LightCrowd.NowMs + ReadyMsMax;
            while (!joined.TrueForAll(client => client.IsReady) && LightCrowd.NowMs < untilMs)
                await Task.Delay(5, cancellation);
            // The step counts the missing ones as not served.
            if (joined.Count(client => client.IsReady) < indexes.Length)
                return;
        }
    }

    private async Task<LightClient?> TryJoinAsync(int index)
    {
        try
        {
            return await scenario.JoinAsync(server, index, cancellation);
        }
        catch (Exception e)
            when (e is HttpRequestException or SocketException or IOException or AuthenticationException)
        {
            context.Log($"A client could not join: {e.Message}");
            return null;
        }
    }

    /// <summary>Waits until the compiler is done.</summary>
    private async Task SettleAsync()
    {
        var before = await server.ReportAsync(cancellation);
        for (var second = 0; second < context.Scaled(SettleSecondsMax); second++)
        {
            await Task.Delay(1_000, cancellation);
            var report = await server.ReportAsync(cancellation);
            if (second > 0 && report.CompilerMs - before.CompilerMs < QuietCompilerMs)
                return;
            before = report;
        }
    }

    private string? FindUnserved(int load, long sinceMs) =>
        crowd.Inspect(clients =>
        {
            var served = clients.Count(one => one.Socket.IsOpen && one.IsReady && one.ServedMs >= sinceMs);
            var refusal = clients.Select(one => one.Refusal).LastOrDefault(text => text is not null);
            var unserved = (load * scenario.ClientsPerLoad) - served;
            return unserved > 0 ? $"{unserved} clients were not served ({refusal ?? "none was refused"})" : null;
        });

    private (double Server, double Clients, double Missed, Traffic Traffic, long Answers) Count() =>
        crowd.Inspect(clients =>
            (
                server.Process.CpuSeconds(),
                crowd.CpuSeconds,
                crowd.MissedSeconds,
                clients.Aggregate(default(Traffic), (sum, one) => sum + one.Traffic),
                clients.Sum(one => one.Answers)
            )
        );
}
