using Egregore.Content.Sharing;
using Egregore.Protocol;

namespace Egregore.Content.Tests.Sharing;

/// <summary>Ada's bow is in the library, and Bob objects to it.</summary>
public sealed class AppealTests
{
    private const string Reason = "It is a copy of mine.";

    private static readonly byte[] Bow = ContentGenerator.Make(new Recipe(AssetDataType.Item, 7)).ToArray();
    private static readonly ContentId Id = ContentId.Of(Bow);

    private readonly TestMesh _mesh = new();
    private readonly TestPeer _ada;
    private readonly TestPeer _bob;
    private readonly TestPeer[] _others;

    public AppealTests()
    {
        (_ada, _bob) = (_mesh.Add("Ada"), _mesh.Add("Bob"));
        _others = [_mesh.Add("Cid"), _mesh.Add("Dora"), _mesh.Add("Eve")];
        Assert.Null(_ada.Client.Share(Bow));
        _mesh.Run(500);
        Assert.Equal(1, _bob.Client.Count);
    }

    [Fact]
    public void Players_vote_an_asset_out_also_for_late_joiners()
    {
        Assert.Null(_bob.Appeal(Id, Reason));
        _mesh.Run(200);
        Assert.All(_others, other =>
            Assert.Equal((Reason, true), (ListedAppeal(other)!.Objection, ListedAppeal(other)!.MayVote))
        );
        Assert.Null(ListedAppeal(_ada));
        Assert.Null(ListedAppeal(_bob));
        Assert.Equal("You are not an elector in this vote, or it has ended.", _ada.Decide(Id, false));

        // No client votes automatically.
        _mesh.Run(5_000);
        Assert.Equal(1, _bob.Client.Count);
        Decide(yes: true, _others[0], _others[1]);
        Assert.All(_mesh.Peers, peer => Assert.Equal(0, peer.Client.Count));
        Assert.Equal("Players have removed it from the library.", _bob.Client.Share(Bow));
        Assert.False(_bob.Rate(Id, 5));

        _ada.IsOffline = true;
        var late = _mesh.Add("Late");
        _mesh.Run(4_000);
        Assert.Equal((0, _bob.Digest), (late.Client.Count, late.Digest));
    }

    [Theory]
    [InlineData(Reason, 1, true)]
    [InlineData(Reason, 3, false)]
    [InlineData("It is \u202Eenim.", 1, false)]
    [InlineData("It is\nmine.", 1, false)]
    public void A_modified_client_can_neither_invent_weight_nor_show_control_characters(
        string objection,
        uint weight,
        bool isShown
    )
    {
        var proposal = new Proposal
        {
            Asset = Bow,
            Author = (Member)_bob.Self,
            Time = _mesh.NowMs,
            Stage = 1,
            Objection = objection,
            Electors =
            [
                .. _others
                    .Select(other => other.Self)
                    .Order()
                    .Select(id => new Elector((Member)id, id == _others[1].Self ? weight : 1)),
            ],
        };
        _bob.Publish(MessageBody.Proposal(proposal).Pack());
        _mesh.Run(200);
        Assert.Equal(isShown, ListedAppeal(_others[0]) is not null);
    }

    [Fact]
    public void The_author_can_appeal_once()
    {
        _bob.Appeal(Id, Reason);
        _mesh.Run(200);
        Decide(yes: true, _others);
        Assert.Equal("Only its author can appeal.", _bob.Appeal(Id, Reason));
        Assert.Equal((AssetStatus.Removed, Reason), (ListedAppeal(_ada)!.Status, ListedAppeal(_ada)!.Objection));

        Assert.Null(_ada.Appeal(Id, "I made it first."));
        _mesh.Run(200);
        Decide(yes: true, [.. _others, _bob]);
        Assert.All(_mesh.Peers, peer => Assert.Equal(1, peer.Client.Count));
        Assert.Equal("Players have voted on it twice. That is final.", _bob.Appeal(Id, Reason));
        Assert.Equal(_ada.Digest, _bob.Digest);
    }

    [Fact]
    public void A_failed_objection_cannot_be_repeated_at_once()
    {
        _bob.Appeal(Id, Reason);
        _mesh.Run(200);
        Decide(yes: false, _others);
        Assert.All(_mesh.Peers, peer => Assert.Equal(1, peer.Client.Count));
        Assert.Equal("The same vote failed recently. Try again in an hour.", _bob.Appeal(Id, Reason));
        // A modified client cannot repeat it either.
        _bob.Publish(Objection(_bob, 1, Reason));
        _mesh.Run(200);
        Assert.All(_others, other => Assert.Null(ListedAppeal(other)));
    }

