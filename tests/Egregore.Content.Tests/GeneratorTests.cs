using System.Security.Cryptography;
using Egregore.Wire;

namespace Egregore.Content.Tests;

public sealed class GeneratorTests
{
    private const int Things = 2_000;

    public static TheoryData<ThingType> Kinds =>
        [ThingType.Character, ThingType.Item, ThingType.Quest, ThingType.Map, ThingType.Dialog];

    [Theory]
    [InlineData(ThingType.Character, "F21B1060510139F0")]
    [InlineData(ThingType.Item, "F35AC2BBB7A43F47")]
    [InlineData(ThingType.Quest, "16CE77B93B48B4B3")]
    [InlineData(ThingType.Dialog, "7000E2625F832E05")]
    public void A_recipe_gives_the_same_bytes_everywhere(ThingType kind, string hash)
    {
        using var all = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        for (var seed = 0; seed < 60; seed++)
            all.AppendData(ContentGenerator.Make(Recipe(kind, seed)).ToArray());
        Assert.Equal(hash, Convert.ToHexString(all.GetHashAndReset())[..16]);
    }

    [Theory]
    [MemberData(nameof(Kinds))]
    public void What_is_made_is_accepted(ThingType kind)
    {
        // MapTests make more maps.
        for (var seed = 0; seed < (kind == ThingType.Map ? Things / 10 : Things); seed++)
        {
            var made = ContentGenerator.Make(Recipe(kind, seed));
            Assert.Null(ContentValidator.Check(made.ToArray(), out var read));
            Assert.Equal(made, read);
        }
    }

    [Theory]
    [InlineData(ThingType.Character)]
    [InlineData(ThingType.Item)]
    [InlineData(ThingType.Quest)]
    [InlineData(ThingType.Dialog)]
    public void Players_seldom_read_the_same_thing_twice(ThingType kind)
    {
        var read = Enumerable
            .Range(0, Things)
            .Select(seed => ContentTexts.Of(ContentGenerator.Make(Recipe(kind, seed))))
            .Select(texts => string.Join('\n', texts.Select(text => text.Text)));
        Assert.InRange(read.Distinct().Count(), Things * 95 / 100, Things);
    }

    [Theory]
    [InlineData(ThingType.Character, "class:mage", "trait:kind", "theme:sea")]
    [InlineData(ThingType.Item, "item:bow", "rarity:legendary", "affix:frost")]
    [InlineData(ThingType.Item, "affix:luck", "theme:city")]
    [InlineData(ThingType.Quest, "goal:rescue", "difficulty:heroic", "theme:desert")]
    [InlineData(ThingType.Dialog, "topic:riddle", "theme:mountains")]
    public void Wishes_are_followed(ThingType kind, params string[] wanted)
    {
        for (ulong seed = 0; seed < 50; seed++)
        {
            var made = ContentGenerator.Make(new Recipe(kind, seed) { Wanted = [.. wanted] });
            Assert.Superset(wanted.ToHashSet(), ContentTags.Of(made).ToHashSet());
            Assert.Null(ContentValidator.Check(made.ToArray(), out _));
        }
    }

    [Fact]
    public void Wishes_that_nobody_can_follow_change_nothing()
    {
        var recipe = Recipe(ThingType.Character, 1);
        var made = ContentGenerator.Make(recipe with { Wanted = ["class:dragon", "", ":", "class", "rarity:rare"] });
        Assert.Equal(ContentGenerator.Make(recipe), made);

        var torn = ContentGenerator.Make(recipe with { Wanted = ["trait:brave", "trait:timid"] });
        Assert.Contains("trait:brave", ContentTags.Of(torn));
        Assert.DoesNotContain("trait:timid", ContentTags.Of(torn));
    }

    internal static Recipe Recipe(ThingType kind, int seed) =>
        new(kind, (ulong)seed)
        {
            Theme = ContentGenerator.Themes[seed % ContentGenerator.Themes.Length],
            Level = 1 + (seed % Content.Recipe.LevelMax),
        };
}
