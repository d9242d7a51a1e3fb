namespace Egregore.Physics;

/// <summary>The limits of a <see cref="PhysicsModule"/>. An invalid value stops the server from starting.</summary>
public sealed record CascadeOptions
{
    /// <summary>The speed limit of bodies, in units a second. 1 to 200; default 60.</summary>
    public float SpeedMax { get; init; } = 60f;

    /// <summary>
    /// How far below y = 0 a body may fall before its row is deleted, in units. It does not apply in a tile map.
    /// 1 to 100,000; default 1,000.
    /// </summary>
    public int FallMax { get; init; } = 1_000;

    /// <summary>
    /// The maximum number of bodies, over all tables, in one room or zone. A reducer that inserts one more fails. 1 to
    /// 100,000; default 4,096. A rollback room has at most 256.
    /// </summary>
    public int BodiesMax { get; init; } = 4_096;
}
