using System.ComponentModel.DataAnnotations;

namespace Egregore.Server;

/// <summary>Interest management: which other players a client receives, how often, and within what bandwidth.</summary>
public sealed record InterestOptions
{
    /// <summary>The game's <c>SightRange</c>, in units.</summary>
    internal int Radius { get; init; } = 64;

    /// <summary>The maximum number of players that are relevant to one player. The nearest are chosen.</summary>
    [Range(1, 1_024)]
    public int RelevantMax { get; init; } = 128;

    /// <summary>
    /// How many of the nearest players are sent in every snapshot. The others are sent one to four times a second.
    /// </summary>
    [Range(0, 1_024)]
    public int Focus { get; init; } = 5;

    /// <summary>
    /// The bandwidth budget of a player with up to 20 others in sight. It grows to 2.5 times as much with 100. All
    /// messages count against it, but only snapshots are held back, and they always get a quarter of it. In a game with
    /// lag compensation, they get all of it.
    /// </summary>
    [Range(1, 100_000_000)]
    public int BytesPerSecond { get; init; } = 4_000;
}
