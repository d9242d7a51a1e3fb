using Egregore.World;

namespace Egregore.Tests;

public sealed partial class TileMapTests
{
    private const int Unit = 256;
    private const int HalfWidth = 96;
    private const int BodyHeight = 224;

    // The walls are one tile thick, and there is room outside. Two of them meet only at a corner.
    private static readonly TileMap Cell = new(
        """
        .........
        ..######.
        .#.....#.
        .#..-..#.
        .#.@.#.#.
        .#######.
        .........
        """
    );

    private static readonly TileMap Corridor = new("@.+..")
    {
        IsOpen = (in step, x, _) => step.Table<Doors.Open, int>().Find(x) is not null,
    };

    [Fact]
    public void Tiles_are_found_by_column_and_row_and_by_character()
    {
        var map = new TileMap("#c.\r\n.@c");
        Assert.Equal((3, 2), (map.Width, map.Height));
        Assert.Equal("#c@   ", string.Concat(map[0, 0], map[2, 1], map[1, 1], map[-1, 0], map[3, 0], map[0, 2]));
        Assert.Equal([Position.At(1.5, 0.5), Position.At(2.5, 1.5)], map.Find('c'));
    }

    [Theory]
    [InlineData("", "The map is 0 by 1 tiles; each side must be 1 to 10000.")]
    [InlineData("...\n..\n...", "Row 1 of the map has 2 tiles, but row 0 has 3.")]
    [InlineData("...\n", "Row 1 of the map has 0 tiles, but row 0 has 3.")]
    [InlineData("##\n#+", "The map has no free tile for players to start in.")]
    public void A_bad_map_says_what_is_wrong(string text, string message) =>
        Assert.Equal(message, Assert.Throws<ArgumentException>(() => new TileMap(text)).Message);

    [Theory]
    [InlineData(9, 1.5, 4 - (1.0 / Unit), 1.5)]
    [InlineData(-9, 1.5, 1, 1.5)]
    [InlineData(2.5, -0.5, 1.75, 1)]
    [InlineData(3, 4.5, 2.25, 3 - (1.0 / Unit))]
    public void A_ray_ends_at_the_last_free_point(double toX, double toY, double x, double y)
    {
        var map = new TileMap("######\n#...+#\n#...##\n######");
        Assert.Equal(Position.At(x, y), map.Raycast(Position.At(1.5, 1.5), Position.At(toX, toY)));
    }

    [Fact]
    public void A_ray_passes_an_open_door_and_does_not_leave_a_wall()
    {
        var (map, left, right) = (new TileMap(".+.#"), Position.At(0.5, 0.5), Position.At(2.5, 0.5));
        Assert.False(map.IsClear(left, right));
        Assert.Null(map.Raycast(left, right, (x, y) => (x, y) == (1, 0)));
        Assert.Equal(Position.At(3.5, 0.5), map.Raycast(Position.At(3.5, 0.5), right));
    }

    [Fact]
    public void A_body_slides_along_walls_and_closed_doors_and_stays_on_the_map()
    {
        var (map, from) = (new TileMap("..+.\n..#.\n####"), Position.At(0.5, 0.5));
        Assert.Equal(Position.At(1.625, 1.625), map.Slide(from, Position.At(1e9, 1e9)));
        Assert.Equal(Position.At(4, 0), map.Slide(from, Position.At(1e9, -1e9), (_, _) => true));
    }

    [Fact]
    public void A_side_has_at_most_ten_thousand_tiles()
    {
        Assert.Equal(10_000, new TileMap(new string('.', 10_000)).Width);
        Assert.Equal(10_000, new TileMap(string.Join('\n', new string('.', 10_000).ToArray())).Height);
        Assert.Throws<ArgumentException>(() => new TileMap(new string('.', 10_001)));
        Assert.Throws<ArgumentException>(() => new TileMap(string.Join('\n', new string('.', 10_001).ToArray())));
    }

    [Theory]
    [InlineData("@.#@", new[] { 0, 3 })]
    [InlineData("#.+c", new[] { 1, 3 })]
    public void Players_start_at_the_spawn_points_or_else_on_any_free_tile(string text, int[] columns)
    {
        foreach (var motion in (IMotion[])[new TopDown { Map = new(text) }, new Platformer { Map = new(text) }])
        {
            var state = new byte[motion.StateSizeBytes];
            var starts = Enumerable
                .Range(0, 8)
                .Select(id =>
                {
                    motion.Start(new PeerId(1, (ulong)id), state);
                    return motion.Position(state).RawX / Unit;
                });
            Assert.Equal(columns, starts.Distinct().Order());
        }
    }

