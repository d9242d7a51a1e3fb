using Egregore;
using Egregore.Npcs;

// The rifle (hitscan), rockets (projectiles), damage and knockback.
public sealed partial class Skirmish
{
    private const int RocketReloadMs = 600;
    private const int RocketSpeed = 13;
    private const int RocketLifeMs = 1_000;
    private const float BlastRadius = 2.5f;
    private const float HitRadius = 0.55f;
    private const int JitterMs = 100;
    private const int RespawnMs = 2_500;
    private const int MonsterRespawnMs = 9_000;

    /// <summary>The row never changes: the server and pages compute the position from the time.</summary>
    [Table(Durable = false)]
    public partial record Rocket([Key(Auto = true)] int Id, int Seat, Vec From, Vec Velocity, long FiredAtMs);

    /// <summary>What a seat's fighter respawns with, without a shield, after its player left.</summary>
    [Table(Durable = false)]
    public partial record Wound([Key] int Seat, int Health, int Ammo);

    /// <summary>Where a seat's last rocket or grenade exploded.</summary>
    [Table(Durable = false)]
    public partial record Crater([Key] int Seat, Vec At);

    // Events have no positions: a late input can change those, and the event would then play twice.

    /// <summary>A rifle shot. An angle of 65,536 is a full turn, clockwise from the right.</summary>
    [Event]
    public partial record Shot(int Seat, ushort Angle);

    /// <summary>A rocket or a grenade has exploded, and left the seat's <see cref="Crater"/>.</summary>
    [Event]
    public partial record Blast(int Seat);

    /// <summary>The fighter in one seat has hurt the one in another.</summary>
    [Event]
    public partial record Hit(int By, int Seat, int Damage, bool IsKill);

    /// <summary>A wounded player has disconnected, so the fighter in another seat gets the kill.</summary>
    [Event]
    public partial record Desertion(int By, int Seat);

    /// <summary>
    /// Fires once for each press of a button. Clients predict that a rival holds its input, so a weapon that kept
    /// firing would show shots that never happen.
    /// </summary>
    private void Attack(ReducerContext ctx, Target self, List<Target> living)
    {
        var (shooter, input) = (Fighters.Find(self.Seat)!, ctx.Input<TopDownInput>(self.Player)!.Value);
        var isPressing = input.Buttons != TopDownButtons.None;
        if (isPressing == shooter.IsPressing)
            return;
        Fighters.Put(shooter = shooter with { IsPressing = isPressing });
        if (!IsDue(ctx, shooter.ReloadedAtMs))
            return;
        var angle = (ushort)(input.Aim << 8);
        if (input.Buttons == TopDownButtons.Primary)
            FireRifle(ctx, shooter, self.At, angle, living);
        else if (input.Buttons == TopDownButtons.Secondary && shooter.Ammo > 0)
            Launch(ctx, shooter, self.At, angle);
        else if (input.Buttons == TopDownButtons.Tertiary && IsDue(ctx, shooter.GrenadeAtMs))
            Lob(ctx, shooter, self.At, angle);
    }

    /// <summary>
    /// Fires the rifle with lag compensation, for the replicated game, whose clients draw their rivals in the past.
    /// </summary>
    [Reducer]
    private void Shoot(ReducerContext ctx, ushort angle)
    {
        if (!IsReplicated)
            throw ctx.Reject("With rollback, a shot is an input.");
        if (!IsPlaying || Fighters.Find(Members.Find(ctx.Sender)?.Seat ?? -1) is not { Health: > 0 } shooter)
            throw ctx.Reject("You are not in the fight.");
        if (!IsDue(ctx, shooter.ReloadedAtMs))
            throw ctx.Reject("You are reloading.");
        var seen = Living(ctx).ConvertAll(one => one with { At = Vec.Of(ctx.SeenBySender(one.Player)!.Value) });
        FireRifle(ctx, shooter, Vec.Of(ctx.Here), angle, seen);
    }

    // Jitter can make a shot early. Reload then counts from when it was due, so the rate of fire stays the same.
    private static bool IsDue(ReducerContext ctx, long atMs) => ctx.WorldTimeMs >= atMs - JitterMs;

    private void Reload(ReducerContext ctx, Fighter shooter, int forMs)
    {
        var reloadedAtMs = Math.Max(shooter.ReloadedAtMs, ctx.WorldTimeMs) + forMs;
        Fighters.Put(shooter with { ReloadedAtMs = reloadedAtMs, ShieldUntilMs = 0 });
    }

