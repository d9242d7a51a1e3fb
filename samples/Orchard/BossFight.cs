using Egregore;
using static Adventuring;
using static Combat;
using static Orchard;

/// <summary>What sets the Rotking apart from other monsters.</summary>
public sealed partial class BossFight : GameSystem
{
    private const int HealthPerAttacker = 1_000;
    private const int HeroesPerRoot = 4;

    /// <summary>The Rotking's roots are about to break through the ground here.</summary>
    [Event]
    public partial record Roots(Position At, double Radius, int DelayMs);

    /// <summary>The Rotking gains health when the caller first attacks it, so a crowd has a real fight too.</summary>
    public static Fighter GrowForAttacker(ReducerContext ctx, Fighter boss)
    {
        if (Wildlife.ThreatOfCaller(ctx, boss) > 0)
            return boss;
        return boss with { Health = boss.Health + HealthPerAttacker, HealthMax = boss.HealthMax + HealthPerAttacker };
    }

    /// <summary>The Rotking calls up roots under some of the heroes around it.</summary>
    [Reducer]
    private void Summon(ReducerContext ctx)
    {
        if (Fighters.Find(ctx.Sender) is not { Kind: Kind.Rotking })
            throw ctx.Reject("Only the Rotking can do that.");
        var roots = Tuning.Roots;
        var heroes = ctx.PeersNear(ctx.Here, roots.Range).Where(Heroes.Contains).ToArray();
        for (var i = 0; i < heroes.Length; i += HeroesPerRoot)
        {
            var at = ctx.PositionOf(ctx.Random.Pick(heroes))!.Value;
            ctx.Emit(new Roots(at, roots.Radius, roots.DelayMs), at, SightUnits);
            ctx.Schedule(Calls.Erupt(at), ctx.WorldTimeMs + roots.DelayMs);
        }
    }

    [Reducer(Internal = true)]
    private void Erupt(ReducerContext ctx, Position at)
    {
        foreach (var hero in ctx.PeersNear(at, Tuning.Roots.Radius).Where(Heroes.Contains))
            Combat.Hurt(ctx, hero, Tuning.Roots.Damage);
    }
}
