using Egregore.Wire;

namespace Egregore.World;

/// <summary>
/// The server's simulation of players, as reducers use it. It must not run a reducer from these calls.
/// </summary>
internal interface IPlayerSimulation
{
    /// <summary>
    /// A reducer depends on the player's state. The first call in a transaction may bring that state up to date.
    /// </summary>
    void OnRead(PeerId player);

    /// <summary>A committed transaction has changed the player's state.</summary>
    void OnMoved(PeerId player, ReadOnlySpan<byte> state, bool isTeleport);

    /// <summary>The state of a disconnected player who can still resume; otherwise empty.</summary>
    ReadOnlySpan<byte> StateOfAbsent(PeerId player);

    /// <summary>A committed transaction has kicked the player.</summary>
    void OnKicked(PeerId player, string reason);

    /// <summary>Where the sender of the running call drew the target; null if the call does not say.</summary>
    Position? SeenBy(PeerId sender, PeerId target);

    /// <summary>The measured one-way delay of a player's inputs; null if it has no session.</summary>
    int? DelayMsOf(PeerId player);
}
