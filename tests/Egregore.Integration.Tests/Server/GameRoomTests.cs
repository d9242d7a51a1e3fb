using System.Net;
using System.Net.Http.Json;
using System.Net.WebSockets;
using Egregore.Protocol;
using Egregore.Server.Rooms;
using Egregore.Server.Routes;
using Egregore.Server.Tests.Support;
using Microsoft.Extensions.DependencyInjection;

namespace Egregore.Server.Tests;

/// <summary>Each room is a separate world, which sleeps while it is empty.</summary>
public sealed partial class GameRoomTests
{
    [Fact]
    public async Task What_happens_in_one_room_stays_there()
    {
        await using var server = await StartAsync();
        await using var ada = await EnterAsync(server, "blue");
        await using var bob = await EnterAsync(server, "red");
        await ada.MarkAsync(1, "in blue");
        await bob.MarkAsync(2, "in red");
        Assert.Equal(["in blue"], await ada.MarksAsync());
        Assert.Equal(["in red"], await bob.MarksAsync());
        Assert.Equal("blue", ada.Welcome.World);
        Assert.Equal(["blue 1/2", "red 1/2"], (await LobbyAsync(server)).Select(Text));
    }

    [Fact]
    public async Task Players_are_found_by_their_id_but_not_the_private_room_they_are_in()
    {
        await using var server = await StartAsync();
        await using var ada = await EnterAsync(server, "blue");
        await using var bob = await EnterAsync(
            server,
            (await RequestRoomAsync(server, new RoomRequest(Private: true))).Room
        );
        await using var eve = await TestClient.JoinAsync(server);
        foreach (var (player, room) in new[] { (ada, "blue"), (bob, null), (eve, "") })
        {
            var location = await server.Http.GetFromJsonAsync<PlayerPlace>($"/api/players/{player.Key.Id}");
            Assert.Equal(room, location!.Room);
        }

        using var nobody = await server.Http.GetAsync($"/api/players/{new PeerId(1, 2)}");
        using var nothing = await server.Http.GetAsync("/api/players/ada");
        Assert.Equal((HttpStatusCode.NotFound, HttpStatusCode.NotFound), (nobody.StatusCode, nothing.StatusCode));
    }

    [Fact]
    public async Task An_empty_room_sleeps_and_wakes_with_its_rows()
    {
        using var folder = new TestFolder();
        await using (var server = await StartAsync(folder.Path))
        {
            await using (var ada = await EnterAsync(server, "blue"))
            {
                await ada.MarkAsync(1, "kept");
            }

            await SleepAsync(server, "blue");
            await using var back = await EnterAsync(server, "blue");
            Assert.Equal(["kept"], await back.MarksAsync());
        }

        await using (var server = await StartAsync(folder.Path))
        {
            await using var again = await EnterAsync(server, "blue");
            Assert.Equal(["kept"], await again.MarksAsync());
        }
    }

    [Fact]
    public async Task A_match_fills_one_room_and_then_the_next_and_leaves_nothing()
    {
        using var folder = new TestFolder();
        await using var server = await StartAsync(folder.Path);
        var rooms = new List<string>();
        TestKey[] keys = [new(), new(), new()];
        foreach (var key in keys)
            rooms.Add(await MatchAsync(server, key));
        Assert.Equal(rooms[0], rooms[1]);
        Assert.NotEqual(rooms[0], rooms[2]);
        Assert.Equal(RefusalCode.Overloaded, (await RefusedAsync(server, rooms[0])).Code);
        await using (await TestClient.JoinAsync(server, keys[0], path: "/ws/" + rooms[0]))
        await using (await TestClient.JoinAsync(server, keys[1], path: "/ws/" + rooms[0]))
        {
            Assert.Equal("the room is full: PlayersMax is 2", (await RefusedAsync(server, rooms[0])).Text);
        }

        await SleepAsync(server, rooms[0]);
        Assert.False(Directory.Exists(Path.Combine(folder.Path, "rooms", rooms[0])));
        Assert.Equal(HttpStatusCode.NotFound, await StatusAsync(server, new RoomRequest(rooms[0])));
    }

    [Fact]
    [Trait("Suite", "Full")]
    public async Task A_day_of_matches_leaves_little_in_memory()
    {
        await using var server = await StartAsync();

        var (early, late) = (await PlayAsync(matches: 4), await PlayAsync(matches: 24));

        late.AssertLike(early, growthBytesMax: 100_000);

        async Task<Census> PlayAsync(int matches)
        {
            for (var i = 0; i < matches; i++)
            {
                var key = new TestKey();
                var room = await MatchAsync(server, key);
                await using (var ada = await TestClient.JoinAsync(server, key, path: "/ws/" + room))
                    await ada.MarkAsync(1, "played");
                await SleepAsync(server, room);
                await PassAsync(server, TimeSpan.FromHours(1));
            }

            return new Census(server.Server.Services);
        }
    }

