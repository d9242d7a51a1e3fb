using Egregore.Content.Sharing;
using Egregore.Protocol;

namespace Egregore.Content.Tests.Sharing;

/// <summary>Electors have the weights in the server's signed roster.</summary>
public sealed class RosterTests
{
    private const ushort Heavy = 1_000;

    // Without established players, the four who are present vote.
    private const uint Group = 4;

    private static readonly byte[] Bow = ContentGenerator.Make(new Recipe(AssetDataType.Item, 7)).ToArray();

    private readonly TestMesh _mesh = new();

    [Fact]
    public void Many_new_keys_can_neither_block_nor_remove_an_asset_against_one_established_player()
    {
        var (ada, old) = (_mesh.Add("Ada"), _mesh.Add("Old"));
        _mesh.AddVoters(2);
        _mesh.Weight = 0;
        var newcomers = Enumerable.Range(0, 30).Select(_ => _mesh.Add("New")).ToList();
        _mesh.Establish(old.Self, Heavy);
        newcomers.ForEach(key => key.Vote = _ => false);
        Assert.Null(ada.Client.Share(Bow));
        _mesh.Run(200);
        Assert.Equal(1, ada.Client.Count);

        newcomers.ForEach(key => key.Vote = null);
        Assert.Null(newcomers[0].Appeal(ContentId.Of(Bow), "We are many."));
        _mesh.Run(200);
        Assert.All(newcomers, key => Assert.NotNull(key.Decide(ContentId.Of(Bow), yes: true)));
        _mesh.Run(200);
        Assert.Equal(1, ada.Client.Count);
    }

    [Fact]
    public void A_silent_elector_with_a_high_weight_blocks_no_asset()
    {
        var (ada, old, bob) = (_mesh.Add("Ada"), _mesh.Add("Old"), _mesh.AddVoters(3)[0]);
        _mesh.Establish(old.Self, Heavy);
        _mesh.Run(100);
        old.Vote = _ => null;
        Assert.Null(ada.Client.Share(Bow));
        _mesh.Run(400);
        Assert.Equal(0, bob.Client.Count);
        _mesh.Run(400);
        Assert.Equal(1, bob.Client.Count);
    }

    [Theory]
    [InlineData("newer", 3 * Heavy)]
    [InlineData("older", Group)]
    [InlineData("altered", Group)]
    [InlineData("another key", Group)]
    public void Without_the_server_a_client_accepts_only_a_newer_roster_with_its_signature(string shown, uint weight)
    {
        var before = _mesh.Add("Ada");
        before.Client.HandleRequest(
            new StudioRequest { Request = Request.EditProfile(new EditProfile { Erase = true }) }.ToArray()
        );

        var offline = new TestMesh { Weight = 0 };
        var (ada, others) = (offline.Add("Ada"), offline.AddVoters(3));
        var old = others[0];
        ada.Client.Restore(before.Saved);
        var (voters, later) = (others.Select(one => new Elector((Member)one.Self, Heavy)), _mesh.NowMs);
        var roster = shown switch
        {
            "newer" => TestMesh.Sign(TestMesh.ServerKey, later, voters),
            "older" => TestMesh.Sign(TestMesh.ServerKey, time: 1, voters),
            "altered" => TestMesh.Sign(TestMesh.ServerKey, later) with { Voters = [.. voters] },
            _ => TestMesh.Sign(old.Key, later, voters),
        };
        old.Client.ReceiveFromServer(MessageBody.Roster(roster).Pack());
        // An honest client would not send that one.
        if (shown == "older")
            old.Send(ada.Self, MessageBody.Roster(roster).Pack());
        offline.Run(3_000);
        Assert.Null(ada.Client.Share(Bow));
        offline.Run(10);
        Assert.Equal(weight, ada.Events[^1].Weight);
    }
}
