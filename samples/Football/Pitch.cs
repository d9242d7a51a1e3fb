using System.Numerics;

/// <summary>The measurements of the pitch, in units. The centre spot is at 0, 0.</summary>
public static class Pitch
{
    public const float HalfWidth = 20;
    public const float HalfHeight = 11;
    public const float HalfGoal = 3.5f;
    public const float GoalDepth = 1.5f;

    /// <summary>How far players may step over the lines.</summary>
    public const float RunOff = 1.5f;

    private const float NetX = HalfWidth + 1;

    /// <summary>Where each of red's four players starts. Blue stands opposite.</summary>
    private static readonly Vector2[] RedHomes = [new(5, 0), new(15, 0), new(10, -5), new(10, 5)];

    public static Vector2 HomeOf(int seat)
    {
        var home = RedHomes[seat / Seating.TeamCount];
        return Seating.IsBlue(seat) ? -home : home;
    }

    /// <summary>The middle of the goal that a seat attacks.</summary>
    public static Vector2 TargetOf(int seat) => new(Seating.IsBlue(seat) ? HalfWidth : -HalfWidth, 0);

    public static bool IsInNet(Vector2 at) => Math.Abs(at.X) > NetX;
}
