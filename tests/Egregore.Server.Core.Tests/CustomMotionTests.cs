using System.Runtime.InteropServices;
using Egregore.Internal;
using Egregore.Protocol;
using Egregore.Testing;
using Egregore.World;

namespace Egregore.Server.Core.Tests;

/// <summary>Motions that a game derives from <see cref="Motion{TState, TInput}"/>.</summary>
public sealed partial class CustomMotionTests
{
    private const int TurnPerTick = 3_000;
    private const byte Poison = 13;

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_smoothed_heading_turns_in_every_frame_and_wraps_around(bool hasLinks)
    {
        var world = new TestWorld<Carousel>(seed: 1, new() { Server = new() { DirectLinks = hasLinks } });
        var (ada, bob) = (world.Join("Ada"), world.Join("Bob"));
        ada.FrameMs = bob.FrameMs = 1;
        ada.Move((byte)1);
        world.Advance(seconds: 3);

        var (own, other) = Draw();
        for (var frame = 0; frame < 120; frame++)
        {
            world.Advance(seconds: 1 / 60.0);
            var (ownBefore, otherBefore) = (own, other);
            (own, other) = Draw();
            // A frame lasts half a tick.
            Assert.InRange((ushort)(own.Heading - ownBefore.Heading), TurnPerTick / 4, TurnPerTick * 3 / 4);
            Assert.InRange((ushort)(other.Heading - otherBefore.Heading), TurnPerTick / 4, TurnPerTick * 3 / 4);
            Assert.Equal(ada.State<Spin>().Ticks, own.Ticks);
            Assert.Equal((ushort)(own.Ticks * TurnPerTick), ada.State<Spin>().Heading);
        }

        Assert.Equal(0, ada.Corrections);

        (Spin, Spin) Draw()
        {
            Assert.True(
                bob.ClientCore.TryShow(bob.ClientCore.FindNeighbour(ada.Id)!, bob.Client.NowMs, out _, out var seen)
            );
            var shown = ada.ClientCore.Player.ShownState(ada.Client.NowMs);
            return (MemoryMarshal.Read<Spin>(shown), MemoryMarshal.Read<Spin>(seen));
        }
    }

    [Fact]
    public void Only_unsigned_fields_wrap_and_interpolation_does_not_allocate()
    {
        IMotion motion = new Idle<Mixed, byte>();
        var from = MemoryMarshal.AsBytes<Mixed>([new(int.MinValue, uint.MaxValue - 9, 100, -100, 10)]);
        Span<Mixed> state = [new(int.MaxValue - 1, 30, 200, 100, 240)];

        motion.Interpolate(from, 0.5, MemoryMarshal.AsBytes(state));
        Assert.Equal(new Mixed(-1, 10, 200, 0, 253), state[0]);

        var allocated = GC.GetAllocatedBytesForCurrentThread();
        motion.Interpolate(from, 0.5, MemoryMarshal.AsBytes(state));
        Assert.Equal(allocated, GC.GetAllocatedBytesForCurrentThread());
    }

    [Fact]
    public void A_refused_field_is_named_with_the_reason()
    {
        Refuses<Typed, byte>("Typed.Key is a Char", "use a struct of numbers");
        Refuses<float, byte>("is a Single", "use a struct of numbers");
        Refuses<Wide, byte>("Wide.Far cannot be [Smooth]", "32 bits");
        Refuses<Named, byte>("Named.Day cannot be [Smooth]", "an integer");

        static void Refuses<TState, TInput>(string subject, string reason)
            where TState : unmanaged
            where TInput : unmanaged
        {
            var message = Assert.Throws<ArgumentException>(() => new Idle<TState, TInput>()).Message;
            Assert.Contains(subject, message, StringComparison.Ordinal);
            Assert.Contains(reason, message, StringComparison.Ordinal);
        }
    }

    [Theory]
    [InlineData(0)]
    [InlineData(-1)]
    [InlineData(double.NaN)]
    public void The_reach_must_be_above_zero(double reach)
    {
        var game = new Carousel { Reach = reach };
        var error = Assert.Throws<InvalidOperationException>(() => WorldDefinition.Of(game));
        Assert.StartsWith("Spinning.ReachPerTick is", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_test_cannot_read_another_motions_state()
    {
        var ada = new TestWorld<Carousel>().Join("Ada");
        var error = Assert.Throws<ArgumentException>(() => ada.State<TopDownState>());
        Assert.Equal("The state of the game's motion is Spin, not TopDownState.", error.Message);
    }

    [Theory]
    [InlineData(Netcode.Replicated)]
    [InlineData(Netcode.Rollback)]
    public void A_client_reports_an_exception_in_the_motion_once(Netcode netcode)
    {
        var world = new TestWorld(() => new Carousel { Kind = netcode });
        world.ExpectsExceptions = true;
        var ada = world.Join("Ada");
        List<string> failures = [];
        ada.ClientCore.Cache.PredictionFailed = (rule, error) => failures.Add($"{rule}: {error.Message}");
        ada.Move(Poison);
        world.Advance(seconds: 2);
        Assert.Equal(["the motion: A part is missing."], failures);
    }

    public sealed partial class Carousel : Game
    {
        public double Reach { get; init; } = 1;
        public Netcode Kind { get; init; } = Netcode.Replicated;

        protected override Netcode Netcode => Kind;

        protected override IMotion Motion => new Spinning(Reach) { TickRateHz = 30 };
    }

    private readonly record struct Spin([Smooth] ushort Heading, ushort Ticks);

    private readonly record struct Mixed(
        [Smooth] int A,
        [Smooth] uint B,
        short Plain,
        [Smooth] sbyte C,
        [Smooth] byte D
    );

    private readonly record struct Typed(char Key);

    private readonly record struct Wide([Smooth] long Far);

    private readonly record struct Named([Smooth] DayOfWeek Day);

    private sealed class Spinning(double reach) : Motion<Spin, byte>
    {
        protected override double ReachPerTick => reach;

        protected override Spin Start(PeerId peer) => default;

        protected override Position Position(in Spin state) => default;

        protected override Spin Step(Spin state, byte input) =>
            input == Poison ? throw new NotSupportedException("A part is missing.")
            : input == 0 ? state
            : new((ushort)(state.Heading + TurnPerTick), (ushort)(state.Ticks + 1));
    }

    private sealed class Idle<TState, TInput> : Motion<TState, TInput>
        where TState : unmanaged
        where TInput : unmanaged
    {
        protected override double ReachPerTick => 1;

        protected override TState Start(PeerId peer) => default;

        protected override Position Position(in TState state) => default;
    }
}
