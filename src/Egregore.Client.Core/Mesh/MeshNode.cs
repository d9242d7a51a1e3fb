using Egregore.Protocol;

namespace Egregore.Client.Core.Mesh;

/// <summary>
/// One peer's part of the mesh. It opens and closes links, checks what they bring, and dispatches it to gossip, the
/// router or the platform. It does no I/O. See docs/concepts/mesh.md.
/// </summary>
/// <remarks>Use it on one thread. Nothing that a peer sends makes it throw.</remarks>
public sealed class MeshNode
{
    /// <summary>The most members that a node remembers.</summary>
    public const int MembersMax = 1_024;

    /// <summary>The slots for near links in most games. A node has four more for long links.</summary>
    public const int NearLinksDefault = 8;

    /// <summary>The longest pause between two dials of one member in most games, in milliseconds.</summary>
    public const int RetryMsMaxDefault = 15_000;

    /// <summary>The longest body of a gossip message, in bytes.</summary>
    public const int GossipBytesMax = GossipFlood.BodyBytesMax;

    /// <summary>The most links that a module's routed message crosses. Among 1,000 peers, it needs about 4.</summary>
    public const int RouteHopsMax = 8;

    private const int MaintenanceMs = 1_000;
    private const int LinkTimeoutMs = 30_000;
    private const int BanMs = 60_000;

    private readonly PeerId _self;
    private readonly string _name;
    private readonly IMeshPlatform _platform;
    private readonly LinkTable _links;
    private readonly MemberTable _members;
    private readonly LinkChooser _chooser;
    private readonly Heartbeats _heartbeats;
    private readonly GossipFlood _gossip;
    private readonly Router _router;
    private long _maintenanceDueMs;
    private bool _hasAnnouncedJoin;

    /// <param name="platform">Supplies the peer's key, the time and the links.</param>
    /// <param name="name">The peer's name, of at most 64 characters.</param>
    /// <param name="seed">Seeds every random choice. Use a new one each time that the peer starts.</param>
    /// <param name="nearLinksMax">The slots for near links.</param>
    /// <param name="retryMsMax">The longest pause between two dials of one member.</param>
    /// <exception cref="ArgumentException">The name is too long.</exception>
    public MeshNode(IMeshPlatform platform, string name, ulong seed, int nearLinksMax, int retryMsMax)
    {
        if (name.Length > MemberTable.NameLengthMax)
            throw new ArgumentException($"A name has at most {MemberTable.NameLengthMax} characters.", nameof(name));
        (_self, _name, _platform) = (PeerId.FromPublicKey(platform.PublicKey.Span), name, platform);
        var random = new DeterministicRandom(seed);
        _links = new LinkTable(platform, Stats);
        _members = new MemberTable(platform);
        _chooser = new LinkChooser(_self, nearLinksMax, retryMsMax, platform, _links, _members, random);
        _heartbeats = new Heartbeats(platform, _links, _chooser, random);
        _gossip = new GossipFlood(_self, platform, _links, DeliverGossip, link => Count(link, ReceiveResult.Forged));
        // Forwarders may still remember the sequences of this peer's last run.
        _router = new Router(_self, (uint)random.Next(1 << 30), platform, _links, _members);
        _maintenanceDueMs = platform.NowMs + 1 + random.Next(200);
    }

    /// <summary>Counters.</summary>
    public MeshStats Stats { get; } = new();

    /// <summary>This peer's position, by which it chooses its near links.</summary>
    public MeshPosition Position
    {
        get => _chooser.Position;
        set => _chooser.Position = value;
    }

    /// <summary>The open links, in the order in which they were opened. The list changes with the node.</summary>
    public IReadOnlyList<PeerLink> Links => _links.All;

    /// <summary>The number of open links.</summary>
    public int LinkCount => _links.Count;

    /// <summary>The number of known members, without this peer.</summary>
    public int MemberCount => _members.All.Count;

    /// <summary>The number of gossip ids in the cache, at most 4,096.</summary>
    public int SeenCount => _gossip.SeenCount;

    /// <summary>Whether the node has four direct links, and so needs no server to relay or to signal.</summary>
    public bool IsWellLinked => _links.DirectCount >= LinkChooser.WellLinkedMin;

    /// <summary>Whether there are too many members to link to all, so that the node also makes long links.</summary>
    public bool IsLarge => _chooser.IsLarge;

    /// <summary>Whether the node has fewer than four long links.</summary>
    public bool LacksLongLinks => _chooser.LacksLongLinks;

