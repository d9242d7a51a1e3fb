using Egregore.World.Client;

namespace Egregore.Client.Core;

/// <summary>How a client core joins its world.</summary>
public sealed class ClientCoreOptions
{
    /// <summary>The limits on cached rows and pending calls.</summary>
    public ClientCacheOptions Cache { get; init; } = new();

    /// <summary>
    /// The game's <see cref="World.Journal.GameLayouts"/>, by which the server refuses an outdated program. Default
    /// empty, for pages: they load their rules from the server.
    /// </summary>
    public ReadOnlyMemory<byte> Schemas { get; init; }

    /// <summary>Whether to join as a spectator, without a seat, a position or links. Default false.</summary>
    public bool IsSpectator { get; init; }

    /// <summary>The serialized options for the game's <c>OnCreate</c>, if this client creates the room.</summary>
    public ReadOnlyMemory<byte> RoomOptions { get; init; }
}
