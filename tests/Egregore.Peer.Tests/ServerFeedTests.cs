using Egregore.Peer.Tests.Support;
using Egregore.Testing;
using Egregore.Voxels;
using Egregore.Wire;

namespace Egregore.Peer.Tests;

/// <summary>Ada shows a decoy that walks by the rules, while she stands still on the server.</summary>
public sealed class ServerFeedTests
{
    private readonly Arena _arena = new();
    private readonly Puppet _ada;
    private readonly Puppet _bob;
    private readonly Walker _decoy;
    private readonly Position _truePosition;

    public ServerFeedTests()
    {
        (_ada, _bob) = (_arena.Add("Ada"), _arena.Add("Bob"));
        _arena.Join(_ada, _bob);
        _arena.Run(5_000);
        _truePosition = _ada.ClientCore.Player.Position;
        _decoy = new Walker(_ada);
        _decoy.Move();
        _arena.Run(1_000, _decoy.Step);
        Assert.Equal(NeighbourPath.Direct, Seen.Path);
    }

    private Neighbour Seen => _bob.ClientCore.FindNeighbour(_ada.Id)!;

    [Fact]
    public void A_receipt_of_the_decoy_makes_the_viewer_draw_the_servers_position()
    {
        var viewer = new Walker(_bob);
        _arena.Run(3_000, Frame);
        var accepted = Seen.Accepted;
        _arena.Run(10_000, () =>
        {
            Frame();
            Assert.True(_bob.ClientCore.TryShow(Seen, _bob.NowMs, out var drawn, out _));
            Assert.InRange((drawn - ShownPosition.Between(_truePosition, default, 0)).Length, 0, 32);
        });
        Assert.Equal(NeighbourPath.Truth, Seen.Path);
        // The mesh has kept delivering, and no rule was broken.
        Assert.Equal((accepted + 200, 0), (Seen.Accepted, Seen.Rejected));

        void Frame()
        {
            _decoy.Step();
            viewer.Stand();
        }
    }

    [Fact]
    public void The_mesh_is_not_drawn_until_the_feed_ends()
    {
        var newest = Seen.Track.NewestTick;
        _bob.Tell(Kind.ServerFeed, new ServerFeed { Handle = Seen.Handle, Ms = 2_000 }.ToArray());
        _arena.Run(1_950, _decoy.Step);
        Assert.Equal(newest, Seen.Track.NewestTick);

        _arena.Run(100, _decoy.Step);
        Assert.True(MoveState.TryRead(Seen.Track.Newest, out var shown));
        Assert.Equal((_decoy.State, NeighbourPath.Direct), (shown, Seen.Path));
    }

    [Fact]
    public void A_peer_cannot_order_a_feed()
    {
        var feed = Envelopes.Write(Kind.ServerFeed, 1, new ServerFeed { Handle = Seen.Handle, Ms = 60_000 }.ToArray());
        _bob.ClientCore.ReceiveLink(_ada.Id, feed, _bob.NowMs);
        _arena.Run(500, _decoy.Step);
        Assert.True(MoveState.TryRead(Seen.Track.Newest, out var shown));
        Assert.Equal(_decoy.State, shown);
    }
}
