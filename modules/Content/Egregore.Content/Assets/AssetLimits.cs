namespace Egregore.Content;

/// <summary>The bounds of an asset of any kind.</summary>
internal static class AssetLimits
{
    public const int SizeBytesMax = 16_384;

    /// <summary>With its signatures, an asset of this size fits in both a gossip message and a row.</summary>
    public const int SharedBytesMax = 14_500;
}
