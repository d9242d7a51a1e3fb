using Egregore.Content.Sharing;
using Egregore.Wire;

namespace Egregore.Content.Tests.Sharing;

/// <summary>Ada's bow is in the library, and Bob minds it.</summary>
public sealed class AppealTests
{
    private const string Why = "It is a copy of mine.";

    private static readonly byte[] Bow = ContentGenerator.Make(new Recipe(ThingType.Item, 7)).ToArray();
    private static readonly ContentId Id = ContentId.Of(Bow);

    private readonly Town _town = new();
    private readonly Villager _ada;
    private readonly Villager _bob;
    private readonly Villager[] _others;

    public AppealTests()
    {
        (_ada, _bob) = (_town.Add("Ada"), _town.Add("Bob"));
        _others = [_town.Add("Cid"), _town.Add("Dora"), _town.Add("Eve")];
        Assert.Null(_ada.Part.Share(Bow));
        _town.Run(500);
        Assert.Equal(1, _bob.Part.Count);
    }

    [Fact]
    public void Players_take_a_thing_out_and_whoever_comes_later_sees_that()
    {
        Assert.Null(_bob.Part.Appeal(Id, Why));
        _town.Run(200);
        Assert.All(_others, other => Assert.Equal((Why, true), (Asked(other)!.Objection, Asked(other)!.IsAsked)));
        Assert.Null(Asked(_ada));
        Assert.Null(Asked(_bob));
        Assert.Equal("You are not asked about it, or the others have decided.", _ada.Part.Decide(Id, false));

        // Nobody's machine decides.
        _town.Run(5_000);
        Assert.Equal(1, _bob.Part.Count);
        Decide(yes: true, _others[0], _others[1]);
        Assert.All(_town.Villagers, villager => Assert.Equal(0, villager.Part.Count));
        Assert.Equal("Players have taken it out of the library.", _bob.Part.Share(Bow));
        Assert.False(_bob.Part.Review(Id, 5));

        _ada.IsAway = true;
        var late = _town.Add("Late");
        _town.Run(4_000);
        Assert.Equal((0, _bob.Part.Digest), (late.Part.Count, late.Part.Digest));
    }

    [Theory]
    [InlineData(Why, 1, true)]
    [InlineData(Why, 3, false)]
    [InlineData("It is \u202Eenim.", 1, false)]
    [InlineData("It is\nmine.", 1, false)]
    public void A_changed_program_can_neither_invent_weight_nor_show_control_characters(
        string objection,
        uint weight,
        bool isShown
    )
    {
        var proposal = new Proposal
        {
            Creation = Bow,
            Author = (Member)_bob.Self,
            Time = _town.NowMs,
            Appeal = 1,
            Objection = objection,
            Electors =
            [
                .. _others
                    .Select(other => other.Self)
                    .Order()
                    .Select(id => new Elector((Member)id, id == _others[1].Self ? weight : 1)),
            ],
        };
        _bob.Publish(new Letter { Word = Word.Proposal(proposal) }.ToArray());
        _town.Run(200);
        Assert.Equal(isShown, Asked(_others[0]) is not null);
    }

    [Fact]
    public void Its_maker_can_ask_once_to_have_it_back()
    {
        _bob.Part.Appeal(Id, Why);
        _town.Run(200);
        Decide(yes: true, _others);
        Assert.Equal("Only its maker can ask to have it back.", _bob.Part.Appeal(Id, Why));
        Assert.Equal((Standing.TakenOut, Why), (Asked(_ada)!.Standing, Asked(_ada)!.Objection));

        Assert.Null(_ada.Part.Appeal(Id, "I made it first."));
        _town.Run(200);
        Decide(yes: true, [.. _others, _bob]);
        Assert.All(_town.Villagers, villager => Assert.Equal(1, villager.Part.Count));
        Assert.Equal("Players have decided on it twice. That is final.", _bob.Part.Appeal(Id, Why));
        Assert.Equal(_ada.Part.Digest, _bob.Part.Digest);
    }

    [Fact]
    public void Who_is_refused_cannot_ask_on_and_on()
    {
        _bob.Part.Appeal(Id, Why);
        _town.Run(200);
        Decide(yes: false, _others);
        Assert.All(_town.Villagers, villager => Assert.Equal(1, villager.Part.Count));
        Assert.Equal("The others have just decided. Ask again in an hour.", _bob.Part.Appeal(Id, Why));
        // Not by a changed page either.
        _bob.Publish(Question(_bob, 1, Why));
        _town.Run(200);
        Assert.All(_others, other => Assert.Null(Asked(other)));
    }

