using System.Collections.Immutable;
using Egregore.Content.Sharing;
using Egregore.Content.Taste;
using Egregore.Wire;

namespace Egregore.Content.Tests;

public sealed class TasteTests
{
    private const int Players = 40;
    private const int Things = 120;

    private static readonly PeerId _s_player = Player(0);

    [Fact]
    public void A_player_is_understood_after_five_ratings()
    {
        var taste = new PreferenceModel();
        ImmutableArray<string> bow = ["kind:item", "item:bow", "theme:sea"];
        ImmutableArray<string> axe = ["kind:item", "item:axe", "theme:sea"];
        var plain = taste.Predict(_s_player, Thing(100), bow);
        for (var i = 0; i < PreferenceModel.PersonalMin; i++)
        {
            Assert.Equal(taste.Predict(_s_player, Thing(100), bow), taste.Predict(Player(9), Thing(100), bow));
            Assert.Null(taste.Rate(_s_player, 1, Thing(i), i % 2 == 0 ? bow : axe, i % 2 == 0 ? 5 : 1));
        }
        Assert.InRange(plain, 3, 4);
        Assert.True(taste.Predict(_s_player, Thing(100), bow) > taste.Predict(_s_player, Thing(101), axe) + 1);
        Assert.Equal("item:bow", Assert.Single(taste.Wishes(_s_player)));
        var wished = ContentGenerator.Make(new(ThingType.Item, 1) { Wanted = taste.Wishes(_s_player) });
        Assert.Contains("item:bow", ContentTags.Of(wished));
    }

    [Fact]
    public void Players_get_what_those_like_who_rate_alike()
    {
        var taste = TwoCamps();
        // Even things are for even players. Player 0 has rated the first half.
        var liked = taste.Recommend(_s_player, 20);
        Assert.Equal(20, liked.Length);
        Assert.All(liked, id => Assert.Equal(0ul, id.A % 2));
        Assert.All(liked, id => Assert.True(id.A >= Things / 2));
        Assert.InRange(taste.Predict(_s_player, Thing(Things - 2), []), 4, 5);
        Assert.InRange(taste.Predict(_s_player, Thing(Things - 1), []), 1, 2.5);
    }

    [Fact]
    public void A_flood_of_new_players_moves_nothing()
    {
        var taste = TwoCamps(new PreferenceOptions { PlayersMax = 500, CreationsMax = Things });
        var before = Predictions(taste);
        for (var i = 0; i < 5_000; i++)
        {
            // They all hate what player 0 would like, love the rest, and bring things of their own.
            for (var thing = Things / 2; thing < Things; thing += 7)
                taste.Rate(Player(1_000 + i), 1 / 5_000.0, Thing(thing), [], thing % 2 == 0 ? 1 : 5);
            taste.Rate(Player(1_000 + i), 1 / 5_000.0, Thing(10_000 + i), ["item:spam"], 5);
        }
        var after = Predictions(taste);
        Assert.All(before.Zip(after), pair => Assert.InRange(pair.Second - pair.First, -0.1, 0.1));
        Assert.DoesNotContain("item:spam", taste.Wishes(Player(99_999)));
        Assert.All(taste.Recommend(_s_player, 20), id => Assert.Equal(0ul, id.A % 2));
    }

    [Fact]
    public void Ratings_of_the_untrusted_count_for_themselves_alone()
    {
        var taste = new PreferenceModel();
        for (var i = 0; i < 20; i++)
        {
            taste.Rate(Player(1), 0, Thing(i), ["item:bow"], 5);
            taste.Rate(Player(2), 0, Thing(i), ["item:axe"], 1);
        }
        var unknown = new PreferenceModel().Predict(_s_player, Thing(1), []);
        Assert.Equal(unknown, taste.Predict(_s_player, Thing(1), []), 0.001);
        Assert.True(taste.Predict(Player(1), Thing(99), []) > unknown + 0.5);

        taste.SetTrust(Player(1), 1);
        Assert.True(taste.Predict(_s_player, Thing(1), []) > unknown + 0.2);
    }

    [Fact]
    public void A_player_takes_the_profile_along_and_erases_it()
    {
        var (here, there) = (TwoCamps(), TwoCamps());
        var profile = here.Export(_s_player);
        Assert.Null(there.Import(Player(500), 1, profile));
        Assert.Equal(profile, there.Export(Player(500)));
        Assert.InRange(there.Predict(Player(500), Thing(Things - 2), []), 4, 5);

        var count = there.Count;
        Assert.True(there.Erase(Player(500)));
        Assert.False(there.Erase(Player(500)));
        Assert.Equal(count - (Things / 2), there.Count);
        Assert.Equal(there.Export(Player(501)), there.Export(Player(500)));
    }

