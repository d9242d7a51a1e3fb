using Egregore.Testing;
using Xunit.Abstractions;
using static Egregore.Server.Core.Tests.Timeline.Meadow;

namespace Egregore.Server.Core.Tests.Timeline;

/// <summary>What a player causes is predicted: its spawns, its touches and the rules after its step.</summary>
public sealed class SeatRuleTests(ITestOutputHelper output)
{
    private static readonly Pad Right = new(Stick.Of(1, 0));

    private readonly TestWorld<Meadow> _world = new(options: new() { Network = new() { LatencyMs = 60 } });

    [Fact]
    public void A_predicted_spawn_keeps_its_automatic_key_and_its_speed()
    {
        var (ada, bob) = (Join("Ada"), Join("Bob"));
        var arrows = ada.Record<Arrow, int>();
        bob.BeginCall(Calls.Throw());
        _world.Advance(seconds: 0.02);
        ada.BeginCall(Calls.Throw());
        ada.BeginCall(Calls.Plant(x: 50, count: 20, isBitter: false));
        var berries = ada.Rows<Berry>();
        _world.Advance(seconds: 0.8);

        var path = arrows.Frames.SelectMany(frame => frame.Rows).Where(arrow => arrow.Archer == ada.Id).ToArray();
        var stored = _world.Rows<Arrow>().Single(arrow => arrow.Archer == ada.Id);
        Assert.All(path, arrow => Assert.Equal(stored.Id, arrow.Id));
        Assert.All(path.Zip(path.Skip(1), (a, b) => b.At.X - a.At.X).Skip(3), step => Assert.InRange(step, 0.4, 0.6));
        Assert.Equal(berries, _world.Rows<Berry>());
        Assert.Equal(0, ada.Corrections);
    }

    [Fact]
    public void A_call_that_claims_a_distant_tick_cannot_choose_its_key()
    {
        var ada = Join("Ada");
        ada.ClientCore.Cache.Act(Calls.Plant(x: 50, count: 1, isBitter: false), _world.NowMs, tick: 7);
        _world.Advance(seconds: 2);

        Assert.Equal(1, Assert.Single(_world.Rows<Berry>()).Id);
    }

    [Fact]
    public void A_berry_goes_in_the_frame_of_its_touch_without_a_correction()
    {
        var ada = Join("Ada");
        ada.Call(Calls.Plant(x: 2, count: 10, isBitter: false));
        var (berries, heroes) = (ada.Record<Berry, int>(), ada.Record<Hero, PeerId>());
        var sent = _world.World(null).Parts.Motion.Corrections.Count;
        ada.Move(Right);
        _world.Advance(seconds: 4);

        foreach (var (left, hero) in berries.Frames.Zip(heroes.Frames, (a, b) => (a.Rows, b.Rows[0])))
        {
            Assert.All(left, berry => Assert.True(berry.At.X > hero.At.X + hero.Radius));
            Assert.Equal(10, left.Count + hero.Berries);
        }

        Assert.Equal(10, _world.Rows<Hero>()[0].Berries);
        Assert.Equal(sent, _world.World(null).Parts.Motion.Corrections.Count);
    }

    [Fact]
    public void Two_players_and_a_bot_who_race_get_each_berry_once_between_them()
    {
        var (ada, bob) = (Join("Ada"), Join("Bob"));
        ada.Call(Calls.Plant(x: 6, count: 10, isBitter: false));
        ada.Move(Right);
        bob.Move(Right);
        _world.Advance(seconds: 2);
        ada.Stop();
        bob.Stop();
        ada.Call(Calls.Hire());
        _world.Advance(seconds: 4);

        var heroes = _world.Rows<Hero>();
        Assert.Equal(10, heroes.Sum(hero => hero.Berries));
        Assert.InRange(heroes.Single(hero => hero.Player != ada.Id && hero.Player != bob.Id).Berries, 4, 6);
        Assert.All([ada, bob], player => Assert.Contains(player.Sees<Hero>(player.Id), heroes));
    }

