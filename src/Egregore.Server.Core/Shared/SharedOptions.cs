using System.ComponentModel.DataAnnotations;

namespace Egregore.Server;

/// <summary>The limits for account-scoped and game-scoped tables, and of leaderboards.</summary>
public sealed record SharedOptions
{
    /// <summary>
    /// The maximum number of rows of one shared table that one player may have, that every page may be sent, and that a
    /// reducer may iterate over. A reducer that exceeds it is rejected.
    /// </summary>
    [Range(1, 1_000_000)]
    public int RowsMax { get; init; } = 10_000;

    /// <summary>
    /// A limit for all players' save slots together, in MiB; 0 for none. Above it, a save is rejected unless it
    /// replaces one that is at least as large.
    /// </summary>
    [Range(0, 1_048_576)]
    public int SavesMiBMax { get; init; }

    /// <summary>How often a node of a cluster reads the changes of the other nodes, in milliseconds.</summary>
    [Range(10, 60_000)]
    public int PollMs { get; init; } = 100;
}
