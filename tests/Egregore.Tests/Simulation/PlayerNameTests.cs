namespace Egregore.World.Tests;

public sealed class PlayerNameTests
{
    [Theory]
    [InlineData("Ann")]
    [InlineData("4")]
    [InlineData("O'Neill")]
    [InlineData("D\u2019Arcy Zo\u00eb-Marie")]
    [InlineData("O\u00b4Brien")]
    [InlineData("J. R. R. Tolkien, Jr.")]
    [InlineData("Ka\u02bbiulani")] // Hawaiian: a modifier letter
    [InlineData("Cafe\u0301")] // e with a combining accent
    [InlineData("Z\u0327e")] // Unicode has no precomposed form
    [InlineData("Vi\u1ec7\u0302t")]
    [InlineData("\u0928\u0926\u0940")] // Hindi: a vowel sign
    [InlineData("\u0db1\u0dca\u200d\u0dbb\u0dd3")] // Sinhala: a joiner
    [InlineData("\u0e19\u0e49\u0e33")] // Thai: a tone mark
    [InlineData("\u1019\u103b\u103e\u1031\u102c\u1037\u103a")] // Burmese: six signs on one letter, three of them marks
    [InlineData("\u0f56\u0f66\u0f9f\u0f53\u0f0b\u0f60\u0f5b\u0f72\u0f53")] // Tibetan
    [InlineData("\u0639\u0644\u06cc\u200c\u0631\u0636\u0627")] // Persian: a non-joiner
    [InlineData("\u0645\u064f\u062d\u064e\u0645\u0651\u064e\u062f")] // Arabic with vowels
    [InlineData("\u05e0\u05d4\u05e8")] // Hebrew
    [InlineData("\u4f50\u3005\u6728")] // Sasaki: the sign that repeats a character
    [InlineData("\u8fbb\U000e0100")] // a variant form that is used in family names
    [InlineData("\u30d4\u30fc\u30bf\u30fc\u30fb\u30d1\u30f3")] // Peter Pan in Japanese
    [InlineData("\u5c71\u7530\u3000\u592a\u90ce")] // a wide space
    [InlineData("\U0001e900\U0001e922")] // Adlam: beyond 16 bits
    [InlineData("Ada \U0001f98a")]
    [InlineData("\U0001f469\U0001f3fd\u200d\U0001f680")] // one emoji of four parts
    [InlineData("\u2764\ufe0f")]
    public void Real_names_in_many_scripts_are_valid(string name) =>
        Assert.Equal((null, name), (PlayerName.Problem(name), PlayerName.Clean(name)));

    [Theory]
    [InlineData("", "")]
    [InlineData("   ", "")]
    [InlineData(" - . - ", "")]
    [InlineData("\u3164\u3164\u3164", "")] // Hangul fillers, letters by their category
    [InlineData("\u1160", "")]
    [InlineData("\u2800\u2800", "")] // Braille without dots
    [InlineData("\u200b", "")]
    [InlineData("\u200d", "")]
    [InlineData("\u0301", "")] // an accent without a base letter
    [InlineData("\u00ad\u2060\ufeff", "")]
    [InlineData("River\u3164", "River")] // each looks like River
    [InlineData("Ri\u200dver", "River")]
    [InlineData("Ri\u200cver", "River")]
    [InlineData("River\ufe0f", "River")]
    [InlineData("Ri\u034fver", "River")]
    [InlineData("River\U000e0041", "River")]
    [InlineData("River\u202e", "River")] // reverses the text direction
    [InlineData("\u2067River\u2069", "River")]
    [InlineData("\u200fRiver\u061c", "River")]
    [InlineData("Ri\nver", "River")]
    [InlineData("<b>River", "bRiver")]
    [InlineData("River\ud83d", "River")] // half a character
    [InlineData("River\ue000", "River")] // private use
    [InlineData("\u202e River", "River")] // the removal exposes a space
    public void Invisible_characters_are_removed_from_a_name(string name, string clean)
    {
        Assert.NotNull(PlayerName.Problem(name));
        Assert.Equal(clean, PlayerName.Clean(name));
    }

    [Fact]
    public void Stacked_combining_marks_are_limited()
    {
        Assert.Equal("Z" + new string('\u0301', 4) + "a", PlayerName.Clean("Z" + new string('\u0301', 20) + "a"));
        Assert.NotNull(PlayerName.Problem("Z" + new string('\u0301', 5)));
    }

    [Fact]
    public void A_name_has_a_bound_and_is_not_cut_inside_a_character()
    {
        Assert.Null(PlayerName.Problem(new string('a', PlayerName.LengthMax)));
        var tooLong = new string('a', PlayerName.LengthMax - 1) + "\U0001e900";
        Assert.Equal("A name can have at most 32 characters.", PlayerName.Problem(tooLong));
        Assert.Equal(tooLong[..^2], PlayerName.Clean(tooLong));
    }

    [Fact]
    public void A_name_that_is_cut_after_a_joiner_loses_the_joiner()
    {
        var start = new string('a', PlayerName.LengthMax - 3) + "\U0001f469";

        Assert.Equal(start, PlayerName.Clean(start + "\u200d\U0001f680"));
    }
}
