using Egregore.Client.Core.Mesh;
using Egregore.Protocol;

namespace Egregore.Client.Core.Tests;

public sealed class MeshLinkTests
{
    private readonly TestMesh _mesh = new();

    [Fact]
    public void The_lower_id_dials_at_once_and_the_other_waits_for_it()
    {
        var (a, b) = (_mesh.Add(), _mesh.Add());
        var (low, high) = MeshNode.OffersFirst(a.Id, b.Id) ? (a, b) : (b, a);
        low.Node.AddKnownPeer(high.Id, "high", null);
        high.Node.AddKnownPeer(low.Id, "low", null);

        _mesh.Run(1_500);
        Assert.Equal([high.Id], low.Dials);
        Assert.Empty(high.Dials);
        _mesh.Run(1_500);
        Assert.Equal([low.Id], high.Dials);
    }

    [Fact]
    public void A_failed_dial_is_repeated_with_exponential_backoff()
    {
        var (peer, other, dials) = (_mesh.Add(), new PeerId(ulong.MaxValue, 2), new List<long>());
        peer.Node.AddKnownPeer(other, "", null);
        for (var ms = 0; ms < 120_000; ms += 100, _mesh.Run(100, 100))
        {
            if (!peer.Dials.Remove(other))
                continue;
            dials.Add(_mesh.NowMs);
            peer.Node.ConnectFailed(other);
        }

        Assert.InRange(dials.Count, 6, 12);
        Assert.InRange(dials[1] - dials[0], 1_000, 2_500);
        Assert.InRange(dials[^1] - dials[^2], 15_000, 21_000);
    }

    [Fact]
    public void A_silent_link_is_closed_after_thirty_seconds_and_not_before()
    {
        var line = _mesh.Line(2);
        _mesh.Run(60_000);
        _mesh.Cut(line[0], line[1]);
        _mesh.Run(24_000);
        Assert.Equal(1, line[0].Node.LinkCount);
        _mesh.Run(8_000);
        Assert.Equal(0, line[0].Node.LinkCount);
        Assert.Contains((line[1].Id, DisconnectReason.Timeout), line[0].Disconnects);
    }

    [Fact]
    public void A_direct_link_upgrades_a_relay_which_takes_over_again_when_that_closes()
    {
        var (a, b) = (_mesh.Add(), _mesh.Add());
        _mesh.Link(a, b, LinkKind.Relay);
        _mesh.Run(3_000);
        Assert.Equal(LinkKind.Relay, Assert.Single(a.Node.Links).Kind);
        Assert.Contains(b.Id, a.Dials);
        _mesh.Link(a, b);
        Assert.Equal(LinkKind.Direct, Assert.Single(a.Node.Links).Kind);
        a.Node.LinkClosed(b.Id, LinkKind.Direct);
        Assert.Equal(LinkKind.Relay, Assert.Single(a.Node.Links).Kind);
        a.Node.LinkClosed(b.Id, LinkKind.Relay);
        Assert.Equal(0, a.Node.LinkCount);
    }

    [Fact]
    public void A_relay_outlasts_a_dial_that_times_out_but_not_one_that_is_refused()
    {
        var (a, b) = (_mesh.Add(), _mesh.Add());
        (a, b) = MeshNode.OffersFirst(a.Id, b.Id) ? (a, b) : (b, a);
        _mesh.Link(a, b, LinkKind.Relay);
        _mesh.Run(12_000);
        Assert.Contains((b.Id, DisconnectReason.ConnectTimeout), a.Disconnects);
        Assert.True(a.Node.IsLinked(b.Id, LinkKind.Relay));
        _mesh.Run(3_000);
        Assert.Equal(2, a.Dials.Count);
        a.Node.ConnectFailed(b.Id, refused: true);
        Assert.False(a.Node.IsLinked(b.Id));
        Assert.Contains((b.Id, DisconnectReason.Full), a.Disconnects);
    }

