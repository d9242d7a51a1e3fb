using Egregore.Testing;
using Egregore.Wire;
using Egregore.World;
using static Egregore.Authority.Tests.Movement.YardWorld;

namespace Egregore.Authority.Tests.Movement;

public sealed class TriggerTests
{
    private static readonly Area Line = new("line", Position.At(50, 0), Position.At(50, 100));

    [Theory]
    [InlineData(AuthorityMode.Server, 100, 10)]
    [InlineData(AuthorityMode.Hybrid, 100, 10)]
    [InlineData(AuthorityMode.Hybrid, 8, 60)]
    public void Every_crossing_of_a_line_fires_without_waiting_for_a_batch(AuthorityMode mode, int speed, int rateHz)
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
            mode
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

    [Fact]
    public void The_player_who_was_ahead_enters_first_although_its_inputs_arrive_later()
    {
        var world = Yard.Start(() => new() { Triggers = [Line], Spawn = Position.At(40, 50) });
        var (ada, bob) = (world.Join("Ada"), world.Join("Bob"));
        world.Advance(seconds: 6);
        ada.Move(Right);
        world.Advance(seconds: 0.05);
        bob.Move(Right);
        world.AdvanceUntil(() => ada.Position.RawX > 48 * 256);
        ada.Network = new() { LatencyMs = 160 };
        world.Advance(seconds: 1);
        var entries = world.Rows<Yard.Note>().Where(note => note.Text == "enter line");
        Assert.Equal([ada.Id, bob.Id], entries.Select(note => note.Player));
    }

    [Theory]
    [InlineData(AuthorityMode.Server)]
    [InlineData(AuthorityMode.Hybrid)]
    public void The_time_of_a_crossing_has_no_network_delay(AuthorityMode mode)
    {
        var world = Yard.Start(() => new() { Triggers = [Line], Spawn = Position.At(40, 50) }, mode);
        var (ada, bob) = (world.Join("Ada", network: new() { LatencyMs = 200 }), world.Join("Bob"));
        world.Advance(seconds: 6);
        var startMs = world.NowMs;
        ada.Move(Right);
        world.Advance(seconds: 0.1);
        bob.Move(Right);
        world.Advance(seconds: 2);
        bob.Call(Yard.Calls.Mark());

        var entries = world.Rows<Yard.Note>().Where(note => note.Text == "enter line").ToArray();
        Assert.Equal([bob.Id, ada.Id], entries.Select(note => note.Player));
        // Ten units take 1,250 ms, from the tick in which the input begins.
        Assert.InRange(entries[1].CrossedAtMs - startMs, 1_150, 1_300);
        Assert.InRange(entries[0].CrossedAtMs - entries[1].CrossedAtMs, 50, 150);
        Assert.Equal(0, world.Rows<Yard.Note>()[^1].CrossedAtMs);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Leaving_does_not_put_a_crossing_before_an_earlier_one(bool saysGoodbye)
    {
        var (world, mallory) = StartWithIdlerAt(Line);
        var ada = world.Join("Ada");
        world.Advance(seconds: 3);
        ada.Move(Right);
        world.Advance(seconds: 0.05);
        RunTo(world, mallory, x: 50);
        mallory.Client.Flush();
        if (saysGoodbye)
            mallory.Leave();
        else
            mallory.Client.Connection!.CloseFromClient();
        world.Advance(seconds: 1);
        var entries = world.Rows<Yard.Note>().Where(note => note.Text == "enter line");
        Assert.Equal([ada.Id, mallory.Id], entries.Select(note => note.Player));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_flood_of_calls_or_a_goodbye_does_not_put_a_call_before_the_callers_own_trap(bool saysGoodbye)
    {
        var (world, mallory) = StartWithIdlerAt(Line with { Name = "lava" });
        RunTo(world, mallory, x: 50.7);
        mallory.BeginCall(Yard.Calls.Mark());
        for (var i = 0; !saysGoodbye && i < 70; i++)
            mallory.Client.Batch(Envelopes.Write(Kind.Action, 0, []));
        mallory.Client.Flush();
        if (saysGoodbye)
            mallory.Leave();
        world.Advance(seconds: 1);
        string[] expected = saysGoodbye ? ["enter lava", "mark"] : ["enter lava"];
        Assert.Equal(expected, world.Texts().Except(["sent", "exit lava"]));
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

    private static void RunTo(TestWorld world, TestPlayer player, double x)
    {
        player.Move(Right);
        while (player.Position.X < x)
            world.Advance(seconds: 0.002);
    }
}
