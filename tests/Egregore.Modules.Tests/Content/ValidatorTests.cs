using System.Text;
using Egregore.Protocol;

namespace Egregore.Content.Tests;

public sealed class ValidatorTests
{
    private static readonly Character Mira = new()
    {
        Name = "Mira",
        Class = CharacterClass.Ranger,
        Attributes = new Attributes(4, 8, 3, 3, 4, 4),
        Traits = [Trait.Brave],
        Backstory = "She walks.",
    };

    private static readonly Item Sword = new()
    {
        Name = "Sword",
        Stats = new ItemStats(20, 0, 0, 0),
        Lore = "It cuts.",
    };

    private static readonly Quest Errand = new()
    {
        Name = "Bread",
        Summary = "Somebody is hungry.",
        People = ["Osk"],
        Places = ["The mill"],
        Items = ["loaf"],
        Steps =
        [
            Step(StepKind.Talk, 1) with
            {
                Person = 0,
            },
            Step(StepKind.Travel, 2) with
            {
                Place = 0,
            },
            Step(StepKind.Find, 3) with
            {
                Item = 0,
            },
            Step(StepKind.Give) with
            {
                Item = 0,
                Person = 0,
            },
        ],
        Reward = new Reward(10, 10),
    };

    public static TheoryData<AssetData, string> Broken =>
        new()
        {
            { Of(Mira with { Name = "" }), "The text name has 0 characters; it must have 1 to 80." },
            {
                Of(Mira with { Backstory = "Hello\u202E" }),
                "The text backstory has the character U+202E; use letters, digits and punctuation."
            },
            { Of(Mira with { Class = (CharacterClass)8 }), "The character's class is unknown." },
            {
                Of(Mira with { Attributes = new Attributes(10, 3, 3, 3, 3, 3) }),
                "At level 3, each attribute must be 1 to 9."
            },
            {
                Of(Mira with { Attributes = new Attributes(9, 9, 9, 3, 3, 3) }),
                "Attributes is 36; it must be at most 30."
            },
            { Of(Mira with { Traits = [] }), "A character must have 1 to 3 different traits, and no opposite ones." },
            {
                Of(Mira with { Traits = [Trait.Sly, Trait.Honest] }),
                "A character must have 1 to 3 different traits, and no opposite ones."
            },
            { Of(Sword with { Stats = new ItemStats(90, 0, 0, 0) }), "Stats is 90; it must be at most 24." },
            { Of(Sword with { Stats = new ItemStats(20, 0, 20, 0) }), "Stats is 40; it must be at most 24." },
            {
                Of(Sword with { Stats = new ItemStats(1, 1, 0, 0) }),
                "The sword needs attack or magic, and can have no other stat."
            },
            {
                Of(Sword with { Affixes = [new Affix(AffixKind.Luck, 5)] }),
                "An item of this rarity may have 0 different affixes of up to 0 %."
            },
            {
                Of(Sword with { Rarity = Rarity.Uncommon, Affixes = [new Affix(AffixKind.Luck, 50)] }),
                "An item of this rarity may have 1 different affixes of up to 5 %."
            },
            { Of(Errand with { Reward = new Reward(900, 0) }), "Gold is 900; it must be at most 50." },
            {
                Of(Errand with { Difficulty = Difficulty.Heroic }),
                "The quest can be finished in 4 steps; this difficulty requires at least 7."
            },
            { With(1, step => step with { Place = 1 }), "Step 2 of the quest names place 2; the quest has 1." },
            { With(0, step => step with { Person = null }), "Step 1 of the quest needs a person, and names none." },
            {
                With(2, step => step with { Next = [new QuestPath { Step = 1 }] }),
                "Step 3 of the quest leads to step 2; it must lead forward, up to step 4."
            },
            {
                With(1, step => step with { Next = [new QuestPath { Step = 3 }] }),
                "No path leads to step 3 of the quest."
            },
            {
                With(2, step => step with { Kind = StepKind.Act }),
                "A player can reach step 4 of the quest without the loaf."
            },
            {
                With(1, step => step with { Next = [new QuestPath { Step = 2, Needs = 0 }] }),
                "A player can get stuck at step 2 of the quest, since every path needs an item."
            },
            { Talk("hello"), "Line 1 of the Yarn file is neither a header nor ---." },
            { Talk("title: A\n---\n<<jump B>>\n===\n"), "The dialog, line 3: there is no node B." },
            { Talk("title: A\n---\n-> Again.\n<<jump A>>\n===\n"), "The dialog can never end after the node A." },
            {
                Talk("title: A\n---\nHi.\n===\ntitle: B\n---\nHi.\n===\n"),
                "No path leads to the node B of the dialog."
            },
            {
                Talk("title: A\n---\n<<declare $a = false>>\n-> Hi. <<if $a>>\n===\n"),
                "A player can reach the node A of the dialog and have nothing to choose."
            },
            {
                Talk("title: A\n---\nHi. // secret\n===\n"),
                "The dialog's file must be formatted as YarnFile writes it, without comments or hashtags."
            },
            {
                Talk("title: A\n---\n<<give_gold 900>>\n===\n"),
                "The dialog, line 3: there is no command give_gold; the game has none."
            },
            {
                Talk("title: A\n---\n-> Yes.\n    You have {$gold} gold.\n===\n"),
                "The dialog, line 4: the type of $gold is unknown; add <<declare $gold = …>>."
            },
            {
                Talk("title: A\n---\n<<if $größe>>\n    Hi.\n<<endif>>\n===\n"),
                "Line 3 of the Yarn file has an invalid variable name; use up to 40 letters from A to Z."
            },
            { Talk("title: A\n---\nHi. #hidden\n===\n"), "Line 3 of the Yarn file has a hashtag." },
            {
                Talk("title: A\nnote: hidden\n---\nHi.\n===\n"),
                "A node's only header must be its title, of up to 40 letters from A to Z."
            },
        };

