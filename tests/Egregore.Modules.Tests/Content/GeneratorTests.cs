using System.Security.Cryptography;
using Egregore.Protocol;

namespace Egregore.Content.Tests;

public sealed class GeneratorTests
{
    private const int Assets = 2_000;

    public static TheoryData<AssetDataType> Kinds =>
        [AssetDataType.Character, AssetDataType.Item, AssetDataType.Quest, AssetDataType.Map, AssetDataType.Dialog];

    [Theory]
    [InlineData(AssetDataType.Character, "F21B1060510139F0")]
    [InlineData(AssetDataType.Item, "F35AC2BBB7A43F47")]
    [InlineData(AssetDataType.Quest, "16CE77B93B48B4B3")]
    [InlineData(AssetDataType.Dialog, "7000E2625F832E05")]
    public void A_recipe_gives_the_same_bytes_everywhere(AssetDataType kind, string hash)
    {
        using var all = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        for (var seed = 0; seed < 60; seed++)
            all.AppendData(ContentGenerator.Make(Recipe(kind, seed)).ToArray());
        Assert.Equal(hash, Convert.ToHexString(all.GetHashAndReset())[..16]);
    }

    [Theory]
    [MemberData(nameof(Kinds))]
    public void Generated_assets_are_valid(AssetDataType kind) =>
        Assert.All(Enumerable.Range(0, 100), seed => AssertValid(kind, seed));

    [Theory]
    [Trait("Suite", "Soak")]
    [MemberData(nameof(Kinds))]
    public void Many_more_generated_assets_are_valid(AssetDataType kind) =>
        Soak.ForSeeds(Assets, seed => AssertValid(kind, seed));

    private static void AssertValid(AssetDataType kind, int seed)
    {
        var generated = ContentGenerator.Make(Recipe(kind, seed));
        Assert.Null(ContentValidator.Check(generated.ToArray(), out var read));
        Assert.Equal(generated, read);
    }

    [Theory]
    [InlineData(AssetDataType.Character)]
    [InlineData(AssetDataType.Item)]
    [InlineData(AssetDataType.Quest)]
    [InlineData(AssetDataType.Dialog)]
    public void Players_seldom_read_the_same_asset_twice(AssetDataType kind)
    {
        var read = Enumerable
            .Range(0, Assets)
            .Select(seed => ContentTexts.Of(ContentGenerator.Make(Recipe(kind, seed))))
            .Select(texts => string.Join('\n', texts.Select(text => text.Text)));
        Assert.InRange(read.Distinct().Count(), Assets * 95 / 100, Assets);
    }

    [Theory]
    [InlineData(AssetDataType.Character, "class:mage", "trait:kind", "theme:sea")]
    [InlineData(AssetDataType.Item, "item:bow", "rarity:legendary", "affix:frost")]
    [InlineData(AssetDataType.Item, "affix:luck", "theme:city")]
    [InlineData(AssetDataType.Quest, "goal:rescue", "difficulty:heroic", "theme:desert")]
    [InlineData(AssetDataType.Dialog, "topic:riddle", "theme:mountains")]
    public void Wanted_tags_are_followed(AssetDataType kind, params string[] wanted)
    {
        for (ulong seed = 0; seed < 50; seed++)
        {
            var generated = ContentGenerator.Make(new Recipe(kind, seed) { Wanted = [.. wanted] });
            Assert.Superset(wanted.ToHashSet(), ContentTags.Of(generated).ToHashSet());
            Assert.Null(ContentValidator.Check(generated.ToArray(), out _));
        }
    }

    [Fact]
    public void Unknown_and_conflicting_tags_are_ignored()
    {
        var recipe = Recipe(AssetDataType.Character, 1);
        var generated = ContentGenerator.Make(
            recipe with
            {
                Wanted = ["class:dragon", "", ":", "class", "rarity:rare"],
            }
        );
        Assert.Equal(ContentGenerator.Make(recipe), generated);

        var torn = ContentGenerator.Make(recipe with { Wanted = ["trait:brave", "trait:timid"] });
        Assert.Contains("trait:brave", ContentTags.Of(torn));
        Assert.DoesNotContain("trait:timid", ContentTags.Of(torn));
    }

    internal static Recipe Recipe(AssetDataType kind, int seed) =>
        new(kind, (ulong)seed)
        {
            Theme = ContentGenerator.Themes[seed % ContentGenerator.Themes.Length],
            Level = 1 + (seed % Content.Recipe.LevelMax),
        };
}
