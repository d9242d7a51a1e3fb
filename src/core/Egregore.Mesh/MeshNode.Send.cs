using Egregore.Wire;

namespace Egregore.Mesh;

/// <summary>The host's own messages to linked peers.</summary>
public sealed partial class MeshNode
{
    /// <summary>
    /// A message for one linked peer's host, such as inputs, a signal or a module's. Does not allocate.
    /// </summary>
    public SendResult Send(PeerId peer, Kind kind, uint sequence, ReadOnlySpan<byte> payload, Reliability reliability)
    {
        if (!IsForHosts(kind))
            return SendResult.Reserved;
        if (payload.Length + 256 > Options.EnvelopeBytesMax)
            return SendResult.TooLarge;
        if (_context.Links.Find(peer) is not { } link)
            return SendResult.NoLink;
        var length = EnvelopeCodec.Write(_context.Envelope, kind, sequence, payload);
        _context.Send(link, _context.Envelope.AsSpan(0, length), reliability);
        return SendResult.Sent;
    }

    private static bool IsForHosts(Kind kind) =>
        kind
            is Kind.Inputs
                or Kind.Motion
                or Kind.SignedInputs
                or Kind.Signal
                or Kind.Action
                or Kind.ActionResult
                or Kind.Subscribe
                or Kind.Delta
                or Kind.ContentShare;
}