    [Fact]
    public async Task A_search_needs_an_unused_ticket_and_the_games_options()
    {
        await using var server = await StartAsync();
        await using var client = new TestClient();
        var ticket = await client.TicketAsync(server);
        Assert.Equal(HttpStatusCode.Unauthorized, await SearchAsync(new(null, "1")));
        Assert.Equal(HttpStatusCode.BadRequest, await SearchAsync(new(ticket, "1", Options: [1, 2, 3])));
        Assert.Equal(HttpStatusCode.Unauthorized, await SearchAsync(new(ticket, "1")));
        Assert.Equal(HttpStatusCode.BadRequest, await SearchAsync(new(await client.TicketAsync(server), Search: null)));
        Assert.Equal(
            HttpStatusCode.BadRequest,
            await SearchAsync(new(await client.TicketAsync(server), "1", Party: new(null!, 2)))
        );

        async Task<HttpStatusCode> SearchAsync(SearchRequest request)
        {
            using var answer = await server.Http.PostAsJsonAsync("/api/matches", request);
            return answer.StatusCode;
        }
    }

    [Fact]
    public async Task A_private_room_is_found_by_its_code_alone()
    {
        await using var server = await StartAsync();
        var room = (await RequestRoomAsync(server, new RoomRequest(Private: true))).Room;
        Assert.Matches("^p-[0-9a-z]{10}$", room);
        await using var ada = await EnterAsync(server, room);
        Assert.Empty(await LobbyAsync(server));
        Assert.Equal(room, (await RequestRoomAsync(server, new RoomRequest(room))).Room);
        Assert.Equal(HttpStatusCode.NotFound, await StatusAsync(server, new RoomRequest("p-222222")));
        await Assert.ThrowsAsync<WebSocketException>(() => EnterAsync(server, "p-222222"));
        Assert.NotEqual(room, await MatchAsync(server));
    }

    [Fact]
    public async Task A_room_to_which_nobody_comes_back_is_deleted()
    {
        using var folder = new TestFolder();
        string room;
        await using (var server = await StartAsync(folder.Path))
        {
            room = (await RequestRoomAsync(server, new RoomRequest(Private: true))).Room;
            await using (var ada = await EnterAsync(server, room))
                await ada.MarkAsync(1, "played");
            await using (var bob = await EnterAsync(server, "blue"))
                await bob.MarkAsync(1, "played");
            await SleepAsync(server, room);
            await PassAsync(server, TimeSpan.FromDays(89));
            Assert.Equal(room, (await RequestRoomAsync(server, new RoomRequest(room))).Room);
            await using (await EnterAsync(server, "blue")) { }
            await PassAndSleepAsync(server, TimeSpan.FromDays(2));
            Assert.Equal(HttpStatusCode.NotFound, await StatusAsync(server, new RoomRequest(room)));
            Assert.Equal(["blue"], RoomFolders(folder));
            // A room that is awake when the server stops is woken at the next start, which counts as a use.
            await SleepAsync(server, "blue");
        }

        // After a restart, the server reads the time of the last visit from the room's record.
        await using (var server = await StartAsync(folder.Path))
        {
            // Its clock begins again, 91 days before that visit.
            await PassAsync(server, TimeSpan.FromDays(91 + 89));
            Assert.Equal(["blue"], RoomFolders(folder));
            await PassAndSleepAsync(server, TimeSpan.FromDays(2));
            Assert.Empty(RoomFolders(folder));
        }
    }

    [Fact]
    public async Task Lookups_and_connection_attempts_create_no_room()
    {
        using var folder = new TestFolder();
        await using var server = await StartAsync(folder.Path);
        using var answer = await server.Http.GetAsync("/ws/blue");
        Assert.Equal(HttpStatusCode.UpgradeRequired, answer.StatusCode);
        Assert.Empty(RoomFolders(folder));

        await using (var client = new TestClient())
        {
            await client.ConnectAsync(server, path: "/ws/blue");
            Assert.Equal(["blue"], RoomFolders(folder));
        }

        await SleepAsync(server, "blue");
        Assert.Empty(RoomFolders(folder));
    }

    [Theory]
    [InlineData("")]
    [InlineData("Küche")]
    [InlineData("..")]
    [InlineData("a/b")]
    [InlineData("a-name-that-is-longer-than-32-characters")]
    public async Task Other_names_are_refused(string name)
    {
        using var folder = new TestFolder();
        await using var server = await StartAsync(folder.Path);
        Assert.Equal(HttpStatusCode.BadRequest, await StatusAsync(server, new RoomRequest(name)));
        await Assert.ThrowsAsync<WebSocketException>(() => EnterAsync(server, "../" + Uri.EscapeDataString(name)));
        Assert.False(Directory.Exists(Path.Combine(folder.Path, "rooms")));
    }

