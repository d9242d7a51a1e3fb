using Egregore.Internal;
using Egregore.Protocol;
using Egregore.Server.Core.Tests.Support;
using Egregore.Testing;
using Egregore.World;
using static Egregore.Server.Core.Tests.Movement.YardWorld;

namespace Egregore.Server.Core.Tests.Movement;

public sealed class TriggerTests
{
    private static readonly Area Line = new("line", Position.At(50, 0), Position.At(50, 100));

    [Theory]
    [InlineData(false, 100, 10)]
    [InlineData(true, 100, 10)]
    [InlineData(true, 8, 60)]
    public void Every_crossing_of_a_line_fires(bool hasLinks, int speed, int rateHz)
    {
        var moves = new TopDown { Speed = speed, TickRateHz = rateHz };
        var world = Yard.Start(
            () =>
                new()
                {
                    Moves = moves,
                    Triggers = [Line],
                    Spawn = Position.At(3, 50),
                },
            hasLinks
        );
        var (ada, _) = (world.Join("Ada"), world.Join("Bob"));
        world.Advance(seconds: 6);
        for (var crossings = 1; crossings <= 6; crossings++)
        {
            var isRight = crossings % 2 == 1;
            ada.Move(isRight ? Right : Left);
            world.AdvanceUntil(() => isRight ? ada.Position.RawX > Line.Max.RawX : ada.Position.RawX < Line.Min.RawX);
            world.Advance(seconds: 0.4);
            Assert.Equal(2 * crossings, world.Texts().Length);
            Assert.Equal(["enter line", "exit line"], world.Texts()[^2..]);
        }
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Crossings_of_one_tick_fire_in_the_order_of_their_times(bool isAdaAhead)
    {
        var moves = new TopDown { Speed = 100, TickRateHz = 10 };
        var world = Yard.Start(() =>
            new()
            {
                Moves = moves,
                Triggers = [Line],
                Spawn = Position.At(42, 50),
            }
        );
        var (ada, bob) = (world.Join("Ada"), world.Join("Bob"));
        var (first, second) = isAdaAhead ? (ada, bob) : (bob, ada);
        first.Call(Yard.Calls.Send(first.Id, 47, 50, fails: false));
        world.Advance(seconds: 4);
        var tick = new MotionClock(10).TickAt(world.NowMs) + 3;

        foreach (var player in world.Players)
            player.Client.Batch(Envelopes.Write(Kind.Inputs, (uint)tick, [0, 0, 0, 0, 1, 127, 0, 0, 0]));
        world.Advance(seconds: 1);
        bob.Call(Yard.Calls.Mark());

        // A step is ten units long.
        var entries = world.Rows<Yard.Note>().Where(note => note.Text == "enter line");
        var startMs = (tick - 1) * 100;
        Assert.Equal(
            [(first.Id, 30), (second.Id, 80)],
            entries.Select(note => (note.Player, note.CrossedAtMs - startMs))
        );
        Assert.Equal(0, world.Rows<Yard.Note>()[^1].CrossedAtMs);
    }

    [Fact]
    public void A_trap_that_teleports_keeps_the_player_from_the_area_behind_it()
    {
        Area[] areas = [new("goal", Position.At(51, 0), Position.At(60, 100)), Line with { Name = "lava" }];
        var moves = new TopDown { Speed = 100, TickRateHz = 10 };
        var world = Yard.Start(() =>
            new()
            {
                Moves = moves,
                Triggers = areas,
                Spawn = Position.At(45, 50),
            }
        );
        var ada = world.Join("Ada");
        ada.Move(Right);
        world.Advance(seconds: 3);
        Assert.Contains("enter lava", world.Texts());
        Assert.DoesNotContain("enter goal", world.Texts());
    }

    [Fact]
    public void Joining_inside_an_area_enters_it_and_a_teleport_passes_none()
    {
        Area[] areas = [new("home", Position.At(0, 0), Position.At(20, 100)), Line];
        var world = Yard.Start(() => new() { Triggers = areas, Spawn = Position.At(10, 50) });
        var ada = world.Join("Ada");
        world.Advance(seconds: 1);
        ada.Call(Yard.Calls.Send(ada.Id, 90, 50, fails: false));
        world.Advance(seconds: 1);
        Assert.Equal(["enter home", "sent", "exit home"], world.Texts());
    }

    [Fact]
    public void Areas_with_one_name_or_swapped_corners_are_refused()
    {
        Assert.Contains("Two areas are named 'line'", Problem(Line, Line));
        Assert.Contains("'line' is empty", Problem(Line with { Max = default }));

        static string Problem(params Area[] areas) =>
            Assert.Throws<ArgumentException>(() => WorldDefinition.Of(new Yard { Triggers = areas })).Message;
    }

    [Fact]
    public void A_player_who_resumes_inside_an_area_does_not_enter_it_again()
    {
        var world = LineWorld.Start(game: () => new Yard { Triggers = [Line], Spawn = Position.At(50, 50) });
        var eve = RawClient.Join(world);
        world.Advance(seconds: 1);

        eve.ResumeAfterOutage();
        world.Advance(seconds: 4);

        Assert.Equal(["enter line"], world.Texts());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_trap_or_a_reducer_that_moves_a_player_ends_its_catching_up(bool isTrap)
    {
        var world = LineWorld.Start(game: () =>
            new Yard { Triggers = [Line with { Name = "lava" }], Spawn = Position.At(45, 50) }
        );
        var eve = RawClient.Join(world);
        world.Advance(seconds: 2);
        // As after a handoff.
        world
            .World(null)
            .Parts.Motion.Stepped.Start(world.Sessions().Find(eve.Id)!, world.NowMs - 1_500, null, world.NowMs);
        if (!isTrap)
            world.Call(Yard.Calls.Send(eve.Id, 1, 50, fails: false));
        world.NextTick();

        // She has run through the trap in the owed ticks.
        eve.Send(Kind.Inputs, [0, 0, 0, 0, 25, 127, 0, 0, 0, 1, 0, 0, 0, 0], sequence: (uint)eve.Tick - 2);
        world.Advance(seconds: 3);

        Assert.Equal(Position.At(1, 50), eve.Position);
    }

    /// <summary>The idler could cross the area at any moment, so crossings wait for its inputs.</summary>
    private static (TestWorld World, TestPlayer Mallory) StartWithIdlerAt(Area area)
    {
        var world = Yard.Start(() => new() { Triggers = [area], Spawn = Position.At(40, 50) });
        var (mallory, idler) = (world.Join("Mallory"), world.Join("Idler"));
        world.Call(Yard.Calls.Send(idler.Id, 49, 60, fails: false));
        idler.Move(new TopDownInput(20, 0));
        world.AdvanceUntil(() => idler.Position.X > 49.7);
        idler.Stop();
        world.Advance(seconds: 3);
        return (world, mallory);
    }
}
