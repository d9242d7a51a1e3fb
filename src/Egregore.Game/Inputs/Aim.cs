using System.Numerics;
using Egregore.Modules;

namespace Egregore;

/// <summary>
/// Where a player points in the plane, as a field of an input. The client holds it until it is 2 degrees off, so a
/// trembling hand causes no traffic. It is exact whenever a button or a stick changes, so a shot loses no precision.
/// </summary>
/// <example>
/// <code>
/// public readonly record struct Pad(Aim Aim, bool Fire);
///
/// player.Move(new Pad(Aim.Of(0, 1), Fire: true)); // a page: world.move({ aim: 16384, fire: true })
/// var shot = 20 * pad.Aim.Direction;              // in the rules
/// </code>
/// </example>
/// <param name="Angle">65,536 for a turn, clockwise from the right.</param>
public readonly record struct Aim([field: Analog(AnalogKind.Aim)] ushort Angle)
{
    private const double PerRadian = 65_536 / Math.Tau;

    /// <summary>The direction, with a length of 1. It is the same on every machine.</summary>
    public Vector2 Direction =>
        new((float)DeterministicMath.Cos(Angle / PerRadian), (float)DeterministicMath.Sin(Angle / PerRadian));

    /// <summary>The aim along a vector of any length. It is the same on every machine.</summary>
    public static Aim Of(double x, double y) =>
        new((ushort)DeterministicMath.ToInt(Math.Round(DeterministicMath.Atan2(y, x) * PerRadian)));

    /// <inheritdoc cref="Of(double, double)"/>
    public static Aim Of(Vector2 direction) => Of(direction.X, direction.Y);
}
