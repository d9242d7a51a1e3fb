using Egregore.Content.Sharing;
using Egregore.Wire;

namespace Egregore.Content.Tests.Sharing;

/// <summary>Libraries, queues and places for votes are full. Ada has room for two things and two votes.</summary>
public sealed class FloodTests : IDisposable
{
    private const string Why = "It is a copy of mine.";

    private static readonly ContentOptions Small = new() { ThingsMax = 2, RoundsMax = 2 };

    private readonly EcdsaP256 _stranger = EcdsaP256.Create();
    private readonly EcdsaP256 _trusted = EcdsaP256.Create();
    private readonly Town _town = new();
    private readonly Villager _ada;
    private readonly Villager _bob;
    private readonly Villager _cid;
    private readonly Villager _eve;

    public FloodTests()
    {
        _ada = _town.Add("Ada", Small);
        _town.Establish(_trusted.Peer, 200);
        (_bob, _cid, _eve) = (_town.Add("Bob"), _town.Add("Cid"), _town.Add("Eve"));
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
        _town.Run(5_100);
        var (slow, next) = (new Town().Add("Slow"), new Town().Add("Next"));
        slow.Part.Restore(_ada.Kept);
        slow.Town.Run(5_100);
        next.Part.Restore(slow.Kept);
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
                "objection" => (proposal with { Objection = Why }).ToArray(),
                _ => [.. proposal.ToArray(), .. new byte[1_000]],
            };
    }

    [Fact]
    public void Padding_in_a_ballot_is_not_kept()
    {
        var certificate = Certify(_stranger, 0);
        Show(_ada, certificate with { Ballots = [certificate.Ballots[0] with { Reason = "padding" }] });
        Assert.Equal([0], Held(Restart()));
        Assert.Equal(-1, _ada.Kept.AsSpan().IndexOf("padding"u8));
    }

    [Theory]
    [InlineData(false, 1)]
    [InlineData(true, 0)]
    public void Only_trusted_stars_decide_what_is_forgotten(bool isTrusted, int stays)
    {
        Share(0, 1);
        Rate(isTrusted ? _trusted : _stranger, 1, stars: 1);
        Share(2);
        Assert.Equal([stays, 2], Held(_ada));
    }

    [Fact]
    public void A_full_library_comes_back_as_it_was()
    {
        Share(0);
        Rate(_trusted, 0, stars: 5);
        Share(1, 2, 3);
        Assert.Equal([0, 3], Held(Restart()));
    }

    [Fact]
    public void A_thing_that_is_kept_for_others_is_taken_out_too()
    {
        Share(0, 1, 2);
        var dora = _town.Add("Dora");
        _town.Run(5_000);
        var digest = _ada.Part.Digest;
        Assert.Null(_eve.Part.Appeal(Id(0), Why));
        _town.Run(100);
        Assert.Null(_cid.Part.Decide(Id(0), yes: true));
        Assert.Null(dora.Part.Decide(Id(0), yes: true));
        _town.Run(100);
        Assert.Equal(digest, _ada.Part.Digest);
        foreach (var keeper in new[] { Restart(), _ada })
        {
            keeper.Part.Accepted += _ => Assert.Fail("It came back.");
            keeper.Part.Seek(Id(0));
            Assert.Equal("Players have taken it out of the library.", keeper.Part.Share(Thing(0)));
        }
    }

    [Fact]
    public void Stars_for_a_thing_that_was_just_forgotten_leave_the_digest_alone()
    {
        Share(0, 1);
        _ada.SlowMs = 1_000;
        _ada.Part.Review(Id(0), 1);
        Share(2);
        var digest = _ada.Part.Digest;
        _town.Run(1_000);
        Assert.Equal(digest, _ada.Part.Digest);
    }

    [Fact]
    public void The_same_objection_takes_one_place()
    {
        Share(0);
        _ada.Told.Clear();
        var objection = Propose(_eve.Key, 0, _ada.Self, _cid.Self) with
        {
            Appeal = 1,
            Objection = Why,
            PublicKey = default,
            Signature = default,
        };
        Hear(objection);
        Hear(objection with { Time = objection.Time + 1 });
        Assert.Single(_ada.Told);
    }

    [Fact]
    public void A_player_has_eight_objections_open_and_is_told_so()
    {
        Share([.. Enumerable.Range(0, 9)]);
        for (var i = 0; i < 8; i++)
            Assert.Null(_eve.Part.Appeal(Id(i), Why));
        Assert.Equal("Too many votes are open. Try again later.", _eve.Part.Appeal(Id(8), Why));
        _town.Run(100);

        // Both of Ada's places are Eve's, who has to give one up.
        Assert.Null(_cid.Part.Appeal(Id(8), Why));
        _town.Run(100);
        Assert.Null(_ada.Part.Decide(Id(8), yes: true));
    }

    [Fact]
    public void Votes_that_never_end_make_room_for_another_author()
    {
        Hear(Propose(_eve.Key, 0, _ada.Self, _bob.Self, _cid.Self));
        Hear(Propose(_cid.Key, 1, _ada.Self, _bob.Self, _eve.Self));
        Assert.Null(_ada.Part.Share(Thing(2)));
        // There is no place for this one, so it waits for the server.
        Assert.Null(_ada.Part.Share(Thing(3)));
        _town.Run(120);
        Assert.Equal([2], Held(_ada));
    }

    [Fact]
    public void No_time_in_a_proposal_overflows() =>
        Assert.False(Hear(Propose(_eve.Key, 0, _ada.Self) with { Time = long.MinValue + _town.NowMs }));

    [Fact]
    public void Two_keys_that_take_turns_are_slowed_down_also_after_a_thousand_authors()
    {
        var proposal = Propose(_eve.Key, 0, _ada.Self);
        for (var i = 2; i < 1_026; i++)
            Assert.True(Hear(By(i)));
        Assert.Equal(40, Enumerable.Range(0, 60).Count(i => Hear(By(i % 2))));

        Proposal By(int number)
        {
            byte[] key = [.. new byte[61], .. BitConverter.GetBytes(number)];
            return proposal with { PublicKey = key, Author = (Member)PeerId.FromPublicKey(key) };
        }
    }

    [Fact]
    public void Answers_that_nobody_asked_for_do_not_stall_comparing()
    {
        for (var i = 0; i < 20; i++)
            Send(_eve, _ada, Word.Summary(new Summary { Digest = 1, IsAnswer = true }));
        Show(_bob, Certify(_stranger, 0));
        _town.Run(5_000);
        Assert.Equal([0], Held(_ada));
    }

    [Fact]
    public void Junk_of_one_sender_leaves_room_for_the_certificates_of_others()
    {
        for (var i = 0; i < 600; i++)
            Send(_eve, _ada, Word.Certificate(new Certificate { Proposal = new byte[8] }));
        Send(_bob, _ada, Word.Certificate(Certify(_stranger, 0)));
        _town.Run(1_000);
        Assert.Equal([0], Held(_ada));
    }

    public void Dispose()
    {
        _stranger.Dispose();
        _trusted.Dispose();
    }

    private static byte[] Thing(int number) =>
        ContentGenerator.Make(new Recipe(ThingType.Item, (ulong)number)).ToArray();

    private static ContentId Id(int thing) => ContentId.Of(Thing(thing));

    private static int[] Held(Villager player) => [.. Enumerable.Range(0, 4).Where(i => player.Part.Has(Id(i)))];

    private static void Send(Villager from, Villager to, Word word) =>
        to.Part.Receive(from.Self, new Letter { Word = word }.ToArray(), isDirect: true);

    private bool Hear(Proposal proposal) =>
        _ada.Part.Receive(proposal.Author, new Letter { Word = Word.Proposal(proposal) }.ToArray(), isDirect: false);

    private void Show(Villager to, Certificate certificate)
    {
        Send(_eve, to, Word.Certificate(certificate));
        to.Town.Run(50);
    }

    private void Share(params int[] things)
    {
        foreach (var thing in things)
        {
            Assert.Null(_bob.Part.Share(Thing(thing)));
            _town.Run(200);
        }
    }

    /// <summary>A machine that is alone with what Ada has kept.</summary>
    private Villager Restart()
    {
        _town.Run(5_100);
        var again = new Town { Weight = 0 }.Add("Again", Small);
        again.Part.Restore(_ada.Kept);
        return again;
    }

    private void Rate(EcdsaP256 key, int thing, byte stars)
    {
        var id = Id(thing).ToArray();
        var review = new Review
        {
            Creation = id,
            Stars = stars,
            PublicKey = key.PublicKey,
            Signature = key.Sign([.. "egregore/review/1"u8, .. id, stars, .. new byte[sizeof(long)]]),
        };
        Send(_eve, _ada, Word.Reviews(new Reviews { All = [review] }));
        _town.Run(50);
    }

    private Proposal Propose(EcdsaP256 author, int thing, params PeerId[] electors) =>
        Town.Authored(
            new()
            {
                Creation = Thing(thing),
                Author = (Member)author.Peer,
                Time = _town.NowMs,
                Electors = [.. electors.Order().Select(elector => new Elector((Member)elector, 1))],
            },
            author
        );

    /// <summary>The only elector is the trusted key, unless another is given.</summary>
    private Certificate Certify(EcdsaP256 key, int thing, Func<Proposal, byte[]>? write = null, EcdsaP256? voter = null)
    {
        voter ??= _trusted;
        var proposal = Propose(key, thing, voter.Peer);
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
