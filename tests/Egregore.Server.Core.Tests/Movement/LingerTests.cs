using Egregore.Testing;
using static Egregore.Server.Core.Tests.Movement.YardWorld;

namespace Egregore.Server.Core.Tests.Movement;

/// <summary>A player who drops its connection stays in the world for a while. One who leaves is gone at once.</summary>
public sealed class LingerTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_player_who_disconnects_is_drawn_where_it_stops_and_can_be_hit(bool hasLinks)
    {
        var world = Start(hasLinks, lingerSeconds: 5);
        var (ada, mallory) = (world.Join("Ada"), world.Join("Mallory"));
        mallory.Move(Right);
        world.Advance(seconds: 3);
        // She keeps running locally, and on a direct link if she has one.
        mallory.IsOffline = true;
        world.Advance(seconds: 3);

        var stopped = world.OnServer(mallory);
        Assert.InRange(mallory.Position.X - stopped.X, 15, 18);
        Assert.InRange(ada.Draws(mallory)!.Value.DistanceTo(stopped), 0, 0.1);
        ada.Call(Yard.Calls.Shoot(mallory.Id));
        Assert.InRange(world.LastNote().DistanceTo(stopped), 0, 0.1);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(5)]
    [InlineData(60)]
    public void Rules_see_it_for_the_configured_time_or_until_its_session_ends(int lingerSeconds)
    {
        var world = Start(true, lingerSeconds);
        var (_, bob) = (world.Join("Ada"), world.Join("Bob"));
        var (states, sinceMs) = (world.World(null).Transactor.Simulation.Avatars, world.NowMs);
        bob.IsOffline = true;
        world.AdvanceUntil(() => states.Find(bob.Id).IsEmpty, secondsMax: 70);

        var expected = Math.Min(lingerSeconds, WorldSettings.GraceSecondsDefault);
        Assert.InRange((world.NowMs - sinceMs) / 1_000.0, expected, expected + 1);
        Assert.Equal(1, world.World(null).Parts.Motion.Bodies.Count);
    }

    [Fact]
    public void A_player_who_resumes_in_time_never_leaves_the_screen()
    {
        var world = Start(false, lingerSeconds: 5);
        var (ada, bob) = (world.Join("Ada"), world.Join("Bob"));
        world.Advance(seconds: 2);
        for (var step = 0; step < 100; step++)
        {
            bob.IsOffline = step < 20;
            world.Advance(seconds: 0.1);
            Assert.Equal(Position.At(10, 50), ada.Draws(bob));
        }

        Assert.True(bob.IsConnected);
    }

    [Fact]
    public void A_player_who_leaves_is_gone_at_once()
    {
        var world = Start(false, lingerSeconds: 5);
        var ada = world.Join("Ada");
        for (var i = 0; i < 5; i++)
        {
            var bob = world.Join("Bob");
            world.Advance(seconds: 0.3);
            Assert.NotNull(ada.Draws(bob));
            bob.Leave();
            world.Advance(seconds: 0.3);
            Assert.Null(ada.Draws(bob));
        }
    }

    private static TestWorld Start(bool hasLinks, int lingerSeconds) =>
        new(
            () =>
                new Yard
                {
                    Moves = new() { RewindMs = 250 },
                    Spawn = Position.At(10, 50),
                },
            options: new()
            {
                Server = new() { DirectLinks = hasLinks, LingerSeconds = lingerSeconds },
            }
        );
}
