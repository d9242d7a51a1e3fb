using Egregore.Wire;
using Egregore.World.Interest;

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
