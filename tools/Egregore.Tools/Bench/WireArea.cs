using System.Diagnostics;
using System.Runtime.CompilerServices;
using Egregore.Bench.Wire;

namespace Egregore.Bench;

/// <summary>
/// <c>wire.*</c>: a message with one motion state: its bytes, what decoding allocates, and encoding and decoding
/// against Google.FlatBuffers and MemoryPack, each with the layout and the calls that suit it best.
/// </summary>
public sealed class WireArea : IBenchArea
{
    private const string Google = "Google.FlatBuffers 25.2.10";
    private const string MemoryPack = "MemoryPack 1.22.0";
    private const int Batch = 2_000;
    private const int Batches = 100;
    private const int WarmUps = 3;

    /// <inheritdoc/>
    public string Name => "wire";

    /// <inheritdoc/>
    public AreaHelp Help => new("encoding and decoding a movement state, beside other formats", "nothing", Seconds: 20);

    /// <inheritdoc/>
    public async IAsyncEnumerable<Measure> RunAsync(
        BenchContext context,
        [EnumeratorCancellation] CancellationToken cancellation
    )
    {
        await Task.Yield();
        var ours = new EnvelopeCodecOfOurs();
        var google = new GoogleFlatBuffersCodec();
        var packed = new MemoryPackCodec();
        yield return Measure.LessIsBetter(
            "wire.state_bytes",
            "bytes",
            ours.Encode(1),
            Google,
            google.Encode(1),
            $"one state of 24 bytes; MemoryPack, without room for later fields, {packed.Encode(1)}"
        );
        cancellation.ThrowIfCancellationRequested();
        yield return Measure.Alone(
            "wire.alloc",
            "bytes",
            Allocated(ours),
            $"allocated a decode; Google.FlatBuffers allocates {Allocated(google):0}, MemoryPack {Allocated(packed):0}"
        );
        cancellation.ThrowIfCancellationRequested();
        // In turns, so that what else the machine does meets all alike.
        var rates = new List<double>[] { [], [], [] };
        for (var round = -WarmUps; round < context.Repeats * Batches; round++)
        {
            double[] now = [Rate(ours), Rate(google), Rate(packed)];
            for (var i = 0; round >= 0 && i < now.Length; i++)
                rates[i].Add(now[i]);
        }

        const string Ours =
            "encode, then verify and decode, one state on one core, in turns; ours: an envelope, all offsets and "
            + "lengths checked, 0 bytes allocated";
        yield return Measure.MoreIsBetter(
            "wire.codec",
            "ops/s",
            Sampling.Middle(rates[0]),
            Google,
            Sampling.Middle(rates[1]),
            $"{Ours}; the peer: the same values as a table with an inline struct, its verifier with default options, "
                + "builder, buffer and verifier reused"
        );
        yield return Measure.MoreIsBetter(
            "wire.codec_memorypack",
            "ops/s",
            Sampling.Middle(rates[0]),
            MemoryPack,
            Sampling.Middle(rates[2]),
            $"{Ours}; the peer: the same values as an unmanaged struct, copied into a reused buffer and out of a span; "
                + "only its length is checked, and the layout can never change"
        );
    }

    private static double Allocated<T>(T codec)
        where T : struct, IWireCodec
    {
        codec.Encode(7);
        for (var i = 0; i < Batch; i++)
            codec.Decode();
        var before = GC.GetAllocatedBytesForCurrentThread();
        for (var i = 0; i < Batch; i++)
            codec.Decode();
        return (GC.GetAllocatedBytesForCurrentThread() - before) / (double)Batch;
    }

    // Many short batches: another process that takes the core for a while spoils some of them and not the figure. A
    // struct as T has the codec's calls compiled in.
    private static double Rate<T>(T codec)
        where T : struct, IWireCodec
    {
        long sum = 0;
        var started = Stopwatch.GetTimestamp();
        for (var i = 0; i < Batch; i++)
        {
            codec.Encode((uint)i);
            sum += codec.Decode();
        }

        var rate = Batch * (double)Stopwatch.Frequency / (Stopwatch.GetTimestamp() - started);
        return sum == BatchSum ? rate : throw new BenchException("A codec read other values than were written.");
    }

    /// <summary>What a batch reads in all.</summary>
    private static readonly long BatchSum = Enumerable.Range(0, Batch).Sum(i => Sum((uint)i, StateAt((uint)i)));

    internal static long Sum(uint sequence, in PlayerState at) =>
        sequence + at.X + at.Y + at.Z + at.Vx + at.Vy + at.Vz + at.Yaw + at.Pitch + at.Buttons + at.Held;

    internal static PlayerState StateAt(uint tick) =>
        new(123_456 + (int)tick, 16_384, -98_765, 300, -12, 280, (ushort)(tick * 7), -420, 5, 3);
}
