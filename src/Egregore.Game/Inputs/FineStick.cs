using System.Numerics;
using Egregore.Modules;

namespace Egregore;

/// <summary>
/// A <see cref="Stick"/> for steering with a mouse. The client rounds it to 192 directions and 3 lengths, and holds it
/// until it is 2 degrees off at full tilt, so a trembling hand causes no traffic. A turn costs more than a stick's.
/// </summary>
/// <example>
/// <code>
/// public readonly record struct Pad(FineStick Move, bool Split);
///
/// player.Move(new Pad(FineStick.Of(1, -0.1), Split: false)); // a page: world.move({ move: { x: 126, y: -13 } })
/// var velocity = 8 * pad.Move.Direction;                     // in the rules
/// </code>
/// </example>
/// <param name="X">-127 to 127; positive is right.</param>
/// <param name="Y">-127 to 127; positive is down.</param>
public readonly record struct FineStick([field: Analog(AnalogKind.FineStick)] sbyte X, sbyte Y)
{
    /// <inheritdoc cref="Stick.Direction"/>
    public Vector2 Direction => new Stick(X, Y).Direction;

    /// <inheritdoc cref="Stick.Of(double, double)"/>
    public static FineStick Of(double x, double y)
    {
        var stick = Stick.Of(x, y);
        return new(stick.X, stick.Y);
    }

    /// <inheritdoc cref="Stick.Of(double, double)"/>
    public static FineStick Of(Vector2 tilt) => Of(tilt.X, tilt.Y);

    /// <summary>The same tilt, for methods that take a stick.</summary>
    public static implicit operator Stick(FineStick stick) => new(stick.X, stick.Y);
}
