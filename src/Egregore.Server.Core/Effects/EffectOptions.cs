using System.ComponentModel.DataAnnotations;

namespace Egregore.Server;

/// <summary>The limits for a game's effects, for each world, room and zone.</summary>
public sealed record EffectOptions
{
    /// <summary>The maximum number of concurrent attempts. Further attempts wait.</summary>
    [Range(1, 10_000)]
    public int RunningMax { get; init; } = 32;

    /// <summary>The maximum size of an HTTP response that is read into memory, in bytes.</summary>
    [Range(1_024, 1_073_741_824)]
    public int ResponseBytesMax { get; init; } = 1_048_576;
}
