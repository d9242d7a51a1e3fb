namespace Egregore.Mesh;

/// <summary>A peer's position, in 1/256 unit. Peers can send any value, so distances never overflow.</summary>
public readonly struct MeshPosition(int x, int y, int z)
{
    internal int X => x;

    internal int Y => y;

    internal int Z => z;

    /// <summary>The squared distance in whole units, at most 3 * 2^50.</summary>
    internal long DistanceSquared(MeshPosition other)
    {
        var (dx, dy, dz) = (((long)x - other.X) >> 8, ((long)y - other.Y) >> 8, ((long)z - other.Z) >> 8);
        return (dx * dx) + (dy * dy) + (dz * dz);
    }
}
