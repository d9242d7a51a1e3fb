using Egregore.Client.Core;
using Egregore.Protocol;

namespace Tour.Host;

/// <summary>
/// Sits between a client core and its sockets, and sends the server other inputs than the peers get. Both streams are
/// legal, so the server notices nothing until a witness submits the inputs that the client has signed.
/// </summary>
internal sealed class Equivocator(IClientPlatform host, int inputBytes, Func<bool> isLying) : IClientPlatform
{
    // Most inputs begin with a stick or a heading.
    private const int DirectionBytes = 2;

    /// <summary>Copies a message to the server, and inverts the direction of its newest input.</summary>
    public static byte[] Forge(ReadOnlySpan<byte> message, int inputBytes)
    {
        var forged = message.ToArray();
        EnvelopeCodec.TryRead(message, out var envelope);
        // In a datagram, an acknowledgement may follow the inputs.
        if (envelope.Header.Kind == Kind.Batch && new BatchReader(envelope.Payload).TryNext(out var first))
            EnvelopeCodec.TryRead(first, out envelope);
        if (envelope.Header.Kind is not (Kind.Inputs or Kind.RollbackInputs))
            return forged;
        message.Overlaps(envelope.Payload[^inputBytes..], out var offset);
        foreach (ref var part in forged.AsSpan(offset, Math.Min(DirectionBytes, inputBytes)))
            part = (byte)~part;
        return forged;
    }

    public void SendServer(ReadOnlySpan<byte> message) =>
        host.SendServer(isLying() ? Forge(message, inputBytes) : message);

    // The link without a peer carries the datagrams to the server.
    public void SendLink(PeerId peer, LinkChannel channel, ReadOnlySpan<byte> message) =>
        host.SendLink(peer, channel, peer.IsNone && isLying() ? Forge(message, inputBytes) : message);

    public void Dial(PeerId peer, uint connection) => host.Dial(peer, connection);

    public void HangUp(PeerId peer) => host.HangUp(peer);

    public void RemoteSignal(PeerId peer, uint connection, SignalType type, string data, string mid) =>
        host.RemoteSignal(peer, connection, type, data, mid);

    public void Sign(uint request, ReadOnlySpan<byte> bytes) => host.Sign(request, bytes);

    public void Verify(
        uint request,
        ReadOnlySpan<byte> publicKey,
        ReadOnlySpan<byte> signature,
        ReadOnlySpan<byte> bytes
    ) => host.Verify(request, publicKey, signature, bytes);
}
