namespace Egregore.Physics.Server;

/// <summary>One world's space, and the timing that follows from it.</summary>
/// <remarks>The islands of a 2D game are small, so its frames are shorter and come sooner.</remarks>
/// <param name="IsFlat">Whether bodies move in 2D, where down is +y.</param>
/// <param name="Gravity">See <see cref="PhysicsModule.Gravity"/>.</param>
/// <param name="SpeedMax">See <see cref="CascadeOptions.SpeedMax"/>.</param>
internal sealed record CascadeTuning(bool IsFlat = false, float Gravity = 20, float SpeedMax = 60)
{
    /// <summary>The time that one frame covers.</summary>
    public int FrameMs => IsFlat ? 50 : 100;

    public double FrameSeconds => FrameMs / 1_000.0;

    /// <summary>The solver's steps in a frame without fast bodies.</summary>
    public int StepsPerFrame => IsFlat ? 3 : 6;

    /// <summary>The time from a body's waking to the first commit.</summary>
    public int FirstFrameMs => IsFlat ? 50 : 200;

    /// <summary>The time from a frame's submission to its commit after late results.</summary>
    public int LateFrameMs => IsFlat ? 75 : 150;

    /// <summary>The speed that an impact must add to move a sleeping body, in units a second.</summary>
    public float WakeSpeed => IsFlat ? 0.3f : 1;
}
