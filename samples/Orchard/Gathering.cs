using Egregore;
using static Adventuring;
using static Combat;
using static Orchard;

/// <summary>Apples and gold, which heroes collect as they walk past.</summary>
public sealed partial class Gathering : GameSystem
{
    public const int Turns = 5;

    private const int TurnMs = 50;
    private const double TreeReach = 1.8;
    private const int RipenSeconds = 20;
    private const double PurseReach = 2.5;
    private const int PurseLifeMs = 60_000;
    private const int PurseBonusMax = 2;

    /// <summary>An apple tree.</summary>
    [Table(Durable = false, Range = SightUnits)]
    public partial record Tree([Key] int Id, [Cell] Position At, bool IsRipe = true);

    /// <summary>Gold on the ground. Each hero has its own, so nobody can take another's.</summary>
    [Table(Durable = false, Range = SightUnits)]
    public partial record Purse(
        [Key] long Id,
        [Owner] PeerId Player,
        [Cell] Position At,
        int Gold,
        [Private] long UntilMs
    );

    public static void PlantTrees()
    {
        var trees = Valley.Map.Find(Valley.TreeTile).Select((at, id) => new Tree(id, at));
        foreach (var tree in trees.Where(Trees.IsLocal))
            Trees.Put(tree);
    }

    /// <summary>The trees take turns, so their apples do not all appear at once.</summary>
    public static void Ripen(ReducerContext ctx)
    {
        var second = ctx.WorldTimeMs / 1_000;
        foreach (var tree in Trees.Rows)
        {
            if (!tree.IsRipe && (second + tree.Id) % RipenSeconds == 0 && Trees.IsLocal(tree))
                Trees.Put(tree with { IsRipe = true });
        }
    }

    public static void DropPurse(ReducerContext ctx, PeerId owner, Position at, int worth)
    {
        // The id is random, because each zone would have its own counter.
        var id = ctx.Random.NextInt64();
        var gold = 1 + ctx.Random.Next(worth + PurseBonusMax);
        Purses.Put(new Purse(id, owner, at, gold, ctx.WorldTimeMs + PurseLifeMs));
    }

    public static void ExpirePurses(ReducerContext ctx)
    {
        foreach (var purse in Purses.Rows)
        {
            if (purse.UntilMs < ctx.WorldTimeMs && Purses.IsLocal(purse))
                Purses.Delete(purse.Id);
        }
    }

    /// <summary>An apple heals half of the hero's health.</summary>
    [Reducer(Predicted = true)]
    private void Eat(ReducerContext ctx)
    {
        var hero = HeroOf(ctx);
        var fighter = Fighters.Find(ctx.Sender)!;
        if (hero.Apples == 0)
            throw ctx.Reject("Walk past a tree to pick an apple.");
        if (fighter.Health == fighter.HealthMax)
            throw ctx.Reject("You are not hungry.");
        Heroes.Put(hero with { Apples = hero.Apples - 1 });
        Combat.Heal(fighter, fighter.HealthMax / 2);
    }

    /// <summary>The heroes take turns. With all of them at once, every fifth tick would be slow.</summary>
    [Reducer(EveryMs = TurnMs)]
    private void Collect(ReducerContext ctx)
    {
        var turn = (int)(ctx.WorldTimeMs / TurnMs % Turns);
        foreach (var fighter in FightersByTurn(turn))
        {
            if (ctx.PositionOf(fighter.Id) is not { } at || !ctx.IsLocal(fighter.Id))
                continue;
            var hero = Heroes.Find(fighter.Id)!;
            if (!TryTakePurse(hero, at) && hero.Apples < Tuning.Hero.ApplesMax)
                PickApple(hero, at);
        }
    }

    private static bool TryTakePurse(Hero hero, Position at)
    {
        var found = Purses.Nearest(at, PurseReach, purse => purse.Player == hero.Player && Purses.IsLocal(purse));
        if (found is null)
            return false;
        Purses.Delete(found.Id);
        Heroes.Put(hero with { Gold = hero.Gold + found.Gold });
        return true;
    }

    private static void PickApple(Hero hero, Position at)
    {
        if (Trees.Nearest(at, TreeReach, tree => tree.IsRipe) is not { } ripe)
            return;
        Trees.Put(ripe with { IsRipe = false });
        Heroes.Put(hero with { Apples = hero.Apples + 1 });
    }
}
