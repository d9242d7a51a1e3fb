using System.Numerics;
using Egregore.Modules;

namespace Egregore;

/// <summary>
/// A thumb stick or four keys, as a field of an input. Pass what the device reports: the client rounds it to 16
/// directions and 3 lengths, with hysteresis, so a trembling thumb causes no traffic.
/// </summary>
/// <example>
/// <code>
/// public readonly record struct Pad(Stick Move, bool Jump);
///
/// player.Move(new Pad(Stick.Of(0.7, -0.7), Jump: false)); // a page: world.move({ move: { x: 90, y: -90 } })
/// var velocity = 8 * pad.Move.Direction;                  // in the rules
/// </code>
/// </example>
/// <param name="X">-127 to 127; positive is right.</param>
/// <param name="Y">-127 to 127; positive is down.</param>
public readonly record struct Stick([field: Analog(AnalogKind.Stick)] sbyte X, sbyte Y)
{
    /// <summary>The tilt, with a length of 0 to 1 whatever a client sends. It is the same on every machine.</summary>
    public Vector2 Direction
    {
        get
        {
            var full = Math.Max(MathF.Sqrt((X * X) + (Y * Y)), sbyte.MaxValue);
            return Egregore.Internal.Substitutes.Vectors.Create(X / full, Y / full);
        }
    }

    /// <summary>The stick with a tilt. A length above 1 counts as 1. It is the same on every machine.</summary>
    public static Stick Of(double x, double y)
    {
        var scale = sbyte.MaxValue / Math.Max(Math.Sqrt((x * x) + (y * y)), 1);
        return new(Round(x * scale), Round(y * scale));

        static sbyte Round(double axis) => (sbyte)DeterministicMath.ToInt(Math.Round(axis));
    }

    /// <inheritdoc cref="Of(double, double)"/>
    public static Stick Of(Vector2 tilt) => Of(tilt.X, tilt.Y);
}
