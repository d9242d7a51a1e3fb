using System.ComponentModel;

namespace Egregore.Internal;

/// <summary>The surfaces of a 3D world on which a player can walk. It is immutable, and safe on any thread.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public interface INavMesh
{
    /// <summary>The radius of a player, in units. Its edges keep this distance from walls and drops.</summary>
    double Radius { get; }

    /// <summary>Its nearest point, preferably a lower one. It may be null if none is within a unit sideways.</summary>
    Position? Nearest(Position at);

    /// <summary>Finds the path to the reachable point that is nearest to a target.</summary>
    /// <param name="from">The start.</param>
    /// <param name="target">The target.</param>
    /// <param name="corners">Receives the corners after the start, of which the last is that point.</param>
    /// <returns>The cost of the search, in visited polygons.</returns>
    int FindPath(Position from, Position target, List<Position> corners);
}