    [Fact]
    public void A_top_down_player_stops_at_a_wall_slides_along_it_and_walks_over_platforms()
    {
        var player = new Mover<TopDownState, TopDownInput>(new TopDown { Map = Cell });
        player.Step(new(127, 0), ticks: 20);
        Assert.Equal(Position.FromRaw((5 * Unit) - HalfWidth, (4 * Unit) + 128, 0), player.Position);
        player.Step(new(127, -127), ticks: 40);
        Assert.Equal(Position.FromRaw((7 * Unit) - HalfWidth, (2 * Unit) + HalfWidth, 0), player.Position);
    }

    [Theory]
    [InlineData(100, 10, false)]
    [InlineData(100, 10, true)]
    [InlineData(1, 60, true)]
    public void No_top_down_player_gets_through_a_wall(int speed, int tickRateHz, bool isPushed)
    {
        var player = new Mover<TopDownState, TopDownInput>(
            new TopDown
            {
                Map = Cell,
                Speed = speed,
                TickRateHz = tickRateHz,
            }
        );
        var (random, visited) = (new Random(1), new HashSet<(int, int)>());
        for (var i = 0; i < 5_000; i++)
        {
            player.State = player.State with { BoostPercent = (short)(i % 2 * 400) };
            if (isPushed)
                player.Push(AnyPush(random), AnyPush(random));
            player.Step(new((sbyte)random.Next(-128, 128), (sbyte)random.Next(-128, 128)));
            var (x, y) = (player.Position.RawX, player.Position.RawY);
            AssertInCell(x, y - HalfWidth, y + HalfWidth);
            visited.Add((x / Unit, y / Unit));
        }

        Assert.InRange(visited.Count, 10, 14);
    }

    [Theory]
    [InlineData(100, 100, 1_000, 10, false)]
    [InlineData(100, 100, 1_000, 10, true)]
    [InlineData(1, 1, 2, 60, true)]
    public void No_platformer_gets_through_a_wall(int speed, int jumpHeight, int gravity, int tickRateHz, bool isPushed)
    {
        var player = new Mover<PlatformerState, PlatformerInput>(
            new Platformer
            {
                Map = Cell,
                Speed = speed,
                JumpHeight = jumpHeight,
                Gravity = gravity,
                TickRateHz = tickRateHz,
            }
        );
        var (random, visited) = (new Random(1), new HashSet<(int, int)>());
        for (var i = 0; i < 5_000; i++)
        {
            player.State = player.State with { BoostPercent = (short)(i % 2 * 400) };
            if (isPushed)
                player.Push(AnyPush(random), AnyPush(random));
            player.Step(new((sbyte)random.Next(-128, 128), (byte)random.Next(2)));
            var (x, y) = (player.Position.RawX, player.Position.RawY);
            AssertInCell(x, y - BodyHeight, y);
            visited.Add((x / Unit, (y - 1) / Unit));
        }

        Assert.InRange(visited.Count, 8, 14);
    }

    [Fact]
    public void A_platformer_jumps_through_a_platform_from_below_and_lands_on_it()
    {
        var player = new Mover<PlatformerState, PlatformerInput>(new Platformer { Map = Cell });
        player.Teleport(Position.At(4.5, 5));
        player.Step(new(0, 1));
        var highest = player.Position.RawY;
        for (var tick = 0; tick < 40; tick++)
        {
            player.Step(default);
            highest = Math.Min(highest, player.Position.RawY);
        }

        // The ceiling has ended the jump.
        Assert.Equal((2 * Unit) + BodyHeight, highest);
        Assert.Equal(new PlatformerState((4 * Unit) + 128, 3 * Unit, 0, CoyoteMs: 100), player.State);
        player.Step(new(-127, 0), ticks: 40);
        Assert.Equal(new PlatformerState((2 * Unit) + HalfWidth, 5 * Unit, 0, CoyoteMs: 100), player.State);
    }

