using System.Runtime.InteropServices;
using Egregore.Protocol;
using Egregore.Server.Core.Telemetry;
using Egregore.Server.Core.Tests.Support;
using Egregore.Testing;
using Egregore.World.Replication;

namespace Egregore.Server.Core.Tests;

/// <summary>
/// Hand-made messages attack the server's simulation. None of them gains extra movement or stops the world.
/// </summary>
public sealed class MovementAttackTests
{
    private const int Step = LineGame.StepMax;

    private static readonly LineInput Right = new(Step);
    private static readonly LineInput Left = new(-Step);

    public static TheoryData<string> MalformedRuns => new(Malformed.Keys);

    private static Dictionary<string, byte[]> Malformed =>
        new()
        {
            ["empty"] = [],
            ["half a header"] = [1, 2],
            ["no run"] = [0, 0, 0, 0],
            ["half an input"] = LineGame.Inputs(Right)[..^1],
            ["a spare byte"] = [.. LineGame.Inputs(Right), 1],
            ["a run of no ticks"] = [.. LineGame.Inputs(Right), .. LineGame.Inputs(Right, ticks: 0)[4..]],
            ["256 ticks"] = [.. LineGame.Inputs(Right, ticks: 255), .. LineGame.Inputs(Right)[4..]],
            ["9,000 runs"] = [0, 0, 0, 0, .. Enumerable.Repeat((byte)255, 9_000 * 7)],
        };

    [Theory]
    [MemberData(nameof(MalformedRuns))]
    public void A_malformed_run_of_inputs_is_refused_as_a_whole(string name)
    {
        var world = LineWorld.Start();
        var eve = RawClient.Join(world);
        world.Advance(seconds: 1);
        eve.Send(Kind.Inputs, Malformed[name], sequence: (uint)eve.Tick);
        var refusal = eve.Receive(Kind.Refusal).As<Refusal>();
        Assert.Equal((RefusalCode.Malformed, "not a valid run of inputs"), (refusal.Code, refusal.Text));

        eve.Walk(new(1));
        world.Advance(seconds: 1);
        Assert.Equal(1, eve.Position.RawX);
    }

    [Theory]
    [InlineData(false), InlineData(true)]
    public void Random_ticks_handles_and_inputs_gain_nothing_and_disturb_nobody(bool hasLinks)
    {
        var world = LineWorld.Start(new() { DirectLinks = hasLinks });
        var (ada, eve) = (RawClient.Join(world), RawClient.Join(world));
        var random = new Random(1);
        for (var round = 1u; round <= 400; round++)
        {
            ada.Walk(new(1));
            // Inputs from further ahead would get her removed.
            eve.SendInputs(
                Math.Min(Tick(), eve.Tick + 10),
                new(Number(), Number()),
                random.Next(1, 256),
                (uint)random.Next()
            );
            eve.SendCall(round, "mark-near", new SetMark().ToArray(), Tick());
            Assert.InRange(Math.Abs(eve.Position.RawX), 0, (eve.Tick - eve.Welcome.StateTick) * Step);
        }

        world.Advance(seconds: 2);
        Assert.Equal(400, ada.Position.RawX);
        Assert.Equal(400, eve.Drain().Count(message => message.Kind == Kind.CallResult));
        Assert.All(world.Log, line =>
            Assert.Contains("is being corrected all the time", line, StringComparison.Ordinal)
        );

        long Tick() =>
            eve.Tick + (random.Next(4) == 0 ? random.Next(int.MinValue, int.MaxValue) : random.Next(-20, 20));

        short Number() =>
            random.Next(4) switch
            {
                0 => short.MinValue,
                1 => short.MaxValue,
                2 => (short)random.Next(-1, 4),
                _ => (short)random.Next(),
            };
    }

    [Fact]
    public void A_client_of_an_older_protocol_is_told_to_update()
    {
        var world = LineWorld.Start();
        var old = new RawClient(world);
        old.Send(Kind.Hello, new Hello { Ticket = old.Ticket(), Protocol = 2 });
        var refusal = old.ReceiveUntilClosed();
        Assert.Equal((RefusalCode.VersionMismatch, "this is line/1 with protocol 14"), (refusal.Code, refusal.Text));
        Assert.Equal(0, world.Sessions().Count);
    }

