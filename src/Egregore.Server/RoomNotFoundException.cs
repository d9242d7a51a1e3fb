namespace Egregore.Server;

/// <summary>
/// <see cref="EgregoreWorlds"/> was asked for a room that does not exist. If a route's handler does not catch it, the
/// response has status 404.
/// </summary>
/// <param name="message">Why there is no such room.</param>
public sealed class RoomNotFoundException(string message) : InvalidOperationException(message);
