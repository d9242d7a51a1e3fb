using System.Collections.Immutable;
using Egregore.Testing;

namespace Egregore.Server.Core.Tests.Crowds;

/// <summary>Spatial queries, click-to-move and doors.</summary>
public sealed class CrowdTests
{
    private static readonly Position Start = Position.At(1.5, 1.5);

    [Fact]
    public void Queries_for_rows_agree_with_a_scan()
    {
        var (world, random) = (new TestWorld<Plaza>(), new DeterministicRandom(1));
        world.Call(Plaza.Calls.Scatter(3_000));
        var stones = world.Rows<Plaza.Stone>();
        foreach (var radius in (double[])[0, 0.5, 7, 40, 1_000, double.PositiveInfinity])
        {
            var at = radius == 0 ? stones[5].At : Position.At(random.Next(600) - 300, random.Next(600) - 300);
            var near = stones.Where(one => one.At.DistanceTo(at) <= radius).OrderBy(one => one.At.DistanceTo(at));
            Assert.Equal(near.Take(1_000).Select(one => one.Id), world.Call(Plaza.Calls.StonesNear(at, radius)));
            Assert.Equal(
                near.FirstOrDefault(one => one.Id % 50 == 0)?.Id ?? -1,
                world.Call(Plaza.Calls.NearestRound(at, radius))
            );
        }

        var along = stones
            .Where(one => Math.Abs(one.At.Y - 10) <= 3 && Math.Abs(one.At.X) <= 150)
            .OrderBy(one => -one.At.X);
        var found = world.Call(Plaza.Calls.StonesAlong(Position.At(150, 10), Position.At(-150, 10), 3));
        Assert.Equal(along.Select(one => one.Id), found.Where(id => Math.Abs(stones[id].At.X) <= 150));
        Assert.True(found.Length > 10);
    }

    [Fact]
    public void A_game_that_hides_players_sends_viewers_the_same_bytes_for_two_destinations_in_one_direction()
    {
        var (near, far) = (Watch(Position.At(1.5, 3.5)), Watch(Position.At(1.5, 5.5)));

        Assert.NotEmpty(near);
        Assert.Equal(near, far);

        static List<string> Watch(Position goal)
        {
            var world = new TestWorld(() => new Plaza { HasFog = true });
            var (ada, bob) = (world.Join("Ada"), world.Join("Bob"));
            world.Advance(seconds: 2);
            List<string> received = [];
            bob.Client.Arriving = (_, message) =>
            {
                if (ada.Position.Y < 3 && Server.Tests.Support.Received.Of(message).HasRecords)
                    received.Add(Convert.ToHexString(message));
            };
            Click(world, ada, goal);
            world.Advance(seconds: 3);
            Assert.InRange(bob.Draws(ada)!.Value.DistanceTo(goal), 0, 0.1);
            return received;
        }
    }

    [Fact]
    public void A_player_walks_around_walls_on_one_click_without_a_correction()
    {
        var world = new TestWorld<Plaza>(options: new() { Server = new() { DirectLinks = false } });
        var (ada, bob) = (world.Join("Ada"), world.Join("Bob"));
        world.Advance(seconds: 2);
        var (goal, corrections, sent) = (Position.At(12.25, 1.5), ada.Corrections, ada.Traffic.ToServerBytes);
        Click(world, ada, goal);
        for (var frame = 0; frame < 120; frame++)
        {
            world.Advance(seconds: 0.05);
            Assert.NotEqual('#', Plaza.Map[(int)ada.Position.X, (int)ada.Position.Y]);
            Assert.InRange(bob.Draws(ada)!.Value.DistanceTo(world.PositionOf(ada.Id)!.Value), 0, 0.5);
        }

        Assert.InRange(world.PositionOf(ada.Id)!.Value.DistanceTo(goal), 0, 0.02);
        Assert.Equal(corrections, ada.Corrections);
        // An input in each frame would take 30,000 bytes.
        Assert.InRange(ada.Traffic.ToServerBytes - sent, 1, 15_000);
    }

    [Fact]
    public void Any_order_ends_near_its_goal_and_never_in_a_wall()
    {
        var (world, random) = (new TestWorld<Plaza>(), new DeterministicRandom(2));
        var ada = world.Join("Ada");
        for (var i = 0; i < 60; i++)
        {
            var goal = Position.FromRaw(1 + random.Next(14 * 256), 1 + random.Next(7 * 256), 0);
            Click(world, ada, i % 10 == 0 ? Position.FromRaw(int.MaxValue, random.Next(2) * int.MaxValue, 0) : goal);
            world.Advance(seconds: 5);
            Assert.Equal(0, ada.State<ClickToMoveState>().WayX);
            Assert.NotEqual('#', Plaza.Map[(int)ada.Position.X, (int)ada.Position.Y]);
            if (i % 10 != 0 && Plaza.Map[(int)goal.X, (int)goal.Y] != '#')
                Assert.InRange(ada.Position.DistanceTo(goal), 0, 0.55);
        }
    }