    private void FireRifle(ReducerContext ctx, Fighter shooter, Vec from, ushort angle, List<Target> targets)
    {
        Reload(ctx, shooter, Rifle.ReloadMs);
        var aim = Vec.OfAngle(angle);
        var range = Impact(ctx, from, from + (aim * Rifle.Range))?.DistanceTo(from) ?? Rifle.Range;
        Target? nearest = null;
        foreach (var target in targets)
        {
            var (along, across) = ((target.At - from).Dot(aim), (target.At - from).Dot(aim.Sideways()));
            if (target.Team != shooter.Team && along >= 0 && along <= range && Math.Abs(across) < HitRadius)
                (nearest, range) = (target, along);
        }

        ctx.Emit(new Shot(shooter.Seat, angle));
        if (nearest is not null)
            Hurt(ctx, shooter.Seat, nearest, Rifle.Damage, push: aim * 3);
        else
            PushCrates(from + (aim * range), radius: 0.1f, _ => aim * 2);
    }

    private void Launch(ReducerContext ctx, Fighter shooter, Vec from, ushort angle)
    {
        Reload(ctx, shooter with { Ammo = shooter.Ammo - 1 }, RocketReloadMs);
        Rockets.Insert(new Rocket(0, shooter.Seat, from, Vec.OfAngle(angle) * RocketSpeed, ctx.WorldTimeMs));
    }

    private void FlyRockets(ReducerContext ctx, List<Target> living)
    {
        foreach (var rocket in Rockets.Rows)
        {
            var ageMs = ctx.WorldTimeMs - rocket.FiredAtMs;
            var at = rocket.From + (rocket.Velocity * (ageMs / 1000f));
            // The length of a tick is rounded down.
            var before = rocket.From + (rocket.Velocity * (Math.Max(0, ageMs - TickMs - 1) / 1000f));
            var team = TeamOf(rocket.Seat);
            if (Impact(ctx, before, at) is { } impact)
                at = impact - (rocket.Velocity.Unit() * 0.05f);
            else if (ageMs < RocketLifeMs && !living.Exists(one => one.Team != team && one.At.DistanceTo(at) < 0.8f))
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
        Craters.Put(new Crater(seat, at));
        ctx.Emit(new Blast(seat));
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
        ctx.Emit(new Hit(by, victim.Seat, damage, IsKill: damage >= victim.Health));
        if (damage >= victim.Health)
        {
            Kill(ctx, by, victim);
            return;
        }

        var hitBy = TeamOf(by) == Team.Monsters ? victim.HitBy : by;
        Fighters.Put(victim with { Health = victim.Health - damage, HitBy = hitBy });
        ctx.Push(victim.Player, push.ToPosition());
    }

    /// <summary>Leaving counts as a death that heals nothing. The last enemy who wounded it gets the kill.</summary>
    private void Forfeit(ReducerContext ctx, Fighter? fighter)
    {
        if (!IsPlaying || fighter is not { Health: > 0 })
            return;
        Wounds.Put(new Wound(fighter.Seat, fighter.Health, fighter.Ammo));
        if (fighter.HitBy is { } by)
            ctx.Emit(new Desertion(by, fighter.Seat));
        if (!Fighters.Contains(fighter.HitBy ?? -1) && !ctx.IsNpc(fighter.Player))
            Score(fighter.Team == Team.Blue ? Team.Red : Team.Blue);
        Kill(ctx, fighter.HitBy, fighter);
    }

    private void Kill(ReducerContext ctx, int? by, Fighter victim)
    {
        AwaitRespawn(ctx, victim with { Deaths = victim.Deaths + 1 });
        if (Fighters.Find(by ?? -1) is not { Team: not Team.Monsters } killer)
            return;
        if (victim.Team == Team.Monsters)
        {
            Give(ctx, killer, Item.Rockets);
            return;
        }

        Fighters.Put(killer with { Kills = killer.Kills + 1 });
        Score(killer.Team);
    }

    private void Score(Team team)
    {
        var round = Rounds.Find(0)!;
        Rounds.Put(team == Team.Blue ? round with { Blue = round.Blue + 1 } : round with { Red = round.Red + 1 });
    }
}
