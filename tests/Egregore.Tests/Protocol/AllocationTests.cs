using Egregore.Wire.Tests.Everything;

namespace Egregore.Protocol.Tests;

/// <summary>Hot paths allocate nothing.</summary>
public sealed class AllocationTests
{
    [Fact]
    public void Writing_and_reading_an_envelope()
    {
        var buffer = new byte[256];
        var payload = new byte[24];
        var signature = new byte[64];
        Assert.Equal(
            0,
            Allocated(() =>
            {
                var length = EnvelopeCodec.Write(
                    buffer,
                    Kind.Motion,
                    1,
                    payload,
                    3,
                    new PeerId(1, 2),
                    new PeerId(3, 4),
                    5,
                    signature
                );
                EnvelopeCodec.TryRead(buffer.AsSpan(0, length), out var view);
                EnvelopeCodec.TryDecrementTtl(buffer.AsSpan(0, length));
                return view.Header.Sequence + view.Sender.High + (ulong)view.Payload.Length;
            })
        );
    }

    [Fact]
    public void Reading_nested_tables_strings_and_vectors_in_place()
    {
        var bytes = new Neighbours
        {
            Peers =
            [
                .. Enumerable
                    .Range(0, 20)
                    .Select(i => new Neighbour
                    {
                        Peer = new PeerId((ulong)i, 1),
                        Name = "someone",
                        X = i,
                    }),
            ],
        }.ToArray();
        Assert.Equal(
            0,
            Allocated(() =>
            {
                var sum =
                    NeighboursView.TryRead(bytes, out var view) == VerifyError.None
                        ? 0ul
                        : throw new InvalidOperationException();
                for (var i = 0; i < view.Peers.Count; i++)
                {
                    var peer = view.Peers[i];
                    sum += peer.Peer.High + (ulong)peer.NameUtf8.Length + (ulong)peer.X;
                }
                return sum;
            })
        );
    }

    [Fact]
    public void Writing_a_record_and_a_batch()
    {
        var record = new Shelf
        {
            Id = 1,
            Cartons = [new Carton { Name = "player", Parcels = [new Parcel { Bytes = new byte[100] }] }],
        };
        var buffer = new byte[1000];
        var batch = new byte[2000];
        Assert.Equal(
            0,
            Allocated(() =>
            {
                var length = record.Write(buffer);
                var writer = new BatchWriter(batch);
                writer.TryAdd(buffer.AsSpan(0, length));
                writer.TryAdd(buffer.AsSpan(0, length));
                var reader = new BatchReader(writer.Written);
                ulong sum = 0;
                while (reader.TryNext(out var envelope))
                {
                    sum += (ulong)envelope.Length;
                }
                return sum;
            })
        );
    }

    [Fact]
    public void Refusing_a_hostile_buffer()
    {
        var buffer = new byte[64];
        EnvelopeCodec.Write(buffer, Kind.Motion, 1, new byte[24]);
        buffer[6] = 0xff;
        Assert.Equal(0, Allocated(() => (ulong)EnvelopeCodec.TryRead(buffer.AsSpan(0, 56), out _)));
        Assert.NotEqual(VerifyError.None, EnvelopeCodec.TryRead(buffer.AsSpan(0, 56), out _));
    }

    /// <summary>
    /// Takes the minimum over repeated runs, which excludes the runtime's one-time allocations on this thread.
    /// </summary>
    private static long Allocated(Func<ulong> work) => Math.Min(AllocatedOnce(work), AllocatedOnce(work));

    private static long AllocatedOnce(Func<ulong> work)
    {
        ulong sum = 0;
        for (var i = 0; i < 100; i++)
        {
            sum += work();
        }
        var before = GC.GetAllocatedBytesForCurrentThread();
        for (var i = 0; i < 1000; i++)
        {
            sum += work();
        }
        var allocated = GC.GetAllocatedBytesForCurrentThread() - before;
        GC.KeepAlive(sum);
        return allocated;
    }
}
