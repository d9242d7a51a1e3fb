using Egregore;
using Egregore.Npcs;
using static Adventuring;
using static Combat;
using static Orchard;

/// <summary>The life of a monster, from its lair to its defeat. <see cref="Monster"/> is its mind.</summary>
public sealed partial class Wildlife : GameSystem
{
    private const int RespawnMs = 12_000;

    // A monster remembers how much each hero has hurt it, and for longer after a second blow.
    private const string Threat = "threat";
    private const int AnnoyedSeconds = 30;
    private const int EnragedSeconds = 120;

    /// <summary>A monster's home. It has a new one soon after the last was defeated.</summary>
    [Table(Private = true)]
    public partial record Lair(
        [Key] int Id,
        Kind Kind,
        [Cell] Position At,
        [Index] PeerId Monster = default,
        long RespawnsAtMs = 0
    );

    public static Species SpeciesOf(Kind kind) => Tuning.Monsters.First(species => species.Kind == kind);

    public static void DigLairs()
    {
        var id = 0;
        foreach (var species in Tuning.Monsters)
        {
            foreach (var at in Valley.LairsOf(species.Kind))
            {
                var lair = new Lair(id++, species.Kind, at);
                if (Lairs.IsLocal(lair) && !Lairs.Contains(lair.Id))
                    Lairs.Put(lair);
            }
        }
    }

    public static void Respawn(ReducerContext ctx)
    {
        foreach (var lair in LairsByMonster(default))
        {
            if (ctx.WorldTimeMs >= lair.RespawnsAtMs && Lairs.IsLocal(lair))
                Lairs.Put(lair with { Monster = ctx.Spawn(lair.Kind.ToString(), at: lair.At) });
        }
    }

    public static double ThreatOfCaller(ReducerContext ctx, Fighter monster) =>
        ctx.Recall(monster.Id, Threat, ctx.Sender)?.Value ?? 0;

    public static void Provoke(ReducerContext ctx, Fighter monster, int damage)
    {
        var threat = ThreatOfCaller(ctx, monster);
        var seconds = threat > 0 ? EnragedSeconds : AnnoyedSeconds;
        ctx.Remember(monster.Id, Threat, ctx.Sender, threat + damage, seconds: seconds);
    }

    public static void Defeat(ReducerContext ctx, Fighter monster)
    {
        RewardAttackers(ctx, monster);
        ctx.Despawn(monster.Id);
        foreach (var lair in LairsByMonster(monster.Id))
            Lairs.Put(lair with { Monster = default, RespawnsAtMs = ctx.WorldTimeMs + RespawnMs });
        if (monster.Kind == Kind.Rotking)
            ctx.Emit(new News("The Rotking has fallen!"));
    }

    protected override void OnJoin(ReducerContext ctx)
    {
        if (ctx.FindNpc(ctx.Sender) is not { } npc)
            return;
        var species = Tuning.Monsters.First(candidate => candidate.Kind.ToString() == npc.Name);
        Fighters.Put(new Fighter(npc.Id, species.Kind, species.Level, species.Health, HealthMax: species.Health));
        ctx.Change<ClickToMoveState>(npc.Id, state => state with { BoostPercent = species.SpeedPercent });
    }

    /// <summary>Everybody who has hurt the monster, and is still here, gets the full reward.</summary>
    private static void RewardAttackers(ReducerContext ctx, Fighter monster)
    {
        var species = SpeciesOf(monster.Kind);
        var at = ctx.PositionOf(monster.Id)!.Value;
        foreach (var attacker in ctx.MemoriesOf(monster.Id).Select(memory => memory.About).ToArray())
        {
            if (!ctx.IsLocal(attacker) || ctx.PositionOf(attacker) is null)
                continue;
            Adventuring.Reward(ctx, Heroes.Find(attacker)!, species);
            Gathering.DropPurse(ctx, attacker, at, species.Worth);
        }
    }
}