    [Fact]
    public void A_path_has_only_its_corners_and_stops_short_of_what_it_cannot_reach()
    {
        var path = Plaza.Map.FindPath(Start, Position.At(12.5, 1.5));
        Assert.Equal(Position.At(12.5, 1.5), path[^1]);
        Assert.InRange(path.Count, 3, 7);
        Assert.All(path.Prepend(Start).Zip(path), leg => Assert.True(Plaza.Map.IsClear(leg.First, leg.Second)));
        Assert.Equal([Position.At(1.5, 5.5)], Plaza.Map.FindPath(Start, Position.At(1.5, 60)));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(300)]
    public void A_pair_of_doors_does_not_bounce(int delayMs)
    {
        var world = new TestWorld(() => new Plaza { DoorDelayMs = delayMs });
        var ada = world.Join("Ada");
        Click(world, ada, Position.At(1.5, 5.5));
        world.Advance(seconds: 5);
        Assert.Equal(Position.At(12.5, 5.5), world.PositionOf(ada.Id));
        Assert.Equal(["west", "yard"], world.Rows<Plaza.Visit>().Select(visit => visit.Area));

        Click(world, ada, Position.At(12.5, 3.5));
        world.Advance(seconds: 1);
        Click(world, ada, Position.At(12.5, 5.5));
        world.Advance(seconds: 5);
        Assert.Equal(Position.At(1.5, 5.5), world.PositionOf(ada.Id));
    }

    [Fact]
    [Trait("Suite", "Full")]
    public void A_query_finds_more_than_256_players_and_the_nearest_first()
    {
        var world = new TestWorld<Plaza>(options: new() { Server = new() { DirectLinks = false } });
        var players = Enumerable.Range(0, 270).Select(i => world.Join($"P{i}").Id).ToArray();
        world.Call(Plaza.Calls.Go(players[200], Position.At(2.5, 3.5)));

        Assert.Equal((270, players[200]), (world.Call(Plaza.Calls.CountNear(Start)), Nearest(Position.At(3, 4))));
        Assert.NotEqual(players[200], Nearest(Start));

        PeerId Nearest(Position at) => world.Call(Plaza.Calls.NearestPlayer(at));
    }

    private static void Click(TestWorld world, TestPlayer player, Position at)
    {
        player.Move(ClickToMoveInput.To(at));
        world.Advance(seconds: 0.1);
        player.Stop();
    }
}

/// <summary>A small maze with a pair of doors, which work if the game has a delay for them.</summary>
internal sealed partial class Plaza : Game
{
    public static readonly TileMap Map = new(
        """
        ##############
        #@  #   #    #
        #   # # #    #
        #   # #   #  #
        #     ###### #
        #   #        #
        ##############
        """
    );

    [Table]
    public partial record Stone([Key] int Id, [Cell] Position At);

    [Table]
    public partial record Visit([Key(Auto = true)] int Id, string Area);

    public int? DoorDelayMs { get; init; }

    public bool HasFog { get; init; }

    protected override VisibilityRule? Visibility => HasFog ? (_, from, _, to) => from.DistanceTo(to) < 10 : null;

    protected override IMotion Motion => new ClickToMove(new TopDown { Map = Map });

    protected override IReadOnlyList<Area> Areas =>
        DoorDelayMs is null
            ? []
            :
            [
                new("west", Position.At(1, 5), Position.At(2, 6)),
                new("east", Position.At(12, 5), Position.At(13, 6)),
                new("yard", Position.At(10, 0), Position.At(14, 7)) { IsEnteredByTeleport = true },
            ];

    protected override void OnEnter(ReducerContext ctx, Area area)
    {
        Visits.Insert(new Visit(0, area.Name));
        var to = Position.At(area.Name == "west" ? 12.5 : 1.5, 5.5);
        if (area.Name != "yard" && DoorDelayMs > 0)
            ctx.Schedule(Calls.Go(ctx.Sender, to), ctx.WorldTimeMs + DoorDelayMs.Value);
        else if (area.Name != "yard")
            Go(ctx, ctx.Sender, to);
    }

    [Reducer]
    private void Go(ReducerContext ctx, PeerId player, Position to) => ctx.Teleport(player, to);

    [Reducer]
    private int CountNear(ReducerContext ctx, Position at) => ctx.PeersNear(at, 9).Count;

    [Reducer]
    private PeerId NearestPlayer(ReducerContext ctx, Position at) => ctx.NearestPeer(at) ?? default;

    [Reducer]
    private void Scatter(ReducerContext ctx, int count)
    {
        for (var id = 0; id < count; id++)
            Stones.Put(new Stone(id, Position.At(ctx.Random.Next(400) - 200, ctx.Random.Next(400) - 200)));
    }

    [Reducer]
    private ImmutableArray<int> StonesNear(ReducerContext ctx, Position at, [AllowNonFinite] double radius) =>
        [.. Stones.Near(at, radius).Take(1_000).Select(stone => stone.Id)];

    [Reducer]
    private ImmutableArray<int> StonesAlong(ReducerContext ctx, Position from, Position to, double radius) =>
        [.. Stones.Along(from, to, radius).Select(stone => stone.Id)];

    [Reducer]
    private int NearestRound(ReducerContext ctx, Position at, [AllowNonFinite] double radius) =>
        Stones.Nearest(at, radius, stone => stone.Id % 50 == 0)?.Id ?? -1;
}
