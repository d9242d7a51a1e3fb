using System.Runtime.CompilerServices;

namespace Egregore.Tools.Bench.Net;

/// <summary>Compares datagrams with the WebSocket: input delay under packet loss, and the server's CPU time.</summary>
public sealed class NetArea : IBenchArea
{
    private const string Peer = "the WebSocket";

    /// <inheritdoc/>
    public string Name => "net";

    /// <inheritdoc/>
    public AreaHelp Help => new("datagrams against the WebSocket, at 2 % loss", "Linux, root, ip", Seconds: 170);

    /// <inheritdoc/>
    public async IAsyncEnumerable<Measure> RunAsync(
        BenchContext context,
        [EnumeratorCancellation] CancellationToken cancellation
    )
    {
        await LossyLink.RequireAsync(cancellation).ConfigureAwait(false);
        var (udp, socket) = await BothAsync("Playing", InputDelay.MeasureAsync).ConfigureAwait(false);
        yield return Inputs(
            "net.input_p99_ms",
            "ms",
            run => run.P99Ms,
            $"{InputDelay.Players} players at {Frames.RateHz} frames per second, {LossyLink.DelayMs} ms and "
                + $"{InputDelay.Loss:0 %} loss each way; median and maximum {Delays(udp)}, against {Delays(socket)}"
        );
        yield return Inputs(
            "net.late",
            "of 1",
            run => (double)run.Late / run.Count,
            $"{Late(udp)}, against {Late(socket)}; the channel was open for {udp.Sum(run => run.Datagrams)} inputs"
        );

        var (udpUs, socketUs) = await BothAsync("Sending", PacketCost.MeasureAsync).ConfigureAwait(false);
        yield return Measure.LessIsBetter(
            "net.packet_us",
            "us",
            udpUs,
            Peer,
            socketUs,
            $"{PacketCost.Clients} clients at {Frames.RateHz} Hz on loopback; payloads of {PacketCost.InputBytes} "
                + $"bytes in and {TransportServer.SnapshotBytes} out"
        );

        Measure Inputs(string name, string unit, Func<InputRun, double> value, string note) =>
            Measure.LessIsBetter(name, unit, Figure.Of(udp.Select(value)), Peer, Figure.Of(socket.Select(value)), note);

        async Task<(T Udp, T Socket)> BothAsync<T>(
            string doing,
            Func<BenchContext, string, bool, CancellationToken, Task<T>> measure
        )
        {
            var data = Directory.CreateTempSubdirectory("egregore-bench-");
            try
            {
                context.Log($"{doing} with datagrams ...");
                var first = await measure(context, $"{data.FullName}/udp", true, cancellation).ConfigureAwait(false);
                context.Log($"{doing} over the WebSocket ...");
                return (
                    first,
                    await measure(context, $"{data.FullName}/tcp", false, cancellation).ConfigureAwait(false)
                );
            }
            finally
            {
                data.Delete(recursive: true);
            }
        }
    }

    private static string Delays(InputRun[] runs) =>
        $"{Sampling.Middle(runs.Select(run => (double)run.P50Ms))} and {runs.Max(run => run.MaxMs)} ms";

    private static string Late(InputRun[] runs) =>
        $"{runs.Sum(run => run.Late)} of {runs.Sum(run => run.Count)} inputs at a mean lead of "
        + $"{runs.Average(run => run.LeadMs):0} ms";
}
