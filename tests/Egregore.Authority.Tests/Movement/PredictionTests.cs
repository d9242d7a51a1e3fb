using Egregore.Testing;
using Egregore.Wire;
using Egregore.World;
using static Egregore.Authority.Tests.Movement.YardWorld;

namespace Egregore.Authority.Tests.Movement;

/// <summary>Honest clients predict exactly what the server computes, and follow it when they cannot.</summary>
public sealed class PredictionTests
{
    [Theory]
    [InlineData(AuthorityMode.Server, 10, 20)]
    [InlineData(AuthorityMode.Server, 60, 0)]
    [InlineData(AuthorityMode.Hybrid, 10, 200)]
    [InlineData(AuthorityMode.Hybrid, 20, 20)]
    [InlineData(AuthorityMode.Hybrid, 60, 75)]
    public void A_call_runs_where_its_sender_stood_and_nobody_is_corrected(AuthorityMode mode, int rateHz, int delayMs)
    {
        var network = new TestNetwork { LatencyMs = delayMs, JitterMs = 40 };
        var world = Yard.Start(() => new() { Moves = new() { TickRateHz = rateHz } }, mode, network);
        var (ada, bob) = (world.Join("Ada"), world.Join("Bob"));
        world.Advance(seconds: 6);
        for (var round = 0; round < 12; round++)
        {
            ada.Move(round % 2 == 0 ? Right : new TopDownInput(-90, 20));
            bob.Move(round % 3 == 0 ? Left : Right);
            world.Advance(seconds: 0.37);
            var here = ada.Position;
            ada.Call(Yard.Calls.Mark());
            Assert.Equal(here, world.LastNote());
        }

        Assert.Equal((0, 0), (ada.Corrections, bob.Corrections));
    }

    [Theory]
    [InlineData(10)]
    [InlineData(20)]
    [InlineData(60)]
    public void After_a_restart_the_call_of_a_player_at_rest_does_not_wait_for_its_idle_ticks(int rateHz)
    {
        var world = Yard.Start(() => new() { Moves = new() { TickRateHz = rateHz } });
        var ada = world.Join("Ada");
        world.Advance(seconds: 6);
        world.StopServer(kill: true);
        world.AdvanceUntil(() => !ada.IsConnected);
        // The inputs that answer the welcome are those of the last frame: older than the input window.
        (ada.Network, ada.FrameMs) = (new TestNetwork { LatencyMs = 100 }, 250);
        var call = ada.BeginCall(Yard.Calls.Mark());
        world.StartServer();
        world.AdvanceUntil(() => ada.IsConnected);
        var resumedMs = world.NowMs;
        call.Wait();
        Assert.InRange(world.NowMs - resumedMs, 200, 1_000);
    }

    [Fact]
    public void A_first_ping_that_is_retransmitted_does_not_leave_the_clock_wrong()
    {
        var world = Yard.Start(() => new());
        var ada = world.Add("Ada", "", null, world.Random.NextKey());
        var pings = 0;
        ada.Client.Filter = (_, message, send) =>
        {
            EnvelopeCodec.TryRead(message, out var envelope);
            if (envelope.Header.Kind == Kind.Ping && pings++ == 0)
                world.Clock.After(180, () => send(message));
            else
                send(message);
        };
        world.Advance(seconds: 3);
        Assert.InRange(new MotionClock(20).TickAt(world.NowMs) - ada.ClientCore.Player.Tick, 0, 1);
        Assert.InRange(ada.Client.NowMs + ada.ClientCore.TruthOffsetMs - world.NowMs, -10, 10);
    }

    [Theory]
    [InlineData(300, 0)]
    [InlineData(500, 1)]
    public void The_log_says_once_that_a_players_inputs_are_always_late(int latencyMs, int lines)
    {
        var world = Yard.Start(() => new());
        world.Join("Ada", network: new() { LatencyMs = latencyMs }).Move(Right);
        world.Advance(seconds: 20);
        Assert.Equal(lines, world.Log.Count(line => line.Contains("Movement:DelayMsMax", StringComparison.Ordinal)));
    }

    [Fact]
    public void Inputs_go_in_batches_only_while_a_neighbour_confirms_them_and_no_rule_needs_them()
    {
        var world = Yard.Start(() => new());
        var ada = world.Join("Ada");
        world.Advance(seconds: 6);
        Assert.False(world.Batches(ada));

        var bob = world.Join("Bob");
        world.AdvanceUntil(() => world.Batches(ada) && world.Batches(bob));
        var connection = ada.Client.Connection!;
        var before = connection.MessagesReceived;
        ada.Move(Right);
        world.Advance(seconds: 3);
        Assert.InRange(connection.MessagesReceived - before, 2, 5);

        ada.Call(Yard.Calls.Mark());
        world.Advance(seconds: 29);
        Assert.False(world.Batches(ada));
        world.AdvanceUntil(() => world.Batches(ada), secondsMax: 3);
        bob.Leave();
        world.AdvanceUntil(() => !world.Batches(ada), secondsMax: 5);
        Assert.Equal(0, ada.Corrections);
    }

