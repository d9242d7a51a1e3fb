using Egregore.Content.Sharing;
using Egregore.Wire;

namespace Egregore.Content.Tests.Sharing;

public sealed class ContentClientTests
{
    private static readonly byte[] Bow = Make(ThingType.Item, 7);

    private readonly Town _town = new();

    [Fact]
    public void What_players_let_in_is_in_everybodys_library_after_two_ways()
    {
        var (ada, bob, eve) = (_town.Add("Ada"), _town.Add("Bob"), _town.Add("Eve"));
        Assert.Null(ada.Part.Share(Bow));
        _town.Run((2 * Town.WayMs) + 20);
        Assert.All(_town.Villagers, villager => Assert.Equal(1, villager.Part.Count));
        Assert.Equal(Standing.Accepted, ada.Told[^1].Standing);
        Assert.Equal("It is in the library already.", bob.Part.Share(Bow));
        Assert.Equal(eve.Part.Digest, ada.Part.Digest);
    }

    [Fact]
    public void Who_comes_later_checks_the_certificates_alone()
    {
        var (ada, bob) = (_town.Add("Ada"), _town.Add("Bob"));
        foreach (var kind in Enumerable.Range(1, 5))
            Assert.Null(ada.Part.Share(Make((ThingType)kind, 3)));
        _town.Run(1_000);
        Assert.Equal(5, bob.Part.Count);

        ada.IsAway = true;
        var eve = _town.Add("Eve");
        _town.Run(3_000);
        Assert.Equal(bob.Part.Digest, eve.Part.Digest);
    }

    [Fact]
    public void A_certificate_for_other_bytes_or_with_forged_ballots_is_worth_nothing()
    {
        var (ada, bob) = (_town.Add("Ada"), _town.Add("Bob"));
        ada.Part.Share(Bow);
        _town.Run(1_000);
        var late = _town.Add("Late");
        _town.Run(3_000);
        var right = late.Letters.Select(word => word.Value).OfType<Certificate>().First();
        Assert.Equal(VerifyError.None, Proposal.TryRead(right.Proposal.Span, out var proposal));
        Certificate[] lies =
        [
            right with
            {
                Proposal = (proposal! with { Creation = Make(ThingType.Item, 8) }).ToArray(),
            },
            right with
            {
                Ballots = [.. right.Ballots.Select(ballot => ballot with { Signature = new byte[64] })],
            },
            right with
            {
                Ballots = [],
            },
            // Nobody asked the one who says yes.
            right with
            {
                Proposal = (proposal with { Electors = [new Elector((Member)ada.Self, 1)] }).ToArray(),
            },
        ];
        var victim = new Town().Add("Victim");
        _town.Villagers.ForEach(voter => victim.Town.Establish(voter.Self, 1));
        foreach (var certificate in lies)
            Assert.Equal(0, Show(victim, bob, certificate));
        Assert.Equal(1, Show(victim, bob, right));
    }

    /// <summary>Things in the library after somebody has sent a certificate.</summary>
    private static int Show(Villager to, Villager from, Certificate certificate)
    {
        to.Part.Receive(from.Self, new Letter { Word = Word.Certificate(certificate) }.ToArray(), isDirect: true);
        to.Town.Run(100);
        return to.Part.Count;
    }