    [Fact]
    public void The_fastest_fall_ends_on_a_platform()
    {
        var map = new TileMap("@\n" + string.Concat(Enumerable.Repeat(".\n", 499)) + "-\n.\n.");
        var player = new Mover<PlatformerState, PlatformerInput>(
            new Platformer
            {
                Map = map,
                Gravity = 1_000,
                TickRateHz = 10,
            }
        );
        player.Step(default, ticks: 30);
        Assert.Equal(500 * Unit, player.Position.RawY);
    }

    [Fact]
    public void A_door_stops_players_until_a_row_opens_it()
    {
        var run = new GameRun(new Doors());
        var walker = new Mover<TopDownState, TopDownInput>(new TopDown { Map = Corridor }) { World = run.Db };
        var runner = new Mover<PlatformerState, PlatformerInput>(new Platformer { Map = Corridor }) { World = run.Db };
        Assert.Equal(((2 * Unit) - HalfWidth, (2 * Unit) - HalfWidth), GoRight());
        run.Transactor.Run(Doors.Calls.Unlock(2), default, run.Now);
        // A neighbour accepts these steps without the row, so they are not evidence of cheating.
        Assert.Equal((5 * Unit, 5 * Unit), GoRight());

        (int, int) GoRight()
        {
            walker.Step(new(127, 0), ticks: 20);
            runner.Step(new(127, 0), ticks: 20);
            return (walker.Position.RawX, runner.Position.RawX);
        }
    }

    [Fact]
    public void A_door_without_a_rule_is_closed_and_a_player_inside_it_can_only_leave()
    {
        var player = new Mover<TopDownState, TopDownInput>(new TopDown { Map = new TileMap("@.+..") });
        player.Teleport(Position.At(2.5, 0.5));
        player.Step(new(127, 0), ticks: 20);
        Assert.Equal(5 * Unit, player.Position.RawX);
        player.Step(new(-127, 0), ticks: 20);
        Assert.Equal((3 * Unit) + HalfWidth, player.Position.RawX);
    }

    [Theory]
    [InlineData(10)]
    [InlineData(60)]
    public void A_step_from_any_bytes_ends_in_the_world_and_the_next_is_within_reach(int tickRateHz)
    {
        var random = new Random(1);
        IMotion[] motions =
        [
            new TopDown
            {
                Map = Cell,
                Speed = 100,
                TickRateHz = tickRateHz,
            },
            new Platformer
            {
                Map = Cell,
                Speed = 100,
                TickRateHz = tickRateHz,
            },
        ];
        foreach (var motion in motions)
        {
            var (state, next, input) = (
                new byte[motion.StateSizeBytes],
                new byte[motion.StateSizeBytes],
                new byte[motion.InputSizeBytes]
            );
            for (var i = 0; i < 10_000; i++)
            {
                // Many of these fields are at the ends of their ranges.
                if (i % 2 == 0)
                    random.GetItems<byte>([0, 0, 0, 0x80, 0x7F, 0xFF, 3], state);
                random.NextBytes(input);
                motion.Step(state, input, default, next);
                var position = motion.Position(next);
                Assert.InRange(position.RawX, 0, Cell.Width * Unit);
                Assert.InRange(position.RawY, 0, Cell.Height * Unit);
                Assert.InRange(motion.Reach(state), 1, 100 * Unit);
                Assert.True(i % 2 == 0 || position.IsWithinRaw(motion.Reach(state), motion.Position(state)));
                next.CopyTo(state, 0);
            }
        }
    }

    private static int AnyPush(Random random) =>
        random.Next(4) switch
        {
            0 => int.MinValue,
            1 => int.MaxValue,
            _ => random.Next(-3_000, 3_000),
        };

    private static void AssertInCell(int x, int top, int bottom)
    {
        var (left, right) = (x - HalfWidth, x + HalfWidth);
        Assert.True(left >= 2 * Unit && right <= 7 * Unit && top >= 2 * Unit && bottom <= 5 * Unit, $"{x}, {top}");
        Assert.False(right > 5 * Unit && left < 6 * Unit && bottom > 4 * Unit, $"{x}, {top} is in the pillar");
    }

    private sealed partial class Doors : Game
    {
        [Table]
        public partial record Open([Key] int Column);

        [Reducer]
        private void Unlock(ReducerContext ctx, int column) => Opens.Put(new Open(column));
    }
}
