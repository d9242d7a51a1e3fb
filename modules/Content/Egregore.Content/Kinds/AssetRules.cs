using Egregore.Content.Sharing;
using Egregore.Content.Words;
using Egregore.Protocol;

namespace Egregore.Content;

/// <summary>Validates what all untrusted assets have in common, and lets their kind check the rest.</summary>
internal static class AssetRules
{
    /// <summary>Returns all problems with their fields. The asset is meaningful only if there are none.</summary>
    public static ContentCheck Check(
        ReadOnlySpan<byte> bytes,
        IReadOnlyList<ContentKind> kinds,
        ContentOptions options,
        out Asset asset
    )
    {
        var check = new ContentCheck(options);
        if (bytes.Length > AssetLimits.SizeBytesMax || Asset.TryRead(bytes, out var read) != VerifyError.None)
        {
            asset = new() { Data = AssetData.Map(new()) };
            check.Report($"The bytes are not an asset of up to {AssetLimits.SizeBytesMax} bytes.");
            return check;
        }

        asset = read!;
        var kind = kinds.FirstOrDefault(one => one.Holds(read!.Data));
        if (!check.Report(CheckHeader(asset)) || !check.Require(kind is not null, "The asset's kind is unknown."))
            return check;

        var isCustom = asset.Data.Type == AssetDataType.Custom;
        check.Level = asset.Level;
        // Errors for standard kinds quote texts. The texts of other kinds are identified by untrusted field names.
        if (!isCustom)
            CheckTexts(asset, check);
        kind!.Check(asset.Data, check);
        if (isCustom && check.Problems.Count == 0)
            CheckTexts(asset, check);
        // This also finds fields that this version does not know, and would not check.
        check.Require(
            check.Problems.Count > 0 || asset.ToArray().AsSpan().SequenceEqual(bytes),
            "The asset has bytes that belong to no field."
        );
        return check;
    }

    private static string? CheckHeader(Asset asset)
    {
        if (asset.Level is 0 or > Recipe.LevelMax)
            return $"The level is {asset.Level}; it must be 1 to {Recipe.LevelMax}.";
        var isCustom = asset.Data.Type == AssetDataType.Custom;
        if (isCustom ? asset.Theme is not "" : !Names.Themes.Contains(asset.Theme))
            return "The theme is unknown.";
        return asset.Original.Length is 0 or ContentId.SizeBytes ? null : "The original's id is malformed.";
    }

    private static void CheckTexts(Asset asset, ContentCheck check)
    {
        foreach (var (field, text, lengthMax) in ContentTexts.Of(asset))
        {
            var path = asset.Data.Value is Dialog && field != "name" ? nameof(Dialog.Yarn) : field;
            check.Report(TextRules.Check($"The text {field}", text, lengthMax, check.Options.Language), path);
        }
    }
}
