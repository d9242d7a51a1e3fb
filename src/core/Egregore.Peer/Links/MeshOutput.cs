using Egregore.Mesh;
using Egregore.Wire;

namespace Egregore.Peer;

/// <summary>Carries out the mesh's decisions, and dispatches the messages of peers.</summary>
internal sealed class MeshOutput(ClientCore client) : IMeshOutput
{
    // From the host's request numbers to the mesh's. The mesh bounds how many are open.
    private readonly Dictionary<uint, uint> _gossipToSign = [];
    private readonly Dictionary<uint, uint> _gossipToVerify = [];

    public ReadOnlySpan<byte> GossipKey => client.PublicKey.Span;

    public void Send(PeerId peer, ReadOnlySpan<byte> envelope, Reliability reliability)
    {
        var channel = reliability == Reliability.Reliable ? LinkChannel.Reliable : LinkChannel.Motion;
        if (client.Signalling.IsDirect(peer))
            client.Host.SendLink(peer, channel, envelope);
        else
            client.Relay.Send(peer, envelope);
    }

    public bool MayConnect(PeerId peer) => client.Permissions.Allows(peer);

    public void Connect(PeerId peer)
    {
        // A client with other links hears of the peer through them until the direct link is open.
        if (!client.Mesh.HasCompany)
            client.Relay.OpenSoon(peer);
        client.Signalling.Dial(peer);
    }

    public void Disconnect(PeerId peer, DisconnectReason reason)
    {
        client.Signalling.HangUp(peer);
        // Only the server can take a player out of sight, or a false goodbye would make a cheater invisible.
        if (reason == DisconnectReason.Leaving && client.Nearby.Find(peer) is { IsInSight: false } neighbour)
            client.Nearby.Forget(neighbour);
    }

    public void SignGossip(uint request, ReadOnlySpan<byte> bytes)
    {
        var own = client.NextRequest();
        _gossipToSign[own] = request;
        client.Host.Sign(own, bytes);
    }

    public void VerifyGossip(
        uint request,
        ReadOnlySpan<byte> publicKey,
        ReadOnlySpan<byte> signature,
        ReadOnlySpan<byte> bytes
    )
    {
        var own = client.NextRequest();
        _gossipToVerify[own] = request;
        client.Certificates.Verify(own, publicKey, signature, bytes);
    }

    public void OnSigned(uint request, ReadOnlySpan<byte> signature)
    {
        if (_gossipToSign.Remove(request, out var gossip))
            client.Mesh.GossipSigned(gossip, signature, client.NowMs);
    }

    public void OnVerified(uint request, bool isValid)
    {
        if (_gossipToVerify.Remove(request, out var gossip))
            client.Mesh.GossipVerified(gossip, isValid, client.NowMs);
    }

    public GossipVerdict Judge(in GossipMessage message)
    {
        var isAccepted = message.Topic switch
        {
            _ when client.Nearby.IsRemoved(message.Origin) => false,
            ClientCore.SayTopic => client.Chat.AdmitsSaid(message),
            ClientModules.Topic => client.Modules.ReceiveGossip(message),
            Chat.BroadcastTopic => client.Chat.AdmitsBroadcast(message),
            _ => true,
        };
        // Ignored and not rejected: the peer that forwarded it may have seen less of its sender.
        return isAccepted ? GossipVerdict.Accept : GossipVerdict.Ignore;
    }

    public void DeliverGossip(in GossipMessage message)
    {
        client.Stats.GossipDelivered++;
        client.Chat.Deliver(message);
    }

    public void DeliverDirect(PeerId from, Kind kind, uint sequence, ReadOnlySpan<byte> payload)
    {
        switch (kind)
        {
            case Kind.Inputs or Kind.Motion or Kind.SignedInputs when client.IsDirect(from):
                client.Exchanges.Receive(from, kind, sequence, payload);
                break;
            case Kind.ContentShare:
                client.Modules.ReceiveFromPeer(from, payload, isDirect: true);
                break;
            case Kind.Ping when client.IsDirect(from):
                client.Probes.ReceivePing(from, payload, client.NowMs);
                break;
            case Kind.Pong when client.IsDirect(from):
                client.Probes.ReceivePong(from, payload, client.NowMs);
                break;
            default:
                client.Stats.UnexpectedKinds++;
                break;
        }
    }

    public void DeliverRouted(
        PeerId sender,
        PeerId via,
        Kind kind,
        ReadOnlySpan<byte> payload,
        ReadOnlySpan<byte> envelope
    )
    {
        if (kind == Kind.Signal && EnvelopeCodec.TryRead(envelope, out var view) == VerifyError.None)
            client.Signalling.ReceiveRoutedSignal(sender, payload, view.Signature);
        else if (kind == Kind.ContentShare)
            client.Modules.ReceiveRouted(sender, payload);
        else
            client.Stats.UnexpectedKinds++;
    }

    public void MemberJoined(PeerId peer, string name)
    {
        // The server's name stands. A link can open without one, and a peer can claim any.
        if (client.Nearby.Find(peer) is { IsInSight: false, Name: "" } neighbour)
            neighbour.Name = name;
    }

    public void MemberLeft(PeerId peer) { }

    public void LinkChanged(PeerId peer, LinkKind? kind) { }

    public void StateChanged(string key) => client.RaiseSharedChanged(key);
}
