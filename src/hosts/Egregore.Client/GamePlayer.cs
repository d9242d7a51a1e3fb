using Egregore.Wire;

namespace Egregore.Client;

/// <summary>A player as it is to be drawn now.</summary>
/// <param name="Id">The player's id.</param>
/// <param name="Name">The player's name.</param>
/// <param name="X">In units of the game.</param>
/// <param name="Y">In units of the game.</param>
/// <param name="Z">In units of the game; 0 in a flat one.</param>
/// <param name="State">The newest state, as the game's motion writes it.</param>
public readonly record struct GamePlayer(
    PeerId Id,
    string Name,
    double X,
    double Y,
    double Z,
    ReadOnlyMemory<byte> State
);
