using Egregore.Client.Core.Mesh;
using Egregore.Protocol;

namespace Egregore.Client.Core;

/// <summary>
/// Decides which players may learn this client's IP address, which every offer and every answer reveals: players that
/// the server has introduced, and players met by a code. During an outage, the mesh must repair itself, so any of its
/// members may. Among strangers, all but a code also need the player's consent. See
/// docs/decisions/0131-strangers-link-by-consent.md.
/// </summary>
internal sealed class LinkPermissions(
    ClientContext context,
    ServerSession server,
    NeighbourTable neighbours,
    MeshNode mesh
)
{
    private const int RequestBackoffsMax = 5;

    // Whether each one refuses links.
    private readonly Dictionary<PeerId, bool> _introduced = [];
    private readonly Queue<PeerId> _oldestFirst = new();
    private LinkPolicy _policy;
    private bool _hasTurn;
    private long _requestDueMs;
    private int _requests;

    /// <summary>Whether the players of this world link to each other, directly or through the server.</summary>
    public bool HasMesh => _policy != LinkPolicy.None;

    /// <summary>False in a rated match, and if addresses must stay hidden and there is no TURN server.</summary>
    public bool CanConnect => _policy == LinkPolicy.Direct || (_policy == LinkPolicy.Hidden && _hasTurn);

    /// <summary>Null before the first welcome. It stays true, since a restarted server has forgotten them.</summary>
    public bool? HasStrangers { get; set; }

    public bool HasConsent => context.LinkWithStrangers || HasStrangers == false;

    public bool IsRefusedBy(PeerId peer) => _introduced.GetValueOrDefault(peer);

    public bool Allows(PeerId peer) =>
        HasMesh
        && (
            server.IsOutage
            || _introduced.ContainsKey(peer)
            || neighbours.Find(peer) is { IsInSight: true, IsBot: false }
        );

    /// <summary>Without a module's messages, a link that can never become direct would carry only heartbeats.</summary>
    public bool IsWorthLinking(PeerId peer) =>
        context.World.HasMeshModules || (CanConnect && HasConsent && !IsRefusedBy(peer));

    public void OnWelcome(Welcome welcome)
    {
        _policy = welcome.Links;
        _hasTurn = false;
        HasStrangers = HasStrangers == true || welcome.HasStrangers;
        foreach (var url in welcome.IceServers)
            _hasTurn |= url.StartsWith("turn", StringComparison.Ordinal);
    }

    /// <summary>The permission outlasts the player's time in sight, as a link to that player does.</summary>
    public void Introduce(PeerId peer, bool refusesLinks = false)
    {
        if (!_introduced.ContainsKey(peer))
            _oldestFirst.Enqueue(peer);
        _introduced[peer] = refusesLinks;
        if (_oldestFirst.Count > MeshNode.MembersMax)
            _introduced.Remove(_oldestFirst.Dequeue());
    }

    /// <summary>The server has drawn these players for this client, or this client for them.</summary>
    public void OnIntroductions(Protocol.Neighbours drawn)
    {
        foreach (var one in drawn.Peers)
        {
            Introduce(one.Peer, one.RefusesLinks);
            if (mesh.IsLarge)
                mesh.AddKnownPeer(one.Peer, one.Name, null);
        }
    }

    /// <summary>
    /// Asks for distant players once the mesh is large, and again, ever less often, while long links are missing.
    /// </summary>
    public void Tick()
    {
        if (!server.IsLive || context.NowMs < _requestDueMs || !mesh.IsLarge || (_requests > 0 && !mesh.LacksLongLinks))
            return;
        _requestDueMs =
            context.NowMs + (ProtocolLimits.IntroductionsIntervalMs << Math.Min(++_requests, RequestBackoffsMax));
        server.Send(Kind.Introductions, []);
    }
}
