using Egregore;
using static Adventuring;
using static Orchard;

/// <summary>Strikes, wounds and healing, for heroes and monsters alike.</summary>
public sealed partial class Combat : GameSystem
{
    /// <summary>A fight is over after this time without a wound.</summary>
    public const int RestMs = 5_000;

    private const int HealSeconds = 8;
    private const int BossHealSeconds = 100;
    private const int RestTurns = 5;
    private const int BossUrgency = 8;

    // They forgive a strike that the network has made early or late.
    private const int JitterMs = 100;
    private const double ReachSlack = 1;

    public enum Kind : byte
    {
        Hero,
        Slime,
        Boar,
        Wolf,
        Skeleton,
        Rotking,
    }

    /// <summary>A hero or a monster.</summary>
    /// <param name="Id">The player or the NPC. Only its viewers receive the row.</param>
    /// <param name="Kind">What it is.</param>
    /// <param name="Level">Its strength.</param>
    /// <param name="Health">At 0, a monster is gone, and a hero wakes up in the village.</param>
    /// <param name="HealthMax">That of the Rotking grows with each hero who attacks it.</param>
    /// <param name="Strikes">Counts its attacks, so that pages can animate them.</param>
    /// <param name="ReadyMs">When it may attack again.</param>
    /// <param name="RestsAtMs">When its fight is over, and its wounds start to heal.</param>
    [Table(Durable = false)]
    public partial record Fighter(
        [Key, Nearby] PeerId Id,
        Kind Kind,
        int Level,
        int Health,
        int HealthMax,
        byte Strikes = 0,
        [Private] long ReadyMs = 0,
        [Private] long RestsAtMs = 0
    )
    {
        /// <summary>On a slow connection, the boss's health comes first.</summary>
        [Priority]
        public int Urgency => Kind == Kind.Rotking ? BossUrgency : 1;

        /// <summary>In which of several ticks a hero gathers; -1 for a monster.</summary>
        [Index]
        public int Turn => Kind == Kind.Hero ? (int)(Id.Low % Gathering.Turns) : -1;
    }

    public static int DamageOf(Hero hero)
    {
        var strike = Tuning.Strike;
        return strike.Damage + (strike.DamagePerLevel * hero.Level) + (strike.DamagePerSword * hero.Sword);
    }

    /// <summary>Wounds a fighter in this zone. A monster blames the caller.</summary>
    public static void Hurt(ReducerContext ctx, PeerId id, int damage)
    {
        if (Fighters.Find(id) is not { Health: > 0 } target || !ctx.IsLocal(id))
            return;
        if (target.Kind == Kind.Rotking)
            target = BossFight.GrowForAttacker(ctx, target);
        var health = Math.Max(0, target.Health - damage);
        Fighters.Put(target with { Health = health, RestsAtMs = ctx.WorldTimeMs + RestMs });
        if (target.Kind != Kind.Hero)
            Wildlife.Provoke(ctx, target, damage);
        if (health > 0)
            return;

        if (Heroes.Find(id) is { } hero)
            Adventuring.Fall(ctx, hero);
        else
            Wildlife.Defeat(ctx, target);
    }

    public static void Heal(Fighter fighter, int amount) =>
        Fighters.Put(fighter with { Health = Math.Min(fighter.HealthMax, fighter.Health + amount) });

    protected override void OnLeave(ReducerContext ctx) => Fighters.Delete(ctx.Sender);

    /// <summary>One second of healing between fights. Fighters take turns, so that no tick sends all of them.</summary>
    [Reducer(EveryMs = 1_000 / RestTurns)]
    private void Rest(ReducerContext ctx)
    {
        var turn = (ulong)(ctx.WorldTimeMs * RestTurns / 1_000 % RestTurns);
        foreach (var fighter in Fighters.Rows)
        {
            var isWounded = fighter.Health > 0 && fighter.Health < fighter.HealthMax;
            var isDue = fighter.Id.Low % RestTurns == turn && ctx.WorldTimeMs >= fighter.RestsAtMs;
            var seconds = fighter.Kind == Kind.Rotking ? BossHealSeconds : HealSeconds;
            if (isWounded && isDue && ctx.IsLocal(fighter.Id))
                Heal(fighter, fighter.HealthMax / seconds);
        }
    }

    /// <summary>The basic attack of heroes and monsters.</summary>
    [Reducer]
    private void Strike(ReducerContext ctx, PeerId target)
    {
        if (Fighters.Find(ctx.Sender) is not { } attacker || !IsEnemy(attacker, target))
            throw ctx.Reject("That is no enemy.");
        if (ctx.WorldTimeMs < attacker.ReadyMs || !IsInReach(ctx, target))
            return;

        // An early strike counts from when it was due, so the slack does not accumulate.
        var dueMs = Math.Max(attacker.ReadyMs + JitterMs, ctx.WorldTimeMs);
        var readyMs = dueMs + Tuning.Strike.WaitMs - JitterMs;
        Fighters.Put(attacker with { Strikes = (byte)(attacker.Strikes + 1), ReadyMs = readyMs });
        var damage = attacker.Kind == Kind.Hero ? DamageOf(HeroOf(ctx)) : Wildlife.SpeciesOf(attacker.Kind).Damage;
        Hurt(ctx, target, damage);
    }

    private static bool IsEnemy(Fighter attacker, PeerId target) =>
        Fighters.Find(target) is { } other && (attacker.Kind == Kind.Hero) != (other.Kind == Kind.Hero);

    private static bool IsInReach(ReducerContext ctx, PeerId target) =>
        ctx.PositionOf(target)?.DistanceTo(ctx.Here) <= Tuning.Strike.Reach + ReachSlack;
}
