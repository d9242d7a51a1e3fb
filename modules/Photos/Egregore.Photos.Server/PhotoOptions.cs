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
}
