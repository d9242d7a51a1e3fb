using System.ComponentModel.DataAnnotations;

namespace Egregore.Photos.Server;

/// <summary>Scenery: chunks and panoramas that helpers compute for weak devices.</summary>
public sealed record SceneryOptions
{
    /// <summary>Whether players may request scenery. If not, their devices draw everything themselves.</summary>
    public bool Enabled { get; init; } = true;

    /// <summary>The limit of unanswered requests in a world.</summary>
    [Range(1, 65_536)]
    public int RequestsMax { get; init; } = 256;

    /// <summary>The limit of one player's unanswered requests for chunks.</summary>
    [Range(1, 256)]
    public int ChunksPerPlayerMax { get; init; } = 16;

    /// <summary>How far a requested chunk may be from the player's own, in chunks.</summary>
    [Range(1, 32)]
    public int ChunkDistanceMax { get; init; } = 5;

    /// <summary>How far a panorama may reach, in blocks.</summary>
    [Range(16, 192)]
    public int PanoramaBlocksMax { get; init; } = 192;

    /// <summary>The width limit of each of a panorama's four faces, in pixels.</summary>
    [Range(16, 1_024)]
    public int PanoramaWidthMax { get; init; } = 512;

    /// <summary>
    /// The units of work that a world does in one tick, for all requests together. A unit is the reading of one chunk.
    /// </summary>
    [Range(1, 4_096)]
    public int WorkPerTick { get; init; } = 24;

    /// <summary>The units of work by which a player's budget refills each second.</summary>
    [Range(1, 100_000)]
    public int PlayerWorkPerSecond { get; init; } = 100;

    /// <summary>The units of work in a player's full budget.</summary>
    [Range(1, 1_000_000)]
    public int PlayerWorkMax { get; init; } = 1_000;

    /// <summary>The limit of chunks that a world caches for panoramas. Each takes 32 bytes per layer.</summary>
    [Range(1, 1_000_000)]
    public int CachedChunksMax { get; init; } = 4_096;

    /// <summary>How long a chunk is cached, in seconds. Panoramas show a change at most this late.</summary>
    [Range(0, 86_400)]
    public int CacheSeconds { get; init; } = 30;

    /// <summary>The deadline of one task, in milliseconds.</summary>
    [Range(100, 60_000)]
    public int TaskMs { get; init; } = 10_000;

    /// <summary>The timeout of a request, in seconds.</summary>
    [Range(1, 3_600)]
    public int RequestSeconds { get; init; } = 30;
}