    /// <summary>Whether this peer's offer stands when two offers cross. The lower id wins.</summary>
    public static bool OffersFirst(PeerId self, PeerId other) => self < other;

    /// <summary>A copy of the members' ids, in the order in which they were met.</summary>
    public PeerId[] Members() => Array.ConvertAll(_members.All.ToArray(), static member => member.Id);

    /// <summary>The open link to a peer, or null.</summary>
    public PeerLink? FindLink(PeerId peer) => _links.Find(peer);

    /// <summary>Whether a link of that kind is open; null stands for either kind.</summary>
    public bool IsLinked(PeerId peer, LinkKind? kind = null) =>
        _links.Find(peer) is { } link && (kind is null || (kind == LinkKind.Direct ? link.IsDirect : link.HasRelay));

    /// <summary>Whether a link to that peer would be kept. The platform asks before it answers an offer.</summary>
    public bool AcceptsLink(PeerId peer) => peer != _self && !peer.IsNone && _chooser.Accepts(peer);

    /// <summary>Runs the timers. Call it once per frame.</summary>
    public void Tick()
    {
        _gossip.SendDeferred();
        _heartbeats.Tick();
        if (_platform.NowMs < _maintenanceDueMs)
            return;
        _maintenanceDueMs = _platform.NowMs + MaintenanceMs;
        for (var i = _links.Count - 1; i >= 0; i--)
        {
            var link = _links.All[i];
            if (_platform.NowMs - link.LastReceivedMs > LinkTimeoutMs)
                Close(link, DisconnectReason.Timeout);
            else if (!link.IsDirect && link.Member.Dial == DialState.None && NeedsNoRelay(link.Member))
                Close(link, DisconnectReason.Replaced);
        }

        _members.ForgetSilent();
        _gossip.Expire();
        if (_chooser.FindSurplus() is { } surplus)
            Close(surplus, DisconnectReason.Replaced);
        _chooser.Choose();
        if (!_hasAnnouncedJoin && _links.Count > 0)
            _hasAnnouncedJoin = _gossip.Publish(GossipTopic.Join, Heartbeats.Introduction(_self, _name, Position));
    }

    /// <summary>Adds or updates a member that the server has named. Without a position, it counts as far.</summary>
    public void AddKnownPeer(PeerId peer, string name, MeshPosition? position)
    {
        if (peer == _self || peer.IsNone)
            return;
        var member = _members.Meet(peer, name);
        if (position is { } known)
            member.MoveTo(known);
    }

    /// <summary>A link has opened, dialled by either side. A direct link upgrades a relay.</summary>
    /// <returns>
    /// False if there is no slot, the peer is banned, or neither end needs the relay. The platform then closes it.
    /// </returns>
    public bool LinkOpened(PeerId peer, LinkKind kind)
    {
        if (!AcceptsLink(peer))
            return false;
        var member = _members.Meet(peer, "");
        if (member.Link is not { } link)
        {
            if (kind == LinkKind.Relay && NeedsNoRelay(member))
                return false;
            if (_chooser.IsFull)
                Close(_chooser.FindReplaceable(member)!, DisconnectReason.Replaced);
            link = member.Link = new PeerLink(member, _platform.NowMs);
            link.IsDialledAsLong = member.Dial != DialState.None && member.IsDialledAsLong;
            _links.All.Add(link);
        }

        if (kind == LinkKind.Direct)
        {
            link.IsDirect = true;
            link.IsConfirmed = false;
            link.RttMs = -1;
            member.Failures = 0;
            _chooser.EndDial(member);
        }

        link.HasRelay |= kind == LinkKind.Relay;
        _links.Send(link, Kind.PeerJoin, Heartbeats.Introduction(_self, _name, Position), Reliability.Reliable);
        _heartbeats.OnOpened(link);
        return true;
    }

    /// <summary>A link has closed. If the peer has a link of the other kind, that one takes over.</summary>
    public void LinkClosed(PeerId peer, LinkKind kind)
    {
        if (_links.Find(peer) is not { } link)
            return;
        link.IsDirect &= kind != LinkKind.Direct;
        link.HasRelay &= kind != LinkKind.Relay;
        if (!link.IsDirect && !link.HasRelay)
            Forget(link);
    }

