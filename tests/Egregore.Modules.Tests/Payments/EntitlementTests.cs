using Egregore.Npcs;
using Egregore.Testing;
using static Egregore.Payments.PaymentsModule;

namespace Egregore.Payments.Tests;

public sealed partial class Arcade : Game
{
    [Table]
    public partial record Seat([Key] PeerId Player);

    public override IReadOnlyList<Module> Modules =>
        [new NpcsModule(new Usher()), new PaymentsModule { Products = [new("time", "Time", 1) { PlayMinutes = 2 }] }];

    protected override IMotion Motion => new TopDown();

    protected override void OnJoin(ReducerContext ctx) => Seats.Put(new(ctx.Sender));

    [Reducer]
    private void Hire(ReducerContext ctx) => ctx.Spawn<Usher>($"Usher {Seats.Count}");

    private sealed class Usher : NpcKind
    {
        public Usher() => Goal("wait", npc => npc.Wait(9));
    }
}

public sealed partial class Reading : Game
{
    public override IReadOnlyList<Module> Modules =>
        [new PaymentsModule { Products = [new("time", "Time", 1) { PlayMinutes = 2 }], FreePlayMinutes = 1 }];

    public override int SaveSlots => 1;

    [Reducer]
    private void Save(ReducerContext ctx) => ctx.Save(SaveSlots - 1, "Bookmark");
}

public sealed class EntitlementTests
{
    [Fact]
    public void Play_time_is_paid_in_advance_once_for_two_rooms_and_ends_the_session()
    {
        var world = new TestWorld<Reading>();
        var ada = world.Join("Ada", room: "red");
        Assert.Equal(0, Assert.Single(world.Rows<PlayTime>()).Minutes);
        world.Call(Calls.DeliverPurchase("a", ada.Id, "time"));
        ada.JoinAlso(room: "blue");
        world.Advance(175);
        Assert.Equal([true, true], world.Players.Select(player => player.IsConnected));
        world.Advance(15);
        Assert.DoesNotContain(world.Players, player => player.IsConnected);
        Assert.Contains(NoPlayTime, Assert.ThrowsAny<Exception>(() => ada.JoinAlso(room: "green")).Message);
    }

    [Fact]
    public void Six_people_in_six_rooms_pay_three_minutes_a_minute_for_one_account()
    {
        var world = new TestWorld<Reading>();
        var eve = world.Join("Eve");
        for (var i = 0; i < 5; i++)
        {
            world.Call(Calls.DeliverPurchase($"{i}", eve.Id, "time"));
            eve.JoinAlso(room: $"room-{i}");
        }
        world.Advance(150);
        Assert.Equal(11 - 9, world.Rows<PlayTime>()[0].Minutes);
    }

    [Fact]
    public void One_match_after_another_costs_nothing_extra()
    {
        var world = new TestWorld<Reading>();
        var lobby = world.Join("Ada");
        world.Call(Calls.DeliverPurchase("a", lobby.Id, "time"));
        for (var i = 0; i < 5; i++)
        {
            var match = lobby.JoinAlso(room: $"match-{i}");
            world.Advance(5);
            match.Leave();
            world.Advance(1);
        }
        Assert.Equal(2, world.Rows<PlayTime>()[0].Minutes);
    }

