namespace Egregore.Judges;

/// <summary>Bounds, rates and times of a <see cref="JudgePart"/>.</summary>
public sealed record JudgeOptions
{
    /// <summary>How long players remain removed, minutes. Default 60.</summary>
    public int RemovalMinutes { get; init; } = 60;

    /// <summary>Proofs of others that are checked, a second; bursts of two seconds pass. Default 20.</summary>
    public int ProofsPerSecond { get; init; } = 20;

    /// <summary>Players of whom something is remembered. Default 1,024.</summary>
    public int PlayersMax { get; init; } = 1_024;

    /// <summary>Those who watch a player and have to agree or not, this one included, for a vote. Default 3.</summary>
    public int VotersMin { get; init; } = 3;

    /// <summary>How often others hear whom this player watches, seconds. Default 20.</summary>
    public int AttestSeconds { get; init; } = 20;
}
