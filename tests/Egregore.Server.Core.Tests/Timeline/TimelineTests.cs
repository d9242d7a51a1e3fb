using Egregore.Testing;
using Xunit.Abstractions;
using static Egregore.Server.Core.Tests.Timeline.Gallery;

namespace Egregore.Server.Core.Tests.Timeline;

/// <summary>What a client's frames show of rows and events, and when.</summary>
public sealed class TimelineTests(ITestOutputHelper output)
{
    [Theory]
    [InlineData(TestLines.Good, 0.99)]
    [InlineData(TestLines.Rough, 0.95)]
    public void A_shot_is_drawn_up_to_its_hit_and_vanishes_with_its_event(TestLines lines, double share)
    {
        var world = new TestWorld<Gallery>(options: new() { Lines = lines });
        var players = Join(world, count: 6);
        var recordings = Array.ConvertAll(players, player => player.Record<Shot, int>());
        players[0].Call(Calls.Load(count: 1, everyTicks: 4, steps: 12));
        world.Advance(seconds: 15);

        var endings = recordings.SelectMany(recording => AreEndingsTrue(recording.Frames)).ToArray();
        output.WriteLine($"{endings.Count(isTrue => isTrue)} of {endings.Length}");
        Assert.InRange(endings.Length, 600, 700);
        Assert.InRange(endings.Average(isTrue => isTrue ? 1 : 0), share, 1);
        Assert.All(players, player => Assert.InRange(player.SmoothDelayMs, 50, 150));
    }

    [Fact]
    public void A_row_that_lives_for_one_tick_is_seen_although_no_delta_has_it()
    {
        var world = new TestWorld<Gallery>();
        var ada = world.Join("Ada");
        var shots = ada.Record<Shot, int>();
        ada.Call(Calls.Load(count: 1, everyTicks: 4, steps: 0));
        world.Advance(seconds: 3);

        var seen = shots.Frames.SelectMany(frame => frame.Rows).Select(shot => shot.Id);
        Assert.InRange(ada.Events<Hit>().Count, 20, 23);
        Assert.Empty(ada.Events<Hit>().Select(hit => hit.Shot).Except(seen));
    }

    [Fact]
    public void A_last_version_shows_nothing_that_was_out_of_sight_or_never_committed()
    {
        var world = new TestWorld<Gallery>();
        var (ada, bob) = (world.Join("Ada"), world.Join("Bob"));
        var shots = ada.Record<Shot, int>();
        bob.Call(Calls.Fire(id: 1, x: 0, steps: 100));
        world.Advance(seconds: 0.3);
        bob.Call(Calls.Hide(id: 1));
        bob.Call(Calls.Fire(id: 3, x: 0, steps: 100));
        // The tick of this call deletes the shot.
        bob.Call(Calls.Fire(id: 3, x: 200, steps: 0));
        bob.Call(Calls.Fire(id: 4, x: 200, steps: 0));
        world.Advance(seconds: 1);

        var seen = shots.Frames.SelectMany(frame => frame.Rows).ToArray();
        Assert.Equal([1, 3], seen.Select(shot => shot.Id).Distinct());
        Assert.All(seen, shot => Assert.InRange(shot.At.X, 0, 20));
    }

    [Fact]
    public void A_row_with_a_place_waits_with_its_event_while_scores_and_atomic_tables_show_on_arrival()
    {
        var world = new TestWorld<Gallery>();
        var (ada, bob) = (world.Join("Ada"), world.Join("Bob"));
        var (coins, scores, pieces) = (ada.Record<Coin, int>(), ada.Record<Score, int>(), ada.Record<Piece, int>());
        world.Advance(seconds: 1);
        bob.Call(Calls.Drop(1));
        world.Advance(seconds: 1);

        var first = coins.Frames.First(frame => frame.Rows.Count > 0);
        var arrivedMs = scores.Frames.First(frame => frame.Rows.Count > 0).TimeMs;
        Assert.InRange(first.TimeMs - arrivedMs, 80, 170);
        Assert.Equal([new Dropped(1)], first.Events);
        Assert.Equal(arrivedMs, pieces.Frames.First(frame => frame.Rows.Count > 0).TimeMs);
    }

    [Fact]
    public void A_players_own_call_shows_when_it_returns_and_only_smoothed_fields_lag()
    {
        var world = new TestWorld<Gallery>();
        var (ada, bob) = (world.Join("Ada"), world.Join("Bob"));
        Assert.Empty(ada.Smoothed<Coin, int>());
        Assert.Empty(ada.Smoothed<Shot, int>());

        ada.Call(Calls.Drop(1));
        Assert.Single(ada.Smoothed<Coin, int>());
        Assert.Single(ada.Events<Dropped>());

        bob.Call(Calls.Fire(id: 1, x: -30, steps: 100));
        world.Advance(seconds: 0.5);
        ada.Call(Calls.Warm(1));
        var drawn = Assert.Single(ada.Smoothed<Shot, int>());
        Assert.Equal(1, drawn.Heat);
        Assert.InRange(ada.Sees<Shot>(1)!.At.X - drawn.At.X, Stride, 5 * Stride);

        ada.Call(Calls.Catch(1));
        Assert.Empty(ada.Smoothed<Shot, int>());
        world.Advance(seconds: 0.05);
        Assert.Empty(ada.Smoothed<Shot, int>());
    }

