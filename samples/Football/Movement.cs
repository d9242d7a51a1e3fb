using System.Numerics;
using Egregore;
using static Football;
using static Powers;

/// <summary>Moves the players and the ball. Speeds are in units per tick.</summary>
public sealed partial class Movement : GameSystem
{
    public const int BallId = Seating.Seats;
    public const float BallRadius = 0.5f;

    private const float PlayerRadius = 0.75f;
    private const float GiantRadius = 1.5f;

    private const float RunAcceleration = 0.008f;
    private const float SprintAcceleration = 0.013f;

    private const float KickReach = 0.85f;
    private const float KickSpeed = 0.4f;
    private const float CannonSpeed = 0.7f;
    private const int KickCooldownTicks = 20;
    private const int SpinStepsMax = 10;
    private const float SpinStepsPerUnit = 200;

    // The share of its velocity that a disc keeps.
    private const float PlayerDamping = 0.95f;
    private const float BallDamping = 0.988f;
    private const float NetDamping = 0.5f;
    private const float KickDamping = 0.3f;

    /// <summary>The disc of a seat, or the ball, which has no player.</summary>
    [Table(Durable = false)]
    public partial record Disc(
        [Key] int Id,
        [Smooth] Vector2 At,
        Vector2 Velocity,
        int KickTicks,
        Power Power,
        int PowerTicks,
        [Controlled] PeerId Player
    );

    /// <summary>Pages show it at once, even though a rollback may cancel it.</summary>
    [Event]
    public partial record Kick(int Seat);

    public static Disc DiscOf(int id) => Discs.Find(id) ?? AtHome(id, player: default);

    public static Disc AtHome(int id, PeerId player)
    {
        var home = id == BallId ? Vector2.Zero : Pitch.HomeOf(id);
        return new Disc(id, home, Velocity: Vector2.Zero, KickTicks: 0, Power.None, PowerTicks: 0, player);
    }

    public static float RadiusOf(Disc disc)
    {
        if (disc.Id == BallId)
            return BallRadius;
        return disc.Power == Power.Giant ? GiantRadius : PlayerRadius;
    }

    /// <summary>A client predicts its own disc with it, under both kinds of netcode.</summary>
    [Step]
    private Disc Run(Disc disc, Pad pad)
    {
        if (disc.Id == BallId || RatedPlay.IsHalted)
            return disc;
        var acceleration = disc.Power == Power.Sprint ? SprintAcceleration : RunAcceleration;
        var velocity = (disc.Velocity + (pad.Move.Direction * acceleration)) * PlayerDamping;
        var kickTicks = Math.Max(0, disc.KickTicks - 1);
        var powerTicks = Math.Max(0, disc.PowerTicks - 1);
        var power = powerTicks > 0 ? disc.Power : Power.None;
        var moved = new Disc(disc.Id, disc.At + velocity, velocity, kickTicks, power, powerTicks, disc.Player);
        return Collisions.Confine(moved);
    }

    // The server and every client run it, so it reads only public tables.
    protected override void OnTick(ReducerContext ctx)
    {
        if (RatedPlay.IsHalted)
            return;
        // The players, and then the ball.
        var discs = new Disc[Discs.Contains(BallId) ? Discs.Count : Discs.Count + 1];
        var ball = DiscOf(BallId);
        for (var seat = 0; seat < discs.Length - 1; seat++)
        {
            var player = discs[seat] = DiscOf(seat);
            if (!CanKick(player, ball) || ctx.Input<Pad>(player.Player) is not { Kick: true })
                continue;
            ball = KickBall(ctx, player, ball);
            discs[seat] = player with { KickTicks = KickCooldownTicks };
        }

        discs[^1] = Roll(ball);
        Collisions.Separate(discs);
        var isKickOff = Scoring.IsKickOff;
        foreach (var disc in discs)
        {
            if (isKickOff)
                Discs.Put(AtHome(disc.Id, disc.Player) with { Power = disc.Power, PowerTicks = disc.PowerTicks });
            else if (disc != Discs.Find(disc.Id))
                Discs.Put(Collisions.Confine(disc));
        }
    }

    private static bool CanKick(Disc player, Disc ball) =>
        player.KickTicks == 0 && Vector2.Distance(player.At, ball.At) < RadiusOf(player) + KickReach;

    private static Disc KickBall(ReducerContext ctx, Disc player, Disc ball)
    {
        ctx.Emit(new Kick(player.Id));
        // Without a little spin, two bots would kick the ball to and fro for ever.
        var spin = ctx.PredictableRandom.Next(-SpinStepsMax, SpinStepsMax + 1) / SpinStepsPerUnit;
        var aim = (ball.At - player.At).Unit() + new Vector2(0, spin);
        var speed = player.Power == Power.Cannon ? CannonSpeed : KickSpeed;
        return ball with { Velocity = (ball.Velocity * KickDamping) + (aim.Unit() * speed) };
    }

    private static Disc Roll(Disc ball)
    {
        var damping = Pitch.IsInNet(ball.At) ? NetDamping : BallDamping;
        return ball with { At = ball.At + ball.Velocity, Velocity = ball.Velocity * damping };
    }
}
