namespace VoxelArena;

/// <summary>A map converted to a building: a short column of blocks for each tile, from the floor upwards.</summary>
internal sealed class Floorplan(int width, int height, int entry, byte[][] columns)
{
    /// <summary>The number of tiles along x.</summary>
    public int Width => width;

    /// <summary>The number of tiles along z.</summary>
    public int Height => height;

    /// <summary>The X coordinate of the entry tile.</summary>
    public int EntryX => entry % width;

    /// <summary>The Z coordinate of the entry tile.</summary>
    public int EntryZ => entry / width;

    /// <summary>
    /// The blocks of a tile, whose index is in row-major order. If empty, the terrain is left unchanged.
    /// </summary>
    public ReadOnlySpan<byte> Column(int tile) => columns[tile];
}
