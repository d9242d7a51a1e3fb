namespace Egregore.Physics.Server;

/// <summary>The metrics of one world's physics.</summary>
/// <param name="Awake">Bodies awake.</param>
/// <param name="Islands">Islands of the newest frame.</param>
/// <param name="Frames">Frames committed.</param>
/// <param name="FramesLate">Frames committed more than a frame late.</param>
/// <param name="LateMsMax">The longest that a frame was late.</param>
/// <param name="LateMs">The longest that a frame was late in the last second.</param>
/// <param name="Tasks">Tasks submitted.</param>
/// <param name="TasksDiscarded">Tasks discarded because the game changed a body.</param>
/// <param name="ByHelpers">Results from helpers.</param>
/// <param name="ByServer">Results that the server computed.</param>
/// <param name="Corrections">Wrong results corrected.</param>
public sealed record PhysicsInfo(
    int Awake,
    int Islands,
    long Frames,
    long FramesLate,
    long LateMsMax,
    long LateMs,
    long Tasks,
    long TasksDiscarded,
    long ByHelpers,
    long ByServer,
    long Corrections
);
