using Egregore.World.Client;

namespace Egregore.Client;

/// <summary>How a native program joins a world.</summary>
public sealed record GameClientOptions
{
    /// <summary>The name that others see, cut to 32 characters. Default empty: the server gives one.</summary>
    public string Name { get; init; } = "";

    /// <summary>
    /// A room by name, or a private one by its code. Default null: the server's main world, or what
    /// <see cref="Private"/> or <see cref="Match"/> says.
    /// </summary>
    public string? Room { get; init; }

    /// <summary>Whether to make a room that only its code opens; <see cref="GameClient.Room"/> is the code.</summary>
    public bool Private { get; init; }

    /// <summary>Whether to be put into a room where others wait.</summary>
    public bool Match { get; init; }

    /// <summary>
    /// A file for the player's key, made where it is missing: with it, the player is the same the next time. Default
    /// null: a new player each time.
    /// </summary>
    public string? KeyFile { get; init; }

    /// <summary>
    /// A folder for the saved state of client modules, such as the content library. Created if it is missing.
    /// Default null: nothing is kept.
    /// </summary>
    public string? ModulesFolder { get; init; }

    /// <summary>
    /// Whether to link directly to players near by, over WebRTC. It needs OpenSSL 3; without it the server relays.
    /// Default true.
    /// </summary>
    public bool Direct { get; init; } = true;

    /// <summary>
    /// Whether other players are not to learn the own network address: direct links then go through the world's TURN
    /// server, and where it has none, the server relays. Default false.
    /// </summary>
    public bool HideAddress { get; init; }

    /// <summary>
    /// Bounds of the rows and of the calls that wait. A world with more rows ends the session, or the join, with an
    /// error that names the bound.
    /// </summary>
    public ClientCacheOptions Cache { get; init; } = new();
}
