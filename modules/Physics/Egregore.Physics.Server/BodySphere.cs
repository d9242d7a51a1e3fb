using Egregore.Physics.Internal;

namespace Egregore.Physics.Server;

/// <summary>A sphere around all that a body may reach in a frame, in 1/4096 unit.</summary>
internal readonly record struct BodySphere(int X, int Y, int Z, int Radius)
{
    // Allows for a push by another body in the same frame. In units.
    private const float Margin = 0.25f;

    public long MinX => (long)X - Radius;

    /// <summary>The blocks that it overlaps.</summary>
    public BlockBounds Bounds =>
        new(
            Block(X, -Radius),
            Block(Y, -Radius),
            Block(Z, -Radius),
            Block(X, Radius),
            Block(Y, Radius),
            Block(Z, Radius)
        );

    /// <summary>The sphere of a body that travels a distance, in units.</summary>
    public static BodySphere Of(in BodyState body, float travel) =>
        new(body.X, body.Y, body.Z, (int)((body.Reach + travel + Margin) * BodyState.BlockUnits));

    public bool Meets(in BodySphere other)
    {
        var (x, y, z, reach) = ((long)X - other.X, (long)Y - other.Y, (long)Z - other.Z, (long)Radius + other.Radius);
        return Math.Abs(x) <= reach && (x * x) + (y * y) + (z * z) <= reach * reach;
    }

    private static int Block(long centre, int offset) => (int)((centre + offset) >> 12);
}
