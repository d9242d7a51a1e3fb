using Egregore.Protocol;
using Egregore.Server.Core.Tests.Support;
using Egregore.Testing;
using Egregore.World.Immunity;

namespace Egregore.Server.Core.Tests.Movement;

public sealed class SanctionTests
{
    private readonly TestWorld _world = Yard.Start(() => new());

    [Fact]
    public void A_kicked_player_reads_the_reason_and_can_return()
    {
        var (ada, bob) = (_world.Join("Ada"), _world.Join("Bob"));
        ada.Call(Yard.Calls.Expel(bob.Id, minutes: 0));
        _world.AdvanceUntil(() => bob.Refusal is not null && ada.PositionOf(bob) is null);
        Assert.Equal("Be nice.", bob.Refusal);
        var again = bob.Reload();
        _world.AdvanceUntil(() => ada.PositionOf(again) is not null);
    }

    [Theory]
    [InlineData(119, "119 min")]
    [InlineData(121, "3 hours")]
    [InlineData(int.MaxValue, "1491309 days")]
    public void A_long_ban_is_shown_in_a_larger_time_unit(int minutes, string duration)
    {
        var (ada, bob) = (_world.Join("Ada"), _world.Join("Bob"));
        ada.Call(Yard.Calls.Expel(bob.Id, minutes));
        _world.AdvanceUntil(() => bob.Refusal is not null);
        Assert.Equal($"You are banned for {duration}: Be nice.", bob.Refusal);
    }

    [Fact]
    public void A_ban_survives_a_restart_and_ends()
    {
        var (ada, key) = (_world.Join("Ada"), _world.Random.NextKey());
        ada.Call(Yard.Calls.Expel(key.Peer, minutes: 1));
        ada.Leave();
        _world.Restart();
        Assert.Contains("banned for 1 min: Be nice.", Assert.Throws<InvalidOperationException>(Join).Message);
        _world.Advance(seconds: 60);
        Assert.True(Join().IsConnected);

        TestPlayer Join() => _world.Add("Bob", "", null, key).WaitUntilJoined();
    }

    [Theory]
    [InlineData(2)]
    [InlineData(10)]
    public void A_clock_that_keeps_running_ahead_is_sanctioned_and_moves_nobody_faster(int speed)
    {
        var mallory = _world.Join("Mallory");
        var (start, startMs) = (mallory.Position, _world.NowMs);
        mallory.Move(YardWorld.Right);
        while (mallory.IsConnected && _world.NowMs - startMs < 30_000)
        {
            Assert.InRange(_world.OnServer(mallory).UnitsTo(start), 0, 8 * (_world.NowMs - startMs + 70) / 1_000.0);
            mallory.Client.ClockAheadMs += 50 * (speed - 1);
            _world.Advance(seconds: 0.05);
        }

        Assert.EndsWith("inputs faster than the tick rate", mallory.Refusal);
    }

    [Fact]
    public void A_clock_that_jumps_now_and_then_on_a_bad_network_is_not_sanctioned()
    {
        var ada = _world.Join("Ada", network: new() { JitterMs = 100, Loss = 0.05 });
        for (var jump = 0; jump < 30; jump++)
        {
            ada.Move(jump % 2 == 0 ? YardWorld.Right : YardWorld.Left);
            ada.Client.ClockAheadMs += 700 << (jump % 8);
            _world.Advance(seconds: 20);
        }

        Assert.Empty(_world.Texts());
    }

    [Fact]
    public void The_game_is_notified_of_a_sanction_and_can_ban()
    {
        var mallory = _world.Join("Mallory");
        for (var i = 0; i < 12; i++)
            mallory.BeginCall(Yard.Calls.Peek());
        _world.AdvanceUntil(() => mallory.Refusal is not null);
        Assert.Equal(["sanction 1"], _world.Texts());
        Assert.Equal("You are banned for 5 min: use of hidden information", mallory.Refusal);
    }

    [Fact]
    public void The_game_is_notified_of_each_sanction_once()
    {
        var world = Yard.Start(() => new() { BansCheaters = false });
        var mallory = world.Join("Mallory");
        world.Reputation().Convict(world.Sessions().Find(mallory.Id)!, Offence.Pace, world.NowMs);
        world.Advance(seconds: 10);
        Assert.Equal(["sanction 1"], world.Texts());
    }
}
