using System.Collections.Immutable;
using Egregore.Content.Sharing;
using Xunit.Abstractions;

namespace Egregore.Content.Tests.Sharing;

/// <summary>Ratings of drafts steer what the studio generates, and no tag takes over.</summary>
public sealed class SteeringTests(ITestOutputHelper output)
{
    private const int Drafts = 240;

    private ulong _seed;

    public enum Shape
    {
        Ball,
        Cone,
        Cube,
        Disc,
        Ring,
        Star,
    }

    public sealed record Gem(string Name, Shape Shape, Element Element, [Between(0, 1_000_000)] int Price);

    public static TheoryData<string, int, int> Ratings()
    {
        var data = new TheoryData<string, int, int>();
        foreach (var kind in (string[])["character", "item", "quest", "map", "dialog"])
        {
            data.Add(kind, 5, 0);
            data.Add(kind, 5, 7);
            data.Add(kind, 4, 0);
        }
        return data;
    }

    [Theory]
    [Trait("Suite", "Full")]
    [MemberData(nameof(Ratings))]
    public void Five_high_ratings_double_the_share_of_a_theme(string kind, int stars, int lowRatings)
    {
        foreach (var theme in ContentGenerator.Themes)
            AssertSteered(new TestMesh().Add("Ada"), kind, ["theme:" + theme], stars, lowRatings);
    }

    [Theory]
    [InlineData("character", "class:bard")]
    [InlineData("item", "rarity:common")]
    [InlineData("item", "rarity:uncommon")]
    [InlineData("quest", "difficulty:hard")]
    public void A_tag_that_all_liked_drafts_have_does_not_take_over(string kind, string tag) =>
        AssertSteered(new TestMesh().Add("Ada"), kind, ["theme:sea", tag], stars: 5, lowRatings: 7);

    [Theory]
    [Trait("Suite", "Full")]
    [InlineData("character")]
    [InlineData("item")]
    [InlineData("quest")]
    [InlineData("map")]
    [InlineData("dialog")]
    public void Five_ratings_of_one_star_halve_the_share_of_a_theme(string kind)
    {
        foreach (var theme in ContentGenerator.Themes)
            Five_ratings_of_one_star_halve_the_share_of_a_tag(kind, "theme:" + theme);
    }

    [Theory]
    [InlineData("item", "theme:sea")]
    [InlineData("item", "rarity:common")]
    [InlineData("character", "class:bard")]
    public void Five_ratings_of_one_star_halve_the_share_of_a_tag(string kind, string tag)
    {
        var ada = new TestMesh().Add("Ada");
        var drafts = Generate(ada, kind, Drafts);
        foreach (var draft in drafts.Where(draft => draft.Tags.Contains(tag)).TakeLast(5))
            Assert.Equal("", Rate(ada, draft, 1));
        var profile = ada.AskStudio(Request.EditProfile(new()));
        Assert.Equal(5u, profile.Total);
        Assert.Contains(tag, profile.DislikedTags);

        var (before, after) = (Shares(drafts)[tag], Shares(Generate(ada, kind, Drafts)).GetValueOrDefault(tag));
        output.WriteLine($"{kind}: {tag} {before:P0} to {after:P0}");
        Assert.InRange(after, 0, before / 2);
        Assert.All(Generate(ada, kind, 4, "sea"), draft => Assert.Contains("theme:sea", draft.Tags));
    }

    [Fact]
    public void Ratings_steer_the_generator_of_a_game()
    {
        var gems = new Content<Gem>
        {
            Generate = random => new("Gem", (Shape)random.Next(6), (Element)random.Next(2), random.Next(1_000_000)),
        };
        AssertSteered(new TestMesh { Kinds = [gems] }.Add("Ada"), "gem", ["shape:ring"], stars: 5, lowRatings: 0);
    }

    [Fact]
    public void Ratings_of_drafts_are_private_and_outlive_the_page()
    {
        var mesh = new TestMesh();
        var (ada, bob) = (mesh.Add("Ada"), mesh.Add("Bob"));
        foreach (var draft in Generate(ada, "map", 4, "sea").Concat(Generate(ada, "item", 4, "sea")))
            Assert.Equal("", Rate(ada, draft, 5));
        mesh.Run(1_000);
        Assert.Empty(bob.AskStudio(Request.EditProfile(new EditProfile())).LikedTags);
        Assert.NotEqual("", Rate(bob, Generate(ada, "map", 4)[0], 5));
        Assert.NotEqual("", Rate(ada, Generate(ada, "map", 4)[0], 6));

        var reloaded = mesh.Add("Ada again");
        reloaded.Client.Restore(ada.Saved);
        Assert.InRange(Shares(Generate(reloaded, "quest", Drafts))["theme:sea"], 0.4, 0.6);
        Assert.All(Generate(reloaded, "quest", 12, "city"), draft => Assert.Contains("theme:city", draft.Tags));
    }

    /// <summary>Rates five drafts that have all the given tags, and checks how the shares of tags change.</summary>
    private void AssertSteered(TestPeer player, string kind, string[] tags, int stars, int lowRatings)
    {
        var drafts = Generate(player, kind, Drafts * tags.Length);
        var liked = drafts.Where(draft => tags.All(draft.Tags.Contains)).TakeLast(5).ToArray();
        Assert.Equal(5, liked.Length);
        Assert.All(liked, draft => Assert.Equal("", Rate(player, draft, stars)));
        foreach (var draft in drafts.Where(draft => !draft.Tags.Contains(tags[0])).TakeLast(lowRatings))
            Assert.Equal("", Rate(player, draft, 1));

        var (before, after) = (Shares(drafts), Shares(Generate(player, kind, Drafts)));
        var other = after.Where(share => share.Key != tags[0]).MaxBy(share => share.Value);
        output.WriteLine(
            $"{kind}, {stars} stars, {lowRatings} low: {tags[0]} {before[tags[0]]:P0} to {after[tags[0]]:P0}; "
                + $"{other.Key} {other.Value:P0}"
        );
        Assert.InRange(after[tags[0]], 2 * before[tags[0]], 0.6);
        Assert.InRange(other.Value, 0, 0.6);
        // Generation still explores everything that was not rare.
        Assert.All(before.Where(share => share.Value > 0.1), share => Assert.Contains(share.Key, after.Keys));
    }

    private static Dictionary<string, double> Shares(ImmutableArray<AssetInfo> drafts) =>
        drafts
            .SelectMany(draft => draft.Tags.Skip(1))
            .CountBy(tag => tag)
            .ToDictionary(count => count.Key, count => count.Value / (double)drafts.Length);

    /// <summary>Generates four drafts at a time, as the page does.</summary>
    private ImmutableArray<AssetInfo> Generate(TestPeer player, string kind, int count, string theme = "")
    {
        var request = new Generate
        {
            Kind = kind,
            Theme = theme,
            Level = 1,
            Count = 4,
        };
        return
        [
            .. Enumerable
                .Range(0, count / 4)
                .SelectMany(_ => player.AskStudio(Request.Generate(request with { Seed = _seed += 4 })).Assets),
        ];
    }

    private static string Rate(TestPeer player, AssetInfo draft, int stars) =>
        player.AskStudio(Request.AssetRating(new AssetRating { AssetId = draft.Id, Stars = (byte)stars })).Text;
}
