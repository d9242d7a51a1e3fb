using System.Diagnostics;
using System.Runtime.CompilerServices;
using Egregore.Tools.Bench.Wire;

namespace Egregore.Tools.Bench;

/// <summary>
/// <c>wire.*</c>: the size of a message with one motion state, the allocations of decoding it, and the speed of
/// encoding and decoding. It compares with Google.FlatBuffers and MemoryPack, each with its best layout and API.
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
    public AreaHelp Help => new("encoding and decoding a movement state, against other codecs", "nothing", Seconds: 20);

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
            $"per decode; Google.FlatBuffers allocates {Allocated(google):0}, MemoryPack {Allocated(packed):0}"
        );
        cancellation.ThrowIfCancellationRequested();
        // Alternate, so that background load affects all codecs equally.
        var rates = new List<double>[] { [], [], [] };
        for (var round = -WarmUps; round < context.Repeats * Batches; round++)
        {
            double[] now = [Rate(ours), Rate(google), Rate(packed)];
            for (var i = 0; round >= 0 && i < now.Length; i++)
                rates[i].Add(now[i]);
        }

        const string Ours =
            "encode, then verify and decode, one state on one core, alternating; ours: an envelope, all offsets and "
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

    // Runs many short batches, so that another process on the core spoils only a few, and not the result. Because T is
    // a struct, the JIT can inline the codec's calls.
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
        return sum == BatchSum ? rate : throw new BenchException("A codec did not read back the values that it wrote.");
    }

    /// <summary>The sum of all values in a batch.</summary>
    private static readonly long BatchSum = Enumerable.Range(0, Batch).Sum(i => Sum((uint)i, StateAt((uint)i)));

    internal static long Sum(uint sequence, in PlayerState at) =>
        sequence + at.X + at.Y + at.Z + at.Vx + at.Vy + at.Vz + at.Yaw + at.Pitch + at.Buttons + at.Held;

    internal static PlayerState StateAt(uint tick) =>
        new(123_456 + (int)tick, 16_384, -98_765, 300, -12, 280, (ushort)(tick * 7), -420, 5, 3);
}
