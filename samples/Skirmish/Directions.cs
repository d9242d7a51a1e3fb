using System.Numerics;
using Egregore;

internal static class Directions
{
    /// <summary>The angle of a full turn. Angles run clockwise from the right.</summary>
    public const int FullTurn = 65_536;

    public static Vector2 OfAngle(ushort angle) => new Aim(angle).Direction;

    /// <summary>Like <see cref="Vector2.Normalize"/>, but a zero vector stays zero instead of becoming NaN.</summary>
    public static Vector2 Unit(this Vector2 vector)
    {
        var length = vector.Length();
        return length > 0 ? vector * (1 / length) : Vector2.Zero;
    }

    public static Vector2 Sideways(this Vector2 vector) => new(-vector.Y, vector.X);

    /// <summary>The stick that moves in this direction, at a share of the full speed.</summary>
    public static Stick ToStick(this Vector2 vector, float pace) => Stick.Of(vector.Unit() * pace);
}
