using System.Numerics;
using Egregore;
using Egregore.Physics;
using static Battle;
using static Skirmish;
using static Spawning;

/// <summary>Rockets, which fly straight, and grenades, which are rigid bodies that the physics module moves.</summary>
public sealed partial class Explosives(Battlefield battlefield) : GameSystem
{
    private const float RocketTriggerRadius = 0.8f;

    /// <summary>A rocket explodes this far before a wall, so that the wall does not block the blast.</summary>
    private const float WallGap = 0.05f;

    /// <summary>Where a blast would fade to nothing, in radii. So it still has some force at its edge.</summary>
    private const float FadeRadii = 1.3f;

    /// <summary>The row never changes: the server and pages compute the position from the time.</summary>
    [Table(Durable = false)]
    public partial record Rocket([Key(Auto = true)] int Id, int Seat, Vector2 From, Vector2 Velocity, long FiredAtMs);

    /// <summary>It bounces off walls and crates, and explodes when its time is up or it hits an enemy.</summary>
    [Table(Durable = false)]
    public partial record Grenade([Key(Auto = true)] int Id, int Seat, long ExplodesAtMs, RigidBody Body);

    /// <summary>Where a seat's last rocket or grenade exploded.</summary>
    [Table(Durable = false)]
    public partial record Crater([Key] int Seat, Vector2 At);

    /// <summary>A rocket or a grenade has exploded, and left the seat's <see cref="Crater"/>.</summary>
    [Event]
    public partial record Blast(int Seat);

    /// <summary>A seat's grenade has bounced.</summary>
    [Event]
    public partial record Clank(int Seat);

    public static void LaunchRocket(ReducerContext ctx, Fighter shooter, Vector2 from, ushort angle)
    {
        Shooting.Reload(ctx, shooter with { Ammo = shooter.Ammo - 1 }, Tuning.Rocket.ReloadMs);
        var velocity = Directions.OfAngle(angle) * Tuning.Rocket.Speed;
        Rockets.Insert(new Rocket(Id: 0, shooter.Seat, from, velocity, ctx.WorldTimeMs));
    }

    public static void ThrowGrenade(ReducerContext ctx, Fighter thrower, Vector2 from, ushort angle)
    {
        var readyAtMs = Math.Max(thrower.GrenadeAtMs, ctx.WorldTimeMs) + Tuning.Grenade.ReloadMs;
        Shooting.Reload(ctx, thrower with { GrenadeAtMs = readyAtMs }, Workshop.Picked.ReloadMs);
        var body = RigidBody.Sphere(from, radius: 0.2) with
        {
            Velocity = Directions.OfAngle(angle) * Tuning.Grenade.Speed,
            Mass = 0.2f,
            Bounce = 0.6f,
        };
        Grenades.Insert(new Grenade(Id: 0, thrower.Seat, ctx.WorldTimeMs + Tuning.Grenade.FuseMs, body));
    }

    public void FlyRockets(ReducerContext ctx, List<Target> living)
    {
        foreach (var rocket in Rockets.Rows)
        {
            var ageMs = ctx.WorldTimeMs - rocket.FiredAtMs;
            var at = PositionAfter(rocket, ageMs);
            // The length of a tick is rounded down.
            var before = PositionAfter(rocket, Math.Max(0, ageMs - TickMs - 1));
            if (battlefield.Impact(ctx, before, at) is { } impact)
                at = impact - (rocket.Velocity.Unit() * WallGap);
            else if (ageMs < Tuning.Rocket.FuseMs && EnemiesNear(rocket.Seat, at, RocketTriggerRadius, living) is [])
                continue;

            Rockets.Delete(rocket.Id);
            Explode(ctx, rocket.Seat, at, awayFrom: before, living);
        }
    }

    public void BurnFuses(ReducerContext ctx, List<Target> living)
    {
        foreach (var grenade in Grenades.Rows)
        {
            if (ctx.WorldTimeMs >= grenade.ExplodesAtMs)
                Detonate(ctx, grenade, living);
        }
    }

    [OnContact]
    private void Bounce(ReducerContext ctx, Grenade grenade, Contact contact)
    {
        var hit = Fighters.Rows.FirstOrDefault(fighter => fighter.Player == contact.Player);
        if (hit is { Health: > 0 } && hit.Team != Teams.Of(grenade.Seat))
            Detonate(ctx, grenade, Living(ctx));
        else
            ctx.Emit(new Clank(grenade.Seat));
    }

    private void Detonate(ReducerContext ctx, Grenade grenade, List<Target> living)
    {
        Grenades.Delete(grenade.Id);
        var at = grenade.Body.At.XY;
        Explode(ctx, grenade.Seat, at, awayFrom: at, living);
    }

    /// <summary>
    /// Hurts a seat's enemies, unless they are in cover, and throws them and the crates away from a point.
    /// </summary>
    private void Explode(ReducerContext ctx, int seat, Vector2 at, Vector2 awayFrom, List<Target> living)
    {
        var blast = Tuning.Blast;
        Craters.Put(new Crater(seat, at));
        ctx.Emit(new Blast(seat));
        foreach (var enemy in EnemiesNear(seat, at, blast.Radius, living))
        {
            var damage = (int)(blast.Damage * ForceAt(enemy.At));
            if (battlefield.IsClear(ctx, at, enemy.At))
                Injuries.Hurt(ctx, seat, enemy, damage, PushAt(enemy.At, blast.Push));
        }

        Cover.Push(at, blast.Radius, crate => PushAt(crate, blast.CratePush));

        float ForceAt(Vector2 point) => Math.Min(1, FadeRadii - (Vector2.Distance(at, point) / blast.Radius));

        Vector2 PushAt(Vector2 point, float strength) => (point - awayFrom).Unit() * (strength * ForceAt(point));
    }

    private static List<Target> EnemiesNear(int seat, Vector2 at, float radius, List<Target> living) =>
        living.FindAll(target => target.Team != Teams.Of(seat) && Vector2.Distance(at, target.At) < radius);

    private static Vector2 PositionAfter(Rocket rocket, long ageMs) =>
        rocket.From + (rocket.Velocity * (ageMs / 1_000f));
}
