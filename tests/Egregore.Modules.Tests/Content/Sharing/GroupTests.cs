using Egregore.Content.Sharing;
using Egregore.Content.Sharing.Node;
using Egregore.Protocol;

namespace Egregore.Content.Tests.Sharing;

/// <summary>Newcomers share without a server, and without a roster.</summary>
public sealed class GroupTests
{
    private static readonly byte[] Bow = Item(7);

    private static readonly byte[] Overpowered = (
        ContentGenerator.Make(new(AssetDataType.Item, 7) { Level = 20 }) with
        {
            Level = 1,
        }
    ).ToArray();

    private readonly TestMesh _mesh = new() { Weight = 0 };
    private readonly TestPeer _ada;
    private readonly TestPeer _bob;

    // An attacker's keys. Their clients are not in the mesh.
    private readonly TestPeer[] _sybils = new TestMesh { Weight = 0 }.AddVoters(2);

    public GroupTests() => (_ada, _bob) = (_mesh.Add("Ada"), _mesh.Add("Bob"));

    [Fact]
    public void Two_newcomers_share_each_kind_in_one_round_trip_and_a_late_joiner_gets_all()
    {
        foreach (var kind in Enumerable.Range(1, 5))
            Assert.Null(_ada.Client.Share(ContentGenerator.Make(new((AssetDataType)kind, 3)).ToArray()));
        _mesh.Run((2 * TestMesh.LatencyMs) + 20);
        Assert.All(_mesh.Peers, peer => Assert.Equal(5, peer.Client.Count));

        _ada.IsOffline = true;
        var (late, reloaded) = (_mesh.Add("Late"), _sybils[0]);
        _mesh.Run(10_000);
        reloaded.Client.Restore(late.Saved);
        Assert.Equal(_bob.Digest, reloaded.Digest);
        Assert.True(reloaded.Events[^1] is { Status: AssetStatus.Accepted, IsGroup: true, Yes: 2, Weight: 2 });
    }

    [Fact]
    public void An_asset_that_was_shared_alone_waits_for_a_friend()
    {
        var alone = new TestMesh { Weight = 0 }.Add("Alone");
        Assert.Null(alone.Client.Share(Bow));
        alone.Mesh.Run(5_000);
        Assert.Equal(0, alone.Client.Count);
        Assert.Equal(1, alone.Mesh.Add("Friend").Client.Count);
    }

    [Theory]
    [InlineData(1, false, 200)]
    [InlineData(1, null, 200)]
    [InlineData(25, null, 3_000)]
    public void Neither_a_lying_third_nor_silent_keys_block_an_asset(int keys, bool? vote, int withinMs)
    {
        Array.ForEach(_mesh.AddVoters(keys), key => key.Vote = _ => vote);
        _ada.Client.Share(Bow);
        _mesh.Run(withinMs);
        Assert.Equal((1, 1), (_ada.Client.Count, _bob.Client.Count));
    }

    [Fact]
    public void Half_of_a_group_accepts_nothing_until_the_others_have_left()
    {
        var others = _mesh.AddVoters(2, new() { Language = new(new Language.WordList("Elvish", "grok")) });
        var item = (Item)TrustedBytes.Read<Asset>(Bow).Data.Value;
        Assert.Null(_ada.Client.Share(StandardContent.Items.Encode(item with { Name = "Grok" })));
        _mesh.Run(20_000);
        Assert.All(_mesh.Peers, peer => Assert.Equal(0, peer.Client.Count));
        Array.ForEach(others, other => _mesh.Peers.Remove(other));
        _mesh.Run(12_000);
        Assert.Equal(1, _bob.Client.Count);
    }

    [Fact]
    public void An_overpowered_item_is_voted_down_with_the_reason()
    {
        var eve = _mesh.Add("Eve");
        Assert.Equal("", eve.AskStudio(Request.Share(new() { Asset = Overpowered, IsUnchecked = true })).Text);
        _mesh.Run(200);
        Assert.All(_mesh.Peers, peer => Assert.Equal(0, peer.Client.Count));
        Assert.True(eve.Events[^1] is { Status: AssetStatus.Refused, Yes: 1, No: 2, Weight: 3 });
        Assert.Contains("Stats is", Assert.Single(eve.Events[^1].Reasons));
    }

    [Fact]
    public void No_majority_makes_a_client_accept_an_invalid_asset()
    {
        var proposal = Propose(Overpowered, [.. _sybils, _ada]);
        _ada.Client.Receive(proposal.Author, MessageBody.Proposal(proposal).Pack(), isDirect: false);
        foreach (var ballot in Certify(proposal, _sybils).Ballots)
            _ada.Client.Receive(Round.VoterOf(ballot)!.Value, MessageBody.Ballot(ballot).Pack(), isDirect: false);
        Show(Certify(proposal, _sybils));
        Assert.True(_ada.Events[^1] is { Status: AssetStatus.Refused, Yes: 2, Weight: 3 });
        Assert.Equal(0, _ada.Client.Count);
    }

