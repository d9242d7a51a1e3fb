using Egregore.Server.Tests.Support;
using Egregore.Wire;
using Egregore.World.Interest;

namespace Egregore.Server.Tests;

public sealed class CrowdTests
{
    private const int Block = 256;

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
        await first.SendAsync(Kind.Motion, LineGame.State(0, 0), sequence: 1);
        await second.SendAsync(Kind.Motion, LineGame.State(10 * Block, 0, look: 42), sequence: 1);

        var met = Assert.Single((await first.ReceiveAsync(Kind.Neighbours)).As<Neighbours>().Peers);
        Assert.Equal((second.Key.Id, "second who has a name that is mu"), (met.Peer, met.Name));
        Assert.Equal(
            first.Key.Id,
            Assert.Single((await second.ReceiveAsync(Kind.Neighbours)).As<Neighbours>().Peers).Peer
        );

        await second.SendAsync(Kind.Motion, LineGame.State((10 * Block) + 100, -50, look: 43), sequence: 2);
        var seen = new MotionSnapshotReader(lookBytes: 6);
        var last = default((ushort Handle, int X, int Z, byte Look));
        var frame = await first.ReceiveAsync(Kind.Snapshot, received =>
            (last = received.OnlyRecord(seen)).X == (10 * Block) + 100
        );
        Assert.True(frame.Sender.IsNone);
        Assert.NotEqual(0u, frame.As<MotionSnapshot>().Tick);
        Assert.Equal((met.Handle, -50, (byte)43), (last.Handle, last.Z, last.Look));
    }

    [Fact]
    public async Task What_others_send_a_player_does_not_blind_it()
    {
        await using var server = await TestServer.StartAsync(o =>
            o with
            {
                MessagesPerSecond = 100_000,
                BytesPerSecond = 100_000_000,
            }
        );
        await using var viewer = await TestClient.JoinAsync(server);
        await using var walker = await TestClient.JoinAsync(server);
        await using var flood = await TestClient.JoinAsync(server);
        await viewer.SendAsync(Kind.Motion, LineGame.State(0, 0), sequence: 1);
        await walker.SendAsync(Kind.Motion, LineGame.State(10 * Block, 0), sequence: 1);
        await viewer.ReceiveAsync(Kind.Neighbours);
        var (seen, x) = (new MotionSnapshotReader(lookBytes: 6), 0);
        var patience = System.Diagnostics.Stopwatch.StartNew();
        for (var i = 0; x != (10 * Block) + 100; i++)
        {
            Assert.True(patience.Elapsed < TimeSpan.FromSeconds(20), "the walker was not seen");
            await flood.SendAsync(Kind.Gossip, new byte[20_000], viewer.Key.Id);
            if (i == 50)
                await walker.SendAsync(Kind.Motion, LineGame.State((10 * Block) + 100, 0), sequence: 2);
            while (await viewer.ReceiveAsync() is { Kind: not Kind.Gossip } received)
            {
                if (received.Kind == Kind.Snapshot)
                    x = received.OnlyRecord(seen).X;
            }
        }
    }
}
