using Egregore.Internal;
using Egregore.Protocol;
using Egregore.Server.Core.Replication;
using Egregore.World;
using Egregore.World.Replication;
using Egregore.World.Zones;
using static Egregore.Server.Core.OptionBounds;

namespace Egregore.Server.Core;

/// <summary>Checks a game's settings at startup, before any player joins.</summary>
internal static class GameBounds
{
    // The memory for data that the main world can regenerate, such as terrain.
    private const int CacheBytesMax = 64 << 20;

    /// <summary>Lets a game register its tables, reducers and motion for the main world or a room.</summary>
    /// <exception cref="EgregoreEnvironmentException">A setting, a module or a name is invalid.</exception>
    public static WorldDefinition Define(Game game, AuthorityOptions options, string room = "")
    {
        WorldDefinition definition;
        try
        {
            definition = WorldDefinition.Of(
                game,
                new WorldOptions
                {
                    Seed = options.Seed,
                    Room = room,
                    CacheBytesMax = CacheBytesMax,
                }
            );
        }
        catch (Exception error) when (error is ArgumentException or InvalidOperationException)
        {
            throw new EgregoreEnvironmentException($"The game {game.Name} cannot start: {error.Message}", error);
        }
        if ((ProblemOf(game) ?? ProblemOf(definition) ?? ReplayProblemOf(game, definition)) is { } problem)
            throw new EgregoreEnvironmentException($"The game {game.Name} cannot start: {problem}.");
        return definition;
    }

    // A closed match knows its members by their stored names.
    private static string? ProblemOf(Game game) =>
        Range(game.PlayersMax, 0, StoredNames.NamesMax, nameof(game.PlayersMax))
        ?? (game.ZoneCells > 0 ? ZonesProblemOf(game) : null)
        ?? Range(game.LocalPlayersMax, 1, ProtocolLimits.SeatsMax, nameof(game.LocalPlayersMax))
        ?? Range(game.SpectatorsMax, 0, 1_000, nameof(game.SpectatorsMax))
        ?? Range(game.GraceSeconds ?? 0, 0, 3_600, nameof(game.GraceSeconds))
        ?? Range(game.RoomKeepMinutes ?? 0, 0, int.MaxValue, nameof(game.RoomKeepMinutes))
        ?? Range(game.RoomIdleSeconds ?? 10, 10, 86_400, nameof(game.RoomIdleSeconds))
        ?? Range(game.SaveSlots, 0, 100, nameof(game.SaveSlots))
        ?? Range(game.SaveBytesMax, 16 << 10, 16 << 20, nameof(game.SaveBytesMax))
        ?? Range(game.SightRange, 1, 96, nameof(game.SightRange))
        ?? Range(game.SmoothDelayMs, 0, 5_000, nameof(game.SmoothDelayMs))
        ?? Range(game.StoredPositionsMax, 1, 1_000_000, nameof(game.StoredPositionsMax));

    private static string? ZonesProblemOf(Game game) =>
        game switch
        {
            { LocalPlayersMax: > 1 } =>
                "the players of one device cannot be in different zones. Remove LocalPlayersMax or ZoneCells",
            { SaveSlots: > 0 } => "a save holds one world, and not several zones. Remove SaveSlots or ZoneCells",
            { PlayersMax: 0 } =>
                "zones run as rooms do, which a PlayersMax of 0 turns off. Remove PlayersMax or ZoneCells",
            _ => null,
        };

    private static string? ReplayProblemOf(Game game, WorldDefinition definition) =>
        game.ReplaySeconds != 0 && !definition.IsRollback
            ? "only Netcode.Rollback records replays. Remove ReplaySeconds, or return 0 under Netcode.Replicated"
            : DelayProblemOf(game, definition);

    private static string? DelayProblemOf(Game game, WorldDefinition definition) =>
        game.SpectatorDelaySeconds is var delay
        && (delay == 0 || (definition.IsRollback && delay > 0 && delay < game.ReplaySeconds))
            ? null
            : $"SpectatorDelaySeconds is {delay}; it must be 0, or in a rollback game less than ReplaySeconds";

    private static string? ProblemOf(WorldDefinition definition)
    {
        if (definition.ZoneCells is not 0 and < ZonePartition.SideCellsMin)
            return $"ZoneCells is {definition.ZoneCells}; it must be 0, or at least {ZonePartition.SideCellsMin}";
        var bytes = definition.Motion is { } rules ? UncompressedStates.Of(rules).PackedBytes : 0;
        return bytes > InterestManager.PackedBytesMax
            ? $"its motion's state and input take {bytes} bytes; the limit is {InterestManager.PackedBytesMax}"
            : null;
    }
}
