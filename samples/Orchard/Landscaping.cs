using System.Collections.Immutable;
using Egregore;
using static Valley;

/// <summary>Generates the valley's tiles. The seed is fixed, so every machine gets the same map.</summary>
internal static class Landscaping
{
    private const int Seed = 7;
    private const int Width = 172;
    private const int Height = 314;
    private const int Middle = Width / 2;
    private const int Border = 2;

    private const int VillageHalfWidth = 26;
    private const int SquareTop = 17;
    private const int SquareBottom = 27;
    private const int SquareHalfWidth = 4;
    private const int WellRow = 22;

    private const int Lands = 4;
    private const int LandRows = 48;
    private const int QuietRows = 4;
    private const int FirstLandRow = 36;
    private const int CliffRow = FirstLandRow + (Lands * LandRows);

    private const int CaveDoorRow = 285;
    private const int CaveRow = 297;
    private const int ThroneRow = 302;

    public static ImmutableArray<string> Draw()
    {
        var tiles = new char[Height][];
        for (var y = 0; y < Height; y++)
            tiles[y] = [.. Enumerable.Range(0, Width).Select(x => Ground(x, y))];

        var random = new DeterministicRandom(Seed);
        ScatterRocks(tiles, random);
        PlantVillageTrees(tiles);
        ScatterLairsAndTrees(tiles, random);
        PlaceLandmarks(tiles);
        return [.. tiles.Select(row => new string(row))];
    }

    private static char Ground(int x, int y)
    {
        if (y >= CliffRow)
            return IsInCave(x, y) ? RoadTile : RockTile;
        if (x < Border || x >= Width - Border || y < Border)
            return RockTile;
        var halfWidth = y <= SquareBottom ? SquareHalfWidth : 1;
        return y >= SquareTop && Math.Abs(x - RoadAt(y)) <= halfWidth ? RoadTile : GrassTile;
    }

    /// <summary>The cave is an ellipse.</summary>
    private static bool IsInCave(int x, int y)
    {
        const int Radius = 26;
        const int Flattening = 3;
        var across = x - Middle;
        var down = y - CaveRow;
        return (across * across) + (Flattening * down * down) < Radius * Radius;
    }

    /// <summary>The road zigzags, by one column in two rows. It leaves the village halfway through a leg.</summary>
    private static int RoadAt(int y)
    {
        const int Swing = 20;
        const int LegRows = 4 * Swing;
        if (y < FirstLandRow)
            return Middle;
        var phase = (y - FirstLandRow + LegRows + (LegRows / 2)) % (2 * LegRows);
        return Middle - Swing + (Math.Abs(phase - LegRows) / 2);
    }

    private static void ScatterRocks(char[][] tiles, DeterministicRandom random)
    {
        const int Clumps = 900;
        const int ClumpSize = 3;
        const int RocksPerClump = 6;
        for (var clump = 0; clump < Clumps; clump++)
        {
            var x = random.Next(Width - ClumpSize);
            var y = random.Next(CliffRow - ClumpSize);
            var isInVillage = y <= FirstLandRow && Math.Abs(x - Middle) <= VillageHalfWidth;
            if (isInVillage)
                continue;
            for (var rock = 0; rock < RocksPerClump; rock++)
                TryPlace(tiles, x + random.Next(ClumpSize), y + random.Next(ClumpSize), RockTile);
        }
    }

    private static void PlantVillageTrees(char[][] tiles)
    {
        int[] rows = [12, 16, 20, 24, 28];
        int[] offsets = [-20, -15, -10, 10, 15, 20];
        foreach (var y in rows)
        {
            foreach (var offset in offsets)
                TryPlace(tiles, Middle + offset, y, TreeTile);
        }
    }

    /// <summary>The lands take turns, and each has its own kind of monster.</summary>
    private static void ScatterLairsAndTrees(char[][] tiles, DeterministicRandom random)
    {
        const int Lairs = 239;
        const int Trees = 60;
        var placed = 0;
        while (placed < Lairs + Trees)
        {
            var land = placed % Lands;
            var x = random.Next(Width);
            var y = FirstLandRow + (land * LandRows) + random.Next(LandRows - QuietRows);
            if (TryPlace(tiles, x, y, placed < Lairs ? LairTiles[land] : TreeTile))
                placed++;
        }
    }

    private static void PlaceLandmarks(char[][] tiles)
    {
        for (var y = WellRow - 1; y <= WellRow + 1; y++)
        {
            for (var x = Middle - 1; x <= Middle + 1; x++)
                tiles[y][x] = SpawnTile;
        }

        tiles[SquareTop][Middle + SquareHalfWidth + 1] = SmithTile;
        tiles[CliffRow - 1][RoadAt(CliffRow - 1)] = DoorTile;
        tiles[CaveDoorRow][Middle] = DoorTile;
        tiles[ThroneRow][Middle] = LairTiles[^1];
    }

    private static bool TryPlace(char[][] tiles, int x, int y, char tile)
    {
        if (tiles[y][x] != GrassTile)
            return false;
        tiles[y][x] = tile;
        return true;
    }
}
