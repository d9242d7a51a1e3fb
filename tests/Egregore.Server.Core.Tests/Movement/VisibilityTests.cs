using Egregore.Protocol;
using static Egregore.Server.Core.Tests.Movement.YardWorld;

namespace Egregore.Server.Core.Tests.Movement;

public sealed class VisibilityTests
{
    [Fact]
    public void A_player_behind_a_wall_is_not_sent_even_if_the_operator_chose_the_mesh()
    {
        var world = Yard.Start(() =>
            new()
            {
                Moves = new() { Map = Yard.Rooms },
                Fog = (_, from, _, to) => Yard.Rooms.IsClear(from, to),
            }
        );
        var (mallory, bob) = (world.Join("Mallory"), world.Join("Bob"));
        world.AdvanceUntil(() => mallory.PositionOf(bob) is not null);
        bob.Call(Yard.Calls.Send(bob.Id, 15, 2, fails: false));
        world.Advance(seconds: 0.2);
        Assert.Null(mallory.PositionOf(bob));

        List<Kind> arrived = [];
        mallory.Client.Arriving = (_, message) => arrived.Add(Received.Of(message).Kind);
        bob.Move(Right);
        world.Advance(seconds: 10);
        Assert.Equal([Kind.Pong], arrived.Distinct());

        bob.Stop();
        bob.Call(Yard.Calls.Send(bob.Id, 5, 2, fails: false));
        world.AdvanceUntil(() => mallory.PositionOf(bob) is not null, secondsMax: 0.3);
    }

    [Fact]
    public void A_teleport_out_of_sight_does_not_reveal_its_destination()
    {
        var world = Yard.Start(() => new() { Fog = (_, _, _, to) => to.X < 80 });
        var (mallory, bob) = (world.Join("Mallory"), world.Join("Bob"));
        for (var round = 0; round < 4; round++)
        {
            bob.Call(Yard.Calls.Send(bob.Id, 50, 50, fails: false));
            world.Advance(seconds: 1 + (round * 0.05));
            bob.BeginCall(Yard.Calls.Send(bob.Id, 90, 50, fails: false));
            for (var i = 0; i < 40; i++, world.Advance(seconds: 0.01))
                Assert.NotEqual(Position.At(90, 50), mallory.PositionOf(bob));
        }
    }

    [Fact]
    public void A_rule_that_throws_hides_the_player_and_is_logged()
    {
        var world = Yard.Start(() => new() { Fog = (_, _, _, _) => throw new InvalidOperationException("a bug") });
        world.ExpectsExceptions = true;
        var (ada, bob) = (world.Join("Ada"), world.Join("Bob"));
        world.Advance(seconds: 2);
        Assert.Null(ada.PositionOf(bob));
        Assert.Contains(world.Log, line => line.Contains("the visibility rule failed"));
    }
}
