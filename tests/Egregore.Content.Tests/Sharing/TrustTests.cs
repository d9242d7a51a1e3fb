using Egregore.Content.Sharing;
using Egregore.Wire;

namespace Egregore.Content.Tests.Sharing;

/// <summary>Electors weigh what truth has signed.</summary>
public sealed class TrustTests
{
    private const ushort Heavy = 1_000;

    private static readonly byte[] Bow = ContentGenerator.Make(new Recipe(ThingType.Item, 7)).ToArray();

    private readonly Town _town = new();

    [Fact]
    public void A_crowd_of_new_keys_neither_keeps_a_thing_out_nor_takes_it_out_against_one_old_player()
    {
        var (ada, old) = (_town.Add("Ada"), _town.Add("Old"));
        _town.Weight = 0;
        var crowd = Enumerable.Range(0, 30).Select(_ => _town.Add("New")).ToList();
        _town.Establish(old.Self, Heavy);
        crowd.ForEach(key => key.Vote = _ => false);
        Assert.Null(ada.Part.Share(Bow));
        _town.Run(200);
        Assert.Equal(1, ada.Part.Count);

        crowd.ForEach(key => key.Vote = null);
        Assert.Null(crowd[0].Part.Appeal(ContentId.Of(Bow), "We are many."));
        _town.Run(200);
        Assert.All(crowd, key => Assert.NotNull(key.Part.Decide(ContentId.Of(Bow), yes: true)));
        _town.Run(200);
        Assert.Equal(1, ada.Part.Count);
    }

    [Fact]
    public void An_old_player_who_says_nothing_keeps_nothing_out()
    {
        var (ada, old, bob, _) = (_town.Add("Ada"), _town.Add("Old"), _town.Add("Bob"), _town.Add("Eve"));
        _town.Establish(old.Self, Heavy);
        _town.Run(100);
        old.Vote = _ => null;
        Assert.Null(ada.Part.Share(Bow));
        _town.Run(400);
        Assert.Equal(0, bob.Part.Count);
        _town.Run(400);
        Assert.Equal(1, bob.Part.Count);
    }

    [Theory]
    [InlineData("newer", Heavy)]
    [InlineData("older", 0)]
    [InlineData("altered", 0)]
    [InlineData("another key", 0)]
    public void Who_comes_back_without_a_server_takes_only_what_truth_signed_later(string shown, uint weight)
    {
        var before = _town.Add("Ada");
        before.Part.HandleRequest(new Question { Request = Request.MyTaste(new MyTaste { Erase = true }) }.ToArray());

        var offline = new Town { Weight = 0 };
        var (ada, old) = (offline.Add("Ada"), offline.Add("Old"));
        ada.Part.Restore(before.Kept);
        var (voter, later) = (new Elector((Member)old.Self, Heavy), _town.NowMs);
        var roster = shown switch
        {
            "newer" => Town.Sign(Town.ServerKey, later, voter),
            "older" => Town.Sign(Town.ServerKey, time: 1, voter),
            "altered" => Town.Sign(Town.ServerKey, later) with { Voters = [voter] },
            _ => Town.Sign(old.Key, later, voter),
        };
        old.Part.ReceiveFromServer(Word.Roster(roster).Pack());
        // An honest machine would not send that one.
        if (shown == "older")
            old.Send(ada.Self, Word.Roster(roster).Pack());
        offline.Run(3_000);
        Assert.Null(ada.Part.Share(Bow));
        offline.Run(10);
        Assert.Equal(weight, ada.Told[^1].Weight);
    }
}
