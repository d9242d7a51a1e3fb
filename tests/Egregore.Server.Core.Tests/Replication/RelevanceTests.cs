using Egregore.Protocol;
using Egregore.Testing;
using static Egregore.Server.Core.Tests.Replication.Frontier;

namespace Egregore.Server.Core.Tests.Replication;

/// <summary>Which rows and fields reach which player.</summary>
public sealed class RelevanceTests
{
    private static readonly Position Middle = Position.At(300, 50);

    [Theory]
    [InlineData(1, 262_144)]
    [InlineData(2, 262_144)]
    [InlineData(3, 1_024)]
    [InlineData(4, 1_024)]
    public void After_random_changes_each_player_has_exactly_its_rows(ulong seed, int bytesPerSecond)
    {
        var options = new TestWorldOptions
        {
            Server = new() { RowBytesPerSecond = bytesPerSecond, DirectLinks = false },
        };
        var (world, random) = (new TestWorld<Frontier>(seed, options), new DeterministicRandom(seed));
        var players = Enumerable.Range(0, 4).Select(i => world.Join($"P{i}")).ToArray();
        for (var round = 0; round < 12; round++)
        {
            for (var step = 0; step < 25; step++)
            {
                var player = players[random.Next(players.Length)];
                world.Call(
                    random.Next(6) switch
                    {
                        0 => Calls.Go(player.Id, Position.At(240 + random.Next(120), 50)),
                        1 => Calls.Enlist(player.Id, random.Next(3)),
                        _ => Calls.Shuffle([.. players.Select(one => one.Id)]),
                    }
                );
                player.IsOffline = random.Chance(1, 30);
                world.Advance(random.Next(4) * 0.03);
            }

            Array.ForEach(players, player => player.IsOffline = false);
            foreach (var unit in world.Rows<Unit>().Where(_ => round % 2 == 0))
                world.Call(Calls.PutUnit(unit.Id, unit.At, step: default));
            world.Advance(seconds: bytesPerSecond > 1_024 ? 10 : 40);
            Array.ForEach(players, player => Check(world, player, isResting: round % 2 == 0));
        }

        Assert.Empty(world.Log);
    }

    [Fact]
    public void A_private_field_is_never_sent_and_its_changes_cost_nothing()
    {
        var world = new TestWorld<Frontier>();
        var (eve, deltas) = Tapped(world);
        world.Call(Calls.PutChest(1, Middle, gold: 5, trap: "poison needle"));
        world.Advance(seconds: 1);
        Assert.Equal(new Chest(1, Middle, 5), eve.Sees<Chest>(1));
        Assert.DoesNotContain(deltas, delta => delta.AsSpan().IndexOf("needle"u8) >= 0);

        deltas.Clear();
        world.Call(Calls.PutChest(1, Middle, gold: 5, trap: "pit"));
        world.Advance(seconds: 1);
        Assert.Empty(deltas);
    }

    [Fact]
    public void A_rule_runs_once_for_a_team_and_only_when_a_field_changes_that_it_reads()
    {
        var runs = 0;
        var world = new TestWorld(() => new Frontier { OnRule = () => runs++ });
        var players = Enumerable.Range(0, 6).Select(i => world.Join($"P{i}")).ToArray();
        for (var i = 0; i < players.Length; i++)
            world.Call(Calls.Enlist(players[i].Id, 1 + (i % 2)));

        Assert.Equal(2, RunsOf(Calls.PutOrder(1, team: 1, age: 0)));
        Assert.Equal(0, RunsOf(Calls.PutOrder(1, team: 1, age: 7)));
        Assert.Equal([7, null, 7, null, 7, null], players.Select(player => player.Sees<Order>(1)?.Age));
        Assert.Equal(2, RunsOf(Calls.PutOrder(1, team: 2, age: 7)));
        Assert.Equal([null, 7, null, 7, null, 7], players.Select(player => player.Sees<Order>(1)?.Age));

        int RunsOf(ReducerCall call)
        {
            world.Advance(seconds: 1);
            runs = 0;
            world.Call(call);
            world.Advance(seconds: 1);
            return runs;
        }
    }

    [Fact]
    public void The_handles_of_visible_rows_do_not_count_hidden_ones()
    {
        Assert.Equal(SectionsWith(hidden: 0), SectionsWith(hidden: 200));

        static string SectionsWith(int hidden)
        {
            var world = new TestWorld<Frontier>();
            var (ada, (eve, deltas)) = (world.Join("Ada"), Tapped(world));
            world.Call(Calls.Go(ada.Id, Middle));
            for (var id = 0; id < 200; id++)
                world.Call(Calls.PutMine(id < hidden ? id : 0, ada.Id, isFound: false, age: 1));
            world.Advance(seconds: 1);
            deltas.Clear();
            world.Call(Calls.PutMine(500, ada.Id, isFound: true, age: 1));
            world.Advance(seconds: 1);
            Assert.NotNull(eve.Sees<Mine>(500));
            return Convert.ToHexString(Assert.Single(deltas));
        }
    }