    [Fact]
    public void What_breaks_the_rules_is_refused_with_the_reason_and_its_maker_slowed_down()
    {
        var (ada, bob, eve) = (_town.Add("Ada"), _town.Add("Bob"), _town.Add("Eve"));
        Assert.Equal(VerifyError.None, Creation.TryRead(Bow, out var bow));
        for (ushort i = 0; i < 20; i++)
        {
            // A changed page: the honest one would not ask.
            var item = (Item)bow!.Thing.Value with { Stats = new ItemStats((ushort)(900 + i), 0, 0, 0) };
            var proposal = new Proposal
            {
                Creation = (bow with { Thing = Thing.Item(item) }).ToArray(),
                Author = (Member)ada.Self,
                Time = _town.NowMs,
                Electors = [.. new[] { bob.Self, eve.Self }.Order().Select(one => new Elector((Member)one, 1))],
            };
            ada.Publish(Word.Proposal(Town.Authored(proposal, ada.Key)).Pack());
            _town.Run(200);
        }

        Assert.All(_town.Villagers, villager => Assert.Equal(0, villager.Part.Count));
        var refused = bob.Told.Where(one => one.Standing == Standing.Refused).ToArray();
        Assert.InRange(refused.Length, 1, 8);
        Assert.Contains("attack is 900", refused[0].Reasons[0]);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Electors_who_lie_or_say_nothing_keep_nothing_out(bool areSilent)
    {
        var honest = Enumerable.Range(0, 10).Select(i => _town.Add($"{i}")).ToArray();
        for (var i = 0; i < 6; i++)
            _town.Add("Liar").Vote = yes => areSilent ? null : !yes;

        Assert.Null(honest[0].Part.Share(Bow));
        _town.Run(1_000);
        Assert.All(honest, villager => Assert.Equal(1, villager.Part.Count));

        // By now everybody knows which peer not to ask.
        _town.Run(2_000);
        Assert.Null(honest[1].Part.Share(Make(ThingType.Item, 8)));
        _town.Run((2 * Town.WayMs) + 20);
        Assert.All(honest, villager => Assert.Equal(2, villager.Part.Count));
    }

    [Theory]
    [InlineData("leaves", 1_000)]
    [InlineData("is silent", 30_000)]
    [InlineData("lies", 30_000)]
    public void After_a_failed_vote_the_author_waits_for_the_server_and_sees_no_refusal(string voter, int withinMs)
    {
        var (ada, bob, eve) = (_town.Add("Ada"), _town.Add("Bob"), _town.Add("Eve"));
        _town.Run(2_000);
        bob.Vote = eve.Vote = _ => voter == "lies" ? false : null;
        Assert.Null(ada.Part.Share(Bow));
        _town.Run(20);
        bob.IsAway = eve.IsAway = voter == "leaves";

        // The first upload only claims the authorship.
        Assert.Equal(1, ada.Uploads);
        _town.Run(withinMs);
        Assert.True(ada.Uploads > 1);
        _town.Run(10_000);
        Assert.All(ada.Told, told => Assert.Equal(Standing.Voting, told.Standing));
        Assert.Equal((true, 0u), (ada.Told[^1].IsPending, ada.Told[^1].Weight));
    }

    [Fact]
    public void Friends_who_are_named_by_the_maker_decide_nothing()
    {
        var villagers = Enumerable.Range(0, 12).Select(i => _town.Add($"{i}")).ToArray();
        (var ada, var friend) = (villagers[0], villagers[1]);
        // In the friend's changed program, nobody else counts.
        foreach (var other in villagers.Where(other => other != friend))
            friend.Weights[other.Self] = 0;
        var proposal = new Proposal
        {
            Creation = Bow,
            Author = (Member)ada.Self,
            Time = _town.NowMs,
            Electors = [new Elector((Member)friend.Self, 1)],
        };
        ada.Publish(Word.Proposal(Town.Authored(proposal, ada.Key)).Pack());
        _town.Run(300);
        Assert.Equal(1, friend.Part.Count);
        Assert.All(villagers.Where(villager => villager != friend), honest => Assert.Equal(0, honest.Part.Count));
    }

    [Fact]
    public void Players_who_do_not_take_part_are_not_asked()
    {
        for (var i = 0; i < 10; i++)
            _town.Add("Bot", isBot: true);
        var (ada, bob) = (_town.Add("Ada"), _town.Add("Bob"));
        Assert.Null(ada.Part.Share(Bow));
        _town.Run(500);
        Assert.Equal((1, 1), (ada.Part.Count, bob.Part.Count));
    }

    [Fact]
    public void Where_few_play_those_who_are_slow_are_waited_for()
    {
        var (ada, bob, eve) = (_town.Add("Ada"), _town.Add("Bob"), _town.Add("Eve"));
        for (ulong seed = 0; seed < 4; seed++)
        {
            bob.SlowMs = eve.SlowMs = 3_000;
            Assert.Null(ada.Part.Share(Make(ThingType.Item, seed)));
            _town.Run(8_000);
        }

        Assert.All(_town.Villagers, villager => Assert.Equal(4, villager.Part.Count));
    }

    [Fact]
    public void A_games_own_words_count_in_votes()
    {
        var filter = new Egregore.Language.LanguageFilter(new Egregore.Language.WordList("Elvish", "grok"));
        var (ada, bob) = (_town.Add("Ada"), _town.Add("Bob", new ContentOptions { Language = filter }));
        var rude = Ask(ada, Request.Open(new Open { Creation = Named("Gr0k") })).Listed[0];
        Assert.Null(ada.Part.Share(rude.Creation));
        _town.Run(200);
        Assert.Equal(0, bob.Part.Count);
        Assert.Contains(ada.Told.SelectMany(told => told.Reasons), reason => reason.Contains("Elvish"));
    }

    [Fact]
    public void Own_stars_are_kept_at_once()
    {
        var (ada, bob) = (_town.Add("Ada"), _town.Add("Bob"));
        ada.Part.Share(Bow);
        _town.Run(500);
        bob.Part.Review(ContentId.Of(Bow), 4);
        _town.Run(10);
        var again = new Town().Add("Again");
        again.Part.Restore(bob.Kept);
        Assert.Equal(4f, again.Told[^1].Stars);
    }

    [Fact]
    public void The_latest_agents_still_learn_after_hundreds_of_drafts()
    {
        var (ada, _) = (_town.Add("Ada"), _town.Add("Bob"));
        var make = new Make { Kind = "item", Count = 12 };
        for (ulong i = 1; i <= 25; i++)
            Ask(ada, Request.Make(make with { Seed = 1_000 * i }));
        Assert.Null(ada.Part.Share(Ask(ada, Request.Make(make)).Listed[0].Creation));
        _town.Run(200);
        Assert.Equal(1, MemoriesOf(ada));
    }

    [Fact]
    public void Reviews_count_once_for_each_player()
    {
        var (ada, bob, eve) = (_town.Add("Ada"), _town.Add("Bob"), _town.Add("Eve"));
        ada.Part.Share(Bow);
        _town.Run(500);
        var id = ContentId.Of(Bow);
        Assert.True(bob.Part.Review(id, 1));
        Assert.True(bob.Part.Review(id, 5));
        Assert.True(eve.Part.Review(id, 4));
        Assert.False(eve.Part.Review(id, 6));
        _town.Run(200);
        Assert.Equal((2u, 4.5f), (ada.Told[^1].Reviews, ada.Told[^1].Stars));
    }

    [Fact]
    public void Who_comes_later_sees_the_stars_of_players_who_left()
    {
        var (ada, bob, eve) = (_town.Add("Ada"), _town.Add("Bob"), _town.Add("Eve"));
        ada.Part.Share(Bow);
        _town.Run(500);
        ada.Part.Review(ContentId.Of(Bow), 2);
        bob.Part.Review(ContentId.Of(Bow), 5);
        _town.Run(200);
        ada.IsAway = bob.IsAway = true;
        var late = _town.Add("Late");
        _town.Run(4_000);
        Assert.Equal((2u, 3.5f), (late.Told[^1].Reviews, late.Told[^1].Stars));
        Assert.Equal(eve.Part.Digest, late.Part.Digest);
    }

    [Fact]
    public void Of_many_reviews_everybody_keeps_the_same_ones_and_none_that_is_forged()
    {
        var (ada, bob) = (_town.Add("Ada"), _town.Add("Bob"));
        ada.Part.Share(Bow);
        _town.Run(500);
        var reviews = Enumerable.Range(0, 60).Select(i => Sign(1 + (i % 5), _town.NowMs)).ToArray();
        Hear(ada, reviews);
        Hear(bob, [.. reviews.Reverse()]);
        Assert.Equal((50u, ada.Told[^1].Stars), (bob.Told[^1].Reviews, bob.Told[^1].Stars));
        Assert.Equal(ada.Part.Digest, bob.Part.Digest);

        var digest = bob.Part.Digest;
        Hear(bob, [.. reviews.Select(review => review with { Stars = 1, Time = review.Time + 1 })]);
        Hear(bob, [.. reviews.Select(_ => Sign(1, _town.NowMs + 3_600_000))]);
        Assert.Equal(digest, bob.Part.Digest);
    }

    private static Review Sign(int stars, long timeMs)
    {
        using var key = EcdsaP256.Create();
        var id = ContentId.Of(Bow).ToArray();
        byte[] signed = [.. "egregore/review/1"u8, .. id, (byte)stars, .. BitConverter.GetBytes(timeMs)];
        return new Review
        {
            Creation = id,
            Stars = (byte)stars,
            Time = timeMs,
            PublicKey = key.PublicKey,
            Signature = key.Sign(signed),
        };
    }

    private void Hear(Villager to, Review[] reviews)
    {
        foreach (var review in reviews)
        {
            var from = PeerId.FromPublicKey(review.PublicKey.Span);
            to.Part.Receive(from, new Letter { Word = Word.Review(review) }.ToArray(), isDirect: false);
        }

        _town.Run(20);
    }

    [Fact]
    public void One_neighbour_alone_invents_no_crowd()
    {
        var (ada, bob, eve) = (_town.Add("Ada"), _town.Add("Bob"), _town.Add("Eve"));
        var late = new Villager(_town, "Late", null);
        _town.Villagers.Add(late);
        late.Part.Start(late);
        _town.Establish(late.Self, 1);
        _town.Run(20);
        var crowd = new Who
        {
            Players = [.. Enumerable.Range(1, 500).Select(i => new Member((ulong)i, 1))],
            IsAnswer = true,
        };
        Assert.True(late.Part.Receive(eve.Self, new Letter { Word = Word.Who(crowd) }.ToArray(), isDirect: true));
        _town.Run(1_000);
        Assert.Null(late.Part.Share(Bow));
        _town.Run((2 * Town.WayMs) + 20);
        Assert.Equal((1, 1), (ada.Part.Count, bob.Part.Count));
    }

    [Fact]
    public void What_is_made_for_a_player_comes_closer_to_their_taste()
    {
        var (ada, bob) = (_town.Add("Ada", Generous), _town.Add("Bob", Generous));
        var before = ShieldsFor(ada);
        for (ulong seed = 0; seed < 60; seed++)
        {
            bob.Part.Share(Make(ThingType.Item, seed));
            _town.Run(200);
        }

        var listed = Ask(ada, Request.Browse(new Browse { Count = 100 })).Listed;
        Assert.True(listed.Length > 50);
        foreach (var item in listed)
            ada.Part.Review(ContentId.Read(item.Id.Span), item.Tags.Contains("item:shield") ? 5 : 2);
        Assert.Contains("item:shield", Ask(ada, Request.MyTaste(new MyTaste())).Wishes);
        Assert.InRange(ShieldsFor(ada), (2 * before) + 5, 40);

        // Her taste, and what her agents remember, go to another device and stay there.
        var draft = Ask(ada, Request.Make(new Make { Kind = "quest", Count = 1 })).Listed[0];
        Assert.Null(ada.Part.Share(draft.Creation));
        _town.Run(1_000);
        var file = new MyTaste { Add = Ask(ada, Request.MyTaste(new MyTaste())).Profile };
        var (phone, later) = (_town.Add("Phone"), _town.Add("Later"));
        Assert.Equal("", Ask(phone, Request.MyTaste(file)).Text + Ask(phone, Request.MyTaste(file)).Text);
        later.Part.Restore(phone.Kept);
        Assert.Contains("item:shield", Ask(later, Request.MyTaste(new MyTaste())).Wishes);
        Assert.Equal(1, MemoriesOf(later));

        // A player who asks to be forgotten is, also after the page was loaded again.
        Assert.Empty(Ask(ada, Request.MyTaste(new MyTaste { Erase = true })).Wishes);
        ada.Part.Restore(ada.Kept);
        Assert.Empty(Ask(ada, Request.MyTaste(new MyTaste())).Wishes);
        Assert.Equal(0, MemoriesOf(ada));
    }

    private static int MemoriesOf(Villager player)
    {
        Content.Taste.Profile.TryRead(Ask(player, Request.MyTaste(new MyTaste())).Profile.Span, out var profile);
        var memories = new Content.Agents.Memories();
        Assert.Null(memories.Import(profile!.Memories.Span));
        return memories.Count;
    }

    private static readonly ContentOptions Generous = new() { ProposalsPerMinute = 60 };

    /// <summary>Shields among 40 items that are made for a player.</summary>
    private static int ShieldsFor(Villager player) =>
        Enumerable
            .Range(0, 40)
            .SelectMany(i =>
                Ask(
                    player,
                    Request.Make(
                        new Make
                        {
                            Kind = "item",
                            Level = 1,
                            Seed = (ulong)(1_000 + (100 * i)),
                            Count = 1,
                        }
                    )
                ).Listed
            )
            .Count(item => item.Tags.Contains("item:shield"));

    private static Answer Ask(Villager player, Request request)
    {
        Assert.Equal(
            VerifyError.None,
            Answer.TryRead(player.Part.HandleRequest(new Question { Request = request }.ToArray()), out var answer)
        );
        return answer!;
    }

    [Fact]
    public void A_library_is_kept_and_a_damaged_one_survived()
    {
        var (ada, bob) = (_town.Add("Ada"), _town.Add("Bob"));
        ada.Part.Share(Bow);
        _town.Run(500);
        bob.Part.Review(ContentId.Of(Bow), 4);
        _town.Run(10_000);

        var again = new Town().Add("Again");
        again.Part.Restore(ada.Kept);
        Assert.Equal(ada.Part.Digest, again.Part.Digest);
        Assert.Equal((1u, 4f), (again.Told[^1].Reviews, ada.Told[^1].Stars));

        var random = new Random(1);
        for (var i = 0; i < 2_000; i++)
        {
            var damaged = ada
                .Kept.AsSpan(0, random.Next(2) == 0 ? ada.Kept.Length : random.Next(ada.Kept.Length))
                .ToArray();
            for (var changes = 3; changes > 0 && damaged.Length > 0; changes--)
                damaged[random.Next(damaged.Length)] ^= (byte)random.Next(1, 256);
            new Town().Add("Victim").Part.Restore(damaged);
        }
    }

    private static byte[] Make(ThingType kind, ulong seed) => ContentGenerator.Make(new Recipe(kind, seed)).ToArray();

    private static byte[] Named(string name) =>
        StandardContent.Items.Encode(
            (Item)ContentGenerator.Make(new(ThingType.Item, 7)).Thing.Value with
            {
                Name = name,
            }
        );
}
