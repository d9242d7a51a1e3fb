namespace Egregore.Npcs;

/// <summary>The squares at which a path starts and ends, and the floor on which it runs.</summary>
internal readonly record struct Trip((int X, int Z) From, (int X, int Z) To, int Level);

/// <summary>A copy of the rectangle of ground that one search has covered.</summary>
public sealed class GroundPatch
{
    /// <summary>The maximum height that a step climbs, in units.</summary>
    public const int ClimbMax = 1;

    /// <summary>The maximum height that a step drops, in units.</summary>
    public const int DropMax = 3;

    private readonly (int X, int Z) _origin;
    private readonly int _level;

    internal GroundPatch((int X, int Z) origin, int width, int level, byte[] heights) =>
        (_origin, Width, _level, Heights) = (origin, width, level, heights);

    /// <summary>Its number of columns.</summary>
    public int Width { get; }

    /// <summary>Row by row: 0 for a wall, or 128 plus the height above the floor that was sampled.</summary>
    public ReadOnlyMemory<byte> Heights { get; }

    internal bool Covers(Trip trip) => trip.Level == _level && IsWalkable(trip.From) && IsWalkable(trip.To);

    internal bool IsWalkable((int X, int Z) square) =>
        CellOf(square) is var (x, y)
        && (uint)x < Width
        && (uint)y < Heights.Length / Width
        && Heights.Span[(y * Width) + x] != 0;

    internal (int X, int Y) CellOf((int X, int Z) square) => (square.X - _origin.X, square.Z - _origin.Z);
}
