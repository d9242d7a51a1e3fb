using Egregore.Testing;

namespace Egregore.Tools.Scenarios.Tests;

/// <summary>The networks and the byte counts of <see cref="TestWorld"/>.</summary>
public sealed class TestNetworkTests
{
    private readonly TestWorld<CoinRush> _world = new(options: new() { Network = new() { LatencyMs = 100 } });

    [Fact]
    public void Each_pair_of_players_has_a_network_of_its_own()
    {
        var (ada, bob, eve) = (_world.Join("Ada"), _world.Join("Bob"), _world.Join("Eve"));
        _world.SetNetwork(bob, ada, new TestNetwork { LatencyMs = 5 });
        _world.Advance(seconds: 5);
        var start = ada.Position;
        ada.Move(new TopDownInput(127, 127));
        _world.AdvanceUntil(() => ada.Position != start);
        var movedMs = _world.NowMs;

        _world.AdvanceUntil(() => bob.PositionOf(ada)!.Value.DistanceTo(start) > 0.1);
        var bobMs = _world.NowMs - movedMs;
        _world.AdvanceUntil(() => eve.PositionOf(ada)!.Value.DistanceTo(start) > 0.1);
        Assert.Equal(95, _world.NowMs - movedMs - bobMs);
    }

    [Fact]
    public void A_message_costs_its_headers_in_both_directions()
    {
        var (ada, bob) = (_world.Join("Ada"), _world.Join("Bob"));
        _world.Advance(seconds: 5);
        var (sent, received) = (ada.Traffic.ToServerBytes, bob.Traffic.FromServerBytes);
        ada.Say(new string('a', 100));
        _world.Advance(seconds: 0.3);
        // The text, 76 or 80 bytes of TCP/IP, TLS and WebSocket, and an envelope.
        Assert.InRange(ada.Traffic.ToServerBytes - sent, 180, 280);
        Assert.InRange(bob.Traffic.FromServerBytes - received, 176, 330);
    }

    [Fact]
    public void A_direct_link_carries_two_packets_for_each_change()
    {
        var ada = _world.Join("Ada");
        _world.Join("Bob");
        ada.Move(new TopDownInput(8, 0));
        _world.Advance(seconds: 5);
        var sent = ada.Traffic.ToPeersBytes;
        for (var turn = 0; turn < 100; turn++, _world.Advance(seconds: 0.2))
            ada.Move(new TopDownInput(turn % 2 == 0 ? (sbyte)-127 : (sbyte)127, 0));
        // 93 bytes of UDP/IP, DTLS and SCTP, an envelope, and the mesh's own messages.
        Assert.InRange((ada.Traffic.ToPeersBytes - sent) / 200, 93 + 7, 180);
    }
}
