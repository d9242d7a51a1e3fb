using Egregore.Testing;
using Xunit.Abstractions;
using static Egregore.Server.Core.Tests.Replication.Petri;

namespace Egregore.Server.Core.Tests.Replication;

/// <summary>What a seat is sent if the game gives it a sight.</summary>
public sealed class SightTests(ITestOutputHelper output)
{
    private static readonly Position Middle = Position.At(200, 200);

    private readonly TestWorld<Petri> _world = new();

    [Fact]
    public void At_every_size_a_player_holds_its_screen_and_little_more()
    {
        var ada = _world.Join("Ada");
        _world.Call(Calls.Scatter(pellets: 2_000));
        var pellets = _world.Rows<Pellet>();
        foreach (var width in (int[])[43, 64, 100, 160, 250, 400, 130, 80, 43])
        {
            var (x, y) = (width / 2.0, width * 9 / 32.0);
            _world.Call(Calls.Go(ada.Id, Position.At(180 + (width % 17), 190)));
            _world.Call(Calls.Zoom(ada.Id, x, y));
            var worst = (Held: 0, Seen: 1);
            for (var step = 0; step < 16; step++)
            {
                ada.Move(step < 8 ? new TopDownInput(127, 60) : new TopDownInput(-60, -127));
                _world.Advance(seconds: 0.2);
                ada.Move(default(TopDownInput));
                _world.Advance(seconds: 0.2);

                var (at, held) = (_world.PositionOf(ada.Id)!.Value, ada.Rows<Pellet>().ToHashSet());
                var seen = pellets.Where(one => Math.Abs(one.At.X - at.X) <= x && Math.Abs(one.At.Y - at.Y) <= y);
                Assert.Empty(seen.Except(held));
                Assert.InRange(held.Count, 0, Math.Max(100, 4 * seen.Count()));
                worst = held.Count > worst.Held ? (held.Count, seen.Count()) : worst;
            }

            output.WriteLine($"{width} units wide: holds at most {worst.Held}, and then sees {worst.Seen}");
        }
    }

    [Theory]
    [InlineData(1.5, 43)]
    [InlineData(8, 43)]
    [InlineData(30, 43)]
    [InlineData(120, 43)]
    [InlineData(120, 400)]
    [InlineData(900, 43)]
    public void A_rival_is_there_when_only_its_rim_is_on_the_screen(double radius, int width)
    {
        var ada = JoinAt("Ada", Middle);
        _world.Call(Calls.Zoom(ada.Id, width / 2.0, width * 9 / 32.0));
        _world.Call(Calls.PutBlob(1, Position.At(200 + (width / 2.0) + radius, 200), radius));
        _world.Call(Calls.PutBlob(2, Position.At(200, 200 - (width * 9 / 32.0) - radius), radius));
        _world.Call(Calls.PutBlob(3, Position.At(200 + (width / 2.0) + 30, 200), 1));
        _world.Advance(seconds: 0.2);

        Assert.Equal([1, 2], ada.Rows<Blob>().Select(blob => blob.Id));
    }

    [Fact]
    public void A_row_that_grows_into_sight_arrives_and_goes_when_it_shrinks()
    {
        var ada = JoinAt("Ada", Middle);
        _world.Call(Calls.Zoom(ada.Id, 20, 20));
        foreach (var (radius, isSeen) in ((int, bool)[])[(1, false), (110, true), (300, true), (5, false)])
        {
            _world.Call(Calls.PutBlob(1, Position.At(320, 200), radius));
            _world.Advance(seconds: 0.2);
            Assert.Equal(isSeen ? radius : null, ada.Sees<Blob>(1)?.Radius);
        }
    }

    [Fact]
    public void While_rows_and_sights_change_at_random_no_circle_in_sight_is_missing_or_stale()
    {
        var (ada, random) = (_world.Join("Ada"), new DeterministicRandom(1));
        for (var round = 0; round < 60; round++)
        {
            var (at, x, y) = (Position.At(random.Next(Side), random.Next(Side)), random.Next(90), random.Next(60));
            _world.Call(Calls.Zoom(ada.Id, x + 0.5, y));
            _world.Call(Calls.Go(ada.Id, at));
            _world.Call(Calls.Scatter(blobs: random.Next(200)));
            _world.Advance(seconds: 0.3);

            at = _world.PositionOf(ada.Id)!.Value;
            var seen = _world
                .Rows<Blob>()
                .Where(one => Math.Abs(one.At.X - at.X) <= x + one.Radius)
                .Where(one => Math.Abs(one.At.Y - at.Y) <= y + one.Radius);
            Assert.Empty(seen.Except(ada.Rows<Blob>()));
            Assert.Empty(ada.Rows<Blob>().Except(_world.Rows<Blob>()));
        }
    }

