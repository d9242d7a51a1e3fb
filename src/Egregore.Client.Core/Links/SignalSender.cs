using Egregore.Client.Core.Mesh;
using Egregore.Protocol;

namespace Egregore.Client.Core;

/// <summary>
/// Carries WebRTC signals: through the server, which stamps the sender, or signed through other peers, which could
/// otherwise put in their own descriptions.
/// </summary>
internal sealed class SignalSender(
    ClientContext context,
    ServerSession server,
    CryptoQueue crypto,
    MeshNode mesh,
    LinkPermissions permissions,
    RelayGuard guard
)
{
    /// <param name="peer">The other side.</param>
    /// <param name="signal">What to send.</param>
    /// <param name="viaServer">Whether to use the server, if there is a session.</param>
    /// <param name="onSigned">Gets the envelope of a signed signal, for a meeting code.</param>
    public void Send(PeerId peer, Signal signal, bool viaServer, Action<byte[]>? onSigned = null)
    {
        // Without consent, an address leaves this client only in a meeting code.
        if (server.IsLive && viaServer && MayTravel())
        {
            if (guard.MaySend(peer, signal.Data.Length + 128, context.NowMs))
                server.Send(Kind.Signal, signal.ToArray(), peer);
            return;
        }

        if (!crypto.CanSign)
        {
            context.Stats.SignalsRefused++;
            return;
        }

        var payload = (signal with { PublicKey = context.PublicKey }).ToArray();
        crypto.Sign(SigningBytes(context.Self, peer, payload), signature =>
        {
            if (signature.Length != EnvelopeCodec.SignatureBytes)
                return;
            var length = EnvelopeCodec.Write(context.Scratch, Kind.Signal, 0, payload, signature: signature.Span);
            onSigned?.Invoke(context.Scratch.AsSpan(0, length).ToArray());
            if (MayTravel())
                mesh.Route(peer, Kind.Signal, payload, signature.Span);
        });

        bool MayTravel() => permissions.HasConsent || signal.Type == SignalType.Bye;
    }

    /// <summary>Calls back with a signal if its sender has signed it for this player.</summary>
    public void Verify(PeerId sender, ReadOnlySpan<byte> payload, ReadOnlySpan<byte> signature, Action<Signal> then)
    {
        if (
            Signal.TryRead(payload, out var signal) != VerifyError.None
            || signature.Length != EnvelopeCodec.SignatureBytes
            || !PlayerKeys.IsWellFormed(signal!.PublicKey.Span)
            || PeerId.FromPublicKey(signal.PublicKey.Span) != sender
            || !crypto.CanVerify
        )
        {
            context.Stats.SignalsRefused++;
            return;
        }

        crypto.Verify(signal.PublicKey.Span, signature, SigningBytes(sender, context.Self, payload), isValid =>
        {
            if (isValid)
                then(signal);
            else
                context.Stats.SignalsRefused++;
        });
    }

    /// <summary><c>"egregore/signal/1" | sender 16 | target 16 | payload</c>.</summary>
    private static byte[] SigningBytes(PeerId sender, PeerId target, ReadOnlySpan<byte> payload)
    {
        Span<byte> ids = stackalloc byte[2 * PeerId.SizeBytes];
        sender.Write(ids);
        target.Write(ids[PeerId.SizeBytes..]);
        return [.. "egregore/signal/1"u8, .. ids, .. payload];
    }
}
