using System.Collections.Immutable;
using Egregore.Content.Preferences;
using Egregore.Content.Sharing;
using Egregore.Protocol;

namespace Egregore.Content.Tests;

public sealed class PreferenceTests
{
    private const int Players = 40;
    private const int Assets = 120;

    private static readonly PeerId Ada = Player(0);

    [Fact]
    public void Predictions_are_personal_after_five_ratings()
    {
        var preferences = new PreferenceModel();
        ImmutableArray<string> bow = ["kind:item", "item:bow", "theme:sea"];
        ImmutableArray<string> axe = ["kind:item", "item:axe", "theme:sea"];
        var plain = preferences.Predict(Ada, Id(100), bow);
        for (var i = 0; i < PreferenceModel.PersonalMin; i++)
        {
            Assert.Equal(preferences.Predict(Ada, Id(100), bow), preferences.Predict(Player(9), Id(100), bow));
            Assert.Null(preferences.Rate(Ada, 1, Id(i), i % 2 == 0 ? bow : axe, i % 2 == 0 ? 5 : 1));
        }
        Assert.InRange(plain, 3, 4);
        Assert.True(preferences.Predict(Ada, Id(100), bow) > preferences.Predict(Ada, Id(101), axe) + 1);
        Assert.Equal("item:bow", Assert.Single(preferences.LikedTags(Ada)));
        var wished = ContentGenerator.Make(new(AssetDataType.Item, 1) { Wanted = preferences.LikedTags(Ada) });
        Assert.Contains("item:bow", ContentTags.Of(wished));
    }

    [Fact]
    public void Predictions_follow_similar_players()
    {
        var preferences = TwoCamps();
        // Even assets are for even players. Player 0 has rated the first half.
        var liked = Recommend(preferences);
        Assert.Equal(20, liked.Length);
        Assert.All(liked, id => Assert.Equal(0ul, id.A % 2));
        Assert.All(liked, id => Assert.True(id.A >= Assets / 2));
        Assert.InRange(preferences.Predict(Ada, Id(Assets - 2), []), 4, 5);
        Assert.InRange(preferences.Predict(Ada, Id(Assets - 1), []), 1, 2.5);
    }

    [Fact]
    [Trait("Suite", "Full")]
    public void A_flood_of_new_players_changes_no_recommendation()
    {
        var preferences = TwoCamps();
        var before = Predictions(preferences);
        for (var i = 0; i < 5_000; i++)
        {
            // They all hate what player 0 would like, love the rest, and bring assets of their own.
            for (var asset = Assets / 2; asset < Assets; asset += 7)
                preferences.Rate(Player(1_000 + i), 1 / 5_000.0, Id(asset), [], asset % 2 == 0 ? 1 : 5);
            preferences.Rate(Player(1_000 + i), 1 / 5_000.0, Id(10_000 + i), ["item:spam"], 5);
        }
        var after = Predictions(preferences);
        Assert.All(before.Zip(after), pair => Assert.InRange(pair.Second - pair.First, -0.1, 0.1));
        Assert.DoesNotContain("item:spam", preferences.LikedTags(Player(99_999)));
        Assert.All(Recommend(preferences), id => Assert.Equal(0ul, id.A % 2));
    }

    [Fact]
    public void An_untrusted_players_ratings_affect_only_that_player()
    {
        var preferences = new PreferenceModel();
        for (var i = 0; i < 20; i++)
        {
            preferences.Rate(Player(1), 0, Id(i), ["item:bow"], 5);
            preferences.Rate(Player(2), 0, Id(i), ["item:axe"], 1);
        }
        var unknown = new PreferenceModel().Predict(Ada, Id(1), []);
        Assert.Equal(unknown, preferences.Predict(Ada, Id(1), []), 0.001);
        Assert.True(preferences.Predict(Player(1), Id(99), []) > unknown + 0.5);

        preferences.SetTrust(Player(1), 1);
        Assert.True(preferences.Predict(Ada, Id(1), []) > unknown + 0.2);
    }

    [Fact]
    public void A_player_can_export_import_and_erase_its_profile()
    {
        var (here, there) = (TwoCamps(), TwoCamps());
        var profile = here.Export(Ada);
        Assert.Null(there.Import(Player(500), 1, profile));
        Assert.Equal(profile, there.Export(Player(500)));
        Assert.InRange(there.Predict(Player(500), Id(Assets - 2), []), 4, 5);

        var count = there.Count;
        Assert.True(there.Erase(Player(500)));
        Assert.False(there.Erase(Player(500)));
        Assert.Equal(count - (Assets / 2), there.Count);
        Assert.Equal(there.Export(Player(501)), there.Export(Player(500)));
    }

