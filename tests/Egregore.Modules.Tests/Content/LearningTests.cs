using Egregore.Content.Learning;
using Egregore.Content.Sharing;
using Egregore.Protocol;

namespace Egregore.Content.Tests;

/// <summary>What shapes a generated asset besides its seed: examples, word files and its speaker.</summary>
public sealed class LearningTests
{
    [Theory]
    [InlineData(AssetDataType.Map, "98835D42AF3BC904")]
    [InlineData(AssetDataType.Character, "68B85DCD27CA51BE")]
    public void A_learned_model_gives_the_same_bytes_everywhere(AssetDataType type, string hash)
    {
        var examples = Enumerable.Range(0, 8).Select(i => ContentGenerator.Make(new(type, (ulong)i))).ToArray();
        var model = new LearnedModel(StandardContent.All.Single(one => one.Type == type), examples);
        while (model.Percent < 100)
            model.Train(300);

        var generated = model.Make(
            new Recipe(type, new DeterministicRandom(1).NextUInt64()) { Theme = "forest" },
            keepsTheme: true
        );
        Assert.Null(ContentValidator.Check(generated.ToArray(), out _));
        Assert.NotEqual(ContentGenerator.Make(new(type, generated.Seed)).ToArray(), generated.ToArray());
        Assert.Equal(hash, $"{ContentId.Of(generated.ToArray()).A:X16}");
    }

    [Theory]
    [InlineData(AssetDataType.Character, "theme:sea", "class:bard", "trait:sly")]
    [InlineData(AssetDataType.Item, "theme:city", "item:bow", "rarity:epic")]
    [InlineData(AssetDataType.Quest, "theme:desert", "goal:hunt")]
    [InlineData(AssetDataType.Map, "theme:ruins")]
    [InlineData(AssetDataType.Dialog, "theme:sea", "topic:riddle")]
    public void Learned_drafts_resemble_three_well_rated_assets(AssetDataType type, params string[] tags)
    {
        var ada = new Sharing.TestMesh { Weight = 0 }.AddVoters(2)[0];
        var recipe = new Recipe(type, 0) { Wanted = [.. tags] };
        var train = Request.Train(new() { Kind = recipe.KindName });
        for (ulong seed = 0; seed < 3; seed++)
        {
            Assert.Contains("at least 3", ada.AskStudio(train).Text);
            var asset = ContentGenerator.Make(recipe with { Seed = seed }).ToArray();
            ada.Client.Share(asset);
            ada.Mesh.Run(200);
            Assert.True(ada.Rate(ContentId.Of(asset), 5));
        }
        Assert.Contains(100u, Enumerable.Range(0, 30).Select(_ => ada.AskStudio(train).Total));

        // Without the profile, only the examples steer.
        ada.AskStudio(Request.EditProfile(new() { Erase = true }));
        var (plain, learned) = (Drafts(isLearned: false), Drafts(isLearned: true));
        Assert.Equal(48, learned.DistinctBy(draft => ContentId.Read(draft.Id.Span)).Count());
        Assert.All(tags, tag => Assert.InRange(plain.Count(draft => draft.Tags.Contains(tag)), 0, 15));
        Assert.All(tags, tag => Assert.InRange(learned.Count(draft => draft.Tags.Contains(tag)), 30, 48));

        AssetInfo[] Drafts(bool isLearned)
        {
            var request = new Generate
            {
                Kind = recipe.KindName,
                Count = 12,
                IsLearned = isLearned,
            };
            ulong[] seeds = [100, 200, 300, 400];
            return [.. seeds.SelectMany(seed => ada.AskStudio(Request.Generate(request with { Seed = seed })).Assets)];
        }
    }

    [Fact]
    public void Learned_drafts_of_a_games_kind_have_similar_fields()
    {
        var model = new LearnedModel(
            Armoury.Weapons,
            [TrustedBytes.Read<Asset>(Armoury.Weapons.Encode(new("Club", 40)))]
        );
        var damages =
            from seed in Enumerable.Range(0, 100)
            let draft = model.Make(new(AssetDataType.Custom, (ulong)seed), keepsTheme: false)
            select ((Custom)draft.Data.Value).Record.Items.Single(field => field.Name == "damage").Number;
        // The generator alone draws from 1 to 199, and so misses by 68.
        Assert.InRange(damages.Average(damage => Math.Abs(damage - 40)), 1, 20);
    }

    [Fact]
    public void Learned_names_resemble_the_examples_and_stay_readable()
    {
        var asset = ContentGenerator.Make(new(AssetDataType.Character, 1));
        var model = new LearnedModel(StandardContent.Characters, [Named("Rosina Gullby"), Named("Xqzzt {he}")]);
        var names = Enumerable
            .Range(0, 200)
            .Select(i => ContentTexts.NameOf(model.Make(new(AssetDataType.Character, (ulong)i), keepsTheme: false)))
            .ToArray();
        Assert.All(names, name => Assert.Matches($"^({Any("name front")})({Any("she back")}|{Any("he back")}) ", name));
        // The generator alone has fifty beginnings.
        Assert.InRange(names.Count(name => name.StartsWith("Ros", StringComparison.Ordinal)), 30, 80);

        Asset Named(string name) =>
            asset with
            {
                Data = AssetData.Character((Character)asset.Data.Value with { Name = name }),
            };

        static string Any(string list) => string.Join('|', Vocabulary.English.Find("common", list)!);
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
