using Egregore.World;

namespace Egregore.Tests;

public sealed class TopDownTests
{
    [Theory]
    [InlineData(10, 6)]
    [InlineData(20, 6)]
    [InlineData(60, 100)]
    public void A_straight_walk_in_any_direction_is_within_reach(int tickRateHz, int speed)
    {
        const int Ticks = 10;
        IMotion motion = new TopDown
        {
            TickRateHz = tickRateHz,
            Speed = speed,
            Width = 1_000,
            Height = 1_000,
        };
        var start = new byte[motion.StateSizeBytes];
        motion.Start(default, start);
        for (var stick = 0; stick <= ushort.MaxValue; stick++)
        {
            var (state, input) = (start.ToArray(), BitConverter.GetBytes(stick));
            for (var tick = 0; tick < Ticks; tick++)
                motion.Step(state, input, default, state);
            Assert.True(motion.Position(state).IsWithinRaw(Ticks * motion.Reach(start), motion.Position(start)));
        }
    }

    [Theory]
    [InlineData(0.9, 5)]
    [InlineData(2.1, 5)]
    [InlineData(1.5, 2.625)]
    public void A_player_who_clips_a_corner_slides_around_it(double y, double reachedX)
    {
        var player = new Mover<TopDownState, TopDownInput>(new TopDown { Map = new TileMap(".....\n...#.\n.....") });
        player.Teleport(Position.At(1, y));

        player.Step(new(127, 0), ticks: 40);

        Assert.Equal(reachedX, player.Position.X, tolerance: 0.4);
    }

    [Fact]
    public void A_player_inside_a_new_wall_leaves_it_by_the_shortest_way()
    {
        var map = new TileMap("......\n.#####\n######\n######\n######");
        var walker = new Mover<TopDownState, TopDownInput>(new TopDown { Map = map });
        var jumper = new Mover<PlatformerState, PlatformerInput>(new Platformer { Map = map });
        walker.Teleport(Position.At(4.5, 3.5));
        jumper.Teleport(Position.At(4.5, 3.5));

        walker.Step(default, ticks: 40);
        jumper.Step(default, ticks: 60);

        Assert.Equal(Position.At(4.5, 1), jumper.Position);
        Assert.InRange(walker.Position.DistanceTo(4.5, 0.8), 0, 0.2);
    }
}
