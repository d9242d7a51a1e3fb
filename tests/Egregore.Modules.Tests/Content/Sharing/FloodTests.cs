using Egregore.Content.Sharing;
using Egregore.Protocol;

namespace Egregore.Content.Tests.Sharing;

/// <summary>Libraries, queues and open votes are full. Ada's library holds two assets.</summary>
public sealed class FloodTests : IDisposable
{
    private const string Reason = "It is a copy of mine.";

    private static readonly ContentOptions Small = new() { LibraryMax = 2 };

    private readonly EcdsaP256 _stranger = EcdsaP256.Create();
    private readonly EcdsaP256 _trusted = EcdsaP256.Create();
    private readonly TestMesh _mesh = new();
    private readonly TestPeer _ada;
    private readonly TestPeer _bob;
    private readonly TestPeer _cid;
    private readonly TestPeer _eve;

    public FloodTests()
    {
        _ada = _mesh.Add("Ada", Small);
        _mesh.Establish(_trusted.Peer, 200);
        (_bob, _cid, _eve) = (_mesh.Add("Bob"), _mesh.Add("Cid"), _mesh.Add("Eve"));
    }

    [Fact]
    public void Certificates_displace_nothing_that_is_better_backed_also_after_a_restart()
    {
        Share(0);
        Show(_ada, Certify(_trusted, 1));
        Show(_ada, Certify(_stranger, 2));
        Assert.Equal([0, 1], Held(_ada));
        var again = Restart();
        Assert.Equal([0, 1], Held(again));
        Show(again, Certify(_stranger, 3));
        Assert.Equal([0, 1], Held(again));
    }

    [Fact]
    public void A_roster_that_arrives_before_the_stored_library_does_not_erase_it()
    {
        Share(0);
        _mesh.Run(5_100);
        var (slow, next) = (new TestMesh().Add("Slow"), new TestMesh().Add("Next"));
        slow.Client.Restore(_ada.Saved);
        slow.Mesh.Run(5_100);
        next.Client.Restore(slow.Saved);
        Assert.Equal([0], Held(next));
    }

    [Fact]
    public void A_fresh_key_cannot_certify()
    {
        Show(_ada, Certify(_stranger, 0, voter: _stranger));
        Assert.Empty(Held(_ada));
    }

    [Theory]
    [InlineData("future")]
    [InlineData("another author")]
    [InlineData("forged author")]
    [InlineData("objection")]
    [InlineData("spare bytes")]
    public void A_certificate_is_not_padded_dated_ahead_or_credited_to_another(string trick)
    {
        Show(_ada, Certify(_stranger, 0, Spoil));
        Show(_ada, Certify(_stranger, 1));
        Assert.Equal([1], Held(_ada));

        byte[] Spoil(Proposal proposal) =>
            trick switch
            {
                "future" => (proposal with { Time = long.MaxValue }).ToArray(),
                "another author" => (proposal with { Author = (Member)_bob.Self }).ToArray(),
                "forged author" => (proposal with { Author = (Member)_bob.Self, PublicKey = _bob.PublicKey }).ToArray(),
                "objection" => (proposal with { Objection = Reason }).ToArray(),
                _ => [.. proposal.ToArray(), .. new byte[1_000]],
            };
    }

    [Fact]
    public void Padding_in_a_ballot_is_not_kept()
    {
        var certificate = Certify(_stranger, 0);
        Show(_ada, certificate with { Ballots = [certificate.Ballots[0] with { Reason = "padding" }] });
        Assert.Equal([0], Held(Restart()));
        Assert.Equal(-1, _ada.Saved.AsSpan().IndexOf("padding"u8));
    }

    [Theory]
    [InlineData(false, 1)]
    [InlineData(true, 0)]
    public void Only_established_players_ratings_decide_what_is_evicted(bool isTrusted, int stays)
    {
        Share(0, 1);
        Rate(isTrusted ? _trusted : _stranger, 1, stars: 1);
        Share(2);
        Assert.Equal([stays, 2], Held(_ada));
    }

    [Fact]
    public void A_full_library_is_restored_unchanged()
    {
        Share(0);
        Rate(_trusted, 0, stars: 5);
        Share(1, 2, 3);
        Assert.Equal([0, 3], Held(Restart()));
    }