    [Fact]
    public void The_delay_follows_the_line_without_a_jump()
    {
        var world = new TestWorld<Gallery>(options: new() { Network = new() { LatencyMs = 20 } });
        var ada = world.Join("Ada");
        ada.Call(Calls.Load(count: 1, everyTicks: 10, steps: 30));
        var shots = ada.Record<Shot, int>();
        world.Advance(seconds: 10);
        Assert.InRange(ada.SmoothDelayMs, 70, 100);

        ada.Network = ada.Network with { JitterMs = 50 };
        world.Advance(seconds: 5);
        Assert.InRange(ada.SmoothDelayMs, 105, 150);
        var faults = shots.Measure(shot => (shot.At.X, shot.At.Y));
        Assert.Equal((0, 0), (faults.Jumps, faults.Gaps));
    }

    [Fact]
    public void The_delay_covers_a_slow_loop()
    {
        var world = new TestWorld<Snail>();
        var ada = world.Join("Ada");
        var shells = ada.Record<Snail.Shell, int>();
        world.Advance(seconds: 5);
        shells.Clear();
        world.Advance(seconds: 3);

        Assert.InRange(ada.SmoothDelayMs, 260, 350);
        Assert.Equal(new(shells.Frames.Count, 0, 0, 0), shells.Measure(shell => (shell.X, 0)));
    }

    [Fact]
    public void Spawns_and_deaths_that_wait_for_the_socket_do_not_stop_the_other_rows()
    {
        var world = new TestWorld<Gallery>(options: new() { Lines = TestLines.Overseas });
        var players = Join(world, count: 2);
        players[0].Call(Calls.Load(count: 1, everyTicks: 1, steps: 40));
        var recordings = Array.ConvertAll(players, player => player.Record<Shot, int>());
        world.Advance(seconds: 20);

        var faults = Array.ConvertAll(recordings, recording => recording.Measure(shot => (shot.At.X, shot.At.Y)));
        output.WriteLine(string.Join('\n', faults));
        Assert.InRange(faults.Sum(one => one.Freezes), 0, 0.02 * faults.Sum(one => one.Frames));
        Assert.All(faults, one => Assert.Equal(0, one.Gaps));
    }

    [Fact]
    public void A_row_does_not_stall_if_the_datagram_that_sets_it_in_motion_is_lost()
    {
        const int LatencyMs = 100;
        const int FlushMs = 50;
        var world = new TestWorld<Belt>(options: new() { Network = new() { LatencyMs = LatencyMs } });
        var ada = Join(world, count: 1)[0];
        var line = ada.Network;
        for (var lostFlush = 0; lostFlush < 4; lostFlush++)
        {
            world.Call(Belt.Calls.Load(id: lostFlush));
            world.Advance(seconds: lostFlush * FlushMs / 1_000.0);
            ada.Network = line with { Datagrams = false };
            world.Advance(seconds: FlushMs / 1_000.0);
            ada.Network = line;
            world.Advance(seconds: (LatencyMs + (3 * FlushMs)) / 1_000.0);

            var stepsBehind = world.Rows<Belt.Crate>()[lostFlush].X - ada.Sees<Belt.Crate>(lostFlush)!.X;
            Assert.InRange(stepsBehind, 0, (LatencyMs / FlushMs) + 1);
            world.Advance(seconds: 1);
        }
    }

    [Fact]
    public void A_recording_finds_jumps_freezes_and_gaps()
    {
        var recording = new TestRecording<double>(_ => 0);
        double[][] frames =
        [
            [0],
            [1],
            [2],
            [2],
            [2],
            [3],
            [4],
            [14],
            [15],
            [],
            [17],
            [18],
            [18],
            [18],
        ];
        foreach (var (index, rows) in frames.Index())
            recording.Add(new(16 * index, rows, []));

        Assert.Equal(new(Frames: 14, Jumps: 1, Freezes: 2, Gaps: 1), recording.Measure(x => (x, 0)));
    }

    private static TestPlayer[] Join(TestWorld world, int count)
    {
        TestPlayer[] players = [.. Enumerable.Range(0, count).Select(number => world.Join($"Player {number}"))];
        world.Advance(seconds: 2);
        return players;
    }

    /// <summary>
    /// For each hit: whether the frame of its event, or the one before, is the shot's last, at the wall.
    /// </summary>
    private static IEnumerable<bool> AreEndingsTrue(IReadOnlyList<TestFrame<Shot>> frames) =>
        from index in Enumerable.Range(1, frames.Count - 2)
        from hit in frames[index].Events.OfType<Hit>()
        let drawn = frames
            .Skip(index - 1)
            .Take(3)
            .Select(frame => frame.Rows.FirstOrDefault(shot => shot.Id == hit.Shot))
        let last = drawn.LastOrDefault(shot => shot is not null)
        select drawn.Last() is null && Math.Abs(hit.X - last?.At.X ?? float.MaxValue) <= Stride;
}

/// <summary>A row that a slow loop moves.</summary>
public sealed partial class Snail : Game
{
    [Table(Durable = false)]
    public partial record Shell([Key] int Id, [Smooth] float X);

    [Reducer(EveryMs = 250)]
    private static void Creep(ReducerContext ctx) => Shells.Put(new Shell(0, (Shells.Find(0)?.X ?? 0) + 1));
}

/// <summary>Rows that move evenly, so that dead reckoning needs one record for each.</summary>
public sealed partial class Belt : Game
{
    [Table(Durable = false, Fast = true)]
    public partial record Crate([Key] int Id, [Smooth, Precision(0.25)] float X);

    protected override IMotion Motion => new TopDown();

    [Reducer]
    private static void Load(ReducerContext ctx, int id) => Crates.Put(new Crate(id, 0));

    [Reducer(EveryMs = 50)]
    private static void Roll(ReducerContext ctx)
    {
        foreach (var crate in Crates.Rows)
            Crates.Put(crate with { X = crate.X + 1 });
    }
}
