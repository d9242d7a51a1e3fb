using Egregore;
using Egregore.Content;
using static Battlefield;
using static Workshop;

/// <summary>Checks and suggests maps for the studio. A cell is the index of a tile, counted line by line.</summary>
internal static class MapDesign
{
    public const int Columns = 40;
    public const int Lines = 24;

    private const string Field = nameof(BattleMap.Tiles);
    private const int MonstersMax = 4;
    private const int CratesMax = 16;
    private const int DoorsMax = 16;
    private const int PickupsMax = 16;
    private const int SpawnsMax = 4;

    // What each half of a generated map has, and where.
    private const string Features = "##############cccmhh*s";
    private const int WallLengthMin = 2;
    private const int WallLengthMax = 5;
    private const int FirstLine = 2;
    private const int FirstColumn = 5;
    private const int SpawnColumn = 2;

    public static void Check(BattleMap map, ContentCheck check)
    {
        var tiles = map.Tiles.Replace("\n", "", StringComparison.Ordinal);
        check.Budget("Monsters", Count(MonsterTile), MonstersMax);
        check.Budget("Crates", Count(CrateTile), CratesMax);
        check.Budget("Doors", Count(DoorTile), DoorsMax);
        check.Require(PickupTiles.Sum(Count) is >= 1 and <= PickupsMax, $"Place 1 to {PickupsMax} pickups.", Field);

        var isFair = Count(BlueTile) is >= 1 and <= SpawnsMax && Count(RedTile) == Count(BlueTile);
        if (check.Require(isFair, $"Give both teams the same number of spawns, 1 to {SpawnsMax}.", Field))
            CheckPaths(tiles, check);

        int Count(char kind) => tiles.Count(tile => tile == kind);
    }

    /// <summary>Both teams get the same half, rotated about the centre.</summary>
    public static BattleMap Generate(DeterministicRandom random)
    {
        var tiles = Enumerable.Range(0, Columns * Lines).Select(cell => IsEdge(cell) ? WallTile : FloorTile).ToArray();
        foreach (var feature in Features)
            PlaceFeature(tiles, feature, random);
        foreach (var line in Enumerable.Range(RandomLine(random), SpawnsMax))
            PlacePair(tiles, (line * Columns) + SpawnColumn, BlueTile, opposite: RedTile);

        var name = $"{random.Pick(BotControl.Names)}'s {random.Pick(["Yard", "Depot", "Maze", "Last Stand"])}";
        return new BattleMap(name, string.Join('\n', tiles.Chunk(Columns).Select(line => new string(line))));
    }

    /// <summary>A flood fill from a spawn point must reach every object, and never the edge.</summary>
    private static void CheckPaths(string tiles, ContentCheck check)
    {
        var reached = new bool[tiles.Length];
        var open = new Stack<int>([tiles.IndexOf(BlueTile)]);
        while (open.TryPop(out var cell))
        {
            if (reached[cell] || tiles[cell] == WallTile)
                continue;
            if (!RequireAt(check, cell, !IsEdge(cell), "Close the outer wall."))
                return;
            reached[cell] = true;
            foreach (var neighbour in NeighboursOf(cell))
                open.Push(neighbour);
        }

        for (var cell = 0; cell < tiles.Length; cell++)
            RequireAt(check, cell, reached[cell] || tiles[cell] is WallTile or FloorTile, "Nobody can reach this.");
    }

    private static bool RequireAt(ContentCheck check, int cell, bool condition, string advice) =>
        check.Require(condition, advice, Field, cell % Columns, cell / Columns);

    private static void PlaceFeature(char[] tiles, char tile, DeterministicRandom random)
    {
        var start = (RandomLine(random) * Columns) + random.Next(FirstColumn, Columns / 2);
        var step = random.Pick([1, Columns]);
        var length = tile == WallTile ? random.Next(WallLengthMin, WallLengthMax + 1) : 1;
        for (var i = 0; i < length; i++)
            PlacePair(tiles, start + (i * step), tile, opposite: tile);
    }

    private static void PlacePair(char[] tiles, int cell, char tile, char opposite)
    {
        tiles[cell] = tile;
        tiles[tiles.Length - 1 - cell] = opposite;
    }

    private static int RandomLine(DeterministicRandom random) => random.Next(FirstLine, Lines - WallLengthMax);

    private static int[] NeighboursOf(int cell) => [cell - 1, cell + 1, cell - Columns, cell + Columns];

    private static bool IsEdge(int cell) => cell % Columns is 0 or Columns - 1 || cell / Columns is 0 or Lines - 1;
}
