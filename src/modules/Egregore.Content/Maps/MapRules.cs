namespace Egregore.Content.Maps;

/// <summary>What makes a map a good one, also if a stranger sent it.</summary>
public static class MapRules
{
    /// <summary>The least width and height.</summary>
    public const int SideMin = 12;

    /// <summary>The greatest width and height.</summary>
    public const int SideMax = 64;

    /// <summary>A map may hold one treasure for this many tiles.</summary>
    public const int TilesPerTreasure = 64;

    /// <summary>Whether players can walk on a tile.</summary>
    public static bool IsWalkable(Tile tile) =>
        tile is Tile.Floor or Tile.Door or Tile.Entry or Tile.Exit or Tile.Treasure or Tile.Grass;

    /// <summary>What is wrong with a map, as one sentence; null if nothing is. Takes any bytes.</summary>
    public static string? Check(Map map) => Check(map, out _);

    internal static void Check(Map map, ContentCheck check) =>
        check.Report(Check(map, out var cell), cell < 0 ? "tiles" : $"tiles.{cell % map.Width}.{cell / map.Width}");

    /// <summary>The same, with the cell that the sentence is about, or -1.</summary>
    private static string? Check(Map map, out int cell)
    {
        cell = -1;
        ArgumentNullException.ThrowIfNull(map);
        var (width, height) = ((int)map.Width, (int)map.Height);
        if (width is < SideMin or > SideMax || height is < SideMin or > SideMax)
            return $"A map is {SideMin} to {SideMax} tiles wide and high.";
        var tiles = map.Tiles.Span;
        if (tiles.Length != width * height)
            return "The map's tiles do not fill its width and height.";
        var (entries, exits, treasures, entry) = (0, 0, 0, 0);
        for (cell = 0; cell < tiles.Length; cell++)
        {
            var tile = (Tile)tiles[cell];
            if (tile > Tile.Pillar)
                return "The map has a tile of an unknown kind.";
            if (!IsWalkable(tile))
                continue;
            var x = cell % width;
            if (x == 0 || x == width - 1 || cell < width || cell >= tiles.Length - width)
                return "The map's edge is open.";
            if (tile == Tile.Door && !IsInWall(tiles, cell, width))
                return "A door stands in no wall.";
            entry = tile == Tile.Entry ? cell : entry;
            entries += tile == Tile.Entry ? 1 : 0;
            exits += tile == Tile.Exit ? 1 : 0;
            if (entries > 1 || exits > 1)
                return "A map has one entry and one exit.";
            treasures += tile == Tile.Treasure ? 1 : 0;
        }
        cell = -1;
        if (entries != 1 || exits != 1)
            return "A map has one entry and one exit.";
        if (treasures > tiles.Length / TilesPerTreasure)
            return "The map has more treasure than its size allows.";
        cell = FindUnreachable(tiles, width, entry);
        return cell < 0 ? null : "Not all of the map's ground can be reached.";
    }

    /// <summary>Whether a door has a wall on two sides, and leads through.</summary>
    internal static bool IsInWall(ReadOnlySpan<byte> tiles, int cell, int width)
    {
        var (up, down) = (IsWalkable((Tile)tiles[cell - width]), IsWalkable((Tile)tiles[cell + width]));
        var (left, right) = (IsWalkable((Tile)tiles[cell - 1]), IsWalkable((Tile)tiles[cell + 1]));
        return up == down && left == right && up != left;
    }

    /// <summary>The first walkable cell that no way leads to, or -1.</summary>
    private static int FindUnreachable(ReadOnlySpan<byte> tiles, int width, int from)
    {
        Span<bool> seen = stackalloc bool[SideMax * SideMax];
        Span<ushort> queue = stackalloc ushort[SideMax * SideMax];
        ReadOnlySpan<int> steps = [-width, -1, 1, width];
        var reached = 1;
        seen[from] = true;
        queue[0] = (ushort)from;
        for (var i = 0; i < reached; i++)
        {
            foreach (var step in steps)
            {
                var next = queue[i] + step;
                if (!seen[next] && IsWalkable((Tile)tiles[next]))
                {
                    seen[next] = true;
                    queue[reached++] = (ushort)next;
                }
            }
        }
        for (var cell = 0; cell < tiles.Length; cell++)
        {
            if (!seen[cell] && IsWalkable((Tile)tiles[cell]))
                return cell;
        }
        return -1;
    }
}
