namespace VoxelArena;

/// <summary>What a block is made of. The values are stored in rows, so add kinds at the end.</summary>
public enum BlockKind : byte
{
    Air = 0,
    Bedrock = 1,
    Stone = 2,
    Dirt = 3,
    Grass = 4,
    Sand = 5,
    Water = 6,
    Snow = 7,
    Wood = 8,
    Leaves = 9,
    Planks = 10,
    Bricks = 11,
    Cobble = 12,
    Glass = 13,
    Lamp = 14,
}
