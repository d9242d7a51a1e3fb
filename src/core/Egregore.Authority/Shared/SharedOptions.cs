using System.ComponentModel.DataAnnotations;

namespace Egregore.Authority.Shared;

/// <summary>The bounds of account-scoped and game-scoped tables, and of leaderboards.</summary>
public sealed record SharedOptions
{
    /// <summary>
    /// The most rows of one shared table that one player may have, that every page may be sent, and that a reducer may
    /// iterate over. A reducer that exceeds it is rejected.
    /// </summary>
    [Range(1, 1_000_000)]
    public int RowsMax { get; init; } = 10_000;

    /// <summary>
    /// The size of all players' save slots together, in MiB. Each server holds them in memory. Above it, a save is
    /// rejected unless it replaces one that is at least as large.
    /// </summary>
    [Range(1, 1_048_576)]
    public int SavesMiBMax { get; init; } = 512;

    /// <summary>
    /// How often a reducer runs in a cluster if other nodes keep changing shared rows first. Then the call is refused.
    /// </summary>
    [Range(1, 256)]
    public int AttemptsMax { get; init; } = 64;

    /// <summary>How often a node of a cluster reads the changes of the other nodes, in milliseconds.</summary>
    [Range(10, 60_000)]
    public int PollMs { get; init; } = 100;

    /// <summary>The shortest time between two updates of the leaderboards on pages, in milliseconds.</summary>
    [Range(0, 3_600_000)]
    public int LeaderboardRefreshMs { get; init; } = 500;

    /// <summary>How many watched leaderboards a world updates in one tick. The others wait for the next.</summary>
    [Range(1, 100_000)]
    public int LeaderboardsPerTickMax { get; init; } = 64;
}
