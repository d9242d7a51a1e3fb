using System.Globalization;
using Egregore.Content.Sharing;
using Egregore.Language;

namespace Egregore.Content;

/// <summary>Validates the length, the characters and the language of a text in an asset.</summary>
internal static class TextRules
{
    private const int MarksMax = 3;
    private const string Punctuation = " .,;:!?'\"()-–—…‘’“”&%+¿¡„‚«»。、，！？：；「」『』・،؛؟।";

    /// <summary>Returns a sentence that begins with the subject and says what is wrong with a text, or null.</summary>
    public static string? Check(string subject, string text, int lengthMax, LanguageFilter? language)
    {
        if (text.Length == 0 || text.Length > lengthMax)
            return $"{subject} has {text.Length} characters; it must have 1 to {lengthMax}.";
        for (var at = 0; at < text.Length; at++)
        {
            if (!IsAllowed(text[at]) && !IsMarkOnLetter(text, at))
                return $"{subject} has the character U+{(int)text[at]:X4}; use letters, digits and punctuation.";
        }
        // The digits of an id can spell anything.
        return ContentId.TryParse(text, out _)
            ? null
            : LanguageFilter.Default.Check(text, subject) ?? language?.Check(text, subject);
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
