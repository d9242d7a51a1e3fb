using Egregore.World;

namespace Egregore;

/// <summary>A motion whose players collide with rigid bodies, and whose walls stop these bodies too.</summary>
internal interface IPhysicalMotion
{
    /// <summary>The default gravity of bodies, in units a second squared; 0 in a view from above.</summary>
    int BodyGravity { get; }

    /// <summary>Called once if the game has a table of bodies.</summary>
    void ExpectBodies() { }

    /// <summary>Whether a tile or a block stops bodies.</summary>
    bool IsSolid(in StepContext step, int x, int y, int z);

    /// <summary>The space that a player takes.</summary>
    Extent BoxOf(ReadOnlySpan<byte> state);

    /// <summary>
    /// The velocity at which a player's last input would take it along the ground, in units a second.
    /// </summary>
    Position WishOf(ReadOnlySpan<byte> state);
}
