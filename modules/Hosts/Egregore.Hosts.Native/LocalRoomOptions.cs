using Egregore.Client;
using Egregore.World.Client;

namespace Egregore.Hosts;

/// <summary>The settings of a <see cref="LocalRoom"/>.</summary>
public sealed record LocalRoomOptions
{
    /// <summary>
    /// The folder for one game's rooms, shared tables and saves, and for the player's key. It is created if it is
    /// missing. Default null: nothing is stored.
    /// </summary>
    public string? Folder { get; init; }

    /// <inheritdoc cref="GameClientOptions.Name"/>
    public string Name { get; init; } = "";

    /// <summary>
    /// The name of a room to continue, a new room, or a save to load. Default null: the main world continues.
    /// </summary>
    public RoomChoice? Room { get; init; }

    /// <inheritdoc cref="GameClientOptions.RoomOptions"/>
    public object? RoomOptions { get; init; }

    /// <summary>The seed of procedural terrain. Keep it the same for one folder. Default 1, as on a server.</summary>
    public ulong Seed { get; init; } = 1;

    /// <inheritdoc cref="GameClientOptions.Cache"/>
    public ClientCacheOptions Cache { get; init; } = new();

    /// <summary>Receives the lines of the room's log, including <c>ctx.Log</c>. Default: standard error.</summary>
    public Action<string> Log { get; init; } = static line => Console.Error.WriteLine(line);
}
