using Egregore.Client.Core.Mesh;
using Egregore.Protocol;

namespace Egregore.Client.Core.Tests;

public sealed class GossipTests
{
    private static readonly byte[] Body = [1, 2, 3];
    private static readonly PeerId First = new(2, 1);
    private static readonly PeerId Second = new(3, 1);
    private static readonly PeerId Third = new(4, 1);

    private readonly TestMesh _mesh = new();
    private readonly MeshPeer _origin;
    private readonly MeshPeer _peer;

    public GossipTests()
    {
        (_origin, _peer) = (_mesh.Add(), _mesh.Add());
        _origin.Node.LinkOpened(First, LinkKind.Direct);
        foreach (var link in new[] { First, Second, Third })
            _peer.Node.LinkOpened(link, LinkKind.Direct);
    }

    [Fact]
    public void A_message_reaches_each_node_of_a_ring_once_although_a_link_loses_it()
    {
        var ring = _mesh.Line(20);
        _mesh.Link(ring[^1], ring[0]);
        _mesh.Link(ring[5], ring[15]);
        _mesh.Cut(ring[0], ring[1]);

        Assert.True(ring[0].Node.Publish(GossipTopic.Module, Body));
        _mesh.Deliver();

        Assert.Empty(ring[0].Gossip);
        Assert.All(ring[1..], peer => Assert.Equal(ring[0].Id, Assert.Single(peer.Gossip).Origin));
    }

    [Fact]
    public void A_message_is_delivered_and_forwarded_only_when_it_is_verified_and_only_once()
    {
        var message = Publish(Body);
        Assert.Equal(ReceiveResult.Accepted, _peer.Node.Receive(First, message));
        Assert.Equal(ReceiveResult.Ignored, _peer.Node.Receive(Second, message));
        Assert.Equal((0, 0), (_peer.Gossip.Count, _peer.SentOf(Kind.Gossip).Count));

        _peer.AnswerCrypto();

        Assert.Equal(ReceiveResult.Ignored, _peer.Node.Receive(Third, message));
        Assert.Equal(Body, Assert.Single(_peer.Gossip).Body);
        Assert.Equal(message, Assert.Single(_peer.SentOf(Kind.Gossip)));
        Assert.Single(_peer.SentOf(Kind.Gossip, Third));
    }

    [Fact]
    public void A_dense_node_defers_some_copies_and_drops_those_that_its_peers_send_first()
    {
        PeerId[] peers = [Second, Third, .. Enumerable.Range(0, 8).Select(i => new PeerId(9, (ulong)i))];
        foreach (var peer in peers)
            _peer.Node.LinkOpened(peer, LinkKind.Direct);
        var message = Publish(Body);
        _peer.Node.Receive(First, message);
        _peer.AnswerCrypto();
        var deferred = Array.FindAll(peers, peer => _peer.SentOf(Kind.Gossip, peer).Count == 0);
        Assert.InRange(deferred.Length, 4, 6);

        _peer.Node.Receive(deferred[0], message);
        _mesh.NowMs += 60;
        _peer.Node.Tick();

        Assert.All(peers, peer => Assert.Equal(peer == deferred[0] ? 0 : 1, _peer.SentOf(Kind.Gossip, peer).Count));
    }

    [Fact]
    public void An_altered_or_unsigned_message_is_refused()
    {
        var (gossip, time, signature) = Parse(Publish(Body));
        Gossip[] forgeries =
        [
            gossip with
            {
                Body = new byte[] { 9 },
            },
            gossip with
            {
                Origin = Second,
            },
            gossip with
            {
                Topic = (byte)GossipTopic.Chat,
            },
            gossip with
            {
                PublicKey = _peer.PublicKey,
            },
        ];

        Assert.All(forgeries, forgery => Assert.Equal(ReceiveResult.Forged, Receive(forgery, time, signature)));
        Assert.Equal(ReceiveResult.Forged, Receive(gossip, time, null));
        Assert.Equal(ReceiveResult.Forged, Receive(gossip, time + 1, signature));
        Assert.Equal(ReceiveResult.BadTime, Receive(gossip, time + (100_000UL << 16), signature));
        _peer.AnswerCrypto();
        Assert.Empty(_peer.Gossip);
    }

    [Fact]
    public void A_forged_copy_that_comes_first_counts_against_its_link_and_does_not_keep_the_true_one_out()
    {
        var message = Publish(Body);
        var (gossip, time, _) = Parse(message);

        Receive(gossip, time, _peer.Key.Sign(Body));
        _peer.Node.Receive(Second, message);
        _peer.AnswerCrypto();

        Assert.Single(_peer.Gossip);
        Assert.Equal(1, _peer.Node.Stats.Received(ReceiveResult.Forged));
    }

    [Fact]
    public void Twenty_false_signatures_close_the_link()
    {
        var (gossip, time, _) = Parse(Publish(Body));
        for (var i = 0; i < 20; i++)
            Receive(gossip, time, _peer.Key.Sign([(byte)i]));

        _peer.AnswerCrypto();

        Assert.Equal([(First, DisconnectReason.Misbehaving)], _peer.Disconnects);
    }

