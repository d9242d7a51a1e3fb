using System.Collections.Immutable;
using Egregore;
using static Combat;

/// <summary>The map: a village in the north, four ever wilder lands along a road, and a cave in the south.</summary>
public static class Valley
{
    public const char GrassTile = ' ';
    public const char RockTile = '#';
    public const char RoadTile = '.';
    public const char TreeTile = 'T';
    public const char DoorTile = 'D';
    public const char SmithTile = 'S';
    public const char SpawnTile = '@';

    /// <summary>The lair of each monster, in the order of <see cref="Kind"/>.</summary>
    public const string LairTiles = "sbwkR";

    /// <summary>The rows of tiles.</summary>
    public static ImmutableArray<string> Lines { get; } = Landscaping.Draw();

    public static TileMap Map { get; } = new(string.Join('\n', Lines));

    /// <summary>Where heroes return: the middle of the nine spawn points.</summary>
    public static Position Well { get; } = Map.Find(SpawnTile)[4];

    public static Position Smith { get; } = Map.Find(SmithTile)[0];

    /// <summary>The cave's door, from outside.</summary>
    public static Position Entrance { get; } = Map.Find(DoorTile)[0];

    /// <summary>The cave's door, from inside.</summary>
    public static Position Exit { get; } = Map.Find(DoorTile)[1];

    public static IReadOnlyList<Position> LairsOf(Kind kind) => Map.Find(LairTiles[kind - Kind.Slime]);
}
