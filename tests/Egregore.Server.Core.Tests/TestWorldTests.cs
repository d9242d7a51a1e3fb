using Egregore.Protocol;
using Egregore.Server.Core.Tests.Support;
using Egregore.Testing;

namespace Egregore.Server.Core.Tests;

/// <summary>What the test kit guarantees to game developers.</summary>
public sealed class TestWorldTests
{
    private static readonly TestNetwork Bad = new()
    {
        LatencyMs = 80,
        JitterMs = 40,
        Loss = 0.05,
    };

    public static TheoryData<int, bool> Rates()
    {
        TheoryData<int, bool> data = [];
        foreach (var rateHz in (int[])[10, 20, 60])
        {
            foreach (var hasLinks in (bool[])[false, true])
                data.Add(rateHz, hasLinks);
        }

        return data;
    }

    [Fact]
    public void A_call_reaches_the_other_players_and_private_rows_reach_nobody()
    {
        var world = new TestWorld<Dice>();
        var (ada, bob) = (world.Join("Ada"), world.Join("Bob"));
        ada.Call(Dice.Calls.Roll(6));
        Assert.Equal(1, ada.Sees<Dice.Score>(ada.Id)!.Rolls);
        world.Call(Dice.Calls.Hide(7));
        world.Advance(seconds: 1);

        Assert.Equal(world.Rows<Dice.Score>(), bob.Rows<Dice.Score>());
        Assert.Equal(7, Assert.Single(world.Rows<Dice.Secret>()).Value);
        Assert.Empty(bob.Rows<Dice.Secret>());
        Assert.Contains("PeerId", Assert.Throws<ArgumentException>(() => bob.Sees<Dice.Score>(1)).Message);
    }

    [Fact]
    public void A_refused_call_throws_with_its_reason_or_with_the_reducers_exception()
    {
        var ada = new TestWorld<Dice>().Join("Ada");
        var rejected = Assert.Throws<ReducerRejectedException>(() => ada.Call(Dice.Calls.Roll(-1)));
        Assert.Equal("A die has sides.", rejected.Message);
        var failed = Assert.Throws<InvalidOperationException>(() => ada.Call(Dice.Calls.Roll(0)));
        Assert.IsType<DivideByZeroException>(failed.InnerException);
    }

    [Fact]
    public void The_seed_determines_the_run()
    {
        Assert.Equal(Run(seed: 5), Run(seed: 5));
        Assert.NotEqual(Run(seed: 5), Run(seed: 6));

        static string Run(ulong seed)
        {
            var world = new TestWorld<Dice>(seed, new() { Network = Bad });
            var players = Enumerable.Range(0, 4).Select(i => world.Join($"P{i}")).ToArray();
            foreach (var player in players)
            {
                player.Move(new TopDownInput(127, 0));
                player.Call(Dice.Calls.Roll(1_000));
                world.Advance(seconds: 2);
                if (player == players[1])
                    world.Restart();
            }

            var traffic = players.Select(player =>
                (player.ClientCore.Stats.ServerBytesIn, player.PositionOf(players[0]))
            );
            return $"{world.NowMs} {string.Join(' ', world.Rows<Dice.Score>())} {string.Join(' ', traffic)}";
        }
    }

    [Theory]
    [InlineData(0)]
    [InlineData(200)]
    public void A_call_takes_a_round_trip_and_up_to_two_ticks_more(int latencyMs)
    {
        var world = new TestWorld<Dice>();
        var ada = world.Join("Ada", network: new TestNetwork { LatencyMs = latencyMs });
        var beforeMs = world.NowMs;
        ada.Call(Dice.Calls.Roll(6));
        // One tick comes from the frame in the lead, and one from waiting for the call's tick. The lead also has a
        // margin of 6 ms.
        Assert.InRange(world.NowMs - beforeMs, 2 * latencyMs, (2 * latencyMs) + 100 + 6);
    }

    [Theory]
    [MemberData(nameof(Rates))]
    public void Honest_players_on_a_bad_network_see_each_other_and_are_never_accused(int rateHz, bool hasLinks)
    {
        var options = new TestWorldOptions
        {
            Network = Bad,
            Server = new() { DirectLinks = hasLinks },
        };
        var world = new TestWorld(() => new Dice { TickRateHz = rateHz }, seed: 3, options);
        var (ada, bob) = (world.Join("Ada"), world.Join("Bob"));
        var start = ada.Position;
        for (var i = 0; i < 9; i++)
        {
            ada.Move(new TopDownInput((sbyte)(i % 2 == 0 ? 127 : -127), 0));
            world.Advance(seconds: 2);
        }

        ada.Stop();
        world.Advance(seconds: 6);
        Assert.NotEqual(start, ada.Position);
        Assert.Equal(ada.Position, bob.PositionOf(ada));
        // A retransmission misses the input window. That matters only for the ten changes of input.
        Assert.InRange(ada.Corrections, 0, 10);
        Assert.Equal(hasLinks, bob.ClientCore.IsDirect(ada.Id));
        Assert.Empty(world.Server!.Services.Reputation.Incidents);
    }

