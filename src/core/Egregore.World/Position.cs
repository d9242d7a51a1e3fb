namespace Egregore;

/// <summary>A fixed-point position, in 1/256 unit. All movement uses this scale.</summary>
public readonly record struct Position(int X, int Y, int Z)
{
    /// <summary>The position at coordinates in whole units, rounded to the nearest 1/256 unit.</summary>
    public static Position At(double x, double y, double z = 0) =>
        new((int)Math.Round(x * 256), (int)Math.Round(y * 256), (int)Math.Round(z * 256));

    /// <summary>Whether another position is within the given distance, in 1/256 unit.</summary>
    public bool IsWithin(int distance, Position other)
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

    /// <summary>The distance to a point. The arguments and the result are in whole units, not 1/256 unit.</summary>
    /// <remarks>The same on every machine: IEEE 754 rounds each of these operations exactly.</remarks>
    public double DistanceTo(double x, double y, double z = 0)
    {
        (var dx, var dy, var dz) = ((X / 256.0) - x, (Y / 256.0) - y, (Z / 256.0) - z);
        return Math.Sqrt((dx * dx) + (dy * dy) + (dz * dz));
    }
}
