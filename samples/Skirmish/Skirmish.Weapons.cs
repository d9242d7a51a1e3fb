using Egregore;

// The rifle (hitscan), rockets (projectiles), bites, damage and knockback.
public sealed partial class Skirmish
{
    private const int RocketReloadMs = 600;
    private const int RocketSpeed = 13;
    private const int RocketLifeMs = 1_000;
    private const int BiteRange = 1;
    private const int BiteReloadMs = 600;
    private const float BlastRadius = 2.5f;
    private const float HitRadius = 0.55f;
    private const int JitterMs = 100;
    private const int RespawnMs = 2_500;
    private const int MonsterRespawnMs = 9_000;

    /// <summary>The row never changes: the server and pages compute the position from the time.</summary>
    [Table(Durable = false)]
    public partial record Rocket([Key(Auto = true)] int Id, int Seat, Vec From, Vec Velocity, long FiredAtMs);

    /// <summary>The health with which a seat's fighter respawns, because its player left wounded.</summary>
    [Table(Durable = false, Private = true)]
    public partial record Wound([Key] int Seat, int Health);

    /// <summary>A rifle shot, up to where it ended.</summary>
    [Event]
    public partial record Shot(int Seat, Vec From, Vec To);

    /// <summary>A rocket or a grenade has exploded.</summary>
    [Event]
    public partial record Blast(Vec At);

    /// <summary>The fighter in one seat has hurt the one in another.</summary>
    [Event]
    public partial record Hit(int By, int Seat, Vec At, int Damage, bool IsKill);

    /// <summary>A wounded player has disconnected, so the fighter in another seat gets the kill.</summary>
    [Event]
    public partial record Desertion(int By, int Seat);

    /// <summary>Fires the rifle. An angle of 65,536 is a full turn, clockwise from the right.</summary>
    [Reducer(Predicted = true)]
    private void Shoot(ReducerContext ctx, ushort angle)
    {
        // Only with rollback does a client know where its targets are in this tick.
        if (!UsesRollback && ctx.IsPrediction)
            return;
        var shooter = Reload(ctx, Shooter(ctx), Rifle.ReloadMs);
        var seen = Living(ctx).Select(target => target with { At = SeenBySender(ctx, target) });
        FireRifle(ctx, shooter, Vec.Of(ctx.Here), Vec.OfAngle(angle), seen);
    }

    [Reducer]
    private void Launch(ReducerContext ctx, ushort angle)
    {
        var shooter = Shooter(ctx);
        if (shooter.Ammo == 0)
            throw ctx.Reject("You have no rockets.");
        Reload(ctx, shooter with { Ammo = shooter.Ammo - 1 }, RocketReloadMs);
        Rockets.Insert(
            new Rocket(0, shooter.Seat, Vec.Of(ctx.Here), Vec.OfAngle(angle) * RocketSpeed, ctx.WorldTimeMs)
        );
    }

    [Reducer]
    private void Bite(ReducerContext ctx)
    {
        var (monster, here) = (Shooter(ctx), Vec.Of(ctx.Here));
        if (monster.Team != Team.Monsters)
            throw ctx.Reject("Only monsters bite.");
        Reload(ctx, monster, BiteReloadMs);
        if (Living(ctx).Find(one => one.Team != Team.Monsters && one.At.DistanceTo(here) < BiteRange) is { } prey)
            Hurt(ctx, monster.Seat, prey, damage: 15, push: (prey.At - here).Unit() * 10);
    }

    private Fighter Shooter(ReducerContext ctx)
    {
        if (!IsPlaying || Fighters.Find(Members.Find(ctx.Sender)?.Seat ?? -1) is not { Health: > 0 } shooter)
            throw ctx.Reject("You are not in the fight.");
        // Jitter can make a call early. Reload then counts from when it was due, so the rate of fire stays the same.
        if (ctx.WorldTimeMs < shooter.ReloadedAtMs - JitterMs)
            throw ctx.Reject("You are reloading.");
        return shooter;
    }

    private Fighter Reload(ReducerContext ctx, Fighter shooter, int forMs)
    {
        var reloadedAtMs = Math.Max(shooter.ReloadedAtMs, ctx.WorldTimeMs) + forMs;
        shooter = shooter with { ReloadedAtMs = reloadedAtMs, ShieldUntilMs = 0 };
        Fighters.Put(shooter);
        return shooter;
    }

    private Vec SeenBySender(ReducerContext ctx, Target target)
    {
        var fighter = Fighters.Find(target.Seat)!;
        return fighter.Player != ctx.Sender && ctx.SeenBySender(fighter.Player) is { } seen ? Vec.Of(seen) : target.At;
    }

