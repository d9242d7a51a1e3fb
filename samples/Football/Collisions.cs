using System.Numerics;
using static Movement;

/// <summary>Keeps the discs apart, and on the pitch.</summary>
internal static class Collisions
{
    /// <summary>At 1, a disc stops at an obstacle. At 2, it rebounds at its full speed.</summary>
    private const float Rebound = 1.6f;

    /// <summary>Bounces each pair of overlapping discs off each other.</summary>
    public static void Separate(Disc[] discs)
    {
        for (var i = 0; i < discs.Length; i++)
        {
            for (var k = i + 1; k < discs.Length; k++)
            {
                var first = discs[i];
                var second = discs[k];
                if (Vector2.Distance(first.At, second.At) < RadiusOf(first) + RadiusOf(second))
                {
                    discs[i] = Bounce(first, second);
                    discs[k] = Bounce(second, first);
                }
            }
        }
    }

    /// <summary>The ball bounces off the lines and the nets. Players may step over the lines.</summary>
    public static Disc Confine(Disc disc)
    {
        var margin = disc.Id == BallId ? -BallRadius : Pitch.RunOff;
        var toPitch = WayInto(disc.At, Pitch.HalfWidth + margin, Pitch.HalfHeight + margin);
        if (toPitch == Vector2.Zero)
            return disc;

        var toGoals = WayInto(disc.At, Pitch.HalfWidth + Pitch.GoalDepth, Pitch.HalfGoal);
        var back = toPitch.Length() < toGoals.Length() ? toPitch : toGoals;
        var normal = back.Unit();
        var impact = normal * (Rebound * Math.Min(0, Vector2.Dot(disc.Velocity, normal)));
        return disc with { At = disc.At + back, Velocity = disc.Velocity - impact };
    }

    /// <summary>Moves a disc out of another one, and deflects it. The smaller disc yields more.</summary>
    private static Disc Bounce(Disc disc, Disc other)
    {
        var apart = disc.At - other.At;
        var normal = apart.Unit();
        var reach = RadiusOf(disc) + RadiusOf(other);
        var overlap = reach - apart.Length();
        var closingSpeed = Math.Max(0, Vector2.Dot(other.Velocity - disc.Velocity, normal));
        var away = normal * (RadiusOf(other) / reach);
        var impact = away * (Rebound * closingSpeed);
        return disc with { At = disc.At + (away * overlap), Velocity = disc.Velocity + impact };
    }

    /// <summary>The shortest move into a rectangle around the centre spot.</summary>
    private static Vector2 WayInto(Vector2 from, float halfWidth, float halfHeight)
    {
        var x = Math.Clamp(from.X, -halfWidth, halfWidth);
        var y = Math.Clamp(from.Y, -halfHeight, halfHeight);
        return new Vector2(x, y) - from;
    }
}
