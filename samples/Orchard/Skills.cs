using System.Numerics;
using Egregore;
using Egregore.Npcs;
using static Adventuring;
using static Combat;
using static Orchard;

/// <summary>The dash, and the attacks that heroes learn as they gain levels.</summary>
public sealed partial class Skills : GameSystem
{
    private const float WhirlPush = 14;
    private const float BoltRadius = 1;

    // A push carries a hero a sixth of its velocity.
    private const float PushPerTile = 6;

    /// <summary>A hero's skill has struck everything within a radius of a line.</summary>
    [Event]
    public partial record Blast(Position From, Position To, double Radius);

    /// <summary>Strikes all monsters around the hero, and throws them back.</summary>
    [Reducer]
    private void Whirl(ReducerContext ctx)
    {
        var hero = HeroOf(ctx);
        var whirl = Tuning.Skills.Whirl;
        if (hero.Level < whirl.Level)
            throw ctx.Reject($"You learn to whirl at level {whirl.Level}.");
        Heroes.Put(hero with { WhirlMs = StartCooldown(ctx, whirl, hero.WhirlMs) });

        var here = ctx.Here;
        ctx.Emit(new Blast(here, here, whirl.Range), here, SightUnits);
        foreach (var monster in ctx.PeersNear(here, whirl.Range).Where(ctx.IsNpc))
        {
            if (Fighters.Find(monster) is { Kind: not Kind.Rotking } && ctx.PositionOf(monster) is { } at)
                ctx.Push(monster, Direction(here.XY, at.XY) * WhirlPush);
            Combat.Hurt(ctx, monster, DamageWith(whirl, hero));
        }
    }

    /// <summary>Pierces all monsters in a line, up to the first wall.</summary>
    [Reducer]
    private void Bolt(ReducerContext ctx, Position aim)
    {
        var hero = HeroOf(ctx);
        var bolt = Tuning.Skills.Bolt;
        if (hero.Level < bolt.Level)
            throw ctx.Reject($"You learn the bolt at level {bolt.Level}.");
        Heroes.Put(hero with { BoltMs = StartCooldown(ctx, bolt, hero.BoltMs) });

        var here = ctx.Here.XY;
        var farthest = here + (Direction(here, aim.XY) * bolt.Range);
        var end = Valley.Map.Raycast(here, farthest) ?? farthest;
        ctx.Emit(new Blast(here, end, BoltRadius), here, SightUnits);
        foreach (var monster in ctx.PeersAlong(here, end, BoltRadius).Where(ctx.IsNpc))
            Combat.Hurt(ctx, monster, DamageWith(bolt, hero));
    }

    /// <summary>Leaps toward a point. It is predicted, so the hero does not wait for the server.</summary>
    [Reducer(Predicted = true)]
    private void Dash(ReducerContext ctx, Position aim)
    {
        var hero = HeroOf(ctx);
        var dash = Tuning.Skills.Dash;
        Heroes.Put(hero with { DashMs = StartCooldown(ctx, dash, hero.DashMs) });

        // Otherwise, the hero would walk back to a destination that it has passed.
        ctx.Change<ClickToMoveState>(ctx.Sender, state => state.Stopped);
        ctx.Push(ctx.Sender, Direction(ctx.Here.XY, aim.XY) * dash.Range * PushPerTile);
    }

    /// <summary>Returns when the skill is ready again, or rejects the call if it is not ready now.</summary>
    private static long StartCooldown(ReducerContext ctx, SkillStats skill, long readyMs)
    {
        if (ctx.WorldTimeMs < readyMs)
            throw ctx.Reject("Not ready yet.");
        return ctx.WorldTimeMs + skill.WaitMs;
    }

    private static int DamageWith(SkillStats skill, Hero hero) => DamageOf(hero) * skill.DamagePercent / 100;

    private static Vector2 Direction(Vector2 from, Vector2 to) =>
        from == to ? Vector2.Zero : Vector2.Normalize(to - from);
}
