using System.Runtime.InteropServices;

namespace Egregore.Physics.Server;

/// <summary>Bodies that are computed together in a frame.</summary>
/// <param name="Bodies">The dynamic bodies by id, and then the static ones by id, which islands may share.</param>
/// <param name="Moving">The number of dynamic bodies.</param>
internal sealed record Island(List<BodyState> Bodies, int Moving)
{
    /// <summary>The kernel's limit of steps in a task.</summary>
    public const int StepsMax = 128;

    /// <summary>The limit, when substeps are added, on an island's number of moving bodies times its steps.</summary>
    public const int BodyStepsMax = 4_096;

    /// <summary>The solver steps of this frame: more than usual if bodies could pass through each other.</summary>
    /// <remarks>
    /// A body is fast if it moves farther in a usual step than its least half extent. The kernel sweeps such a body,
    /// but that is reliable only against stationary objects. So the frame is divided until, in one step, a fast body
    /// and any other moving one approach by at most the smaller of those extents. Their speeds are added whatever their
    /// directions, because either may bounce within the frame.
    /// </remarks>
    public int CountSteps(CascadeTuning tuning)
    {
        var bodies = CollectionsMarshal.AsSpan(Bodies)[..Moving];
        var seconds = tuning.FrameMs / 1000f;
        var needed = 0f;
        for (var i = 0; i < bodies.Length; i++)
        {
            var (speed, half) = (bodies[i].Velocity.Length(), MinHalfExtent(bodies[i]));
            if (speed * seconds <= half * tuning.StepsPerFrame)
                continue;
            for (var j = 0; j < bodies.Length; j++)
            {
                if (j != i && bodies[j].Velocity.Length() is > 0 and var other)
                    needed = Math.Max(needed, (speed + other) * seconds / Math.Min(half, MinHalfExtent(bodies[j])));
            }
        }

        var allowed = Math.Min(StepsMax, BodyStepsMax / Moving);
        return Math.Max(tuning.StepsPerFrame, (int)Math.Min(MathF.Ceiling(needed), allowed));
    }

    private static float MinHalfExtent(in BodyState body) => Math.Min(body.Half.X, Math.Min(body.Half.Y, body.Half.Z));
}