    [Fact]
    public void A_removal_applies_to_the_hash_table_too()
    {
        Share(0, 1, 2);
        var dora = _mesh.Add("Dora");
        _mesh.Run(5_000);
        var digest = _ada.Digest;
        Assert.Null(_eve.Appeal(Id(0), Reason));
        _mesh.Run(100);
        Assert.Null(_cid.Decide(Id(0), yes: true));
        Assert.Null(dora.Decide(Id(0), yes: true));
        _mesh.Run(100);
        Assert.Equal(digest, _ada.Digest);
        foreach (var holder in new[] { Restart(), _ada })
        {
            holder.Client.Accepted += _ => Assert.Fail("It came back.");
            holder.Client.Search(Id(0));
            Assert.Equal("Players have removed it from the library.", holder.Client.Share(Item(0)));
        }
    }

    [Fact]
    public void A_rating_of_an_asset_that_was_just_evicted_leaves_the_digest_alone()
    {
        Share(0, 1);
        _ada.SlowMs = 1_000;
        _ada.Rate(Id(0), 1);
        Share(2);
        var digest = _ada.Digest;
        _mesh.Run(1_000);
        Assert.Equal(digest, _ada.Digest);
    }

    [Fact]
    public void The_same_objection_opens_one_vote()
    {
        var dora = _mesh.Add("Dora");
        Share(0);
        _ada.Events.Clear();
        var objection = ObjectTo(_eve.Key, 0, _ada, _cid, dora);
        Gossip(objection);
        Gossip(objection with { Time = objection.Time + 1 });
        Assert.Single(_ada.Events);
    }

    [Fact]
    public void A_player_has_at_most_eight_open_objections_and_newcomers_block_none()
    {
        var dora = _mesh.Add("Dora");
        Share([.. Enumerable.Range(0, 9)]);
        for (var i = 0; i < 8; i++)
            Assert.Null(_eve.Appeal(Id(i), Reason));
        Assert.Equal("Too many votes are open. Try again later.", _eve.Appeal(Id(8), Reason));
        _mesh.Run(100);
        for (var i = 0; i < 8; i++)
        {
            using var newcomer = EcdsaP256.Create();
            for (var asset = 0; asset < 8; asset++)
                Gossip(ObjectTo(newcomer, asset, _ada, _cid, _eve, dora));
        }
        Assert.Equal(64, _ada.Client.Node.Voting.Open.Count());

        Assert.Null(_cid.Appeal(Id(8), Reason));
        _mesh.Run(100);
        Assert.Null(_ada.Decide(Id(8), yes: true));
        Assert.Equal(64, _ada.Client.Node.Voting.Open.Count());
    }

    [Fact]
    public void Stuck_votes_make_room_for_an_established_author_but_not_for_a_newcomer()
    {
        _mesh.Add("Dora");
        foreach (var (i, author) in _mesh.Peers.Skip(1).SelectMany(one => Enumerable.Repeat(one, 16)).Index())
            Gossip(Propose(author.Key, 100 + i, [.. _mesh.Peers.Except([author]).Select(one => one.Self)]));
        Gossip(Propose(_stranger, 3, [.. _mesh.Peers.Select(one => one.Self)]));
        _mesh.Run(10);
        Assert.Equal(64, _ada.Client.Node.Voting.Open.Count(round => round.AssetId != Id(3)));

        Assert.Null(_ada.Client.Share(Item(2)));
        _mesh.Run(120);
        Assert.Equal([2], Held(_ada));
    }

    [Fact]
    public void No_time_in_a_proposal_overflows() =>
        Assert.False(Gossip(Propose(_eve.Key, 0, _ada.Self) with { Time = long.MinValue + _mesh.NowMs }));

    [Fact]
    public void Two_alternating_keys_are_throttled_also_after_a_thousand_authors()
    {
        var proposal = Propose(_eve.Key, 0, _ada.Self);
        for (var i = 2; i < 1_026; i++)
            Assert.True(Gossip(By(i)));
        Assert.Equal(40, Enumerable.Range(0, 60).Count(i => Gossip(By(i % 2))));

        Proposal By(int number)
        {
            byte[] key = [.. new byte[61], .. BitConverter.GetBytes(number)];
            return proposal with { PublicKey = key, Author = (Member)PeerId.FromPublicKey(key) };
        }
    }

