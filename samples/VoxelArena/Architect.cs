using Egregore.Content;

namespace VoxelArena;

/// <summary>
/// Converts maps to buildings. It is a separate class, because the game's class cannot refer to types that a browser
/// loads on demand, such as a map.
/// </summary>
internal static class Architect
{
    /// <summary>
    /// Creates the floor plan. A map's edge is closed, so a gate leads out of the entry and another one out of the
    /// exit.
    /// </summary>
    /// <param name="bytes">A map that the server has checked.</param>
    public static Floorplan Of(ReadOnlyMemory<byte> bytes)
    {
        _ = Asset.TryRead(bytes.Span, out var creation);
        var map = (Map)creation!.Data.Value;
        var wall = (byte)(
            creation.Theme switch
            {
                "city" => BlockKind.Bricks,
                "desert" => BlockKind.Sand,
                "mountains" => BlockKind.Stone,
                _ => BlockKind.Cobble,
            }
        );
        var floor = (byte)(creation.Theme == "desert" ? BlockKind.Sand : BlockKind.Planks);
        var columns = Array.ConvertAll(map.Tiles.ToArray(), tile => ColumnOf((Tile)tile, wall, floor));
        var entry = map.Tiles.Span.IndexOf((byte)Tile.Entry);
        OpenGate(map, columns, entry, floor);
        OpenGate(map, columns, map.Tiles.Span.IndexOf((byte)Tile.Exit), floor);
        return new Floorplan(map.Width, map.Height, entry, columns);
    }

    private static byte[] ColumnOf(Tile tile, byte wall, byte floor) =>
        tile switch
        {
            Tile.Rock => [],
            Tile.Wall => [wall, wall, wall, wall],
            Tile.Door => [floor, 0, 0, wall],
            Tile.Grass => [(byte)BlockKind.Grass],
            Tile.Tree => [(byte)BlockKind.Grass, (byte)BlockKind.Wood, (byte)BlockKind.Wood, (byte)BlockKind.Leaves],
            Tile.Water => [(byte)BlockKind.Water],
            Tile.Pillar => [floor, wall, wall, (byte)BlockKind.Lamp],
            Tile.Treasure => [(byte)BlockKind.Lamp],
            _ => [floor],
        };

    /// <summary>Opens a straight passage from a tile to the nearest edge.</summary>
    private static void OpenGate(Map map, byte[][] columns, int tile, byte floor)
    {
        var (x, z) = (tile % map.Width, tile / map.Width);
        (int Tiles, int Step)[] directions =
        [
            (x, -1),
            (map.Width - 1 - x, 1),
            (z, -map.Width),
            (map.Height - 1 - z, map.Width),
        ];
        var (tiles, step) = directions.MinBy(direction => direction.Tiles);
        for (; tiles >= 0; tiles--, tile += step)
            columns[tile] = [floor];
    }
}
