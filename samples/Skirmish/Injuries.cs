using System.Numerics;
using Egregore;
using static Battle;
using static Spawning;
using static Teams;

/// <summary>Damage, knockback and kills.</summary>
public sealed partial class Injuries : GameSystem
{
    /// <summary>The fighter in one seat has hurt the one in another.</summary>
    [Event]
    public partial record Hit(int By, int Seat, int Damage, bool IsKill);

    /// <summary>A wounded player has disconnected, so the fighter in another seat gets the kill.</summary>
    [Event]
    public partial record Desertion(int By, int Seat);

    public static void Hurt(ReducerContext ctx, int bySeat, Target target, int damage, Vector2 push)
    {
        if (Fighters.Find(target.Seat) is not { Health: > 0 } victim || ctx.WorldTimeMs < victim.ShieldUntilMs)
            return;
        var isKill = damage >= victim.Health;
        ctx.Emit(new Hit(bySeat, victim.Seat, damage, isKill));
        if (isKill)
        {
            Kill(ctx, victim, killer: Fighters.Find(bySeat));
            return;
        }

        var hitBy = Teams.Of(bySeat) == Team.Monsters ? victim.HitBy : bySeat;
        Fighters.Put(victim with { Health = victim.Health - damage, HitBy = hitBy });
        ctx.Push(victim.Player, push);
    }

    /// <summary>Leaving counts as a death that heals nothing. The last enemy who wounded it gets the kill.</summary>
    public static void Forfeit(ReducerContext ctx, Fighter fighter)
    {
        if (!Referee.IsPlaying || fighter.Health == 0)
            return;
        Wounds.Put(new Wound(fighter.Seat, fighter.Health, fighter.Ammo));
        Fighter? killer = null;
        if (fighter.HitBy is { } bySeat)
        {
            ctx.Emit(new Desertion(bySeat, fighter.Seat));
            killer = Fighters.Find(bySeat);
        }

        if (killer is null && !ctx.IsBot(fighter.Player))
            Referee.Score(fighter.Team == Team.Blue ? Team.Red : Team.Blue);
        Kill(ctx, fighter, killer);
    }

    private static void Kill(ReducerContext ctx, Fighter victim, Fighter? killer)
    {
        Spawning.AwaitRespawn(ctx, victim with { Deaths = victim.Deaths + 1 });
        if (killer is null || killer.Team == Team.Monsters)
            return;
        if (victim.Team == Team.Monsters)
        {
            Supplies.Give(ctx, killer, Supplies.Item.Rockets);
            return;
        }

        Fighters.Put(killer with { Kills = killer.Kills + 1 });
        Referee.Score(killer.Team);
    }
}
