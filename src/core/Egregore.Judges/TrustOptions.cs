namespace Egregore.Judges;

/// <summary>Bounds and rates of a <see cref="TrustBook"/>.</summary>
public sealed record TrustOptions
{
    /// <summary>Players remembered; when it is full, those of least weight are forgotten. Default 20,000.</summary>
    public int PeersMax { get; init; } = 20_000;

    /// <summary>After this time evidence counts half, days. Default 30.</summary>
    public int HalfLifeDays { get; init; } = 30;

    /// <summary>
    /// Good conduct is credited in periods of this length, and no period twice, however many attest it, seconds.
    /// Default 60.
    /// </summary>
    public int PeriodSeconds { get; init; } = 60;

    /// <summary>The weight of an unknown player, in millionths. Default 200.</summary>
    public int NewcomerWeight { get; init; } = 200;
}
