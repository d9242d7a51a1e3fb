using Egregore.Client.Core.Mesh;
using Egregore.Protocol;

namespace Egregore.Client.Core;

/// <summary>
/// The client's links to other players, in a game that uses the mesh. It hosts the <see cref="MeshNode"/>, and carries
/// out its decisions by <see cref="Signalling"/> and the server's relay.
/// </summary>
internal sealed class PeerNetwork : IMeshPlatform
{
    /// <summary>The interval between two reports of the links, for the server's console.</summary>
    private const int ReportMs = 30_000;

    /// <summary>The first report has no links yet, so the second one follows sooner.</summary>
    private const int SecondReportMs = 5_000;

    // In a rollback room, offers to a player who cannot link would otherwise keep the server busy.
    private const int RollbackRetryMsMax = 120_000;
    private const int RollbackNearLinks = ProtocolLimits.RollbackLinksMax - LinkChooser.LongLinksWanted;

    private readonly ClientContext _context;
    private readonly ServerSession _server;
    private readonly PlatformCrypto _crypto;
    private readonly NeighbourTable _neighbours;
    private long _reportedMs;
    private long _reportDueMs;

    public PeerNetwork(
        ClientContext context,
        ServerSession server,
        PlatformCrypto crypto,
        NeighbourTable neighbours,
        string name,
        ulong seed
    )
    {
        _context = context;
        _server = server;
        _crypto = crypto;
        _neighbours = neighbours;
        // In a rollback room, every player needs the inputs of all others, so it links to as many as it may.
        Mesh = context.World.IsRollback
            ? new MeshNode(this, name, seed, RollbackNearLinks, RollbackRetryMsMax)
            : new MeshNode(this, name, seed, MeshNode.NearLinksDefault, MeshNode.RetryMsMaxDefault);
        Guard = new RelayGuard(context.Motion.TickRateHz);
        Permissions = new LinkPermissions(context, server, neighbours, Mesh);
        var sender = new SignalSender(context, server, new CryptoQueue(crypto), Mesh, Permissions, Guard);
        Signalling = new Signalling(context, server, Mesh, Permissions, neighbours, sender, (uint)(seed >> 32) | 1);
        Relay = new ServerRelay(context, server, Mesh, Permissions, Signalling, Guard);
    }

    public MeshNode Mesh { get; }

    public RelayGuard Guard { get; }

    public LinkPermissions Permissions { get; }

    public Signalling Signalling { get; }

    public ServerRelay Relay { get; }

    /// <summary>Set once, after the parts that send through this one have been created.</summary>
    public PeerMessages Messages { private get; set; } = null!;

    long IMeshPlatform.NowMs => _context.NowMs;

    long IMeshPlatform.ServerTimeMs => _server.TimeMs;

    ushort IMeshPlatform.ServerRttMs => _server.WireRttMs;

    ReadOnlyMemory<byte> IMeshPlatform.PublicKey => _context.PublicKey;

    public bool IsDirect(PeerId peer) => Signalling.IsDirect(peer);

    /// <summary>Call it once per frame, with the player's position, by which the mesh chooses its near links.</summary>
    public void Tick(Position player)
    {
        Mesh.Position = new MeshPosition(player.RawX, player.RawY, player.RawZ);
        Permissions.Tick();
        Mesh.Tick();
        Relay.OpenQueued();
        Signalling.FailRefusedDials();
    }

    /// <summary>The server has named a player that has come into range.</summary>
    public void OnIntroduced(Protocol.Neighbour player)
    {
        Signalling.OnIntroduced(player.Peer);
        Permissions.Introduce(player.Peer, player.RefusesLinks);
        if (Permissions.HasMesh)
            Mesh.AddKnownPeer(player.Peer, player.Name, new MeshPosition(player.X, player.Y, player.Z));
    }

    /// <summary>The server cannot relay to a peer, which has left. Only a direct link keeps it a neighbour.</summary>
    public void OnPeerLeft(PeerId peer)
    {
        Mesh.LinkClosed(peer, LinkKind.Relay);
        Mesh.ConnectFailed(peer, refused: true);
        if (!IsDirect(peer))
            ForgetUnseen(peer);
    }

