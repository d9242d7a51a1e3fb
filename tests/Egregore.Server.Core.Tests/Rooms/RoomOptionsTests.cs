using Egregore.Protocol;
using static Egregore.Games.Parlour;

namespace Egregore.Server.Core.Tests;

/// <summary><c>OnCreate</c> and the room list.</summary>
public sealed class RoomOptionsTests : ParlourTest
{
    [Fact]
    public void The_creators_options_count_once_also_after_a_restart()
    {
        var ada = World.Join("Ada", Room, options: new Rules(HandSize: 5, Title: "Friday"));
        World.Restart();
        var bob = World.Join("Bob", Room, options: new Rules(HandSize: 9));

        Assert.Equal(new Setup(0, "Friday", 5, ada.Id), bob.Sees<Setup>(0));
        Assert.Equal(5, bob.Sees<Hand>(bob.Id)!.Cards);
        AssertReplays();
    }

    [Fact]
    public void A_rejection_reaches_the_creator_and_leaves_the_room_to_the_next()
    {
        Assert.EndsWith("A hand has 1 to 10 cards.", Refusal(() => World.Join("Ada", Room, options: new Rules(11))));
        World.Advance(seconds: 2);
        Assert.Empty(World.Log);
        Assert.Empty(World.Rooms());

        Assert.Equal(7, World.Join("Bob", Room).Sees<Setup>(0)!.HandSize);
        World.Advance(seconds: 1);
        Assert.Single(World.Rows<Beat>(Room));
    }

    [Fact]
    public void A_spectator_creates_a_room_by_the_same_rules_but_no_match()
    {
        Assert.EndsWith("Nobody has created this room yet.", Refusal(() => World.Spectate("TV", "m-1")));
        Assert.EndsWith("A hand has 1 to 10 cards.", Refusal(() => World.Spectate("TV", Room, new Rules(11))));

        var tv = World.Spectate("TV", Room, new Rules(HandSize: 5, Title: "Friday"));
        World.Restart();

        Assert.Equal(new Setup(0, "Friday", 5, tv.Id), World.Join("Ada", Room).Sees<Setup>(0));
        World.AdvanceUntil(() => tv.IsConnected && World.Rooms() is [{ Players: 1, Spectators: 1 }]);
        AssertReplays();
    }

    [Fact]
    public void Hostile_options_never_reach_the_game()
    {
        (byte[] Bytes, string Reason)[] attacks =
        [
            ([255, 255, 255, 255, 1, 2, 3, 4], "These are not the room options of parlour."),
            (new Rules(Stake: double.NaN).ToArray(), "Stake must be a finite number."),
            (new Rules(Pace: (Pace)9).ToArray(), "Pace must be a value of Pace."),
            (new Rules(Title: new string('x', 5_000)).ToArray(), "A room's options take at most 4096 bytes."),
        ];
        foreach (var (bytes, reason) in attacks)
        {
            var refusal = SendHello(Hello with { Options = bytes }).ReceiveUntilClosed();
            Assert.Equal((RefusalCode.BadArguments, reason), (refusal.Code, refusal.Text));
        }

        Assert.Empty(World.Rows<Setup>(Room));
        var error = Assert.Throws<ArgumentException>(() => World.Join("Ada", Room, options: "fast"));
        Assert.Contains("OnCreate of Parlour takes a Rules", error.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(null)]
    [InlineData("m-1")]
    public void A_player_cannot_choose_the_options_of_the_main_world_or_of_a_match(string? room) =>
        Assert.Equal(7, World.Join("Ada", room, options: new Rules(1)).Sees<Setup>(0)!.HandSize);

    [Fact]
    public void A_call_of_the_server_creates_the_room_with_the_defaults()
    {
        World.Call(Calls.Play(false), Room);
        Assert.Equal(new Setup(0, "", 7, default), Assert.Single(World.Rows<Setup>(Room)));
    }

    [Fact]
    public void A_creation_that_the_journal_cannot_store_is_undone()
    {
        World.World(Room);
        World.IsDiskFull = true;
        Assert.Contains("StorageUnavailable", Refusal(() => World.Join("Ada", Room, options: new Rules(3))));
        World.IsDiskFull = false;
        Assert.Equal(4, World.Join("Bob", Room, options: new Rules(4)).Sees<Setup>(0)!.HandSize);
    }

    [Fact]
    public void The_list_follows_the_rows_and_leaves_out_what_is_not_public()
    {
        var ada = World.Join("Ada", Room, options: new Rules(5, "Friday"));
        World.Spectate("Sam", Room);
        World.Join("Bob", "hidden", options: new Rules(Title: "secret"));
        World.Join("Cay", "p-1");
        World.Join("Dan", "m-1");
        World.Join("Eve");
        World.Advance(seconds: 1);
        Assert.Equal(new ListedRoom(Room, 1, 2, 1, 2, IsLocked: false), Assert.Single(World.Rooms()));

        ada.Call(Calls.Play(true));
        World.Advance(seconds: 1);
        var listed = Assert.Single(World.Rooms<Lobby>());
        Assert.Equal((true, new Lobby("Friday", 5, IsPlaying: true)), (listed.IsLocked, listed.Listing));

        ada.Leave();
        World.Advance(seconds: 1);
        Assert.Empty(World.Rooms());
    }

    [Fact]
    public void A_listing_that_is_too_long_hides_the_room_and_is_logged()
    {
        World.ExpectsExceptions = true;
        World.Join("Ada", Room, options: new Rules(Title: new string('x', 2_000)));
        World.Advance(seconds: 1);
        Assert.Empty(World.Rooms());
        Assert.Contains("the limit is 1024", World.Log.First(), StringComparison.Ordinal);
    }
}