    private void FireRifle(ReducerContext ctx, Fighter shooter, Vec from, Vec aim, IEnumerable<Target> targets)
    {
        var range = Impact(ctx, from, from + (aim * Rifle.Range))?.DistanceTo(from) ?? Rifle.Range;
        Target? nearest = null;
        foreach (var target in targets.Where(target => target.Team != shooter.Team))
        {
            var (along, across) = ((target.At - from).Dot(aim), (target.At - from).Dot(aim.Sideways()));
            if (along >= 0 && along <= range && Math.Abs(across) < HitRadius)
                (nearest, range) = (target, along);
        }

        ctx.Emit(new Shot(shooter.Seat, from, from + (aim * range)));
        if (nearest is not null)
            Hurt(ctx, shooter.Seat, nearest, Rifle.Damage, push: aim * 3);
        else
            PushCrates(from + (aim * range), radius: 0.1f, _ => aim * 2);
    }

    private void FlyRockets(ReducerContext ctx, List<Target> living)
    {
        foreach (var rocket in Rockets.Rows)
        {
            var ageMs = ctx.WorldTimeMs - rocket.FiredAtMs;
            var at = rocket.From + (rocket.Velocity * (ageMs / 1000f));
            var before = rocket.From + (rocket.Velocity * (Math.Max(0, ageMs - TickMs) / 1000f));
            var enemies = living.Where(target => target.Team != TeamOf(rocket.Seat));
            if (Impact(ctx, before, at) is { } impact)
                at = impact - (rocket.Velocity.Unit() * 0.05f);
            else if (ageMs < RocketLifeMs && !enemies.Any(enemy => enemy.At.DistanceTo(at) < 0.8f))
                continue;

            Rockets.Delete(rocket.Id);
            Explode(ctx, rocket.Seat, at, before, living);
        }
    }

    /// <summary>
    /// Hurts a seat's enemies, unless they are in cover, and throws them and the crates away from a point.
    /// </summary>
    private void Explode(ReducerContext ctx, int seat, Vec at, Vec awayFrom, List<Target> living)
    {
        ctx.Emit(new Blast(at));
        foreach (var enemy in living.Where(one => one.Team != TeamOf(seat) && one.At.DistanceTo(at) < BlastRadius))
        {
            var force = Force(enemy.At);
            var damage = DeterministicMath.ToInt(80 * force);
            if (IsClear(ctx, at, enemy.At))
                Hurt(ctx, seat, enemy, damage, (enemy.At - awayFrom).Unit() * (20 * force));
        }

        PushCrates(at, BlastRadius, crate => (crate - awayFrom).Unit() * (9 * Force(crate)));

        float Force(Vec target) => Math.Min(1, 1.3f - (target.DistanceTo(at) / BlastRadius));
    }

    private void Hurt(ReducerContext ctx, int by, Target target, int damage, Vec push)
    {
        if (Fighters.Find(target.Seat) is not { Health: > 0 } victim || ctx.WorldTimeMs < victim.ShieldUntilMs)
            return;
        ctx.Emit(new Hit(by, victim.Seat, target.At, damage, IsKill: damage >= victim.Health));
        if (damage >= victim.Health)
        {
            Kill(ctx, by, victim, target.At);
            return;
        }

        var hitBy = TeamOf(by) == Team.Monsters ? victim.HitBy : by;
        Fighters.Put(victim with { Health = victim.Health - damage, HitBy = hitBy });
        ctx.Push(victim.Player, push.ToPosition());
    }

    /// <summary>A player who leaves dies, but does not heal. The last enemy who wounded it gets the kill.</summary>
    private void Forfeit(ReducerContext ctx, Fighter? fighter)
    {
        if (!IsPlaying || fighter is not { Health: > 0 })
            return;
        Wounds.Put(new Wound(fighter.Seat, fighter.Health));
        if (fighter.HitBy is { } by)
            ctx.Emit(new Desertion(by, fighter.Seat));
        Kill(ctx, fighter.HitBy, fighter, default);
    }

    private void Kill(ReducerContext ctx, int? by, Fighter victim, Vec at)
    {
        AwaitRespawn(ctx, victim with { Deaths = victim.Deaths + 1 });
        if (Fighters.Find(by ?? -1) is not { Team: not Team.Monsters } killer || Rounds.Find(0) is not { } round)
            return;
        if (victim.Team == Team.Monsters)
        {
            Give(ctx, killer, Item.Rockets, at);
            return;
        }

        Fighters.Put(killer with { Kills = killer.Kills + 1 });
        Rounds.Put(
            killer.Team == Team.Blue ? round with { Blue = round.Blue + 1 } : round with { Red = round.Red + 1 }
        );
    }
}
