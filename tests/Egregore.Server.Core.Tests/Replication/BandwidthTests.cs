using Egregore.Protocol;
using Egregore.Server.Core.Tests.Support;
using Egregore.Testing;
using static Egregore.Server.Core.Tests.Replication.Frontier;
using static Egregore.Server.Core.Tests.Replication.RelevanceTests;

namespace Egregore.Server.Core.Tests.Replication;

/// <summary>What rows cost, and what a client gets when it cannot have everything.</summary>
public sealed class BandwidthTests
{
    private static readonly TestNetwork Slow = new() { DownKilobitsPerSecond = 64 };

    [Fact]
    public void Units_that_walk_straight_cost_almost_nothing_and_stay_within_their_precision()
    {
        var world = new TestWorld<Frontier>();
        var (eve, deltas) = Tapped(world);
        world.Call(Calls.Recruit(1_000));
        world.Advance(seconds: 1);
        deltas.Clear();
        for (var i = 0; i < 10; i++)
        {
            // Shortly before the next step, the last one has arrived.
            world.Advance((1_090 - (world.NowMs % 100)) / 1_000.0);
            Assert.All(world.Rows<Unit>().Zip(eve.Rows<Unit>()), pair =>
                Assert.InRange(
                    Math.Max(
                        Math.Abs(pair.First.At.X - pair.Second.At.X),
                        Math.Abs(pair.First.At.Y - pair.Second.At.Y)
                    ),
                    0,
                    0.05
                )
            );
        }

        // Sending each step would take more than 400,000 bytes.
        Assert.InRange(deltas.Sum(delta => delta.Length), 1, 20_000);
    }

    [Fact]
    public void A_change_in_a_long_list_costs_only_its_bytes()
    {
        var world = new TestWorld<Frontier>();
        var (eve, deltas) = Tapped(world);
        var bytes = Enumerable.Range(0, 4_000).Select(i => (byte)(1 + (i % 200))).ToArray();
        world.Call(Calls.PutBytes(bytes));
        world.Advance(seconds: 1);
        deltas.Clear();
        (bytes[10], bytes[3_900]) = (0, 255);
        world.Call(Calls.PutBytes(bytes));
        world.Advance(seconds: 1);
        Assert.Equal(bytes, eve.Sees<Sample>(1L)!.Bytes.ToArray());
        Assert.InRange(Assert.Single(deltas).Length, 1, 30);
    }

    [Fact]
    public void A_loop_may_change_fifty_thousand_rows()
    {
        var world = new TestWorld<Frontier>();
        var (eve, deltas) = Tapped(world);
        world.Call(Calls.Recruit(50_000));
        world.AdvanceUntil(() => eve.Rows<Unit>().Count == 50_000, secondsMax: 10);
        Assert.True(world.Rows<Unit>()[^1].At.X > 0.5);
        Assert.Empty(world.Log);
        Assert.NotEmpty(deltas);
    }

    [Fact]
    public void A_client_at_64_kilobits_plays_on_and_catches_up()
    {
        var world = new TestWorld<Frontier>();
        var (eve, _) = Tapped(world, Slow);
        world.Call(Calls.Recruit(1_000));
        // The changes take about 240 kbit/s.
        for (var second = 0; second < 30; second++)
        {
            var (call, calledMs) = (eve.BeginCall(Calls.Shout(second)), world.NowMs);
            var answeredMs = long.MaxValue;
            for (var step = 0; step < 10; step++)
            {
                world.Call(Calls.Stir());
                world.Advance(seconds: 0.1);
                answeredMs = Math.Min(answeredMs, eve.Sees<Sample>(1L)?.Maybe == second ? world.NowMs : long.MaxValue);
            }

            // The window needs a few seconds to find the line's speed.
            if (second < 10)
                continue;
            Assert.InRange(answeredMs - calledMs, 0, 1_000);
            Assert.True(eve.Rows<Unit>().Min(unit => unit.Health) >= (10 * second) - 15, "A row has starved.");
        }

        world.Advance(seconds: 3);
        Assert.True(eve.IsConnected);
        Assert.Equal(Enumerable.Repeat(300, 1_000), eve.Rows<Unit>().Select(unit => unit.Health));
        Assert.Equal(Enumerable.Range(0, 30), eve.Events<Cheer>().Select(cheer => cheer.Number));
    }

    [Fact]
    public void After_a_stall_on_a_short_route_rows_flow_at_full_rate_again()
    {
        var world = new TestWorld<Frontier>();
        var (eve, deltas) = Tapped(world, new() { LatencyMs = 2 });
        world.Call(Calls.Recruit(2_000));
        Stir(seconds: 2);
        var before = Stir(seconds: 1);
        eve.Client.Connection!.IsStalled = true;
        Stir(seconds: 3);
        eve.Client.Connection.IsStalled = false;
        Stir(seconds: 2);
        Assert.InRange(Stir(seconds: 1), 0.8 * before, 2 * before);

        int Stir(int seconds)
        {
            deltas.Clear();
            for (var step = 0; step < 20 * seconds; step++, world.Advance(seconds: 0.05))
                world.Call(Calls.Stir());
            return deltas.Sum(delta => delta.Length);
        }
    }