    [Theory]
    [InlineData(false), InlineData(true)]
    public void A_claimed_state_moves_nobody(bool hasLinks)
    {
        var world = LineWorld.Start(new() { DirectLinks = hasLinks });
        var eve = RawClient.Join(world);
        world.NextTick();
        eve.Send(Kind.Motion, LineGame.State(10, 0, new(10)), sequence: (uint)eve.Tick);
        Assert.Equal(RefusalCode.Malformed, eve.Receive(Kind.Refusal).As<Refusal>().Code);
        world.Advance(seconds: 1);
        Assert.Equal(default, eve.Position);
    }

    [Theory]
    [InlineData(21)]
    [InlineData(255)]
    [InlineData(int.MaxValue - 1)]
    public void Inputs_more_than_a_second_ahead_are_dropped_and_corrected(int aheadTicks)
    {
        var world = LineWorld.Start();
        var eve = RawClient.Join(world);

        eve.SendInputs(eve.Tick + aheadTicks, Right, ticks: 255);

        byte[] stateAndMarks = [.. LineGame.State(0, 0), 0];
        Assert.Equal(stateAndMarks, eve.Receive(Kind.Motion).Payload[..stateAndMarks.Length]);
        // They do not block the ticks that they named.
        eve.Walk(new(1), ticks: 20);
        world.Advance(seconds: 15);
        Assert.Equal(20, eve.Position.RawX);
    }

    [Fact]
    public void A_missing_input_repeats_the_last_one_for_a_second()
    {
        var world = LineWorld.Start();
        var eve = RawClient.Join(world);

        eve.SendInputs(eve.Tick + 1, Right);
        world.Advance(seconds: 3);

        Assert.Equal(21 * Step, eve.Position.RawX);
        Assert.Contains(eve.Drain(), message => message.Kind == Kind.Motion);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(20)]
    [InlineData(240)]
    public void Late_inputs_are_never_backdated(int ticks)
    {
        var world = LineWorld.Start();
        var eve = RawClient.Join(world);
        world.Advance(seconds: 12);
        world.NextTick();

        eve.SendInputs(eve.Tick, Right, ticks);
        eve.SendInputs(eve.Tick + 2, default);
        world.Advance(seconds: 0.04);
        Assert.Equal(0, eve.Position.RawX);

        // The press counts once, in the next tick.
        world.Advance(seconds: 3);
        Assert.Equal(Step, eve.Position.RawX);
    }

    [Fact]
    public void Early_inputs_and_calls_wait_for_their_tick()
    {
        var world = LineWorld.Start();
        var eve = RawClient.Join(world);
        world.NextTick();
        var first = eve.Tick;

        for (var round = 1u; round <= 100; round++)
        {
            eve.SendInputs(eve.Tick + 10, Right, ticks: 10);
            eve.SendCall(round, "mark-here", new SetMark { Id = round }.ToArray(), eve.Tick + 10);
            world.NextTick();
            Assert.Equal((eve.Tick - first) * Step, eve.Position.RawX);
            Assert.Equal(Math.Max(0, round - 9L), world.Rows<Mark>().Count);
        }
    }

    [Theory]
    [InlineData(2)]
    [InlineData(8)]
    public void The_first_input_of_a_tick_is_final(int aheadTicks)
    {
        var world = LineWorld.Start();
        var eve = RawClient.Join(world);
        var tick = eve.Tick + aheadTicks;

        eve.SendInputs(tick, Right, ticks: 2);
        eve.SendInputs(tick + 1, default);
        for (var i = 0; i < 20; i++)
        {
            eve.SendInputs(tick + 1, Left, ticks: 4);
            world.NextTick();
        }

        Assert.Equal(2 * Step, eve.Position.RawX);
    }

