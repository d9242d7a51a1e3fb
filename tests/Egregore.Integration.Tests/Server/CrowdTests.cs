using Egregore.Protocol;
using Egregore.Server.Tests.Support;
using Egregore.World.Replication;

namespace Egregore.Server.Tests;

public sealed class CrowdTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Two_players_meet_and_see_each_other_move(bool pipes)
    {
        await using var server = await TestServer.StartAsync(pipes: pipes);
        await using var first = await TestClient.JoinAsync(server, name: "first");
        await using var second = await TestClient.JoinAsync(
            server,
            name: "second\u202E\n who has a name that is much too long for a label"
        );

        var met = Assert.Single((await first.ReceiveAsync(Kind.Neighbours)).As<Neighbours>().Peers);
        Assert.Equal((second.Key.Id, "second who has a name that is mu"), (met.Peer, met.Name));
        Assert.Equal(
            first.Key.Id,
            Assert.Single((await second.ReceiveAsync(Kind.Neighbours)).As<Neighbours>().Peers).Peer
        );

        var seen = new SnapshotReader(lookBytes: 7);
        seen.Add(met.Handle);
        var last = default((ushort Handle, int X, int Z, byte[] Look));
        var moved = first.ReceiveAsync(Kind.Snapshot, received => (last = received.Records(seen).Single()).X != 0);
        await second.HoldAsync(server, new LineInput(100, -50, Look: 43), until: moved);
        var frame = await moved;
        Assert.True(frame.Sender.IsNone);
        Assert.NotEqual(0u, frame.Sequence);
        Assert.Equal((met.Handle, 0, -last.X / 2, (byte)43), (last.Handle, last.X % 100, last.Z, last.Look![0]));
    }

    [Fact]
    public async Task A_flood_from_other_players_does_not_block_a_players_snapshots()
    {
        await using var server = await TestServer.StartAsync(o =>
            o with
            {
                DirectLinks = true,
                MessagesPerSecond = 100_000,
                BytesPerSecond = 100_000_000,
            }
        );
        await using var viewer = await TestClient.JoinAsync(server);
        await using var walker = await TestClient.JoinAsync(server);
        await using var flood = await TestClient.JoinAsync(server);
        await viewer.ReceiveAsync(Kind.Neighbours);
        var (seen, x) = (new SnapshotReader(lookBytes: 7), 0);
        var stopwatch = System.Diagnostics.Stopwatch.StartNew();
        for (var i = 0; x != 100; i++)
        {
            Assert.True(stopwatch.Elapsed < TimeSpan.FromSeconds(20), "the walker was not seen");
            await flood.SendAsync(Kind.Gossip, new byte[20_000], viewer.Key.Id);
            if (i == 50)
                await walker.TeleportAsync(100);
            while (await viewer.ReceiveAsync() is { Kind: not Kind.Gossip } received)
            {
                if (received.Kind != Kind.Snapshot)
                    continue;
                // The flooding player, who stays at 0, may be in the same snapshot.
                x = received.Records(seen).Select(body => body.X).Append(x).Max();
            }
        }
    }
}
