using System.Numerics;
using Egregore;
using Egregore.Physics;
using static Entrants;
using static Racing;

/// <summary>A racer can lunge forward, and knock the racers in its way aside.</summary>
public sealed partial class Shoving : GameSystem
{
    private const int CooldownMs = 1_500;
    private const int VictimStunMs = 500;
    private const float ArmLength = 0.5f;
    private const double Radius = 1.7;

    // Pushes, in units per second.
    private const float Lunge = 3;
    private const float KnockAside = 6;
    private const float KnockAlong = 4;
    private const float KnockUp = 4;

    /// <summary>When a seat's racer can shove again.</summary>
    [Table(Durable = false)]
    public partial record Cooldown([Key] int Seat, long EndsAtMs);

    protected override void OnTick(ReducerContext ctx)
    {
        var race = Racing.Current;
        foreach (var racer in Racers.Rows)
        {
            var mayShove = race.Phase == Phase.Lobby || IsRunning(race, racer);
            if (!mayShove || ctx.Input<CharacterInput>(racer.Player) is not { } input)
                continue;
            if ((input.Buttons & CharacterButtons.Primary) != 0 && !IsCoolingDown(ctx, racer))
                Shove(ctx, racer, HeadingOf(input));
        }
    }

    private static bool IsCoolingDown(ReducerContext ctx, Racer racer) =>
        ctx.WorldTimeMs < Cooldowns.Find(racer.Seat)?.EndsAtMs;

    /// <summary>A racer who stands still shoves towards the finish.</summary>
    private static Vector3 HeadingOf(CharacterInput input)
    {
        var stick = new Vector3(input.X, 0, input.Y);
        return stick == Vector3.Zero ? -Vector3.UnitZ : Vector3.Normalize(stick);
    }

    private static void Shove(ReducerContext ctx, Racer racer, Vector3 heading)
    {
        Vector3 at = ctx.PositionOf(racer.Player)!.Value;
        Cooldowns.Put(new Cooldown(racer.Seat, ctx.WorldTimeMs + CooldownMs));
        ctx.Push(racer.Player, heading * Lunge);
        ctx.Emit(new Stunt(racer.Seat, Deed.Shove));
        foreach (var player in ctx.PeersNear(at + (heading * ArmLength), Radius))
        {
            if (player != racer.Player && Racers.Find(player) is { } victim)
                Knock(ctx, victim, from: at, heading);
        }
    }

    /// <summary>The victim flies up and across the course, so a shove never helps it towards the finish.</summary>
    private static void Knock(ReducerContext ctx, Racer victim, Vector3 from, Vector3 heading)
    {
        var isOnLeft = ctx.PositionOf(victim.Player)!.Value.X < from.X;
        var across = (heading.X * KnockAlong) + (isOnLeft ? -KnockAside : KnockAside);
        ctx.Push(victim.Player, new Vector3(across, KnockUp, 0));
        ctx.Change<CharacterState>(victim.Player, state => state with { StunMs = VictimStunMs });
        ctx.Emit(new Stunt(victim.Seat, Deed.Shoved));
    }
}
