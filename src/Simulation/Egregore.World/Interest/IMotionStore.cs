using System.ComponentModel;
using Egregore.Wire;

namespace Egregore.World.Interest;

/// <summary>Stores players' motion states between sessions. The server calls it on the world's loop.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public interface IMotionStore
{
    /// <summary>Writes a joining player's stored state, or else its spawn state.</summary>
    /// <param name="peer">The player. <c>OnJoin</c> has not run yet.</param>
    /// <param name="world">The server's tables.</param>
    /// <param name="state">Receives <see cref="IMotionRules.StateSizeBytes"/> bytes.</param>
    /// <returns>The time that was passed to <see cref="Keep"/>; 0 for a spawn state.</returns>
    long Restore(PeerId peer, Database world, Span<byte> state);

    /// <summary>Stores a state: when the player leaves or is teleported, and periodically while it moves.</summary>
    /// <param name="transactor">Runs the reducer that stores it.</param>
    /// <param name="peer">The player.</param>
    /// <param name="state">Its newest state.</param>
    /// <param name="timeMs">The time of the state's tick.</param>
    void Keep(Transactor transactor, PeerId peer, ReadOnlySpan<byte> state, long timeMs);
}
