using Egregore.Internal;
using Egregore.Protocol;
using Egregore.World;
using Egregore.World.Client;
using Egregore.World.Replication;

namespace Egregore.Server.Tests.Support;

/// <summary>A message from the server. Its bytes on the wire include the header of its WebSocket frame.</summary>
internal sealed record Received(Kind Kind, uint Sequence, byte[] Payload, PeerId Sender, PeerId Target, int WireBytes)
{
    /// <summary>A task with its shared block may be larger than a client's message.</summary>
    public const int BytesMax = 2 << 20;

    public static readonly VerifyLimits Limits = VerifyLimits.OfSize(BytesMax);

    public static Received Of(ReadOnlySpan<byte> message)
    {
        Assert.Equal(VerifyError.None, EnvelopeCodec.TryRead(message, Limits, out var envelope));
        var frameHeaderBytes = message.Length switch
        {
            <= 125 => 2,
            <= 65_535 => 4,
            _ => 10,
        };
        return new Received(
            envelope.Header.Kind,
            envelope.Header.Sequence,
            envelope.Payload.ToArray(),
            envelope.Sender,
            envelope.Target,
            message.Length + frameHeaderBytes
        );
    }

    public T As<T>()
        where T : class, IFlatTable<T>
    {
        Assert.Equal(VerifyError.None, T.TryRead(Payload, Limits, out var value));
        return value!;
    }

    /// <summary>Whether it is a snapshot that does more than acknowledge inputs.</summary>
    public bool HasRecords => Kind == Kind.Snapshot && Payload.Length > SnapshotHeader.SizeBytes;

    /// <summary>Applies a snapshot, and returns the bodies of its records.</summary>
    public List<(ushort Handle, int X, int Z, byte[] Look)> Records(SnapshotReader reader)
    {
        var bodies = new List<(ushort, int, int, byte[])>();
        ReadOnlySpan<byte> records = Payload.AsSpan(SnapshotHeader.SizeBytes);
        for (ushort handle = 0; reader.TryRead(ref records, ref handle, out var position, out var packed); )
            bodies.Add((handle, position.RawX, position.RawZ, packed.ToArray()));
        Assert.True(records.IsEmpty);
        return bodies;
    }
}

/// <summary>The deltas of one connection. They are decoded only if a test asks for the table <c>marks</c>.</summary>
internal sealed class ReceivedDeltas
{
    private static readonly Lazy<WorldDefinition> Definition = new(() => WorldDefinition.Of(new LineGame()));

    private readonly Queue<byte[]> _unread = [];
    private readonly List<byte> _parts = [];
    private ClientCache? _cache;

    /// <summary>The client's rows after all deltas so far, without the tables that a line game lacks.</summary>
    public ClientCache Cache
    {
        get
        {
            _cache ??= new ClientCache(Definition.Value, default);
            while (_unread.TryDequeue(out var delta))
                Assert.Equal(RefusalCode.None, _cache.Receive(Kind.Delta, delta));
            return _cache;
        }
    }

    /// <summary>In the order of their ids.</summary>
    public Mark[] Marks => [.. Cache.Db.Table<Mark, uint>().Rows];

    /// <summary>Takes any message. Returns the number that the server wants acknowledged, or 0.</summary>
    public uint Add(Received message)
    {
        var (kind, payload) = (message.Kind, message.Payload);
        if (kind == Kind.Part)
        {
            _parts.AddRange(payload.AsSpan(1));
            kind = (Kind)payload[0];
            if (kind == Kind.None)
                return 0;
            payload = [.. _parts];
            _parts.Clear();
        }

        if (kind != Kind.Delta)
            return 0;
        _unread.Enqueue(payload);
        using var header = new BinaryReader(new MemoryStream(payload, 1, payload.Length - 1));
        return (uint)header.Read7BitEncodedInt();
    }
}