    [Fact]
    public void A_client_that_cannot_run_the_games_validators_trusts_no_group()
    {
        var blind = _mesh.Add("Blind", new() { Kernels = [(ModRole.Validator, new byte[1])] });
        _ada.Client.Share(Bow);
        _mesh.Run(5_000);
        Assert.Equal((1, 0), (_bob.Client.Count, blind.Client.Count));
    }

    [Fact]
    public void Forged_repeated_and_replayed_ballots_count_for_nothing()
    {
        var (proposal, eve) = (Propose(Bow, _sybils), _sybils[0]);
        var right = Certify(proposal, _sybils);
        var heavy = proposal.Electors.Select(one => one with { Weight = one.Member == eve.Self ? 9u : 1u });
        Show(right with { Ballots = [right.Ballots[0], right.Ballots[1] with { Signature = new byte[64] }] });
        Show(right with { Proposal = Propose(Item(8), _sybils).ToArray() });
        Show(Certify(proposal, eve, eve));
        Show(Certify(proposal, eve, _bob));
        Show(Certify(Propose(Bow, eve), eve));
        Show(Certify(proposal with { Electors = [.. heavy] }, eve));
        Assert.Equal(0, _ada.Client.Count);
        Show(right);
        Assert.Equal(1, _ada.Client.Count);
    }

    [Fact]
    public void A_group_can_neither_certify_for_the_public_library_nor_remove_an_asset()
    {
        var proposal = Propose(Bow, _sybils);
        Show(Certify(proposal with { IsGroup = false }, _sybils));
        Array.ForEach(_sybils, key => _mesh.Establish(key.Self, 1));
        Show(Certify(proposal, _sybils) with { Proposal = (proposal with { IsGroup = false }).ToArray() });
        Assert.Equal(0, _ada.Client.Count);

        Show(Certify(proposal, _sybils));
        Assert.True(_ada.Events[^1].IsGroup);
        var objection = proposal with { Stage = 1, Objection = "Ugly.", PublicKey = default, Signature = default };
        Assert.False(_ada.Client.Receive(proposal.Author, MessageBody.Proposal(objection).Pack(), isDirect: false));
        Show(Certify(objection, _sybils));
        Assert.Equal(1, _ada.Client.Count);
    }

    [Fact]
    public void A_public_certificate_replaces_a_groups_with_its_author_and_keeps_the_ratings()
    {
        var stolen = Certify(Propose(Bow, _sybils), _sybils);
        Show(stolen);
        _ada.Rate(ContentId.Of(Bow), 5);
        _mesh.Run(5_000);
        Assert.True(_bob.Events[^1] is { IsGroup: true, RatingCount: 1 });

        _mesh.Establish(_bob.Self, 1);
        Show(Certify(Propose(Bow, _bob) with { IsGroup = false }, _bob));
        Show(stolen);
        _mesh.Run(5_000);
        Assert.All(_mesh.Peers, peer => Assert.True(peer.Events[^1] is { IsGroup: false, RatingCount: 1 }));
        Assert.Equal((Member)_bob.Self, _ada.Events[^1].Author);
        Assert.Equal(_ada.Digest, _bob.Digest);
    }

    [Fact]
    public void A_flood_of_groups_assets_displaces_neither_public_ones_nor_a_friends()
    {
        _mesh.Establish(_bob.Self, 1);
        Show(Certify(Propose(Item(8), _bob) with { IsGroup = false }, _bob));
        _bob.Client.Share(Bow);
        _mesh.Run(200);
        for (ulong seed = 100; seed < 400; seed++)
            Show(Certify(Propose(Item(seed), _sybils), _sybils));
        Assert.Equal(1 + 256, _ada.Client.Count);
        Assert.Empty(_ada.Client.Node.Archive.Entries);

        _bob.Client.Share(Item(9));
        _mesh.Run(200);
        Assert.All([Bow, Item(8), Item(9)], asset => Assert.True(_ada.Client.Has(ContentId.Of(asset))));
    }

    private static byte[] Item(ulong seed) => ContentGenerator.Make(new(AssetDataType.Item, seed)).ToArray();

    private static Certificate Certify(Proposal proposal, params TestPeer[] voters)
    {
        var id = ContentId.Of(proposal.ToArray()).ToArray();
        var ballots = voters.Select(voter => new Ballot
        {
            Proposal = id,
            Yes = true,
            PublicKey = voter.PublicKey,
            Signature = voter.Key.Sign([.. "egregore/ballot/1"u8, .. id, 1]),
        });
        return new() { Proposal = proposal.ToArray(), Ballots = [.. ballots] };
    }

    /// <summary>The first member is the author.</summary>
    private Proposal Propose(byte[] asset, params TestPeer[] members)
    {
        var proposal = new Proposal
        {
            Asset = asset,
            Author = (Member)members[0].Self,
            Time = _mesh.NowMs,
            Electors = [.. members.Select(one => one.Self).Order().Select(one => new Elector((Member)one, 1))],
            IsGroup = true,
        };
        return TestMesh.Authored(proposal, members[0].Key);
    }

    private void Show(Certificate certificate)
    {
        _ada.Client.Receive(_sybils[0].Self, MessageBody.Certificate(certificate).Pack(), isDirect: true);
        _mesh.Run(30);
    }
}
