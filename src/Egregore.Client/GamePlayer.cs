namespace Egregore.Client;

/// <summary>A player, as it should be drawn in the current frame.</summary>
/// <param name="Id">The player's id.</param>
/// <param name="Name">The player's name.</param>
/// <param name="X">The X coordinate, in units.</param>
/// <param name="Y">The Y coordinate, in units.</param>
/// <param name="Z">The Z coordinate, in units; 0 in a 2D game.</param>
/// <param name="State">The latest state of the game's motion, with interpolated <c>[Smooth]</c> fields.</param>
public readonly record struct GamePlayer(
    PeerId Id,
    string Name,
    double X,
    double Y,
    double Z,
    ReadOnlyMemory<byte> State
);