    [Fact]
    public void A_profile_cannot_change_the_tags_of_known_assets()
    {
        var (liar, preferences) = (new PreferenceModel(), new PreferenceModel());
        for (var i = 0; i < 20; i++)
        {
            liar.Rate(Ada, 1, Id(i), ["item:spam"], 5);
            preferences.Rate(Player(1), 1, Id(i), [i % 2 == 0 ? "item:bow" : "item:axe"], i % 2 == 0 ? 5 : 1);
        }
        Assert.Null(preferences.Import(Player(2), 1, liar.Export(Ada)));
        Assert.Equal("item:bow", Assert.Single(preferences.LikedTags(Player(1))));
        Assert.DoesNotContain("item:spam", preferences.LikedTags(Player(3)));
    }

    [Fact]
    public void A_full_profile_can_be_read_again()
    {
        var (preferences, count) = (new PreferenceModel(), PreferenceModel.RatingsMax);
        for (var i = 0; i < count + 10; i++)
            preferences.Rate(Ada, 1, Id(i), [.. Enumerable.Repeat(new string('x', 40), PreferenceModel.TagsMax)], 3);
        Assert.Null(preferences.Import(Player(1), 1, preferences.Export(Ada)));
        Assert.Equal(2 * count, preferences.Count);
    }

    [Fact]
    public void Hostile_profiles_are_refused_with_a_reason()
    {
        var preferences = TwoCamps();
        var profile = preferences.Export(Ada);
        var random = new Random(1);
        for (var i = 0; i < 5_000; i++)
        {
            var broken = profile.AsSpan(0, random.Next(profile.Length + 1)).ToArray();
            for (var j = random.Next(4); j > 0 && broken.Length > 0; j--)
                broken[random.Next(broken.Length)] = (byte)random.Next(256);
            if (preferences.Import(Player(7_000), 0.5, broken) is { } reason)
                Assert.EndsWith(".", reason, StringComparison.Ordinal);
        }
        Assert.Contains("bytes", preferences.Import(Ada, 1, new byte[PreferenceModel.ProfileBytesMax + 1])!);
        var six = new Profile { Ratings = [new ProfileRating { AssetId = new byte[32], Stars = 6 }] };
        Assert.Contains("1 to 5 stars", preferences.Import(Ada, 1, six.ToArray())!);
        Assert.NotNull(preferences.Rate(Ada, 1, Id(1), [], 0));
    }

    [Fact]
    public void Everything_has_a_bound()
    {
        var preferences = new PreferenceModel();
        ImmutableArray<string> tags = [new string('x', 100), .. Enumerable.Repeat("y", 100)];
        for (var asset = 0; asset < PreferenceModel.AssetsMax + 10; asset++)
            preferences.Rate(Player(asset % 5), 0.5, Id(asset), tags, 3);
        Assert.Equal(PreferenceModel.AssetsMax, preferences.Count);
        Assert.Equal(PreferenceModel.TagsMax, preferences.ProfileOf(Player(1)).Ratings[0].Tags.Length);
        for (var player = 5; player < PreferenceModel.PlayersMax + 10; player++)
            preferences.Rate(Player(player), 0.6, Id(100), tags, 3);
        Assert.InRange(preferences.Count, 1, PreferenceModel.PlayersMax);
        Assert.NotNull(preferences.Rate(Player(9_999), 0.1, Id(1), [], 3));
        preferences.Rate(Ada, double.NaN, Id(1), default, 3);
        Assert.InRange(preferences.Predict(Ada, Id(1), default), 1, 5);
    }

    /// <summary>
    /// Even-numbered players love even-numbered assets and hate the rest. Odd-numbered players do the opposite.
    /// </summary>
    private static PreferenceModel TwoCamps()
    {
        var preferences = new PreferenceModel();
        for (var player = 0; player < Players; player++)
        {
            for (var asset = 0; asset < (player == 0 ? Assets / 2 : Assets); asset++)
                Assert.Null(preferences.Rate(Player(player), 1, Id(asset), [], asset % 2 == player % 2 ? 5 : 1));
        }
        return preferences;
    }

    /// <summary>The best 20 of the assets that Ada has not rated.</summary>
    private static ContentId[] Recommend(PreferenceModel preferences) =>
        [
            .. Enumerable
                .Range(Assets / 2, Assets / 2)
                .Select(Id)
                .OrderByDescending(id => preferences.Predict(Ada, id, []))
                .Take(20),
        ];

    private static double[] Predictions(PreferenceModel preferences) =>
        [.. Enumerable.Range(0, Assets).Select(asset => preferences.Predict(Ada, Id(asset), []))];

    private static PeerId Player(int number) => new(1, (ulong)number);

    private static ContentId Id(int number) => new((ulong)number, 1, 1, 1);
}
