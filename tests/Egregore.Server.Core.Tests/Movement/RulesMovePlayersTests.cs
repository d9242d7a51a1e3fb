using Egregore.Client.Core;
using Egregore.Protocol;
using static Egregore.Server.Core.Tests.Movement.YardWorld;

namespace Egregore.Server.Core.Tests.Movement;

/// <summary>Reducers teleport, push and stun players, and steps read rows.</summary>
public sealed class RulesMovePlayersTests
{
    [Theory, InlineData(false), InlineData(true)]
    public void A_teleport_reaches_the_player_and_its_neighbours_and_survives_a_crash(bool hasLinks)
    {
        var world = Yard.Start(() => new(), hasLinks);
        var (ada, bob) = (world.Join("Ada"), world.Join("Bob"));
        world.Advance(seconds: 6);
        ada.Call(Yard.Calls.Send(bob.Id, 70, 30, fails: false));
        Assert.Equal(Position.At(70, 30), world.LastNote());
        for (var i = 0; i < 30; i++)
        {
            world.Advance(seconds: 0.2);
            Assert.Equal((Position.At(70, 30), Position.At(70, 30)), (bob.Position, ada.Draws(bob)));
        }

        Assert.Equal(0, ada.ClientCore.Stats.Votes + ada.ClientCore.Stats.Accusations);
        ada.Call(Yard.Calls.Send(bob.Id, 60, 30, fails: false));
        world.Advance(seconds: 0.2);
        world.StopServer(kill: true);
        world.StartServer();
        world.Advance(seconds: 6);
        Assert.Equal(Position.At(60, 30), world.OnServer(bob));
    }

    [Fact]
    public void A_player_cannot_dodge_a_teleport_by_dropping_its_connection()
    {
        var world = Yard.Start(() => new());
        var (ada, mallory) = (world.Join("Ada"), world.Join("Mallory"));
        mallory.IsOffline = true;
        world.Advance(seconds: 1);
        ada.Call(Yard.Calls.Send(mallory.Id, 5, 5, fails: false));
        mallory.IsOffline = false;
        world.Advance(seconds: 6);
        Assert.Equal((Position.At(5, 5), Position.At(5, 5)), (world.OnServer(mallory), mallory.Position));
    }

    [Fact]
    public void A_rejected_reducer_moves_nobody()
    {
        var world = Yard.Start(() => new());
        var ada = world.Join("Ada");
        var before = ada.Position;
        Assert.Throws<ReducerRejectedException>(() => ada.Call(Yard.Calls.Send(ada.Id, 1, 1, fails: true)));
        ada.Call(Yard.Calls.Mark());
        Assert.Equal((before, before), (world.LastNote(), ada.Position));
    }

    [Theory, InlineData(false), InlineData(true)]
    public void A_push_carries_a_player_a_sixth_of_its_velocity(bool hasLinks)
    {
        var world = Yard.Start(() => new() { Spawn = Position.At(50, 50) }, hasLinks);
        var (ada, bob) = (world.Join("Ada"), world.Join("Bob"));
        world.Advance(seconds: 6);
        ada.Call(Yard.Calls.Shove(bob.Id, 30));
        world.Advance(seconds: 4);
        Assert.InRange(bob.Position.UnitsTo(Position.At(55, 50)), 0, 0.1);
        Assert.Equal((bob.Position, bob.Position), (world.OnServer(bob), ada.PositionOf(bob)));
        Assert.Equal(0, ada.ClientCore.Stats.Votes + ada.ClientCore.Stats.Accusations);
    }

    [Fact]
    public void Pushes_do_not_end_the_use_of_a_players_direct_inputs()
    {
        var world = Yard.Start(() =>
            new()
            {
                Moves = new() { RewindMs = 250 },
                Spawn = Position.At(10, 50),
            }
        );
        var (ada, bob) = (world.Join("Ada"), world.Join("Bob"));
        bob.Move(Right);
        world.Advance(seconds: 4);
        for (var hit = 0; hit < 10; hit++)
        {
            ada.Call(Yard.Calls.Shove(bob.Id, -10));
            world.Advance(seconds: 0.2);
        }

        world.Advance(seconds: 2);
        var seen = ada.ClientCore.FindNeighbour(bob.Id)!;
        Assert.Equal((NeighbourPath.Direct, 0), (seen.Path, seen.Contradictions));
    }

