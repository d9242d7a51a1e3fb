using Egregore.Client;
using Egregore.Testing;
using static Egregore.Server.Core.Tests.Replication.Petri;

namespace Egregore.Server.Core.Tests.Replication;

/// <summary>A device gets what any of its seats sees.</summary>
public sealed class SeatSightTests
{
    private static readonly Position West = Position.At(40, 200);
    private static readonly Position East = Position.At(360, 200);

    [Theory]
    [InlineData(null)]
    [InlineData(10)]
    public void A_distant_seat_sees_the_rows_and_players_around_it_until_it_leaves(int? fogUnits)
    {
        var world = new TestWorld(() => new Petri { FogUnits = fogUnits });
        var (ada, friend, lurker) = (world.Join("Ada"), world.Join("Friend"), world.Join("Lurker"));
        var bo = AddSeat(world, ada, "Bo", East);
        world.Call(Calls.Go(ada.Id, West));
        world.Call(Calls.Go(friend.Id, Position.At(355, 200)));
        world.Call(Calls.Go(lurker.Id, Position.At(360, 230)));
        foreach (var x in (int[])[45, 200, 365])
            world.Call(Calls.Drop(x, Position.At(x, 200)));
        world.Advance(seconds: 2);

        Assert.Equal([45, 365], ada.Rows<Crumb>().Select(crumb => crumb.Id));
        Assert.Equal([true, false, true], Knows(ada));
        Assert.Equal(world.PositionOf(friend.Id), ada.PositionOf(friend));
        Assert.NotNull(ada.Sees<Tag>(bo.Id));
        Assert.NotNull(ada.Sees<Tag>(friend.Id));
        Assert.Equal(fogUnits is null, ada.PositionOf(lurker) is not null);
        Assert.Null(friend.PositionOf(ada));

        bo.Leave();
        world.Advance(seconds: 2);
        Assert.Equal(45, Assert.Single(ada.Rows<Crumb>()).Id);
        Assert.Equal([true, false, false], Knows(ada));
        Assert.Null(ada.PositionOf(friend));
        Assert.Equal(ada.Id, Assert.Single(ada.Rows<Tag>()).Player);

        static IEnumerable<bool> Knows(TestPlayer player) =>
            ((int[])[45, 200, 365]).Select(x =>
                player.ClientCore.Cache.Db.Table<Crumb, int>().Knows(Cell.Of(Position.At(x, 200), isFlat: true))
            );
    }

    [Fact]
    public void A_player_between_two_seats_is_introduced_once()
    {
        var world = new TestWorld<Petri>();
        var (ada, friend) = (world.Join("Ada"), world.Join("Friend"));
        world.Call(Calls.Go(friend.Id, East));
        AddSeat(world, ada, "Bo", Position.At(60, 200));
        world.Call(Calls.Go(ada.Id, West));
        world.Advance(seconds: 2);
        world.Call(Calls.Go(friend.Id, Position.At(50, 200)));
        world.Advance(seconds: 2);

        var host = world.World(null);
        Assert.Equal(2, host.Parts.Motion.Bodies.Interest.RelevantCount(host.Sessions.Find(ada.Id)!.Seat.Handle));
    }

    [Fact]
    public void While_the_sights_of_three_seats_overlap_and_part_a_device_holds_their_union()
    {
        var (world, random) = (new TestWorld<Petri>(), new DeterministicRandom(1));
        var ada = world.Join("Ada");
        PeerId[] seats = [ada.Id, AddSeat(world, ada, "Bo", East).Id, AddSeat(world, ada, "Cy", West).Id];
        var ranges = new int[seats.Length];
        world.Call(Calls.Scatter(pellets: 500, blobs: 100));
        Array.ForEach(seats, seat => world.Call(Calls.Zoom(seat, 0, 0)));
        for (var round = 0; round < 60; round++)
        {
            var moved = random.Next(seats.Length);
            ranges[moved] = 20 + random.Next(40);
            world.Call(Calls.Zoom(seats[moved], ranges[moved], ranges[moved]));
            world.Call(Calls.Go(seats[moved], Position.At(100 + random.Next(200), 150 + random.Next(100))));
            world.Advance(seconds: 0.3);

            Assert.Empty(world.Rows<Pellet>().Where(one => IsWithin(one.At, 0)).Except(ada.Rows<Pellet>()));
            Assert.Empty(world.Rows<Blob>().Where(one => IsWithin(one.At, one.Radius)).Except(ada.Rows<Blob>()));
            Assert.All(ada.Rows<Pellet>(), one => Assert.True(IsWithin(one.At, 25)));
        }

        bool IsWithin(Position at, double margin) =>
            seats
                .Select(seat => world.PositionOf(seat)!.Value)
                .Where((from, i) => Math.Max(Math.Abs(from.X - at.X), Math.Abs(from.Y - at.Y)) <= ranges[i] + margin)
                .Any();
    }

    private static LocalSeat AddSeat(TestWorld world, TestPlayer device, string name, Position at)
    {
        var seat = device.AddSeat(name);
        world.AdvanceUntil(() => seat.IsJoined);
        world.Call(Calls.Go(seat.Id, at));
        return seat;
    }
}
