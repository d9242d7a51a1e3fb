using Egregore.Content.Sharing;
using Egregore.Protocol;
using Egregore.Testing;
using static Egregore.Content.ContentModule;

namespace Egregore.Content.Tests;

/// <summary>The bounds of the server's store, and what players read when they hit one.</summary>
public sealed class StoreAttackTests
{
    private readonly TestWorld<Armoury> _world = new();

    [Theory]
    [InlineData("Ada", "Ada")]
    [InlineData("A\u202Eda", "Ada")]
    [InlineData("fuck", "Guest")]
    public void An_asset_is_stored_with_its_authors_filtered_name(string name, string stored)
    {
        _world.Join(name, room: "far").Share(new("Axe", 3));
        _world.Advance(seconds: 15);
        Assert.Equal(stored, Assert.Single(_world.Rows<ContentAsset>()).AuthorName);
    }

    [Fact]
    public void A_peer_who_copies_an_asset_during_its_vote_does_not_become_its_author()
    {
        var players = Enumerable.Range(0, 4).Select(i => Established($"Player {i}")).ToArray();
        var eve = _world.Join("Eve", room: "far");
        _world.Advance(seconds: 10);
        // Without these electors, the vote stays open.
        players[2].IsOffline = true;
        players[3].IsOffline = true;
        players[0].Share(new("Axe", 3));
        _world.Advance(seconds: 0.02);
        eve.Share(new("Axe", 3));
        _world.Advance(seconds: 15);
        Assert.Equal(players[0].Id, Assert.Single(_world.Rows<ContentAsset>()).Author);
        Assert.False(Assert.Single(players[0].Browse()).IsPending);
    }

    [Fact]
    public void With_a_marketplace_no_peer_sees_an_asset_before_the_server_knows_its_author()
    {
        var world = new TestWorld<Bazaar>();
        var players = Enumerable.Range(0, 5).Select(i => world.Join($"Player {i}")).ToList();
        players.ForEach(player => player.Call(Bazaar.Calls.Win()));
        world.Advance(seconds: 10);
        var (ada, eve, axe) = (players[0], players[1], new Weapon("Axe", 3));
        var enter = Request.EnterContest(new() { Contest = 1, Asset = Armoury.Weapons.Encode(axe) });
        world.StopServer();
        ada.Share(axe);
        world.Advance(seconds: 15);
        Assert.Empty(eve.Browse());
        Assert.StartsWith("Share it first", ada.AskStudio(enter).Text);

        world.StartServer();
        world.Advance(seconds: 30);
        Assert.Single(eve.Browse());
        Assert.Equal(ada.Id, Assert.Single(world.Rows<ContentAsset>()).Author);
        Assert.DoesNotContain("Share it first", ada.AskStudio(enter).Text);
    }

    [Fact]
    public void With_a_marketplace_a_game_cannot_mistake_a_players_asset_for_its_own()
    {
        var (world, axe) = (new TestWorld<Bazaar>(), new Weapon("Axe", 3));
        world.Join("Eve").Share(axe);
        world.AdvanceUntil(() => world.Rows<ContentAsset>().Count == 1);
        Assert.Throws<ReducerRejectedException>(() => world.Call(Calls.AddAsset(Armoury.Weapons.Encode(axe))));
        var own = Calls.AddAsset(Armoury.Weapons.Encode(axe with { Name = "Our axe" }));
        Assert.Equal(world.Call(own), world.Call(own));
    }

    [Fact]
    public void A_reporter_reads_why_a_report_was_not_filed()
    {
        var (ada, eve, id) = (Established("Ada"), _world.Join("Eve"), AddAsset(1));
        Assert.Contains("does not have this asset", Report(eve, new string('1', 64)));
        PeerId[] known = [.. Enumerable.Repeat(ada.Id, 19), eve.Id, eve.Id];
        for (ulong i = 1; i <= 2_000; i++)
            _world.Call(Calls.AddAssetReport(i, i <= 21 ? known[i - 1] : new(i, i), "Junk."));
        // However many reports the others have filed, each player has a quota.
        Assert.Equal("", Report(eve, id));
        Assert.Equal("", Report(ada, id));
        var other = AddAsset(2);
        Assert.Contains("3 open reports", Report(eve, other));
        Assert.Contains("20 open reports", Report(ada, other));
        Assert.Equal(2_002, _world.Rows<ContentReport>().Count);
        _world.Call(Calls.TakeDownAsset(id));
        Assert.Contains("taken it down", Report(ada, id));
    }

    [Fact]
    public void The_games_own_assets_leave_room_for_newcomers()
    {
        for (var i = 1; i <= 3; i++)
            AddAsset(i);
        _world.Join("Ada").Share(new("Axe", 3));
        _world.AdvanceUntil(() => _world.Rows<ContentAsset>().Count == 4);
    }

    [Fact]
    public void In_a_full_store_each_player_still_has_a_quota_and_no_more()
    {
        Share(_world.Join("Eve", room: "eve"), "Club", count: 8);
        Assert.Equal(5, _world.Rows<ContentAsset>().Count);
        AddAsset(1);

        Share(_world.Join("Ada", room: "ada"), "Axe", count: 6);
        Share(Established("Bob"), "Bow", count: 6);

        Assert.Equal(5 + 1 + 5 + 6, _world.Rows<ContentAsset>().Count);
    }

    [Fact]
    public void New_keys_from_one_address_share_an_allowance_in_a_full_store()
    {
        for (var key = 0; key < 23; key++)
        {
            var eve = _world.Add("Eve", $"room-{key}", network: null, _world.Random.NextKey(), address: "198.19.0.1");
            Share(eve.WaitUntilJoined(), $"Club {key}", count: 5);
            eve.Leave();
        }

        Assert.Equal(3 + 100, _world.Rows<ContentAsset>().Count);
        Share(_world.Join("Ada", room: "ada"), "Axe", count: 1);
        Assert.Equal(3 + 100 + 1, _world.Rows<ContentAsset>().Count);
    }

    [Fact]
    public void A_new_contest_does_not_displace_a_running_one()
    {
        var ada = Established("Ada");
        _world.Advance(seconds: 6);
        var start = Request.StartContest(
            new()
            {
                Theme = "Axes",
                Kind = "weapon",
                EntrySeconds = 3,
                VoteSeconds = 3,
            }
        );
        for (var i = 0; i < 4; i++)
        {
            Assert.Equal("", ada.AskStudio(start).Text);
            _world.Advance(seconds: 1);
        }
        Assert.StartsWith("Too many contests", ada.AskStudio(start).Text);
        _world.Advance(seconds: 3);
        Assert.Equal("", ada.AskStudio(start).Text);
    }

    private TestPlayer Established(string name)
    {
        var player = _world.Join(name);
        player.Call(Armoury.Calls.Win());
        return player;
    }

    private void Share(TestPlayer author, string name, int count)
    {
        for (var damage = 1; damage <= count; damage++)
        {
            author.Share(new(name, damage));
            _world.Advance(seconds: 3);
        }
    }

    private string AddAsset(int damage) => _world.Call(Calls.AddAsset(Armoury.Weapons.Encode(new("Pike", damage))));

    /// <summary>Returns the text that the player's page gets.</summary>
    private string Report(TestPlayer player, string id)
    {
        var shown = player
            .AskStudio(Request.AssetReport(new() { AssetId = Convert.FromHexString(id), Reason = "Ugly." }))
            .Text;
        player.ModuleEmitted += (_, answer) => shown += TrustedBytes.Read<StudioResponse>(answer).Text;
        _world.Advance(seconds: 1);
        return shown;
    }
}
