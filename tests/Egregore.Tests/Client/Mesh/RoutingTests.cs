using Egregore.Mesh;
using Egregore.Wire;

namespace Egregore.Peer.Tests;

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
