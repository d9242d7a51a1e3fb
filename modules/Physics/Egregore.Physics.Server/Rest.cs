using System.Numerics;
using Egregore.Physics.Internal;

namespace Egregore.Physics.Server;

/// <summary>Decides when a body falls asleep, and notices when it leaves a pose on which others may lie.</summary>
/// <remarks>
/// Each task builds a new solver without warm contacts, so bodies in a pile jitter. The thresholds therefore grow with
/// the time that a body has been awake. But a body that keeps leaving its support is travelling, and never sleeps.
/// </remarks>
/// <param name="Frames">The consecutive frames in which it has barely moved.</param>
/// <param name="Age">The frames since the game last changed it.</param>
/// <param name="Support">A pose in which it has barely moved, for as long as it stays near that.</param>
/// <param name="Vacated">That pose, in the frame in which it has left it.</param>
internal readonly record struct Rest(int Frames, int Age, BodyState? Support, BodyState? Vacated)
{
    // The thresholds double after this many frames, and triple after twice as many.
    private const float SettleFrames = 20;

    // The speed that a resting body may have at the end of a frame, in units a second.
    private const float RestSpeed = 1;

    // How far a body must move to wake the bodies that lay on it, in 1/4096 unit.
    private const int SupportDistance = 204;

    // The range of how far the solver may push a sleeping body without waking it: 1/40 to 1/13 unit. A body without
    // support falls 1/10 unit in a frame.
    private const int JitterMin = 102;
    private const int JitterMax = 315;

    // Without gravity, a sleeping body that is hit at the end of a frame has not moved yet, but is faster than this.
    private const float SlowSpeed = 0.1f;

    private float Tolerance => 1 + (Age / SettleFrames);

    /// <summary>Returns the rest state after a frame.</summary>
    public Rest After(in BodyState before, in BodyState after, CascadeTuning tuning)
    {
        // The change of its pose counts, since a velocity at the end of a frame is mostly jitter.
        var seconds = tuning.FrameSeconds * Tolerance;
        var angle = 2 * (after.Rotation * Quaternion.Conjugate(before.Rotation)).AsVector4().AsVector3().Length();
        var rests =
            BodyRules.Rests(Travel(before, after) / seconds / BodyState.BlockUnits, angle / seconds, tuning.Gravity)
            && after.Velocity.Length() < RestSpeed * Tolerance
            && !Turns(after);
        var support = Support ?? (!before.Awake || Age == 0 || IsNear(before, after, SupportDistance) ? before : null);
        return support is { } pose && !IsNear(pose, after, SupportDistance)
            ? new Rest(0, Age + 1, null, pose)
            : new Rest(rests && support is not null ? Frames + 1 : 0, Age + 1, support, null);
    }

    /// <summary>Applies sleep, damping and the speed limit to the solver's result for a dynamic body.</summary>
    public BodyState Apply(in BodyState before, in BodyState solved, bool mustWake, CascadeTuning tuning)
    {
        if (before.IsKinematic)
        {
            var isMoving = before.Velocity != default || before.Spin != default;
            return solved with { Awake = isMoving, Velocity = before.Velocity, Spin = before.Spin };
        }

        var hasOnlyJittered =
            !Turns(solved)
            && IsNear(solved, before, Math.Clamp(Distance(tuning), JitterMin, JitterMax))
            && (tuning.Gravity > 0 || solved.Velocity.Length() < SlowSpeed);
        if (!before.Awake && !mustWake && hasOnlyJittered)
            return before;
        if (BodyRules.FallsAsleep(After(before, solved, tuning).Frames, tuning.FrameSeconds))
            return solved.Asleep();
        var velocity = BodyRecord.ClampLength(solved.Velocity, tuning.SpeedMax);
        var friction = tuning is { IsFlat: true, Gravity: 0 } ? before.Friction : 0;
        var seconds = tuning.FrameSeconds;
        return solved with
        {
            Awake = true,
            Velocity = BodyRules.Slowed(velocity, before.Damping, friction, seconds),
            Spin = BodyRules.Slowed(solved.Spin, before.SpinDamping, friction / before.Reach, seconds),
        };
    }

    private static bool Turns(in BodyState body) => body.HasTag && body.Spin.Length() > SlowSpeed;

    private static bool IsNear(in BodyState a, in BodyState b, int distance) => Travel(a, b) <= distance;

    private static int Travel(in BodyState a, in BodyState b) =>
        Math.Max(Math.Abs(a.X - b.X), Math.Max(Math.Abs(a.Y - b.Y), Math.Abs(a.Z - b.Z)));

    private int Distance(CascadeTuning tuning) =>
        (int)(BodyRules.RestSpeed(tuning.Gravity) * tuning.FrameSeconds * BodyState.BlockUnits * Tolerance);
}
