using Egregore;
using Egregore.Npcs;
using static Combat;
using static Orchard;

/// <summary>The players' characters: their levels, swords and quests.</summary>
public sealed partial class Adventuring : GameSystem
{
    private const int SmithReach = 4;
    private const int XpPerDefeat = 4;
    private const int GoldKeptPercent = 90;

    /// <summary>A character. It is stored, and follows its player from zone to zone.</summary>
    /// <param name="Player">Only this player receives the row.</param>
    /// <param name="Prey">What the current quest asks for.</param>
    /// <param name="Left">How many more of them.</param>
    /// <param name="Xp">Experience.</param>
    /// <param name="Gold">Buys better swords.</param>
    /// <param name="Apples">Each heals half of the hero's health.</param>
    /// <param name="Sword">The sword's grade.</param>
    /// <param name="WhirlMs">When that skill is ready again.</param>
    /// <param name="BoltMs">When that skill is ready again.</param>
    /// <param name="Wounds">The health that it lacked when it left, so that leaving does not heal.</param>
    /// <param name="DashMs">When that skill is ready again.</param>
    [Table(Name = "Heroes")]
    public partial record Hero(
        [Key, Owner] PeerId Player,
        Kind Prey,
        int Left,
        int Xp = 0,
        int Gold = 0,
        int Apples = 2,
        int Sword = 1,
        long WhirlMs = 0,
        long BoltMs = 0,
        int Wounds = 0,
        long DashMs = 0
    )
    {
        public int Level => Math.Min(Tuning.Hero.LevelMax, 1 + (int)Math.Sqrt(Xp / Tuning.Hero.XpScale));
    }

    /// <summary>A message for the screen.</summary>
    [Event]
    public partial record News(string Text);

    public static Hero HeroOf(ReducerContext ctx) =>
        Heroes.Find(ctx.Sender) ?? throw ctx.Reject("Only heroes can do that.");

    /// <summary>Pays a hero for its part in a monster's defeat.</summary>
    public static void Reward(ReducerContext ctx, Hero hero, Species monster)
    {
        var levelBefore = hero.Level;
        hero = hero with { Xp = hero.Xp + XpPerDefeat + monster.Worth };
        if (hero.Prey == monster.Kind)
            hero = AdvanceQuest(ctx, hero);
        Heroes.Put(hero);
        if (hero.Level == levelBefore)
            return;
        Fighters.Put(NewFighter(hero));
        ctx.Emit(new News($"You have reached level {hero.Level}."), to: hero.Player);
    }

    public static void Fall(ReducerContext ctx, Hero hero)
    {
        Fighters.Put(NewFighter(hero));
        Heroes.Put(hero with { Gold = hero.Gold * GoldKeptPercent / 100 });
        ctx.Teleport(hero.Player, Valley.Well);
        ctx.Emit(new News("You fall, and wake up in the village with a little less gold."), to: hero.Player);
    }

    protected override void OnJoin(ReducerContext ctx)
    {
        if (ctx.IsNpc(ctx.Sender))
            return;
        var firstQuest = Tuning.Quests[0];
        var hero = Heroes.Find(ctx.Sender) ?? new Hero(ctx.Sender, firstQuest.Prey, firstQuest.Count);
        // Rejoining neither ends a fight nor skips the pause between two strikes.
        var restsAtMs = hero.Wounds > 0 ? ctx.WorldTimeMs + RestMs : 0;
        Fighters.Put(NewFighter(hero) with { ReadyMs = ctx.WorldTimeMs + Tuning.Strike.WaitMs, RestsAtMs = restsAtMs });
        Heroes.Put(hero with { Wounds = 0 });
    }

    protected override void OnLeave(ReducerContext ctx)
    {
        if (Heroes.Find(ctx.Sender) is { } hero && Fighters.Find(ctx.Sender) is { } fighter)
            Heroes.Put(hero with { Wounds = fighter.HealthMax - fighter.Health });
    }

    /// <summary>Buys the next sword from the smith.</summary>
    [Reducer(Predicted = true)]
    private void Forge(ReducerContext ctx)
    {
        var hero = HeroOf(ctx);
        var price = Tuning.Hero.SwordPrice * hero.Sword * hero.Sword;
        if (ctx.Here.DistanceTo(Valley.Smith) > SmithReach || hero.Gold < price)
            throw ctx.Reject($"The smith in the village wants {price} gold for a better sword.");
        Heroes.Put(hero with { Gold = hero.Gold - price, Sword = hero.Sword + 1 });
    }

    /// <summary>For the console and tests: gives a hero a level, and a sword that suits it.</summary>
    [Reducer(Internal = true)]
    private void Train(ReducerContext ctx, PeerId player, int level)
    {
        var hero = Heroes.Find(player) ?? throw ctx.Reject("That hero is not in this zone.");
        var trained = hero with { Xp = Tuning.Hero.XpScale * (level - 1) * (level - 1), Sword = 1 + (level / 2) };
        Heroes.Put(trained);
        Fighters.Put(NewFighter(trained));
    }

    private static Hero AdvanceQuest(ReducerContext ctx, Hero hero)
    {
        if (hero.Left > 1)
            return hero with { Left = hero.Left - 1 };
        var done = Tuning.Quests.LastOrDefault(quest => quest.Prey <= hero.Prey, Tuning.Quests[0]);
        var next = Tuning.Quests.FirstOrDefault(quest => quest.Prey > hero.Prey, done);
        ctx.Emit(new News($"Quest complete! You earn {done.Gold} gold."), to: hero.Player);
        return hero with { Prey = next.Prey, Left = next.Count, Xp = hero.Xp + done.Xp, Gold = hero.Gold + done.Gold };
    }

    /// <summary>It has the health of the hero's level, less its wounds.</summary>
    private static Fighter NewFighter(Hero hero)
    {
        var healthMax = Tuning.Hero.Health + (Tuning.Hero.HealthPerLevel * hero.Level);
        return new Fighter(hero.Player, Kind.Hero, hero.Level, healthMax - hero.Wounds, healthMax);
    }
}
