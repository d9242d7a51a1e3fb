using System.ComponentModel.DataAnnotations;

namespace Egregore.Authority.Matchmaking;

/// <summary>The bounds of matchmaking. Its rules come from the game's <c>OnMatch</c>.</summary>
public sealed record MatchmakingOptions
{
    /// <summary>
    /// The most searches at once; more are refused. Each holds a connection, and counts until 10 s after its end.
    /// </summary>
    [Range(1, 1_000_000)]
    public int SearchesMax { get; init; } = 20_000;

    /// <summary>The same for one address.</summary>
    [Range(1, 1_000_000)]
    public int SearchesPerAddressMax { get; init; } = 128;

    /// <summary>
    /// How many searches from one address may be matched with other addresses each minute. It allows bursts of two
    /// minutes' worth. Above it, that address's players are matched with each other.
    /// </summary>
    [Range(1, 60_000)]
    public int MixedSearchesPerMinute { get; init; } = 10;

    /// <summary>The most players of a party. It must also fit into one team.</summary>
    [Range(1, 100)]
    public int PartySizeMax { get; init; } = 16;

    /// <summary>The time between two rounds of matchmaking while anybody searches, in milliseconds.</summary>
    [Range(10, 60_000)]
    public int RoundMs { get; init; } = 250;

    /// <summary>How long a matched player's seat is reserved, in seconds. Then the game's OnNoShow runs.</summary>
    [Range(1, 600)]
    public int JoinSeconds { get; init; } = 20;
}
