using System.ComponentModel.DataAnnotations;

namespace Egregore.Server;

/// <summary>The limits for matchmaking. Its rules come from the game's <c>OnMatch</c>.</summary>
public sealed record MatchmakingOptions
{
    /// <summary>
    /// The maximum number of concurrent searches from one address. Each counts until 10 s after its end.
    /// </summary>
    [Range(1, 1_000_000)]
    public int SearchesPerAddressMax { get; init; } = 128;

    /// <summary>
    /// How many searches from one address may be matched with other addresses each minute. It allows bursts of two
    /// minutes' worth. Above it, that address's players are matched with each other, and its rated searches wait.
    /// </summary>
    [Range(1, 60_000)]
    public int MixedSearchesPerMinute { get; init; } = 10;
}
