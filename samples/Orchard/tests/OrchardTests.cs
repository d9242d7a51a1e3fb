using Egregore;
using Egregore.Testing;
using Xunit;
using static Adventuring;
using static Combat;

/// <summary>The real server and real clients, on a virtual clock and network. Run: dotnet test tests</summary>
public sealed class OrchardTests
{
    private static readonly Position SlimesLair = Valley.LairsOf(Kind.Slime).MinBy(Valley.Well.DistanceTo);

    private readonly TestWorld<Orchard> _world = new(options: new() { Network = new() { DirectLinks = false } });

    [Fact]
    public void A_hero_defeats_a_slime_and_keeps_its_reward_through_a_restart()
    {
        var ada = _world.Join("Ada");
        Walk([ada], SlimesLair);
        var slime = Nearest(ada, Kind.Slime);

        for (var i = 0; i < 20 && ada.PositionOf(slime) is { } at; i++)
        {
            Walk([ada], at);
            ada.BeginCall(Combat.Calls.Strike(slime));
            _world.Advance(Orchard.Tuning.Strike.WaitMs / 1_000.0);
        }

        var hero = ada.Sees<Hero>(ada.Id)!;
        Assert.Equal((5, 3), (hero.Xp, hero.Left));
        Assert.True(hero.Gold > 0 || ada.Rows<Gathering.Purse>().Count == 1);
        _world.Restart();
        _world.AdvanceUntil(() => ada.IsConnected);
        Assert.Equal(5, ada.Sees<Hero>(ada.Id)?.Xp);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(8)]
    public void A_dash_starts_in_the_next_frame_and_needs_no_correction(int walkTiles)
    {
        var ada = _world.Join("Ada", network: new() { LatencyMs = 60 });
        _world.Advance(seconds: 2);
        ada.Move(ClickToMoveInput.To(ada.Position with { Y = ada.Position.Y + walkTiles }));
        _world.Advance(seconds: 0.2);
        ada.Stop();
        _world.Advance(seconds: 0.1);
        var (start, corrections) = (ada.Position, ada.Corrections);
        var dash = Skills.Calls.Dash(start with { X = start.X + 1 });

        ada.BeginCall(dash);
        _world.Advance(seconds: 0.05);
        Assert.InRange(ada.Position.X - start.X, 1, 2);

        Assert.Equal("Not ready yet.", Refusal(ada, dash));
        _world.Advance(seconds: 2);
        Assert.Equal(Orchard.Tuning.Skills.Dash.Range, ada.Position.X - start.X, 0.2);
        Assert.Equal(ada.Position, _world.PositionOf(ada.Id));
        Assert.Equal(corrections, ada.Corrections);
    }

    [Fact]
    public void Leaving_heals_no_wounds()
    {
        var ada = _world.Join("Ada");
        Walk([ada], SlimesLair);
        var slime = Nearest(ada, Kind.Slime);
        Walk([ada], ada.PositionOf(slime)!.Value);
        ada.Call(Combat.Calls.Strike(slime));
        _world.AdvanceUntil(() => ada.Sees<Fighter>(ada.Id)!.Health < 45);

        ada.Leave();
        _world.Advance(seconds: 0.1);

        Assert.InRange(ada.Reload().Sees<Fighter>(ada.Id)!.Health, 1, 44);
    }

    [Fact]
    public void A_monster_pursues_its_attacker_through_a_crowd()
    {
        var heroes = Enumerable.Range(0, 20).Select(i => _world.Join($"Hero {i}")).ToArray();
        var ada = heroes[^1];
        Walk(heroes, SlimesLair);
        var slime = Nearest(ada, Kind.Slime);
        Walk(heroes, ada.PositionOf(slime)!.Value);
        Walk([ada], ada.PositionOf(slime)!.Value);

        ada.Call(Combat.Calls.Strike(slime));
        ada.Move(ClickToMoveInput.To(Position.At(ada.Position.X, ada.Position.Y - 9)));
        _world.Advance(7);

        var hurt = ada.Rows<Fighter>().Where(one => one.Kind == Kind.Hero && one.Health < one.HealthMax);
        Assert.Equal(ada.Id, Assert.Single(hurt).Id);
    }

