using Egregore.Content.Sharing;
using Egregore.Mesh;
using Egregore.Modules;
using Egregore.Wire;

namespace Egregore.Simulation.Sharing;

/// <summary>
/// A player who shares things: hosts a <see cref="ContentClient"/> over the mesh as a participant does.
/// </summary>
internal class SharingPlayer(SharingRun run, VirtualKey key) : IPeerProgram, IClientHost
{
    private const byte Topic = 2;
    private const string PartName = "content";
    private const int TickUs = 50_000;

    private SimulationRandom _random = new(key.Peer.Low);
    private VirtualPeer? _peer;

    public VirtualKey Key => key;

    public ContentClient Part { get; } = new(run.Options);

    public VirtualPeer Peer => _peer!;

    public PeerId Self => key.Peer;

    public ReadOnlyMemory<byte> PublicKey => key.PublicKey;

    public long NowMs => Peer.NowMs;

    public IReadOnlyList<PeerId> Players
    {
        get
        {
            var members = new MeshMember[Peer.Node.MemberCount];
            Peer.Node.CopyMembers(members);
            return [.. members.Select(member => member.Peer)];
        }
    }

    public IReadOnlyList<PeerId> Linked
    {
        get
        {
            var links = new LinkStats[Peer.Node.LinkCount];
            Peer.Node.CopyLinks(links);
            return [.. links.Select(link => link.Peer)];
        }
    }

    protected SharingRun Run => run;

    public void Begin(VirtualPeer peer)
    {
        _peer = peer;
        Start();
    }

    public int WeightOf(PeerId player) => 1;

    public int Random(int exclusiveMax) => _random.Next(exclusiveMax);

    public bool Publish(ReadOnlySpan<byte> message)
    {
        var sent = Peer.Node.Publish(Topic, Pack(message), NowMs);
        run.Network.Schedule(Peer);
        return sent is SendResult.Sent or SendResult.NoLink;
    }

    public bool Send(PeerId player, ReadOnlySpan<byte> message) =>
        Peer.Node.Send(player, Kind.ContentShare, 0, Pack(message), Reliability.Reliable) == SendResult.Sent;

    public bool Route(PeerId player, ReadOnlySpan<byte> message)
    {
        var sent = Peer.Node.SendAcross(player, Pack(message));
        run.Network.Schedule(Peer);
        return sent == SendResult.Sent;
    }

    public void Sign(ReadOnlySpan<byte> bytes, Action<ReadOnlyMemory<byte>> then)
    {
        var signature = key.Sign(bytes);
        run.Network.Later(Peer, IPeerProgram.SignatureUs, () => then(signature));
    }

    public void Verify(
        ReadOnlySpan<byte> publicKey,
        ReadOnlySpan<byte> signature,
        ReadOnlySpan<byte> bytes,
        Action<bool> then
    )
    {
        var isRight = VirtualKey.Verify(publicKey, signature, bytes);
        run.Network.Later(Peer, IPeerProgram.SignatureUs, () => then(isRight));
    }

    public void Save(ReadOnlySpan<byte> state) { }

    public void Emit(ReadOnlySpan<byte> news) { }

    public GossipVerdict Judge(in GossipMessage message) =>
        message.Topic != Topic || Receive(message.Origin, message.Body, isDirect: false)
            ? GossipVerdict.Accept
            : GossipVerdict.Ignore;

    public void DeliverDirect(PeerId from, Kind kind, ReadOnlySpan<byte> payload)
    {
        if (kind == Kind.ContentShare)
            Receive(from, payload, isDirect: true);
    }

    public void DeliverRouted(PeerId from, ReadOnlySpan<byte> payload, int hops)
    {
        run.Routed(hops);
        if (ContentShareView.TryRead(payload, out var share) == VerifyError.None)
            HearRouted(from, share.Body);
    }

    public void StateChanged(string key) => run.StateChanged(this, key);

    protected virtual void Start()
    {
        Part.Start(this);
        Part.Accepted += creation => run.Accepted(this, ContentId.Of(creation.ToArray()));
        run.Network.Later(Peer, Random(TickUs), Tick);
    }

    /// <summary>Returns whether it passes the message on.</summary>
    protected virtual bool Hear(PeerId from, ReadOnlySpan<byte> message, bool isDirect) =>
        Part.Receive(from, message, isDirect);

    protected virtual void HearRouted(PeerId from, ReadOnlySpan<byte> message) => Part.ReceiveRouted(from, message);

    private bool Receive(PeerId from, ReadOnlySpan<byte> message, bool isDirect) =>
        ContentShareView.TryRead(message, out var share) == VerifyError.None && Hear(from, share.Body, isDirect);

    private void Tick()
    {
        Part.Tick();
        run.Network.Later(Peer, TickUs, Tick);
    }

    private static byte[] Pack(ReadOnlySpan<byte> message) =>
        new ContentShare { Id = PartName, Body = message.ToArray() }.ToArray();
}
