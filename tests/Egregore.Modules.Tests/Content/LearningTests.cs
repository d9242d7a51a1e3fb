using Egregore.Content.Sharing;
using Egregore.Wire;

namespace Egregore.Content.Tests;

/// <summary>What shapes a generated asset besides its seed: examples, word files and its speaker.</summary>
public sealed class LearningTests
{
    [Theory]
    [InlineData(AssetDataType.Map, "98835D42AF3BC904")]
    [InlineData(AssetDataType.Character, "23D51CFD37445206")]
    public void A_learned_model_gives_the_same_bytes_everywhere(AssetDataType type, string hash)
    {
        var examples = Enumerable.Range(0, 8).Select(i => ContentGenerator.Make(new(type, (ulong)i))).ToArray();
        var model = StandardContent.All.Single(one => one.Type == type).Learn!(examples);
        while (model.Percent < 100)
            model.Train(300);

        var generated = model.Make(new Recipe(type, new DeterministicRandom(1).NextUInt64()) { Theme = "forest" });
        Assert.Null(ContentValidator.Check(generated.ToArray(), out _));
        Assert.NotEqual(ContentGenerator.Make(new(type, generated.Seed)).ToArray(), generated.ToArray());
        Assert.Equal(hash, $"{ContentId.Of(generated.ToArray()).A:X16}");
    }

    [Fact]
    public void The_studio_learns_from_three_well_rated_assets()
    {
        var mesh = new Sharing.TestMesh();
        var (ada, train) = (mesh.AddVoters(4)[0], Request.Train(new() { Kind = "character" }));
        for (ulong seed = 0; seed < 3; seed++)
        {
            Assert.Contains("at least 3", ada.AskStudio(train).Text);
            var asset = ContentGenerator.Make(new(AssetDataType.Character, seed)).ToArray();
            ada.Client.Share(asset);
            mesh.Run(200);
            Assert.True(ada.Rate(ContentId.Of(asset), 5));
        }
        Assert.InRange(ada.AskStudio(train).Total, 1u, 99u);
        Assert.Equal(100u, ada.AskStudio(train).Total);
        Assert.Equal(
            4,
            ada.AskStudio(
                Request.Generate(
                    new()
                    {
                        Kind = "character",
                        Count = 4,
                        IsLearned = true,
                    }
                )
            ).Assets.Length
        );
    }

    [Fact]
    public void A_game_replaces_word_lists_and_is_told_of_mistakes_in_them()
    {
        Assert.StartsWith("Kim ", NameWith("she: Kim\r\nhe: Kim"));
        Assert.Throws<ArgumentException>(() => NameWith("Kim"));
        Assert.Throws<InvalidOperationException>(() => NameWith("surname: {surname}"));

        static string NameWith(string words) =>
            ContentTexts.NameOf(
                ContentGenerator.Make(
                    new(AssetDataType.Character, 1) { Words = Vocabulary.English.With("common", words) }
                )
            );
    }

    [Fact]
    public void A_character_talks_about_its_class_and_its_story()
    {
        var generated = (Character)ContentGenerator.Make(new(AssetDataType.Character, 1)).Data.Value;
        var smith = generated with { Class = CharacterClass.Smith, Backstory = "She once shod a dragon. It limps." };
        var script = PlainContent.Script(StandardContent.Characters.Encode(smith), smith.Name);
        Assert.Contains("She once shod a dragon", script);
        Assert.Matches("forge|anvil|blades", script);
    }
}
