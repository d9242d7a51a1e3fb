namespace Egregore.Judges;

/// <summary>Bounds, times and prices of a <see cref="Court"/>.</summary>
public sealed record CourtOptions
{
    /// <summary>Rounds at one time. Default 256.</summary>
    public int RoundsMax { get; init; } = 256;

    /// <summary>Accusations of one player in an hour; those that proved right do not count. Default 20.</summary>
    public int AccusationsPerHour { get; init; } = 20;

    /// <summary>Voters that a round needs: among fewer, friends may have two thirds by chance. Default 16.</summary>
    public int VotersMin { get; init; } = 16;

    /// <summary>Weight that all voters together must have, millionths: newcomers alone judge nobody. Default
    /// 2,000,000.</summary>
    public int WeightMin { get; init; } = 2_000_000;

    /// <summary>Time from the first accusation until a third of the weight must have joined it, seconds. Default
    /// 10.</summary>
    public int SecondSeconds { get; init; } = 10;

    /// <summary>Time from then until the votes must be there, seconds. Default 30.</summary>
    public int VoteSeconds { get; init; } = 30;

    /// <summary>Good conduct that an accusation costs which hardly anybody joins, hours. Default 0.1.</summary>
    public double LapsedHours { get; init; } = 0.1;

    /// <summary>Good conduct that a vote against two thirds costs, hours. Default 1.</summary>
    public double WrongHours { get; init; } = 1;

    /// <summary>Good conduct that a conviction costs, hours. Default 20.</summary>
    public double GuiltyHours { get; init; } = 20;
}
