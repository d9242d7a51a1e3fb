using System.Globalization;
using Egregore.Content.Characters;
using Egregore.Content.Dialogs;
using Egregore.Content.Items;
using Egregore.Content.Maps;
using Egregore.Content.Quests;
using Egregore.Content.Words;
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
    public static string? Check(ReadOnlySpan<byte> bytes, out Creation creation)
    {
        creation = _s_nothing;
        if (bytes.Length > SizeBytesMax)
            return $"The creation has {bytes.Length} bytes; it may have {SizeBytesMax}.";
        var error = Creation.TryRead(bytes, out var read);
        if (error != VerifyError.None || read is null)
            return $"The bytes are not a creation ({error}).";

        creation = read;
        // Also finds fields that this version does not know, and would not check.
        return Check(read)
            ?? (
                read.ToArray().AsSpan().SequenceEqual(bytes)
                    ? null
                    : "The creation holds bytes that belong to no field; it may have none."
            );
    }

    private static string? Check(Creation creation)
    {
        if (creation.Level is 0 or > Recipe.LevelMax)
            return $"The level is {creation.Level}; it may be 1 to {Recipe.LevelMax}.";
        if (Theme.Of(creation.Theme).Name != creation.Theme)
            return "The theme is not one that such a thing can have.";
        // Texts first, since other sentences quote them.
        return CheckTexts(creation) ?? CheckThing(creation);
    }

    private static string? CheckThing(Creation creation) =>
        creation.Thing.Value switch
        {
            Character character => CharacterRules.Check(character, creation.Level),
            Item item => ItemRules.Check(item, creation.Level),
            Quest quest => QuestRules.Check(quest, creation.Level),
            Map map => MapRules.Check(map),
            Dialog dialog => DialogRules.Check(dialog),
            _ => "The creation is of a kind that is not known.",
        };

    private static string? CheckTexts(Creation creation)
    {
        foreach (var (field, text, lengthMax) in ContentTexts.Of(creation))
        {
            if (text.Length == 0 || text.Length > lengthMax)
                return $"The text {field} has {text.Length} characters; it may have 1 to {lengthMax}.";
            for (var at = 0; at < text.Length; at++)
            {
                var letter = text[at];
                if (!IsAllowed(letter) && !IsMarkOnLetter(text, at))
                {
                    return $"The text {field} has the character U+{(int)letter:X4}; letters, digits, spaces and "
                        + "punctuation are allowed.";
                }
            }
            if (LanguageFilter.Default.Complain(text) is { } complaint)
                return $"The text {field} {complaint}";
        }
        return null;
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
