using Egregore.Protocol;

namespace Egregore.Client.Core.Mesh;

/// <summary>Carries signals and modules' messages through other peers, to a peer without a link.</summary>
/// <remarks>
/// A message takes the link to its target if there is one. Otherwise it follows the reverse path of the target's last
/// gossip, as a learning switch does. Failing that, the first hops guess: the link whose peer has introduced the
/// target, and the links nearest to it. Forwarders lower the TTL, and never read the payload. Each copy is charged
/// to the link that has brought the message. Only direct links forward: the server would name the forwarder as sender.
/// </remarks>
internal sealed class Router(
    PeerId self,
    uint firstSequence,
    IMeshPlatform platform,
    LinkTable links,
    MemberTable members
)
{
    /// <summary>The hops of a signal. Only so many hops of any message may be guesses, or it would flood.</summary>
    private const int NearHopsMax = 3;

    private const int GuessedCopies = 2;
    private const int RoutesMax = 4_096;

    private readonly (PeerId Sender, uint Sequence)[] _seen = new (PeerId, uint)[256];
    private readonly Dictionary<PeerId, PeerId> _routes = [];
    private readonly Queue<PeerId> _routesOldestFirst = new();
    private readonly List<PeerLink> _chosen = [];
    private int _nextSeen;
    private uint _sequence = firstSequence;

    /// <summary>Gossip from an origin has arrived over the link to a neighbour.</summary>
    public void Learn(PeerId origin, PeerId neighbour)
    {
        if (!_routes.ContainsKey(origin))
        {
            if (_routesOldestFirst.Count >= RoutesMax)
                _routes.Remove(_routesOldestFirst.Dequeue());
            _routesOldestFirst.Enqueue(origin);
        }

        _routes[origin] = neighbour;
    }

    public bool Send(PeerId target, Kind kind, ReadOnlySpan<byte> payload, ReadOnlySpan<byte> signature)
    {
        if (payload.Length > LinkTable.PayloadBytesMax)
            return false;
        var length = EnvelopeCodec.Write(
            links.Buffer,
            kind,
            ++_sequence,
            payload,
            TtlOf(kind),
            self,
            target,
            0,
            signature
        );
        return Forward(target, kind, links.Buffer.AsSpan(0, length), from: null, mayGuess: true)
            == ReceiveResult.Accepted;
    }

    public ReceiveResult Receive(PeerLink from, in EnvelopeView envelope, ReadOnlySpan<byte> raw)
    {
        var (kind, ttl, sequence) = (envelope.Header.Kind, envelope.Header.Ttl, envelope.Header.Sequence);
        var (sender, hops) = (envelope.HasSender ? envelope.Sender : from.Peer, TtlOf(kind) - ttl);
        if (hops < 0)
            return ReceiveResult.Malformed;
        if (sender == self)
            return ReceiveResult.Ignored;
        // Only the first hop can check the sender: it is the link's own peer.
        if (hops == 0 && sender != from.Peer)
            return ReceiveResult.Forged;
        if (!from.Routed.TryTake(1, platform.NowMs))
            return ReceiveResult.RateLimited;
        if (Array.IndexOf(_seen, (sender, sequence)) >= 0)
            return ReceiveResult.Ignored;
        (_seen[_nextSeen], _nextSeen) = ((sender, sequence), (_nextSeen + 1) % _seen.Length);
        if (envelope.Target == self)
        {
            platform.ReceiveRouted(sender, kind, envelope.Payload, envelope.Signature);
            return ReceiveResult.Accepted;
        }

        var forward = links.Buffer.AsSpan(0, raw.Length);
        raw.CopyTo(forward);
        if (ttl <= 1 || !EnvelopeCodec.TryDecrementTtl(forward))
            return ReceiveResult.Ignored;
        return Forward(envelope.Target, kind, forward, from, mayGuess: hops < NearHopsMax);
    }

    private static byte TtlOf(Kind kind) => kind == Kind.Signal ? (byte)NearHopsMax : (byte)MeshNode.RouteHopsMax;

    private ReceiveResult Forward(PeerId target, Kind kind, ReadOnlySpan<byte> envelope, PeerLink? from, bool mayGuess)
    {
        // A relay costs the server work, so direct links to other neighbours go first.
        var straight = links.Find(target);
        _chosen.Clear();
        if (straight is not null && (straight.IsDirect || (links.DirectCount == 0 && from is null)))
            _chosen.Add(straight);
        else
            ChooseDetours(target, kind, from, mayGuess);
        if (from?.RoutedBytes.TryTake(_chosen.Count * envelope.Length, platform.NowMs) == false)
            return ReceiveResult.RateLimited;
        foreach (var link in _chosen)
            links.Send(link, envelope);
        return _chosen.Count > 0 ? ReceiveResult.Accepted : ReceiveResult.Ignored;
    }

    private void ChooseDetours(PeerId target, Kind kind, PeerLink? from, bool mayGuess)
    {
        if (_routes.TryGetValue(target, out var next) && links.Find(next) is { } back && IsFree(back, from))
            _chosen.Add(back);
        // Signals are small and few, so they take several routes.
        if (mayGuess && (kind == Kind.Signal || _chosen.Count == 0))
            Guess(members.Find(target), from, copiesMax: kind == Kind.Signal || from is null ? GuessedCopies : 1);
    }

    private bool IsFree(PeerLink link, PeerLink? from) => link.IsDirect && link != from && !_chosen.Contains(link);

    private void Guess(Member? target, PeerLink? from, int copiesMax)
    {
        if (target is not null && links.Find(target.IntroducedBy) is { } by && IsFree(by, from))
            _chosen.Add(by);
        for (var copies = Math.Min(1, _chosen.Count); copies < copiesMax; copies++)
        {
            PeerLink? nearest = null;
            foreach (var link in links.All)
            {
                if (IsFree(link, from) && (nearest is null || Distance(link) < Distance(nearest)))
                    nearest = link;
            }

            if (nearest is not null)
                _chosen.Add(nearest);
        }

        long Distance(PeerLink link) => target is null ? 0 : link.Member.DistanceTo(target.Position);
    }
}