    [Fact]
    public void Over_budget_important_and_near_rows_come_first_and_none_starves()
    {
        var world = new TestWorld<Frontier>(options: new() { Server = new() { RowBytesPerSecond = 2_000 } });
        var (eve, _) = Tapped(world);
        for (var id = 1; id <= 300; id++)
            world.Call(Calls.PutUnit(id, default, default, rank: (byte)(id == 300 ? 255 : 1)));
        world.Call(Calls.PutChest(1, Position.At(300, 50)));
        world.Call(Calls.PutChest(2, Position.At(320, 50)));
        world.Advance(seconds: 10);
        var updates = new Dictionary<string, int>();
        eve.ClientCore.Cache.Watch<Unit, int>((_, unit) => Count($"unit {unit!.Id}"));
        eve.ClientCore.Cache.Watch<Chest, int>((_, chest) => Count($"chest {chest!.Id}"));
        for (var step = 0; step < 300; step++)
        {
            world.Call(Calls.Stir());
            world.Advance(seconds: 0.05);
        }

        Assert.Equal(302, updates.Count);
        Assert.InRange(updates["unit 150"], 10, 60);
        Assert.True(updates["unit 300"] > 2 * updates["unit 150"]);
        Assert.True(updates["chest 1"] > 2 * updates["chest 2"]);

        void Count(string row) => updates[row] = updates.GetValueOrDefault(row) + 1;
    }

    [Fact]
    public void Over_budget_an_atomic_table_and_the_effects_of_an_own_call_arrive_whole()
    {
        var world = new TestWorld<Frontier>(options: new() { Server = new() { RowBytesPerSecond = 2_000 } });
        var (eve, _) = Tapped(world);
        world.Call(Calls.Recruit(1_000));
        var sums = new HashSet<int>();
        eve.ClientCore.Cache.Watch<Scale, int>((_, _) => sums.Add(eve.Rows<Scale>().Sum(scale => scale.Weight)));
        for (var id = 990; id <= 1_000; id++)
        {
            world.Call(Calls.Stir(scales: 200));
            eve.Call(Calls.Heal(id));
            Assert.Equal(1_000_000, eve.Sees<Unit>(id)!.Health);
        }

        Assert.Equal([0], sums);
        Assert.InRange(eve.Rows<Unit>().Count, 11, 999);
    }

    [Fact]
    public void A_client_that_never_acknowledges_gets_one_window_and_then_only_probes()
    {
        var world = new TestWorld<Frontier>();
        var (eve, deltas) = Tapped(world);
        eve.Client.Filter = (_, message, send) =>
        {
            if (Received.Of(message).Kind != Kind.DeltaAck)
                send(message);
        };
        world.Call(Calls.Recruit(1_000));
        for (var step = 0; step < 200; step++)
        {
            world.Call(Calls.Stir());
            world.Advance(seconds: 0.1);
        }

        Assert.InRange(deltas.Sum(delta => delta.Length), 1, 40_000);
        eve.Client.Filter = null;
        world.Advance(seconds: 4);
        Assert.Equal(Enumerable.Repeat(200, 1_000), eve.Rows<Unit>().Select(unit => unit.Health));
    }

    [Fact]
    public void Reconnecting_again_and_again_stays_within_the_budget_for_loads()
    {
        var world = LineWorld.Start(LineWorld.Unlinked with { RowBytesPerSecond = 1_024 }, () => new Frontier());
        world.Call(Calls.Recruit(2_000));
        var eve = RawClient.Join(world);
        var loads = 0;
        for (var second = 0; second < 60; second += 2)
        {
            world.Advance(seconds: 2);
            loads += eve.Drain().Any(message => message.Kind is Kind.Delta or Kind.Part) ? 1 : 0;
            eve = RawClient.Join(world, eve.Key, eve.Welcome.Session);
        }

        // The debt of one load is repaid in 16 seconds.
        Assert.InRange(loads, 2, 5);
    }

    [Fact]
    public void A_player_who_walks_straight_is_sent_rarely_and_drawn_correctly()
    {
        var world = new TestWorld<Frontier>(options: new() { Server = new() { DirectLinks = false } });
        var (ada, (eve, _)) = (world.Join("Ada"), Tapped(world));
        world.Call(Calls.Go(ada.Id, Position.At(280, 50)));
        world.Advance(seconds: 2);
        ada.Move(new TopDownInput(25, 0));
        world.Advance(seconds: 1);
        var before = eve.Traffic.FromServerBytes;
        for (var frame = 0; frame < 200; frame++)
        {
            world.Advance(seconds: 0.05);
            Assert.InRange(eve.Draws(ada)!.Value.DistanceTo(world.PositionOf(ada.Id)!.Value), 0, 0.3);
            Assert.InRange(eve.PositionOf(ada)!.Value.DistanceTo(world.PositionOf(ada.Id)!.Value), 0, 0.5);
        }

        // A snapshot in each tick would take 26,000 bytes.
        Assert.InRange(eve.Traffic.FromServerBytes - before, 1, 6_000);
    }
}
