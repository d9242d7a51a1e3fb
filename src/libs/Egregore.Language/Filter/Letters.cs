using System.Text;

namespace Egregore.Language;

/// <summary>Makes letters that look alike one: accents, other alphabets, full width, digits used as letters.</summary>
internal static class Letters
{
    /// <summary>Between words.</summary>
    public const char Space = ' ';

    /// <summary>Nobody sees it.</summary>
    public const char Nothing = '\0';

    /// <summary>The digit 1, which can be an i or an l.</summary>
    public const char One = '1';

    // From U+00C0, from U+0100 and from U+1E00: a letter and how many characters in a row look like it.
    private static readonly string _s_latin1 = Repeat("a7c1e4i4d1n1o5x1o1u4y1p1s1");
    private static readonly string _s_extended = Repeat("a6c8d4e10g8h4i12j2k3l10n9o8r6s8t6u12w2y3z6s1");
    private static readonly string _s_additional = Repeat(
        "a2b6c2d10e10f2g2h10i4k6l8m6n8o8p4r8s10t8u10v4w10x4y2z6h1t1w1y1a1s4d1a24e16i4o24u14y8"
    );

    // Pairs: what is written, and what it looks like.
    private static readonly Dictionary<char, char> _s_lookalikes = Pairs(
        // Cyrillic, with capitals where they look like another letter than the small ones.
        "аaбbвbгrеeёeзeиuйuкkмmнhоoпnрpсcтtуyхxцuяrѕsіiїiјjүyһhԁdԍgԛqԝwӏl"
            // Greek.
            + "αaάaβbγyεeέeζzηnήnιiίiκkμuνvοoόoρpςsσoτtυuύuχxωwώwϲcϳjΗhΜmΝnΥyΡp"
            // Phonetic letters and small capitals.
            + "ɑaɐaƃbɓbɔcɕcɖdɗdəeɛeǝeƒfɡgɢgɠgɦhɥhʜhɨiɩiɪiʝjƙkʞkʟlɭlɫlɯmɱmɴnɲnɳnɵoʀrɹrɽrʂsʈtʇtʉuʊuʋvʌvʍwʏyʎyʐz"
            + "ʙbᴀaᴄcᴅdᴇeꜰfᴊjᴋkᴍmᴏoᴘpꜱsᴛtᴜuᴠvᴡwᴢzℓlℯeℊgℴoℂcℍhℕnℙpℚqℝrℤzℌhℑiℜrℬbℰeℱfℋhℐiℒlℳmℛr"
            // Armenian.
            + "ոnսuօoհhզqցg"
    );

    // Signs and digits: letters only where the word would be one.
    private static readonly Dictionary<char, char> _s_signs = Pairs("0o112z3e4a5s6g7t8b9g@a$s!1|1(c+t€e£l¢c¡i¥y");

    /// <summary>
    /// Folds the character at <paramref name="at"/> and steps behind it. Takes any text, also unpaired surrogates.
    /// </summary>
    /// <param name="text">The text.</param>
    /// <param name="at">Where to read; then the next character.</param>
    /// <param name="isSign">Whether it is a digit or a sign, which may also end a word.</param>
    /// <returns>A small letter, <see cref="Space"/> or <see cref="Nothing"/>.</returns>
    public static char Fold(ReadOnlySpan<char> text, ref int at, out bool isSign)
    {
        isSign = false;
        var letter = text[at++];
        if (char.IsAsciiLetter(letter))
            return (char)(letter | 0x20);
        if (char.IsSurrogate(letter))
        {
            if (!char.IsHighSurrogate(letter) || at == text.Length || !char.IsLowSurrogate(text[at]))
                return Nothing;
            return FoldRune(char.ConvertToUtf32(letter, text[at++]));
        }
        // Full width: the same as ASCII, elsewhere.
        if (letter is > '\uFF00' and < '\uFF5F')
            letter = (char)(letter - 0xFEE0);
        if (_s_signs.TryGetValue(letter, out var meant))
        {
            isSign = true;
            return meant;
        }
        return letter < '\u00C0' ? FoldAscii(letter) : FoldOther(letter);
    }

    private static char FoldAscii(char letter) =>
        char.IsAsciiLetter(letter) ? (char)(letter | 0x20)
        : letter == '\u00AD' ? Nothing
        : Space;

    private static char FoldOther(char letter)
    {
        if (letter < 0x100)
            return letter is '×' or '÷' ? Space : _s_latin1[(letter - 0xC0) % 32];
        if (letter < 0x180)
            return _s_extended[letter - 0x100];
        if (letter >= 0x1E00 && letter - 0x1E00 < _s_additional.Length)
            return _s_additional[letter - 0x1E00];
        if (IsInvisible(letter))
            return Nothing;
        // Letters in circles.
        if (letter is >= '\u24B6' and <= '\u24E9')
            return (char)('a' + ((letter - 0x24B6) % 26));
        if (_s_lookalikes.TryGetValue(letter, out var meant))
            return meant;
        var small = char.ToLowerInvariant(letter);
        return _s_lookalikes.TryGetValue(small, out meant) ? meant
            : char.IsLetter(small) ? small
            : Space;
    }

    private static char FoldRune(int rune) =>
        rune switch
        {
            // Mathematical letters, thirteen alphabets of capitals and small ones.
            >= 0x1D400 and < 0x1D6A4 => (char)('a' + ((rune - 0x1D400) % 26)),
            // Letters in squares and circles, and those that flags are made of.
            >= 0x1F130 and < 0x1F14A => (char)('a' + rune - 0x1F130),
            >= 0x1F150 and < 0x1F16A => (char)('a' + rune - 0x1F150),
            >= 0x1F170 and < 0x1F18A => (char)('a' + rune - 0x1F170),
            >= 0x1F1E6 and < 0x1F200 => (char)('a' + rune - 0x1F1E6),
            // Tags and variation selectors.
            >= 0xE0000 and < 0xE0200 => Nothing,
            _ => Space,
        };

    /// <summary>Marks above letters, joiners, and marks of direction.</summary>
    private static bool IsInvisible(char letter) =>
        letter
            is >= '\u0300'
                and <= '\u036F'
                or '\u061C'
                or '\u115F'
                or '\u1160'
                or '\u17B4'
                or '\u17B5'
                or >= '\u180B'
                and <= '\u180E'
                or >= '\u1AB0'
                and <= '\u1AFF'
                or >= '\u1DC0'
                and <= '\u1DFF'
                or >= '\u200B'
                and <= '\u200F'
                or >= '\u202A'
                and <= '\u202E'
                or >= '\u2060'
                and <= '\u206F'
                or >= '\u20D0'
                and <= '\u20FF'
                or '\u3164'
                or >= '\uFE00'
                and <= '\uFE0F'
                or '\uFEFF'
                or '\uFFA0';

    private static string Repeat(string lengths)
    {
        var text = new StringBuilder();
        for (var at = 0; at < lengths.Length; )
        {
            var letter = lengths[at++];
            var count = 0;
            for (; at < lengths.Length && char.IsAsciiDigit(lengths[at]); at++)
                count = (count * 10) + lengths[at] - '0';
            text.Append(letter, count);
        }
        return text.ToString();
    }

    private static Dictionary<char, char> Pairs(string pairs)
    {
        var table = new Dictionary<char, char>(pairs.Length / 2);
        for (var i = 0; i < pairs.Length; i += 2)
            table.Add(pairs[i], pairs[i + 1]);
        return table;
    }
}
