using Egregore.Content.Sharing;
using Egregore.Content.Studio;
using Egregore.Protocol;
using Egregore.Testing;

namespace Egregore.Content.Tests;

/// <summary>A game's custom asset kind, with the production server and clients.</summary>
public sealed class OwnKindTests
{
    private static readonly Weapon Sword = new("Frost Sword", 30, [new(Element.Ice, 0.3f)]);

    private readonly TestWorld<Armoury> _world = new();

    private sealed record Reordered(int Damage, string Name, int Weight = 7);

    private sealed record Plain(string Name, int Damage);

    private sealed record Unsupported(string Name, List<int> Levels);

    [Fact]
    public void A_new_server_certifies_and_any_room_loads_the_asset_after_a_kill()
    {
        var ada = _world.Join("Ada");
        var id = ada.Share(Sword);
        _world.AdvanceUntil(() => ada.Browse() is [{ IsPending: false }]);
        _world.StopServer(kill: true);
        _world.StartServer();

        var bob = _world.Join("Bob", room: "far");
        _world.AdvanceUntil(() => bob.Browse().Length == 1);
        Assert.Equal((Member)ada.Id, bob.Browse()[0].Author);
        Assert.Equal<string>(["kind:weapon", "runes:ice"], bob.Browse()[0].Tags);
        Assert.Equal(30, bob.Call(Armoury.Calls.Wield(id)));
        Assert.Equal(0, bob.Call(Armoury.Calls.Wield(id[..16] + new string('0', 48))));
        Assert.Equal(0, bob.Call(Armoury.Calls.Wield("no id")));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Only_established_peers_certify_during_an_outage_and_the_server_gets_the_asset_later(bool areEstablished)
    {
        var players = Enumerable.Range(0, 4).Select(i => _world.Join($"Player {i}")).ToList();
        if (areEstablished)
            players.ForEach(player => player.Call(Armoury.Calls.Win()));
        _world.Advance(seconds: 10);
        _world.StopServer();
        var id = players[0].Share(Sword);
        _world.Advance(seconds: 3);
        Assert.All(players, player => Assert.Equal(!areEstablished, Assert.Single(player.Browse()).IsGroup));

        _world.StartServer();
        _world.Advance(seconds: 10);
        Assert.Equal(30, players[1].Call(Armoury.Calls.Wield(id)));
        _world.AdvanceUntil(() => players.TrueForAll(player => player.Browse() is [{ IsGroup: false }]));
    }

    [Fact]
    public void A_game_that_sells_assets_shows_none_to_a_group()
    {
        var world = new TestWorld<Bazaar>();
        var (ada, bob) = (world.Join("Ada"), world.Join("Bob"));
        world.Advance(seconds: 10);
        world.StopServer();
        ada.Share(Sword);
        world.Advance(seconds: 3);
        Assert.Empty(bob.Browse());
        Assert.True(ada.AskStudio(Request.ListKinds(new())).NeedsServer);
    }

    [Fact]
    public void A_reported_asset_is_taken_down_everywhere_and_cannot_come_back()
    {
        var (ada, bob) = (_world.Join("Ada"), _world.Join("Bob", room: "far"));
        var id = ada.Share(Sword);
        _world.AdvanceUntil(() => bob.Browse().Length == 1);
        var asset = bob.Browse()[0];
        bob.AskStudio(Request.AssetRating(new AssetRating { AssetId = asset.Id, Stars = 1 }));
        bob.AskStudio(Request.AssetReport(new AssetReport { AssetId = asset.Id, Reason = "Stolen." }));
        _world.Advance(seconds: 1);
        Assert.Equal("Stolen.", Assert.Single(_world.Rows<ContentModule.ContentReport>()).Reason);
        Assert.Single(_world.Rows<ContentModule.ContentRating>());

        Assert.Throws<InvalidOperationException>(() => bob.Call(ContentModule.Calls.TakeDownAsset(id)));
        _world.Call(ContentModule.Calls.TakeDownAsset(id));
        _world.Advance(seconds: 6);
        Assert.Empty(ada.Browse().Concat(bob.Browse()));
        Assert.Empty(_world.Rows<ContentModule.ContentReport>());
        Assert.Equal(0, bob.Call(Armoury.Calls.Wield(id)));
        Assert.Throws<ReducerRejectedException>(() => _world.Call(ContentModule.Calls.AddAsset(asset.Asset)));
    }

    [Fact]
    public void Newcomers_who_fill_the_store_keep_nobody_else_out()
    {
        for (var i = 1; i <= 6; i++)
            _world.Join($"Fresh {i}").Share(Sword with { Damage = i });
        var ada = _world.Join("Ada");
        ada.Call(Armoury.Calls.Win());
        var id = ada.Share(Sword);
        _world.Advance(seconds: 2);
        Assert.Equal(7, _world.Rows<ContentModule.ContentAsset>().Count);
        Assert.Equal(30, ada.Call(Armoury.Calls.Wield(id)));
    }

    [Fact]
    public void The_server_stores_nothing_that_is_invalid_or_signed_by_another()
    {
        using var key = EcdsaP256.Create();
        var stolen = new Proposal { Asset = Armoury.Weapons.Encode(Sword), Author = (Member)key.Peer };
        Assert.True(
            _world
                .Join("Eve")
                .SendToModule("content", MessageBody.Proposal(Sharing.TestMesh.Authored(stolen, key)).Pack())
        );
        var tooStrong = ContentModule.Calls.AddAsset(Armoury.Weapons.Encode(Sword with { Damage = 41 }));
        Assert.Contains("Power is 51", Assert.Throws<ReducerRejectedException>(() => _world.Call(tooStrong)).Message);
        _world.Advance(seconds: 1);
        Assert.Empty(_world.Rows<ContentModule.ContentAsset>());
    }

    [Fact]
    public void Problems_point_to_their_fields()
    {
        Assert.Equal("damage", PathOf(Sword with { Damage = 0 }));
        Assert.Equal("name", PathOf(Sword with { Name = "Bigsh1tsword" }));
        Assert.Equal("runes.0.chance", PathOf(Sword with { Runes = [new(Element.Ice, float.NaN)] }));
        Assert.Equal("runes.0.element", PathOf(Sword with { Runes = [new((Element)9, 0.1f)] }));
        Assert.Equal("icon", PathOf(Sword with { Icon = "..\n.!" }));
        Assert.Equal("icon", PathOf(Sword with { Icon = "...\n..." }));

        static string PathOf(Weapon weapon) =>
            Assert.Single(Check(Armoury.Weapons, Armoury.Weapons.Encode(weapon), out _)).Path;
    }

    [Fact]
    public void A_changed_record_reads_old_assets_by_name_or_refuses_them()
    {
        var (before, after) = (new Content<Plain>(), new Content<Reordered> { Kind = "plain" });
        Assert.Empty(Check(after, before.Encode(new("Axe", 3)), out var old));
        Assert.Equal(new Reordered(3, "Axe", 7), after.Unwrap(old.Data));
        Assert.Contains(
            "does not fit this version",
            Assert.Single(Check(before, after.Encode(new(3, "Axe")), out _)).Message
        );
    }

    [Fact]
    public void A_type_that_assets_cannot_hold_is_named() =>
        Assert.StartsWith(
            "Unsupported.Levels is a List",
            Assert.Throws<ArgumentException>(() => new Content<Unsupported>().Form).Message
        );

    [Fact]
    public void Generated_drafts_have_passed_the_validator()
    {
        var drafts = _world.Join("Ada").AskStudio(Request.Generate(new Generate { Kind = "weapon", Count = 4 })).Assets;
        Assert.Equal(4, drafts.Length);
        Assert.All(drafts, draft => Assert.Empty(Check(Armoury.Weapons, draft.Asset.ToArray(), out _)));
    }

    [Fact]
    public void The_editor_round_trips_the_bytes_of_each_standard_kind()
    {
        var catalog = new ContentCatalog(StandardContent.All, new());
        foreach (var kind in StandardContent.All.Where(kind => kind.CanGenerate))
        {
            var bytes = ContentGenerator.Make(new(kind.Type, Seed: 5)).ToArray();
            var edited = catalog.Edit(
                new Edit
                {
                    Kind = kind.Kind,
                    Fields = catalog.Open(bytes).Fields,
                    Theme = "forest",
                    Level = 1,
                    Seed = 5,
                }
            );
            Assert.Equal("", edited.Text);
            Assert.Equal(bytes, edited.Assets[0].Asset.ToArray());
        }
    }

    [Fact]
    public void The_server_filters_names_and_chat()
    {
        var (ada, eve) = (_world.Join("Ada"), _world.Join("xXsh1tl0rdXx"));
        eve.Say("you motherfucker");
        eve.Say("good game");
        _world.Advance(seconds: 2);
        Assert.Equal("good game", Assert.Single(ada.Chat).Text);
        Assert.Equal("Guest", eve.Call(Armoury.Calls.WhoAmI()));
    }

    private static List<Problem> Check(ContentKind kind, byte[] bytes, out Asset asset) =>
        new ContentCatalog([kind], new()).Check(bytes, out asset).Problems;
}
