using Egregore.Protocol;
using Egregore.Server.Core.Tests.Rollback;
using Egregore.Server.Core.Tests.Support;
using Egregore.Server.Tests.Support;
using Egregore.Testing;

namespace Egregore.Server.Core.Tests.Movement;

/// <summary>A client sends the server the changes of its input, and a heartbeat.</summary>
public sealed class InputChangeTests
{
    private const int LatencyMs = 30;

    private static readonly TopDownInput Right = new(127, 0);

    public static TheoryData<Netcode> Netcodes => [Netcode.Replicated, Netcode.Rollback];

    [Theory]
    [MemberData(nameof(Netcodes))]
    public void A_held_key_costs_five_messages_a_second(Netcode netcode)
    {
        var (world, ada) = Start(netcode, Right);
        var sent = 0;
        Lose(ada, () => ++sent < 0);

        world.Advance(seconds: 4);

        Assert.InRange(sent, 19, 21);
        Assert.Equal(0, ada.Corrections);
    }

    [Theory]
    [MemberData(nameof(Netcodes))]
    public void Three_lost_heartbeats_release_no_key_but_lasting_silence_does(Netcode netcode)
    {
        var (world, ada) = Start(netcode, Right);
        var losses = 3;
        Lose(ada, () => losses-- > 0);

        for (var step = 0; step < 200; step++, world.Advance(seconds: 0.01))
            Assert.True(IsHeld(world, ada));

        losses = int.MaxValue;
        world.Advance(seconds: 1.5);
        Assert.False(IsHeld(world, ada));
    }

    [Theory]
    [MemberData(nameof(Netcodes))]
    public void A_stall_of_the_client_releases_no_key(Netcode netcode)
    {
        var (world, ada) = Start(netcode, Right);
        ada.FrameMs = 700;
        world.Advance(seconds: 0.02);
        ada.FrameMs = 16;

        for (var step = 0; step < 200; step++, world.Advance(seconds: 0.01))
            Assert.True(IsHeld(world, ada));
    }

    [Theory]
    [MemberData(nameof(Netcodes))]
    public void No_tap_is_lost_with_a_third_of_the_packets(Netcode netcode)
    {
        var (world, ada) = Start(netcode);
        ada.Network = ada.Network with { Loss = 0.33, JitterMs = 30 };

        for (var tap = 0; tap < 50; tap++)
        {
            ada.Move(Right);
            ada.Stop();
            WaitFor(world, ada, isHeld: true);
            WaitFor(world, ada, isHeld: false);
            world.Advance(world.Random.NextDouble());
        }
    }

    [Theory]
    [InlineData(Netcode.Replicated, 0)]
    [InlineData(Netcode.Replicated, 1)]
    [InlineData(Netcode.Rollback, 0)]
    [InlineData(Netcode.Rollback, 1)]
    public void A_press_between_frames_runs_in_the_first_tick_that_it_can_reach(Netcode netcode, int lostPackets)
    {
        const int MarginMs = 6;
        var (world, ada) = Start(netcode);
        var (losses, tickMs) = (0, 1_000.0 / ada.ClientCore.World.Motion!.TickRateHz);
        Lose(ada, () => losses-- > 0);
        List<double> waitsMs = [];

        for (var press = 0; press < 200; press++)
        {
            world.Advance(0.07 + (0.05 * world.Random.NextDouble()));
            var (pressedMs, isHeld) = (world.NowMs, press % 2 == 0);
            losses = lostPackets;
            ada.Move(isHeld ? Right : default);
            WaitFor(world, ada, isHeld);
            waitsMs.Add((world.World(null).Transactor.Simulation.Tick * tickMs) - pressedMs);
        }

        // Sampling in frames alone would add half a frame.
        Assert.Equal(LatencyMs + MarginMs + (tickMs / 2), waitsMs.Average(), tolerance: 3);
        Assert.Equal(0, ada.Corrections);
    }

    private static (TestWorld World, TestPlayer Ada) Start(Netcode netcode, TopDownInput held = default)
    {
        var network = new TestNetwork { LatencyMs = LatencyMs };
        var world =
            netcode == Netcode.Rollback ? Rink.Start(network: network) : Yard.Start(() => new(), network: network);
        var ada = world.Join("Ada");
        // A screen is not in step with the ticks.
        ada.FrameMs = 16.3;
        ada.Move(held);
        world.Advance(seconds: 5);
        return (world, ada);
    }

    private static void Lose(TestPlayer player, Func<bool> isLost) =>
        player.Client.Filter = (_, message, send) =>
        {
            if (Received.Of(message).Kind is not (Kind.Inputs or Kind.RollbackInputs) || !isLost())
                send(message);
        };

    private static bool IsHeld(TestWorld world, TestPlayer player) =>
        world.Sessions().Find(player.Id)!.Seat.State[^player.ClientCore.World.Motion!.InputSizeBytes] != 0;

    private static void WaitFor(TestWorld world, TestPlayer player, bool isHeld)
    {
        for (var ms = 0; IsHeld(world, player) != isHeld; ms++, world.Advance(seconds: 0.001))
            Assert.InRange(ms, 0, 5_000);
    }
}
