using System.Diagnostics;
using Egregore.Language;
using Egregore.Protocol;

namespace Egregore.Content.Tests;

public sealed class LanguageTests
{
    [Theory]
    [InlineData("What the fuck is this?", "English")]
    [InlineData("FUUUUCKING dragons", "English")]
    [InlineData("f u c k the king", "English")]
    [InlineData("I say f.u.c.k. to you", "English")]
    [InlineData("a f-u-c-k a", "English")]
    [InlineData("xx_fuck_99", "English")]
    [InlineData("fuck123", "English")]
    [InlineData("5h1t happens", "English")]
    [InlineData("sh!t!", "English")]
    [InlineData("b1tch", "English")]
    [InlineData("s1ut", "English")]
    [InlineData("bigfuckingsword", "English")]
    [InlineData("xXsh1tl0rdXx", "English")]
    [InlineData("classhole", "English")]
    [InlineData("Scunthorpecunt", "English")]
    [InlineData("fvck", "English")]
    [InlineData("fu\u200Bck", "English")]
    [InlineData("f\u202Eu\u00ADck", "English")]
    [InlineData("\u202Ekcuf", "English")] // shown from right to left
    [InlineData("f\u0301u\u0308ck", "English")]
    [InlineData("fùçk", "English")]
    [InlineData("ｆｕｃｋ", "English")]
    [InlineData("ѕhіt", "English")] // Cyrillic ѕ and і
    [InlineData("ωhοre", "English")] // Greek ω and ο
    [InlineData("𝓯𝓾𝓬𝓴", "English")]
    [InlineData("Ⓕⓤⓒⓚ", "English")]
    [InlineData("f🔥u🔥c🔥k", "English")]
    [InlineData("go  KILL, yourself", "English")]
    [InlineData("So eine SCHEISSE", "German")]
    [InlineData("scheiße", "German")]
    [InlineData("Ihr Arschlöcher", "German")]
    [InlineData("cabron", "Spanish")]
    [InlineData("un hijo de puta", "Spanish")]
    [InlineData("Enculé!", "French")]
    [InlineData("fils de pute", "French")]
    public void Bad_words_are_found_however_they_are_written(string text, string language)
    {
        var reason = LanguageFilter.Default.Check(text);
        Assert.Contains(language, reason, StringComparison.Ordinal);
        Assert.DoesNotContain(text, reason, StringComparison.OrdinalIgnoreCase);
    }

    [Theory]
    [InlineData("Scunthorpe, Penistone and Lightwater are towns.")]
    [InlineData("The classic assassin passes the bass class.")]
    [InlineData("Shiitake mushrooms, a cocktail, Hancock and Dickens")]
    [InlineData("The pen is mightier than the sword. It's hit! 5 hits.")]
    [InlineData("He sniggers at the Niger and the fickle fagotto.")]
    [InlineData("con queso, un cono, en retard, la bite, eine Pute, ein Putto")]
    [InlineData("U.S.A. S.S.R. a b c d e f g h i j k l m n o p q r s t u v w x y z")]
    [InlineData("1 2 3 4 5 6 7 8 9 0, 8008, 455, $100 + 5")]
    [InlineData("Нет, это рис. Καλημέρα. 你好。 مرحبا")]
    [InlineData("The tinker's armor, a raccoon, spices and a scrapyard; the loser gets no booty.")]
    [InlineData("")]
    public void Words_that_only_contain_bad_words_pass(string text) => Assert.Null(LanguageFilter.Default.Check(text));

    [Fact]
    public void Hosts_add_lists()
    {
        var filter = new LanguageFilter([
            .. LanguageFilter.Lists,
            new("Russian", "# a radish\nредис*\n\nold fool # both words"),
        ]);
        Assert.Contains("Russian", filter.Check("Ах ты, РЕДИСКА!"), StringComparison.Ordinal);
        Assert.Contains("Russian", filter.Check("You old  fool."), StringComparison.Ordinal);
        Assert.Contains("German", filter.Check("Scheisse"), StringComparison.Ordinal);
        Assert.Null(filter.Check("An old foolish man, # a radish"));
        Assert.Throws<ArgumentException>(() => new LanguageFilter(new WordList("Long", new string('a', 65))));
    }

    [Fact]
    [Trait("Suite", "Soak")]
    public void Any_text_is_checked_quickly()
    {
        string[] pieces =
        [
            "\uD800",
            "\uDFFF",
            "\u202E",
            "f",
            "u1!",
            " ",
            "fuc",
            "\u200B",
            "k1ll yourse",
            "ѕ",
            "\0",
            "𝓯",
            "s",
        ];
        var random = new Random(1);
        var started = Stopwatch.GetTimestamp();
        for (var i = 0; i < 200; i++)
        {
            var text = string.Concat(Enumerable.Range(0, 2_000).Select(_ => pieces[random.Next(pieces.Length)]));
            LanguageFilter.Default.Check(text);
        }
        foreach (var piece in pieces)
        {
            LanguageFilter.Default.Check(
                string.Concat(Enumerable.Repeat(piece, LanguageFilter.LengthMax / piece.Length))
            );
        }
        Assert.Contains(
            "65536",
            LanguageFilter.Default.Check(new string('\u202E', 10_000_000)),
            StringComparison.Ordinal
        );
        Assert.True(Stopwatch.GetElapsedTime(started) < TimeSpan.FromSeconds(5));
    }

    [Fact]
    public void An_asset_with_a_bad_word_is_refused()
    {
        var generated = ContentGenerator.Make(new(AssetDataType.Item, 1));
        var item = ((Item)generated.Data.Value!) with { Lore = "Made by a motherfucker." };
        var reason = ContentValidator.Check((generated with { Data = AssetData.Item(item) }).ToArray(), out _);
        Assert.Equal("The text lore has a word or phrase that is not allowed (English).", reason);
    }
}