    [Theory, InlineData(false), InlineData(true)]
    public void A_client_that_ignores_a_stun_is_stunned_all_the_same(bool hasLinks)
    {
        var world = Yard.Start(() => new() { Spawn = Position.At(10, 50) }, hasLinks);
        var (ada, mallory) = (world.Join("Ada"), world.Join("Mallory"));
        mallory.Client.Drops = message =>
            EnvelopeCodec.TryRead(message, out var view) == VerifyError.None && view.Header.Kind == Kind.Motion;
        mallory.Move(Right);
        world.Advance(seconds: 4);
        ada.Call(Yard.Calls.Stun(mallory.Id, 3_000));
        Assert.Equal(["stun 3000"], world.Texts());
        var stunnedAt = world.OnServer(mallory);

        world.Advance(seconds: 2.8);
        Assert.Equal(stunnedAt, world.OnServer(mallory));
        Assert.InRange(ada.Draws(mallory)!.Value.UnitsTo(stunnedAt), 0, 1);
        Assert.InRange(mallory.Position.UnitsTo(stunnedAt), 20, 40);
        world.Advance(seconds: 1.2);
        Assert.InRange(world.OnServer(mallory).UnitsTo(stunnedAt), 6, 10);
    }

    [Theory, InlineData(false), InlineData(true)]
    public void A_door_is_a_row_that_steps_read(bool hasLinks)
    {
        var world = Yard.Start(
            () =>
                new()
                {
                    Moves = new() { Map = Yard.Rooms },
                    Spawn = Position.FromRaw(640, 640, 0),
                },
            hasLinks
        );
        var (ada, bob) = (world.Join("Ada"), world.Join("Bob"));
        bob.Move(Right);
        world.Advance(seconds: 6);
        Assert.Equal((10 * 256) - 96, world.OnServer(bob).RawX);

        ada.Call(Yard.Calls.SetDoor(true));
        world.Advance(seconds: 5);
        Assert.Equal((19 * 256) - 96, world.OnServer(bob).RawX);
        Assert.Equal((bob.Position, bob.Position), (world.OnServer(bob), ada.PositionOf(bob)));
        Assert.Null(world.Server!.Services.Reputation.PenaltyOf(bob.Id, world.NowMs));
    }

    [Theory, InlineData(false), InlineData(true)]
    public void A_teleport_of_one_unit_is_drawn_as_a_jump(bool hasLinks)
    {
        var world = Yard.Start(() => new() { Spawn = Position.At(50, 50) }, hasLinks);
        var (ada, bob) = (world.Join("Ada"), world.Join("Bob"));
        world.Advance(seconds: 4);

        ada.BeginCall(Yard.Calls.Send(bob.Id, 51, 50, fails: false));
        HashSet<double> own = [],
            other = [];
        for (var frame = 0; frame < 100; frame++, world.Advance(seconds: 0.005))
        {
            own.Add(bob.ClientCore.Player.ShownAt(bob.Client.NowMs).X / 256);
            other.Add(ada.Draws(bob)!.Value.X);
        }

        Assert.Equal([50, 51], own);
        Assert.Equal([50, 51], other);
    }

    [Fact]
    public void Solid_players_block_each_other_and_both_predict_it()
    {
        var world = Yard.Start(() =>
            new()
            {
                Moves = new() { SolidPlayers = true },
                Spawn = Position.At(50, 50),
            }
        );
        var (ada, bob) = (world.Join("Ada"), world.Join("Bob"));
        // They have spawned inside each other, and can still walk apart.
        ada.Move(Left);
        world.Advance(seconds: 1);
        Assert.InRange(world.OnServer(ada).X, 43, 46);

        ada.Move(Right);
        world.Advance(seconds: 3);

        Assert.Equal((Position.At(49.25, 50), Position.At(50, 50)), (world.OnServer(ada), world.OnServer(bob)));
        Assert.Equal((world.OnServer(ada), 0), (ada.Position, ada.Corrections));
    }
}
