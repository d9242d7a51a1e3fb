using System.Numerics;
using Egregore.Testing;
using Xunit.Abstractions;
using static Egregore.Server.Core.Tests.Timeline.Meadow;

namespace Egregore.Server.Core.Tests.Timeline;

/// <summary>Touches of rows that move, which a client and the server have at different places.</summary>
public sealed class MovingTargetTests(ITestOutputHelper output)
{
    private const int RewindMs = 400;

    [Theory]
    [InlineData(-0.15f, 0)]
    [InlineData(0.15f, 0)]
    [InlineData(-0.15f, RewindMs)]
    [InlineData(0.15f, RewindMs)]
    public void A_hit_shows_once_and_its_spawn_stays_even_if_the_server_finds_it_in_another_tick(
        float speed,
        int rewindMs
    )
    {
        var (world, ada) = Start(rewindMs);
        var (targets, splinters) = (ada.Record<Target, int>(), ada.Record<Splinter, int>());
        for (var id = 1; id <= 8; id++)
        {
            world.Call(Calls.Place(id, x: 14 + (id / 8f), health: 9, speed));
            world.Advance(seconds: 0.4);
            ada.BeginCall(Calls.Throw());
            world.Advance(seconds: 1.2);
            world.Call(Calls.Place(id, x: 500, health: 8, speed: 0));
        }

        foreach (var target in targets.Frames.SelectMany(frame => frame.Rows).GroupBy(one => one.Id))
            Assert.Equal([9, 8], Runs(target.Select(one => one.Health)));
        Assert.Equal(Enumerable.Range(0, 9), Runs(splinters.Frames.Select(frame => frame.Rows.Count)));
        Assert.Equal(8, splinters.Frames.SelectMany(frame => frame.Rows).DistinctBy(one => one.Id).Count());
        Assert.Equal(8, ada.Events<Struck>().Count);
    }

    [Fact]
    public void With_lag_compensation_a_shot_hits_the_crossing_target_that_it_is_drawn_to_hit()
    {
        const float Drift = 0.15f;
        var (world, ada) = Start(RewindMs);
        var (targets, arrows) = (ada.Record<Target, int>(), ada.Record<Arrow, int>());
        var kills = 0;
        for (var id = 0; id < 24; id++)
        {
            targets.Clear();
            arrows.Clear();
            world.Call(Calls.Launch(id, new Vector2(8, -3.5f + (id / 8f)), new Vector2(0, Drift)));
            world.Advance(seconds: 0.4);
            ada.BeginCall(Calls.Throw());
            world.Advance(seconds: 1.4);

            // The arrow flies along the X axis. This is where the target is drawn when the arrow reaches it.
            var frames = arrows.Frames.Zip(targets.Frames, (a, b) => (Arrows: a.Rows, Targets: b.Rows));
            var passing = frames.Last(frame => frame.Arrows is [{ At.X: <= 8 }] && frame.Targets.Any(IsThis));
            var ticksLeft = (8 - passing.Arrows[0].At.X) / ArrowStride;
            var offset = Math.Abs(passing.Targets.Single(IsThis).At.Y + (ticksLeft * Drift));
            var isKilled = !world.Rows<Target>().Any(IsThis);
            output.WriteLine($"{offset:F2} {isKilled}");
            Assert.InRange(offset, isKilled ? 0 : 0.5 - Drift, isKilled ? 0.5 + Drift : double.MaxValue);
            kills += isKilled ? 1 : 0;

            bool IsThis(Target target) => target.Id == id;
        }

        Assert.InRange(kills, 6, 10);
        Assert.Empty(ada.CancelledEvents<Struck>());
    }

    [Fact]
    public void With_lag_compensation_a_fast_row_hits_a_standing_hero_where_it_is_drawn()
    {
        const float Stride = 2;
        var (world, ada) = Start(RewindMs);
        var targets = ada.Record<Target, int>();
        for (var id = 0; id < 8; id++)
        {
            // Every other one is in a tick on each side of the hero, and touches it only in between.
            world.Call(Calls.Launch(id, new Vector2(-24 - (id / 4f), 0.9f), new Vector2(Stride, 0)));
            world.Advance(seconds: 1.2);
        }

        Assert.Empty(world.Rows<Target>());
        Assert.Equal(Enumerable.Range(0, 8), ada.Events<Bumped>().Select(bump => bump.Target));
        foreach (var target in targets.Frames.SelectMany(frame => frame.Rows).GroupBy(one => one.Id))
            Assert.InRange(target.Last().At.X, -2 * Stride, Stride);
    }

    [Theory]
    [InlineData(0, 70)]
    [InlineData(RewindMs, 70)]
    [InlineData(RewindMs, 200)]
    public void A_wound_counts_once_also_if_the_server_has_seen_it_first(int rewindMs, int latencyMs)
    {
        const int Count = 20;
        var (world, ada) = Start(rewindMs, latencyMs);
        var heroes = ada.Record<Hero, PeerId>();
        for (var id = 0; id < Count; id++)
        {
            world.Call(Calls.Launch(id, new Vector2(1 + (id * 0.3f), 0), new Vector2(-0.4f, 0)));
            world.Advance(seconds: 1.51);
        }

        Assert.Equal(Enumerable.Range(0, Count + 1), Runs(heroes.Frames.Select(frame => frame.Rows[0].Wounds)));
    }

    [Fact]
    public void Regular_hits_on_a_row_at_rest_are_no_slow_loop_that_needs_a_longer_delay()
    {
        var (world, ada) = Start(RewindMs);
        world.Call(Calls.Place(id: 1, x: 5, health: 1_000, speed: 0.5f));
        world.Advance(seconds: 0.3);
        world.Call(Calls.Place(id: 1, x: 10, health: 1_000, speed: 0));
        ada.Move(new Pad(default, Fire: true));
        world.Advance(seconds: 5);
        ada.Smoothed<Target, int>();

        Assert.InRange(ada.SmoothDelayMs, 50, 150);
    }

    [Fact]
    public void A_client_cannot_make_its_touches_older_than_the_motion_allows()
    {
        const int ShortRewindMs = 100;
        const float Stride = 0.25f;
        var (world, ada) = Start(ShortRewindMs, latencyMs: 400);
        world.Call(Calls.Launch(id: 1, new Vector2(-6, 0), new Vector2(Stride, 0)));
        var lastX = 0f;
        world.AdvanceUntil(() =>
        {
            lastX = world.Rows<Target>() is [var target] ? target.At.X : lastX;
            return world.Rows<Target>().Count == 0;
        });

        // The two touch at -1, and the limit is three ticks.
        Assert.InRange(lastX, -1, -1 + (4 * Stride));
        Assert.InRange(ada.ClientCore.Cache.Predictor.RowDelayMs, 8 * ShortRewindMs, int.MaxValue);
    }

    private static (TestWorld World, TestPlayer Player) Start(int rewindMs, int latencyMs = 70)
    {
        var options = new TestWorldOptions { Network = new() { LatencyMs = latencyMs } };
        var world = new TestWorld(() => new Meadow { RewindMs = rewindMs }, options: options);
        var player = world.Join("Ada");
        world.Advance(seconds: 4);
        return (world, player);
    }

    /// <summary>The values without their immediate repetitions.</summary>
    private static List<int> Runs(IEnumerable<int> values)
    {
        List<int> runs = [];
        foreach (var value in values.Where(value => runs.Count == 0 || runs[^1] != value))
            runs.Add(value);
        return runs;
    }
}
