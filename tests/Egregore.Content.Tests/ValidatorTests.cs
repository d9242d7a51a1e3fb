using System.Text;
using Egregore.Wire;
using Egregore.World;

namespace Egregore.Content.Tests;

public sealed class ValidatorTests
{
    private static readonly Character _s_mira = new()
    {
        Name = "Mira",
        Class = CharacterClass.Ranger,
        Attributes = new Attributes(4, 8, 3, 3, 4, 4),
        Traits = [Trait.Brave],
        Backstory = "She walks.",
    };

    private static readonly Item _s_sword = new()
    {
        Name = "Sword",
        Stats = new ItemStats(20, 0, 0, 0),
        Lore = "It cuts.",
    };

    private static readonly Quest _s_quest = new()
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

    public static TheoryData<Thing, string> Broken =>
        new()
        {
            { Of(_s_mira with { Name = "" }), "The text name has 0 characters; it may have 1 to 80." },
            {
                Of(_s_mira with { Backstory = "Hello\u202E" }),
                "The text backstory has the character U+202E; letters, digits, spaces and punctuation are allowed."
            },
            { Of(_s_mira with { Class = (CharacterClass)8 }), "The character's class is 8; the last one is 7." },
            {
                Of(_s_mira with { Attributes = new Attributes(10, 3, 3, 3, 3, 3) }),
                "The character's strength is 10; at level 3 it may be 1 to 9."
            },
            {
                Of(_s_mira with { Attributes = new Attributes(9, 9, 9, 3, 3, 3) }),
                "The character's attributes add up to 36; at level 3 they may add up to 30."
            },
            { Of(_s_mira with { Traits = [] }), "The character has 0 traits; it may have 1 to 3." },
            {
                Of(_s_mira with { Traits = [Trait.Sly, Trait.Honest] }),
                "The character is sly and honest; nobody can be both."
            },
            {
                Of(_s_sword with { Stats = new ItemStats(90, 0, 0, 0) }),
                "The sword's attack is 90; a common item of level 3 may have 24."
            },
            {
                Of(_s_sword with { Stats = new ItemStats(20, 0, 20, 0) }),
                "The sword's stats add up to 40; a common item of level 3 may have 24."
            },
            {
                Of(_s_sword with { Stats = new ItemStats(1, 1, 0, 0) }),
                "The sword's defence is 1; such an item has none."
            },
            {
                Of(_s_sword with { Affixes = [new Affix(AffixKind.Luck, 5)] }),
                "The sword has 1 affixes; a common item may have 0."
            },
            {
                Of(_s_sword with { Rarity = Rarity.Uncommon, Affixes = [new Affix(AffixKind.Luck, 50)] }),
                "The sword's affix of luck gives 50 %; an uncommon item may have 1 to 5 %."
            },
            {
                Of(_s_quest with { Reward = new Reward(900, 0) }),
                "The quest's reward is 900 gold; an easy quest of level 3 may give 50."
            },
            {
                Of(_s_quest with { Difficulty = Difficulty.Heroic }),
                "The quest can be finished in 4 steps; a heroic quest takes at least 7."
            },
            { With(1, step => step with { Place = 1 }), "Step 2 of the quest names place 2; the quest has 1." },
            { With(0, step => step with { Person = null }), "Step 1 of the quest needs a person, and names none." },
            {
                With(2, step => step with { Next = [new QuestPath { Step = 1 }] }),
                "Step 3 of the quest leads to step 2; it may lead to a later one of 4."
            },
            {
                With(1, step => step with { Next = [new QuestPath { Step = 3 }] }),
                "No way leads to step 3 of the quest."
            },
            {
                With(2, step => step with { Kind = StepKind.Act }),
                "A player can come to step 4 of the quest without the loaf."
            },
            {
                With(1, step => step with { Next = [new QuestPath { Step = 2, Needs = 0 }] }),
                "A player can get stuck at step 2 of the quest, since every path needs an item."
            },
            { Talk("hello"), "Line 1 of the Yarn file is neither a header nor ---." },
            { Talk("title: A\n---\n<<jump B>>\n===\n"), "The dialog, line 3: there is no node B." },
            { Talk("title: A\n---\n-> Again.\n<<jump A>>\n===\n"), "The dialog cannot end any more after the node A." },
            { Talk("title: A\n---\nHi.\n===\ntitle: B\n---\nHi.\n===\n"), "No way leads to the node B of the dialog." },
            {
                Talk("title: A\n---\n<<declare $a = false>>\n-> Hi. <<if $a>>\n===\n"),
                "A player can come to the node A of the dialog and have nothing to choose."
            },
            {
                Talk("title: A\n---\nHi. // secret\n===\n"),
                "The dialog's file is not written as YarnFile writes it; comments and hashtags must not be in it."
            },
            {
                Talk("title: A\n---\n<<give_gold 900>>\n===\n"),
                "The dialog, line 3: there is no command give_gold; the game has none."
            },
            {
                Talk("title: A\n---\n-> Yes.\n    You have {$gold} gold.\n===\n"),
                "The dialog, line 4: $gold is neither declared nor set; add <<declare $gold = …>>."
            },
            { Talk("title: A\n---\nHi. #hidden\n===\n"), "Line 3 of the Yarn file has a hashtag." },
            {
                Talk("title: A\nnote: hidden\n---\nHi.\n===\n"),
                "A node may have no header but its title, of up to 40 letters from A to Z."
            },
        };

