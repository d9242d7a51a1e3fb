namespace Egregore.Judges;

/// <summary>Bounds, rates and times of a <see cref="JudgePart"/>.</summary>
public sealed record JudgeOptions
{
    /// <summary>How long players remain removed, minutes. Default 60.</summary>
    public int RemovalMinutes { get; init; } = 60;

    /// <summary>The most players with a stored record. Default 1,024.</summary>
    public int PlayersMax { get; init; } = 1_024;

    /// <summary>The witnesses of a player that a vote needs, including this one. Default 3.</summary>
    public int VotersMin { get; init; } = 3;

    /// <summary>How often this player announces the players that it watches, in seconds. Default 20.</summary>
    public int AttestSeconds { get; init; } = 20;
}
