using Egregore.Server.Core.Tests.Rollback;
using Egregore.Server.Core.Tests.Support;
using Egregore.Testing;
using Egregore.World;

namespace Egregore.Server.Core.Tests;

/// <summary>Fields with <c>[Smooth]</c>.</summary>
public sealed class SmoothTests
{
    private const double FrameSeconds = 1 / 60.0;

    /// <summary>A monster's speed, in 1/256 unit per millisecond.</summary>
    private const double Speed = Horde.Stride / 50.0;

    [Theory]
    [InlineData(false, 20, 20, 0)]
    [InlineData(true, 20, 150, 30)]
    [InlineData(true, 30, 20, 30)]
    public void A_hundred_monsters_move_in_every_frame(bool hasLinks, int tickRateHz, int latencyMs, int jitterMs)
    {
        var options = new TestWorldOptions
        {
            Server = new() { DirectLinks = hasLinks, TickRateHz = tickRateHz },
            Network = new() { LatencyMs = latencyMs, JitterMs = jitterMs },
        };
        var world = new TestWorld<Horde>(options: options);
        var ada = world.Join("Ada");
        ada.Call(Horde.Calls.Spawn(100));
        Draw(ada);
        world.Advance(seconds: 1);
        var before = Draw(ada);
        for (var frame = 0; frame < 360; frame++)
        {
            // Calls that change other fields, or write the journal, do not disturb it.
            if (frame % 20 == 0)
                ada.BeginCall(frame % 40 == 0 ? Horde.Calls.Heal(0, frame + 1) : Horde.Calls.Record("find", 0));
            world.Advance(FrameSeconds);
            var now = Draw(ada);
            // 33 per frame, with 10 % for the clock and one millisecond for rounding.
            Assert.All(now.Zip(before, (a, b) => a - b), step => Assert.InRange(step, 28, 39));
            before = now;
        }

        Assert.Equal(100, before.Length);
    }

    [Theory]
    [InlineData(150, 20)]
    [InlineData(150, 120)]
    [InlineData(5_000, 20)]
    public void A_row_is_drawn_half_a_round_trip_and_the_delay_in_the_past(int delayMs, int latencyMs)
    {
        var world = new TestWorld(() => new Horde { DelayMs = delayMs });
        var ada = world.Join("Ada", network: new() { LatencyMs = latencyMs });
        ada.Call(Horde.Calls.Spawn(1));
        Draw(ada);
        world.Advance(seconds: 12.012);
        var (x, atMs) = (world.Rows<Horde.Monster>()[0].At.RawX, world.Rows<Horde.Beat>()[0].LastMs);
        var drawnMs = atMs + ((Draw(ada)[0] - x) / Speed);
        Assert.InRange(drawnMs - (world.NowMs - latencyMs - delayMs), -3, 3);
    }

    [Theory]
    [InlineData(float.NaN)]
    [InlineData(float.PositiveInfinity)]
    public void A_value_that_is_not_finite_leaves_no_trace_after_a_rollback(float odd)
    {
        var pucks = new TestWorld<Rink>().Join("Ada").ClientCore.Cache.Db.Table<Rink.Puck, int>();
        var tracks = new SmoothTracks<Rink.Puck, int>((TableDefinition<Rink.Puck, int>)pucks.Definition);

        tracks.Change(At(0), At(odd), new(ChangeKind.Early, 1_000), delayMs: 50);
        Assert.Equal(odd, tracks.At(At(odd), 1_000).X);
        tracks.Change(At(odd), At(30), new(ChangeKind.Corrected, 1_000), delayMs: 50);
        Assert.Equal(30, tracks.At(At(30), 1_010).X);

        static Rink.Puck At(float x) => new(0, 0, 0, x);
    }

    [Fact]
    public void With_the_shortest_delay_rows_have_their_newest_values()
    {
        var world = new TestWorld(() => new Horde { DelayMs = 1 });
        var ada = world.Join("Ada");
        ada.Call(Horde.Calls.Spawn(1));
        for (var frame = 0; frame < 60; frame++)
        {
            world.Advance(FrameSeconds);
            Assert.Equal(ada.Rows<Horde.Monster>(), ada.Smoothed<Horde.Monster, int>());
        }
    }

    [Theory]
    [InlineData(-1)]
    [InlineData(5_001)]
    public void A_delay_out_of_range_is_refused(int delayMs)
    {
        var error = Assert.Throws<EgregoreEnvironmentException>(() =>
            new TestWorld(() => new Horde { DelayMs = delayMs })
        );
        Assert.Contains("SmoothDelayMs", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_row_stops_at_its_last_value_and_starts_again_without_a_jump()
    {
        var world = new TestWorld<Horde>();
        var ada = world.Join("Ada");
        ada.Call(Horde.Calls.Spawn(1));
        Draw(ada);
        world.Advance(seconds: 1);
        ada.Call(Horde.Calls.Heal(0, 0));
        var (drawn, newest) = (ada.Smoothed<Horde.Monster, int>()[0], ada.Sees<Horde.Monster>(0)!);
        Assert.Equal(0, drawn.Health);
        Assert.True(drawn.At.RawX < newest.At.RawX);
        world.Advance(seconds: 5);
        var x = Draw(ada)[0];
        Assert.Equal(newest.At.RawX, x);

        ada.BeginCall(Horde.Calls.Heal(0, 1));
        for (var frame = 0; frame < 30; frame++)
        {
            world.Advance(FrameSeconds);
            Assert.InRange(Draw(ada)[0] - x, 0, 50);
            x = Draw(ada)[0];
        }

        Assert.True(x > newest.At.RawX + Horde.Stride);
    }

    private static int[] Draw(TestPlayer player) =>
        [.. player.Smoothed<Horde.Monster, int>().Select(monster => monster.At.RawX)];
}
