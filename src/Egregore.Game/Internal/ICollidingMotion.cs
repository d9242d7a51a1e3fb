using System.ComponentModel;
using Egregore.World;

namespace Egregore.Internal;

/// <summary>
/// A motion that shares its walls and its players' shapes with a module that has <see cref="IObstacles"/>. Its step
/// should limit each move with <see cref="StepContext.Sweep"/>.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public interface ICollidingMotion
{
    /// <summary>The default gravity of obstacles, in units per second squared; 0 in a top-down game.</summary>
    int ObstacleGravity { get; }

    /// <summary>Called once if the game has obstacles.</summary>
    void ExpectObstacles() { }

    /// <summary>Whether a tile or a block is solid.</summary>
    bool IsSolid(in StepContext step, int x, int y, int z);

    /// <summary>A player's bounding box.</summary>
    Extent BoxOf(ReadOnlySpan<byte> state);

    /// <summary>The velocity along the ground that a player's last input asks for, in units per second.</summary>
    Position WishOf(ReadOnlySpan<byte> state);
}
