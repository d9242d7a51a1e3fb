using Egregore.Peer.Tests.Support;
using Egregore.Voxels;
using Egregore.Wire;
using VoxelArena;

namespace Egregore.Peer.Tests;

/// <summary>Ada and Eve cannot link to each other. Bob hears both.</summary>
public sealed class CrowdTests
{
    private readonly Arena _arena = new();
    private readonly Puppet _ada;
    private readonly Puppet _bob;
    private readonly Puppet _eve;
    private readonly Walker _walker;

    public CrowdTests()
    {
        (_ada, _bob, _eve) = (_arena.Add("Ada"), _arena.Add("Bob"), _arena.Add("Eve"));
        _arena.KeepApart(_ada, _eve);
        Puppet[] all = [_ada, _bob, _eve];
        _arena.Join(all);
        _walker = new Walker(_ada);
        _arena.Run(2_000);
        Assert.True(_bob.ClientCore.IsDirect(_ada.Id) && _bob.ClientCore.IsDirect(_eve.Id));
        _arena.StopServer();
        _arena.Run(3_000, _walker.Step);
    }

    [Fact]
    public void Who_cannot_be_reached_is_seen_through_a_common_neighbour_also_without_truth()
    {
        var seen = _eve.ClientCore.FindNeighbour(_ada.Id)!;
        Assert.False(_eve.ClientCore.IsDirect(_ada.Id));
        Assert.Equal(NeighbourPath.RelayedPosition, seen.Path);
        Assert.True(MoveState.TryRead(seen.Track.Newest, out var newest));
        Assert.InRange(Math.Abs(newest.X - _walker.State.X), 0, 4 * MoveState.BlockUnits);
        Assert.Equal(0, seen.Rejected + seen.Doubted);
    }

    [Fact]
    public void A_neighbour_in_another_zone_moves_nobody_who_has_the_same_handle_here()
    {
        var (other, handle) = (new PeerId(7, 7), _eve.HandleOf(_ada));
        _eve.ClientCore.TruthOpened("ticket", _eve.NowMs);
        var welcome = new Welcome
        {
            Authority = AuthorityMode.Hybrid,
            Time = (ulong)_eve.NowMs,
            Crowd = 2,
        };
        _eve.Tell(Kind.Welcome, welcome.ToArray());
        _eve.Tell(Kind.Neighbours, new Neighbours { Peers = [new() { Peer = other, Handle = handle }] }.ToArray());
        _arena.Run(3_000, _walker.Step);
        var seen = _eve.ClientCore.FindNeighbour(other)!;
        Assert.NotEqual(NeighbourPath.RelayedPosition, seen.Path);
        Assert.Equal(0, seen.Doubted);
    }

    [Fact]
    public void A_client_reports_whose_movement_it_hears_and_who_sends_none()
    {
        _arena.Join(_ada, _bob, _eve);
        var bob = new Walker(_bob);
        _arena.Run(40_000, () =>
        {
            _walker.Step();
            bob.Step();
        });
        LinkType Of(Puppet host) => _bob.Links.Single(link => link.Peer == host.Id).Type;
        Assert.Equal((LinkType.Direct, LinkType.Silent), (Of(_ada), Of(_eve)));
    }

    [Fact]
    public void What_a_neighbour_makes_up_moves_nobody_farther_than_they_can_walk()
    {
        var seen = _eve.ClientCore.FindNeighbour(_ada.Id)!;
        Assert.True(MoveState.TryRead(seen.Track.Newest, out var before));
        _arena.Tamper = (from, to, message) => from == _bob.Id && to == _eve.Id ? Falsify(message) ?? message : message;
        _arena.Run(2_000, _walker.Step);
        Assert.True(seen.Doubted > 0);
        Assert.True(MoveState.TryRead(seen.Track.Newest, out var after));
        Assert.InRange(Math.Abs(after.X - before.X), 0, 20 * MoveState.BlockUnits);
    }

    [Theory]
    [InlineData(500, 1)]
    [InlineData(8_000, 0)]
    public void A_false_digest_has_the_player_asked_unless_it_is_too_old_to_answer_for(int ageMs, int asked)
    {
        byte[]? kept = null;
        _arena.Tamper = (from, to, message) =>
        {
            if (from == _eve.Id && to == _bob.Id)
                kept = Falsify(message) ?? kept;
            return message;
        };
        _arena.Run(1_000, _walker.Step);
        _arena.Tamper = null;
        _arena.Run(ageMs, _walker.Step);

        _bob.ClientCore.ReceiveLink(_eve.Id, kept!, _bob.NowMs);
        _arena.Run(1_000, _walker.Step);
        Assert.Equal(asked, _bob.AccountsAsked);
        Assert.Equal(0, _bob.ClientCore.Stats.Votes);
    }

    /// <summary>A digest with its first record's place half a world away; null: the message is no digest.</summary>
    private static byte[]? Falsify(byte[] message)
    {
        if (
            EnvelopeCodec.TryRead(message, out var view) != VerifyError.None
            || view.Header.Kind != Kind.Digest
            || MotionSnapshotView.TryRead(view.Payload, out var frame) != VerifyError.None
        )
        {
            return null;
        }

        var other = message.ToArray();
        other[message.AsSpan().IndexOf(frame.States) + 2] ^= 0x80;
        return other;
    }
}
