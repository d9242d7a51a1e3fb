using Egregore;
using static Skirmish;
using static Teams;

/// <summary>Brings fighters into the arena, and back after a death.</summary>
public sealed partial class Spawning(Battlefield battlefield) : GameSystem
{
    /// <summary>A player, a bot or a monster in a round. It is dead at 0 health.</summary>
    [Table(Durable = false)]
    public partial record Fighter(
        [Key] int Seat,
        PeerId Player,
        Team Team,
        int Health = 0,
        int Ammo = 0,
        int Kills = 0,
        int Deaths = 0,
        long ReloadedAtMs = 0,
        long RespawnAtMs = 0,
        long ShieldUntilMs = 0,
        long BoostUntilMs = 0,
        int? HitBy = null,
        long GrenadeAtMs = 0,
        bool IsPressing = false,
        bool HasJoinedLeaders = false
    );

    /// <summary>What a seat's fighter respawns with, without a shield, after its player left.</summary>
    [Table(Durable = false)]
    public partial record Wound([Key] int Seat, int Health, int Ammo);

    public static void AwaitRespawn(ReducerContext ctx, Fighter fighter)
    {
        var waitMs = fighter.Team == Team.Monsters ? Tuning.Monster.RespawnMs : Tuning.Player.RespawnMs;
        Fighters.Put(fighter with { Health = 0, RespawnAtMs = ctx.WorldTimeMs + waitMs });
        ctx.Change<TopDownState>(fighter.Player, state => state with { StunMs = waitMs });
    }

    public void Spawn(ReducerContext ctx, Fighter fighter, Wound? wound = null)
    {
        BotControl.Forget(fighter.Seat);
        ctx.Teleport(fighter.Player, battlefield.SpawnPoint(fighter.Seat));
        ctx.Change<TopDownState>(fighter.Player, state => state with { StunMs = 0, BoostPercent = 0 });

        var isMonster = fighter.Team == Team.Monsters;
        var hasShield = !isMonster && wound is null;
        Fighters.Put(
            fighter with
            {
                Health = isMonster ? Tuning.Monster.Health : wound?.Health ?? Tuning.Player.Health,
                Ammo = wound?.Ammo ?? Tuning.Player.Ammo,
                ShieldUntilMs = hasShield ? ctx.WorldTimeMs + Tuning.Player.ShieldMs : 0,
                BoostUntilMs = 0,
                HitBy = null,
                GrenadeAtMs = ctx.WorldTimeMs + Tuning.Grenade.ReloadMs - Tuning.Player.RespawnMs,
            }
        );
    }

    protected override void OnTick(ReducerContext ctx)
    {
        if (!Referee.IsFighting(ctx))
            return;
        foreach (var fighter in Fighters.Rows)
        {
            // A disconnected player has no position.
            if (ctx.PositionOf(fighter.Player) is null)
                Injuries.Forfeit(ctx, fighter);
            else if (fighter.Health == 0 && ctx.WorldTimeMs >= fighter.RespawnAtMs)
                Respawn(ctx, fighter);
            else if (fighter.BoostUntilMs != 0 && ctx.WorldTimeMs >= fighter.BoostUntilMs)
                Supplies.EndBoost(ctx, fighter);
        }
    }

    private void Respawn(ReducerContext ctx, Fighter fighter)
    {
        Spawn(ctx, fighter, Wounds.Find(fighter.Seat));
        Wounds.Delete(fighter.Seat);
    }
}
