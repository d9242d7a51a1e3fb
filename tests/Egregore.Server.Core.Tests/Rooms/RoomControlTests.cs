using Egregore.Protocol;
using static Egregore.Games.Parlour;

namespace Egregore.Server.Core.Tests;

/// <summary>Locking, closing, kicking and the moderation of chat.</summary>
public sealed class RoomControlTests : ParlourTest
{
    [Theory]
    [InlineData(Room)]
    [InlineData("m-1")]
    [InlineData(null)]
    public void A_locked_room_admits_only_dropped_players_and_spectators(string? room)
    {
        var (ada, bob) = (World.Join("Ada", room), World.Join("Bob", room));
        ada.Call(Calls.Play(true));
        ada.Call(Calls.Remove(bob.Id));
        World.Restart();

        Assert.Contains("RoomLocked", Refusal(() => World.Join("Eve", room)), StringComparison.Ordinal);
        Assert.Equal(RefusalCode.RoomLocked, SendHello(Hello, bob.Client.Key, room).ReceiveUntilClosed().Code);
        var sam = World.Spectate("Sam", room);
        Assert.Equal(RefusalCode.RoomLocked, SendHello(Hello, sam.Client.Key, room).ReceiveUntilClosed().Code);
        ada.Reload().Call(Calls.Play(false));
        World.Join("Eve", room);
    }

    [Fact]
    public void A_lock_ends_with_the_last_player()
    {
        var ada = World.Join("Ada", Room);
        ada.Call(Calls.Play(true));
        ada.Leave();
        World.Advance(seconds: 1);
        World.Join("Bob", Room);
        World.Join("Cay", Room);
    }

    [Fact]
    public void Closing_delivers_the_last_rows_and_then_ends_every_session()
    {
        var (ada, bob, sam) = (World.Join("Ada", Room), World.Join("Bob", Room), World.Spectate("Sam", Room));
        bob.IsOffline = true;
        World.Advance(seconds: 1);
        var (finish, late) = (ada.BeginCall(Calls.Finish()), ada.BeginCall(Calls.Cheer()));
        finish.Wait();
        Assert.ThrowsAny<Exception>(late.Wait);
        bob.IsOffline = false;
        World.Advance(seconds: 5);

        Assert.All([ada, bob, sam], peer => Assert.Equal("Ada has won.", peer.Refusal));
        Assert.Equal(("finish", 1), (sam.Rows<Note>()[^1].What, sam.Events<Bang>().Count));
        Assert.Equal(("join finish leave", "join drop leave"), (Story(ada.Id), Story(bob.Id)));
        World.Restart();
        Assert.Contains("RoomClosed", Refusal(() => World.Join("Eve", Room)), StringComparison.Ordinal);
        World.Advance(seconds: 1);
        Assert.Empty(World.Rows<Beat>(Room));
    }

    [Fact]
    public void A_close_that_the_journal_cannot_store_ends_nothing()
    {
        var ada = World.Join("Ada", Room);
        World.IsDiskFull = true;
        Assert.Throws<InvalidOperationException>(() => ada.Call(Calls.Finish()));
        World.IsDiskFull = false;
        World.Advance(seconds: 1);
        ada.Call(Calls.Cheer());
    }

    [Fact]
    public void The_main_world_sends_everybody_away_and_stays_open()
    {
        var ada = World.Join("Ada");
        ada.Call(Calls.Finish());
        World.Advance(seconds: 1);
        Assert.Equal("Ada has won.", ada.Refusal);
        World.Join("Bob");
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_kick_reaches_a_dropped_player_when_it_reconnects(bool restarts)
    {
        var bob = World.Join("Bob", Room);
        bob.IsOffline = true;
        World.Advance(seconds: 1);
        if (restarts)
            World.Restart();
        World.Call(Calls.Remove(bob.Id), Room);
        Assert.Equal("join drop leave", Story(bob.Id));

        bob.IsOffline = false;
        World.Advance(seconds: 5);
        Assert.Equal(("Too slow.", "join drop leave"), (bob.Refusal, Story(bob.Id)));
    }

    [Fact]
    public void A_spectator_can_be_kicked()
    {
        var (ada, sam) = (World.Join("Ada", Room), World.Spectate("Sam", Room));
        ada.Call(Calls.Remove(sam.Id));
        World.Advance(seconds: 1);
        Assert.Equal(("Too slow.", "watch unwatch"), (sam.Refusal, Story(sam.Id)));
    }

    [Fact]
    public void The_game_changes_drops_and_rejects_chat()
    {
        World.ExpectsExceptions = true;
        var (ada, sam) = (World.Join("Ada", Room), World.Spectate("Sam", Room));
        foreach (var text in (string[])["darn it", "spam", "link", "bug", "long"])
        {
            Assert.True(ada.Say(text));
            World.Advance(seconds: 1);
        }

        Assert.All([ada, sam], peer => Assert.Equal([(ada.Id, "**** it")], peer.Chat));
        Assert.Equal(["No links.", "Your message could not be sent.", "The message is too long."], ada.Notices);
        Assert.Contains("A bug in the filter.", Assert.Single(World.Log), StringComparison.Ordinal);
    }

    [Fact]
    public void The_mesh_cannot_bypass_the_filter_while_the_server_is_down()
    {
        var (ada, bob) = (World.Join("Ada", Room), World.Join("Bob", Room));
        World.AdvanceUntil(() => ada.ClientCore.IsDirect(bob.Id));
        World.StopServer();
        World.Advance(seconds: 3);
        Assert.False(ada.Say("darn"));

        ada.ClientCore.Mesh.Publish(Client.Core.Mesh.GossipTopic.Chat, "darn"u8);
        World.Advance(seconds: 1);
        Assert.Empty(bob.Chat);
        Assert.Equal(1, bob.ClientCore.Stats.ChatRefused);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_mute_survives_a_reload_and_a_restart_until_it_ends(bool expires)
    {
        var (ada, bob) = (World.Join("Ada", Room), World.Join("Bob", Room));
        ada.Call(Calls.Hush(bob.Id, minutes: 1));
        World.Restart();
        bob = bob.Reload();
        World.AdvanceUntil(() => ada.IsConnected);
        bob.Say("one");
        World.Advance(seconds: expires ? 60 : 1);
        if (!expires)
            ada.Call(Calls.Hush(bob.Id, minutes: 0));
        bob.Say("two");
        World.Advance(seconds: 1);

        Assert.Equal([(bob.Id, "two")], ada.Chat);
        Assert.Contains("You are muted for 1 min.", bob.Notices);
    }
}
