using System.Text.Json;

namespace Egregore.Tools.Bench;

/// <summary>
/// <c>tab.playable_*</c>: from navigation until CoinRush takes input and draws another player, compared with a Colyseus
/// page. tools/bench/peers/playable.mjs makes the visits.
/// </summary>
internal static class PlayableMeasures
{
    private const string Peer = "Colyseus";

    private static readonly TimeSpan WaitTimeout = TimeSpan.FromSeconds(130);

    private sealed record Visit(double Seconds, int Bytes, int SocketBytes);

    private sealed record Visits(Visit[] Ours, Visit[] Peer);

    public static async Task<Measure[]> RunAsync(string url, BenchContext context, CancellationToken cancellation)
    {
        var fast = await VisitAsync(megabits: 50, rttMs: 20).ConfigureAwait(false);
        var slow = await VisitAsync(megabits: 9, rttMs: 60).ConfigureAwait(false);
        return
        [
            Compare(
                "tab.playable_s",
                "s",
                fast,
                visit => visit.Seconds,
                "first visit to CoinRush at 50 Mbit/s and 20 ms, until it takes input and draws another player"
            ),
            Compare(
                "tab.playable_kb",
                "kB",
                fast,
                visit => visit.Bytes / 1e3,
                $"HTTP responses until then, headers included; the WebSocket adds {fast.Ours[0].SocketBytes} bytes, "
                    + $"and the peer's {fast.Peer[0].SocketBytes}"
            ),
            Compare("tab.playable_slow_s", "s", slow, visit => visit.Seconds, "the same at 9 Mbit/s and 60 ms"),
        ];

        async Task<Visits> VisitAsync(int megabits, int rttMs)
        {
            await using var node = ChildProcess.Start(
                "node",
                ["playable.mjs", url, $"{context.Repeats}", $"{megabits}", $"{rttMs}"],
                context.PeersDirectory
            );
            var json = await node.ReadAsync("{", WaitTimeout, cancellation).ConfigureAwait(false);
            return JsonSerializer.Deserialize<Visits>(json, JsonSerializerOptions.Web)!;
        }
    }

    private static Measure Compare(string name, string unit, Visits visits, Func<Visit, double> value, string note) =>
        Measure.LessIsBetter(
            name,
            unit,
            Sampling.Middle(visits.Ours.Select(value)),
            Peer,
            Sampling.Middle(visits.Peer.Select(value)),
            note
        );
}