    /// <summary>Closes the direct link and the relay to a peer.</summary>
    public void Close(PeerId peer)
    {
        Signalling.HangUp(peer);
        Mesh.LinkClosed(peer, LinkKind.Direct);
        Mesh.LinkClosed(peer, LinkKind.Relay);
    }

    /// <summary>Tells the server which links are open, how they perform, and whose inputs are ignored.</summary>
    public void ReportLinksIfDue(Func<PeerId, bool> isDistrusted)
    {
        if (!Permissions.HasMesh || _context.NowMs < _reportDueMs)
            return;
        var seconds = (_context.NowMs - _reportedMs) / 1_000.0;
        _reportDueMs = _context.NowMs + (_reportDueMs == 0 ? SecondReportMs : ReportMs);
        _reportedMs = _context.NowMs;
        var links = new MeshLink[Mesh.LinkCount];
        for (var i = 0; i < links.Length; i++)
        {
            var link = Mesh.Links[i];
            links[i] = new MeshLink(
                link.Peer,
                (uint)(link.TakeTrafficBytes() / seconds),
                (ushort)Math.Max(0, link.RttMs),
                link.Kind == LinkKind.Relay ? LinkType.Relay
                    : isDistrusted(link.Peer) ? LinkType.Silent
                    : LinkType.Direct
            );
        }

        _server.Send(Kind.MeshReport, new MeshReport { Links = [.. links] }.ToArray());
    }

    void IMeshPlatform.Send(PeerId peer, ReadOnlySpan<byte> envelope, Reliability reliability)
    {
        var channel = reliability == Reliability.Reliable ? LinkChannel.Reliable : LinkChannel.Motion;
        if (IsDirect(peer))
            _context.Platform.SendLink(peer, channel, envelope);
        else
            Relay.Send(peer, envelope);
    }

    bool IMeshPlatform.MayConnect(PeerId peer) => Permissions.Allows(peer) && Permissions.IsWorthLinking(peer);

    void IMeshPlatform.Connect(PeerId peer)
    {
        // A well-linked client gets the peer's gossip through others until the direct link is open.
        if (!Mesh.IsWellLinked)
            Relay.QueueOpen(peer);
        Signalling.Dial(peer);
    }

    void IMeshPlatform.Disconnect(PeerId peer, DisconnectReason reason)
    {
        if (!Signalling.IsMeeting(peer))
            Signalling.HangUp(peer);
        if (reason == DisconnectReason.Leaving)
            ForgetUnseen(peer);
    }

    void IMeshPlatform.Sign(ReadOnlySpan<byte> bytes, Action<ReadOnlyMemory<byte>> then) => _crypto.Sign(bytes, then);

    void IMeshPlatform.Verify(
        ReadOnlySpan<byte> key,
        ReadOnlySpan<byte> signature,
        ReadOnlySpan<byte> bytes,
        Action<bool> then
    ) => _crypto.Verify(key, signature, bytes, then);

    bool IMeshPlatform.ReceiveGossip(PeerId origin, GossipTopic topic, ReadOnlySpan<byte> body) =>
        !_neighbours.IsRemoved(origin) && Messages.ReceiveGossip(origin, topic, body);

    void IMeshPlatform.ReceiveDirect(PeerId from, Kind kind, uint sequence, ReadOnlySpan<byte> payload) =>
        Messages.ReceiveFromLink(from, IsDirect(from), kind, sequence, payload);

    void IMeshPlatform.ReceiveRouted(PeerId sender, Kind kind, ReadOnlySpan<byte> payload, ReadOnlySpan<byte> signature)
    {
        if (kind == Kind.Signal)
            Signalling.ReceiveSigned(sender, payload, signature);
        else
            Messages.ReceiveRouted(sender, payload);
    }

    void IMeshPlatform.OnMemberJoined(PeerId peer, string name)
    {
        // The server's name stands. A link can open without one, and a peer can claim any.
        if (_neighbours.Find(peer) is { IsInSight: false, Name: "" } neighbour)
            neighbour.Name = name;
    }

    /// <summary>Only the server can take a player out of sight, or a false goodbye would hide a cheater.</summary>
    private void ForgetUnseen(PeerId peer)
    {
        if (_neighbours.Find(peer) is { IsInSight: false } neighbour)
            _neighbours.Forget(neighbour);
    }
}