    /// <summary>A dial has failed. It is repeated later, and a relay stays open meanwhile.</summary>
    /// <param name="peer">The dialled peer.</param>
    /// <param name="refused">Whether the peer has no free slot, which also closes the relay.</param>
    public void ConnectFailed(PeerId peer, bool refused = false)
    {
        if (_members.Find(peer) is not { } member)
            return;
        _chooser.FailDial(member);
        if (refused && member.Link is { IsDirect: false } link)
            Close(link, DisconnectReason.Full);
    }

    /// <summary>A peer has returned, so earlier failures say nothing. It is dialled again without a pause.</summary>
    public void ResetBackoff(PeerId peer)
    {
        if (_members.Find(peer) is not { Link: not { IsDirect: true } } member)
            return;
        _chooser.EndDial(member);
        member.Failures = 0;
        member.RetryMs = 0;
    }

    /// <summary>Sends a goodbye over all links, and closes them. The node can be used again.</summary>
    public void Leave()
    {
        var goodbye = new PeerLeave { Peer = _self }.ToArray();
        foreach (var link in _links.All)
            _links.Send(link, Kind.PeerLeave, goodbye, Reliability.Reliable);
        while (_links.Count > 0)
            Close(_links.All[^1], DisconnectReason.Leaving);
        _hasAnnouncedJoin = false;
    }

    /// <summary>Signs a message, and spreads it to all members. Links that open within 4 s get it too.</summary>
    /// <returns>False if it is longer than <see cref="GossipBytesMax"/>, or 64 wait for their signature.</returns>
    public bool Publish(GossipTopic topic, ReadOnlySpan<byte> body) => _gossip.Publish(topic, body);

    /// <summary>Sends inputs or a module's message to the platform of a linked peer. It does not allocate.</summary>
    /// <returns>False if the peer is not linked, the payload is too long, or the kind is not for hosts.</returns>
    public bool Send(PeerId peer, Kind kind, uint sequence, ReadOnlySpan<byte> payload, Reliability reliability)
    {
        if (!IsForHost(kind) || payload.Length > LinkTable.PayloadBytesMax || _links.Find(peer) is not { } link)
            return false;
        _links.Send(link, kind, payload, reliability, sequence);
        return true;
    }

    /// <summary>Sends a signal or a module's message to any member, through other peers. It may be lost.</summary>
    /// <returns>False if the payload is too long, or there is no link.</returns>
    public bool Route(PeerId target, Kind kind, ReadOnlySpan<byte> payload, ReadOnlySpan<byte> signature = default) =>
        _router.Send(target, kind, payload, signature);

    /// <summary>Handles one envelope from the authenticated peer at the other end of a link.</summary>
    public ReceiveResult Receive(PeerId from, ReadOnlySpan<byte> raw)
    {
        if (_links.Find(from) is not { } link)
        {
            Stats.Count(ReceiveResult.UnknownLink);
            return ReceiveResult.UnknownLink;
        }

        var nowMs = _platform.NowMs;
        link.TrafficBytes += raw.Length;
        if (!link.Bytes.TryTake(raw.Length, nowMs) || !link.Messages.TryTake(1, nowMs))
            return Count(link, ReceiveResult.RateLimited);
        if (raw.Length > LinkTable.EnvelopeBytesMax)
            return Count(link, ReceiveResult.TooLarge);
        if (EnvelopeCodec.TryRead(raw, out var envelope) != VerifyError.None)
            return Count(link, ReceiveResult.Malformed);
        link.LastReceivedMs = link.Member.LastSeenMs = nowMs;
        var result = Count(link, Dispatch(link, envelope, raw));
        if (!link.IsConfirmed && link.Member.Link == link)
        {
            link.IsConfirmed = true;
            _gossip.SendBacklog(link);
        }

        return result;
    }

    /// <inheritdoc cref="Heartbeats.Probe"/>
    internal void Probe(uint id) => _heartbeats.Probe(id);

    private static bool IsForHost(Kind kind) =>
        kind is Kind.Inputs or Kind.Motion or Kind.SignedInputs or Kind.ContentShare;

