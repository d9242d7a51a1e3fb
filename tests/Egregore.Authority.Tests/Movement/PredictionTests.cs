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
    [InlineData(1, 255, 1.2, 2.7)]
    [InlineData(1, 1, 1.2, 2.7)]
    [InlineData(1_000, 255, 7, 8.5)]
    public void Rewriting_a_batch_gains_its_error_bound_at_most(int units, int ticksPerMessage, double min, double max)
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