    [Fact]
    public void A_batching_player_who_turns_at_random_is_not_corrected()
    {
        var world = Yard.Start(() => new() { Spawn = Position.At(50, 50) }, network: new() { JitterMs = 40 });
        var (ada, _) = (world.Join("Ada"), world.Join("Bob"));
        world.AdvanceUntil(() => world.Batches(ada));
        for (var turn = 0; turn < 100; turn++)
        {
            ada.Move(turn % 4 == 0 ? default : new TopDownInput(Axis(), Axis()));
            world.Advance(seconds: world.Random.Next(900) / 1_000.0);
        }

        Assert.True(world.Batches(ada));
        Assert.Equal(0, ada.Corrections);

        sbyte Axis() => (sbyte)(world.Random.Next(255) - 127);
    }

    /// <summary>Mallory stands still on the mesh, and then tells the server that she has run for a second.</summary>
    [Theory]
    [InlineData(0, 255, 0.7, 1.3)]
    [InlineData(0.25, 255, 0.7, 1.5)]
    [InlineData(0.25, 1, 0.7, 1.5)]
    [InlineData(1_000, 255, 7, 8.5)]
    public void Rewriting_a_batch_gains_its_error_bound_at_most(
        double units,
        int ticksPerMessage,
        double min,
        double max
    )
    {
        var world = new TestWorld(
            () => new Yard { Spawn = Position.At(10, 50) },
            options: new() { Server = new() { Movement = new() { BatchErrorUnits = units } } }
        );
        var (mallory, _) = (world.Join("Mallory"), world.Join("Bob"));
        world.AdvanceUntil(() => world.Batches(mallory));
        world.Advance(seconds: 2.95 - (world.NowMs % 1_000 / 1_000.0));
        var (now, payload) = (mallory.ClientCore.Player.Tick, new byte[InputRuns.SizeMax(2)]);
        for (var tick = now - 19; tick <= now; )
        {
            var length = InputRuns.Begin(payload, 0);
            for (var left = ticksPerMessage; left > 0 && tick <= now; left--, tick++)
                length = InputRuns.Append(payload, length, [127, 0]);
            mallory.Client.Batch(Envelopes.Write(Kind.Inputs, (uint)(tick - 1), payload.AsSpan(0, length)));
        }

        mallory.Call(Yard.Calls.Mark());
        Assert.InRange(world.LastNote().UnitsTo(Position.At(10, 50)), min, max);
    }

    /// <summary>Mallory runs, and then wishes that she had stopped a second ago.</summary>
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Withholding_a_batch_does_not_undo_it(bool disconnects)
    {
        var world = Yard.Start(() => new() { Spawn = Position.At(10, 50) });
        var (mallory, _) = (world.Join("Mallory"), world.Join("Bob"));
        world.AdvanceUntil(() => world.Batches(mallory));
        mallory.Move(Right);
        world.Advance(seconds: 2.95 - (world.NowMs % 1_000 / 1_000.0));
        var reached = mallory.Position;
        mallory.IsOffline = disconnects;
        mallory.Client.Filter = (to, message, send) =>
        {
            if (!to.IsNone)
                send(message);
        };

        world.Advance(seconds: 4);
        // Dead reckoning goes on until the batch is overdue, but not for ever.
        Assert.InRange(world.OnServer(mallory).X - reached.X, -0.5, 12);
    }

    [Fact]
    public void A_distant_player_is_not_delayed_by_the_rough_clock_of_its_first_moments()
    {
        var world = Yard.Start(() => new(), AuthorityMode.Server, new() { LatencyMs = 100 });
        var ada = world.Join("Ada");
        ada.Move(Right);
        world.Advance(seconds: 2);
        // Its frames are a tick apart, so an input may wait that long before it leaves.
        Assert.InRange(world.World(null).Sessions.Find(ada.Id)!.Motion!.Delay.Ms, 100, 150);
    }

    [Fact]
    public void A_page_with_four_frames_a_second_keeps_its_inputs()
    {
        var world = Yard.Start(() => new() { Spawn = Position.At(50, 50) }, AuthorityMode.Server);
        var ada = world.Join("Ada");
        ada.FrameMs = 250;
        ada.Move(new TopDownInput(0, 20));
        world.Advance(seconds: 3);
        var corrections = ada.Corrections;
        for (var turn = 0; turn < 20; turn++)
        {
            ada.Move(turn % 2 == 0 ? Right : Left);
            world.Advance(seconds: 0.6);
        }

        Assert.Equal(corrections, ada.Corrections);
    }

    [Fact]
    public void After_a_time_of_lag_a_runner_gets_its_low_delay_back_and_gains_no_step()
    {
        var world = Yard.Start(() => new() { Moves = new() { Width = 1_000 } }, AuthorityMode.Server);
        var ada = world.Join("Ada");
        var motion = world.World(null).Sessions.Find(ada.Id)!.Motion!;
        ada.Move(Right);
        ada.Network = new() { LatencyMs = 200 };
        world.Advance(seconds: 3);
        Assert.InRange(motion.Delay.Ms, 200, 250);

        var before = world.OnServer(ada);
        ada.Network = new();
        world.Advance(seconds: 5);
        Assert.InRange(motion.Delay.Ms, 20, 70);
        // Five seconds at six units a second, to within a step.
        Assert.InRange(world.OnServer(ada).X - before.X, 29, 30.4);
    }

