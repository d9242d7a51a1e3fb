using System.Runtime.InteropServices;
using Egregore.Protocol;

namespace Egregore.Tests;

public sealed class PlatformerTests
{
    private const int Unit = 256;

    private static readonly PeerId Ann = new(1, 1);

    private static readonly IMotion Motion = new Platformer
    {
        Width = 30,
        Height = 10,
        JumpHeight = 4,
        Platforms = [new Platform(10, 7, 5)],
    };

    private readonly byte[] _state = new byte[Motion.StateSizeBytes];

    private PlatformerState Now => MemoryMarshal.Read<PlatformerState>(_state);

    [Fact]
    public void Players_run_on_the_ground_and_stop_at_the_edge()
    {
        Motion.Start(Ann, _state);
        Assert.Equal(10 * Unit, Now.RawY);
        var x = Now.RawX;
        Step(20, new PlatformerInput(127, 0));
        Assert.InRange(Now.RawX - x, (8 * Unit) - 20, 8 * Unit);
        Step(200, new PlatformerInput(127, 0));
        Assert.Equal((30 * Unit, 10 * Unit, 0), (Now.RawX, Now.RawY, Now.RawFall));
    }

    [Fact]
    public void A_jump_reaches_its_height_and_ends_on_the_platform_above()
    {
        Put(12, 10);
        var highest = Now.RawY;
        for (var tick = 0; tick < 40; tick++)
        {
            Step(1, new PlatformerInput(0, (byte)(tick == 0 ? 1 : 0)));
            highest = Math.Min(highest, Now.RawY);
        }

        Assert.InRange((10 * Unit) - highest, (4 * Unit) - 8, (4 * Unit) + 8);
        Assert.Equal((12 * Unit, 7 * Unit, 0), (Now.RawX, Now.RawY, Now.RawFall));

        // The player runs off the end of the platform, and falls.
        Step(40, new PlatformerInput(127, 0));
        Assert.Equal(10 * Unit, Now.RawY);
    }

    [Fact]
    public void Nobody_jumps_in_the_air()
    {
        Put(2, 5);
        Step(1, new PlatformerInput(0, 1));
        Assert.True(Now.RawFall > 0);
    }

    [Fact]
    public void Every_step_from_any_bytes_stays_in_the_world_and_within_reach()
    {
        var random = new Random(1);
        var before = new byte[_state.Length];
        for (var i = 0; i < 20_000; i++)
        {
            if (i % 100 == 0)
                random.NextBytes(_state);
            _state.CopyTo(before, 0);
            Step(1, new PlatformerInput((sbyte)random.Next(-128, 128), (byte)random.Next(3)));
            Assert.InRange(Now.RawX, 0, 30 * Unit);
            Assert.InRange(Now.RawY, 0, 10 * Unit);
            if (i % 100 > 0)
                Assert.True(Motion.Position(_state).IsWithinRaw(Motion.Reach(before), Motion.Position(before)));
        }
    }

    [Theory]
    [InlineData(0, true)]
    [InlineData(1, true)]
    [InlineData(3, false)]
    public void A_jump_works_for_a_moment_after_the_ledge_and_only_once(int ticksLate, bool jumps)
    {
        Put(14, 7);
        while (Now.RawX <= 15 * Unit)
            Step(1, new PlatformerInput(127, 0));

        Step(ticksLate, default);
        Step(1, new PlatformerInput(0, 1));

        var fall = Now.RawFall;
        Assert.Equal(jumps, fall < 0);
        Step(1, new PlatformerInput(0, 1));
        Assert.True(Now.RawFall > fall);
    }

    [Theory]
    [InlineData(1, true)]
    [InlineData(2, true)]
    [InlineData(4, false)]
    public void A_jump_that_is_pressed_just_before_landing_happens_on_landing(int ticksEarly, bool jumps)
    {
        var ticksOfFall = 0;
        for (Put(2, 5); Now.RawY < 10 * Unit; ticksOfFall++)
            Step(1, default);

        Put(2, 5);
        Step(ticksOfFall - ticksEarly, default);
        Step(1, new PlatformerInput(0, 1));
        Step(ticksEarly, default);

        Assert.Equal(jumps, Now.RawFall < 0);
    }

    [Theory]
    [InlineData(1.8, true)]
    [InlineData(3.2, true)]
    [InlineData(2.5, false)]
    public void A_head_that_clips_a_corner_passes_it(double x, bool passes)
    {
        var map = new TileMap(".....\n.....\n.....\n..#..\n.....\n.....");
        var player = new Mover<PlatformerState, PlatformerInput>(new Platformer { Map = map });
        player.Teleport(Position.At(x, 6));

        player.Step(new(0, 1));
        player.Step(default, ticks: 7);

        Assert.Equal(passes, player.Position.Y < 3);
    }

    private void Put(int x, int y) => MemoryMarshal.Write(_state, new PlatformerState(x * Unit, y * Unit, 0));

    private void Step(int ticks, PlatformerInput input)
    {
        var held = MemoryMarshal.AsBytes(new ReadOnlySpan<PlatformerInput>(in input));
        for (; ticks > 0; ticks--)
            Motion.Step(_state.ToArray(), held, default, _state);
    }
}
