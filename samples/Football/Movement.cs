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
    private const int TeamSizeMin = 2;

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

    /// <summary>The disc of a seat, or the ball.</summary>
    [Table(Durable = false)]
    public partial record Disc(
        [Key] int Id,
        [Smooth] Vector2 At,
        Vector2 Velocity,
        int KickTicks,
        Power Power,
        int PowerTicks
    );

    /// <summary>Pages show it at once, even though a rollback may cancel it.</summary>
    [Event]
    public partial record Kick(int Seat);

    public static Disc DiscOf(int id) => Discs.Find(id) ?? AtHome(id);

    public static Disc AtHome(int id)
    {
        var home = id == BallId ? Vector2.Zero : Pitch.HomeOf(id);
        return new Disc(id, home, Velocity: Vector2.Zero, KickTicks: 0, Power.None, PowerTicks: 0);
    }

    public static float RadiusOf(Disc disc)
    {
        if (disc.Id == BallId)
            return BallRadius;
        return disc.Power == Power.Giant ? GiantRadius : PlayerRadius;
    }

    // The server and every client run it, so it reads only public tables.
    protected override void OnTick(ReducerContext ctx)
    {
        if (RatedPlay.IsHalted)
            return;
        var pads = ReadPads(ctx);
        var seats = SeatsInPlay(pads);
        for (var unused = seats; unused < Seating.Seats; unused++)
            Discs.Delete(unused);

        var discs = Advance(ctx, pads, seats);
        Collisions.Separate(discs);
        var isKickOff = Scoring.IsKickOff;
        foreach (var disc in discs)
            Discs.Put(isKickOff ? AtHome(disc.Id) : Collisions.Confine(disc));
    }

    /// <summary>The input of each seat, or null where a bot plays.</summary>
    private static Pad?[] ReadPads(ReducerContext ctx)
    {
        var pads = new Pad?[Seating.Seats];
        if (RatedPlay.IsRated)
        {
            // No bot plays for a rated player who is away.
            for (var seat = 0; seat < RatedPlay.Players; seat++)
                pads[seat] = new Pad();
        }

        foreach (var (player, pad) in ctx.Inputs<Pad>())
            pads[Seating.SeatOf(player)] = pad;
        return pads;
    }

    /// <summary>Both teams have the same size.</summary>
    private static int SeatsInPlay(Pad?[] pads)
    {
        var lastSeat = Array.FindLastIndex(pads, pad => pad is not null);
        var teamSize = Math.Max(TeamSizeMin, (lastSeat / Seating.TeamCount) + 1);
        return teamSize * Seating.TeamCount;
    }

    /// <summary>The players and then the ball, one tick later. They may overlap.</summary>
    private static Disc[] Advance(ReducerContext ctx, Pad?[] pads, int seats)
    {
        var discs = new Disc[seats + 1];
        var ball = DiscOf(BallId);
        for (var seat = 0; seat < seats; seat++)
        {
            var player = DiscOf(seat);
            var pad = pads[seat] ?? Bots.Think(player, ball);
            var kicks = pad.Kick && CanKick(player, ball);
            if (kicks)
                ball = KickBall(ctx, player, ball);
            discs[seat] = Run(player, pad.Move, kicks);
        }

        discs[seats] = Roll(ball);
        return discs;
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

    private static Disc Run(Disc player, Stick stick, bool hasKicked)
    {
        var acceleration = player.Power == Power.Sprint ? SprintAcceleration : RunAcceleration;
        var velocity = (player.Velocity + (stick.Direction * acceleration)) * PlayerDamping;
        var kickTicks = hasKicked ? KickCooldownTicks : Math.Max(0, player.KickTicks - 1);
        var powerTicks = Math.Max(0, player.PowerTicks - 1);
        var power = powerTicks > 0 ? player.Power : Power.None;
        return new Disc(player.Id, player.At + velocity, velocity, kickTicks, power, powerTicks);
    }

    private static Disc Roll(Disc ball)
    {
        var damping = Pitch.IsInNet(ball.At) ? NetDamping : BallDamping;
        return ball with { At = ball.At + ball.Velocity, Velocity = ball.Velocity * damping };
    }
}