    [Theory]
    [InlineData(200, 1, 4)]
    [InlineData(1, 0, 5)]
    [InlineData(0, 0, 1)]
    [InlineData(-1, 0, 1)]
    [InlineData(-50, 1, 1)]
    public void A_sight_is_bounded_by_a_range_that_a_table_sets_and_by_the_largest_range(
        double dividend,
        double divisor,
        int pellets
    )
    {
        var ada = JoinAmongPellets(_world);
        _world.Call(Calls.ZoomToQuotient(ada.Id, dividend, divisor));
        _world.Advance(seconds: 0.2);

        Assert.Equal(pellets, ada.Rows<Pellet>().Count);
        Assert.Equal(Math.Min(pellets, 2), ada.Rows<Crumb>().Count);
    }

    [Fact]
    public void With_zones_a_sight_reaches_only_as_far_as_the_default_range()
    {
        var world = new TestWorld(() => new Petri { Zones = 64 });
        var ada = JoinAmongPellets(world);
        world.Call(Calls.Zoom(ada.Id, 250, 250));
        world.Advance(seconds: 0.2);

        Assert.Equal(3, ada.Rows<Pellet>().Count);
    }

    [Fact]
    public void A_sight_at_a_border_sees_the_current_rows_beyond_it_however_far_its_seat_is()
    {
        // The border is at 256. Ada has been there, so her zone has a copy of the pellet.
        var world = new TestWorld(() => new Petri { Zones = 32 });
        var (ada, bob) = (world.Join("Ada"), world.Join("Bob"));
        ada.Call(Calls.Go(ada.Id, Position.At(250, 50)));
        bob.Call(Calls.Go(bob.Id, Position.At(300, 50)));
        bob.Call(Calls.Drop(1, Position.At(260, 50)));
        world.Advance(seconds: 2);
        ada.Call(Calls.Go(ada.Id, Position.At(10, 50)));
        world.Advance(seconds: 10);
        bob.Call(Calls.Drop(1, Position.At(261, 50)));

        ada.Call(Calls.Peek(ada.Id, Position.At(255, 50)));
        world.Advance(seconds: 2);

        Assert.Equal(261, Assert.Single(ada.Rows<Pellet>()).At.X);
    }

    [Fact]
    public void A_rule_that_throws_is_logged_and_leaves_the_default_ranges()
    {
        _world.ExpectsExceptions = true;
        var ada = JoinAmongPellets(_world);
        _world.Call(Calls.Zoom(ada.Id, 1, 1));
        _world.Call(Calls.Zoom(ada.Id, BrokenLens, 1));
        _world.Advance(seconds: 0.2);

        Assert.Equal(3, ada.Rows<Pellet>().Count);
        Assert.Contains(_world.Log, line => line.Contains("SightOf", StringComparison.Ordinal));
    }

    [Fact]
    public void A_sight_with_a_centre_looks_there_for_a_player_and_a_spectator()
    {
        TestPlayer[] viewers = [JoinAmongPellets(_world), _world.Spectate("Sam")];
        foreach (var viewer in viewers)
        {
            _world.Call(Calls.Peek(viewer.Id, Position.At(308, 200)));
            _world.Advance(seconds: 0.2);
            Assert.Equal(300, Assert.Single(viewer.Rows<Pellet>()).Id);
        }
    }

    [Fact]
    public void A_sight_narrows_the_neighbours_and_their_rows_within_the_range_of_the_game()
    {
        var ada = JoinAt("Ada", Middle);
        var (bo, cy) = (JoinAt("Bo", Position.At(240, 200)), JoinAt("Cy", Position.At(290, 200)));
        _world.Advance(seconds: 5);
        Assert.NotNull(ada.PositionOf(bo));

        _world.Call(Calls.Zoom(ada.Id, 16, 9));
        _world.Advance(seconds: 5);
        Assert.Null(ada.PositionOf(bo));
        Assert.Null(ada.Sees<Tag>(bo.Id));
        Assert.NotNull(bo.PositionOf(ada));

        _world.Call(Calls.Zoom(ada.Id, 200, 200));
        _world.Advance(seconds: 0.4);
        Assert.NotNull(ada.PositionOf(bo));
        Assert.NotNull(ada.Sees<Tag>(bo.Id));
        Assert.Null(ada.PositionOf(cy));
    }

    /// <summary>The key of a pellet and of a crumb is its distance from the player.</summary>
    private static TestPlayer JoinAmongPellets(TestWorld world)
    {
        var player = world.Join("Ada");
        world.Call(Calls.Go(player.Id, Position.At(8, 200)));
        foreach (var distance in (int[])[0, 19, 90, 190, 250, 300])
            world.Call(Calls.Drop(distance, Position.At(8 + distance, 200)));
        return player;
    }

    private TestPlayer JoinAt(string name, Position at)
    {
        var player = _world.Join(name);
        _world.Call(Calls.Go(player.Id, at));
        return player;
    }
}
