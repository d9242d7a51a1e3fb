using Egregore.Content.Sharing;
using Egregore.Wire;

namespace Egregore.Content.Tests.Sharing;

/// <summary>Electors weigh what truth has signed.</summary>
public sealed class TrustTests : IDisposable
{
    private const ushort TenHours = 2_900;

    private static readonly byte[] Bow = ContentGenerator.Make(new Recipe(ThingType.Item, 7)).ToArray();

    private readonly EcdsaP256 _truth = EcdsaP256.Create();
    private readonly Town _town = new();

    [Fact]
    public void A_crowd_of_new_keys_neither_keeps_a_thing_out_nor_takes_it_out_against_one_old_player()
    {
        var (ada, old) = (_town.Add("Ada"), _town.Add("Old"));
        var crowd = Enumerable.Range(0, 30).Select(_ => _town.Add("New")).ToList();
        TellAll(Signed(_truth, time: 1, old));
        crowd.ForEach(key => key.Vote = _ => false);
        Assert.Null(ada.Part.Share(Bow));
        _town.Run(200);
        Assert.Equal(1, ada.Part.Count);

        crowd.ForEach(key => key.Vote = null);
        Assert.Null(crowd[0].Part.Appeal(ContentId.Of(Bow), "We are many."));
        _town.Run(200);
        Assert.Equal(23, crowd.Count(key => key.Part.Decide(ContentId.Of(Bow), yes: true) is null));
        _town.Run(200);
        Assert.Equal(1, ada.Part.Count);
    }

    [Fact]
    public void An_old_player_who_says_nothing_keeps_nothing_out()
    {
        var (ada, old, bob, _) = (_town.Add("Ada"), _town.Add("Old"), _town.Add("Bob"), _town.Add("Eve"));
        TellAll(Signed(_truth, time: 1, old));
        old.Vote = _ => null;
        Assert.Null(ada.Part.Share(Bow));
        _town.Run(400);
        Assert.Equal(0, bob.Part.Count);
        _town.Run(400);
        Assert.Equal(1, bob.Part.Count);
    }

    [Theory]
    [InlineData("newer", TenHours)]
    [InlineData("older", 1)]
    [InlineData("altered", 1)]
    [InlineData("another key", 1)]
    public void Who_comes_back_without_a_server_takes_only_what_truth_signed_later(string shown, uint weight)
    {
        var before = _town.Add("Ada");
        TellAll(Signed(_truth, time: 2, before));
        before.Part.HandleRequest(new Question { Request = Request.MyTaste(new MyTaste { Erase = true }) }.ToArray());
        before.IsAway = true;

        var (ada, old) = (_town.Add("Ada"), _town.Add("Old"));
        ada.Part.Restore(before.Kept);
        using var stranger = EcdsaP256.Create();
        old.Trust = shown switch
        {
            "newer" => Signed(_truth, time: 3, old),
            "older" => Signed(_truth, time: 1, old),
            "altered" => Signed(_truth, time: 3, ada) with { Players = [old.Self.High] },
            _ => Signed(stranger, time: 3, old),
        };
        // An honest machine would not send that one.
        if (shown == "older")
        {
            old.Send(
                ada.Self,
                new Letter { Word = Word.NewerTrust(new() { Snapshot = old.Trust.ToArray() }) }.ToArray()
            );
        }
        _town.Run(3_000);
        Assert.Null(ada.Part.Share(Bow));
        Assert.Equal(weight, ada.Told[^1].Weight);
    }

    public void Dispose() => _truth.Dispose();

    private static TrustSnapshot Signed(EcdsaP256 key, long time, Villager trusted)
    {
        var snapshot = new TrustSnapshot
        {
            Time = time,
            Players = [trusted.Self.High],
            Weights = [TenHours],
        };
        return snapshot with { PublicKey = key.PublicKey, Signature = key.Sign(snapshot.SigningBytes()) };
    }

    private void TellAll(TrustSnapshot snapshot)
    {
        _town.Villagers.ForEach(villager => villager.Trust = snapshot);
        _town.Run(100);
    }
}
