using System.Numerics;

namespace Egregore.Physics.Server;

/// <summary>Tests the gap between two rotated bodies, by separating axes (Gottschalk, Lin and Manocha, 1996).</summary>
internal static class BodyGap
{
    // The cross product of two nearly parallel edges adds nothing to the normals of their faces.
    private const float ParallelSquared = 1e-4f;

    /// <summary>
    /// Whether two bodies are at most a gap apart, in units; at corners, a little more. A capsule counts as its box.
    /// </summary>
    public static bool IsWithin(in BodyState a, in BodyState b, float gap)
    {
        // Subtracting integers keeps the precision far from the origin.
        var offset = new Vector3(b.X - a.X, b.Y - a.Y, b.Z - a.Z) / BodyState.BlockUnits;
        return (a.Shape, b.Shape) switch
        {
            (BodyShape.Sphere, BodyShape.Sphere) => offset.Length() <= a.Half.X + b.Half.X + gap,
            (BodyShape.Sphere, _) => IsSphereWithin(b, a.Half.X + gap, -offset),
            (_, BodyShape.Sphere) => IsSphereWithin(a, b.Half.X + gap, offset),
            _ => AreBoxesWithin(a, b, offset, gap),
        };
    }

    private static bool IsSphereWithin(in BodyState box, float radius, Vector3 centre)
    {
        var local = Vector3.Transform(centre, Quaternion.Conjugate(box.Rotation));
        return (local - Vector3.Clamp(local, -box.Half, box.Half)).LengthSquared() <= radius * radius;
    }

    private static bool AreBoxesWithin(in BodyState a, in BodyState b, Vector3 offset, float gap)
    {
        ReadOnlySpan<Vector3> units = [Vector3.UnitX, Vector3.UnitY, Vector3.UnitZ];
        Span<Vector3> axes = stackalloc Vector3[6];
        for (var i = 0; i < 6; i++)
            axes[i] = Vector3.Transform(units[i % 3], i < 3 ? a.Rotation : b.Rotation);
        // The six normals of faces, and then the nine cross products of edges.
        for (var i = 0; i < 15; i++)
        {
            var along = i < 6 ? axes[i] : Vector3.Cross(axes[(i / 3) - 2], axes[3 + (i % 3)]);
            if (along.LengthSquared() <= ParallelSquared)
                continue;
            along = i < 6 ? along : Vector3.Normalize(along);
            if (
                Math.Abs(Vector3.Dot(offset, along))
                > gap + Extent(along, axes, a.Half) + Extent(along, axes[3..], b.Half)
            )
            {
                return false;
            }
        }

        return true;
    }

    private static float Extent(Vector3 along, ReadOnlySpan<Vector3> axes, Vector3 half) =>
        (Math.Abs(Vector3.Dot(along, axes[0])) * half.X)
        + (Math.Abs(Vector3.Dot(along, axes[1])) * half.Y)
        + (Math.Abs(Vector3.Dot(along, axes[2])) * half.Z);
}