    [Fact]
    public void Unrequested_answers_do_not_stall_synchronization()
    {
        for (var i = 0; i < 20; i++)
            Send(_eve, _ada, MessageBody.Summary(new Summary { Digest = 1, IsAnswer = true }));
        Show(_bob, Certify(_stranger, 0));
        _mesh.Run(5_000);
        Assert.Equal([0], Held(_ada));
    }

    [Fact]
    public void Junk_of_one_sender_leaves_room_for_the_certificates_of_others()
    {
        for (var i = 0; i < 600; i++)
            Send(_eve, _ada, MessageBody.Certificate(new Certificate { Proposal = new byte[8] }));
        Send(_bob, _ada, MessageBody.Certificate(Certify(_stranger, 0)));
        _mesh.Run(1_000);
        Assert.Equal([0], Held(_ada));
    }

    public void Dispose()
    {
        _stranger.Dispose();
        _trusted.Dispose();
    }

    private static byte[] Item(int number) =>
        ContentGenerator.Make(new Recipe(AssetDataType.Item, (ulong)number)).ToArray();

    private static ContentId Id(int asset) => ContentId.Of(Item(asset));

    private static int[] Held(TestPeer player) => [.. Enumerable.Range(0, 4).Where(i => player.Client.Has(Id(i)))];

    private static void Send(TestPeer from, TestPeer to, MessageBody body) =>
        to.Client.Receive(from.Self, body.Pack(), isDirect: true);

    private bool Gossip(Proposal proposal) =>
        _ada.Client.Receive(proposal.Author, MessageBody.Proposal(proposal).Pack(), isDirect: false);

    private void Show(TestPeer to, Certificate certificate)
    {
        Send(_eve, to, MessageBody.Certificate(certificate));
        to.Mesh.Run(50);
    }

    private void Share(params int[] assets)
    {
        foreach (var asset in assets)
        {
            Assert.Null(_bob.Client.Share(Item(asset)));
            _mesh.Run(200);
        }
    }

    /// <summary>A client without peers, with Ada's saved state.</summary>
    private TestPeer Restart()
    {
        _mesh.Run(5_100);
        var again = new TestMesh { Weight = 0 }.Add("Again", Small);
        again.Client.Restore(_ada.Saved);
        return again;
    }

    private void Rate(EcdsaP256 key, int asset, byte stars)
    {
        var id = Id(asset).ToArray();
        var rating = new AssetRating
        {
            AssetId = id,
            Stars = stars,
            PublicKey = key.PublicKey,
            Signature = key.Sign([.. "egregore/review/1"u8, .. id, stars, .. new byte[sizeof(long)]]),
        };
        Send(_eve, _ada, MessageBody.Ratings(new Ratings { All = [rating] }));
        _mesh.Run(50);
    }

    private Proposal ObjectTo(EcdsaP256 proposer, int asset, params TestPeer[] electors) =>
        Propose(proposer, asset, [.. electors.Select(one => one.Self)]) with
        {
            Stage = 1,
            Objection = Reason,
            PublicKey = default,
            Signature = default,
        };

    private Proposal Propose(EcdsaP256 author, int asset, params PeerId[] electors) =>
        TestMesh.Authored(
            new()
            {
                Asset = Item(asset),
                Author = (Member)author.Peer,
                Time = _mesh.NowMs,
                Electors = [.. electors.Order().Select(elector => new Elector((Member)elector, 1))],
            },
            author
        );

    /// <summary>The only elector is the trusted key, unless another is given.</summary>
    private Certificate Certify(EcdsaP256 key, int asset, Func<Proposal, byte[]>? write = null, EcdsaP256? voter = null)
    {
        voter ??= _trusted;
        var proposal = Propose(key, asset, voter.Peer);
        var bytes = write?.Invoke(proposal) ?? proposal.ToArray();
        var id = ContentId.Of(bytes).ToArray();
        var ballot = new Ballot
        {
            Proposal = id,
            Yes = true,
            PublicKey = voter.PublicKey,
            Signature = voter.Sign([.. "egregore/ballot/1"u8, .. id, 1]),
        };
        return new Certificate { Proposal = bytes, Ballots = [ballot] };
    }
}