    [Theory]
    [MemberData(nameof(Broken))]
    public void What_is_wrong_is_said_in_a_sentence(Thing thing, string sentence) =>
        Assert.Equal(sentence, Check(Creation(thing)));

    [Fact]
    public void What_follows_the_rules_is_accepted()
    {
        Assert.Null(Check(Creation(Of(_s_mira))));
        Assert.Null(Check(Creation(Of(_s_sword))));
        Assert.Null(Check(Creation(Of(_s_quest))));
        Assert.Null(Check(Creation(Talk("title: A\n---\nOsk: Hi.\n===\n"))));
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
        Assert.Equal(isAllowed, Check(Creation(Of(_s_sword with { Lore = lore }))) is null);

    [Theory]
    [InlineData(",x", "Bread", "Bread")]
    [InlineData("Q", "Q1t", "Q1t")]
    [InlineData("Q", "Bread for Q", "Bread for Sh")]
    public void A_givers_name_breaks_no_valid_quest(string person, string name, string told)
    {
        var quest = Creation(Of(_s_quest with { People = [person], Name = name }));
        Assert.Null(Check(quest));
        Assert.Equal(told, PlainContent.Texts(quest.ToArray(), "Sh")[0]);
    }

    [Fact]
    public void A_valid_thing_that_fits_no_message_is_called_too_large()
    {
        var town = new Sharing.Town();
        var (ada, _) = (town.Add("Ada"), town.Add("Bob"));
        var lines = string.Concat(Enumerable.Repeat(new string('剣', 267) + "\n", 20));
        var dialog = Creation(Talk($"title: A\n---\n{lines}===\n"));
        Assert.Null(Check(dialog));
        Assert.Contains("bytes too large", ada.Part.Share(dialog.ToArray()));
    }

    [Fact]
    public void A_creation_itself_has_bounds()
    {
        var creation = Creation(Of(_s_sword));
        Assert.Equal("The level is 21; it may be 1 to 20.", Check(creation with { Level = 21 }));
        Assert.Equal("The theme is not one that such a thing can have.", Check(creation with { Theme = "space" }));
        Assert.Equal(
            "The creation has 20000 bytes; it may have 16384.",
            ContentValidator.Check(new byte[20_000], out _)
        );
        byte[] longer = [.. creation.ToArray(), 1, 2, 3, 4];
        Assert.Equal(
            "The creation holds bytes that belong to no field; it may have none.",
            ContentValidator.Check(longer, out _)
        );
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
            "The dialog takes more than 20000 steps to play in every way; look for a loop, or use fewer variables.",
            Check(Creation(Talk(yarn.Append("===\n").ToString())))
        );
    }

    [Fact]
    public void Damaged_bytes_never_throw()
    {
        var random = new DeterministicRandom(7);
        var things = Enumerable
            .Range(0, 50)
            .Select(i => ContentGenerator.Make(GeneratorTests.Recipe((ThingType)(1 + (i % 5)), i)))
            .ToArray();
        var refused = 0;
        for (var i = 0; i < 20_000; i++)
        {
            var bytes = things[i % things.Length].ToArray();
            for (var damages = random.Next(1, 6); damages > 0; damages--)
                bytes[random.Next(bytes.Length)] = (byte)random.Next(256);
            refused += ContentValidator.Check(bytes.AsSpan(0, bytes.Length - random.Next(2)), out _) is null ? 0 : 1;
        }
        Assert.InRange(refused, 10_000, 20_000);
    }

    private static string? Check(Creation creation) => ContentValidator.Check(creation.ToArray(), out _);

    private static Creation Creation(Thing thing) =>
        new()
        {
            Thing = thing,
            Theme = "forest",
            Level = 3,
        };

    private static Thing Of(Character character) => Thing.Character(character);

    private static Thing Of(Item item) => Thing.Item(item);

    private static Thing Of(Quest quest) => Thing.Quest(quest);

    private static Thing Talk(string yarn) => Thing.Dialog(new Dialog { Name = "Talk", Yarn = yarn });

    private static Thing With(int index, Func<QuestStep, QuestStep> change) =>
        Of(_s_quest with { Steps = _s_quest.Steps.SetItem(index, change(_s_quest.Steps[index])) });

    private static QuestStep Step(StepKind kind, byte? next = null) =>
        new()
        {
            Kind = kind,
            Text = "Go on.",
            Next = next is { } step ? [new QuestPath { Step = step }] : [],
        };
}