    [Fact]
    public void The_road_leads_to_the_cave_where_the_Rotking_grows_with_each_attacker()
    {
        TestPlayer[] heroes = [_world.Join("Ada"), _world.Join("Bob")];
        var boss = WalkToCave(heroes);
        _world.AdvanceUntil(() =>
        {
            foreach (var hero in heroes)
                hero.Move(ClickToMoveInput.To(hero.PositionOf(boss) ?? hero.Position));
            return heroes.All(hero => hero.PositionOf(boss)?.DistanceTo(hero.Position) < 2);
        });
        Array.ForEach(heroes, hero => hero.Call(Combat.Calls.Strike(boss)));

        Assert.Equal(3_500, heroes[1].Sees<Fighter>(boss)?.HealthMax);
    }

    [Fact]
    [Trait("Suite", "Full")]
    public void Thirty_heroes_defeat_the_Rotking_and_share_the_reward()
    {
        var heroes = Enumerable.Range(1, 30).Select(number => _world.Join($"Hero {number}")).ToArray();
        foreach (var hero in heroes)
            _world.Call(Adventuring.Calls.Train(hero.Id, level: 7));
        var boss = WalkToCave(heroes);
        _world.AdvanceUntil(() => heroes.All(hero => hero.PositionOf(boss) is not null));

        // They stand together, so all of them have to step aside when roots appear.
        var roots = 0;
        for (var strikes = 0; strikes < 1_000 && heroes[0].PositionOf(boss) is { } at; strikes++)
        {
            var dodges = roots < heroes[0].Events<BossFight.Roots>().Count;
            roots = heroes[0].Events<BossFight.Roots>().Count;
            var aside = Position.At(at.X + (at.X > Valley.LairsOf(Kind.Rotking)[0].X ? -8 : 8), at.Y);
            foreach (var hero in heroes)
            {
                hero.Move(ClickToMoveInput.To(dodges ? aside : at));
                var isWeak = hero.Sees<Fighter>(hero.Id)?.Health < 80;
                hero.BeginCall(isWeak ? Gathering.Calls.Eat() : Combat.Calls.Strike(boss));
            }
            _world.Advance(dodges ? 2 : 0.2);
        }

        // A hero who has fallen is back in the village, and gets nothing.
        var winners = heroes.Where(hero => hero.Position.Y > 256).ToArray();
        Assert.NotEmpty(winners);
        Assert.All(winners, hero => Assert.Equal(720 + 804, hero.Sees<Hero>(hero.Id)!.Xp));
    }

    [Fact]
    public void A_hero_receives_only_its_own_character_and_the_fighters_in_sight()
    {
        var ada = _world.Join("Ada");
        var bob = _world.Join("Bob");
        _world.Advance(3);

        Assert.Equal(ada.Id, Assert.Single(ada.Rows<Hero>()).Player);
        Assert.NotNull(ada.Sees<Fighter>(bob.Id));
        Assert.InRange(ada.Rows<Fighter>().Count, 2, 30);
        Assert.Empty(ada.Rows<Wildlife.Lair>());
    }

    [Fact]
    public void Skills_and_swords_must_be_earned()
    {
        var ada = _world.Join("Ada");

        Assert.Contains("level 2", Refusal(ada, Skills.Calls.Whirl()));
        Assert.Contains("10 gold", Refusal(ada, Adventuring.Calls.Forge()));
    }

    private static string Refusal(TestPlayer hero, ReducerCall call) =>
        Assert.Throws<ReducerRejectedException>(() => hero.Call(call)).Message;

    private static PeerId Nearest(TestPlayer hero, Kind kind) =>
        hero.Rows<Fighter>()
            .Where(one => one.Kind == kind)
            .MinBy(one => hero.PositionOf(one.Id)?.DistanceTo(hero.Position))!
            .Id;

    /// <summary>Follows the road, and returns the Rotking.</summary>
    private PeerId WalkToCave(TestPlayer[] heroes)
    {
        for (var second = 0; second < 120 && heroes.Any(hero => hero.Position.Y < 280); second++)
        {
            foreach (var hero in heroes)
                hero.Move(hero.Position.Y < 280 ? ClickToMoveInput.To(Ahead(hero.Position)) : default);
            _world.Advance(1);
        }

        return Nearest(heroes[0], Kind.Rotking);

        static Position Ahead(Position at) =>
            at.Y > 210 ? Valley.Entrance : Valley.Map.Find(Valley.RoadTile).First(road => road.Y > at.Y + 14);
    }

    private void Walk(TestPlayer[] heroes, Position to)
    {
        Array.ForEach(heroes, hero => hero.Move(ClickToMoveInput.To(to)));
        _world.AdvanceUntil(() => heroes.All(hero => hero.Position.DistanceTo(to) < 1));
        Array.ForEach(heroes, hero => hero.Stop());
    }
}
