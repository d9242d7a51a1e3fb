using Egregore.World;

namespace Egregore.Voxels;

/// <summary>
/// Character movement among voxels, with a fixed tick and integer arithmetic, so that it is deterministic. The server,
/// nearby peers and the player's own client all run it.
/// </summary>
/// <remarks>Pure and allocation-free. A step reads about 30 voxels.</remarks>
public static partial class VoxelMovement
{
    /// <summary>The mask of all valid buttons.</summary>
    public const MoveButtons ButtonsKnown =
        MoveButtons.Forward
        | MoveButtons.Back
        | MoveButtons.Left
        | MoveButtons.Right
        | MoveButtons.Jump
        | MoveButtons.Sprint
        | MoveButtons.Crouch;

    /// <summary>One tick: velocity from input, then movement by axis with collision, then gravity.</summary>
    /// <param name="state">
    /// The current state, with any content: position and velocity are clamped to their limits.
    /// </param>
    /// <param name="input">The player's input.</param>
    /// <param name="voxels">The world.</param>
    /// <param name="limits">The world's rules.</param>
    /// <param name="step">Supplies the world's obstacles. Default: there are none.</param>
    public static MoveState Step<TVoxels>(
        in MoveState state,
        MoveInput input,
        TVoxels voxels,
        MovementLimits limits,
        StepContext step = default
    )
        where TVoxels : IVoxelSource
    {
        var body = new Body<TVoxels>(state, voxels, limits, step);
        return body.Step(input);
    }

    /// <summary>A player's bounding box.</summary>
    internal static Extent BoxAt(int x, int y, int z, MovementLimits limits) =>
        new(
            x - limits.HalfWidth,
            y,
            z - limits.HalfWidth,
            x + limits.HalfWidth,
            y + limits.Height,
            z + limits.HalfWidth
        );

    /// <summary>The velocity that an input asks for, per tick.</summary>
    internal static (int X, int Z) Wish(MoveInput input, bool swimming, MovementLimits limits)
    {
        var forward = Axis(input.Buttons, MoveButtons.Forward, MoveButtons.Back);
        var right = Axis(input.Buttons, MoveButtons.Right, MoveButtons.Left);
        var speed =
            swimming ? limits.Swim
            : (input.Buttons & MoveButtons.Crouch) != 0 ? limits.Crouch
            : (input.Buttons & MoveButtons.Sprint) != 0 && forward > 0 ? limits.Sprint
            : limits.Walk;
        if (forward != 0 && right != 0)
            speed = speed * 46_340 >> 16; // 1 / sqrt(2)
        var sin = IntegerMath.Sin(input.Yaw);
        var cos = IntegerMath.Cos(input.Yaw);
        return (
            ((-forward * sin) + (right * cos)) * speed / IntegerMath.One,
            ((-forward * cos) - (right * sin)) * speed / IntegerMath.One
        );
    }

    private static int Axis(MoveButtons buttons, MoveButtons positive, MoveButtons negative) =>
        ((buttons & positive) != 0 ? 1 : 0) - ((buttons & negative) != 0 ? 1 : 0);

    /// <summary>A body in the middle of a step.</summary>
    private ref partial struct Body<TVoxels>
        where TVoxels : IVoxelSource
    {
        private readonly TVoxels _voxels;
        private readonly MovementLimits _limits;
        private readonly StepContext _step;
        private int _x;
        private int _y;
        private int _z;
        private int _vx;
        private int _vy;
        private int _vz;

        public Body(in MoveState state, TVoxels voxels, MovementLimits limits, StepContext step)
        {
            _step = step;
            _voxels = voxels;
            _limits = limits;
            _x = Math.Clamp(state.X, -limits.BorderUnits, limits.BorderUnits);
            _y = Math.Clamp(state.Y, -limits.HeightUnitsMax, limits.HeightUnitsMax);
            _z = Math.Clamp(state.Z, -limits.BorderUnits, limits.BorderUnits);
            _vx = Math.Clamp(state.VelocityX, -limits.SpeedMax, limits.SpeedMax);
            _vy = Math.Clamp(state.VelocityY, -limits.Terminal, limits.Jump);
            _vz = Math.Clamp(state.VelocityZ, -limits.SpeedMax, limits.SpeedMax);
        }

        public MoveState Step(MoveInput input)
        {
            var jump = (input.Buttons & MoveButtons.Jump) != 0;
            var swimming = Swimming();
            var grounded = !swimming && Grounded();
            Accelerate(
                input,
                swimming ? _limits.SwimAcceleration
                    : grounded ? _limits.GroundAcceleration
                    : _limits.AirAcceleration,
                swimming
            );
            if (swimming)
            {
                var wish =
                    jump ? _limits.Swim
                    : (input.Buttons & MoveButtons.Crouch) != 0 ? -_limits.Swim
                    : -_limits.Sink;
                _vy += Math.Clamp(wish - _vy, -_limits.SwimAcceleration, _limits.SwimAcceleration);
            }
            else if (grounded && jump)
            {
                _vy = _limits.Jump;
            }

            var blockedX = MoveAlong(0, ref _x, _vx);
            var blockedZ = MoveAlong(2, ref _z, _vz);
            if (blockedX)
                _vx = 0;
            if (blockedZ)
                _vz = 0;
            if (MoveY(_vy))
                _vy = 0;

            swimming = Swimming();
            grounded = Grounded();
            if (grounded)
                _vy = 0;
            else if (!swimming && jump && (blockedX || blockedZ) && _vy <= _limits.Swim && FeetInLiquid())
                _vy = _limits.Jump; // out of the water onto a bank
            else if (!swimming)
                _vy = Math.Max(_vy - _limits.Gravity, -_limits.Terminal);

            var flags =
                (grounded ? MoveFlags.Grounded : MoveFlags.None) | (swimming ? MoveFlags.Swimming : MoveFlags.None);
            return new MoveState(
                _x,
                _y,
                _z,
                (short)_vx,
                (short)_vy,
                (short)_vz,
                input.Yaw,
                input.Pitch,
                input.Buttons,
                flags
            );
        }

        /// <summary>
        /// Moves the velocity towards the input's by at most <paramref name="acceleration"/>. A straight line
        /// between two velocities stays within the speed limit.
        /// </summary>
        private void Accelerate(MoveInput input, int acceleration, bool swimming)
        {
            var (dx, dz) = Wish(input, swimming, _limits);
            (dx, dz) = (dx - _vx, dz - _vz);
            var length = (int)IntegerMath.Sqrt((ulong)(((long)dx * dx) + ((long)dz * dz)));
            if (length > acceleration)
            {
                dx = dx * acceleration / length;
                dz = dz * acceleration / length;
            }
            _vx += dx;
            _vz += dz;
        }
    }
}
