using System.Numerics;
using Egregore;
using static Battle;
using static Teams;

/// <summary>The map, its spawn points and its lines of sight.</summary>
public sealed class Battlefield(string tiles)
{
    public const char FloorTile = '.';
    public const char WallTile = '#';
    public const char DoorTile = '+';
    public const char BlueTile = 'b';
    public const char RedTile = 'r';
    public const char MonsterTile = 'm';
    public const char CrateTile = 'c';

    /// <summary>Health, rockets and speed, in the order of <see cref="Supplies.Item"/>.</summary>
    public const string PickupTiles = "h*s";

    public const string StandardTiles = """
        ########################################
        #.......#......................#.......#
        #.......#..........s...........#.......#
        #..h........##............##.h......*..#
        #...........##............##...........#
        #....##...c.................cc...##....#
        #....##.......#####++#####.......##....#
        ###......#....#..........#....#......###
        #........#....#.m........#....#........#
        #.b..#.....c..#..#....#..#........#..r.#
        #....#.....c..#......*...#........#....#
        #.b...........+..........+...........r.#
        #.b...........+..........+...........r.#
        #....#........#...*......#..c.....#....#
        #.b..#........#..#....#..#..c.....#..r.#
        #........#....#........m.#....#........#
        ###......#....#..........#....#......###
        #....##.......#####++#####.......##....#
        #....##...cc.................c...##....#
        #...........##............##...........#
        #..*......h.##............##........h..#
        #.......#...........s..........#.......#
        #.......#......................#.......#
        ########################################
        """;

    private const float BotSight = 8;

    /// <summary>The map for the motion, which reads the doors and the room's tiles at each step.</summary>
    public TileMap Map { get; } = new(tiles) { IsOpen = Doorways.IsOpenInStep, Layout = Workshop.TilesInStep };

    /// <summary>The map that this room plays on.</summary>
    public TileMap Level => Map.With(Workshop.PickedTiles);

    public Position SpawnPoint(int seat)
    {
        var team = Teams.Of(seat);
        var tile = team switch
        {
            Team.Blue => BlueTile,
            Team.Red => RedTile,
            _ => MonsterTile,
        };
        var spawns = Level.Find(tile);
        var index = team == Team.Monsters ? seat : seat / TeamCount;
        return spawns[index % spawns.Count];
    }

    /// <summary>Where a line meets a wall, a closed door or a crate; null if it does not.</summary>
    public Vector2? Impact(ReducerContext ctx, Vector2 from, Vector2 to)
    {
        var wall = Level.Raycast(from, to, (x, y) => Doorways.IsOpen(ctx, x, y));
        var crate = Cover.Raycast(from, wall?.XY ?? to);
        return (crate ?? wall)?.XY;
    }

    public bool IsClear(ReducerContext ctx, Vector2 from, Vector2 to) => Impact(ctx, from, to) is null;

    /// <summary>The nearest enemy that a bot can see, or null.</summary>
    public Target? FindEnemy(ReducerContext ctx, Target bot, List<Target> living)
    {
        Target? enemy = null;
        var nearest = BotSight;
        foreach (var other in living)
        {
            if (other.Team == bot.Team)
                continue;
            var distance = Vector2.Distance(bot.At, other.At);
            if (distance < nearest && IsClear(ctx, bot.At, other.At))
            {
                enemy = other;
                nearest = distance;
            }
        }

        return enemy;
    }
}
