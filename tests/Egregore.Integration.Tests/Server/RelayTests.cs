using Egregore.Protocol;
using Egregore.Server.Tests.Support;

namespace Egregore.Server.Tests;

public sealed class RelayTests
{
    [Fact]
    public async Task A_signal_reaches_its_target_with_the_sender_that_the_server_authenticated()
    {
        await using var server = await TestServer.StartAsync(o => o with { DirectLinks = true });
        await using var caller = await TestClient.JoinAsync(server);
        await using var callee = await TestClient.JoinAsync(server);
        await using var victim = await TestClient.JoinAsync(server);
        var signal = new Signal
        {
            Type = SignalType.Offer,
            Connection = 3,
            Data = "v=0",
            Mid = "0",
        };
        // The caller claims another sender id, which the server ignores.
        await caller.SendAsync(Kind.Signal, signal, target: callee.Key.Id, sender: victim.Key.Id);
        var received = await callee.ReceiveAsync(Kind.Signal);
        Assert.Equal(caller.Key.Id, received.Sender);
        Assert.Equal(callee.Key.Id, received.Target);
        Assert.Equal(signal, received.As<Signal>());
    }

    [Theory]
    [InlineData(Kind.Motion)]
    [InlineData(Kind.Gossip)]
    [InlineData(Kind.Heartbeat)]
    public async Task Peer_messages_are_relayed_without_being_read(Kind kind)
    {
        await using var server = await TestServer.StartAsync(o => o with { DirectLinks = true });
        await using var from = await TestClient.JoinAsync(server);
        await using var to = await TestClient.JoinAsync(server);
        byte[] payload = [255, 254, 1, 2, 3];
        await from.SendAsync(kind, payload, target: to.Key.Id, sequence: 77);
        var received = await to.ReceiveAsync(kind);
        Assert.Equal(payload, received.Payload);
        Assert.Equal((77u, from.Key.Id), (received.Sequence, received.Sender));
    }

    [Fact]
    public async Task Links_that_peers_report_are_the_graph_of_the_dashboard()
    {
        await using var server = await TestServer.StartAsync(o => o with { DirectLinks = true });
        await using var first = await TestClient.JoinAsync(server, name: "first");
        await using var second = await TestClient.JoinAsync(server, name: "second");
        await first.SendAsync(
            Kind.MeshReport,
            new MeshReport { Links = [new MeshLink(second.Key.Id, 1000, 30, LinkType.Direct)] }
        );
        await second.SendAsync(
            Kind.MeshReport,
            new MeshReport { Links = [new MeshLink(first.Key.Id, 3000, 50, LinkType.Direct)] }
        );
        var report = await server.WaitAsync(report => report.Mesh.Links.Count == 1 && report.Mesh.Links[0].RttMs == 40);
        Assert.Equal(("direct", 2000), (report.Mesh.Links[0].Kind, report.Mesh.Links[0].BytesPerSecond));
        Assert.Equal(["first", "second"], report.Mesh.Nodes.Select(node => node.Name).Order());
    }
}
