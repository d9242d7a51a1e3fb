namespace Egregore.Peer;

/// <summary>Where a client core stands with truth.</summary>
public enum TruthState : byte
{
    /// <summary>No socket: what truth decides waits.</summary>
    Down = 0,

    /// <summary>The socket is open, the ticket on its way.</summary>
    Greeting = 1,

    /// <summary>The session lives.</summary>
    Live = 2,

    /// <summary>
    /// Truth refused, or the session goes on elsewhere; <see cref="ClientCore.TruthRefusal"/> says why. Trying again
    /// is for a person to decide.
    /// </summary>
    Refused = 3,
}