    [Theory]
    [InlineData(2, Why)]
    [InlineData(3, Why)]
    [InlineData(1, "You fucking thief")]
    public void Nobody_is_asked_out_of_turn_or_in_bad_words(byte appeal, string why)
    {
        _bob.Publish(Question(_bob, appeal, why));
        _town.Run(200);
        Assert.All(_others, other => Assert.Null(Asked(other)));
        Assert.NotNull(_bob.Part.Appeal(Id, "You fucking thief"));
    }

    [Fact]
    public void A_player_with_many_keys_takes_nothing_out()
    {
        // They meet elsewhere, let the same bow in, and take it out.
        var gang = new Town();
        var boss = gang.Add("Boss");
        var friends = Enumerable.Range(0, 5).Select(i => gang.Add($"{i}")).ToArray();
        boss.Part.Share(Bow);
        gang.Run(500);
        Assert.Null(friends[0].Part.Appeal(Id, Why));
        gang.Run(200);
        foreach (var friend in friends)
            friend.Part.Decide(Id, yes: true);
        gang.Run(200);
        var late = gang.Add("Late");
        gang.Run(4_000);
        Assert.Equal((0, friends[0].Part.Digest), (late.Part.Count, late.Part.Digest));

        foreach (var certificate in late.Letters.Select(word => word.Value).OfType<Certificate>())
        {
            var letter = new Letter { Word = Word.Certificate(certificate) }.ToArray();
            Assert.True(_others[0].Part.Receive(_bob.Self, letter, isDirect: true));
            _town.Run(200);
        }

        _town.Run(5_000);
        Assert.All(_town.Villagers, villager => Assert.Equal(1, villager.Part.Count));
    }

    [Fact]
    public void It_stays_out_for_newcomers_when_those_who_decided_have_left()
    {
        _bob.Part.Appeal(Id, Why);
        _town.Run(200);
        Decide(yes: true, _others);
        var witnesses = Enumerable.Range(0, 3).Select(i => _town.Add($"{i}")).ToArray();
        _town.Run(3_000);
        Assert.All(witnesses, witness =>
            Assert.Equal((0, _bob.Part.Digest), (witness.Part.Count, witness.Part.Digest))
        );

        foreach (var gone in _others.Append(_ada).Append(_bob))
            gone.IsAway = true;
        var late = _town.Add("Late");
        _town.Run(15_000);
        Assert.Equal((0, witnesses[0].Part.Digest), (late.Part.Count, late.Part.Digest));
    }

    [Fact]
    public void What_a_few_say_was_taken_out_stays()
    {
        // A gang's certificate, as above, and one neighbour who says the same.
        var gang = new Town();
        var members = Enumerable.Range(0, 4).Select(i => gang.Add($"{i}")).ToArray();
        members[0].Part.Share(Bow);
        gang.Run(500);
        members[1].Part.Appeal(Id, Why);
        gang.Run(200);
        foreach (var member in members[2..])
            member.Part.Decide(Id, yes: true);
        gang.Run(200);
        var late = gang.Add("Late");
        gang.Run(4_000);

        _town.Run(15_000);
        var summary = new Summary
        {
            Digest = 1,
            Creations = [Id.A, Id.A + 1],
            Stars = [0, 0],
            IsAnswer = true,
        };
        foreach (var word in late.Letters.Where(word => word.Value is Certificate).Prepend(Word.Summary(summary)))
        {
            _others[0].Part.Receive(_bob.Self, new Letter { Word = word }.ToArray(), isDirect: true);
            _town.Run(100);
        }

        Assert.Equal(1, _others[0].Part.Count);
    }

    [Fact]
    public void What_was_decided_outlives_the_page()
    {
        _bob.Part.Appeal(Id, Why);
        _town.Run(200);
        Decide(yes: true, _others);
        _town.Run(6_000);

        var again = new Town().Add("Again");
        again.Part.Restore(_others[0].Kept);
        Assert.Equal((0, _bob.Part.Digest), (again.Part.Count, again.Part.Digest));
    }

    private void Decide(bool yes, params Villager[] players)
    {
        foreach (var player in players)
            player.Part.Decide(Id, yes);
        _town.Run(200);
    }

    /// <summary>What the player's page shows of the bow when it asks what the player has to decide.</summary>
    private static Listed? Asked(Villager player)
    {
        var question = new Question { Request = Request.Appeals(new Appeals()) }.ToArray();
        Assert.Equal(VerifyError.None, Answer.TryRead(player.Part.HandleRequest(question), out var answer));
        return answer!.Listed.SingleOrDefault();
    }

    private byte[] Question(Villager from, byte appeal, string why) =>
        new Letter
        {
            Word = Word.Proposal(
                new Proposal
                {
                    Creation = Bow,
                    Author = (Member)from.Self,
                    Time = _town.NowMs,
                    Electors =
                    [
                        .. _others.Select(other => other.Self).Order().Select(other => new Elector((Member)other, 1)),
                    ],
                    Appeal = appeal,
                    Objection = why,
                }
            ),
        }.ToArray();
}
