namespace Egregore.Content;

/// <summary>Validates untrusted assets: it checks all bounds, and explores every path of a quest or a dialog.</summary>
public static class ContentValidator
{
    /// <summary>The maximum size of an asset.</summary>
    public const int SizeBytesMax = AssetLimits.SizeBytesMax;

    /// <summary>Reads and validates an asset of a standard kind. Never throws.</summary>
    /// <param name="bytes">As <c>Asset.ToArray</c> writes them.</param>
    /// <param name="asset">Meaningful only if there is no problem.</param>
    /// <returns>Null, or a sentence with the problem, its location and the bound.</returns>
    public static string? Check(ReadOnlySpan<byte> bytes, out Asset asset) =>
        AssetRules.Check(bytes, StandardContent.All, new(), out asset).FirstMessage;
}
