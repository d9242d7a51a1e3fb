using System.Text;
using Egregore.Mesh;
using Egregore.Wire;

namespace Egregore.Peer;

/// <summary>Pages' broadcasts and writes to the shared map. They share one rate limit, and need the mesh.</summary>
internal sealed class Broadcasts(ClientContext context, PeerNetwork network, Action<PeerId, string> onReceived)
{
    private const int PerSecond = 10;

    private readonly GossipLimiter _broadcasts = new(PerSecond, 4 * PerSecond, allPerSecond: 50);

    // A refused write still arrives later, by the map's anti-entropy.
    private readonly GossipLimiter _writes = new(PerSecond, 4 * PerSecond, allPerSecond: 200);

    public bool Send(string text)
    {
        var body = Encoding.UTF8.GetBytes(text);
        return Chat.Fits(body) && MayPublish() && network.Mesh.Publish(GossipTopic.Broadcast, body);
    }

    public bool Share(string key, string? value) => MayPublish() && network.Mesh.Shared.Set(key, value);

    /// <summary>Returns whether to forward it.</summary>
    public bool Receive(PeerId origin, ReadOnlySpan<byte> text)
    {
        if (!Chat.Fits(text) || !_broadcasts.Admits(origin, context.NowMs))
            return false;
        onReceived(origin, Encoding.UTF8.GetString(text));
        return true;
    }

    public bool AdmitsWrite(PeerId origin) => _writes.Admits(origin, context.NowMs);

    private bool MayPublish() => network.Permissions.HasMesh && _broadcasts.MayPublish(context.NowMs);
}
