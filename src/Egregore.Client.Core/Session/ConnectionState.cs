namespace Egregore.Client.Core;

/// <summary>The state of a client's connection to the server.</summary>
public enum ConnectionState : byte
{
    /// <summary>There is no socket. Reducer calls wait.</summary>
    Down = 0,

    /// <summary>The socket is open, and the hello waits for its answer.</summary>
    Greeting = 1,

    /// <summary>The session is live.</summary>
    Live = 2,

    /// <summary>
    /// The server has refused the player, or the session continues elsewhere; see
    /// <see cref="ClientCore.ServerRefusal"/>. The platform reconnects only at the user's request.
    /// </summary>
    Refused = 3,
}
