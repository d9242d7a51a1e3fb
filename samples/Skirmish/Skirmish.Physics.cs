using Egregore;
using Egregore.Physics;

// Crates and grenades are rigid bodies. The physics module moves them, and lets players push them.
public sealed partial class Skirmish
{
    private const int GrenadeReloadMs = 4_000;
    private const int GrenadeFuseMs = 1_200;
    private const int GrenadeSpeed = 11;
    private const float CrateSize = 0.9f;

    /// <summary>Cover that can be pushed. Its key is new in each round, so that pages do not slide it back.</summary>
    [Table(Durable = false)]
    public partial record Crate([Key(Auto = true)] int Id, RigidBody Body);

    /// <summary>It bounces off walls and crates, and explodes when its time is up or it hits an enemy.</summary>
    [Table(Durable = false)]
    public partial record Grenade([Key(Auto = true)] int Id, int Seat, long ExplodesAtMs, RigidBody Body);

    /// <summary>A seat's grenade has bounced.</summary>
    [Event]
    public partial record Clank(int Seat);

    private void Lob(ReducerContext ctx, Fighter thrower, Vec from, ushort angle)
    {
        var readyAtMs = Math.Max(thrower.GrenadeAtMs, ctx.WorldTimeMs) + GrenadeReloadMs;
        Reload(ctx, thrower with { GrenadeAtMs = readyAtMs }, Rifle.ReloadMs);
        var body = RigidBody.Sphere(from.ToPosition(), radius: 0.2) with
        {
            Velocity = (Vec.OfAngle(angle) * GrenadeSpeed).ToPosition(),
            Mass = 0.2f,
            Bounce = 0.6f,
        };
        Grenades.Insert(new Grenade(0, thrower.Seat, ctx.WorldTimeMs + GrenadeFuseMs, body));
    }

    [OnContact]
    private void Bounce(ReducerContext ctx, Grenade grenade, Contact contact)
    {
        var hit = Fighters.Rows.FirstOrDefault(fighter => fighter.Player == contact.Player);
        if (hit is { Health: > 0 } && hit.Team != TeamOf(grenade.Seat))
            Explode(ctx, grenade, Living(ctx));
        else
            ctx.Emit(new Clank(grenade.Seat));
    }

    private void BurnFuses(ReducerContext ctx, List<Target> living)
    {
        foreach (var grenade in Grenades.Rows)
        {
            if (ctx.WorldTimeMs >= grenade.ExplodesAtMs)
                Explode(ctx, grenade, living);
        }
    }

    private void Explode(ReducerContext ctx, Grenade grenade, List<Target> living)
    {
        Grenades.Delete(grenade.Id);
        Explode(ctx, grenade.Seat, Vec.Of(grenade.Body.At), Vec.Of(grenade.Body.At), living);
    }

    private void PlaceCrates()
    {
        foreach (var crate in Crates.Rows)
            Crates.Delete(crate.Id);
        foreach (var at in Level.Find('c'))
            Crates.Insert(new Crate(0, RigidBody.Box(at, CrateSize, CrateSize) with { IsAsleep = true }));
    }

    /// <summary>Gives the crates near a point an impulse, which depends on a crate's centre.</summary>
    private void PushCrates(Vec at, float radius, Func<Vec, Vec> impulse)
    {
        foreach (var crate in Crates.Rows)
        {
            if (MayTouch(crate, at, radius) && crate.Body.DistanceTo(at.ToPosition()) < radius)
                Crates.Put(crate with { Body = crate.Body.Push(impulse(Vec.Of(crate.Body.At)).ToPosition()) });
        }
    }

    /// <summary>A cheap test against a circle, which spares most crates the exact one.</summary>
    private static bool MayTouch(Crate crate, Vec centre, float radius) =>
        Vec.Of(crate.Body.At).DistanceTo(centre) < radius + CrateSize;
}
