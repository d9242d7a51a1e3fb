using System.Globalization;
using Egregore.Language;
using Egregore.Wire;

namespace Egregore.Content;

/// <summary>Validates untrusted assets: it checks all bounds, and explores every path of a quest or a dialog.</summary>
public static class ContentValidator
{
    /// <summary>The maximum size of an asset.</summary>
    public const int SizeBytesMax = 16_384;

    private const int MarksMax = 3;
    private const string Punctuation = " .,;:!?'\"()-–—…‘’“”&%+¿¡„‚«»。、，！？：；「」『』・،؛؟।";

    /// <summary>Reads and validates an asset of a standard kind. Never throws.</summary>
    /// <param name="bytes">As <c>Asset.ToArray</c> writes them.</param>
    /// <param name="asset">Meaningful only if there is no problem.</param>
    /// <returns>Null, or a sentence with the problem, its location and the bound.</returns>
    public static string? Check(ReadOnlySpan<byte> bytes, out Asset asset) =>
        Check(bytes, StandardContent.All, new(), out asset).FirstMessage;

    /// <summary>The same for a game's kinds and options, with all problems and their fields.</summary>
    internal static ContentCheck Check(
        ReadOnlySpan<byte> bytes,
        IReadOnlyList<ContentKind> kinds,
        ContentOptions options,
        out Asset asset
    )
    {
        var check = new ContentCheck(options);
        var read =
            bytes.Length <= SizeBytesMax && Asset.TryRead(bytes, out var parsed) == VerifyError.None ? parsed : null;
        asset = read ?? new() { Data = AssetData.Map(new()) };
        var kind = read is null ? null : kinds.FirstOrDefault(one => one.Holds(read.Data));
        var isCustom = asset.Data.Type == AssetDataType.Custom;
        var problem =
            read is null ? $"The bytes are not an asset of up to {SizeBytesMax} bytes."
            : read.Level is 0 or > Recipe.LevelMax ? $"The level is {read.Level}; it must be 1 to {Recipe.LevelMax}."
            : (isCustom ? read.Theme is not "" : !ContentGenerator.Themes.Contains(read.Theme))
                ? "The theme is unknown."
            : read.Original.Length is not (0 or Sharing.ContentId.SizeBytes) ? "The original's id is malformed."
            : kind is null ? "The asset's kind is unknown."
            : null;
        if (!check.Report(problem))
            return check;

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

    /// <summary>Returns a sentence that begins with the subject and says what is wrong with a text, or null.</summary>
    internal static string? CheckText(string subject, string text, int lengthMax, LanguageFilter? language)
    {
        if (text.Length == 0 || text.Length > lengthMax)
            return $"{subject} has {text.Length} characters; it must have 1 to {lengthMax}.";
        for (var at = 0; at < text.Length; at++)
        {
            if (!IsAllowed(text[at]) && !IsMarkOnLetter(text, at))
                return $"{subject} has the character U+{(int)text[at]:X4}; use letters, digits and punctuation.";
        }
        // The digits of an id can spell anything.
        return Sharing.ContentId.TryParse(text, out _)
            ? null
            : LanguageFilter.Default.Check(text, subject) ?? language?.Check(text, subject);
    }

    private static void CheckTexts(Asset asset, ContentCheck check)
    {
        foreach (var (field, text, lengthMax) in ContentTexts.Of(asset))
        {
            var path = asset.Data.Value is Dialog && field != "name" ? nameof(Dialog.Yarn) : field;
            check.Report(CheckText($"The text {field}", text, lengthMax, check.Options.Language), path);
        }
    }

    // No control characters, no direction marks, no markup, no slashes.
    private static bool IsAllowed(char letter) =>
        char.IsLetterOrDigit(letter) || Punctuation.Contains(letter, StringComparison.Ordinal);

    /// <summary>
    /// Scripts such as Devanagari and Thai write vowels as marks. A few may follow a letter of the same block of 128
    /// characters, so they can neither pile up nor split a Latin word for the language filter.
    /// </summary>
    private static bool IsMarkOnLetter(string text, int at)
    {
        for (var i = at; i > 0 && at - i < MarksMax && IsMark(text[i]) && text[i - 1] >> 7 == text[at] >> 7; i--)
        {
            if (char.IsLetter(text[i - 1]))
                return true;
        }
        return false;
    }

    // From Hebrew to Myanmar.
    private static bool IsMark(char letter) =>
        letter is >= '\u0590' and <= '\u109F'
        && CharUnicodeInfo.GetUnicodeCategory(letter)
            is UnicodeCategory.NonSpacingMark
                or UnicodeCategory.SpacingCombiningMark;
}