    [Fact]
    public void A_pickup_comes_back_if_the_server_disagrees()
    {
        var (ada, bob) = (Join("Ada"), Join("Bob"));
        bob.Call(Calls.Plant(x: 2, count: 1, isBitter: true));
        _world.Advance(seconds: 0.2);
        ada.Move(Right);
        _world.AdvanceUntil(() => ada.Rows<Berry>().Count == 0);
        Assert.Equal(1, ada.Sees<Hero>(ada.Id)!.Berries);
        Assert.Single(ada.Events<Tasted>());
        _world.Advance(seconds: 1.5);

        Assert.Equal(ada.Events<Tasted>(), ada.CancelledEvents<Tasted>());
        Assert.Empty(ada.Events<Swallowed>());
        Assert.Empty(bob.Events<Tasted>());
        Assert.Single(ada.Smoothed<Berry, int>());
        Assert.Equal(0, ada.Sees<Hero>(ada.Id)!.Berries);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(0.15f)]
    [InlineData(-0.05f)]
    public void Shots_leave_the_drawn_hero_and_end_at_a_thin_target_that_never_flickers(float speed)
    {
        var ada = Join("Ada");
        ada.Call(Calls.Place(id: 1, x: 10.5f, health: 5, speed));
        var (arrows, targets) = (ada.Record<Arrow, int>(), ada.Record<Target, int>());
        ada.Move(new Pad(default, Fire: true));
        _world.Advance(seconds: 3);

        var frames = arrows.Frames.Zip(targets.Frames).Where(both => both.Second.Rows.Count > 0).ToArray();
        var overshoot = frames.Max(both => both.First.Rows.Max(one => one.At.X - both.Second.Rows[0].At.X as float?));
        var healths = frames.Select(both => both.Second.Rows[0].Health).ToArray();
        var firsts = arrows.Frames.SelectMany(frame => frame.Rows).DistinctBy(arrow => arrow.Id);
        output.WriteLine($"overshoot {overshoot}, {ada.Corrections} corrections");
        Assert.Empty(_world.Rows<Target>());
        Assert.All(firsts, arrow => Assert.InRange(arrow.At.X, 0, 0.1));
        Assert.InRange(overshoot!.Value, -1.5 * ArrowStride, ArrowStride);
        Assert.Equal(0, targets.Measure(target => (target.At.X, 0)).Gaps);
        if (speed == 0)
            Assert.Equal(healths.OrderDescending(), healths);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(-0.05f)]
    public void A_hit_plays_once_as_its_shot_vanishes_for_the_shooter_and_for_a_linked_friend(float speed)
    {
        TestPlayer[] players = [Join("Ada"), Join("Bob")];
        _world.AdvanceUntil(() => players[1].ClientCore.Cache.Predictor.Linked.Count == 1);
        players[0].Call(Calls.Place(id: 1, x: 14.5f, health: 5, speed));
        var recordings = Array.ConvertAll(players, player => player.Record<Arrow, int>());
        players[0].Move(new Pad(default, Fire: true));
        _world.Advance(seconds: 4);

        foreach (var frames in recordings.Select(recording => recording.Frames))
        {
            var hits = frames.SelectMany(frame => frame.Events.OfType<Struck>().Select(hit => (frame, hit))).ToArray();
            Assert.Equal(5, hits.Length);
            foreach (var (frame, hit) in hits)
            {
                var drawn = frames.Where(one => one.Rows.Any(arrow => arrow.Id == hit.Arrow)).ToArray();
                Assert.InRange(frame.TimeMs - drawn[^1].TimeMs, 0, 17);
                Assert.InRange(XIn(drawn[0]), 0, ArrowStride);
                Assert.InRange(hit.At.X - XIn(drawn[^1]), -ArrowStride, 2 * ArrowStride);

                float XIn(TestFrame<Arrow> one) => one.Rows.Single(arrow => arrow.Id == hit.Arrow).At.X;
            }
        }

        Assert.Empty(players[0].CancelledEvents<Struck>());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_built_in_body_takes_coins_at_once_under_either_netcode(bool isRollback)
    {
        var options = new TestWorldOptions { Network = new() { LatencyMs = 60 } };
        var world = new TestWorld(() => new Lawn { IsRollback = isRollback }, options: options);
        var ada = world.Join("Ada");
        world.Advance(seconds: 2);
        var corrections = ada.Corrections;
        ada.Move(new TopDownInput(127, 0));
        for (var frame = 0; frame < 100; frame++)
        {
            world.Advance(seconds: 0.05);
            var coins = ada.Rows<Lawn.Coin>();
            Assert.All(coins, coin => Assert.True(coin.At.X > ada.Position.X));
            Assert.Equal(8, coins.Count + (ada.Sees<Lawn.Purse>(ada.Id)?.Coins ?? 0));
        }

        Assert.Equal(8, world.Rows<Lawn.Purse>()[0].Coins);
        Assert.Equal(corrections, ada.Corrections);
    }

    [Fact]
    public void A_rule_that_gives_a_seat_too_many_rows_is_logged_but_not_in_each_tick()
    {
        var world = new TestWorld<Litter>();
        world.Join("Ada");
        world.Advance(seconds: 4);

        Assert.Matches("Drop.* at most 32 rows", Assert.Single(world.Log));
    }

    [Fact]
    public void A_touch_of_a_table_without_a_position_says_to_add_one() =>
        Assert.Contains("[Cell]", Assert.Throws<EgregoreEnvironmentException>(() => new TestWorld<Nowhere>()).Message);

    [Fact]
    public void A_touch_of_a_shared_table_says_to_remove_its_scope() =>
        Assert.Contains("Scope", Assert.Throws<EgregoreEnvironmentException>(() => new TestWorld<Commons>()).Message);

    private TestPlayer Join(string name)
    {
        var player = _world.Join(name);
        _world.Advance(seconds: 2);
        return player;
    }
}

public sealed partial class Litter : Game
{
    [Table(Durable = false)]
    public partial record Crumb([Key(Auto = true)] int Id, [Controlled] PeerId Owner);

    protected override IMotion Motion => new Controls<Stick> { TickRateHz = 30 };

    [Step]
    private static Crumb Lie(Crumb crumb) => crumb;

    [AfterStep]
    private static void Drop(ReducerContext ctx, Stick stick) => Crumbs.Insert(new Crumb(Id: 0, ctx.Sender));
}

public sealed partial class Nowhere : Game
{
    [Table]
    public partial record Coin([Key] int Id);

    protected override IMotion Motion => new TopDown();

    [Touch]
    private static void Take(ReducerContext ctx, Coin coin) => Coins.Delete(coin.Id);
}

public sealed partial class Commons : Game
{
    [Table(Scope = Scope.Game)]
    public partial record Coin([Key] int Id);

    protected override IMotion Motion => new TopDown();

    [Touch]
    private static void Take(ReducerContext ctx, Coin coin) => Coins.Delete(coin.Id);
}
