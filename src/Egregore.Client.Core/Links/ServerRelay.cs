using Egregore.Client.Core.Mesh;
using Egregore.Protocol;

namespace Egregore.Client.Core;

/// <summary>Links relayed through the server, for peers without a direct link.</summary>
internal sealed class ServerRelay(
    ClientContext context,
    ServerSession server,
    MeshNode mesh,
    LinkPermissions permissions,
    Signalling signalling,
    RelayGuard guard
)
{
    private readonly List<PeerId> _waiting = [];

    /// <summary>Opens a relayed link in the next tick, because the mesh's callbacks must not call the mesh.</summary>
    public void QueueOpen(PeerId peer) => _waiting.Add(peer);

    public void OpenQueued()
    {
        foreach (var peer in _waiting)
        {
            if (server.IsLive && !mesh.IsLinked(peer))
                mesh.LinkOpened(peer, LinkKind.Relay);
        }

        _waiting.Clear();
    }

    public void CloseAll()
    {
        for (var i = mesh.LinkCount - 1; i >= 0; i--)
        {
            if (mesh.Links[i].Kind == LinkKind.Relay)
                mesh.LinkClosed(mesh.Links[i].Peer, LinkKind.Relay);
        }
    }

    public void Send(PeerId peer, ReadOnlySpan<byte> envelope)
    {
        if (!guard.MaySend(peer, envelope.Length, context.NowMs) || !server.IsLive)
            return;
        // The server relays no inputs, and would count each one against this player.
        if (EnvelopeCodec.TryRead(envelope, out var view) == VerifyError.None && view.Header.Kind <= Kind.Batch)
            context.Platform.SendServer(Readdress(view, view.Sender, peer));
    }

    public void Receive(in EnvelopeView view)
    {
        var from = view.Sender;
        if (!permissions.HasMesh || !guard.Admits(from, view.Payload.Length, context.NowMs))
        {
            context.Stats.RelayedRefused++;
        }
        else if (view.Header.Kind == Kind.Signal)
        {
            if (Signal.TryRead(view.Payload, out var signal) == VerifyError.None)
                signalling.Receive(from, signal!, SignalRoute.Server);
            else
                context.Stats.SignalsRefused++;
        }
        else if (mesh.IsLinked(from) || mesh.LinkOpened(from, LinkKind.Relay))
        {
            // Clear the addresses, so that the mesh sees the same envelope as on a direct link.
            mesh.Receive(from, Readdress(view, default, default).ToArray());
        }
        else
        {
            // Otherwise the peer would go on sending until its link times out.
            signalling.RefuseRelay(from);
        }
    }

    private ReadOnlySpan<byte> Readdress(scoped in EnvelopeView view, PeerId sender, PeerId target)
    {
        var header = view.Header;
        var length = EnvelopeCodec.Write(
            context.Scratch,
            header.Kind,
            header.Sequence,
            view.Payload,
            header.Ttl,
            sender,
            target,
            view.Time,
            view.Signature
        );
        return context.Scratch.AsSpan(0, length);
    }
}