    /// <summary>The cost of hybrid authority is the number of messages that a crowd causes on the server.</summary>
    [Fact]
    [Trait("Suite", "Full")]
    public void An_honest_crowd_that_walks_needs_a_tenth_of_the_messages()
    {
        Assert.InRange(CountMessages(AuthorityMode.Hybrid), 1, CountMessages(AuthorityMode.Server) / 10);

        static long CountMessages(AuthorityMode mode)
        {
            var world = Yard.Start(
                () =>
                    new()
                    {
                        Moves = new() { Width = 120, Height = 120 },
                    },
                mode
            );
            var players = Enumerable.Range(0, 30).Select(i => world.Join($"Player {i}")).ToArray();
            Walk(seconds: 15);
            var before = Count();
            Walk(seconds: 15);
            return Count() - before;

            long Count() =>
                world.World(null).Crowd!.FramesSent + players.Sum(one => one.Client.Connection!.MessagesReceived);

            // Each turns every three seconds, on average.
            void Walk(int seconds)
            {
                for (var step = 0; step < 10 * seconds; step++)
                {
                    players[world.Random.Next(players.Length)].Move(new TopDownInput(Axis(), Axis()));
                    world.Advance(seconds: 0.1);
                }
            }

            sbyte Axis() => (sbyte)(world.Random.Next(255) - 127);
        }
    }

    [Fact]
    public void Late_inputs_do_not_pull_a_runner_back_on_other_screens()
    {
        var world = Yard.Start(() => new() { Spawn = Position.At(10, 50) }, AuthorityMode.Server);
        var (ada, bob) = (world.Join("Ada"), world.Join("Bob"));
        ada.Move(Right);
        world.Advance(seconds: 2);
        var behind = ada.Position.X - bob.Draws(ada)!.Value.X;
        // One packet is sent again, and holds up those after it.
        ada.Network = new() { LatencyMs = 270 };
        for (var tick = 0; tick < 20; tick++)
        {
            world.Advance(seconds: 0.05);
            ada.Network = new();
            Assert.InRange(ada.Position.X - bob.Draws(ada)!.Value.X, behind - 0.5, behind + 0.5);
        }
    }

    [Theory]
    [InlineData(AuthorityMode.Server)]
    [InlineData(AuthorityMode.Hybrid)]
    public void Movement_during_a_stall_is_corrected_and_never_sanctioned(AuthorityMode mode)
    {
        var world = Yard.Start(() => new() { Spawn = Position.At(10, 50) }, mode);
        var (ada, bob) = (world.Join("Ada"), world.Join("Bob"));
        world.Advance(seconds: 5);
        ada.Network = new() { LatencyMs = 4_000 };
        ada.Move(Right);
        world.Advance(seconds: 2);
        ada.Stop();
        ada.Network = new();
        world.Advance(seconds: 12);

        Assert.Equal(Position.At(10, 50), world.OnServer(ada));
        Assert.Equal(world.OnServer(ada), ada.Position);
        Assert.Equal(ada.Position, bob.PositionOf(ada));
        Assert.Null(world.Server!.Services.Conduct.PenaltyOf(ada.Id, world.NowMs));
    }

    [Fact]
    public void Movement_while_only_the_player_was_offline_does_not_count()
    {
        var world = Yard.Start(() => new() { Spawn = Position.At(10, 50) });
        var ada = world.Join("Ada");
        ada.IsOffline = true;
        ada.Move(Right);
        world.Advance(seconds: 3);
        ada.Stop();
        world.Advance(seconds: 1);
        ada.IsOffline = false;
        world.Advance(seconds: 6);
        Assert.Equal(Position.At(10, 50), ada.Position);
    }

    [Theory]
    [InlineData(0, false)]
    [InlineData(60, true)]
    [InlineData(120, true)]
    public void Movement_while_the_server_was_down_counts_and_fires_no_trigger(int outageSeconds, bool counts)
    {
        var world = new TestWorld(
            () => new Yard { Triggers = [new("line", Position.At(80, 0), Position.At(81, 100))] },
            options: new() { Server = new() { Movement = new() { OutageSeconds = outageSeconds } } }
        );
        var ada = world.Join("Ada");
        ada.Move(new TopDownInput(0, 127));
        world.Advance(seconds: 1);
        ada.Move(Right);
        world.StopServer(kill: true);
        world.Advance(seconds: 8);
        ada.Stop();
        world.Advance(seconds: 1);
        var reached = ada.Position;
        world.StartServer();
        world.Advance(seconds: 8);

        Assert.Equal(world.OnServer(ada), ada.Position);
        Assert.Equal(counts, reached == ada.Position);
        Assert.Empty(world.Texts());
    }
}
