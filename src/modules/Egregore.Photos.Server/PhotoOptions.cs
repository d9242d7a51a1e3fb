using System.ComponentModel.DataAnnotations;

namespace Egregore.Photos.Server;

/// <summary>Photos: images that helpers ray-trace for players.</summary>
public sealed record PhotoOptions
{
    /// <summary>Whether players may request photos.</summary>
    public bool Enabled { get; init; } = true;

    /// <summary>The limit of an image's width and height, in pixels.</summary>
    [Range(16, 4_096)]
    public int SideMax { get; init; } = 1_920;

    /// <summary>
    /// The limit of a photo's cost: pixels times rays per pixel. The default allows 1,920 by 1,080 pixels with 16 rays.
    /// </summary>
    [Range(1_024, 268_435_456)]
    public int SamplesMax { get; init; } = 33_177_600;

    /// <summary>The shortest time between the starts of one player's photos, in seconds.</summary>
    [Range(0, 3_600)]
    public int EverySeconds { get; init; } = 5;

    /// <summary>The limit of concurrent photos in a world. Each player has at most one.</summary>
    [Range(1, 256)]
    public int PhotosMax { get; init; } = 16;

    /// <summary>How far the camera may be from the player's position on the server, in units.</summary>
    [Range(1, 64)]
    public int EyeBlocksMax { get; init; } = 8;

    /// <summary>The limit of one photo's tiles that are waiting or being computed. Slow helpers get fewer.</summary>
    [Range(1, 1_024)]
    public int TilesInFlight { get; init; } = 48;

    /// <summary>The first deadline of a tile, in milliseconds. For slow helpers it doubles, up to a minute.</summary>
    [Range(100, 60_000)]
    public int TileMs { get; init; } = 6_000;

    /// <summary>How many deadlines in a row may pass without any answer. Then the photo stays unfinished.</summary>
    [Range(1, 16)]
    public int TriesMax { get; init; } = 4;

    /// <summary>The timeout of a photo, in seconds.</summary>
    [Range(1, 86_400)]
    public int PhotoSeconds { get; init; } = 3_600;
}
