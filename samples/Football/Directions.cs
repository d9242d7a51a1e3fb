using System.Numerics;

internal static class Directions
{
    /// <summary>Like <see cref="Vector2.Normalize"/>, but a zero vector stays zero instead of becoming NaN.</summary>
    public static Vector2 Unit(this Vector2 vector)
    {
        var length = vector.Length();
        return length > 0 ? vector / length : Vector2.Zero;
    }
}
