using System.Numerics;
using Egregore;
using static Battle;
using static Skirmish;
using static Spawning;

/// <summary>The buttons, reloading, and the rifle, which hits at once.</summary>
public sealed partial class Shooting(Battlefield battlefield) : GameSystem
{
    private const int JitterMs = 100;
    private const int AnglePerAimStep = Directions.FullTurn / 256;
    private const float BulletRadius = 0.1f;

    /// <summary>A rifle shot. An angle of 65,536 is a full turn, clockwise from the right.</summary>
    /// <remarks>It has no position: a late input can change that, and the event would then play twice.</remarks>
    [Event]
    public partial record Shot(int Seat, ushort Angle);

    /// <summary>Starts the pause after an attack, and ends the attacker's shield.</summary>
    public static void Reload(ReducerContext ctx, Fighter shooter, int forMs)
    {
        var reloadedAtMs = Math.Max(shooter.ReloadedAtMs, ctx.WorldTimeMs) + forMs;
        Fighters.Put(shooter with { ReloadedAtMs = reloadedAtMs, ShieldUntilMs = 0 });
    }

    /// <summary>
    /// Fires once for each press of a button. Clients predict that a rival holds its input, so a weapon that kept
    /// firing would show shots that never happen.
    /// </summary>
    public void Attack(ReducerContext ctx, Target self, List<Target> living)
    {
        var shooter = Fighters.Find(self.Seat)!;
        var input = ctx.Input<TopDownInput>(self.Player)!.Value;
        var isPressing = input.Buttons != TopDownButtons.None;
        if (isPressing == shooter.IsPressing)
            return;
        shooter = shooter with { IsPressing = isPressing };
        Fighters.Put(shooter);
        if (!IsDue(ctx, shooter.ReloadedAtMs))
            return;

        var angle = (ushort)(input.Aim * AnglePerAimStep);
        if (input.Buttons == TopDownButtons.Primary)
            FireRifle(ctx, shooter, self.At, angle, living);
        else if (input.Buttons == TopDownButtons.Secondary && shooter.Ammo > 0)
            Explosives.LaunchRocket(ctx, shooter, self.At, angle);
        else if (input.Buttons == TopDownButtons.Tertiary && IsDue(ctx, shooter.GrenadeAtMs))
            Explosives.ThrowGrenade(ctx, shooter, self.At, angle);
    }

    // Jitter can make a shot early. Reload then counts from when it was due, so the rate of fire stays the same.
    private static bool IsDue(ReducerContext ctx, long atMs) => ctx.WorldTimeMs >= atMs - JitterMs;

    private void FireRifle(ReducerContext ctx, Fighter shooter, Vector2 from, ushort angle, List<Target> targets)
    {
        var rifle = Workshop.Picked;
        Reload(ctx, shooter, rifle.ReloadMs);
        ctx.Emit(new Shot(shooter.Seat, angle));

        var aim = Directions.OfAngle(angle);
        var impact = battlefield.Impact(ctx, from, from + (aim * rifle.Range));
        var range = impact is { } at ? Vector2.Distance(from, at) : rifle.Range;
        if (FirstInLine(ctx, shooter, from, aim, range, targets) is { } victim)
            Injuries.Hurt(ctx, shooter.Seat, victim, rifle.Damage, aim * Tuning.Bullet.Push);
        else
            Cover.Push(from + (aim * range), BulletRadius, _ => aim * Tuning.Bullet.CratePush);
    }

    /// <summary>The nearest enemy in the line of fire on the shooter's screen, or null.</summary>
    private static Target? FirstInLine(
        ReducerContext ctx,
        Fighter shooter,
        Vector2 from,
        Vector2 aim,
        float range,
        List<Target> targets
    )
    {
        Target? nearest = null;
        foreach (var target in targets)
        {
            if (target.Team == shooter.Team)
                continue;
            var toTarget = ctx.SeenBy(shooter.Player, target.Player)!.Value.XY - from;
            var along = Vector2.Dot(toTarget, aim);
            var across = Vector2.Dot(toTarget, aim.Sideways());
            if (along >= 0 && along <= range && Math.Abs(across) < Tuning.Bullet.HitRadius)
            {
                nearest = target;
                range = along;
            }
        }

        return nearest;
    }
}
