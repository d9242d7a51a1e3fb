using Egregore;
using Godot;
using Numerics = System.Numerics;

/// <summary>Converts between the vectors of the rules and those of Godot. The axes and the unit stay.</summary>
public static class Vectors
{
    public static Vector2 ToGodot(this Numerics.Vector2 vector) => new(vector.X, vector.Y);

    public static Vector3 ToGodot(this Numerics.Vector3 vector) => new(vector.X, vector.Y, vector.Z);

    public static Quaternion ToGodot(this Numerics.Quaternion turn) => new(turn.X, turn.Y, turn.Z, turn.W);

    /// <summary>In a 2D game, convert the position's <c>XY</c> instead.</summary>
    public static Vector3 ToGodot(this Position at) => new((float)at.X, (float)at.Y, (float)at.Z);

    public static Numerics.Vector2 ToNumerics(this Vector2 vector) => new(vector.X, vector.Y);

    public static Numerics.Vector3 ToNumerics(this Vector3 vector) => new(vector.X, vector.Y, vector.Z);

    public static Position ToPosition(this Vector2 vector) => Position.At(vector.X, vector.Y);

    public static Position ToPosition(this Vector3 vector) => Position.At(vector.X, vector.Y, vector.Z);

    public static Stick ToStick(this Vector2 tilt) => Stick.Of(tilt.X, tilt.Y);
}
