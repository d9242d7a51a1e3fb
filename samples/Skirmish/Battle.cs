using System.Numerics;
using Egregore;
using static Spawning;
using static Teams;

/// <summary>
/// One tick of the fight. All its steps share one list of the living, so a fighter who dies in this tick still attacks,
/// and the order of the seats decides no duel.
/// </summary>
public sealed class Battle(Shooting shooting, Explosives explosives, BotControl bots) : GameSystem
{
    /// <summary>A fighter that is alive and connected, with its newest position.</summary>
    public sealed record Target(int Seat, PeerId Player, Team Team, Vector2 At);

    public static List<Target> Living(ReducerContext ctx)
    {
        var living = new List<Target>(Fighters.Count);
        foreach (var fighter in Fighters.Rows)
        {
            if (fighter.Health > 0 && ctx.PositionOf(fighter.Player) is { } at)
                living.Add(new Target(fighter.Seat, fighter.Player, fighter.Team, at.XY));
        }

        return living;
    }

    /// <summary>The first player or bot that is within a distance of a point on both axes, or null.</summary>
    public static Target? FindInSquare(List<Target> living, Vector2 centre, float reach)
    {
        for (var i = 0; i < living.Count; i++)
        {
            var target = living[i];
            var isInside = Math.Abs(target.At.X - centre.X) < reach && Math.Abs(target.At.Y - centre.Y) < reach;
            if (isInside && target.Team != Team.Monsters)
                return target;
        }

        return null;
    }

    // The server and every client run it, so it reads only public tables. Browsers repeat it in each rollback, so the
    // code that runs in every tick avoids LINQ.
    protected override void OnTick(ReducerContext ctx)
    {
        if (!Referee.IsFighting(ctx))
            return;
        var living = Living(ctx);
        Doorways.Open(ctx, living);
        Supplies.Collect(ctx, living);
        explosives.FlyRockets(ctx, living);
        explosives.BurnFuses(ctx, living);
        foreach (var fighter in living)
        {
            if (fighter.Team != Team.Monsters)
                shooting.Attack(ctx, fighter, living);
            bots.Observe(ctx, fighter, living);
        }
    }
}
