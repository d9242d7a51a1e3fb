using System.Numerics;
using System.Runtime.InteropServices;
using Egregore.Testing;

namespace Egregore.Server.Core.Tests;

public sealed partial class NestedInputTests
{
    private readonly IMotion _motion = new Gliding();

    internal enum Tool : short
    {
        Axe,
        Bow = 3,
    }

    [Theory]
    [InlineData(Netcode.Replicated)]
    [InlineData(Netcode.Rollback)]
    public void Vectors_bools_enums_and_nested_structs_are_predicted_exactly(Netcode netcode)
    {
        var world = new TestWorld(() => new Glide { Kind = netcode });
        var ada = world.Join("Ada");
        var hand = new Hand(IsUsed: true, Tool.Bow);

        ada.Move(new Pad(Jump: true, new(0.3f, float.NaN), hand));
        world.Advance(seconds: 2);

        Assert.Equal((hand, 0, 0), (ada.State<Glider>().Hand, ada.Position.Y, ada.Corrections));
        Assert.InRange(ada.Position.X, 10, 13);
        Assert.Equal(1, Assert.Single(world.Rows<Glide.Buoy>()).Id);
    }

    [Fact]
    public void Hostile_bytes_never_reach_the_rules()
    {
        var hostile = Enumerable.Repeat(byte.MaxValue, _motion.StateSizeBytes).ToArray();
        var (input, next) = (hostile[.._motion.InputSizeBytes], hostile[..]);
        MemoryMarshal.Write(input.AsSpan(8), float.PositiveInfinity);

        _motion.Step(hostile, input, default, next);

        Assert.Equal([1, 0, 0, 0, 0, 0, 0, 0, .. BitConverter.GetBytes(8_388_608f), 1, 0, 0, 0], next[12..]);
        Assert.Equal([0, 0, 0, 0, .. BitConverter.GetBytes(1f), 1, 0, 0, 0], next[..12]);
    }

    [Fact]
    public void A_smooth_vector_is_interpolated()
    {
        Span<Glider> state = [new(new(4, -8), default)];
        _motion.Interpolate(new byte[_motion.StateSizeBytes], 0.25, MemoryMarshal.AsBytes(state));
        Assert.Equal(new(1, -2), state[0].At);
    }

    internal readonly record struct Hand(bool IsUsed, Tool Tool);

    internal readonly record struct Pad(bool Jump, Vector2 Move, Hand Hand);

    internal readonly record struct Glider([Smooth] Vector2 At, Hand Hand);

    public sealed partial class Glide : Game
    {
        [Table]
        public partial record Buoy([Key] int Id)
        {
            [Cell]
            public Vector2 At => new(5, 20 * Id);
        }

        public Netcode Kind { get; init; } = Netcode.Replicated;

        protected override Netcode Netcode => Kind;

        protected override IMotion Motion => new Gliding();

        protected override void OnJoin(ReducerContext ctx)
        {
            Buoys.Put(new(1));
            Buoys.Put(new(2));
            Buoys.Delete(Buoys.Near(new Vector2(5, 39), 2).Single().Id);
        }
    }

    private sealed class Gliding : Motion<Glider, Pad>
    {
        protected override double ReachPerTick => 1.5;

        protected override Glider Start(PeerId peer) => default;

        protected override Glider Step(Glider state, Pad input) =>
            new(state.At + Vector2.Clamp(input.Move, -Vector2.One, Vector2.One), input.Hand);

        protected override Position Position(in Glider state) => state.At;
    }
}
