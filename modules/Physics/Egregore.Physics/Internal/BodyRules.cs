using System.ComponentModel;
using System.Numerics;

namespace Egregore.Physics.Internal;

/// <summary>What happens to bodies outside of the solver. Both kinds of netcode apply these rules.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class BodyRules
{
    // A player cannot move a body that it would push more slowly. In units a second.
    private const double PushSpeedMin = 0.2;

    // The gravity that presses bodies onto the floor of a top-down game.
    private const double FloorGravity = 10;

    // A body falls asleep when it has been slower than this for so long. In units and radians a second.
    private const double RestSpeedMax = 0.15;
    private const double RestSpinMax = 0.3;
    private const double RestSeconds = 0.4;

    // In weaker gravity the rest speed shrinks, or a body would fall asleep at the top of its arc.
    private const double UsualGravity = 20;

    /// <summary>The speed below which a body rests, in units a second.</summary>
    public static double RestSpeed(double gravity) =>
        RestSpeedMax * (gravity is > 0 and < UsualGravity ? gravity / UsualGravity : 1);

    /// <summary>Whether a body rests at a speed and a spin, in units and radians a second.</summary>
    public static bool Rests(double speed, double spin, double gravity) =>
        speed < RestSpeed(gravity) && spin < RestSpinMax;

    /// <summary>Whether a body that has rested for some steps of this length falls asleep.</summary>
    public static bool FallsAsleep(int steps, double seconds) => steps * seconds > RestSeconds;

    /// <summary>The speed at which a player pushes a body; 0 if that is too heavy.</summary>
    public static double PushSpeed(double playerSpeed, double mass) =>
        playerSpeed / (1 + mass) is var speed and >= PushSpeedMin ? speed : 0;

    /// <summary>A velocity that has at least some speed along a direction of length 1.</summary>
    public static Vector3 Pushed(Vector3 velocity, Vector3 direction, double speed)
    {
        var added = Math.Max(0, speed - new Vec(velocity).Dot(new Vec(direction)));
        return (new Vec(velocity) + (new Vec(direction) * added)).ToFloats();
    }

    /// <summary>A velocity or a spin after some time.</summary>
    /// <param name="value">The solver's result.</param>
    /// <param name="damping">Per second. A body coasts its speed divided by this, at any length of a step.</param>
    /// <param name="floorFriction">For a top-down game, whose floor the solver lacks; otherwise 0.</param>
    /// <param name="seconds">The time that the solver has covered.</param>
    public static Vector3 Slowed(Vector3 value, double damping, double floorFriction, double seconds)
    {
        var length = (new Vec(value).Length * (1 - (damping * seconds))) - (floorFriction * FloorGravity * seconds);
        return new Vec(value).Limited(Math.Max(0, length)).ToFloats();
    }
}
