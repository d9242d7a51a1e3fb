namespace VoxelArena.Stored;

/// <summary>A quaternion as version 1 of a body has it, in 1/32,767.</summary>
internal readonly record struct Rotation(short X, short Y, short Z, short W);
