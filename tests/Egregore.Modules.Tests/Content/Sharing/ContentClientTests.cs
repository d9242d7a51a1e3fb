using Egregore.Content.Sharing;
using Egregore.Protocol;

namespace Egregore.Content.Tests.Sharing;

public sealed class ContentClientTests
{
    private static readonly byte[] Bow = GenerateAsset(AssetDataType.Item, 7);

    private readonly TestMesh _mesh = new();

    [Fact]
    public void An_accepted_asset_is_in_every_library_after_one_round_trip()
    {
        _mesh.AddVoters(1);
        var (ada, bob, eve) = (_mesh.Add("Ada"), _mesh.Add("Bob"), _mesh.Add("Eve"));
        Assert.Null(ada.Client.Share(Bow));
        _mesh.Run((2 * TestMesh.LatencyMs) + 20);
        Assert.All(_mesh.Peers, peer => Assert.Equal(1, peer.Client.Count));
        Assert.Equal(AssetStatus.Accepted, ada.Events[^1].Status);
        Assert.Equal("It is already in the library.", bob.Client.Share(Bow));
        Assert.Equal(eve.Digest, ada.Digest);
    }

    [Fact]
    public void A_late_joiner_verifies_the_certificates_itself()
    {
        _mesh.AddVoters(2);
        var (ada, bob) = (_mesh.Add("Ada"), _mesh.Add("Bob"));
        foreach (var kind in Enumerable.Range(1, 5))
            Assert.Null(ada.Client.Share(GenerateAsset((AssetDataType)kind, 3)));
        _mesh.Run(1_000);
        Assert.Equal(5, bob.Client.Count);

        ada.IsOffline = true;
        var eve = _mesh.Add("Eve");
        _mesh.Run(3_000);
        Assert.Equal(bob.Digest, eve.Digest);
    }

    [Fact]
    public void A_certificate_for_other_bytes_or_with_forged_ballots_is_worth_nothing()
    {
        _mesh.AddVoters(2);
        var (ada, bob) = (_mesh.Add("Ada"), _mesh.Add("Bob"));
        ada.Client.Share(Bow);
        _mesh.Run(1_000);
        var late = _mesh.Add("Late");
        _mesh.Run(3_000);
        var right = late.Received.Select(body => body.Value).OfType<Certificate>().First();
        Assert.Equal(VerifyError.None, Proposal.TryRead(right.Proposal.Span, out var proposal));
        Certificate[] forgeries =
        [
            right with
            {
                Proposal = (proposal! with { Asset = GenerateAsset(AssetDataType.Item, 8) }).ToArray(),
            },
            right with
            {
                Ballots = [.. right.Ballots.Select(ballot => ballot with { Signature = new byte[64] })],
            },
            right with
            {
                Ballots = [],
            },
            // The voters are not the electors.
            right with
            {
                Proposal = (proposal with { Electors = [new Elector((Member)ada.Self, 1)] }).ToArray(),
            },
        ];
        var victim = new TestMesh().Add("Victim");
        _mesh.Peers.ForEach(voter => victim.Mesh.Establish(voter.Self, 1));
        foreach (var certificate in forgeries)
            Assert.Equal(0, Show(victim, bob, certificate));
        Assert.Equal(1, Show(victim, bob, right));
    }

    /// <summary>The number of assets in the library after a peer has sent a certificate.</summary>
    private static int Show(TestPeer to, TestPeer from, Certificate certificate)
    {
        to.Client.Receive(from.Self, MessageBody.Certificate(certificate).Pack(), isDirect: true);
        to.Mesh.Run(100);
        return to.Client.Count;
    }

