namespace Egregore;

/// <summary>A position in 1/256 block, or unit of the game: what all movement is counted in.</summary>
public readonly record struct ReflexPosition(int X, int Y, int Z)
{
    /// <summary>Whether another position is at most so far away, in 1/256 block.</summary>
    public bool IsWithin(int distance, ReflexPosition other)
    {
        long dx = Math.Abs((long)X - other.X),
            dy = Math.Abs((long)Y - other.Y),
            dz = Math.Abs((long)Z - other.Z);
        // Each alone first: the squares of the rest cannot overflow.
        return dx <= distance
            && dy <= distance
            && dz <= distance
            && (ulong)(dx * dx) + (ulong)(dy * dy) + (ulong)(dz * dz) <= (ulong)((long)distance * distance);
    }

    /// <summary>How far away a place is; all in whole blocks or units of the game.</summary>
    /// <remarks>The same on every machine: IEEE 754 rounds each of these operations exactly.</remarks>
    public double DistanceTo(double x, double y, double z = 0)
    {
        (var dx, var dy, var dz) = ((X / 256.0) - x, (Y / 256.0) - y, (Z / 256.0) - z);
        return Math.Sqrt((dx * dx) + (dy * dy) + (dz * dz));
    }
}
