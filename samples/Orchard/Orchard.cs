using Egregore;
using Egregore.Npcs;
using Egregore.Voice;

/// <summary>
/// A small online role-playing game. Heroes leave their village to fight through a valley, and then meet in a cave to
/// bring down the Rotking together. The cave is a zone of its own, so another machine can run it.
/// </summary>
public sealed partial class Orchard : Game
{
    private const int Sight = 24;
    private const int LevelMax = 10;
    private const int ApplesMax = 9;
    private const int RipeMs = 20_000;

    /// <summary>The quests, in order: how many of which kind to defeat. The last one repeats.</summary>
    private static readonly System.Collections.Immutable.ImmutableArray<(Kind Prey, int Count)> Quests =
    [
        (Kind.Slime, 4),
        (Kind.Boar, 5),
        (Kind.Wolf, 6),
        (Kind.Skeleton, 6),
        (Kind.Rotking, 1),
    ];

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
        int Wounds = 0
    )
    {
        /// <summary>Level n takes 20 (n - 1)² points of experience.</summary>
        public int Level => Math.Min(LevelMax, 1 + DeterministicMath.ToInt(Math.Floor(Math.Sqrt(Xp / 20))));
    }

    /// <summary>An apple tree.</summary>
    [Table(Durable = false, Range = Sight)]
    public partial record Tree([Key] int Id, [Cell] Position At, bool IsRipe = true);

    /// <summary>Gold on the ground. Each hero has its own, so nobody can take another's.</summary>
    [Table(Durable = false, Range = Sight)]
    public partial record Purse(
        [Key] long Id,
        [Owner] PeerId Player,
        [Cell] Position At,
        int Gold,
        [Private] long UntilMs
    );

    /// <summary>A row of the map, for pages.</summary>
    [Table(Durable = false)]
    public partial record Line([Key] int Y, string Tiles);

    /// <summary>A message for the screen.</summary>
    [Event]
    public partial record News(string Text);

    /// <summary>The border lies at y = 256, in the rock between the valley and the cave.</summary>
    public override int ZoneCells => 32;

    public override int SightRange => Sight;

    public override IReadOnlyList<Module> Modules =>
        [new NpcsModule([.. Monsters.Select(one => new Monster(one))]), new VoiceModule { Range = 16 }];

    protected override IMotion Motion => new ClickToMove(new TopDown { Speed = 6, Map = Valley.Map });

    protected override IReadOnlyList<Area> Areas => [Door("entrance", Valley.Entrance), Door("exit", Valley.Exit)];

    protected override void OnEnter(ReducerContext ctx, Area area) =>
        ctx.Teleport(ctx.Sender, area.Name == "entrance" ? Valley.Exit : Valley.Entrance);

    protected override void OnJoin(ReducerContext ctx)
    {
        if (ctx.FindNpc(ctx.Sender) is { } npc)
        {
            var monster = Monsters.First(one => one.Kind.ToString() == npc.Name);
            Fighters.Put(new Fighter(npc.Id, monster.Kind, monster.Level, monster.Health, monster.Health));
            ctx.Change<ClickToMoveState>(npc.Id, state => state with { BoostPercent = monster.SpeedPercent });
            return;
        }

        var hero = Heroes.Find(ctx.Sender) ?? new Hero(ctx.Sender, Quests[0].Prey, Quests[0].Count);
        Refresh(hero);
        Heroes.Put(hero with { Wounds = 0 });
        // Rejoining neither ends a fight nor skips the pause between two strikes.
        var restsAtMs = hero.Wounds > 0 ? ctx.WorldTimeMs + RestMs : 0;
        Fighters.Put(Fighters.Find(ctx.Sender)! with { ReadyMs = ctx.WorldTimeMs + StrikeMs, RestsAtMs = restsAtMs });
    }

    protected override void OnLeave(ReducerContext ctx)
    {
        if (Heroes.Find(ctx.Sender) is { } hero && Fighters.Find(ctx.Sender) is { } fighter)
            Heroes.Put(hero with { Wounds = fighter.HealthMax - fighter.Health });
        Fighters.Delete(ctx.Sender);
    }

    /// <summary>Eats an apple.</summary>
    [Reducer(Predicted = true)]
    private void Eat(ReducerContext ctx)
    {
        var (hero, fighter) = (HeroOf(ctx), Fighters.Find(ctx.Sender)!);
        if (hero.Apples == 0 || fighter.Health == fighter.HealthMax)
            throw ctx.Reject(hero.Apples == 0 ? "Walk past a tree to pick an apple." : "You are not hungry.");
        Heroes.Put(hero with { Apples = hero.Apples - 1 });
        Heal(fighter, fighter.HealthMax / 2);
    }

    /// <summary>Buys the next sword from the smith.</summary>
    [Reducer(Predicted = true)]
    private void Forge(ReducerContext ctx)
    {
        var hero = HeroOf(ctx);
        var price = 10 * hero.Sword * hero.Sword;
        if (ctx.Here.DistanceTo(Valley.Smith) > 4 || hero.Gold < price)
            throw ctx.Reject($"The smith in the village wants {price} gold for a better sword.");
        Heroes.Put(hero with { Gold = hero.Gold - price, Sword = hero.Sword + 1 });
    }

    /// <summary>Returns to the village, unless the hero is in a fight.</summary>
    [Reducer]
    private void GoHome(ReducerContext ctx)
    {
        if (Fighters.Find(ctx.Sender) is not { Kind: Kind.Hero } fighter || ctx.WorldTimeMs < fighter.RestsAtMs)
            throw ctx.Reject("Not during a fight.");
        ctx.Teleport(ctx.Sender, Valley.Well);
    }

    /// <summary>For the console and tests: gives a hero a level, and a sword that suits it.</summary>
    [Reducer(Internal = true)]
    private void Train(ReducerContext ctx, PeerId player, int level)
    {
        var hero = Heroes.Find(player) ?? throw ctx.Reject("That hero is not in this zone.");
        Heroes.Put(hero = hero with { Xp = 20 * (level - 1) * (level - 1), Sword = 1 + (level / 2) });
        Refresh(hero);
    }

    /// <summary>Heroes collect what they walk over.</summary>
    [Reducer(EveryMs = 250)]
    private void Collect(ReducerContext ctx)
    {
        foreach (var fighter in FightersByKind(Kind.Hero))
        {
            if (ctx.PositionOf(fighter.Id) is not { } at || !ctx.IsLocal(fighter.Id))
                continue;
            var hero = Heroes.Find(fighter.Id)!;
            if (Purses.Nearest(at, 2.5, purse => purse.Player == hero.Player && Purses.IsLocal(purse)) is { } purse)
            {
                Purses.Delete(purse.Id);
                Heroes.Put(hero with { Gold = hero.Gold + purse.Gold });
            }
            else if (hero.Apples < ApplesMax && Trees.Nearest(at, 1.8, tree => tree.IsRipe) is { } tree)
            {
                Trees.Put(tree with { IsRipe = false });
                Heroes.Put(hero with { Apples = hero.Apples + 1 });
            }
        }
    }

    /// <summary>Each zone fills its own part of the map, and keeps it alive.</summary>
    [Reducer(EveryMs = 1_000)]
    private void Grow(ReducerContext ctx)
    {
        if (Lines.Count == 0)
            Populate();
        foreach (var tree in Trees.Rows)
        {
            if (!tree.IsRipe && ((ctx.WorldTimeMs / 1_000) + tree.Id) % (RipeMs / 1_000) == 0 && Trees.IsLocal(tree))
                Trees.Put(tree with { IsRipe = true });
        }

        foreach (var purse in Purses.Rows.Where(purse => purse.UntilMs < ctx.WorldTimeMs && Purses.IsLocal(purse)))
            Purses.Delete(purse.Id);
        Rest(ctx);
        Respawn(ctx);
    }

    private void Populate()
    {
        for (var y = 0; y < Valley.Map.Height; y++)
            Lines.Put(new Line(y, Valley.Lines[y]));
        foreach (var tree in Valley.Map.Find('T').Select((at, i) => new Tree(i, at)).Where(Trees.IsLocal))
            Trees.Put(tree);
        var lairs = Monsters.SelectMany(one => Valley.Map.Find(one.Tile).Select(at => (one.Kind, At: at)));
        foreach (var lair in lairs.Select((one, i) => new Lair(i, one.Kind, one.At)).Where(Lairs.IsLocal))
            Lairs.Put(Lairs.Find(lair.Id) ?? lair);
    }

    /// <summary>Pays a hero for its part in a monster's defeat.</summary>
    private void Reward(ReducerContext ctx, Hero hero, Fighter monster, Position at)
    {
        var (worth, level) = (monster.Level * monster.Level * (monster.Kind == Kind.Rotking ? 8 : 1), hero.Level);
        hero = hero with { Xp = hero.Xp + 4 + worth, Left = hero.Left - (hero.Prey == monster.Kind ? 1 : 0) };
        if (hero.Left == 0)
        {
            var (prey, count) = Quests.FirstOrDefault(quest => quest.Prey > hero.Prey, Quests[^1]);
            hero = hero with { Prey = prey, Left = count, Xp = hero.Xp + (10 * worth), Gold = hero.Gold + (8 * worth) };
            ctx.Emit(new News($"Quest complete! You earn {8 * worth} gold."), to: hero.Player);
        }

        Heroes.Put(hero);
        // The id is random, because each zone would have its own counter.
        var id = (long)(ctx.Random.NextUInt64() >> 11);
        Purses.Put(new Purse(id, hero.Player, at, 1 + ctx.Random.Next(worth + 2), ctx.WorldTimeMs + 60_000));
        if (hero.Level == level)
            return;
        Refresh(hero);
        ctx.Emit(new News($"You have reached level {hero.Level}."), to: hero.Player);
    }

    /// <summary>Gives a hero the health of its level, less its wounds.</summary>
    private void Refresh(Hero hero)
    {
        var healthMax = 40 + (20 * hero.Level);
        Fighters.Put(new Fighter(hero.Player, Kind.Hero, hero.Level, healthMax - hero.Wounds, healthMax));
    }

    private Hero HeroOf(ReducerContext ctx) => Heroes.Find(ctx.Sender) ?? throw ctx.Reject("Only heroes can do that.");

    private static Area Door(string name, Position at) =>
        new(name, Position.At(at.X - 1, at.Y - 1), Position.At(at.X + 1, at.Y + 1));
}
