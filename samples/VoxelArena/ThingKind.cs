namespace VoxelArena;

/// <summary>What players bring from their studio into the world, numbered as there. Kept in rows.</summary>
public enum ThingKind : byte
{
    None = 0,
    Character = 1,
    Item = 2,
    Quest = 3,
    Map = 4,
    Dialog = 5,
}
