using Egregore.Client.Core.Tests.Support;
using Egregore.Protocol;
using Egregore.Testing;

namespace Egregore.Client.Core.Tests;

/// <summary>Ada walks while her clock, or the low 32 bits of the tick, jump. Bob watches.</summary>
public sealed class ClockTests
{
    private const int SpeedPerSecond = 20 * Field.StepLength;

    [Theory]
    [InlineData(300)]
    [InlineData(1_500)]
    [InlineData(5_000)]
    [InlineData(3_600_000)]
    [InlineData(-300)]
    [InlineData(-1_500)]
    [InlineData(-5_000)]
    public void A_client_whose_clock_jumps_gains_nothing_and_recovers(int jumpMs)
    {
        var world = new TestWorld<Field>();
        var (ada, bob) = Meet(world);
        var (start, startMs) = (ada.Position, world.NowMs);
        ada.Move(Field.Right);
        world.Advance(seconds: 2);
        ada.Client.ClockAheadMs += Math.Max(0, jumpMs);
        // A host's clock never decreases. It falls behind by standing still, as while the machine sleeps.
        for (var ms = 0; ms < -jumpMs; ms++)
        {
            ada.Client.ClockAheadMs--;
            world.Advance(seconds: 0.001);
        }

        for (var second = 0; second < 8; second++)
        {
            world.Advance(seconds: 1);
            Assert.InRange(
                world.Locate(ada).RawX - start.RawX,
                0,
                (world.NowMs - startMs + 50) * SpeedPerSecond / 1_000
            );
        }

        AssertWalksUndisturbed(world, ada, bob);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Players_move_and_see_each_other_after_the_low_bits_of_the_tick_have_wrapped(bool hasLinks)
    {
        const long WrapMs = (1L << 32) * 50;
        var world = new TestWorld<Field>(options: new() { Server = new() { DirectLinks = hasLinks } });
        world.StopServer();
        world.Advance(((WrapMs - (world.NowMs % WrapMs)) / 1_000.0) - 8);
        world.StartServer();
        var (ada, bob) = Meet(world);
        ada.Move(Field.Right);
        Assert.InRange((uint)ada.ClientCore.Player.Tick, uint.MaxValue - 100, uint.MaxValue);
        world.Advance(seconds: 8);

        Assert.Equal(0, ada.Corrections);
        AssertWalksUndisturbed(world, ada, bob);
    }

    [Fact]
    public void After_a_long_frame_only_the_newest_tick_gets_the_input()
    {
        var world = new TestWorld<Field>();
        var (ada, _) = Meet(world);
        var start = ada.Position;

        ada.ClientCore.Player.Advance(ada.Client.NowMs + 1_500, [127, 0, 0, 0]);

        Assert.Equal(Field.StepLength, ada.Position.RawX - start.RawX);
    }

    [Fact]
    public void After_a_sleep_only_two_seconds_are_predicted_and_sent()
    {
        var world = new TestWorld<Field>();
        var (ada, _) = Meet(world);
        ada.Move(Field.Right);
        world.Advance(seconds: 1);
        var ticks = 0;
        ada.Client.Filter = (to, message, _) =>
        {
            EnvelopeCodec.TryRead(message, out var envelope);
            if (to.IsNone && envelope.Header.Kind == Kind.Inputs)
                ticks = Math.Max(ticks, World.InputRuns.CountTicks(envelope.Payload, 4));
        };

        ada.ClientCore.Player.Advance(ada.Client.NowMs + 60_000, [127, 0, 0, 0]);

        Assert.InRange(ticks, 1, 40);
    }

    private static (TestPlayer Ada, TestPlayer Bob) Meet(TestWorld world)
    {
        var players = (world.Join("Ada"), world.Join("Bob"));
        world.Advance(seconds: 4);
        return players;
    }

    private static void AssertWalksUndisturbed(TestWorld world, TestPlayer ada, TestPlayer bob)
    {
        // Bob keeps her in sight.
        world.Call(Field.Calls.Shift(bob.Id, ada.Position.RawX - bob.Position.RawX, 0));
        world.Advance(seconds: 7);
        world.Call(Field.Calls.Shift(bob.Id, ada.Position.RawX - bob.Position.RawX, 0));
        var (from, corrections) = (ada.Position, ada.Corrections);
        world.Advance(seconds: 3);
        Assert.InRange(
            ada.Position.RawX - from.RawX,
            (3 * SpeedPerSecond) - Field.StepLength,
            (3 * SpeedPerSecond) + Field.StepLength
        );
        Assert.True(bob.Draws(ada)?.IsWithinRaw(512, ada.Position), $"{bob.Draws(ada)}, not {ada.Position}");
        world.AssertAgreement(ada, bob);
        Assert.Equal(corrections, ada.Corrections);
        // Bob may submit the inputs that missed their ticks, but they prove nothing.
        Assert.Equal(
            (true, AvatarMarks.None),
            (ada.IsConnected, bob.ClientCore.FindNeighbour(ada.Id)!.Marks & AvatarMarks.ServerOnly)
        );
    }
}
