// Mono's vectors add in another order, keep doubles between operations, and multiply where they should divide.
// .NET pads a shorter vector with zeros before it adds the products, which turns -0 into 0.
using System.Numerics;
using System.Runtime.CompilerServices;

namespace Egregore.Polyfills;

[Substitutes(typeof(Vector2))]
public static class Vector2Members
{
    public static Vector2 Create(float x, float y) => new(x, y);

    public static float Dot(Vector2 a, Vector2 b) => (a.X * b.X) + (a.Y * b.Y) + 0f;

    public static float LengthSquared(Vector2 a) => Dot(a, a);

    public static float Length(Vector2 a) => Floats.Sqrt(Dot(a, a));

    public static float DistanceSquared(Vector2 a, Vector2 b) => LengthSquared(a - b);

    public static float Distance(Vector2 a, Vector2 b) => Length(a - b);

    public static Vector2 Normalize(Vector2 a) => Divide(a, Length(a));

    public static Vector2 Divide(Vector2 a, float divisor) => a / new Vector2(divisor);

    public static Vector2 op_Division(Vector2 a, float divisor) => Divide(a, divisor);

    public static Vector2 Negate(Vector2 a) => new(-a.X, -a.Y);

    public static Vector2 op_UnaryNegation(Vector2 a) => Negate(a);

    public static Vector2 Abs(Vector2 a) => new(Math.Abs(a.X), Math.Abs(a.Y));

    public static Vector2 Round(Vector2 a) => new(Floats.Round(a.X), Floats.Round(a.Y));

    public static Vector2 Min(Vector2 a, Vector2 b) => new(Floats.Min(a.X, b.X), Floats.Min(a.Y, b.Y));

    public static Vector2 Max(Vector2 a, Vector2 b) => new(Floats.Max(a.X, b.X), Floats.Max(a.Y, b.Y));

    public static Vector2 Clamp(Vector2 a, Vector2 min, Vector2 max) => Min(Max(a, min), max);

    public static bool Equals(Vector2 a, Vector2 b) => a.X.Equals(b.X) && a.Y.Equals(b.Y);

    public static bool Equals(Vector2 a, object? other) => other is Vector2 b && Equals(a, b);

    public static float get_Item(Vector2 a, int index) => Components.At(ref a, index);

    public static void set_Item(ref Vector2 a, int index, float value) => Components.At(ref a, index) = value;

    public static string ToString(Vector2 a, string? format, IFormatProvider? culture) =>
        Components.Format(format, a.X, a.Y);

    public static string ToString(Vector2 a, string? format) => ToString(a, format, null);
}

[Substitutes(typeof(Vector3))]
public static class Vector3Members
{
    public static Vector3 Create(float x, float y, float z) => new(x, y, z);

    public static float Dot(Vector3 a, Vector3 b) => (a.X * b.X) + (a.Y * b.Y) + ((a.Z * b.Z) + 0f);

    public static float LengthSquared(Vector3 a) => Dot(a, a);

    public static float Length(Vector3 a) => Floats.Sqrt(Dot(a, a));

    public static float DistanceSquared(Vector3 a, Vector3 b) => LengthSquared(a - b);

    public static float Distance(Vector3 a, Vector3 b) => Length(a - b);

    public static Vector3 Normalize(Vector3 a) => Divide(a, Length(a));

    public static Vector3 Divide(Vector3 a, float divisor) => a / new Vector3(divisor);

    public static Vector3 op_Division(Vector3 a, float divisor) => Divide(a, divisor);

    public static Vector3 Negate(Vector3 a) => new(-a.X, -a.Y, -a.Z);

    public static Vector3 op_UnaryNegation(Vector3 a) => Negate(a);

    public static Vector3 Abs(Vector3 a) => new(Math.Abs(a.X), Math.Abs(a.Y), Math.Abs(a.Z));

    public static Vector3 Round(Vector3 a) => new(Floats.Round(a.X), Floats.Round(a.Y), Floats.Round(a.Z));

    public static Vector3 Min(Vector3 a, Vector3 b) =>
        new(Floats.Min(a.X, b.X), Floats.Min(a.Y, b.Y), Floats.Min(a.Z, b.Z));

    public static Vector3 Max(Vector3 a, Vector3 b) =>
        new(Floats.Max(a.X, b.X), Floats.Max(a.Y, b.Y), Floats.Max(a.Z, b.Z));

    public static Vector3 Clamp(Vector3 a, Vector3 min, Vector3 max) => Min(Max(a, min), max);

    public static bool Equals(Vector3 a, Vector3 b) => a.X.Equals(b.X) && a.Y.Equals(b.Y) && a.Z.Equals(b.Z);

    public static bool Equals(Vector3 a, object? other) => other is Vector3 b && Equals(a, b);

    public static float get_Item(Vector3 a, int index) => Components.At(ref a, index);

