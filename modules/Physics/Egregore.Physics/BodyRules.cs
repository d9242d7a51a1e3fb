using System.ComponentModel;
using System.Numerics;

namespace Egregore.Physics;

/// <summary>What happens to bodies outside of the solver. Both kinds of netcode apply these rules.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class BodyRules
{
    // A player cannot move a body that it would push more slowly. In units a second.
    private const double PushSpeedMin = 0.2;

    // The gravity that presses bodies onto the floor of a top-down game.
    private const double FloorGravity = 10;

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
