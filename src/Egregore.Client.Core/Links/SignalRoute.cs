namespace Egregore.Client.Core;

/// <summary>How a WebRTC signal has reached this client.</summary>
internal enum SignalRoute
{
    Server,
    Mesh,

    /// <summary>In a meeting code that the player has entered.</summary>
    Code,
}
