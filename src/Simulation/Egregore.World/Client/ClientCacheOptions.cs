using System.ComponentModel;

namespace Egregore.World.Client;

/// <summary>Bounds of a client's cache.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record ClientCacheOptions
{
    /// <summary>The type's name: pages would load the compiler's text, with all values, for nobody.</summary>
    public override string ToString() => nameof(ClientCacheOptions);

    /// <summary>Actions without an answer; above it no other can begin. Default 256.</summary>
    public int PendingMax { get; init; } = 256;

    /// <summary>
    /// Rows in the cache; a batch that goes over it is refused. Default 1,100,000: a million of the game's, and room
    /// for the engine's own, such as the players' names.
    /// </summary>
    public int RowsMax { get; init; } = 1_100_000;

    /// <summary>Bytes of a batch that comes in several messages. Default 512 MiB.</summary>
    public int BatchBytesMax { get; init; } = 512 * 1024 * 1024;
}
