using System.Runtime.InteropServices;
using Egregore;
using Egregore.Voxels;
using Egregore.World;

namespace VoxelArena.Tests;

/// <summary>What reducers and the server do to a voxel player's state.</summary>
public sealed class ImpulseTests
{
    private static readonly MovementLimits Limits = MovementLimits.Default;

    private readonly IMotion _motion = new Plain();
    private readonly byte[] _state = new byte[MoveState.SizeBytes];

    private MoveState State
    {
        get => MoveState.TryRead(_state, out var state) ? state : throw new InvalidDataException();
        set => value.Write(_state);
    }

    [Fact]
    public void A_teleport_leaves_the_player_at_rest_with_the_same_view()
    {
        State = new MoveState(1, 2, 3, 400, -500, 600, 7_000, -80, MoveButtons.Forward, MoveFlags.Swimming);
        _motion.Teleport(_state, Position.At(-3.5, 10, 8.5));
        Assert.Equal(MoveState.AtBlock(-4, 10, 8) with { Yaw = 7_000, Pitch = -80 }, State);
        Run(ticks: 40);
        Assert.Equal(Position.At(-3.5, 0, 8.5), _motion.Position(_state));
    }

    [Theory]
    [InlineData(int.MinValue, -1)]
    [InlineData(int.MaxValue, 1)]
    public void A_teleport_ends_at_the_edge_of_the_world(int coordinate, int sign)
    {
        _motion.Teleport(_state, Position.FromRaw(coordinate, coordinate, coordinate));
        Assert.Equal(Position.At(sign * 65_536, sign * 1_024, sign * 65_536), _motion.Position(_state));
        Run(ticks: 2);
    }

    [Fact]
    public void A_push_adds_its_velocity_and_an_upward_one_lifts_a_standing_player()
    {
        State = MoveState.AtBlock(0, 0, 0) with { VelocityX = 100, Flags = MoveFlags.Grounded };
        _motion.Push(_state, Position.At(2.5, 5, -2.5));
        Assert.Equal((612, 1_024, -512), (State.VelocityX, State.VelocityY, State.VelocityZ));
        Run(ticks: 1);
        Assert.Equal(1_024, State.Y);
    }

    [Fact]
    public void The_largest_pushes_keep_their_direction_and_stay_within_the_limits()
    {
        int[] parts = [int.MinValue, -2_000, 0, 2_000, int.MaxValue];
        foreach (var push in from x in parts from y in parts from z in parts select Position.FromRaw(x, y, z))
        {
            State = MoveState.AtBlock(0, 5, 0);
            _motion.Push(_state, push);
            Assert.InRange(State.VelocityY, -Limits.Terminal, Limits.Jump);
            Assert.True((long)State.VelocityX * push.X >= 0 && (long)State.VelocityZ * push.Z >= 0);
            if (push.X != 0 || push.Z != 0)
                Assert.InRange(double.Hypot(State.VelocityX, State.VelocityZ), Limits.Sprint - 3, Limits.Sprint);
            Run(ticks: 30);
        }
    }

    [Fact]
    public void A_missing_input_releases_the_buttons_and_keeps_the_view()
    {
        State = MoveState.AtBlock(0, 0, 0) with
        {
            Yaw = 7_000,
            Pitch = -80,
            Buttons = MoveButtons.Forward,
            Flags = MoveFlags.Grounded,
        };
        var (released, held) = (new byte[_motion.InputSizeBytes], new byte[_motion.InputSizeBytes]);
        _motion.Release(_state, released);
        MemoryMarshal.Write(held, new VoxelInput(7_000, -80, MoveButtons.None));
        Assert.Equal(held, released);
    }

    /// <summary>Steps without input. Each must be within reach.</summary>
    private void Run(int ticks)
    {
        var input = new byte[_motion.InputSizeBytes];
        for (; ticks > 0; ticks--)
        {
            var before = _state.ToArray();
            _motion.Release(before, input);
            _motion.Step(before, input, default, _state);
            Assert.True(_motion.Position(_state).IsWithinRaw(_motion.Reach(before), _motion.Position(before)));
        }
    }

    private sealed class Plain : Voxel<Ground>
    {
        protected override Ground Voxels(in StepContext step) => default;

        protected override MoveState Start(PeerId peer) => default;
    }

    private readonly struct Ground : IVoxelSource
    {
        public VoxelClass At(int x, int y, int z) => y < 0 ? VoxelClass.Solid : VoxelClass.Air;
    }
}
