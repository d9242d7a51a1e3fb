namespace Egregore.Voxels;

/// <summary>How a voxel affects movement.</summary>
[Flags]
public enum VoxelClass : byte
{
    /// <summary>Does not affect movement.</summary>
    Air = 0,

    /// <summary>Stops a player.</summary>
    Solid = 1,

    /// <summary>A player swims in it.</summary>
    Liquid = 2,

    /// <summary>Not known on this machine. It stops a player.</summary>
    Unknown = 3,
}

/// <summary>
/// A world of voxels, read only. Implementations are structs or sealed, allocate nothing, and answer for every
/// coordinate.
/// </summary>
public interface IVoxelSource
{
    /// <summary>
    /// The voxel whose lowest corner is at (<paramref name="x"/>, <paramref name="y"/>, <paramref name="z"/>) blocks; y
    /// points up.
    /// </summary>
    VoxelClass At(int x, int y, int z);
}
