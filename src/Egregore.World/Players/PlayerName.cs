using System.Globalization;
using System.Text;

namespace Egregore;

/// <summary>
/// Validates and sanitizes display names. Any script is allowed; invisible characters, text direction controls and tall
/// stacks of combining marks are not. Names are not unique.
/// </summary>
public static class PlayerName
{
    /// <summary>
    /// The maximum length in UTF-16 code units, as <see cref="string.Length"/> and HTML's <c>maxlength</c> count.
    /// </summary>
    public const int LengthMax = 32;

    /// <summary>
    /// The maximum number of combining marks above or below one letter. Burmese, Hebrew with points and Tibetan need up
    /// to four.
    /// </summary>
    private const int MarksMax = 4;

    /// <summary>Returns why a name is invalid, as a sentence for the player, or null if it is valid.</summary>
    public static string? Problem(string name)
    {
        var clean = Clean(name);
        if (clean == name)
            return name.Length == 0 ? "A name needs a letter or a digit." : null;
        if (name.Length > LengthMax)
            return $"A name can have at most {LengthMax} characters.";
        return clean.Length == 0 && name.EnumerateRunes().All(IsShown)
            ? "A name needs a letter or a digit."
            : "A name can contain only visible letters, digits, punctuation and emoji.";
    }

    /// <summary>
    /// Removes disallowed characters and truncates the name. Returns an empty string if nothing readable remains.
    /// </summary>
    public static string Clean(string name)
    {
        // A removal can expose a space or a joiner at either end. Each further pass shortens the name.
        var clean = CleanOnce(name);
        return clean == name ? clean : Clean(clean);
    }

    private static string CleanOnce(string name)
    {
        var clean = new StringBuilder(LengthMax);
        var runes = name.Trim().EnumerateRunes().ToArray();
        var before = default(Rune);
        var marks = 0;
        var readable = false;
        for (var i = 0; i < runes.Length; i++)
        {
            var rune = runes[i];
            if (clean.Length + rune.Utf16SequenceLength > LengthMax)
                break;
            var stacked = Rune.GetUnicodeCategory(rune) == UnicodeCategory.NonSpacingMark && !IsVariation(rune);
            var belongs =
                IsMark(rune) ? HasMarks(before) && !(stacked && marks == MarksMax)
                : IsVariation(rune) ? HasVariants(before)
                : IsJoiner(rune) ? i + 1 < runes.Length && IsJoined(before) && IsJoined(runes[i + 1])
                : IsShown(rune);
            if (!belongs)
                continue;
            clean.Append(char.ConvertFromUtf32(rune.Value));
            readable |= Rune.IsLetterOrDigit(rune) || IsSymbol(rune);
            marks =
                stacked ? marks + 1
                : IsMark(rune) ? marks
                : 0;
            before = rune;
        }

        return readable ? clean.ToString().TrimEnd() : "";
    }

    /// <summary>Whether a character is visible, or a space, in any position.</summary>
    private static bool IsShown(Rune rune) =>
        !IsBlank(rune)
            && Rune.GetUnicodeCategory(rune)
                is UnicodeCategory.UppercaseLetter
                    or UnicodeCategory.LowercaseLetter
                    or UnicodeCategory.TitlecaseLetter
                    or UnicodeCategory.ModifierLetter
                    or UnicodeCategory.OtherLetter
                    or UnicodeCategory.DecimalDigitNumber
                    or UnicodeCategory.LetterNumber
                    or UnicodeCategory.SpaceSeparator
                    or UnicodeCategory.ConnectorPunctuation
                    or UnicodeCategory.DashPunctuation
                    or UnicodeCategory.OpenPunctuation
                    or UnicodeCategory.ClosePunctuation
                    or UnicodeCategory.InitialQuotePunctuation
                    or UnicodeCategory.FinalQuotePunctuation
                    or UnicodeCategory.OtherPunctuation
                    or UnicodeCategory.OtherSymbol
        // Accents that are typed for an apostrophe, and the skin tones of emoji.
        || rune.Value is '`' or '´' or (>= 0x1F3FB and <= 0x1F3FF);

    private static bool IsSymbol(Rune rune) => Rune.GetUnicodeCategory(rune) == UnicodeCategory.OtherSymbol;

    /// <summary>A vowel sign, tone or accent, which is allowed only on a letter.</summary>
    private static bool IsMark(Rune rune) =>
        !IsBlank(rune)
        && !IsVariation(rune)
        && Rune.GetUnicodeCategory(rune) is UnicodeCategory.NonSpacingMark or UnicodeCategory.SpacingCombiningMark;

    private static bool HasMarks(Rune rune) => Rune.IsLetter(rune) || IsMark(rune) || IsJoiner(rune);

    /// <summary>Characters that Unicode classifies as letters, marks or symbols, but that are invisible.</summary>
    private static bool IsBlank(Rune rune) =>
        rune.Value
            is 0x034F // combining grapheme joiner
                or 0x115F
                or 0x1160
                or 0x3164
                or 0xFFA0 // Hangul fillers
                or 0x17B4
                or 0x17B5 // Khmer inherent vowels
                or 0x2800 // Braille without dots
                or 0xFFFC
                or 0xFFFD // placeholders for missing content
                or 0x13441
                or 0x13442 // blank hieroglyphs
                or 0x16FE4 // Khitan filler
                or 0x1D159; // null notehead

    /// <summary>A variation selector, which chooses one of several forms of the preceding character.</summary>
    private static bool IsVariation(Rune rune) =>
        rune.Value is (>= 0x180B and <= 0x180D) or 0x180F or (>= 0xFE00 and <= 0xFE0F) or (>= 0xE0100 and <= 0xE01EF);

    /// <summary>Han, Mongolian and emoji.</summary>
    private static bool HasVariants(Rune rune) =>
        rune.Value is (>= 0x1820 and <= 0x18AA) or (>= 0x3400 and <= 0x9FFF) or (>= 0x20000 and <= 0x3FFFF)
        || IsSymbol(rune);

    /// <summary>A joiner or non-joiner, which controls whether its neighbours form one glyph.</summary>
    private static bool IsJoiner(Rune rune) => rune.Value is 0x200C or 0x200D;

    /// <summary>Arabic, the scripts of India, Burmese, Khmer and emoji: Sinhala's "Sri" has a joiner.</summary>
    private static bool IsJoined(Rune rune) =>
        (
            rune.Value is (>= 0x0620 and <= 0x0DFF) or (>= 0x1000 and <= 0x109F) or (>= 0x1780 and <= 0x17FF)
            && (Rune.IsLetter(rune) || IsMark(rune))
        )
        || IsSymbol(rune)
        || rune.Value is 0xFE0F or (>= 0x1F3FB and <= 0x1F3FF);
}
