using System.ComponentModel;
using System.Numerics;

namespace Egregore.Internal.Substitutes;

/// <summary>Substitutes for the methods of quaternions and 2D matrices; see <see cref="Numbers"/>.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class Rotations
{
    public static Quaternion CreateFromAxisAngle(Vector3 axis, float angle) =>
        new(axis * Numbers.Sin(angle / 2), Numbers.Cos(angle / 2));

    public static Quaternion CreateFromYawPitchRoll(float yaw, float pitch, float roll) =>
        Multiply(
            Multiply(CreateFromAxisAngle(Vector3.UnitY, yaw), CreateFromAxisAngle(Vector3.UnitX, pitch)),
            CreateFromAxisAngle(Vector3.UnitZ, roll)
        );

    public static Quaternion Multiply(Quaternion a, Quaternion b) =>
        new(
            (a.W * b.X) + (a.X * b.W) + (a.Y * b.Z) - (a.Z * b.Y),
            (a.W * b.Y) - (a.X * b.Z) + (a.Y * b.W) + (a.Z * b.X),
            (a.W * b.Z) + (a.X * b.Y) - (a.Y * b.X) + (a.Z * b.W),
            (a.W * b.W) - (a.X * b.X) - (a.Y * b.Y) - (a.Z * b.Z)
        );

    public static Quaternion Multiply(Quaternion a, float factor) => a * factor;

    public static Quaternion Divide(Quaternion a, Quaternion b) => Multiply(a, Inverse(b));

    public static Quaternion Concatenate(Quaternion first, Quaternion second) => Multiply(second, first);

    public static Quaternion Inverse(Quaternion a) =>
        a == default ? a : Quaternion.Conjugate(a) * (1 / a.LengthSquared());

    public static Quaternion Lerp(Quaternion from, Quaternion to, float amount) =>
        Quaternion.Normalize(Mix(from, 1 - amount, to, amount));

    public static Quaternion Slerp(Quaternion from, Quaternion to, float amount)
    {
        const float ParallelCosine = 1 - 1e-6f;
        var cosine = Math.Abs(Quaternion.Dot(from, to));
        if (cosine > ParallelCosine)
            return Mix(from, 1 - amount, to, amount);
        var angle = Numbers.Acos(cosine);
        var sine = Numbers.Sin(angle);
        return Mix(from, Numbers.Sin((1 - amount) * angle) / sine, to, Numbers.Sin(amount * angle) / sine);
    }

    public static Vector3 Transform(Vector3 point, Quaternion rotation)
    {
        var turned = Multiply(Multiply(rotation, new Quaternion(point, 0)), Quaternion.Conjugate(rotation));
        return new(turned.X, turned.Y, turned.Z);
    }

    public static Vector2 Transform(Vector2 point, Quaternion rotation)
    {
        var turned = Transform(new Vector3(point, 0), rotation);
        return new(turned.X, turned.Y);
    }

    public static Matrix3x2 CreateRotation(float angle)
    {
        // As in .NET, a rotation within a thousandth of a degree of a right angle is exact.
        const float Tolerance = 0.001f * MathF.PI / 180;
        var (sin, cos) = Numbers.SinCos(angle);
        if (Math.Abs(sin * cos) < Tolerance)
            (sin, cos) = (MathF.Round(sin), MathF.Round(cos));
        return new(cos, sin, -sin, cos, 0, 0);
    }

    public static Matrix3x2 Multiply(Matrix3x2 a, Matrix3x2 b)
    {
        var x = TransformNormal(new(a.M11, a.M12), b);
        var y = TransformNormal(new(a.M21, a.M22), b);
        var origin = Transform(a.Translation, b);
        return new(x.X, x.Y, y.X, y.Y, origin.X, origin.Y);
    }

    public static Vector2 Transform(Vector2 point, Matrix3x2 matrix) =>
        TransformNormal(point, matrix) + matrix.Translation;

    public static Vector2 TransformNormal(Vector2 a, Matrix3x2 matrix) =>
        new((a.X * matrix.M11) + (a.Y * matrix.M21), (a.X * matrix.M12) + (a.Y * matrix.M22));

    /// <summary>A weighted sum that takes the shorter way around.</summary>
    private static Quaternion Mix(Quaternion a, float weightA, Quaternion b, float weightB) =>
        (a * weightA) + (b * (Quaternion.Dot(a, b) < 0 ? -weightB : weightB));
}
