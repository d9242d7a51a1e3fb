using System.ComponentModel;

namespace Egregore.World.Client;

/// <summary>The limits of a client's cache.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record ClientCacheOptions
{
    /// <summary>
    /// Returns the type's name. The compiler's version would add unused code to the browser's download.
    /// </summary>
    public override string ToString() => nameof(ClientCacheOptions);

    /// <summary>
    /// The maximum number of reducer calls that await a result. Further calls cannot start. Default 256.
    /// </summary>
    public int PendingMax { get; init; } = 256;

    /// <summary>
    /// The maximum number of cached rows. A delta that exceeds it is rejected. Default 1,100,000: a million of the
    /// game's, and room for the engine's own, such as the players' names.
    /// </summary>
    public int RowsMax { get; init; } = 1_100_000;

    /// <summary>
    /// The maximum size of a delta or a keyframe, which may span many messages, in bytes. Default 512 MiB.
    /// </summary>
    public int BatchBytesMax { get; init; } = 512 * 1024 * 1024;
}
