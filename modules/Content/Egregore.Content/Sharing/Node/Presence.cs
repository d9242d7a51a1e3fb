using Egregore.Modules;

namespace Egregore.Content.Sharing.Node;

/// <summary>Another peer that runs the module, with the data from its <see cref="Beacon"/>.</summary>
internal sealed class PeerState(PeerId id, long sinceMs)
{
    public PeerId Id => id;

    public long SinceMs => sinceMs;

    public long LastSeenMs { get; set; }

    /// <summary>Whether the mesh has listed it. In a large world, the mesh does not know every player.</summary>
    public bool WasMember { get; set; }

    public byte Kinds { get; set; } = SubNetworks.Read(0);

    public int Breadth { get; set; } = 1;

    public bool Abstains { get; set; }
}

/// <summary>
/// Tracks the peers that run the module: bots do not, and pages load it on demand. All clients must know roughly the
/// same peers to draw the same electors. So each gossips a beacon periodically, and a newcomer asks its first links for
/// their lists.
/// </summary>
internal sealed class Presence(IClientModuleContext host, RosterSync roster, Beacon own)
{
    private const int PeersMax = 2_048;
    private const int BeaconMs = 20_000;
    private const int BeaconsPerSecond = 5;
    private const int SweepMs = 1_000;
    private const int ListsMax = 4;

    // This many fit in a direct message.
    private const int ListLengthMax = 1_200;

    private readonly Dictionary<PeerId, PeerState> _peers = [];
    private readonly BoundedMap<PeerId, PeerId?> _listedBy = new(PeersMax);
    private readonly HashSet<PeerId> _queried = [];
    private readonly HashSet<PeerId> _answered = [];
    private readonly PeerLimiter _lists = new(perSecond: 2, burst: 1);
    private long _beaconDueMs;
    private long _earlyBeaconDueMs;
    private long _sweepDueMs;

    public IReadOnlyCollection<PeerState> Peers => _peers.Values;

    /// <summary>When this client got its first link; null before.</summary>
    public long? LinkedSinceMs { get; private set; }

    // Longer in a large world, so that no client receives more than a few beacons a second.
    private int IntervalMs => Math.Max(BeaconMs, 1_000 / BeaconsPerSecond * _peers.Count);

    public PeerState? Find(PeerId peer) => _peers.GetValueOrDefault(peer);

    /// <summary>Notes that a peer is present.</summary>
    public PeerState Touch(PeerId id)
    {
        if (Find(id) is not { } peer)
        {
            if (_peers.Count >= PeersMax)
                _peers.Remove(Peers.MinBy(one => (roster.Voters.Has(one.Id), one.LastSeenMs))!.Id);
            peer = new(id, host.NowMs);
            if (id != host.Self)
                _peers[id] = peer;
        }
        peer.LastSeenMs = host.NowMs;
        return peer;
    }

    /// <summary>Drops the peers that have left the mesh, or have missed three beacons.</summary>
    public void Sweep()
    {
        var members = host.Players.ToHashSet();
        var oldestMs = host.NowMs - (3 * IntervalMs);
        foreach (var peer in _peers.Values)
        {
            if (peer.LastSeenMs < oldestMs || (peer.WasMember && !members.Contains(peer.Id)))
                _peers.Remove(peer.Id);
            peer.WasMember = members.Contains(peer.Id);
        }
        _sweepDueMs = host.NowMs + SweepMs;
    }

    public void Tick()
    {
        if (host.Linked is not { Count: > 0 } linked)
            return;
        LinkedSinceMs ??= host.NowMs;
        if (host.NowMs >= _sweepDueMs)
            Sweep();
        foreach (var peer in _answered.Count < ListsMax ? linked : [])
        {
            if (_queried.Count < PeersMax && _queried.Add(peer))
                host.Send(peer, MessageBody.Beacon(own with { WantsPeers = true }).Pack());
        }
        if (host.NowMs < _beaconDueMs)
            return;
        _beaconDueMs = host.NowMs + IntervalMs;
        host.Publish(MessageBody.Beacon(own).Pack());
    }

    /// <summary>
    /// Routed answers follow the reverse route of this client's last beacon, whose links may have closed since. This
    /// renews the route, at most once in an interval.
    /// </summary>
    public void RenewRoute()
    {
        if (host.NowMs >= _earlyBeaconDueMs)
        {
            _earlyBeaconDueMs = host.NowMs + IntervalMs;
            _beaconDueMs = 0;
        }
    }

    public bool Receive(PeerId from, Beacon beacon, bool isDirect)
    {
        Update(from, beacon.Kinds, beacon.Abstains).Breadth = SuperPeers.Read(beacon.Breadth);
        if (!isDirect)
            return beacon.Peers.IsEmpty;
        if (beacon.WantsPeers)
            return _lists.TryTake(from, 1, host.NowMs) && SendList(from);
        if (!_queried.Contains(from) || !_answered.Add(from))
            return false;
        // One list alone could invent thousands of peers, so a second one must confirm each.
        foreach (var listed in beacon.Peers.Take(ListLengthMax).Where(one => Find(one.Member) is null))
        {
            if ((_listedBy[listed.Member] ??= from) != from)
                Update(listed.Member, listed.Kinds, listed.Abstains);
        }
        return true;
    }

    private PeerState Update(PeerId id, byte kinds, bool abstains)
    {
        var peer = Touch(id);
        peer.Kinds = SubNetworks.Read(kinds);
        peer.Abstains = abstains;
        return peer;
    }

    private bool SendList(PeerId to)
    {
        Sweep();
        var list = Peers
            .OrderByDescending(peer => roster.Voters.Has(peer.Id))
            .Take(ListLengthMax)
            .Select(peer => new PeerInfo((Member)peer.Id, peer.Kinds, peer.Abstains));
        return host.Send(to, MessageBody.Beacon(own with { Peers = [.. list] }).Pack());
    }
}
