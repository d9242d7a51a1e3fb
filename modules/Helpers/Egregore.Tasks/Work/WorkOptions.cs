using System.ComponentModel.DataAnnotations;

namespace Egregore.Tasks.Work;

/// <summary>Where tasks run, how critical results are verified, and what tasks may cost.</summary>
public sealed record WorkOptions : IValidatableObject
{
    /// <summary>How many tasks the server runs at once, each on a thread. With 0, it runs and audits none.</summary>
    /// <value>on a server, half of the processors, 2 to 8</value>
    [Range(0, 64)]
    public int LocalRunsMax { get; init; } = 2;

    /// <summary>A game's task that needs less fuel than this, plus 10 for each byte, runs on the server.</summary>
    [Range(0, double.MaxValue)]
    public long SendFuel { get; init; } = 500_000;

    /// <summary>
    /// The fuel that one player's tasks may use per second, with bursts of 50 seconds' worth. A core runs about 6
    /// billion. Beyond it, the player pays with credits that it has earned as a helper, or its tasks are refused.
    /// </summary>
    [Range(0, double.MaxValue)]
    public long PlayerFuelPerSecond { get; init; } = 200_000_000;

    /// <summary>
    /// The same for cosmetic tasks, with bursts of 500 seconds' worth. The largest photo takes about 400 billion.
    /// </summary>
    [Range(0, double.MaxValue)]
    public long PlayerCosmeticFuelPerSecond { get; init; } = 2_000_000_000;

    /// <summary>
    /// The fuel that the server buys from helpers per second, with bursts of 600 seconds' worth. The default costs 100
    /// credits a second. Beyond it, the server runs tasks itself, and refuses cosmetic ones.
    /// </summary>
    [Range(0, double.MaxValue)]
    public long WorldFuelPerSecond { get; init; } = 100_000_000_000;

    /// <summary>
    /// How many independent helpers must agree to verify a critical result: 2 to 6. With 0, only the server's own run
    /// verifies it, so collusion cannot succeed.
    /// </summary>
    public int CriticalQuorum { get; init; }

    /// <summary>
    /// With payments: for how long a helper's results for one player are collected before the server recomputes one and
    /// pays for all, in microseconds.
    /// </summary>
    [Range(0, 3_600_000_000d)]
    public long PayBatchUs { get; init; } = 60_000_000;

    /// <inheritdoc/>
    public IEnumerable<ValidationResult> Validate(ValidationContext validationContext)
    {
        if (CriticalQuorum is < 0 or 1 or > WorkLimits.CopiesMax)
            yield return new($"CriticalQuorum is {CriticalQuorum}; it must be 0, or 2 to 6", [nameof(CriticalQuorum)]);
    }
}