    private ReceiveResult Dispatch(PeerLink link, in EnvelopeView envelope, ReadOnlySpan<byte> raw)
    {
        var kind = envelope.Header.Kind;
        // A message that the server has relayed has a target too, but no hops left.
        if (envelope.HasTarget && (kind == Kind.Signal || (kind == Kind.ContentShare && envelope.Header.Ttl > 0)))
            return _router.Receive(link, envelope, raw);
        if (envelope.HasSender && envelope.Sender != link.Peer)
            return ReceiveResult.Forged;
        if (envelope.HasTarget && envelope.Target != _self)
            return ReceiveResult.Ignored;
        if (IsForHost(kind))
        {
            _platform.ReceiveDirect(link.Peer, kind, envelope.Header.Sequence, envelope.Payload);
            return ReceiveResult.Accepted;
        }

        return kind switch
        {
            Kind.Gossip => _gossip.Receive(link, envelope),
            Kind.Heartbeat => _heartbeats.Receive(link, envelope.Payload),
            Kind.PeerJoin => ReceiveIntroduction(link, envelope.Payload),
            Kind.PeerLeave => ReceiveGoodbye(link, envelope.Payload),
            _ => ReceiveResult.UnexpectedKind,
        };
    }

    private ReceiveResult ReceiveIntroduction(PeerLink link, ReadOnlySpan<byte> payload)
    {
        if (PeerJoinView.TryRead(payload, out var join) != VerifyError.None)
            return ReceiveResult.Malformed;
        if (join.NameUtf8.Length > 4 * MemberTable.NameLengthMax)
            return ReceiveResult.TooLarge;
        if (join.Peer == _self || join.Peer.IsNone)
            return ReceiveResult.Ignored;
        if (!link.Introductions.TryTake(1, _platform.NowMs))
            return ReceiveResult.RateLimited;
        // A linked peer speaks for itself.
        if (join.Peer == link.Peer || !IsLinked(join.Peer))
            AddKnownPeer(join.Peer, join.Name, new MeshPosition(join.X, join.Y, join.Z));
        if (join.Peer != link.Peer)
            _members.Find(join.Peer)!.IntroducedBy = link.Peer;
        return ReceiveResult.Accepted;
    }

    private ReceiveResult ReceiveGoodbye(PeerLink link, ReadOnlySpan<byte> payload)
    {
        if (PeerLeaveView.TryRead(payload, out var view) != VerifyError.None)
            return ReceiveResult.Malformed;
        if (view.Peer != link.Peer)
            return ReceiveResult.Forged;
        Close(link, DisconnectReason.Leaving);
        _chooser.EndDial(link.Member);
        _members.Forget(link.Member);
        return ReceiveResult.Accepted;
    }

    /// <summary>Returns whether to forward the message.</summary>
    private bool DeliverGossip(Gossip gossip, PeerLink from)
    {
        var topic = (GossipTopic)gossip.Topic;
        var body = gossip.Body.Span;
        if (!_platform.ReceiveGossip(gossip.Origin, topic, body))
            return false;
        _router.Learn(gossip.Origin, from.Peer);
        if (topic == GossipTopic.Join)
            return ReceiveJoin(gossip.Origin, body, from);
        Stats.GossipDelivered++;
        return true;
    }

    private bool ReceiveJoin(PeerId origin, ReadOnlySpan<byte> body, PeerLink from)
    {
        // The name takes up to four bytes for each character.
        const int BodyBytesMax = 512;
        if (body.Length > BodyBytesMax || PeerJoinView.TryRead(body, out var join) != default || join.Peer != origin)
            return false;
        if (!IsLinked(origin) && from.Introductions.TryTake(1, _platform.NowMs))
            AddKnownPeer(origin, join.Name, new MeshPosition(join.X, join.Y, join.Z));
        // Origins are free, so the link pays.
        return from.ForwardedJoins.TryTake(1, _platform.NowMs);
    }

    /// <summary>Counts a result, and bans a peer that has sent too many invalid envelopes.</summary>
    private ReceiveResult Count(PeerLink link, ReceiveResult result)
    {
        Stats.Count(result);
        // Excess is cheap to drop, and an honest burst must not cost the link.
        var isInvalid = result is >= ReceiveResult.Malformed and not ReceiveResult.RateLimited;
        if (isInvalid && link.Penalize(_platform.NowMs) && link.Member.Link == link)
        {
            link.Member.BannedUntilMs = _platform.NowMs + BanMs;
            Close(link, DisconnectReason.Misbehaving);
        }

        return result;
    }

    private bool NeedsNoRelay(Member member) => IsWellLinked && member.DirectLinks >= LinkChooser.WellLinkedMin;

    private void Close(PeerLink link, DisconnectReason reason)
    {
        Forget(link);
        _platform.Disconnect(link.Peer, reason);
    }

    private void Forget(PeerLink link)
    {
        link.Member.Link = null;
        _links.All.Remove(link);
    }
}