    [Fact]
    public void A_connection_that_falls_seconds_behind_is_corrected_and_is_no_incident()
    {
        var world = LineWorld.Start();
        var ada = RawClient.Join(world);
        world.Advance(seconds: 4);

        for (var i = 0; i < 400; i++, world.NextTick())
            ada.SendInputs(ada.Tick - 60, new(1));

        Assert.InRange(ada.Position.RawX, 399, 400);
        var received = ada.Drain();
        // At most ten corrections a second.
        Assert.InRange(received.Count(message => message.Kind == Kind.Motion), 1, 201);
        Assert.Equal(-3_000, HeaderOf(received.Last(message => message.Kind == Kind.Snapshot)).EarlyMs);
        Assert.Empty(world.Reputation().Incidents);
    }

    [Fact]
    public void A_call_ends_the_catching_up_after_a_restart()
    {
        var world = LineWorld.Start();
        var eve = RawClient.Join(world);
        eve.Teleport(0);
        eve = eve.ResumeAfterOutage();

        // Otherwise she could act at one position, and claim later to have been at another.
        eve.SendCall(2, "mark-here", new SetMark().ToArray());
        eve.SendInputs(eve.Tick, Right, ticks: 60);
        world.Advance(seconds: 3);

        Assert.Equal(0, eve.Position.RawX);
    }

    [Fact]
    public void Ticks_that_are_owed_after_a_restart_expire()
    {
        var world = LineWorld.Start();
        var eve = RawClient.Join(world);
        eve = eve.ResumeAfterOutage();

        world.Advance(seconds: 3.5);
        Assert.Contains(eve.Drain(), message => message.Kind == Kind.Motion);
        eve.SendInputs(eve.Tick, Right, ticks: 130);
        world.Advance(seconds: 3);

        Assert.InRange(eve.Position.RawX, 0, 21 * Step);
    }

    [Fact]
    public void A_clock_at_twice_the_speed_gains_nothing_and_is_convicted_without_any_neighbour()
    {
        var world = LineWorld.Start();
        var eve = RawClient.Join(world);
        var first = eve.Welcome.StateTick;
        for (var tick = first + 1; world.Reputation().Incidents.Count == 0; tick++)
        {
            Assert.True(tick < first + 800, "The server saw nothing in 20 s.");
            world.Advance(seconds: 0.025);
            eve.SendInputs(tick, Right);
            Assert.InRange(eve.Position.RawX, 0, (eve.Tick - first) * Step);
        }

        var steps = Assert.Single(world.Reputation().Incidents).Steps;
        Assert.Contains("observed inputs faster than the tick rate", steps[0].Text);
        Assert.Equal(IncidentType.Penalty, steps[1].Type);

        // The count starts again.
        world.Advance(seconds: 3);
        var penalty = world.Reputation().PenaltyOf(eve.Id, world.NowMs);
        eve.SendInputs(eve.Tick + 100, Right);
        world.Advance(seconds: 1);
        Assert.Equal(penalty, world.Reputation().PenaltyOf(eve.Id, world.NowMs));
    }

    [Fact]
    public void A_step_that_throws_leaves_its_player_in_place_and_the_world_continues()
    {
        var world = LineWorld.Start(game: () => new LineGame { Moves = new Brittle() });
        world.ExpectsExceptions = true;
        var (ada, eve) = (RawClient.Join(world), RawClient.Join(world));
        for (var i = 0; i < 60; i++)
        {
            ada.Walk(new(1));
            eve.SendInputs(eve.Tick + 2, Brittle.Poison, ticks: 2);
        }

        world.Advance(seconds: 1);
        eve.Walk(new(7));
        world.Advance(seconds: 1);
        Assert.Equal((60, 7), (ada.Position.RawX, eve.Position.RawX));
        Assert.All(world.Log, line => Assert.Contains(nameof(DivideByZeroException), line));
        // One log line a second.
        Assert.InRange(world.Log.Count, 1, 8);
    }

    [Fact]
    public void An_input_on_which_the_step_throws_does_not_stop_a_neighbours_client()
    {
        var world = LineWorld.Start(LineWorld.Linked, () => new LineGame { Moves = new Brittle() });
        world.ExpectsExceptions = true;
        var ada = world.Join("Ada");
        // Eve has fixed the bug in her copy, and ignores corrections.
        var eve = world.Add("Eve", "", null, world.Random.NextKey(), new LineGame()).WaitUntilJoined();
        eve.Client.Drops = message => Received.Of(message).Kind == Kind.Motion;
        world.AdvanceUntil(() => ada.ClientCore.IsDirect(eve.Id));
        world.Advance(seconds: 8);
        eve.Move(Brittle.Poison);
        world.Advance(seconds: 0.2);
        // Without further inputs, Ada extrapolates that one.
        world.Path = (_, _) => null;
        for (var frame = 0; frame < 200; frame++)
        {
            world.Advance(seconds: 0.05);
            ada.Draws(eve);
        }

        Assert.Equal(default(Position), ada.Draws(eve));
    }