    [Fact]
    public void A_profile_cannot_say_what_others_things_are()
    {
        var (liar, taste) = (new PreferenceModel(), new PreferenceModel());
        for (var i = 0; i < 20; i++)
        {
            liar.Rate(_s_player, 1, Thing(i), ["item:spam"], 5);
            taste.Rate(Player(1), 1, Thing(i), [i % 2 == 0 ? "item:bow" : "item:axe"], i % 2 == 0 ? 5 : 1);
        }
        Assert.Null(taste.Import(Player(2), 1, liar.Export(_s_player)));
        Assert.Equal("item:bow", Assert.Single(taste.Wishes(Player(1))));
        Assert.DoesNotContain("item:spam", taste.Wishes(Player(3)));
    }

    [Fact]
    public void A_full_profile_can_be_read_again()
    {
        var (taste, count) = (new PreferenceModel(), new PreferenceOptions().RatingsMax);
        for (var i = 0; i < count + 10; i++)
            taste.Rate(_s_player, 1, Thing(i), [.. Enumerable.Repeat(new string('x', 40), PreferenceModel.TagsMax)], 3);
        Assert.Null(taste.Import(Player(1), 1, taste.Export(_s_player)));
        Assert.Equal(2 * count, taste.Count);
    }

    [Fact]
    public void Hostile_profiles_are_refused_with_a_reason()
    {
        var taste = TwoCamps();
        var profile = taste.Export(_s_player);
        var random = new Random(1);
        for (var i = 0; i < 5_000; i++)
        {
            var broken = profile.AsSpan(0, random.Next(profile.Length + 1)).ToArray();
            for (var j = random.Next(4); j > 0 && broken.Length > 0; j--)
                broken[random.Next(broken.Length)] = (byte)random.Next(256);
            if (taste.Import(Player(7_000), 0.5, broken) is { } reason)
                Assert.EndsWith(".", reason, StringComparison.Ordinal);
        }
        Assert.Contains("bytes", taste.Import(_s_player, 1, new byte[PreferenceModel.ProfileBytesMax + 1])!);
        var six = new Profile { Ratings = [new ProfileRating { Creation = new byte[32], Stars = 6 }] };
        Assert.Contains("1 to 5 stars", taste.Import(_s_player, 1, six.ToArray())!);
        Assert.NotNull(taste.Rate(_s_player, 1, Thing(1), [], 0));
    }

    [Fact]
    public void Everything_has_a_bound()
    {
        var taste = new PreferenceModel(
            new PreferenceOptions
            {
                PlayersMax = 3,
                CreationsMax = 4,
                RatingsMax = 2,
            }
        );
        ImmutableArray<string> tags = [new string('x', 100), .. Enumerable.Repeat("y", 100)];
        for (var player = 0; player < 10; player++)
        {
            for (var thing = 0; thing < 10; thing++)
                taste.Rate(Player(player), 0.5, Thing(thing), tags, 3);
        }
        Assert.InRange(taste.Count, 1, 6);
        Assert.NotNull(taste.Rate(Player(11), 0.1, Thing(1), [], 3));
        taste.Rate(_s_player, double.NaN, Thing(1), default, 3);
        Assert.InRange(taste.Predict(_s_player, Thing(1), default), 1, 5);
    }

    /// <summary>Even players love even things and hate the others; odd ones the other way round.</summary>
    private static PreferenceModel TwoCamps(PreferenceOptions? options = null)
    {
        var taste = new PreferenceModel(options);
        for (var player = 0; player < Players; player++)
        {
            for (var thing = 0; thing < (player == 0 ? Things / 2 : Things); thing++)
                Assert.Null(taste.Rate(Player(player), 1, Thing(thing), [], thing % 2 == player % 2 ? 5 : 1));
        }
        return taste;
    }

    private static double[] Predictions(PreferenceModel taste) =>
        [.. Enumerable.Range(0, Things).Select(thing => taste.Predict(_s_player, Thing(thing), []))];

    private static PeerId Player(int number) => new(1, (ulong)number);

    private static ContentId Thing(int number) => new((ulong)number, 1, 1, 1);
}
