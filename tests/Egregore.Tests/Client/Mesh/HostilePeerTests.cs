using Egregore.Client.Core.Mesh;
using Egregore.Protocol;

namespace Egregore.Client.Core.Tests;

public sealed class HostilePeerTests
{
    private static readonly PeerId Mallory = new(2, 1);

    private readonly TestMesh _mesh = new();
    private readonly MeshPeer _peer;

    public HostilePeerTests()
    {
        _peer = _mesh.Add();
        Node.LinkOpened(Mallory, LinkKind.Direct);
    }

    private MeshNode Node => _peer.Node;

    [Fact]
    public void Each_refusal_has_its_reason()
    {
        var inputs = TestMesh.Envelope(Kind.Inputs, new byte[8]);
        Assert.Equal(ReceiveResult.UnknownLink, Node.Receive(new PeerId(3, 1), inputs));
        Assert.Equal(1, Node.Stats.Received(ReceiveResult.UnknownLink));
        Assert.Equal(ReceiveResult.TooLarge, Node.Receive(Mallory, new byte[40_000]));
        Assert.Equal(ReceiveResult.Malformed, Node.Receive(Mallory, [1, 2, 3]));
        Assert.Equal(ReceiveResult.UnexpectedKind, Receive(Kind.Welcome, []));
        Assert.Equal(ReceiveResult.UnexpectedKind, Receive(Kind.Batch, []));
        Assert.Equal(ReceiveResult.Malformed, Receive(Kind.Gossip, []));
    }

    [Fact]
    public void Too_many_invalid_messages_close_the_link_and_ban_the_peer_for_a_minute()
    {
        for (var i = 0; i < 20; i++)
            Node.Receive(Mallory, [1, 2, 3]);

        Assert.Equal([(Mallory, DisconnectReason.Misbehaving)], _peer.Disconnects);
        _mesh.NowMs += 30_000;
        Assert.Equal((0, false), (Node.LinkCount, Node.AcceptsLink(Mallory)));
        _mesh.NowMs += 31_000;
        Assert.True(Node.AcceptsLink(Mallory));
    }

    [Fact]
    public void A_flood_is_dropped_but_does_not_cost_the_link()
    {
        for (var i = 0; i < 5_000; i++)
            Receive(Kind.Inputs, []);

        Assert.Equal((2_000, 3_000), (_peer.Direct.Count, Node.Stats.Received(ReceiveResult.RateLimited)));
        Assert.Equal(1, Node.LinkCount);
    }

    [Fact]
    public void Invented_members_stay_within_the_bound()
    {
        for (ulong i = 0; i < 5_000; i++, _mesh.NowMs += 20)
        {
            var join = new PeerJoin
            {
                Peer = new PeerId(i + 100, 5),
                X = int.MinValue,
                Z = int.MaxValue,
            };
            Receive(Kind.PeerJoin, join.ToArray());
            Node.Tick();
        }

        Assert.Equal((MeshNode.MembersMax, true), (Node.MemberCount, Node.IsLinked(Mallory)));
        Assert.InRange(_peer.Dials.Count, 1, 100);
    }

    [Fact]
    public void A_sender_or_a_goodbye_must_be_the_links_own_peer()
    {
        var other = new PeerId(9, 9);
        Node.LinkOpened(other, LinkKind.Direct);
        byte[][] forgeries =
        [
            TestMesh.Envelope(Kind.Signal, new byte[4], ttl: 3, sender: other, target: _peer.Id),
            TestMesh.Envelope(Kind.Heartbeat, new Heartbeat().ToArray(), sender: other),
            TestMesh.Envelope(Kind.PeerLeave, new PeerLeave { Peer = other }.ToArray()),
        ];

        Assert.All(forgeries, forgery => Assert.Equal(ReceiveResult.Forged, Node.Receive(Mallory, forgery)));
        Assert.Equal((0, 2), (_peer.Routed.Count, Node.LinkCount));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    [InlineData(4)]
    public void Random_and_mutated_envelopes_do_no_harm(int seed)
    {
        var (random, line, corpus) = (new Random(seed), _mesh.Line(2), new List<byte[]>());
        var (victim, sender) = (line[0], line[1]);
        _mesh.Arriving = (_, message) => corpus.Add(message);
        sender.Node.Publish(GossipTopic.Module, new byte[50]);
        sender.Node.Send(victim.Id, Kind.Inputs, 1, new byte[24], Reliability.Unreliable);
        sender.Node.Route(victim.Id, Kind.Signal, new byte[9]);
        _mesh.Run(6_000);
        victim.IsRecording = false;

        // A second between two messages forgives each invalid one, so the link stays open.
        for (var i = 0; i < 20_000; i++, _mesh.NowMs += 1_000, victim.ClockAheadMs -= 1_000)
        {
            var bytes = corpus[random.Next(corpus.Count)].ToArray();
            for (var flips = random.Next(4) == 0 ? bytes.Length : random.Next(1, 6); flips > 0; flips--)
                bytes[random.Next(bytes.Length)] = (byte)random.Next(256);
            victim.Node.LinkOpened(sender.Id, LinkKind.Relay);
            victim.Node.Receive(sender.Id, random.Next(5) == 0 ? bytes.AsSpan(..random.Next(bytes.Length)) : bytes);
            victim.Node.Tick();
            victim.AnswerCrypto();
        }

        Assert.InRange(victim.Node.Stats.Received(ReceiveResult.Malformed), 1_000, 20_000);
        Assert.InRange(victim.Node.MemberCount, 0, MeshNode.MembersMax);
    }

    private ReceiveResult Receive(Kind kind, byte[] payload) => Node.Receive(Mallory, TestMesh.Envelope(kind, payload));
}