    [Theory]
    [InlineData("resume", 0)]
    [InlineData("resume", 2)]
    [InlineData("replace", 0)]
    [InlineData("rejoin", 0)]
    [InlineData("rejoin", 2)]
    [InlineData("goodbye", 0)]
    [InlineData("goodbye", 2)]
    [InlineData("invented session", 0)]
    [InlineData("invented session", 2)]
    [InlineData("ended session", 2)]
    public void A_new_connection_brings_no_extra_ticks(string how, int awaySeconds)
    {
        const int Rounds = 20;
        var world = LineWorld.Start();
        var eve = RawClient.Join(world);
        var first = eve.Welcome.StateTick;
        for (var round = 0; round < Rounds; round++)
        {
            // She claims every tick of the last twelve seconds and of the next half second.
            eve.SendInputs(eve.Tick + 10, Right, ticks: 255);
            world.Advance(seconds: 0.437);
            if (how is "goodbye" or "ended session")
                eve.Send(Kind.PeerLeave, new PeerLeave { Peer = eve.Id });
            else if (how != "replace")
                eve.Abort();
            world.Advance(awaySeconds);
            var session = how switch
            {
                "resume" or "replace" or "ended session" => eve.Welcome.Session,
                "invented session" => 12_345UL,
                _ => 0UL,
            };
            eve = RawClient.Join(world, eve.Key, session);
            Assert.InRange(eve.Position.RawX, Step, (eve.Tick + 1 - first) * Step);
        }

        // In each absence, only the inputs that were sent ahead count, and five repeats of the last one.
        var lostTicks = Rounds * Math.Max(0, (20 * awaySeconds) - 8);
        Assert.InRange(eve.Position.RawX, Rounds * Step, (eve.Tick + 1 - first - lostTicks) * Step);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_restart_of_the_server_gives_no_tick_twice(bool kill)
    {
        var world = LineWorld.Start();
        var eve = RawClient.Join(world);
        var first = eve.Welcome.StateTick;
        eve.Walk(Right, ticks: 250);
        world.StopServer(kill);
        world.Advance(seconds: 3);
        world.StartServer();

        eve = RawClient.Join(world, eve.Key, eve.Welcome.Session);
        eve.SendInputs(eve.Tick - 255, Right, ticks: 255);
        eve.SendInputs(eve.Tick, Right, ticks: 255);
        eve.SendInputs(eve.Tick + 1, default);
        var last = eve.Tick;
        world.Advance(seconds: 4);
        Assert.InRange(eve.Position.RawX, (last - first - 2) * Step, (last - first) * Step);
    }

    [Theory]
    [InlineData(1, 0)]
    [InlineData(19 + 40, 41)]
    public void Catching_up_ends_at_the_present(int ticks, int steps)
    {
        var (world, eve) = ResumeAfterOutage();

        eve.SendInputs(eve.Tick + 19, Right, ticks);
        world.NextTick();

        Assert.Equal(steps * Step, eve.Position.RawX);
    }

    [Fact]
    public void A_player_who_is_owed_ticks_takes_no_other_step_and_gets_no_correction()
    {
        var (world, eve) = ResumeAfterOutage();

        eve.SendInputs(eve.Tick - 1, Right);
        eve.SendInputs(eve.Tick + 100, Right);
        world.Advance(seconds: 1);

        Assert.Equal(Step, eve.Position.RawX);
        Assert.DoesNotContain(eve.Drain(), message => message.Kind == Kind.Motion);
    }

    [Fact]
    public void A_player_who_is_owed_ticks_is_shown_as_soon_as_it_has_caught_up()
    {
        var (world, eve) = ResumeAfterOutage();
        var (ada, _) = (RawClient.Join(world), RawClient.Join(world));
        world.Advance(seconds: 0.5);
        Assert.False(IsIntroduced());

        eve.SendInputs(eve.Tick + 1, default);
        world.Advance(seconds: 0.3);
        Assert.True(IsIntroduced());

        bool IsIntroduced() =>
            ada.Drain()
                .Any(envelope =>
                    envelope.Kind == Kind.Neighbours && envelope.As<Neighbours>().Peers.Any(one => one.Peer == eve.Id)
                );
    }

    [Fact]
    public void A_state_from_a_node_whose_clock_is_ahead_blocks_no_inputs()
    {
        var world = LineWorld.Start();
        var eve = RawClient.Join(world);

        world
            .World(null)
            .Parts.Motion.Stepped.Start(world.Sessions().Find(eve.Id)!, world.NowMs + 5_000, null, world.NowMs);
        eve.Walk(Right);

        Assert.Equal(Step, eve.Position.RawX);
    }

    [Fact]
    public void A_player_who_is_being_handed_off_takes_no_step_here()
    {
        var world = LineWorld.Start();
        var eve = RawClient.Join(world);
        var session = world.Sessions().Find(eve.Id)!;

        session.IsMoving = true;
        world.World(null).Parts.Motion.Seating.Hide(session.Seat);
        eve.Walk(Right);

        Assert.Equal(0, eve.Position.RawX);
    }

    [Fact]
    public void A_loop_that_runs_missed_ticks_backdates_neither_inputs_nor_calls()
    {
        var world = LineWorld.Start();
        var eve = RawClient.Join(world);
        var (parts, session) = (world.World(null).Parts, world.Sessions().Find(eve.Id)!);
        var call = new CallRequest
        {
            Request = 1,
            Reducer = "mark-here",
            Arguments = new SetMark().ToArray(),
            Tick = (uint)eve.Tick + 2,
        };

        // They have arrived half a second after the newest tick that has run.
        parts.Motion.Inputs.Receive(session, call.Tick, LineGame.Inputs(Right), world.NowMs + 500);
        parts.HeldCalls.Add(session, call.ToArray(), isExcess: false, world.NowMs + 500);

        world.Advance(seconds: 0.45);
        Assert.Equal((0, 0), (eve.Position.RawX, world.Rows<Mark>().Count));
        world.Advance(seconds: 2);
        Assert.Equal((21 * Step, 1), (eve.Position.RawX, world.Rows<Mark>().Count));
    }

    [Fact]
    public void The_waiting_calls_of_a_replaced_connection_do_not_run()
    {
        var world = LineWorld.Start();
        var eve = RawClient.Join(world);
        eve.SendCall(1, "mark-here", new SetMark().ToArray(), eve.Tick + 15);
        world.NextTick();

        RawClient.Join(world, eve.Key, eve.Welcome.Session);
        world.Advance(seconds: 2);

        Assert.Empty(world.Rows<Mark>());
    }

    [Fact]
    public void An_input_that_is_most_of_a_minute_late_is_not_reported_as_early()
    {
        var world = LineWorld.Start();
        var eve = RawClient.Join(world);
        world.Advance(seconds: 45);

        eve.SendInputs(eve.Tick - 800, Right);

        Assert.Equal(short.MinValue, HeaderOf(eve.Receive(Kind.Snapshot)).EarlyMs);
    }

    [Fact]
    public void Inputs_in_a_game_without_motion_are_ignored()
    {
        var world = LineWorld.Start(game: () => new Lounge { Side = 0 });
        var eve = RawClient.Join(world);

        eve.Send(Kind.Inputs, [0, 0, 0, 0, 1, 1], sequence: (uint)eve.Tick + 1);
        world.Advance(seconds: 3);

        var parts = world.World(null).Parts;
        Assert.False(parts.Motion.Bodies.IsBusy || parts.Ticks.IsBusy);
    }

    private static SnapshotHeader HeaderOf(Received snapshot) => MemoryMarshal.Read<SnapshotHeader>(snapshot.Payload);

    private static (TestWorld World, RawClient Eve) ResumeAfterOutage()
    {
        var world = LineWorld.Start();
        return (world, RawClient.Join(world).ResumeAfterOutage());
    }
}
