using Egregore.Client.Core.Mesh;
using Egregore.Protocol;

namespace Egregore.Client.Core;

/// <summary>Dispatches each message from a peer to the part of the client that handles it.</summary>
internal sealed class PeerMessages(ClientContext context, InputExchanges exchanges, ClientModules modules, Chat chat)
{
    private readonly GossipLimiter _joins = new(perSecond: 1, burst: 4, allPerSecond: 200);

    /// <summary>Returns whether to forward it. Every topic has a rate limit, and unknown ones are dropped.</summary>
    public bool ReceiveGossip(PeerId origin, GossipTopic topic, ReadOnlySpan<byte> body) =>
        topic switch
        {
            GossipTopic.Chat => chat.ReceiveGossip(origin, body),
            GossipTopic.Module => modules.ReceiveGossip(origin, body),
            GossipTopic.Join => _joins.Admits(origin, context.NowMs),
            _ => false,
        };

    /// <summary>Inputs count only on a direct link, and never through the server's relay.</summary>
    public void ReceiveFromLink(PeerId from, bool isDirect, Kind kind, uint sequence, ReadOnlySpan<byte> payload)
    {
        if (kind == Kind.ContentShare)
            modules.ReceiveFromPeer(from, payload, isDirect: true);
        else if (isDirect)
            exchanges.Receive(from, kind, sequence, payload);
    }

    public void ReceiveRouted(PeerId sender, ReadOnlySpan<byte> payload) => modules.ReceiveRouted(sender, payload);
}
