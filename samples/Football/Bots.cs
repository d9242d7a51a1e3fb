using System.Numerics;
using Egregore;
using static Football;
using static Movement;

/// <summary>Plays the free seats, and for dropped players. Every client runs it, so it costs no traffic.</summary>
public sealed partial class Bots : GameSystem
{
    private const int FirstDefenderSeat = 2;
    private const float DefendedRadius = 9;
    private const float RunUp = 1.8f;
    private const float DeadZone = 0.3f;
    private const float NearTouchlineY = Pitch.HalfHeight - 1;

    /// <summary>The cosine of the widest angle by which a kick may miss the middle of the goal.</summary>
    private const float AlignmentMin = 0.85f;

    /// <summary>The share of the ball's sideways movement that a waiting defender follows.</summary>
    private const float Tracking = 0.25f;

    [Bot]
    private Pad? Think(ReducerContext ctx, PeerId player) =>
        DiscsByPlayer(player).FirstOrDefault() is { } disc ? Chase(disc, DiscOf(BallId)) : null;

    /// <summary>Gets behind the ball, and kicks it at the goal or off the touchline.</summary>
    private static Pad Chase(Disc bot, Disc ball)
    {
        var toGoal = (Pitch.TargetOf(bot.Id) - ball.At).Unit();
        var isAimed = Vector2.Dot((ball.At - bot.At).Unit(), toGoal) > AlignmentMin;
        var attackAt = isAimed ? ball.At : ball.At - (toGoal * RunUp);
        var way = (GuardPost(bot, ball) ?? attackAt) - bot.At;
        var stick = Stick.Of(Toward(way.X), Toward(way.Y));
        return new Pad(stick, Kick: isAimed || Math.Abs(ball.At.Y) > NearTouchlineY);
    }

    /// <summary>Where a defender waits while the ball is far away; null if the bot should attack.</summary>
    private static Vector2? GuardPost(Disc bot, Disc ball)
    {
        var home = Pitch.HomeOf(bot.Id);
        if (bot.Id < FirstDefenderSeat || Vector2.Distance(home, ball.At) <= DefendedRadius)
            return null;
        return home + new Vector2(0, ball.At.Y * Tracking);
    }

    private static int Toward(float distance) => Math.Abs(distance) < DeadZone ? 0 : Math.Sign(distance);
}
