using Egregore.Mesh;
using Egregore.Wire;

namespace Egregore.Mesh.Tests;

public sealed class SendAndRouteTests
{
    [Fact]
    public void Sending_and_receiving_inputs_does_not_allocate()
    {
        var (node, peer) = (new Wired(1) { Record = false }, new PeerId(2, 1));
        node.Node.LinkOpened(peer, LinkKind.Direct, Mesh.StartMs);
        var inputs = new byte[24];
        var envelope = Wired.Envelope(Kind.Inputs, inputs);
        Turn(1, 200);
        var before = GC.GetAllocatedBytesForCurrentThread();
        var accepted = Turn(200, 2_200);
        Assert.Equal(0, GC.GetAllocatedBytesForCurrentThread() - before);
        Assert.Equal(2_000, accepted);

        int Turn(uint from, uint to)
        {
            var count = 0;
            for (var tick = from; tick < to; tick++)
            {
                var sent = node.Node.Send(peer, Kind.Inputs, tick, inputs, Reliability.Unreliable);
                var received = node.Node.Receive(peer, envelope, Mesh.StartMs + (tick * 50));
                count += (sent, received) is (SendResult.Sent, ReceiveResult.Accepted) ? 1 : 0;
            }

            return count;
        }
    }

    [Fact]
    public void Messages_for_hosts_pass_reserved_kinds_do_not()
    {
        var mesh = new Mesh();
        var (a, b) = (mesh.Add(1), mesh.Add(2));
        mesh.Link(a, b);
        Assert.Equal(SendResult.Sent, a.Node.Send(b.Id, Kind.SignedInputs, 1, new byte[40], Reliability.Reliable));
        Assert.Equal(SendResult.Sent, a.Node.Send(b.Id, Kind.Action, 1, new byte[40], Reliability.Reliable));
        Assert.Equal(SendResult.Reserved, a.Node.Send(b.Id, Kind.Heartbeat, 1, [], Reliability.Reliable));
        Assert.Equal(SendResult.NoLink, a.Node.Send(new PeerId(7, 7), Kind.Action, 1, [], Reliability.Reliable));
        mesh.Deliver();
        Assert.Equal([Kind.SignedInputs, Kind.Action], b.Direct);
    }

    [Fact]
    public void A_signal_reaches_a_peer_without_a_link_through_neighbours()
    {
        var mesh = new Mesh();
        var line = Enumerable.Range(1, 5).Select(i => mesh.Add((ulong)i)).ToArray();
        for (var i = 1; i < line.Length; i++)
            mesh.Link(line[i - 1], line[i]);
        mesh.Deliver();
        Assert.Equal(SendResult.Sent, line[0].Node.SendRouted(line[3].Id, [1, 2, 3]));
        mesh.Deliver();
        var (sender, via, payload) = Assert.Single(line[3].Routed);
        Assert.Equal((line[0].Id, line[2].Id), (sender, via));
        Assert.Equal([1, 2, 3], payload);

        // Four links are one too many.
        line[0].Node.SendRouted(line[4].Id, [1]);
        mesh.Deliver();
        Assert.Empty(line[4].Routed);
    }

    [Fact]
    public void A_message_for_a_part_goes_back_the_way_that_gossip_came()
    {
        var mesh = new Mesh();
        var line = Enumerable.Range(1, 7).Select(i => mesh.Add((ulong)i)).ToArray();
        for (var i = 1; i < line.Length; i++)
            mesh.Link(line[i - 1], line[i]);
        mesh.Deliver();
        line[6].Node.Publish(1, [1], mesh.NowMs);
        mesh.Run(1_000);
        Assert.Equal(SendResult.Sent, line[0].Node.SendAcross(line[6].Id, [1, 2]));
        mesh.Deliver();
        Assert.Equal((line[0].Id, line[5].Id), (line[6].Routed[^1].Sender, line[6].Routed[^1].Via));

        // Where no way is known it is not carried on and on.
        line[0].Node.SendAcross(new PeerId(99, 1), [3]);
        mesh.Deliver();
        Assert.Equal((2, 1), (line[3].Node.Stats.Routed, line[4].Node.Stats.Routed));
    }

    [Fact]
    public void The_first_relay_refuses_a_sender_that_the_link_did_not_authenticate()
    {
        var mesh = new Mesh();
        var (a, b) = (mesh.Add(1), mesh.Add(2));
        mesh.Link(a, b);
        var forged = Wired.Envelope(Kind.Signal, new byte[4], 1, ttl: 3, sender: new PeerId(9, 9), target: b.Id);
        Assert.Equal(ReceiveResult.Forged, b.Node.Receive(a.Id, forged, mesh.NowMs));
        var heartbeat = Wired.Envelope(Kind.Heartbeat, new Heartbeat(), sender: new PeerId(9, 9));
        Assert.Equal(ReceiveResult.Forged, b.Node.Receive(a.Id, heartbeat, mesh.NowMs));
        Assert.Empty(b.Routed);
    }
}