    [Fact]
    public void An_invalid_asset_is_refused_with_the_reason_and_its_author_is_throttled()
    {
        _mesh.AddVoters(1);
        var (ada, bob, _) = (_mesh.Add("Ada"), _mesh.Add("Bob"), _mesh.Add("Eve"));
        Assert.Equal(VerifyError.None, Asset.TryRead(Bow, out var bow));
        for (ushort i = 0; i < 20; i++)
        {
            // A modified client: an honest one would not propose it.
            var item = (Item)bow!.Data.Value with
            {
                Kind = ItemKind.Bow,
                Stats = new ItemStats((ushort)(900 + i), 0, 0, 0),
            };
            var proposal = new Proposal
            {
                Asset = (bow with { Data = AssetData.Item(item) }).ToArray(),
                Author = (Member)ada.Self,
                Time = _mesh.NowMs,
                Electors =
                [
                    .. _mesh
                        .Peers.Except([ada])
                        .Select(one => one.Self)
                        .Order()
                        .Select(one => new Elector((Member)one, 1)),
                ],
            };
            ada.Publish(MessageBody.Proposal(TestMesh.Authored(proposal, ada.Key)).Pack());
            _mesh.Run(200);
        }

        Assert.All(_mesh.Peers, peer => Assert.Equal(0, peer.Client.Count));
        var refused = bob.Events.Where(one => one.Status == AssetStatus.Refused).ToArray();
        Assert.InRange(refused.Length, 1, 8);
        Assert.Contains("Stats is 900", refused[0].Reasons[0]);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Lying_or_silent_electors_block_no_asset(bool areSilent)
    {
        var honest = Enumerable.Range(0, 10).Select(i => _mesh.Add($"{i}")).ToArray();
        for (var i = 0; i < 6; i++)
            _mesh.Add("Liar").Vote = yes => areSilent ? null : !yes;

        Assert.Null(honest[0].Client.Share(Bow));
        _mesh.Run(1_000);
        Assert.All(honest, peer => Assert.Equal(1, peer.Client.Count));

        // By now, every client excludes the liars.
        _mesh.Run(2_000);
        Assert.Null(honest[1].Client.Share(GenerateAsset(AssetDataType.Item, 8)));
        _mesh.Run((2 * TestMesh.LatencyMs) + 20);
        Assert.All(honest, peer => Assert.Equal(2, peer.Client.Count));
    }

    [Theory]
    [InlineData("leaves", 1_000)]
    [InlineData("is silent", 30_000)]
    [InlineData("lies", 30_000)]
    public void After_a_failed_vote_the_author_waits_for_the_server_and_sees_no_refusal(string voter, int withinMs)
    {
        var (ada, voters) = (_mesh.Add("Ada"), _mesh.AddVoters(3));
        _mesh.Run(2_000);
        Array.ForEach(voters, one => one.Vote = _ => voter == "lies" ? false : null);
        Assert.Null(ada.Client.Share(Bow));
        _mesh.Run(20);
        Array.ForEach(voters, one => one.IsOffline = voter == "leaves");

        // The first upload only claims the authorship.
        Assert.Equal(1, ada.Uploads);
        _mesh.Run(withinMs);
        Assert.True(ada.Uploads > 1);
        _mesh.Run(10_000);
        Assert.All(ada.Events, shown => Assert.Equal(AssetStatus.Voting, shown.Status));
        Assert.Equal((true, 0u), (ada.Events[^1].IsPending, ada.Events[^1].Weight));
    }

    [Fact]
    public void Electors_that_the_author_has_chosen_decide_nothing()
    {
        var peers = Enumerable.Range(0, 12).Select(i => _mesh.Add($"{i}")).ToArray();
        var (ada, friends) = (peers[0], peers[1..4]);
        // In the friends' modified clients, no other peer can be an elector.
        foreach (var other in peers.Except(friends))
            Array.ForEach(friends, friend => friend.Weights[other.Self] = 0);
        var proposal = new Proposal
        {
            Asset = Bow,
            Author = (Member)ada.Self,
            Time = _mesh.NowMs,
            Electors = [.. friends.Select(one => one.Self).Order().Select(one => new Elector((Member)one, 1))],
        };
        ada.Publish(MessageBody.Proposal(TestMesh.Authored(proposal, ada.Key)).Pack());
        _mesh.Run(300);
        Assert.All(friends, friend => Assert.Equal(1, friend.Client.Count));
        Assert.All(peers.Except(friends), honest => Assert.Equal(0, honest.Client.Count));
    }

    [Fact]
    public void Peers_without_the_module_are_not_drawn()
    {
        _mesh.AddVoters(2);
        for (var i = 0; i < 10; i++)
            _mesh.Add("Bot", isBot: true);
        var (ada, bob) = (_mesh.Add("Ada"), _mesh.Add("Bob"));
        Assert.Null(ada.Client.Share(Bow));
        _mesh.Run(500);
        Assert.Equal((1, 1), (ada.Client.Count, bob.Client.Count));
    }

    [Fact]
    public void A_small_electorate_may_be_slow()
    {
        var ada = _mesh.Add("Ada");
        Array.ForEach(_mesh.AddVoters(3), voter => voter.SlowMs = 3_000);
        for (ulong seed = 0; seed < 4; seed++)
        {
            Assert.Null(ada.Client.Share(GenerateAsset(AssetDataType.Item, seed)));
            _mesh.Run(8_000);
        }

        Assert.All(_mesh.Peers, peer => Assert.Equal(4, peer.Client.Count));
    }

    [Fact]
    public void A_games_own_words_count_in_votes()
    {
        var filter = new Egregore.Language.LanguageFilter(new Egregore.Language.WordList("Elvish", "grok"));
        var (ada, bob) = (_mesh.Add("Ada"), _mesh.AddVoters(3, new() { Language = filter })[0]);
        var rude = ada.AskStudio(Request.Open(new Open { Asset = Named("Gr0k") })).Assets[0];
        Assert.Null(ada.Client.Share(rude.Asset));
        _mesh.Run(200);
        Assert.Equal(0, bob.Client.Count);
        Assert.Contains(ada.Events.SelectMany(shown => shown.Reasons), reason => reason.Contains("Elvish"));
    }

    [Fact]
    public void A_players_own_rating_is_saved_at_once()
    {
        _mesh.AddVoters(2);
        var (ada, bob) = (_mesh.Add("Ada"), _mesh.Add("Bob"));
        ada.Client.Share(Bow);
        _mesh.Run(500);
        bob.Rate(ContentId.Of(Bow), 4);
        _mesh.Run(10);
        var again = new TestMesh().Add("Again");
        again.Client.Restore(bob.Saved);
        Assert.Equal(4f, again.Events[^1].Stars);
    }

    /// <summary>An earlier version saved the file, and the expected values are what that version showed.</summary>
    [Fact]
    public void A_library_that_an_earlier_version_saved_still_opens()
    {
        var ada = _mesh.Add("Ada");
        ada.Client.Restore(
            File.ReadAllBytes(Path.Combine(AppContext.BaseDirectory, "Content/Sharing/stored-library.bin"))
        );

        var assets = ada.AskStudio(Request.Browse(new Browse { Count = 100 })).Assets;
        Assert.Equal(
            ["Idert al-Nurira", "The Silent Bell", "Ice-Blue Mantle of the Glass Well"],
            assets.Select(asset => asset.Texts[0])
        );
        Assert.All(assets, asset => Assert.Equal((4f, 2u), (asset.Stars, asset.RatingCount)));
        Assert.Equal(6, MemoriesOf(ada));
    }

    [Fact]
    public void The_latest_agents_still_learn_after_hundreds_of_drafts()
    {
        _mesh.AddVoters(2);
        var (ada, _) = (_mesh.Add("Ada"), _mesh.Add("Bob"));
        var generate = new Generate { Kind = "item", Count = 12 };
        for (ulong i = 1; i <= 25; i++)
            ada.AskStudio(Request.Generate(generate with { Seed = 1_000 * i }));
        Assert.Null(ada.Client.Share(ada.AskStudio(Request.Generate(generate)).Assets[0].Asset));
        _mesh.Run(200);
        Assert.Equal(1, MemoriesOf(ada));
    }

    [Fact]
    public void Ratings_count_once_for_each_player()
    {
        _mesh.AddVoters(1);
        var (ada, bob, eve) = (_mesh.Add("Ada"), _mesh.Add("Bob"), _mesh.Add("Eve"));
        ada.Client.Share(Bow);
        _mesh.Run(500);
        var id = ContentId.Of(Bow);
        Assert.True(bob.Rate(id, 1));
        Assert.True(bob.Rate(id, 5));
        Assert.True(eve.Rate(id, 4));
        Assert.False(eve.Rate(id, 6));
        _mesh.Run(200);
        Assert.Equal((2u, 4.5f), (ada.Events[^1].RatingCount, ada.Events[^1].Stars));
    }

    [Fact]
    public void A_late_joiner_gets_the_ratings_of_players_who_have_left()
    {
        _mesh.AddVoters(1);
        var (ada, bob, eve) = (_mesh.Add("Ada"), _mesh.Add("Bob"), _mesh.Add("Eve"));
        ada.Client.Share(Bow);
        _mesh.Run(500);
        ada.Rate(ContentId.Of(Bow), 2);
        bob.Rate(ContentId.Of(Bow), 5);
        _mesh.Run(200);
        ada.IsOffline = bob.IsOffline = true;
        var late = _mesh.Add("Late");
        _mesh.Run(4_000);
        Assert.Equal((2u, 3.5f), (late.Events[^1].RatingCount, late.Events[^1].Stars));
        Assert.Equal(eve.Digest, late.Digest);
    }

    [Fact]
    public void All_clients_keep_the_same_sample_of_ratings_and_no_forged_one()
    {
        _mesh.AddVoters(2);
        var (ada, bob) = (_mesh.Add("Ada"), _mesh.Add("Bob"));
        ada.Client.Share(Bow);
        _mesh.Run(500);
        var ratings = Enumerable.Range(0, 60).Select(i => Sign(1 + (i % 5), _mesh.NowMs)).ToArray();
        Deliver(ada, ratings);
        Deliver(bob, [.. ratings.Reverse()]);
        Assert.Equal((50u, ada.Events[^1].Stars), (bob.Events[^1].RatingCount, bob.Events[^1].Stars));
        Assert.Equal(ada.Digest, bob.Digest);

        var digest = bob.Digest;
        Deliver(bob, [.. ratings.Select(rating => rating with { Stars = 1, Time = rating.Time + 1 })]);
        Deliver(bob, [.. ratings.Select(_ => Sign(1, _mesh.NowMs + 3_600_000))]);
        Assert.Equal(digest, bob.Digest);
    }

    private static AssetRating Sign(int stars, long timeMs)
    {
        using var key = EcdsaP256.Create();
        var id = ContentId.Of(Bow).ToArray();
        byte[] signed = [.. "egregore/review/1"u8, .. id, (byte)stars, .. BitConverter.GetBytes(timeMs)];
        return new AssetRating
        {
            AssetId = id,
            Stars = (byte)stars,
            Time = timeMs,
            PublicKey = key.PublicKey,
            Signature = key.Sign(signed),
        };
    }

    private void Deliver(TestPeer to, AssetRating[] ratings)
    {
        foreach (var rating in ratings)
        {
            var from = PeerId.FromPublicKey(rating.PublicKey.Span);
            to.Client.Receive(from, MessageBody.AssetRating(rating).Pack(), isDirect: false);
        }

        _mesh.Run(20);
    }

    [Fact]
    public void One_list_alone_cannot_invent_peers()
    {
        var (ada, bob, eve) = (_mesh.Add("Ada"), _mesh.Add("Bob"), _mesh.Add("Eve"));
        var late = new TestPeer(_mesh, "Late", null);
        _mesh.Peers.Add(late);
        late.Client.Start(late);
        _mesh.Establish(late.Self, 1);
        _mesh.Run(20);
        var invented = Enumerable.Range(1, 500).Select(i => new PeerId((ulong)i, 1)).ToList();
        invented.Take(30).ToList().ForEach(id => _mesh.Establish(id, 1));
        var list = new Beacon { Peers = [.. invented.Select(id => new PeerInfo((Member)id, 0, false))] };
        Assert.True(late.Client.Receive(eve.Self, MessageBody.Beacon(list).Pack(), isDirect: true));
        _mesh.Run(1_000);
        Assert.Null(late.Client.Share(Bow));
        _mesh.Run((2 * TestMesh.LatencyMs) + 20);
        Assert.Equal((1, 1), (ada.Client.Count, bob.Client.Count));
    }

    [Fact]
    public void Drafts_follow_a_players_preferences()
    {
        _mesh.AddVoters(2);
        var (ada, bob) = (_mesh.Add("Ada"), _mesh.Add("Bob"));
        var before = ShieldsFor(ada);
        for (ulong seed = 0; seed < 60; seed++)
        {
            bob.Client.Share(GenerateAsset(AssetDataType.Item, seed));
            _mesh.Run(200);
            _mesh.Skip(2_800);
        }

        var listed = ada.AskStudio(Request.Browse(new Browse { Count = 100 })).Assets;
        Assert.True(listed.Length > 50);
        foreach (var item in listed)
            ada.Rate(ContentId.Read(item.Id.Span), item.Tags.Contains("item:shield") ? 5 : 2);
        Assert.Contains("item:shield", ada.AskStudio(Request.EditProfile(new EditProfile())).LikedTags);
        Assert.InRange(ShieldsFor(ada), (2 * before) + 5, 40);

        // Her preferences and her agents' memories move to another device, which stores them.
        var draft = ada.AskStudio(Request.Generate(new Generate { Kind = "quest", Count = 1 })).Assets[0];
        Assert.Null(ada.Client.Share(draft.Asset));
        _mesh.Run(1_000);
        var file = new EditProfile { Add = ada.AskStudio(Request.EditProfile(new EditProfile())).Profile };
        var (phone, later) = (_mesh.Add("Phone"), _mesh.Add("Later"));
        Assert.Equal(
            "",
            phone.AskStudio(Request.EditProfile(file)).Text + phone.AskStudio(Request.EditProfile(file)).Text
        );
        later.Client.Restore(phone.Saved);
        Assert.Contains("item:shield", later.AskStudio(Request.EditProfile(new EditProfile())).LikedTags);
        Assert.Equal(1, MemoriesOf(later));

        // An erased profile stays erased after a reload.
        Assert.Empty(ada.AskStudio(Request.EditProfile(new EditProfile { Erase = true })).LikedTags);
        ada.Client.Restore(ada.Saved);
        Assert.Empty(ada.AskStudio(Request.EditProfile(new EditProfile())).LikedTags);
        Assert.Equal(0, MemoriesOf(ada));
    }

    private static int MemoriesOf(TestPeer player)
    {
        Content.Preferences.Profile.TryRead(
            player.AskStudio(Request.EditProfile(new EditProfile())).Profile.Span,
            out var profile
        );
        var memories = new Content.Agents.Memories();
        Assert.Null(memories.Import(profile!.Memories.Span));
        return memories.Count;
    }

    /// <summary>Counts the shields among 40 items that are generated for a player.</summary>
    private static int ShieldsFor(TestPeer player) =>
        Enumerable
            .Range(0, 40)
            .SelectMany(i =>
                player
                    .AskStudio(
                        Request.Generate(
                            new Generate
                            {
                                Kind = "item",
                                Level = 1,
                                Seed = (ulong)(1_000 + (100 * i)),
                                Count = 1,
                            }
                        )
                    )
                    .Assets
            )
            .Count(item => item.Tags.Contains("item:shield"));

    [Fact]
    public void A_library_is_restored_and_a_damaged_one_throws_nothing()
    {
        _mesh.AddVoters(2);
        var (ada, bob) = (_mesh.Add("Ada"), _mesh.Add("Bob"));
        ada.Client.Share(Bow);
        _mesh.Run(500);
        bob.Rate(ContentId.Of(Bow), 4);
        _mesh.Run(10_000);

        var again = new TestMesh().Add("Again");
        again.Client.Restore(ada.Saved);
        Assert.Equal(ada.Digest, again.Digest);
        Assert.Equal((1u, 4f), (again.Events[^1].RatingCount, ada.Events[^1].Stars));

        var random = new Random(1);
        for (var i = 0; i < 2_000; i++)
        {
            var damaged = ada
                .Saved.AsSpan(0, random.Next(2) == 0 ? ada.Saved.Length : random.Next(ada.Saved.Length))
                .ToArray();
            for (var changes = 3; changes > 0 && damaged.Length > 0; changes--)
                damaged[random.Next(damaged.Length)] ^= (byte)random.Next(1, 256);
            new TestMesh().Add("Victim").Client.Restore(damaged);
        }
    }

    private static byte[] GenerateAsset(AssetDataType kind, ulong seed) =>
        ContentGenerator.Make(new Recipe(kind, seed)).ToArray();

    private static byte[] Named(string name) =>
        StandardContent.Items.Encode(
            (Item)ContentGenerator.Make(new(AssetDataType.Item, 7)).Data.Value with
            {
                Name = name,
            }
        );
}
