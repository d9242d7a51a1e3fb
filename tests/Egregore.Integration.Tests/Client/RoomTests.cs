using Egregore.Games;

namespace Egregore.Client.Tests;

/// <summary>Room options, the room list and spectators, for a native client and for the host.</summary>
public sealed class RoomTests
{
    private static readonly GameClientOptions Plain = new() { Direct = false };

    [Fact]
    public async Task A_client_creates_a_room_which_another_finds_and_watches()
    {
        await using var server = await GameServer.StartAsync(() => new Parlour());
        var refused = await Assert.ThrowsAsync<HttpRequestException>(() =>
            server.JoinAsync("Ada", Plain with { Room = RoomChoice.NewPublic, RoomOptions = new Parlour.Rules(11) })
        );
        Assert.Equal("A hand has 1 to 10 cards.", refused.Message);
        await using var ada = await server.JoinAsync(
            "Ada",
            Plain with
            {
                Room = RoomChoice.NewPublic,
                RoomOptions = new Parlour.Rules(5, "Friday"),
            }
        );

        var listed = Assert.Single(await GameClient.ListRoomsAsync<Parlour.Lobby>(server.Address));
        Assert.Equal((ada.Room, new Parlour.Lobby("Friday", 5, false)), (listed.Room, listed.Listing));
        await using var sam = await server.JoinAsync("Sam", Plain with { Room = listed.Room, Spectate = true });
        sam.LookAt(Position.At(12, 20));
        await GameServer.UntilAsync(() => ada.Spectators.Count == 1 && sam.Players.Count == 1, [ada, sam]);
        Assert.Equal(("Sam", ada.Self, 12), (ada.NameOf(ada.Spectators[0]), sam.Players[0].Id, sam.Me.X));
        Assert.Equal(1, Assert.Single(await GameClient.ListRoomsAsync(server.Address)).Spectators);

        string? notice = null;
        sam.NoticeReceived += text => notice = text;
        sam.Say("link");
        await GameServer.UntilAsync(() => notice == "No links.", [ada, sam]);
    }

    [Fact]
    public async Task The_host_creates_a_room_with_options()
    {
        await using var server = await GameServer.StartAsync(() => new Parlour());
        await Assert.ThrowsAsync<ReducerRejectedException>(() =>
            server.Worlds.CreateRoomAsync("a", new Parlour.Rules(0))
        );
        Assert.True(await server.Worlds.CreateRoomAsync("a", new Parlour.Rules(3)));
        Assert.False(await server.Worlds.CreateRoomAsync("a", new Parlour.Rules(4)));
        await using var ada = await server.JoinAsync("Ada", Plain with { Room = "a" });
        Assert.Equal(3, ada.Table<Parlour.Hand, PeerId>().Find(ada.Self)!.Cards);
    }
}
