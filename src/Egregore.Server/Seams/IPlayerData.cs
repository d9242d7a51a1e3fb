using System.Text.Json;

namespace Egregore.Server.Seams;

/// <summary>
/// What a module stores about players outside the game's tables. Register it as a service, so that exports and
/// deletions include it. Each method may be repeated, and throws a <see cref="System.Data.Common.DbException"/> or a
/// <see cref="TimeoutException"/> during an outage.
/// </summary>
public interface IPlayerData
{
    /// <summary>Names its part of an operator's export.</summary>
    string Name { get; }

    /// <summary>Everything that it has about a player.</summary>
    Task<JsonElement> ExportAsync(PeerId player);

    /// <summary>Ends a player's ways to sign in. It runs first when an operator deletes the player.</summary>
    Task CloseAsync(PeerId player) => Task.CompletedTask;

    /// <summary>Erases a deleted player's data, except for records that must stay. It runs for each deletion.</summary>
    Task EraseAsync(PeerId player) => Task.CompletedTask;
}
