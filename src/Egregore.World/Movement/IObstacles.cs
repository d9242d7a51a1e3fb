using System.ComponentModel;

namespace Egregore.World;

/// <summary>An axis-aligned box, in 1/4096 unit. The upper ends are exclusive.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public readonly record struct Extent(int MinX, int MinY, int MinZ, int MaxX, int MaxY, int MaxZ)
{
    /// <summary>The length of one unit.</summary>
    public const int PerUnit = 4096;
}

/// <summary>
/// Obstacles that block players in addition to the motion's own walls; see <see cref="Database.Obstacles"/>.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public interface IObstacles
{
    /// <summary>
    /// Returns how far a player can move along an axis, at most <paramref name="distance"/>. The result must be the
    /// same on every machine that has the rows.
    /// </summary>
    /// <param name="timeMs">The server's time at the step's tick.</param>
    /// <param name="player">The player's box.</param>
    /// <param name="axis">0 for x, 1 for y, and 2 for z.</param>
    /// <param name="distance">Signed, in 1/4096 unit.</param>
    int Sweep(long timeMs, in Extent player, int axis, int distance);
}
