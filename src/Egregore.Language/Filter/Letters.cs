using System.Text;

namespace Egregore.Language;

/// <summary>Folds lookalikes to plain letters: accents, other alphabets, full width, and digits.</summary>
internal static class Letters
{
    /// <summary>Stands for any separator of words.</summary>
    public const char Space = ' ';

    /// <summary>Stands for an invisible character.</summary>
    public const char Invisible = '\0';

    /// <summary>The digit 1, which can be an i or an l.</summary>
    public const char DigitOne = '1';

    // From U+00C0, from U+0100 and from U+1E00: a letter and how many characters in a row look like it.
    private static readonly string Latin1 = Repeat("a7c1e4i4d1n1o5x1o1u4y1p1s1");
    private static readonly string Extended = Repeat("a6c8d4e10g8h4i12j2k3l10n9o8r6s8t6u12w2y3z6s1");
    private static readonly string Additional = Repeat(
        "a2b6c2d10e10f2g2h10i4k6l8m6n8o8p4r8s10t8u10v4w10x4y2z6h1t1w1y1a1s4d1a24e16i4o24u14y8"
    );

    // Pairs: what is written, and what it looks like.
    private static readonly Dictionary<char, char> Lookalikes = Pairs(
        // Cyrillic, with capitals where they resemble a different letter than their lower-case forms.
        "аaбbвbгrеeёeзeиuйuкkмmнhоoпnрpсcтtуyхxцuяrѕsіiїiјjүyһhԁdԍgԛqԝwӏl"
            // Greek.
            + "αaάaβbγyεeέeζzηnήnιiίiκkμuνvοoόoρpςsσoτtυuύuχxωwώwϲcϳjΗhΜmΝnΥyΡp"
            // Phonetic letters and small capitals.
            + "ɑaɐaƃbɓbɔcɕcɖdɗdəeɛeǝeƒfɡgɢgɠgɦhɥhʜhɨiɩiɪiʝjƙkʞkʟlɭlɫlɯmɱmɴnɲnɳnɵoʀrɹrɽrʂsʈtʇtʉuʊuʋvʌvʍwʏyʎyʐz"
            + "ʙbᴀaᴄcᴅdᴇeꜰfᴊjᴋkᴍmᴏoᴘpꜱsᴛtᴜuᴠvᴡwᴢzℓlℯeℊgℴoℂcℍhℕnℙpℚqℝrℤzℌhℑiℜrℬbℰeℱfℋhℐiℒlℳmℛr"
            // Armenian.
            + "ոnսuօoհhզqցg"
    );

    // Symbols and digits that can stand for letters.
    private static readonly Dictionary<char, char> LetterSymbols = Pairs("0o112z3e4a5s6g7t8b9g@a$s!1|1(c+t€e£l¢c¡i¥y");

    /// <summary>Folds the character at <paramref name="at"/> and advances. Accepts unpaired surrogates.</summary>
    /// <param name="text">The text.</param>
    /// <param name="at">The index to read at. It advances to the next character.</param>
    /// <param name="isSign">Whether it is a digit or a symbol, which may also end a word.</param>
    /// <returns>A lower-case letter, <see cref="Space"/> or <see cref="Invisible"/>.</returns>
    public static char Fold(ReadOnlySpan<char> text, ref int at, out bool isSign)
    {
        isSign = false;
        var letter = text[at++];
        if (char.IsAsciiLetter(letter))
            return (char)(letter | 0x20);
        if (char.IsSurrogate(letter))
        {
            if (!char.IsHighSurrogate(letter) || at == text.Length || !char.IsLowSurrogate(text[at]))
                return Invisible;
            return FoldRune(char.ConvertToUtf32(letter, text[at++]));
        }
        // The full-width forms are ASCII with an offset.
        if (letter is > '\uFF00' and < '\uFF5F')
            letter = (char)(letter - 0xFEE0);
        if (LetterSymbols.TryGetValue(letter, out var meant))
        {
            isSign = true;
            return meant;
        }
        return letter < '\u00C0' ? FoldAscii(letter) : FoldOther(letter);
    }

    private static char FoldAscii(char letter) =>
        char.IsAsciiLetter(letter) ? (char)(letter | 0x20)
        : letter == '\u00AD' ? Invisible
        : Space;

    private static char FoldOther(char letter)
    {
        if (letter < 0x100)
            return letter is '×' or '÷' ? Space : Latin1[(letter - 0xC0) % 32];
        if (letter < 0x180)
            return Extended[letter - 0x100];
        if (letter >= 0x1E00 && letter - 0x1E00 < Additional.Length)
            return Additional[letter - 0x1E00];
        if (IsInvisible(letter))
            return Invisible;
        // Letters in circles.
        if (letter is >= '\u24B6' and <= '\u24E9')
            return (char)('a' + ((letter - 0x24B6) % 26));
        if (Lookalikes.TryGetValue(letter, out var meant))
            return meant;
        var small = char.ToLowerInvariant(letter);
        return Lookalikes.TryGetValue(small, out meant) ? meant
            : char.IsLetter(small) ? small
            : Space;
    }

    private static char FoldRune(int rune) =>
        rune switch
        {
            // Mathematical letters, thirteen alphabets in upper and lower case.
            >= 0x1D400 and < 0x1D6A4 => (char)('a' + ((rune - 0x1D400) % 26)),
            // Letters in squares and circles, and the regional indicators that form flags.
            >= 0x1F130 and < 0x1F14A => (char)('a' + rune - 0x1F130),
            >= 0x1F150 and < 0x1F16A => (char)('a' + rune - 0x1F150),
            >= 0x1F170 and < 0x1F18A => (char)('a' + rune - 0x1F170),
            >= 0x1F1E6 and < 0x1F200 => (char)('a' + rune - 0x1F1E6),
            // Tags and variation selectors.
            >= 0xE0000 and < 0xE0200 => Invisible,
            _ => Space,
        };

    /// <summary>Combining marks, joiners and directional marks.</summary>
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

    private static Dictionary<char, char> Pairs(string pairs) =>
        pairs.Chunk(2).ToDictionary(pair => pair[0], pair => pair[1]);
}