    [Fact]
    public void Players_without_direct_links_see_each_other_through_the_server()
    {
        var world = new TestWorld<Dice>(options: new() { Network = new() { DirectLinks = false } });
        var (ada, bob) = (world.Join("Ada"), world.Join("Bob"));
        world.Advance(seconds: 10);
        Assert.False(bob.ClientCore.IsDirect(ada.Id));
        Assert.Equal(ada.Position, bob.PositionOf(ada));
    }

    [Fact]
    public void A_call_runs_exactly_once_whenever_the_server_is_killed()
    {
        var world = new TestWorld<Dice>(options: new() { Network = new() { LatencyMs = 2 } });
        var ada = world.Join("Ada");
        for (var round = 1; round <= 12; round++)
        {
            // Kills the server before the call arrives, before it is durable, and before its result returns.
            var call = ada.BeginCall(Dice.Calls.Roll(6));
            world.Advance(round * 0.0005);
            world.Restart(downSeconds: 0.1);
            call.Wait();
            Assert.Equal(round, Assert.Single(world.Rows<Dice.Score>()).Rolls);
        }
    }

    [Fact]
    public void Waiting_for_a_server_that_is_down_ends_with_an_error()
    {
        var world = new TestWorld<Dice>();
        var ada = world.Join("Ada");
        world.StopServer();
        Assert.Contains("server is down", Assert.Throws<TimeoutException>(() => ada.Call(Dice.Calls.Roll(6))).Message);
        Assert.Throws<TimeoutException>(() => world.Join("Bob"));
    }

    [Fact]
    public void A_full_disk_refuses_calls_and_undoes_them()
    {
        var world = new TestWorld<Dice>();
        var ada = world.Join("Ada");
        world.IsDiskFull = true;
        Assert.Contains(
            "StorageUnavailable",
            Assert.Throws<InvalidOperationException>(() => ada.Call(Dice.Calls.Roll(6))).Message
        );
        Assert.Throws<InvalidOperationException>(() => world.Call(Dice.Calls.Hide(1)));
        Assert.Empty(world.Rows<Dice.Secret>());
        world.IsDiskFull = false;
        ada.Call(Dice.Calls.Roll(6));
        Assert.Equal(1, Assert.Single(world.Rows<Dice.Score>()).Rolls);
    }

    [Fact]
    public void A_world_that_nobody_writes_to_is_healthy_again_once_its_disk_has_room()
    {
        var world = new TestWorld<Dice> { IsDiskFull = true };
        Assert.Throws<InvalidOperationException>(() => world.Call(Dice.Calls.Hide(1)));
        world.Advance(2 * WorldSettings.StorePositionsSeconds);
        Assert.Equal("the journal cannot be written", world.World(null).Parts.Health.Check());

        world.IsDiskFull = false;
        world.Advance(WorldSettings.StorePositionsSeconds + 1);

        Assert.Null(world.World(null).Parts.Health.Check());
    }

    [Fact]
    public void Rooms_are_separate_worlds_with_seats_that_a_reload_keeps()
    {
        var world = new TestWorld<Dice>();
        var ada = world.Join("Ada", "red");
        world.Join("Bob", "red");
        Assert.Contains("full", Assert.Throws<InvalidOperationException>(() => world.Join("Eve", "red")).Message);
        ada.Call(Dice.Calls.Roll(6));
        var again = ada.Reload();

        Assert.Equal(1, again.Sees<Dice.Score>(ada.Id)!.Rolls);
        Assert.Equal(2, world.Rows<Dice.Score>("red").Count);
        Assert.Empty(world.Rows<Dice.Score>());
    }

    [Theory]
    [InlineData(20, true)]
    [InlineData(40, false)]
    public void A_session_outlasts_a_short_outage_only(int seconds, bool isHere)
    {
        var world = new TestWorld<Dice>();
        var ada = world.Join("Ada");
        ada.IsOffline = true;
        world.Advance(seconds);
        Assert.Equal(isHere, Assert.Single(world.Rows<Dice.Score>()).IsHere);
        ada.IsOffline = false;
        world.AdvanceUntil(() => ada.IsConnected);
        ada.Leave();
        world.Advance(seconds: 1);
        Assert.False(Assert.Single(world.Rows<Dice.Score>()).IsHere);
    }

    [Fact]
    public void A_player_crosses_into_another_zone_with_its_rows()
    {
        var world = new TestWorld(() => new Dice { Cells = 32 });
        var ada = world.Join("Ada");
        ada.Move(new TopDownInput(-127, 0));
        world.Advance(seconds: 130);
        Assert.Single(world.Rows<Dice.Score>());

        ada.Move(new TopDownInput(127, 0));
        world.AdvanceUntil(() => ada.IsConnected && world.World(null).Sessions.Count == 0, secondsMax: 300);
        ada.Call(Dice.Calls.Roll(6));
        Assert.Equal(1, ada.Sees<Dice.Score>(ada.Id)!.Rolls);
        Assert.Equal(0, world.World(null).Sessions.Count);
    }
}