    public static void set_Item(ref Vector3 a, int index, float value) => Components.At(ref a, index) = value;

    public static string ToString(Vector3 a, string? format, IFormatProvider? culture) =>
        Components.Format(format, a.X, a.Y, a.Z);

    public static string ToString(Vector3 a, string? format) => ToString(a, format, null);

    public static Vector3 Cross(Vector3 a, Vector3 b) =>
        new((a.Y * b.Z) - (a.Z * b.Y), (a.Z * b.X) - (a.X * b.Z), (a.X * b.Y) - (a.Y * b.X));
}

[Substitutes(typeof(Vector4))]
public static class Vector4Members
{
    public static float Dot(Vector4 a, Vector4 b) => (a.X * b.X) + (a.Y * b.Y) + ((a.Z * b.Z) + (a.W * b.W));

    public static float LengthSquared(Vector4 a) => Dot(a, a);

    public static float Length(Vector4 a) => Floats.Sqrt(Dot(a, a));

    public static float DistanceSquared(Vector4 a, Vector4 b) => LengthSquared(a - b);

    public static float Distance(Vector4 a, Vector4 b) => Length(a - b);

    public static Vector4 Normalize(Vector4 a) => Divide(a, Length(a));

    public static Vector4 Divide(Vector4 a, float divisor) => a / new Vector4(divisor);

    public static Vector4 op_Division(Vector4 a, float divisor) => Divide(a, divisor);

    public static Vector4 Negate(Vector4 a) => new(-a.X, -a.Y, -a.Z, -a.W);

    public static Vector4 op_UnaryNegation(Vector4 a) => Negate(a);

    public static Vector4 Abs(Vector4 a) => new(Math.Abs(a.X), Math.Abs(a.Y), Math.Abs(a.Z), Math.Abs(a.W));

    public static Vector4 Round(Vector4 a) =>
        new(Floats.Round(a.X), Floats.Round(a.Y), Floats.Round(a.Z), Floats.Round(a.W));

    public static Vector4 Min(Vector4 a, Vector4 b) =>
        new(Floats.Min(a.X, b.X), Floats.Min(a.Y, b.Y), Floats.Min(a.Z, b.Z), Floats.Min(a.W, b.W));

    public static Vector4 Max(Vector4 a, Vector4 b) =>
        new(Floats.Max(a.X, b.X), Floats.Max(a.Y, b.Y), Floats.Max(a.Z, b.Z), Floats.Max(a.W, b.W));

    public static Vector4 Clamp(Vector4 a, Vector4 min, Vector4 max) => Min(Max(a, min), max);

    public static bool Equals(Vector4 a, Vector4 b) =>
        a.X.Equals(b.X) && a.Y.Equals(b.Y) && a.Z.Equals(b.Z) && a.W.Equals(b.W);

    public static bool Equals(Vector4 a, object? other) => other is Vector4 b && Equals(a, b);

    public static float get_Item(Vector4 a, int index) => Components.At(ref a, index);

    public static void set_Item(ref Vector4 a, int index, float value) => Components.At(ref a, index) = value;

    public static string ToString(Vector4 a, string? format, IFormatProvider? culture) =>
        Components.Format(format, a.X, a.Y, a.Z, a.W);

    public static string ToString(Vector4 a, string? format) => ToString(a, format, null);
}

[Substitutes(typeof(Quaternion))]
public static class QuaternionMembers
{
    public static float Dot(Quaternion a, Quaternion b) => Vector4Members.Dot(AsVector(a), AsVector(b));

    public static float LengthSquared(Quaternion a) => Dot(a, a);

    public static float Length(Quaternion a) => Floats.Sqrt(Dot(a, a));

    public static Quaternion Normalize(Quaternion a) => FromVector(Vector4Members.Normalize(AsVector(a)));

    public static bool Equals(Quaternion a, Quaternion b) => Vector4Members.Equals(AsVector(a), AsVector(b));

    public static bool Equals(Quaternion a, object? other) => other is Quaternion b && Equals(a, b);

    public static float get_Item(Quaternion a, int index) => Components.At(ref a, index);

    public static void set_Item(ref Quaternion a, int index, float value) => Components.At(ref a, index) = value;

    private static Vector4 AsVector(Quaternion a) => new(a.X, a.Y, a.Z, a.W);

    private static Quaternion FromVector(Vector4 a) => new(a.X, a.Y, a.Z, a.W);
}

internal static class Components
{
    public static ref float At<T>(ref T vector, int index)
    {
        if ((uint)index >= Unsafe.SizeOf<T>() / sizeof(float))
            throw new ArgumentOutOfRangeException(nameof(index));
        return ref Unsafe.Add(ref Unsafe.As<T, float>(ref vector), index);
    }

    public static string Format(string? format, params float[] components) =>
        $"<{string.Join(", ", components.Select(one => FloatText.ToString(one, format, null)))}>";
}