    [Fact]
    public void A_page_gets_more_of_the_maze_only_with_the_lantern()
    {
        var world = new TestWorld<Labyrinth>();
        var eve = world.Join("Eve");
        world.Call(Calls.DeliverPurchase("a", eve.Id, "lantern"));
        var lit = eve.JoinAlso(room: "red");
        Assert.Null(eve.Sees<Labyrinth.Board>(0));
        Assert.StartsWith("##### ", eve.Sees<Labyrinth.View>(eve.Id)!.Tiles);
        Assert.StartsWith("######### ", lit.Sees<Labyrinth.View>(eve.Id)!.Tiles);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_hint_shows_a_helper_only_a_maze_that_is_shared(bool isShared)
    {
        var services = new System.ComponentModel.Design.ServiceContainer();
        services.AddService(typeof(Tasks.Work.WorkOptions), new Tasks.Work.WorkOptions { SendFuel = 0 });
        var world = new TestWorld<Labyrinth>(options: new() { Services = services });
        var helper = world.Service<Tasks.TestHelpers>().Add();
        var maze = Labyrinth.Mazes.Encode(Labyrinth.Mazes.Generate!(new(1)));
        var id = isShared ? world.Call(Content.ContentModule.Calls.AddAsset(maze)) : "";
        var ada = world.Join("Ada", room: "red", options: new Labyrinth.Pick(id));
        world.Call(Calls.DeliverPurchase("a", ada.Id, "hints"));

        ada.Call(Labyrinth.Calls.Hint());
        world.AdvanceUntil(() => ada.Sees<Labyrinth.Trail>(ada.Id) is not null);
        Assert.Equal(isShared, helper.Tasks > 0);
    }

    [Fact]
    public void Resuming_a_session_between_two_checks_costs_a_minute()
    {
        var world = new TestWorld<Reading>(
            options: new()
            {
                Network = new() { LatencyMs = 1, JitterMs = 0 },
            }
        );
        var eve = world.Join("Eve");
        world.Call(Calls.DeliverPurchase("a", eve.Id, "time"));
        world.Advance(58);
        eve.Drop();
        world.Advance(4.4);
        Assert.Equal(2, world.Rows<PlayTime>()[0].Minutes);
        eve.Reload().Drop();
        world.Advance(3);
        Assert.Equal(1, world.Rows<PlayTime>()[0].Minutes);
    }

    [Fact]
    public void A_room_that_was_loaded_from_a_save_costs_play_time_too()
    {
        var world = new TestWorld<Reading>();
        var eve = world.Join("Eve", room: "red");
        world.Call(Calls.DeliverPurchase("a", eve.Id, "time"));
        eve.Call(Reading.Calls.Save());
        eve = eve.Load(0);
        world.Advance(70);
        Assert.Equal(1, world.Rows<PlayTime>()[0].Minutes);
        world.Advance(120);
        Assert.False(eve.IsConnected);
    }

    [Fact]
    public void An_NPC_needs_no_play_time()
    {
        var world = new TestWorld<Arcade>();
        world.Call(Arcade.Calls.Hire());
        world.Advance(3);
        Assert.Single(world.Rows<Arcade.Seat>());
    }

    [Fact]
    public void A_delivery_after_its_revocation_is_rejected_and_players_cannot_deliver()
    {
        var world = new TestWorld<Labyrinth>();
        var (ada, bob) = (world.Join("Ada"), world.Join("Bob"));
        world.Call(Calls.RevokePurchase("a", ada.Id, "hints", runsOnRefund: true));
        Assert.Throws<ReducerRejectedException>(() => world.Call(Calls.DeliverPurchase("a", ada.Id, "hints")));
        Assert.ThrowsAny<Exception>(() => ada.Call(Calls.DeliverPurchase("b", ada.Id, "hints")));
        Assert.Empty(world.Rows<Labyrinth.Pouch>());

        world.Call(Calls.DeliverPurchase("c", ada.Id, "lantern"));
        world.Advance(2);
        Assert.NotNull(ada.Sees<Entitlement>($"{ada.Id}:lantern"));
        Assert.Null(bob.Sees<Entitlement>($"{ada.Id}:lantern"));
    }

    [Fact]
    public void A_priced_asset_needs_a_purchase_in_any_spelling_of_its_id()
    {
        var world = new TestWorld<Labyrinth>();
        var id = world.Call(
            Content.ContentModule.Calls.AddAsset(Labyrinth.Mazes.Encode(Labyrinth.Mazes.Generate!(new(1))))
        );
        var ada = world.Join("Ada", room: "free", options: new Labyrinth.Pick(id));
        world.Call(Calls.SetAssetListing(id, ada.Id, hasPrice: true, version: 2));
        world.Call(Calls.SetAssetListing(id, ada.Id, hasPrice: false, version: 1));
        Assert.True(ada.Call(Calls.MayUseAsset(id)));
        Assert.False(world.Join("Bob").Call(Calls.MayUseAsset(id)));
        foreach (var spelling in (string[])[id, id.ToUpperInvariant(), id + " ", id[..16]])
        {
            var refusal = Assert.ThrowsAny<Exception>(() =>
                world.Join("Eve", room: "paid", options: new Labyrinth.Pick(spelling))
            );
            Assert.Matches(spelling == id ? "Buy this maze" : "Buy this maze|no such maze", refusal.Message);
        }
    }
}