    [Fact]
    public void Waiting_verifications_are_bounded_for_each_link_and_expire()
    {
        for (var i = 0; i < 70; i++)
            _peer.Node.Receive(First, Publish(Body));
        Assert.Equal(64, _peer.Crypto.Count);
        Assert.Equal(ReceiveResult.Accepted, _peer.Node.Receive(Second, Publish(Body)));

        _mesh.NowMs += 10_000;
        _peer.Node.Tick();

        Assert.Equal(ReceiveResult.Accepted, _peer.Node.Receive(First, Publish(Body)));
    }

    [Fact]
    public void Own_messages_are_bounded_in_size_and_while_they_wait_for_a_signature()
    {
        Assert.False(_peer.Node.Publish(GossipTopic.Module, new byte[MeshNode.GossipBytesMax + 1]));
        Assert.Equal(64, Enumerable.Range(0, 70).Count(_ => _peer.Node.Publish(GossipTopic.Module, Body)));

        _mesh.NowMs += 10_000;
        _peer.Node.Tick();

        Assert.True(_peer.Node.Publish(GossipTopic.Module, Body));
    }

    [Fact]
    [Trait("Suite", "Full")]
    public void The_cache_of_ids_is_bounded_and_a_later_replay_is_too_old()
    {
        var first = Publish(Body);
        for (var i = 0; i < 4_100; i++, _mesh.NowMs += 25)
        {
            _peer.Node.Receive(First, i == 0 ? first : Publish(Body));
            _peer.AnswerCrypto();
        }

        Assert.Equal(4_096, _peer.Node.SeenCount);
        Assert.Equal(ReceiveResult.Ignored, _peer.Node.Receive(Second, first));
    }

    [Fact]
    public void Forwarding_leaves_half_of_a_links_rate_for_other_messages()
    {
        for (var i = 0; i < 60; i++)
        {
            _peer.Node.Receive(First, Publish(new byte[MeshNode.GossipBytesMax]));
            _peer.AnswerCrypto();
        }

        Assert.Equal((60, 31), (_peer.Gossip.Count, _peer.SentOf(Kind.Gossip, Second).Count));
    }

    [Fact]
    public void Few_copies_are_forwarded_through_the_server_and_each_relay_gets_some()
    {
        PeerId[] relays = [new(5, 1), new(6, 1), new(7, 1)];
        Array.ForEach(relays, relay => _peer.Node.LinkOpened(relay, LinkKind.Relay));
        // It announces its own join within a second, which is not a forwarded copy.
        _mesh.NowMs += 1_000;
        _peer.Node.Tick();
        _peer.AnswerCrypto();
        _peer.Sent.Clear();

        for (var i = 0; i < 600; i++, _mesh.NowMs += 10)
        {
            _peer.Node.Receive(First, Publish(Body));
            _peer.AnswerCrypto();
            _peer.Node.Tick();
        }

        var copies = Array.ConvertAll(relays, relay => _peer.SentOf(Kind.Gossip, relay).Count);
        _mesh.NowMs += 60;
        _peer.Node.Tick();
        Assert.Equal(600, _peer.SentOf(Kind.Gossip, Second).Count);
        Assert.InRange(copies.Sum(), 470, 480);
        Assert.All(copies, count => Assert.InRange(count, 50, 400));
    }

    [Fact]
    public void Joins_are_charged_to_the_link_that_brings_them()
    {
        var line = _mesh.Line(3);
        var copies = 0;
        _mesh.Deliver();
        _mesh.Arriving = (receiver, _) => copies += receiver == line[2] ? 1 : 0;
        for (var i = 0; i < 200; i++)
        {
            line[0].Node.Publish(GossipTopic.Join, Heartbeats.Introduction(line[0].Id, "Mallory", default));
            _mesh.Deliver();
        }

        Assert.InRange(copies, 60, 66);
    }

    [Fact]
    public void What_the_host_refuses_is_not_forwarded()
    {
        var line = _mesh.Line(3);
        line[1].AcceptsGossip = false;

        line[0].Node.Publish(GossipTopic.Module, Body);
        _mesh.Run(3_000);

        Assert.Equal((1, 0), (line[1].Gossip.Count, line[2].Gossip.Count));
    }

    [Theory]
    [InlineData(2_000, 1)]
    [InlineData(6_000, 0)]
    public void A_new_link_gets_the_nodes_recent_messages(int laterMs, int received)
    {
        var (a, b) = (_mesh.Add(), _mesh.Add());
        a.Node.Publish(GossipTopic.Module, Body);
        _mesh.Run(laterMs);

        _mesh.Link(a, b);
        _mesh.Deliver();

        Assert.Equal(received, b.Gossip.Count);
    }

    private static (Gossip Gossip, ulong Time, byte[] Signature) Parse(byte[] message)
    {
        EnvelopeCodec.TryRead(message, out var view);
        Gossip.TryRead(view.Payload, out var gossip);
        return (gossip!, view.Time, view.Signature.ToArray());
    }

    private byte[] Publish(byte[] body)
    {
        _origin.Sent.Clear();
        _origin.Node.Publish(GossipTopic.Module, body);
        Assert.Empty(_origin.Sent);
        _origin.AnswerCrypto();
        return Assert.Single(_origin.Sent).Envelope;
    }

    private ReceiveResult Receive(Gossip gossip, ulong time, byte[]? signature) =>
        _peer.Node.Receive(First, TestMesh.Envelope(Kind.Gossip, gossip.ToArray(), time: time, signature: signature));
}
