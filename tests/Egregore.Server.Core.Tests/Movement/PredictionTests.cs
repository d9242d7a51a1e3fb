using Egregore.Protocol;
using Egregore.Testing;
using Egregore.World;
using static Egregore.Server.Core.Tests.Movement.YardWorld;

namespace Egregore.Server.Core.Tests.Movement;

/// <summary>Honest clients predict exactly what the server computes, and follow it when they cannot.</summary>
public sealed class PredictionTests
{
    [Theory]
    [InlineData(false, 10, 20)]
    [InlineData(false, 60, 0)]
    [InlineData(true, 10, 200)]
    [InlineData(true, 20, 20)]
    [InlineData(true, 60, 75)]
    public void A_call_runs_where_its_sender_stood_and_nobody_is_corrected(bool hasLinks, int rateHz, int delayMs)
    {
        var network = new TestNetwork { LatencyMs = delayMs, JitterMs = 40 };
        var world = Yard.Start(() => new() { Moves = new() { TickRateHz = rateHz } }, hasLinks, network, seed: 2);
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
        // The inputs that answer the welcome are those of its last frame, a quarter of a second ago.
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
        Assert.InRange(ada.ClientCore.Player.Tick - new MotionClock(20).TickAt(world.NowMs), 0, 2);
        Assert.InRange(ada.Client.NowMs + ada.ClientCore.ServerOffsetMs - world.NowMs, -10, 10);
    }

    [Fact]
    public void A_page_with_four_frames_a_second_keeps_its_inputs()
    {
        var world = Yard.Start(() => new() { Spawn = Position.At(50, 50) }, false);
        var ada = world.Join("Ada");
        ada.FrameMs = 250;
        ada.Move(new TopDownInput(0, 20));
        world.Advance(seconds: 3);
        var corrections = ada.Corrections;
        for (var leg = 0; leg < 20; leg++)
        {
            ada.Move(leg % 2 == 0 ? Right : Left);
            world.Advance(seconds: 0.6);
        }

        Assert.Equal(corrections, ada.Corrections);
    }

    [Fact]
    public void Late_inputs_do_not_pull_a_runner_back_on_other_screens()
    {
        var world = Yard.Start(() => new() { Spawn = Position.At(10, 50) }, false);
        var (ada, bob) = (world.Join("Ada"), world.Join("Bob"));
        ada.Move(Right);
        world.Advance(seconds: 2);
        var behind = ada.Position.X - bob.Draws(ada)!.Value.X;
        // One packet is retransmitted, and delays the packets after it.
        ada.Network = new() { LatencyMs = 270 };
        for (var tick = 0; tick < 20; tick++)
        {
            world.Advance(seconds: 0.05);
            ada.Network = new();
            Assert.InRange(ada.Position.X - bob.Draws(ada)!.Value.X, behind - 0.5, behind + 0.5);
        }
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Movement_during_a_stall_counts_late_and_is_never_sanctioned(bool hasLinks)
    {
        var world = Yard.Start(() => new() { Spawn = Position.At(10, 50) }, hasLinks);
        var (ada, bob) = (world.Join("Ada"), world.Join("Bob"));
        world.Advance(seconds: 5);
        ada.Network = new() { LatencyMs = 4_000 };
        ada.Move(Right);
        world.Advance(seconds: 2);
        ada.Stop();
        ada.Network = new();
        world.Advance(seconds: 12);

        Assert.InRange(world.OnServer(ada).X, 10.3, 26.1);
        Assert.Equal(world.OnServer(ada), ada.Position);
        Assert.Equal(ada.Position, bob.PositionOf(ada));
        Assert.Null(world.Server!.Services.Reputation.PenaltyOf(ada.Id, world.NowMs));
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
    [InlineData(8, true)]
    [InlineData(70, false)]
    public void Movement_in_the_last_minute_of_an_outage_counts_and_fires_no_trigger(int outageSeconds, bool counts)
    {
        var world = new TestWorld(() =>
            new Yard { Triggers = [new("line", Position.At(80, 0), Position.At(81, 100))] }
        );
        var ada = world.Join("Ada");
        ada.Move(new TopDownInput(0, 127));
        world.Advance(seconds: 1);
        ada.Move(Right);
        world.StopServer(kill: true);
        world.Advance(seconds: 8);
        ada.Stop();
        world.Advance(seconds: outageSeconds - 7);
        var reached = ada.Position;
        world.StartServer();
        world.Advance(seconds: 8);

        Assert.Equal(world.OnServer(ada), ada.Position);
        Assert.Equal(counts, reached == ada.Position);
        Assert.Empty(world.Texts());
    }
}
