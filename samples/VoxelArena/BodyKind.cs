namespace VoxelArena;

/// <summary>What a rigid body is. Kept in rows.</summary>
public enum BodyKind : byte
{
    /// <summary>Thrown or stacked by somebody.</summary>
    Crate = 0,

    /// <summary>A block that a blast broke loose.</summary>
    Rubble = 1,
}
