using System.ComponentModel.DataAnnotations;

namespace Egregore.Authority.Effects;

/// <summary>The retries and bounds of a game's effects, for each world, room and zone.</summary>
public sealed record EffectOptions
{
    /// <summary>The number of attempts of an effect that sets none of its own.</summary>
    [Range(1, 1_000)]
    public int Attempts { get; init; } = 12;

    /// <summary>The time limit of one attempt, in seconds, for an effect that sets none of its own.</summary>
    [Range(1, 3_600)]
    public int TimeoutSeconds { get; init; } = 30;

    /// <summary>
    /// The delay before the second attempt, in milliseconds. It doubles with each attempt, and is shortened by up to a
    /// quarter at random.
    /// </summary>
    [Range(10, 3_600_000)]
    public int RetryMs { get; init; } = 1_000;

    /// <summary>The longest delay between two attempts, in milliseconds. It also limits <c>Retry-After</c>.</summary>
    [Range(10, 86_400_000)]
    public int RetryMsMax { get; init; } = 600_000;

    /// <summary>The number of attempts that run at once. Others wait for their turn.</summary>
    [Range(1, 10_000)]
    public int RunningMax { get; init; } = 32;

    /// <summary>The number of tasks of <c>ctx.Compute</c> that run at once. Others wait for their turn.</summary>
    [Range(1, 10_000)]
    public int TasksRunningMax { get; init; } = 256;

    /// <summary>The size of an HTTP response that is read into memory, in bytes.</summary>
    [Range(1_024, 1_073_741_824)]
    public int ResponseBytesMax { get; init; } = 1_048_576;

    /// <summary>The number of failed effects that are kept for a retry. Above it, the oldest is dropped.</summary>
    [Range(0, 2_000)]
    public int FailedMax { get; init; } = 1_000;

    /// <summary>How long a failed effect is kept for a retry, in days.</summary>
    [Range(1, 3_650)]
    public int FailedKeepDays { get; init; } = 7;
}
