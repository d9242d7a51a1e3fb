using Egregore.Mesh;
using Egregore.Wire;

namespace Egregore.Peer;

/// <summary>Links that lead through the server, for peers without a direct link.</summary>
internal sealed class ServerRelay(ClientCore client)
{
    private readonly List<PeerId> _relaysToOpen = [];

    public RelayGuard Guard { get; } = new(client.Options, client.Rules.TickRateHz);

    /// <summary>Opens a relayed link in the next tick, because the mesh's callbacks must not call the mesh.</summary>
    public void OpenSoon(PeerId peer) => _relaysToOpen.Add(peer);

    public void OpenRelays(long nowMs)
    {
        foreach (var peer in _relaysToOpen)
        {
            if (client.Server.IsLive && !client.Mesh.IsLinked(peer))
                client.Mesh.LinkOpened(peer, LinkKind.Relay, nowMs);
        }

        _relaysToOpen.Clear();
    }

    public void CloseAll(long nowMs)
    {
        Span<LinkStats> links = stackalloc LinkStats[32];
        var count = client.Mesh.CopyLinks(links);
        foreach (ref readonly var link in links[..count])
        {
            if (link.Kind == LinkKind.Relay)
                client.Mesh.LinkClosed(link.Peer, LinkKind.Relay, nowMs);
        }
    }

    public void Send(PeerId peer, ReadOnlySpan<byte> envelope)
    {
        if (!Guard.MaySend(peer, envelope.Length, client.NowMs) || !client.Server.IsLive)
            return;
        if (EnvelopeCodec.TryRead(envelope, out var view) != VerifyError.None)
            return;
        var header = view.Header;
        // The server relays no inputs, and would count each one against this player.
        if (header.Kind > Kind.Batch)
            return;
        var length = EnvelopeCodec.Write(
            client.Scratch,
            header.Kind,
            header.Sequence,
            view.Payload,
            header.Ttl,
            view.Sender,
            peer,
            view.Time,
            view.Signature
        );
        client.Stats.TruthBytesOut += length;
        client.Host.SendTruth(client.Scratch.AsSpan(0, length));
    }

    public void Receive(in EnvelopeView view, ReadOnlySpan<byte> raw, long nowMs)
    {
        var from = view.Sender;
        if (!client.Permissions.HasMesh || !Guard.Admits(from, view.Payload.Length, nowMs))
        {
            client.Stats.RelayedRefused++;
            return;
        }

        if (view.Header.Kind == Kind.Signal)
        {
            if (Signal.TryRead(view.Payload, out var signal) == VerifyError.None)
                client.Signalling.ReceiveSignal(from, signal!, byTruth: true, nowMs);
            else
                client.Stats.SignalsRefused++;
            return;
        }

        if (!client.Mesh.IsLinked(from) && !client.Mesh.LinkOpened(from, LinkKind.Relay, nowMs))
        {
            // Otherwise it would go on for as long as a silent link lasts.
            client.Signalling.SendSignal(
                from,
                new Signal { Type = SignalType.Bye, Data = Signalling.NoRoom },
                byTruth: true,
                nowMs
            );
            return;
        }

        // Most of what comes ends here, and the mesh takes it as it is: its sender is the other end of the link, its
        // target this peer.
        if (view.Header.Kind == Kind.Heartbeat)
        {
            client.Mesh.Receive(from, raw, nowMs);
            return;
        }

        // What may be passed on is what a direct link would have brought: the sender is the other end of the link, and
        // nobody is the target.
        var header = view.Header;
        var length = EnvelopeCodec.Write(
            client.Scratch,
            header.Kind,
            header.Sequence,
            view.Payload,
            header.Ttl,
            time: view.Time,
            signature: view.Signature
        );
        client.Mesh.Receive(from, client.Scratch.AsSpan(0, length).ToArray(), nowMs);
    }
}