    [Fact]
    public void Heartbeats_measure_the_link_and_carry_the_peers_round_trip_to_the_server()
    {
        var (a, b) = (_mesh.Add(), _mesh.Add());
        b.ServerRttMs = 70;
        _mesh.Link(a, b);
        _mesh.NowMs += 30;
        _mesh.Deliver();

        Assert.Equal((30, 70), (a.Node.Links[0].RttMs, a.Node.Links[0].PeerServerRttMs));
    }

    [Theory]
    [InlineData(12, 12, 12)]
    [InlineData(59, 7, 11)]
    public void Up_to_twelve_members_are_all_dialled_and_beyond_that_the_nearest_and_four_more(
        int members,
        int nearest,
        int links
    )
    {
        var peer = _mesh.Add();
        for (var i = members; i >= 1; i--)
            peer.Node.AddKnownPeer(IdOf(i), "", At(10 * i));

        for (var ms = 0; ms < 20_000; ms += 250, _mesh.Run(250, 250))
        {
            peer.Dials.ForEach(other => peer.Node.LinkOpened(other, LinkKind.Direct));
            peer.Dials.Clear();
        }

        Assert.All(Enumerable.Range(1, nearest), i => Assert.True(peer.Node.IsLinked(IdOf(i))));
        Assert.Equal(links, peer.Node.LinkCount);
    }

    [Fact]
    public void A_nearer_peer_replaces_a_link_only_if_it_is_much_nearer_and_the_link_is_old_enough()
    {
        var peer = _mesh.Add();
        for (var i = 1; i <= 12; i++)
        {
            peer.Node.AddKnownPeer(IdOf(i), "", At(100 + i));
            Assert.True(peer.Node.LinkOpened(IdOf(i), LinkKind.Direct));
        }

        var (slightly, much) = (IdOf(50), IdOf(51));
        peer.Node.AddKnownPeer(slightly, "", At(95));
        peer.Node.AddKnownPeer(much, "", At(20));
        Assert.False(peer.Node.AcceptsLink(much));
        _mesh.NowMs += 25_000;
        Assert.False(peer.Node.AcceptsLink(slightly));
        Assert.True(peer.Node.LinkOpened(much, LinkKind.Direct));
        Assert.Equal(12, peer.Node.LinkCount);
        Assert.Equal([(IdOf(12), DisconnectReason.Replaced)], peer.Disconnects);
    }

    [Fact]
    public void Peers_that_claim_long_links_cannot_keep_the_slots_of_near_ones()
    {
        var peer = _mesh.Add();
        var claim = TestMesh.Envelope(Kind.Heartbeat, new Heartbeat { Flags = 2, X = 100 * 256 }.ToArray());
        for (var i = 1; i <= 12; i++)
        {
            peer.Node.LinkOpened(IdOf(i), LinkKind.Direct);
            peer.Node.Receive(IdOf(i), claim);
        }

        peer.Node.AddKnownPeer(IdOf(50), "", At(1));
        _mesh.Run(4_000);

        Assert.Contains(IdOf(50), peer.Dials);
        Assert.True(peer.Node.AcceptsLink(IdOf(50)));
    }

    [Fact]
    public void Neighbours_introduce_each_other()
    {
        var line = _mesh.Line(3);
        line[1].AcceptsGossip = false;

        _mesh.Run(9_000);

        Assert.Contains(line[2].Id, line[0].Dials);
    }

    [Fact]
    public void A_mesh_that_stands_still_repeats_its_introductions_only_every_two_minutes()
    {
        _mesh.Line(3);
        _mesh.Run(30_000);
        var introductions = 0;
        _mesh.Arriving = (_, envelope) => introductions += Support.Puppet.KindOf(envelope) == Kind.PeerJoin ? 1 : 0;

        _mesh.Run(80_000);
        Assert.Equal(0, introductions);

        _mesh.Run(40_000);
        Assert.Equal(2, introductions);
    }

    [Fact]
    public void A_peer_that_says_goodbye_is_forgotten()
    {
        var line = _mesh.Line(2);

        line[1].Node.Leave();
        _mesh.Deliver();

        Assert.Equal((0, 0), (line[0].Node.LinkCount, line[0].Node.MemberCount));
    }

    private static PeerId IdOf(int number) => new((ulong)number, 1);

    private static MeshPosition At(int units) => new(units * 256, 0, 0);
}