    [Theory]
    [InlineData(2, Reason)]
    [InlineData(3, Reason)]
    [InlineData(1, "You fucking thief")]
    public void A_wrong_stage_or_an_offensive_reason_opens_no_vote(byte appeal, string why)
    {
        _bob.Publish(Objection(_bob, appeal, why));
        _mesh.Run(200);
        Assert.All(_others, other => Assert.Null(ListedAppeal(other)));
        Assert.NotNull(_bob.Appeal(Id, "You fucking thief"));
    }

    [Fact]
    public void A_player_with_many_keys_removes_nothing()
    {
        // They meet elsewhere, accept the same bow, and remove it.
        var gang = new TestMesh();
        var boss = gang.Add("Boss");
        var friends = Enumerable.Range(0, 5).Select(i => gang.Add($"{i}")).ToArray();
        boss.Client.Share(Bow);
        gang.Run(500);
        Assert.Null(friends[0].Appeal(Id, Reason));
        gang.Run(200);
        foreach (var friend in friends)
            friend.Decide(Id, yes: true);
        gang.Run(200);
        var late = gang.Add("Late");
        gang.Run(4_000);
        Assert.Equal((0, friends[0].Digest), (late.Client.Count, late.Digest));

        foreach (var certificate in late.Received.Select(body => body.Value).OfType<Certificate>())
        {
            var message = MessageBody.Certificate(certificate).Pack();
            Assert.True(_others[0].Client.Receive(_bob.Self, message, isDirect: true));
            _mesh.Run(200);
        }

        _mesh.Run(5_000);
        Assert.All(_mesh.Peers, peer => Assert.Equal(1, peer.Client.Count));
    }

    [Fact]
    public void A_removal_reaches_late_joiners_after_its_voters_have_left()
    {
        _bob.Appeal(Id, Reason);
        _mesh.Run(200);
        Decide(yes: true, _others);
        var witnesses = Enumerable.Range(0, 3).Select(i => _mesh.Add($"{i}")).ToArray();
        _mesh.Run(3_000);
        Assert.All(witnesses, witness => Assert.Equal((0, _bob.Digest), (witness.Client.Count, witness.Digest)));

        foreach (var absent in _others.Append(_ada).Append(_bob))
            absent.IsOffline = true;
        var late = _mesh.Add("Late");
        _mesh.Run(15_000);
        Assert.Equal((0, witnesses[0].Digest), (late.Client.Count, late.Digest));
    }

    [Fact]
    public void One_witness_cannot_confirm_a_removal()
    {
        // A gang's certificate, as above, and one neighbour who confirms it.
        var gang = new TestMesh();
        var members = Enumerable.Range(0, 5).Select(i => gang.Add($"{i}")).ToArray();
        members[0].Client.Share(Bow);
        gang.Run(500);
        members[1].Appeal(Id, Reason);
        gang.Run(200);
        foreach (var member in members[2..])
            member.Decide(Id, yes: true);
        gang.Run(200);
        var late = gang.Add("Late");
        gang.Run(4_000);

        _mesh.Run(15_000);
        var summary = new Summary
        {
            Digest = 1,
            Keys = [Id.A, Id.A + 1],
            RatingDigests = [0, 0],
            IsAnswer = true,
        };
        foreach (
            var body in late.Received.Where(body => body.Value is Certificate).Prepend(MessageBody.Summary(summary))
        )
        {
            _others[0].Client.Receive(_bob.Self, body.Pack(), isDirect: true);
            _mesh.Run(100);
        }

        Assert.Equal(1, _others[0].Client.Count);
    }

    [Fact]
    public void A_removal_survives_a_reload()
    {
        _bob.Appeal(Id, Reason);
        _mesh.Run(200);
        Decide(yes: true, _others);
        _mesh.Run(6_000);

        var again = new TestMesh().Add("Again");
        again.Client.Restore(_others[0].Saved);
        Assert.Equal((0, _bob.Digest), (again.Client.Count, again.Digest));
    }

    private void Decide(bool yes, params TestPeer[] players)
    {
        foreach (var player in players)
            player.Decide(Id, yes);
        _mesh.Run(200);
    }

    /// <summary>The bow, if the player's page lists it among the appeals.</summary>
    private static AssetInfo? ListedAppeal(TestPeer player) =>
        player.AskStudio(Request.ListAppeals(new())).Assets.SingleOrDefault();

    private byte[] Objection(TestPeer from, byte appeal, string reason) =>
        new ContentMessage
        {
            Body = MessageBody.Proposal(
                new Proposal
                {
                    Asset = Bow,
                    Author = (Member)from.Self,
                    Time = _mesh.NowMs,
                    Electors =
                    [
                        .. _others.Select(other => other.Self).Order().Select(other => new Elector((Member)other, 1)),
                    ],
                    Stage = appeal,
                    Objection = reason,
                }
            ),
        }.ToArray();
}
