namespace VoxelArena;

/// <summary>
/// The kinds of assets that players bring from the studio, with the studio's numbers. The values are stored in rows.
/// </summary>
public enum ThingKind : byte
{
    None = 0,
    Character = 1,
    Item = 2,
    Quest = 3,
    Map = 4,
    Dialog = 5,
}