    [Theory]
    [MemberData(nameof(Broken))]
    public void Each_problem_has_an_error_message(AssetData data, string sentence) =>
        Assert.Equal(sentence, Check(Wrap(data)));

    [Fact]
    public void Valid_assets_are_accepted()
    {
        Assert.Null(Check(Wrap(Of(Mira))));
        Assert.Null(Check(Wrap(Of(Sword))));
        Assert.Null(Check(Wrap(Of(Errand))));
        Assert.Null(Check(Wrap(Talk("title: A\n---\nOsk: Hi.\n===\n"))));
    }

    [Theory]
    [InlineData("मैं हिंदी बोलती हूँ।", true)]
    [InlineData("น้ำที่นี่", true)]
    [InlineData("¿Qué? ¡Sí! „Ja“ «oui» 剣。", true)]
    [InlineData("sh\u0941it", false)]
    [InlineData("¡shit!", false)]
    [InlineData("\u0E49", false)]
    [InlineData("น\u0E49\u0E49\u0E49\u0E49", false)]
    public void Other_languages_have_their_vowels_and_punctuation(string lore, bool isAllowed) =>
        Assert.Equal(isAllowed, Check(Wrap(Of(Sword with { Lore = lore }))) is null);

    [Theory]
    [InlineData(",x", "Bread", "Bread")]
    [InlineData("Q", "Q1t", "Q1t")]
    [InlineData("Q", "Bread for Q", "Bread for Sh")]
    public void A_givers_name_breaks_no_valid_quest(string person, string name, string shown)
    {
        var quest = Wrap(Of(Errand with { People = [person], Name = name }));
        Assert.Null(Check(quest));
        Assert.Equal(shown, PlainContent.Texts(quest.ToArray(), "Sh")[0]);
    }

    [Fact]
    public void A_valid_asset_that_fits_in_no_message_is_reported_as_too_large()
    {
        var mesh = new Sharing.TestMesh();
        var (ada, _) = (mesh.Add("Ada"), mesh.Add("Bob"));
        var lines = string.Concat(Enumerable.Repeat(new string('剣', 267) + "\n", 20));
        var dialog = Wrap(Talk($"title: A\n---\n{lines}===\n"));
        Assert.Null(Check(dialog));
        Assert.Contains("bytes too large", ada.Client.Share(dialog.ToArray()));
    }

    [Fact]
    public void An_asset_itself_has_bounds()
    {
        var asset = Wrap(Of(Sword));
        Assert.Equal("The level is 21; it must be 1 to 20.", Check(asset with { Level = 21 }));
        Assert.Equal("The theme is unknown.", Check(asset with { Theme = "space" }));
        Assert.Equal(
            "The bytes are not an asset of up to 16384 bytes.",
            ContentValidator.Check(new byte[20_000], out _)
        );
        byte[] longer = [.. asset.ToArray(), 1, 2, 3, 4];
        Assert.Equal("The asset has bytes that belong to no field.", ContentValidator.Check(longer, out _));
    }

    [Fact]
    public void A_dialog_cannot_cost_more_than_its_bound()
    {
        var yarn = new StringBuilder("title: A\n---\n");
        for (var variable = 'a'; variable < 'g'; variable++)
            yarn.Append($"<<declare ${variable} = 0>>\n");
        for (var variable = 'a'; variable < 'g'; variable++)
        {
            for (var value = 0; value < 30; value++)
                yarn.Append($"-> Yes.\n    <<set ${variable} to {value}>>\n");
            yarn.Append("No.\n");
        }
        Assert.Equal(
            "The dialog takes more than 20000 steps to explore fully; look for a loop, or use fewer variables.",
            Check(Wrap(Talk(yarn.Append("===\n").ToString())))
        );
    }

    [Fact]
    public void Damaged_bytes_never_throw()
    {
        var random = new DeterministicRandom(7);
        var assets = Enumerable
            .Range(0, 50)
            .Select(i => ContentGenerator.Make(GeneratorTests.Recipe((AssetDataType)(1 + (i % 5)), i)))
            .ToArray();
        var refused = 0;
        for (var i = 0; i < 20_000; i++)
        {
            var bytes = assets[i % assets.Length].ToArray();
            for (var damages = random.Next(1, 6); damages > 0; damages--)
                bytes[random.Next(bytes.Length)] = (byte)random.Next(256);
            refused += ContentValidator.Check(bytes.AsSpan(0, bytes.Length - random.Next(2)), out _) is null ? 0 : 1;
        }
        Assert.InRange(refused, 10_000, 20_000);
    }

    private static string? Check(Asset asset) => ContentValidator.Check(asset.ToArray(), out _);

    private static Asset Wrap(AssetData data) =>
        new()
        {
            Data = data,
            Theme = "forest",
            Level = 3,
        };

    private static AssetData Of(Character character) => AssetData.Character(character);

    private static AssetData Of(Item item) => AssetData.Item(item);

    private static AssetData Of(Quest quest) => AssetData.Quest(quest);

    private static AssetData Talk(string yarn) => AssetData.Dialog(new Dialog { Name = "Talk", Yarn = yarn });

    private static AssetData With(int index, Func<QuestStep, QuestStep> change) =>
        Of(Errand with { Steps = Errand.Steps.SetItem(index, change(Errand.Steps[index])) });

    private static QuestStep Step(StepKind kind, byte? next = null) =>
        new()
        {
            Kind = kind,
            Text = "Go on.",
            Next = next is { } step ? [new QuestPath { Step = step }] : [],
        };
}
