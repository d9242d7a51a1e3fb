using Egregore.Content.Sharing;
using Egregore.Wire;

namespace Egregore.Content.Tests;

/// <summary>What shapes a generated asset besides its seed: examples, word files and its speaker.</summary>
public sealed class LearningTests
{
    [Theory]
    [InlineData(ThingType.Map, "98835D42AF3BC904")]
    [InlineData(ThingType.Character, "23D51CFD37445206")]
    public void A_learned_model_gives_the_same_bytes_everywhere(ThingType type, string hash)
    {
        var (studio, kind) = (
            new Studio(new(StandardContent.All, new())),
            StandardContent.All.Single(one => one.Type == type)
        );
        var examples = Enumerable.Range(0, 8).Select(i => ContentGenerator.Make(new(type, (ulong)i))).ToArray();
        Assert.Contains("at least 3", studio.Train(kind.Kind, examples[..2]).Text);
        while (studio.Train(kind.Kind, examples).Total < 100) { }

        var made = studio.Generate(kind, new Recipe(type, 1) { Theme = "forest" }, out _)!;
        Assert.NotEqual(ContentGenerator.Make(new(type, made.Seed)).ToArray(), made.ToArray());
        Assert.Equal(hash, $"{ContentId.Of(made.ToArray()).A:X16}");
    }

    [Fact]
    public void A_game_replaces_word_lists_and_is_told_of_mistakes_in_them()
    {
        Assert.StartsWith("Kim ", NameWith("she: Kim\r\nhe: Kim"));
        Assert.Throws<ArgumentException>(() => NameWith("Kim"));
        Assert.Throws<InvalidOperationException>(() => NameWith("surname: {surname}"));

        static string NameWith(string words) =>
            ContentTexts.NameOf(
                ContentGenerator.Make(new(ThingType.Character, 1) { Words = Vocabulary.English.With("common", words) })
            );
    }

    [Fact]
    public void A_character_talks_about_its_class_and_its_story()
    {
        var made = (Character)ContentGenerator.Make(new(ThingType.Character, 1)).Thing.Value;
        var smith = made with { Class = CharacterClass.Smith, Backstory = "She once shod a dragon. It limps." };
        var script = PlainContent.Script(StandardContent.Characters.Encode(smith), smith.Name);
        Assert.Contains("She once shod a dragon", script);
        Assert.Matches("forge|anvil|blades", script);
    }
}
