using System.Globalization;
using Egregore.Language;
using Egregore.Wire;

namespace Egregore.Content;

/// <summary>
/// Judges creations that strangers send. It trusts no claim in them: all bounds are checked, and quests and dialogs are
/// played through.
/// </summary>
public static class ContentValidator
{
    /// <summary>The longest creation.</summary>
    public const int SizeBytesMax = 16_384;

    private const int MarksMax = 3;
    private const string Punctuation = " .,;:!?'\"()-–—…‘’“”&%+¿¡„‚«»。、，！？：；「」『』・،؛؟।";

    private static readonly Creation _s_nothing = new() { Thing = Thing.Item(new Item { Stats = default(ItemStats) }) };

    /// <summary>Reads a creation and looks for mistakes. Takes any bytes, and never throws.</summary>
    /// <param name="bytes">As <c>Creation.ToArray</c> writes them.</param>
    /// <param name="creation">The creation; not to be used unless all is right.</param>
    /// <returns>Null if all is right, else one plain sentence: what is wrong, where, and the bound.</returns>
    /// <remarks>It knows the standard kinds.</remarks>
    public static string? Check(ReadOnlySpan<byte> bytes, out Creation creation) =>
        Check(bytes, StandardContent.All, new(), out creation).Problems.FirstOrDefault()?.Message;

    /// <summary>The same for a game's kinds and options, with all problems and their places.</summary>
    internal static ContentCheck Check(
        ReadOnlySpan<byte> bytes,
        IReadOnlyList<ContentKind> kinds,
        Sharing.ContentOptions options,
        out Creation creation
    )
    {
        var check = new ContentCheck { Options = options };
        if (!check.Report(Read(bytes, out creation) ?? CheckEnvelope(creation)))
            return check;
        var thing = creation.Thing;
        if (kinds.FirstOrDefault(kind => kind.Holds(thing)) is not { } kind)
        {
            check.Report("The creation is of a kind that is not known.");
            return check;
        }

        check.Level = creation.Level;
        // The standard kinds' problems quote texts, while the texts of other kinds are named by untrusted field names.
        if (kind.Type != ThingType.Custom)
            CheckTexts(creation, options.Language, check);
        kind.Check(thing, check);
        if (kind.Type == ThingType.Custom && check.Problems.Count == 0)
            CheckTexts(creation, options.Language, check);
        // This also finds fields that this version does not know, and would not check.
        check.Require(
            check.Problems.Count > 0 || creation.ToArray().AsSpan().SequenceEqual(bytes),
            "The creation holds bytes that belong to no field; it may have none."
        );
        return check;
    }

    private static string? Read(ReadOnlySpan<byte> bytes, out Creation creation)
    {
        creation = _s_nothing;
        if (bytes.Length > SizeBytesMax)
            return $"The creation has {bytes.Length} bytes; it may have {SizeBytesMax}.";
        var error = Creation.TryRead(bytes, out var read);
        creation = read ?? creation;
        return error == VerifyError.None ? null : $"The bytes are not a creation ({error}).";
    }

    private static string? CheckEnvelope(Creation creation)
    {
        if (creation.Level is 0 or > Recipe.LevelMax)
            return $"The level is {creation.Level}; it may be 1 to {Recipe.LevelMax}.";
        if (
            creation.Thing.Type == ThingType.Custom
                ? creation.Theme is not ""
                : !ContentGenerator.Themes.Contains(creation.Theme)
        )
        {
            return "The theme is not one that such a thing can have.";
        }
        return creation.Original.Length is 0 or Sharing.ContentId.SizeBytes ? null : "The original's id is malformed.";
    }

    private static void CheckTexts(Creation creation, LanguageFilter? language, ContentCheck check)
    {
        foreach (var (field, text, lengthMax) in ContentTexts.Of(creation))
        {
            if (Complain(text, lengthMax, language) is not { } complaint)
                continue;
            var path =
                creation.Thing.Value is Dialog && field != "name"
                    ? "yarn"
                    : field.Replace('[', '.').Replace("]", "", StringComparison.Ordinal);
            check.Report($"The text {field} {complaint}", path);
        }
    }

    internal static string? Complain(string text, int lengthMax, LanguageFilter? language)
    {
        if (text.Length == 0 || text.Length > lengthMax)
            return $"has {text.Length} characters; it may have 1 to {lengthMax}.";
        for (var at = 0; at < text.Length; at++)
        {
            if (!IsAllowed(text[at]) && !IsMarkOnLetter(text, at))
                return $"has the character U+{(int)text[at]:X4}; letters, digits, spaces and punctuation are allowed.";
        }
        // The digits of an id can spell anything.
        return Sharing.ContentId.TryParse(text, out _)
            ? null
            : LanguageFilter.Default.Complain(text) ?? language?.Complain(text);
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
