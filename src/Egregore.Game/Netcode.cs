namespace Egregore;

/// <summary>How a game's clients stay in sync with the server. See the guide "Choose your netcode".</summary>
public enum Netcode
{
    /// <summary>
    /// The server sends each client the rows and positions that matter to it, and the client predicts only its own
    /// player and calls. It suits worlds of any size, card games and fog of war.
    /// </summary>
    Replicated,

    /// <summary>
    /// Every client simulates the whole public world from all players' inputs, and rolls back when it has mispredicted
    /// an input. The server runs the same ticks, and decides which inputs count. It suits sports, fighting, racing and
    /// strategy games in rooms of up to 32 players. It needs a motion, and allows neither zones nor fog of war.
    /// </summary>
    Rollback,
}
