namespace Egregore.Voxels;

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

    // Falling freely is judged exactly up to this gap; the space to look through grows with its cube.
    private const int FallTicksMax = 8;

    // A step rounds both parts of a velocity to whole units.
    private const int RoundingPerTick = 2;

    /// <summary>
    /// Validates that <paramref name="next"/> can follow <paramref name="previous"/>. After one tick, it must equal the
    /// result of <see cref="Step"/> for the input that it carries. After up to <see cref="MovementLimits.GapTicksMax"/>
    /// ticks, distance, rise, fall and speed must be within bounds, the body must not overlap a solid voxel, an
    /// unobstructed fall must be exact, and a path must exist that crosses no wall. After more ticks, only distance and
    /// overlap are checked, and the verdict is Ignore if they pass.
    /// </summary>
    /// <remarks>
    /// No legal sequence of steps exceeds a bound, so an honest player is never rejected. If the body touched unknown
    /// or uncertain voxels, the verdict is Ignore.
    /// </remarks>
    /// <param name="previous">The last validated state.</param>
    /// <param name="next">The state to validate, with any content.</param>
    /// <param name="ticks">The ticks between the states. Below 1 (late or repeated), the verdict is Ignore.</param>
    /// <param name="voxels">The world as this node knows it.</param>
    /// <param name="limits">The world's rules.</param>
    public static Verdict Check<TVoxels>(
        in MoveState previous,
        in MoveState next,
        int ticks,
        TVoxels voxels,
        MovementLimits limits
    )
        where TVoxels : IVoxelSource
    {
        if (!Possible(previous, limits) || !Possible(next, limits))
            return Verdict.Reject("not a possible state");
        if (ticks < 1)
            return Verdict.Ignore;
        if (ticks == 1)
        {
            var body = new Body<TVoxels>(previous, voxels, limits);
            if (body.Step(next.Input) == next)
                return Verdict.Accept;
            if (body.Doubt != VoxelClass.Air)
                return Verdict.Ignore;
        }

        var bounds = CheckBounds(previous, next, ticks, limits);
        if (bounds.Kind == VerdictKind.Reject)
            return bounds;
        var space = CheckSpace(previous, next, ticks, voxels, limits);
        return ticks == 1 && space.Kind != VerdictKind.Reject
            ? Verdict.Reject("does not follow from its input")
            : space;
    }

    /// <summary>
    /// Validates that <paramref name="next"/> can follow <paramref name="previous"/> after the given ticks, regardless
    /// of terrain. It checks only the bounds on distance, rise, fall and speed.
    /// </summary>
    public static Verdict CheckAnywhere(in MoveState previous, in MoveState next, int ticks, MovementLimits limits) =>
        Possible(previous, limits) && Possible(next, limits)
            ? CheckBounds(previous, next, ticks, limits)
            : Verdict.Reject("not a possible state");

    /// <summary>
    /// Whether the values lie in the ranges that every step keeps; all further arithmetic relies on it.
    /// </summary>
    private static bool Possible(in MoveState state, MovementLimits limits) =>
        state.X >= -limits.BorderUnits
        && state.X <= limits.BorderUnits
        && state.Z >= -limits.BorderUnits
        && state.Z <= limits.BorderUnits
        && state.Y >= -limits.HeightUnitsMax
        && state.Y <= limits.HeightUnitsMax
        && state.VelocityY >= -limits.Terminal
        && state.VelocityY <= limits.Jump
        && Square(state.VelocityX) + Square(state.VelocityZ) <= Square(limits.SpeedMax)
        && (state.Buttons & ~ButtonsKnown) == 0
        && (state.Flags & ~(MoveFlags.Grounded | MoveFlags.Swimming)) == 0
        && state.Pitch != sbyte.MinValue;

    private static Verdict CheckBounds(in MoveState previous, in MoveState next, int ticks, MovementLimits limits)
    {
        var dx = (long)next.X - previous.X;
        var dy = (long)next.Y - previous.Y;
        var dz = (long)next.Z - previous.Z;
        if ((dx * dx) + (dz * dz) > Square((long)limits.SpeedMax * ticks))
            return Verdict.Reject("too far for the time");
        if (dy < -(long)limits.Terminal * ticks)
            return Verdict.Reject("fell too far for the time");
        if (ticks > MovementLimits.GapTicksMax)
            return Verdict.Ignore;
        if (dy > limits.RiseMax(ticks))
            return Verdict.Reject("rose too far for the time");
        if (next.VelocityY < Math.Min((int)previous.VelocityY, 0) - ((long)limits.Gravity * ticks))
            return Verdict.Reject("fell faster than gravity");
        long before = IntegerMath.Sqrt((ulong)(Square(previous.VelocityX) + Square(previous.VelocityZ))) + 1;
        if (
            Square(next.VelocityX) + Square(next.VelocityZ)
            > Square(before + ((limits.GroundAcceleration + RoundingPerTick) * (long)ticks))
        )
        {
            return Verdict.Reject("gained speed too fast");
        }

        return Verdict.Accept;
    }

    private static Verdict CheckSpace<TVoxels>(
        in MoveState previous,
        in MoveState next,
        int ticks,
        TVoxels voxels,
        MovementLimits limits
    )
        where TVoxels : IVoxelSource
    {
        var before = new Body<TVoxels>(previous, voxels, limits);
        var after = new Body<TVoxels>(next, voxels, limits);
        if (after.OverlapsBeyond(before))
            return after.Doubt != VoxelClass.Air ? Verdict.Ignore : Verdict.Reject("inside a solid voxel");
        // A voxel that was placed onto it does not hold it, and which way it takes out is open.
        if (ticks > MovementLimits.GapTicksMax || before.Overlaps())
            return Verdict.Ignore;
        var swimming = after.Swimming();
        var grounded = (next.Flags & MoveFlags.Grounded) != 0;
        if (
            swimming != ((next.Flags & MoveFlags.Swimming) != 0)
            || (grounded && (next.VelocityY != 0 || !after.Grounded()))
        )
        {
            return after.Doubt != VoxelClass.Air
                ? Verdict.Ignore
                : Verdict.Reject("claims ground or water that is not there");
        }

        if (
            !grounded
            && (previous.Flags & MoveFlags.Grounded) == 0
            && ticks <= FallTicksMax
            && FallsOtherwise(previous, next, ticks, voxels, limits)
        )
        {
            return Verdict.Reject("does not fall as gravity says");
        }

        return Way(previous, next, ticks, voxels, limits);
    }

    /// <summary>
    /// True when there was nothing to touch anywhere within reach and yet the fall is another than gravity's.
    /// </summary>
    private static bool FallsOtherwise<TVoxels>(
        in MoveState previous,
        in MoveState next,
        int ticks,
        TVoxels voxels,
        MovementLimits limits
    )
        where TVoxels : IVoxelSource
    {
        var y = previous.Y;
        int velocity = previous.VelocityY;
        var highest = y;
        for (var i = 0; i < ticks; i++)
        {
            y += velocity;
            highest = Math.Max(highest, y);
            velocity = Math.Max(velocity - limits.Gravity, -limits.Terminal);
        }
        if (y == next.Y && velocity == next.VelocityY)
            return false;
        var reach = (limits.SpeedMax * ticks) + limits.HalfWidth;
        const int shift = MoveState.BlockShift;
        for (var cy = (Math.Min(y, previous.Y) - 1) >> shift; cy <= (highest + limits.Height) >> shift; cy++)
        {
            for (var cx = (previous.X - reach) >> shift; cx <= (previous.X + reach) >> shift; cx++)
            {
                for (var cz = (previous.Z - reach) >> shift; cz <= (previous.Z + reach) >> shift; cz++)
                {
                    if (voxels.At(cx, cy, cz) != VoxelClass.Air)
                        return false;
                }
            }
        }
        return true;
    }

    private static long Square(long value) => value * value;
}