    [Theory]
    [InlineData(0)]
    [InlineData(32)]
    public void A_running_player_always_has_the_rows_in_range_and_none_far_beyond(int zoneCells)
    {
        var world = new TestWorld(() => new Frontier { Zones = zoneCells });
        var ada = world.Join("Ada");
        for (var x = 400; x >= 100; x -= 10)
        {
            ada.Call(Calls.Go(ada.Id, Position.At(x, 50)));
            world.Advance(seconds: 0.5);
            ada.Call(Calls.PutChest(x, Position.At(x, 50)));
        }

        world.Advance(seconds: 1);
        ada.Move(new TopDownInput(127, 0));
        for (; ada.Position.X < 380; world.Advance(seconds: 0.25))
        {
            // The player is up to five units ahead of what the server has sent.
            var distances = ada.Rows<Chest>().Select(chest => Math.Abs(chest.At.X - ada.Position.X)).ToArray();
            Assert.InRange(distances.Count(distance => distance <= 15), 2, 4);
            Assert.InRange(distances.Max(), 0, 20 + 24 + 5);
        }
    }

    [Fact]
    public void Without_a_motion_a_range_does_not_apply_and_whole_units_stay_exact()
    {
        var world = new TestWorld(() => new Frontier { IsStill = true });
        var ada = world.Join("Ada");
        ada.Call(Calls.PutChest(1, Middle));
        ada.Call(Calls.PutUnit(1, Position.At(10, 7.5), step: default));
        Assert.Equal((Middle, Position.At(10, 7.5)), (ada.Sees<Chest>(1)?.At, ada.Sees<Unit>(1)?.At));
    }

    [Fact]
    public void A_spectator_gets_the_rows_around_its_camera()
    {
        var world = new TestWorld<Frontier>();
        var ada = world.Join("Ada", "den");
        ada.Call(Calls.PutChest(100, Position.At(100, 50)));
        ada.Call(Calls.PutChest(500, Position.At(500, 50)));
        var sam = world.Spectate("Sam", "den");
        foreach (var x in (int[])[100, 500])
        {
            sam.LookAt(Position.At(x + 19, 50));
            world.Advance(seconds: 2);
            Assert.Equal(x, Assert.Single(sam.Rows<Chest>()).Id);
        }
    }

    /// <summary>Joins a player in the middle of the world, and records its deltas.</summary>
    internal static (TestPlayer Player, List<byte[]> Deltas) Tapped(TestWorld world, TestNetwork? network = null)
    {
        var (player, deltas) = (world.Join("Eve", network: network), new List<byte[]>());
        world.Call(Calls.Go(player.Id, Middle));
        world.Advance(seconds: 1);
        player.Client.Arriving = (from, message) =>
        {
            var isRead = EnvelopeCodec.TryRead(message, out var envelope) == VerifyError.None;
            if (from.IsNone && isRead && envelope.Header.Kind is Kind.Delta or Kind.Part)
                deltas.Add(envelope.Payload.ToArray());
        };
        return (player, deltas);
    }

    private static void Check(TestWorld world, TestPlayer player, bool isResting)
    {
        var here = world.PositionOf(player.Id)!.Value;
        var team = world.Rows<Seat>().SingleOrDefault(seat => seat.Player == player.Id)?.Team;
        var scouts = world.Rows<Scout>().Where(scout => scout.Team == team).ToArray();
        Assert.Equal(world.Rows<Sample>().Select(Hex), player.Rows<Sample>().Select(Hex));
        Assert.Equal(world.Rows<Order>().Where(order => order.Team == team), player.Rows<Order>());
        Assert.Equal(world.Rows<Herb>().Where(herb => herb.At.DistanceTo(here) < 5), player.Rows<Herb>());
        // The range of sight is a circle of 30 units, and a player may be 18 units off the line.
        InRange(world.Rows<Badge>(), badge => world.PositionOf(badge.Player)!.Value, 24, slack: 10);
        InRange(world.Rows<Pet>(), pet => world.PositionOf(pet.Keeper)!.Value, 24, slack: 10);
        InRange(world.Rows<Chest>().Select(chest => chest with { Trap = "" }), chest => chest.At, 20);
        InRange(world.Rows<Mine>().Where(mine => mine.IsFound || mine.Layer == player.Id), mine => mine.At, 40);
        InRange(
            world.Rows<Scout>().Where(one => scouts.Any(own => own.At.DistanceTo(one.At) <= 10)),
            one => one.At,
            96
        );
        Assert.Equal(world.Rows<Unit>().Select(unit => unit.Id), player.Rows<Unit>().Select(unit => unit.Id));
        foreach (var (actual, held) in world.Rows<Unit>().Zip(player.Rows<Unit>()))
        {
            // A moving unit may have taken a step that is still on its way.
            Assert.InRange(Math.Abs(actual.At.X - held.At.X), 0, 0.05 + (isResting ? 0 : actual.Step.X));
            Assert.InRange(Math.Abs(actual.At.Y - held.At.Y), 0, 0.05 - (isResting ? 0 : actual.Step.Y));
        }

        static string Hex(Sample row) => Convert.ToHexString(row.ToArray());

        void InRange<TRow>(IEnumerable<TRow> visible, Func<TRow, Position> at, int range, int slack = 24)
            where TRow : class, IFlatTable<TRow>
        {
            var held = player.Rows<TRow>().ToHashSet();
            Assert.Superset(visible.Where(row => Math.Abs(at(row).X - here.X) <= range).ToHashSet(), held);
            Assert.Subset(visible.Where(row => Math.Abs(at(row).X - here.X) <= range + slack).ToHashSet(), held);
        }
    }
}
