using Egregore.Client.Core.Mesh;
using Egregore.Protocol;

namespace Egregore.Client.Core.Tests;

public sealed class RoutingTests
{
    private readonly TestMesh _mesh = new();

    [Fact]
    public void Sending_and_receiving_inputs_does_not_allocate()
    {
        var (peer, other, inputs) = (_mesh.Add(), new PeerId(2, 1), new byte[24]);
        peer.IsRecording = false;
        peer.Node.LinkOpened(other, LinkKind.Direct);
        var envelope = TestMesh.Envelope(Kind.Inputs, inputs);
        Exchange(200);

        var before = GC.GetAllocatedBytesForCurrentThread();
        var accepted = Exchange(2_000);

        Assert.Equal(0, GC.GetAllocatedBytesForCurrentThread() - before);
        Assert.Equal(2_000, accepted);

        int Exchange(int ticks)
        {
            var count = 0;
            for (var tick = 0u; tick < ticks; tick++, _mesh.NowMs += 50)
            {
                var isSent = peer.Node.Send(other, Kind.Inputs, tick, inputs, Reliability.Unreliable);
                count += isSent && peer.Node.Receive(other, envelope) == ReceiveResult.Accepted ? 1 : 0;
            }

            return count;
        }
    }

    [Fact]
    public void A_host_sends_only_its_own_kinds_and_only_to_linked_peers()
    {
        var line = _mesh.Line(3);
        Assert.True(line[0].Node.Send(line[1].Id, Kind.SignedInputs, 1, new byte[40], Reliability.Reliable));
        Assert.False(line[0].Node.Send(line[1].Id, Kind.Heartbeat, 1, [], Reliability.Reliable));
        Assert.False(line[0].Node.Send(line[2].Id, Kind.Inputs, 1, [], Reliability.Reliable));
        _mesh.Deliver();
        Assert.Equal([Kind.SignedInputs], line[1].Direct);
    }

    [Fact]
    public void A_signal_crosses_three_links()
    {
        var line = _mesh.Line(5);

        Assert.True(line[0].Node.Route(line[3].Id, Kind.Signal, [1, 2, 3]));
        line[0].Node.Route(line[4].Id, Kind.Signal, [1]);
        _mesh.Deliver();

        var (sender, payload) = Assert.Single(line[3].Routed);
        Assert.Equal(line[0].Id, sender);
        Assert.Equal([1, 2, 3], payload);
        Assert.Empty(line[4].Routed);
    }

    [Theory]
    [InlineData(Kind.Signal, 3)]
    [InlineData(Kind.ContentShare, MeshNode.RouteHopsMax)]
    public void Large_messages_for_nobody_cost_the_forwarders_little(Kind kind, byte ttl)
    {
        const int Seconds = 60;
        var (honest, mallory) = (Enumerable.Range(0, 7).Select(_ => _mesh.Add()).ToArray(), _mesh.Add());
        foreach (var (index, peer) in honest.Index())
            Array.ForEach([.. honest[..index], mallory], other => _mesh.Link(peer, other));
        var (payload, buffer, sequence) = (new byte[32_000], new byte[33_000], 0u);

        for (var i = 0; i < 15 * Seconds; i++, _mesh.Run(66, stepMs: 66))
        {
            foreach (var peer in honest)
            {
                var length = EnvelopeCodec.Write(buffer, kind, ++sequence, payload, ttl, mallory.Id, new PeerId(9, 9));
                peer.Node.Receive(mallory.Id, buffer.AsSpan(0, length));
            }
        }

        // A linked player of Football uploads 44 kB a second.
        Assert.InRange(honest.Average(peer => peer.Node.Stats.BytesOut) / Seconds, 1_000, 32_000);
    }

    [Theory]
    [InlineData(Kind.Signal)]
    [InlineData(Kind.ContentShare)]
    public void Nothing_is_forwarded_through_the_server_which_would_name_the_forwarder_as_its_sender(Kind kind)
    {
        var (line, bob, arrived) = (_mesh.Line(2), _mesh.Add(), new List<MeshPeer>());
        _mesh.Link(line[1], bob, LinkKind.Relay);
        _mesh.Deliver();
        _mesh.Arriving = (receiver, _) => arrived.Add(receiver);

        line[0].Node.Route(bob.Id, kind, [1]);
        line[0].Node.Route(new PeerId(9, 9), kind, [1]);
        _mesh.Deliver();

        Assert.Equal([line[1], line[1]], arrived);
    }

    [Fact]
    public void A_modules_message_follows_the_reverse_path_of_gossip()
    {
        var line = _mesh.Line(7);
        line[6].Node.Publish(GossipTopic.Module, [1]);
        _mesh.Deliver();
        Assert.True(line[0].Node.Route(line[6].Id, Kind.ContentShare, [1, 2]));
        _mesh.Deliver();
        Assert.Equal(line[0].Id, Assert.Single(line[6].Routed).Sender);

        // Without a route, only the first three forwarders guess.
        List<MeshPeer> reached = [];
        _mesh.Arriving = (receiver, _) => reached.Add(receiver);
        line[0].Node.Route(new PeerId(99, 1), Kind.ContentShare, [3]);
        _mesh.Deliver();
        Assert.Equal(line[1..5], reached);
    }
}