    [Fact]
    public async Task The_room_count_is_limited_and_rooms_that_nobody_entered_are_dropped()
    {
        await using var server = await StartAsync(change: options => options with { RoomsMax = 2 });
        await RequestRoomAsync(server, new RoomRequest("one"));
        await RequestRoomAsync(server, new RoomRequest("two"));
        Assert.Equal(HttpStatusCode.ServiceUnavailable, await StatusAsync(server, new RoomRequest("three")));
        await SleepAsync(server, "one");
        Assert.Equal("three", (await RequestRoomAsync(server, new RoomRequest("three"))).Room);
    }

    [Fact]
    public async Task A_game_with_no_players_per_room_has_no_rooms()
    {
        await using var server = await TestServer.StartAsync();
        Assert.Equal(HttpStatusCode.NotFound, await StatusAsync(server, new RoomRequest("blue")));
    }

    private static Task<TestServer> StartAsync(
        string? folder = null,
        Func<ServerOptions, ServerOptions>? change = null
    ) => TestServer.StartAsync(change, folder, game: new MarkGame());

    private static Task<TestClient> EnterAsync(TestServer server, string room) =>
        TestClient.JoinAsync(server, path: "/ws/" + room);

    private static async Task<Refusal> RefusedAsync(TestServer server, string room, bool isSpectator = false)
    {
        await using var client = new TestClient();
        await client.ConnectAsync(server, path: "/ws/" + room);
        await client.SendAsync(
            Kind.Hello,
            new Hello
            {
                Ticket = await client.TicketAsync(server),
                Protocol = ProtocolLimits.Version,
                IsSpectator = isSpectator,
            }
        );
        return await client.ReceiveUntilClosedAsync();
    }

    private static async Task<string> MatchAsync(TestServer server, TestKey? key = null)
    {
        await using var client = new TestClient(key);
        using var answer = await server.Http.PostAsJsonAsync(
            "/api/matches",
            new SearchRequest(await client.TicketAsync(server), "1")
        );
        answer.EnsureSuccessStatusCode();
        return (await answer.Content.ReadFromJsonAsync<SearchReply>())!.Room!;
    }

    private static async Task<RoomInfo> RequestRoomAsync(TestServer server, RoomRequest request)
    {
        using var answer = await server.Http.PostAsJsonAsync("/api/rooms", request);
        answer.EnsureSuccessStatusCode();
        return (await answer.Content.ReadFromJsonAsync<RoomInfo>())!;
    }

    private static async Task<HttpStatusCode> StatusAsync(
        TestServer server,
        RoomRequest request,
        string? address = null
    )
    {
        using var post = new HttpRequestMessage(HttpMethod.Post, "/api/rooms")
        {
            Content = JsonContent.Create(request),
        };
        if (address is not null)
            post.Headers.Add("X-Forwarded-For", address);
        using var answer = await server.Http.SendAsync(post);
        return answer.StatusCode;
    }

    private static async Task<RoomInfo[]> LobbyAsync(TestServer server) =>
        (await server.Http.GetFromJsonAsync<RoomInfo[]>("/api/rooms"))!;

    private static string Text(RoomInfo room) => $"{room.Room} {room.Players}/{room.PlayersMax}";

    /// <summary>Lets the time pass after which an empty room falls asleep, and waits until it does.</summary>
    private static async Task SleepAsync(TestServer server, string room)
    {
        var rooms = server.Server.Services.GetRequiredService<GameRooms>();
        using var timeout = new CancellationTokenSource(TimeSpan.FromSeconds(20));
        while (rooms.IsAwakeOrRequested(room) || rooms.Held().Any(held => held.Room == room))
        {
            var sweep = rooms.NextSweepAsync();
            server.Time.Advance(TimeSpan.FromSeconds(60));
            await sweep.WaitAsync(timeout.Token);
            // The room's own loop ends its sessions in real time. Without a pause, days could pass until then.
            await Task.Delay(25, timeout.Token);
        }
    }

    /// <summary>Lets time pass, and waits until the server has run its room maintenance.</summary>
    private static async Task PassAsync(TestServer server, TimeSpan time)
    {
        var rooms = server.Server.Services.GetRequiredService<GameRooms>();
        server.Time.Advance(time);
        // The first pass may have begun before the clock was moved.
        for (var i = 0; i < 2; i++)
        {
            var sweep = rooms.NextSweepAsync();
            server.Time.Advance(TimeSpan.FromSeconds(5));
            await sweep.WaitAsync(TimeSpan.FromSeconds(20));
        }
    }

    private static IEnumerable<string?> RoomFolders(TestFolder folder)
    {
        var rooms = Path.Combine(folder.Path, "rooms");
        return Directory.Exists(rooms) ? Directory.GetDirectories(rooms).Select(Path.GetFileName).Order() : [];
    }
}
