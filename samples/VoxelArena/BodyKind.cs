namespace VoxelArena;

/// <summary>The kind of a rigid body. The values are stored in rows.</summary>
public enum BodyKind : byte
{
    /// <summary>A crate that a player has thrown or stacked.</summary>
    Crate = 0,

    /// <summary>A block that a blast broke loose.</summary>
    Rubble = 1,
}
