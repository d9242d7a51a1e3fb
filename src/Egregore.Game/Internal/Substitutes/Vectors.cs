using System.ComponentModel;
using System.Numerics;
using System.Runtime.CompilerServices;
using static System.Runtime.CompilerServices.MethodImplOptions;

namespace Egregore.Internal.Substitutes;

/// <summary>Substitutes for the methods of vectors; see <see cref="Numbers"/>.</summary>
/// <remarks>
/// .NET's <c>Lerp</c> and <c>Reflect</c> fuse a multiplication with an addition on some processors. The others are here
/// for speed: in a browser's interpreter, .NET's operators take 4 times as long, and its <c>Length</c> 10 times.
/// </remarks>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class Vectors
{
    [MethodImpl(AggressiveInlining)]
    public static Vector2 Create(float x, float y) => new() { X = x, Y = y };

    [MethodImpl(AggressiveInlining)]
    public static Vector2 Add(Vector2 a, Vector2 b) => Create(a.X + b.X, a.Y + b.Y);

    [MethodImpl(AggressiveInlining)]
    public static Vector2 Subtract(Vector2 a, Vector2 b) => Create(a.X - b.X, a.Y - b.Y);

    [MethodImpl(AggressiveInlining)]
    public static Vector2 Multiply(Vector2 a, float factor) => Create(a.X * factor, a.Y * factor);

    [MethodImpl(AggressiveInlining)]
    public static Vector2 Multiply(float factor, Vector2 a) => Multiply(a, factor);

    [MethodImpl(AggressiveInlining)]
    public static Vector2 Divide(Vector2 a, float divisor) => Create(a.X / divisor, a.Y / divisor);

    [MethodImpl(AggressiveInlining)]
    public static float Dot(Vector2 a, Vector2 b) => (a.X * b.X) + (a.Y * b.Y);

    [MethodImpl(AggressiveInlining)]
    public static float LengthSquared(in Vector2 a) => Dot(a, a);

    [MethodImpl(AggressiveInlining)]
    public static float Length(in Vector2 a) => MathF.Sqrt(Dot(a, a));

    public static float DistanceSquared(Vector2 a, Vector2 b) => LengthSquared(Subtract(a, b));

    public static float Distance(Vector2 a, Vector2 b) => Length(Subtract(a, b));

    public static Vector2 Normalize(Vector2 a) => Divide(a, Length(a));

    public static Vector2 Lerp(Vector2 from, Vector2 to, float amount) =>
        Add(Multiply(from, 1 - amount), Multiply(to, amount));

    public static Vector2 Reflect(Vector2 a, Vector2 normal) => Subtract(a, Multiply(normal, 2 * Dot(a, normal)));

    [MethodImpl(AggressiveInlining)]
    public static Vector3 Create(float x, float y, float z) =>
        new()
        {
            X = x,
            Y = y,
            Z = z,
        };

    [MethodImpl(AggressiveInlining)]
    public static Vector3 Add(Vector3 a, Vector3 b) => Create(a.X + b.X, a.Y + b.Y, a.Z + b.Z);

    [MethodImpl(AggressiveInlining)]
    public static Vector3 Subtract(Vector3 a, Vector3 b) => Create(a.X - b.X, a.Y - b.Y, a.Z - b.Z);

    [MethodImpl(AggressiveInlining)]
    public static Vector3 Multiply(Vector3 a, float factor) => Create(a.X * factor, a.Y * factor, a.Z * factor);

    [MethodImpl(AggressiveInlining)]
    public static Vector3 Multiply(float factor, Vector3 a) => Multiply(a, factor);

    [MethodImpl(AggressiveInlining)]
    public static Vector3 Divide(Vector3 a, float divisor) => Create(a.X / divisor, a.Y / divisor, a.Z / divisor);

    [MethodImpl(AggressiveInlining)]
    public static float Dot(Vector3 a, Vector3 b) => (a.X * b.X) + (a.Y * b.Y) + (a.Z * b.Z);

    [MethodImpl(AggressiveInlining)]
    public static float LengthSquared(in Vector3 a) => Dot(a, a);

    [MethodImpl(AggressiveInlining)]
    public static float Length(in Vector3 a) => MathF.Sqrt(Dot(a, a));

    public static float DistanceSquared(Vector3 a, Vector3 b) => LengthSquared(Subtract(a, b));

    public static float Distance(Vector3 a, Vector3 b) => Length(Subtract(a, b));

    public static Vector3 Normalize(Vector3 a) => Divide(a, Length(a));

    public static Vector3 Lerp(Vector3 from, Vector3 to, float amount) =>
        Add(Multiply(from, 1 - amount), Multiply(to, amount));

    public static Vector3 Reflect(Vector3 a, Vector3 normal) => Subtract(a, Multiply(normal, 2 * Dot(a, normal)));

    public static Vector3 Cross(Vector3 a, Vector3 b) =>
        Create((a.Y * b.Z) - (a.Z * b.Y), (a.Z * b.X) - (a.X * b.Z), (a.X * b.Y) - (a.Y * b.X));

    public static Vector4 Lerp(Vector4 from, Vector4 to, float amount) => (from * (1 - amount)) + (to * amount);
}
