using System.Net;
using Egregore.Games;
using Egregore.Protocol;
using Egregore.Server.Rooms;
using Egregore.Server.Tests.Support;
using Microsoft.Extensions.DependencyInjection;

namespace Egregore.Server.Tests;

// Scheduled calls wake rooms, and closed rooms are deleted.
public sealed partial class GameRoomTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_scheduled_call_wakes_its_room(bool restarts)
    {
        using var folder = new TestFolder();
        var server = await TestServer.StartAsync(folder: folder.Path, game: new Parlour());
        await server.Worlds.CallAsync(Parlour.Calls.Remind(seconds: 86_400, repeats: false), "blue");
        var dueBy = server.Time.GetUtcNow().AddDays(1);
        await SleepAsync(server, "blue");
        if (restarts)
        {
            await server.DisposeAsync();
            server = await TestServer.StartAsync(folder: folder.Path, game: new Parlour());
        }

        await using (server)
        {
            await PassAsync(server, dueBy - server.Time.GetUtcNow() - TimeSpan.FromMinutes(5));
            Assert.False(IsAwake(server, "blue"));
            await PassAsync(server, TimeSpan.FromMinutes(5));
            Assert.True(IsAwake(server, "blue"));
            await RingsAsync(server, 1);
            await SleepAsync(server, "blue");
            Assert.Null(Rooms.RoomFolders.ReadFolder(Path.Combine(folder.Path, "rooms", "blue")).DueMs);
        }
    }

    [Fact]
    public async Task A_closed_room_is_deleted_although_it_has_a_chain_of_calls()
    {
        using var folder = new TestFolder();
        await using var server = await TestServer.StartAsync(folder: folder.Path, game: new Parlour());
        var room = (await RequestRoomAsync(server, new RoomRequest(Create: true))).Room;
        Assert.Matches("^r-[0-9a-z]{10}$", room);
        await using var ada = await EnterAsync(server, room);
        await server.Worlds.CallAsync(Parlour.Calls.Remind(seconds: 5, repeats: true), room);
        await server.Worlds.CallAsync(Parlour.Calls.Finish(), room);
        Assert.Equal(RefusalCode.RoomClosed, (await ada.ReceiveUntilClosedAsync()).Code);
        Assert.Equal("Ada has won.", (await RefusedAsync(server, room)).Text);

        await SleepAsync(server, room);
        Assert.Empty(RoomFolders(folder));
        Assert.Equal(HttpStatusCode.NotFound, await StatusAsync(server, new RoomRequest(room)));
    }

    [Fact]
    public async Task The_list_is_bounded_and_prefers_rooms_with_a_free_seat()
    {
        await using var server = await StartAsync(change: options => options with { RoomsListedMax = 2 });
        await using var ada = await EnterAsync(server, "a");
        await using var bob = await EnterAsync(server, "a");
        await using var cay = await EnterAsync(server, "b");
        await using var dan = await EnterAsync(server, "c");
        Assert.Equal(["b 1/2", "c 1/2"], (await LobbyAsync(server)).Select(Text));
    }

    private static bool IsAwake(TestServer server, string room) =>
        server.Server.Services.GetRequiredService<GameRooms>().FindWorld(room) is not null;

    private static async Task RingsAsync(TestServer server, int times)
    {
        using var timeout = new CancellationTokenSource(TimeSpan.FromSeconds(20));
        while ((await server.Worlds.RowsAsync<Parlour.Note>("blue")).Count(note => note.What == "ring") < times)
            await Task.Delay(10, timeout.Token);
    }
}
