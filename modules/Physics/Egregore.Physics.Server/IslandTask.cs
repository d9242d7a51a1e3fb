using Egregore.Physics.Internal;

namespace Egregore.Physics.Server;

/// <summary>Runs a cascade's tasks, and returns their results through <see cref="Cascade.Complete"/>.</summary>
internal interface IIslandWork
{
    void Submit(IslandTask task);

    void Cancel(ulong key);
}

/// <summary>One island's steps in one frame, in world coordinates.</summary>
/// <param name="Key">Unique among the tasks of one cascade.</param>
/// <param name="Frame">The frame's number.</param>
/// <param name="Bounds">The blocks that the bodies may reach in this frame.</param>
/// <param name="Bodies">See <see cref="Island.Bodies"/>.</param>
/// <param name="Moving">The number of dynamic bodies, at least one.</param>
/// <param name="Solids">The solid blocks within the bounds, as boxes that do not overlap.</param>
/// <param name="Steps">The solver's steps.</param>
/// <param name="StepSeconds">The duration of one step.</param>
/// <param name="Gravity">The acceleration along -y, in units a second squared.</param>
/// <param name="DeadlineMs">The server's time by which the result is needed.</param>
internal sealed record IslandTask(
    ulong Key,
    uint Frame,
    BlockBounds Bounds,
    IReadOnlyList<BodyState> Bodies,
    int Moving,
    IReadOnlyList<BlockBounds> Solids,
    int Steps,
    float StepSeconds,
    float Gravity,
    long DeadlineMs
)
{
    /// <summary>Whether bodies stay in the plane z = 0.</summary>
    public bool IsFlat { get; init; }

    /// <summary>Its parts within the bounds belong to the task. Null if there is none.</summary>
    public Level? Level { get; init; }

    /// <summary>The joints of the dynamic bodies.</summary>
    public IReadOnlyList<BodyJoint> Joints { get; init; } = [];

    /// <summary>The maximum number of impacts in the result; 0 if no body reports them.</summary>
    public int ImpactsMax { get; init; }
}
