using System.Diagnostics;
using System.Runtime.CompilerServices;
using System.Text.Json;
using Egregore.Crdt;

namespace Egregore.Bench;

/// <summary>
/// <c>crdt.map</c>: sets and merges of one map among 100 clients, in turns with yjs, Automerge and Loro. In every round
/// each client sets one of 200 keys to 16 bytes and makes one message of it; then every message is merged by every
/// other client: ours one by one, the peers' all messages of a round at once, which is faster in each of them.
/// tools/bench/peers/crdt.mjs does the same with the same writes.
/// </summary>
public sealed class CrdtArea : IBenchArea
{
    private const int Clients = 100;
    private const int Keys = 200;
    private const int Rounds = 2;

    private const int WarmUps = 1;

    /// <summary>
    /// Our run alone is over in milliseconds: it is measured over that many of the peers' runs, each on new replicas.
    /// </summary>
    private const int RunsInOne = 20;

    private static readonly string[] Libraries = ["yjs", "@automerge/automerge", "loro-crdt"];
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);

    private sealed record PeerLine(double OpsPerSecond, double MessageBytes, bool Equal);

    private readonly record struct Write(string Key, byte[] Value);

    /// <inheritdoc/>
    public string Name => "crdt";

    /// <inheritdoc/>
    public AreaHelp Help => new("a map shared by 100 clients, beside yjs, Automerge and Loro", "Node", Seconds: 60);

    /// <inheritdoc/>
    public async IAsyncEnumerable<Measure> RunAsync(
        BenchContext context,
        [EnumeratorCancellation] CancellationToken cancellation
    )
    {
        var writes = Workload();
        double bytes = 0;
        var theirBytes = new double[Libraries.Length];
        await NodePeers.InstallAsync(context, cancellation).ConfigureAwait(false);
        await using var node = ChildProcess.Start(
            "node",
            ["crdt.mjs", $"{Clients}", $"{Keys}", $"{Rounds}"],
            context.PeersDirectory
        );
        context.Log("crdt: ours, yjs, Automerge and Loro in turns ...");
        var figures = await Sampling
            .InTurnsAsync(
                context.Repeats,
                WarmUps,
                [
                    () => Task.FromResult(Run(writes, out bytes)),
                    .. Enumerable
                        .Range(0, Libraries.Length)
                        .Select<int, Func<Task<double>>>(i =>
                            async () =>
                            {
                                var line = await TheirsAsync(node, Libraries[i], cancellation).ConfigureAwait(false);
                                theirBytes[i] = line.MessageBytes;
                                return line.OpsPerSecond;
                            }
                        ),
                ]
            )
            .ConfigureAwait(false);

        string[] names = [.. Libraries.Select(library => NodePeers.Named(context, library))];
        var all = string.Join(", ", names.Select((name, i) => $"{name} {figures[i + 1].Middle:#,0}"));
        var fastest = Enumerable.Range(0, names.Length).MaxBy(i => figures[i + 1].Middle);
        yield return Measure.MoreIsBetter(
            "crdt.map",
            "ops/s",
            figures[0],
            names[fastest],
            figures[fastest + 1],
            $"sets and merges of a map, {Clients} clients, {Keys} keys; a peer merges all messages of a round at once, "
                + $"without listeners; {all}"
        );
        var smallest = Enumerable.Range(0, names.Length).MinBy(i => theirBytes[i]);
        yield return Measure.LessIsBetter(
            "crdt.message_bytes",
            "bytes",
            bytes,
            names[smallest],
            theirBytes[smallest],
            "one set of a 16-byte value, as sent to every peer"
        );
    }

    private static async Task<PeerLine> TheirsAsync(ChildProcess node, string library, CancellationToken cancellation)
    {
        await node.WriteAsync(library).ConfigureAwait(false);
        var json = await node.ReadAsync("{", Patience, cancellation).ConfigureAwait(false);
        var line = JsonSerializer.Deserialize<PeerLine>(json, JsonSerializerOptions.Web)
            ?? throw new BenchException($"crdt.mjs wrote: {json}");
        return line.Equal
            ? line
            : throw new BenchException($"The replicas of {library} are not equal at the end: not the same workload.");
    }

    private static double Run(Write[] writes, out double messageBytes)
    {
        var started = Stopwatch.GetTimestamp();
        long ticks = 0;
        long bytes = 0;
        for (var run = 0; run < RunsInOne; run++)
        {
            var maps = Play(writes, out var runBytes);
            ticks += Stopwatch.GetTimestamp() - started;
            bytes += runBytes;
            RequireEqual(maps);
            started = Stopwatch.GetTimestamp();
        }
        messageBytes = (double)bytes / RunsInOne / (Rounds * Clients);
        return (double)RunsInOne * Rounds * Clients * Clients * Stopwatch.Frequency / ticks;
    }

    private static LwwMap[] Play(Write[] writes, out long bytes)
    {
        const long nowMs = 1_700_000_000_000;
        var maps = new LwwMap[Clients];
        for (var i = 0; i < Clients; i++)
            maps[i] = new LwwMap(new HybridLogicalClock(new ReplicaId(0x9E3779B97F4A7C15, (ulong)i + 1)));
        var messages = new byte[Clients][];
        bytes = 0;
        for (var round = 0; round < Rounds; round++)
        {
            for (var i = 0; i < Clients; i++)
            {
                ref readonly var write = ref writes[round * Clients + i];
                maps[i].Set(write.Key, write.Value, nowMs + round);
                messages[i] = maps[i].TakeDelta();
                bytes += messages[i].Length;
            }
            for (var to = 0; to < Clients; to++)
            {
                for (var from = 0; from < Clients; from++)
                {
                    if (from != to)
                        maps[to].Merge(messages[from], nowMs + round);
                }
            }
        }
        return maps;
    }

    private static void RequireEqual(LwwMap[] maps)
    {
        var keys = maps[0].Keys();
        foreach (var map in maps)
        {
            var equal = map.Count == keys.Length && map.Version.Equals(maps[0].Version);
            foreach (var key in keys)
            {
                equal =
                    equal
                    && map.TryGet(key, out var value)
                    && maps[0].TryGet(key, out var expected)
                    && value.SequenceEqual(expected);
            }

            if (!equal)
                throw new BenchException("Our replicas are not equal at the end.");
        }
    }

    private static Write[] Workload()
    {
        uint state = 12345;
        uint Next() => state = unchecked(state * 1664525 + 1013904223);
        var writes = new Write[Rounds * Clients];
        for (var i = 0; i < writes.Length; i++)
        {
            var key = $"key-{(Next() >> 8) % Keys}";
            var value = new byte[16];
            for (var b = 0; b < value.Length; b++)
                value[b] = (byte)(Next() >> 24);
            writes[i] = new Write(key, value);
        }
        return writes;
    }
}
