using Egregore;
using Egregore.Physics;
using Egregore.Testing;
using Xunit;

/// <summary>The real server and real clients, on a virtual clock and network. Run: dotnet test tests</summary>
public sealed class ScrambleTests
{
    [Fact]
    [Trait("Suite", "Full")]
    public void Every_course_can_be_finished_and_the_winner_is_crowned()
    {
        var world = new TestWorld(() => new Scramble { HasBots = false });
        var ada = Start(world);

        world.AdvanceUntil(() => Run(world, ada) && RaceOf(world).Phase == Racing.Phase.Podium, secondsMax: 240);
        world.Advance(seconds: 1);

        Assert.Equal([1, 1, 1], ada.Events<Placings.Finish>().Select(finish => finish.Place));
        Assert.Equal(15 + 15 + 30, ada.Sees<Entrants.Racer>(ada.Id)!.Points);
        Assert.Equal(1, ada.Sees<Placings.Career>(ada.Id)!.Crowns);
    }

    [Fact]
    public void Bots_race_without_traffic()
    {
        var world = new TestWorld<Scramble>();
        var ada = Start(world);
        var before = ada.Traffic.FromServerBytes;

        world.Advance(seconds: 10);

        Assert.InRange((ada.Traffic.FromServerBytes - before) / 10, 1, 700);
        Assert.Equal(11, world.Rows<Entrants.Racer>().Count(racer => world.PositionOf(racer.Player)?.Z < -15));
    }

    [Fact]
    public void A_shove_throws_a_rival_aside_and_has_to_cool_down()
    {
        var world = new TestWorld(() => new Scramble { HasBots = false }, options: new() { ChecksDeterminism = true });
        var bob = world.Join("Bob");
        var ada = Start(world);
        var x = bob.Position.X;

        ada.Move(new CharacterInput(X: -127, Y: 0, Buttons: CharacterButtons.Primary));
        world.Advance(seconds: 1);

        Assert.Equal([Racing.Deed.Shove, Racing.Deed.Shoved], bob.Events<Racing.Stunt>().Select(stunt => stunt.Deed));
        Assert.True(bob.Position.X < x - 3, $"Bob is at {bob.Position}.");
    }

    [Fact]
    public void A_racer_who_falls_returns_to_the_start()
    {
        var world = new TestWorld(() => new Scramble { HasBots = false });
        var ada = Start(world);
        var home = ada.Position;

        ada.Move(new CharacterInput(X: 127, Y: 0));
        world.AdvanceUntil(() => ada.Position.Y < -3);
        ada.Stop();
        world.Advance(seconds: 2);

        Assert.Equal(Racing.Deed.Fall, Assert.Single(ada.Events<Racing.Stunt>()).Deed);
        Assert.Equal(home, ada.Position);
    }

    [Fact]
    public void People_replace_bots_and_the_bots_leave_with_the_last_person()
    {
        var world = new TestWorld<Scramble>();
        var ada = world.Join("Ada");
        var bob = world.Join("Bob");
        world.Advance(seconds: 1);
        Assert.Equal(Enumerable.Range(0, 12), world.Rows<Entrants.Racer>().Select(racer => racer.Seat).Order());
        Assert.Equal(10, world.Rows<Entrants.Racer>().Count(racer => racer.IsBot));

        bob.Leave();
        world.Advance(seconds: 1);
        Assert.Equal(11, world.Rows<Entrants.Racer>().Count(racer => racer.IsBot));

        ada.Leave();
        world.Advance(seconds: 1);
        Assert.Empty(world.Rows<Entrants.Racer>());
    }

    [Fact]
    public void A_race_continues_after_a_restart()
    {
        var world = new TestWorld<Scramble>();
        var ada = Start(world);
        world.Advance(seconds: 2);

        world.Restart();
        world.AdvanceUntil(() => ada.IsConnected);
        world.Advance(seconds: 0.3);

        Assert.Equal(Racing.Phase.Running, ada.Sees<Racing.Race>(0)!.Phase);
        Assert.Equal(11, world.Rows<Entrants.Racer>().Count(racer => world.PositionOf(racer.Player)?.Z < -6));
    }

    private static TestPlayer Start(TestWorld world)
    {
        var ada = world.Join("Ada");
        ada.Call(Racing.Calls.Start());
        world.AdvanceUntil(() => RaceOf(world).Phase == Racing.Phase.Running);
        return ada;
    }

    private static Racing.Race RaceOf(TestWorld world) => world.Rows<Racing.Race>()[0];

    /// <summary>Steers a player as the bots would.</summary>
    private static bool Run(TestWorld world, TestPlayer player)
    {
        var own = player.State<CharacterState>();
        var obstacles = player.Rows<Machinery.Obstacle>();
        player.Move(Autopilot.Think(RaceOf(world).Round, seat: 11, own, obstacles, luck: 99));
        return true;
    }
}
