namespace Egregore.Client.Core.Mesh;

/// <summary>A peer's position, in 1/256 unit. Peers can send any value, so distances never overflow.</summary>
public readonly record struct MeshPosition(int X, int Y, int Z)
{
    /// <summary>The squared distance in whole units, at most 3 * 2^50.</summary>
    internal long DistanceSquared(MeshPosition other)
    {
        var (dx, dy, dz) = (((long)X - other.X) >> 8, ((long)Y - other.Y) >> 8, ((long)Z - other.Z) >> 8);
        return (dx * dx) + (dy * dy) + (dz * dz);
    }
}
