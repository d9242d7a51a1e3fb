namespace VoxelArena;

/// <summary>A map as a building: a few kinds of blocks for each tile, from the floor upwards.</summary>
internal sealed class Floorplan(int width, int height, int entry, byte[][] columns)
{
    /// <summary>Tiles along x.</summary>
    public int Width => width;

    /// <summary>Tiles along z.</summary>
    public int Height => height;

    /// <summary>The tile where one comes in.</summary>
    public int EntryX => entry % width;

    /// <summary>The same.</summary>
    public int EntryZ => entry / width;

    /// <summary>The blocks of a tile, counted row by row; empty: the land stays as it is.</summary>
    public ReadOnlySpan<byte> Column(int tile) => columns[tile];
}
