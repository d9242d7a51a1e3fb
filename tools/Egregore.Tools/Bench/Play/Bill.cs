using System.Diagnostics;
using Egregore.Tools.Bench.Net;

namespace Egregore.Tools.Bench.Play;

/// <summary>What one player costs the server.</summary>
/// <param name="Bytes">IP bytes per second.</param>
/// <param name="CpuMs">Milliseconds of CPU time per second.</param>
/// <param name="Note">A description of both values, and of what the bots did.</param>
internal sealed record Bill(double Bytes, double CpuMs, string Note)
{
    public const string Unit = "$/1000 player-hours";

    private const double DollarsPerGigabyte = 0.09;
    private const double DollarsPerCoreHour = 0.04;
    private const int WarmUpMs = 10_000;
    private const int WindowMs = 4_000;

    // Replays come in bursts, so their match must be long enough for several goals.
    private const int ReplayWindowMs = 20_000;

    /// <summary>The CPU cost, in <see cref="Unit"/>.</summary>
    public double CpuDollars => CpuMs * DollarsPerCoreHour;

    /// <summary>The total cost, in <see cref="Unit"/>.</summary>
    public double Dollars => (Bytes * 3_600 * 1_000 / 1e9 * DollarsPerGigabyte) + CpuDollars;

    /// <summary>Lets bots play. The result is a mean, since the median of several windows would hide bursts.</summary>
    public static Task<Bill> MeasureAsync(BenchContext context, Setup setup, CancellationToken cancellation)
    {
        return setup.RunAsync([.. NetProgram.Command, "bots", setup.Json], MeterAsync, cancellation);

        async Task<Bill> MeterAsync(ChildProcess server, ChildProcess players, LossyLink link)
        {
            var windowMs = setup is { Part: PlayPart.Football, IsCentral: false } ? ReplayWindowMs : WindowMs;
            var from = await ReadAfterAsync(WarmUpMs).ConfigureAwait(false);
            var to = await ReadAfterAsync(context.Repeats * windowMs).ConfigureAwait(false);
            var seconds = Stopwatch.GetElapsedTime(from.Stamp, to.Stamp).TotalSeconds;
            var (bytes, cpuMs) = (Rate(to.Sent.Bytes - from.Sent.Bytes), Rate(to.CpuSeconds - from.CpuSeconds) * 1_000);
            var counts = to
                .Bots.Counts.OrderBy(count => count.Key, StringComparer.Ordinal)
                .Select(count =>
                    $"{Rate(count.Value - from.Bots.Counts.GetValueOrDefault(count.Key)):0.###} {count.Key}"
                );
            var (tcpBytes, packets) = (
                Rate(to.Sent.TcpBytes - from.Sent.TcpBytes),
                Rate(to.Sent.Packets - from.Sent.Packets)
            );
            var note =
                $"per player and second, over {seconds:0} s: {bytes:0} bytes ({tcpBytes:0} over TCP) "
                + $"in {packets:0.#} packets, {cpuMs:0.00} ms of CPU, {string.Join(", ", counts)}; "
                + $"{to.Bots.Connected} of {setup.Players} players kept their links";
            context.Log($"{setup}: {note}");
            return new Bill(bytes, cpuMs, note);

            double Rate(double amount) => amount / seconds / setup.Players;

            async Task<(BotReport Bots, double CpuSeconds, Egress Sent, long Stamp)> ReadAfterAsync(int delayMs)
            {
                await Task.Delay(context.Scaled(delayMs), cancellation).ConfigureAwait(false);
                return (
                    await NetProgram.QueryAsync<BotReport>(players, cancellation).ConfigureAwait(false),
                    await NetProgram.QueryAsync<double>(server, cancellation).ConfigureAwait(false),
                    link.Sent,
                    Stopwatch.GetTimestamp()
                );
            }
        }
    }
}
