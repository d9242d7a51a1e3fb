namespace Egregore.Content.Taste;

/// <summary>Bounds of what is remembered of players' tastes, with defaults.</summary>
public sealed record PreferenceOptions
{
    /// <summary>Players. Default 2,000; the least trusted go first.</summary>
    public int PlayersMax { get; init; } = 2_000;

    /// <summary>Rated creations. Default 4,000; those go first whose raters are trusted least.</summary>
    public int CreationsMax { get; init; } = 4_000;

    /// <summary>Ratings of one player. Default 1,000; the oldest go first.</summary>
    public int RatingsMax { get; init; } = 1_000;
}
