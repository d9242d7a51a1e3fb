using System.Diagnostics;
using System.Net;
using System.Net.Http.Json;
using System.Text;
using System.Text.Json;
using Egregore.Protocol;
using Egregore.Server.Access;
using Egregore.Server.Api;
using Egregore.Server.Core.Sessions;
using Egregore.Server.Operations;
using Egregore.Server.Rooms;
using Egregore.Server.Routes;
using Egregore.Server.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using static System.Net.HttpStatusCode;

namespace Egregore.Server.Tests;

/// <summary>
/// An operator's tasks, through the console's routes. <c>RouteTests</c> checks their keys and limits.
/// </summary>
public sealed class ConsoleTests
{
    private const string Id = "0123456789abcdef0123456789abcdef";
    private const StringComparison Ordinal = StringComparison.Ordinal;

    [Fact]
    public async Task An_offline_player_is_found_by_name_after_a_restart_and_gets_a_refund()
    {
        using var folder = new TestFolder();
        using var key = new TestKey();
        await using (var before = await StartAsync(folder.Path))
        {
            await using var ada = await TestClient.JoinAsync(before, key, name: "Ädä Lovelace", path: "/ws/red");
            await using var bob = await TestClient.JoinAsync(before, name: "Bob");
        }

        await using var server = await StartAsync(folder.Path);
        var found = Assert.Single(await GetAsync<PlayerEntry[]>(server, "players?find=äDÄ"));
        Assert.Equal(
            ($"{key.Id}", "Ädä Lovelace", "red"),
            (found.Player, found.Name, Assert.Single(found.Visits).Room)
        );
        Assert.Empty(found.Online);
        Assert.Single(await GetAsync<PlayerEntry[]>(server, $"players?find={found.Player[..8]}"));
        Assert.Equal(2, (await GetAsync<PlayerEntry[]>(server, "players")).Length);
        Assert.Empty(await GetAsync<PlayerEntry[]>(server, "players?find=%25' OR 1=1 --"));

        var grant = Assert.Single(await GetAsync<ReducerInfo[]>(server, "reducers"), one => one.Name == "grant");
        Assert.Equal(
            ["player PeerId False ", "ware Ware False Sword,Shield", "count Int32 True "],
            grant.Parameters.Select(one =>
                $"{one.Name} {one.Type} {one.IsOptional} {string.Join(',', one.Choices ?? [])}"
            )
        );
        using var call = await server.Operator.PostAsJsonAsync("api/call/grant", new { found.Player, ware = "Shield" });
        Assert.Equal(OK, call.StatusCode);
        var details = await GetAsync<PlayerDetails>(server, $"players/{key.Id}");
        Assert.Equal(1, details.Rows["inventories"][0].GetProperty("shields").GetInt32());
        var entry = Assert.Single(await AuditAsync(server));
        Assert.Equal(("operator", "POST /api/call/grant", 200L), (entry.Who, entry.What, entry.Status));
        Assert.Contains(found.Player, entry.Detail, Ordinal);

        await server.Worlds.DeleteAccountRowsAsync(key.Id);
        Assert.Empty(await GetAsync<PlayerEntry[]>(server, "players?find=Ädä"));
    }

    [Fact]
    public async Task Rooms_are_sorted_by_their_load_and_their_log_is_folded()
    {
        await using var server = await StartAsync();
        await using var ada = await TestClient.JoinAsync(server, path: "/ws/busy");
        await using var bob = await TestClient.JoinAsync(server, path: "/ws/crashing");
        await using var eve = await TestClient.JoinAsync(server, path: "/ws/talking");
        for (var i = 0; i < 3; i++)
        {
            await Assert.ThrowsAsync<InvalidOperationException>(() =>
                server.Worlds.CallAsync(StoreGame.Calls.Fail("\e[2Jboom"), "crashing")
            );
        }

        var errors = (await GetAsync<RoomList>(server, "rooms?sort=errors")).Rooms;
        Assert.Equal([("crashing", 3), (errors[1].Room, 0L)], errors.Take(2).Select(room => (room.Room, room.Errors)));
        var line = Assert.Single(await GetAsync<LogLine[]>(server, "rooms/crashing/log"), line =>
            line.Level == "Error"
        );
        Assert.Equal(3, line.Count);
        Assert.Contains(" [2Jboom", line.Text, Ordinal);
        Assert.DoesNotContain(await GetAsync<LogLine[]>(server, "rooms/busy/log"), line => line.Level == "Error");

        await UntilAsync(async () =>
        {
            await server.Worlds.CallAsync(StoreGame.Calls.Burn(), "busy");
            return (await GetAsync<RoomList>(server, "rooms")).Rooms[0] is { Room: "busy", Load.CpuPercent: > 5 };
        });
        await UntilAsync(async () =>
        {
            await eve.PingAsync(1);
            return (await GetAsync<RoomList>(server, "rooms?sort=traffic")).Rooms[0].Room == "talking";
        });
        await UntilAsync(async () => await GetAsync<Overview>(server, "overview") is { Total.Players: 3, Rooms: 3 });
        Assert.Equal("busy", Assert.Single((await GetAsync<RoomList>(server, "rooms?find=BUS")).Rooms).Room);
    }

    [Fact]
    public async Task The_history_counts_players_in_rooms_and_survives_a_restart()
    {
        using var folder = new TestFolder();
        await using (var before = await StartAsync(folder.Path))
        {
            // The next server's clock starts at the real time again, and its first sample must not add to this one's.
            before.Time.Advance(TimeSpan.FromMinutes(2));
            await using var ada = await TestClient.JoinAsync(before, path: "/ws/red");
            await using var bob = await TestClient.JoinAsync(before, path: "/ws/blue");
            await UntilAsync(async () => (await GetAsync<Overview>(before, "overview")).Total.Players == 2);
            await UntilAsync(async () =>
            {
                await Task.WhenAll(ada.PingAsync(1), bob.PingAsync(1));
                before.Time.Advance(TimeSpan.FromSeconds(2));
                var points = (await GetAsync<HistoryReport>(before, "history")).Points;
                return points.Any(point => point is { Players: 2, Rooms: 2, BytesOutPerSecond: > 0 });
            });
        }

        await using var server = await StartAsync(folder.Path);
        server.Time.Advance(TimeSpan.FromMinutes(30));
        var history = await GetAsync<HistoryReport>(server, "history");
        Assert.Contains(history.Points, point => point is { Players: 2, Rooms: 2, BytesOutPerSecond: > 0 });
        Assert.True(history.Bill.DollarsPerPlayerHour > 0);
        Assert.Equal(2, (await GetAsync<DailyPlayers[]>(server, "days")).Sum(day => day.Newcomers));
    }

    [Fact]
    public async Task A_ban_holds_in_every_room_and_after_a_restart_until_it_is_lifted()
    {
        using var folder = new TestFolder();
        using var key = new TestKey();
        var ban = $"players/{key.Id}/ban";
        await using (var before = await StartAsync(folder.Path))
        {
            await using var ada = await TestClient.JoinAsync(before, key, path: "/ws/red");
            Assert.Equal(NoContent, await SendAsync(before, "PUT", ban, new SanctionRequest(180, "Spam")));
            var refusal = await ada.ReceiveUntilClosedAsync();
            Assert.Equal((RefusalCode.Removed, "You are banned for 3 hours: Spam"), (refusal.Code, refusal.Text));
        }

        await using var server = await StartAsync(folder.Path);
        await using var back = new TestClient(key);
        await back.ConnectAsync(server, path: "/ws/blue");
        await back.SendAsync(
            Kind.Hello,
            new Hello { Ticket = await back.TicketAsync(server), Protocol = ProtocolLimits.Version }
        );
        Assert.Contains("banned", (await back.ReceiveUntilClosedAsync()).Text, Ordinal);
        using var match = await server.Http.PostAsJsonAsync(
            "api/matches",
            new { ticket = await back.TicketAsync(server) }
        );
        Assert.Equal(Forbidden, match.StatusCode);

        Assert.Equal(NoContent, await SendAsync(server, "DELETE", ban));
        Assert.Equal(NotFound, await SendAsync(server, "DELETE", ban));
        await using var again = await TestClient.JoinAsync(server, key);
        var past = Assert.Single((await GetAsync<PlayerDetails>(server, $"players/{key.Id}")).Sanctions);
        Assert.Equal((SanctionKind.Ban, "Spam", "operator"), (past.Kind, past.Reason, past.Author));
        Assert.Equal(
            [("DELETE", "", 404), ("DELETE", "", 204), ("PUT", "for 3 hours: Spam", 204L)],
            (await AuditAsync(server)).Select(entry => (entry.What.Split(' ')[0], entry.Detail, entry.Status))
        );
    }

    [Fact]
    public async Task Players_are_muted_kicked_and_sent_announcements()
    {
        await using var server = await StartAsync();
        await using var ada = await TestClient.JoinAsync(server, path: "/ws/red");
        await using var bob = await TestClient.JoinAsync(server, path: "/ws/red");
        await using var eve = await TestClient.JoinAsync(server);
        var path = $"players/{ada.Key.Id}";
        Assert.Equal(["red"], (await GetAsync<PlayerDetails>(server, path)).Entry.Online);

        Assert.Equal(NoContent, await SendAsync(server, "PUT", $"{path}/mute", new SanctionRequest(5, "Insults")));
        await ada.SendAsync(Kind.Chat, "muted"u8.ToArray());
        Assert.Equal("You are muted for 5 min: Insults", (await ada.ReceiveAsync(Kind.Refusal)).As<Refusal>().Text);
        Assert.Equal(NoContent, await SendAsync(server, "DELETE", $"{path}/mute"));
        await ada.SendAsync(Kind.Chat, "heard"u8.ToArray());
        Assert.Equal("heard", await TextAsync(bob, Kind.Chat));

        Assert.Equal(OK, await SendAsync(server, "POST", "announcements", new AnnouncementRequest("Red", "red")));
        Assert.Equal(OK, await SendAsync(server, "POST", "announcements", new AnnouncementRequest("All")));
        Assert.Equal("Red", await TextAsync(bob, Kind.Announcement));
        Assert.Equal("All", await TextAsync(bob, Kind.Announcement));
        Assert.Equal("All", await TextAsync(eve, Kind.Announcement));

        // No player can pose as the operator.
        await bob.SendAsync(Kind.Announcement, "Forged"u8.ToArray(), target: ada.Key.Id);
        await bob.ReceiveAsync(Kind.Refusal);
        await ada.PingAsync(1, message => Assert.False(message.Payload.AsSpan().SequenceEqual("Forged"u8)));

        Assert.Equal(NoContent, await SendAsync(server, "POST", $"{path}/kick", new ReasonRequest("Calm down")));
        Assert.Equal("You were kicked: Calm down", (await ada.ReceiveUntilClosedAsync()).Text);
        Assert.Equal(NotFound, await SendAsync(server, "POST", $"{path}/kick", new ReasonRequest("Again")));
        await using var back = await TestClient.JoinAsync(server, ada.Key, path: "/ws/red");

        static async Task<string> TextAsync(TestClient client, Kind kind) =>
            Encoding.UTF8.GetString((await client.ReceiveAsync(kind)).Payload);
    }

    [Fact]
    public async Task A_sleeping_room_is_woken_to_be_read_and_a_closed_one_is_deleted()
    {
        await using var server = await StartAsync();
        var rooms = server.Server.Services.GetRequiredService<GameRooms>();
        await (await TestClient.JoinAsync(server, name: "Bob", path: "/ws/red")).DisposeAsync();
        await UntilAsync(async () => await LaterAsync("GET", "rooms/red") == NotFound);
        Assert.Equal(NoContent, await SendAsync(server, "POST", "rooms/red/wake"));
        Assert.Equal(OK, await SendAsync(server, "GET", "rooms/red"));

        await using var ada = await TestClient.JoinAsync(server, path: "/ws/red");
        Assert.Equal(NoContent, await SendAsync(server, "POST", "rooms/red/close", new ReasonRequest("Griefing")));
        var refusal = await ada.ReceiveUntilClosedAsync();
        Assert.Equal((RefusalCode.RoomClosed, "Griefing"), (refusal.Code, refusal.Text));
        await UntilAsync(async () => await LaterAsync("POST", "rooms/red/wake") == NotFound);

        async Task<HttpStatusCode> LaterAsync(string method, string path)
        {
            var swept = rooms.NextSweepAsync();
            server.Time.Advance(TimeSpan.FromSeconds(40));
            await swept;
            return await SendAsync(server, method, path);
        }
    }

    [Fact]
    public async Task Bad_requests_are_explained_and_announcements_are_limited()
    {
        await using var server = await StartAsync();
        var reason = new ReasonRequest("Why");
        (string Method, string Path, object? Body, HttpStatusCode Status, string Says)[] cases =
        [
            ("GET", "rooms?sort=name", null, BadRequest, "cpu, traffic"),
            ("GET", "history?range=year", null, BadRequest, "hour, day or month"),
            ("GET", "rooms/..%2Fshared", null, BadRequest, "letters, digits"),
            ("GET", "rooms/(main)/replay", null, NotFound, "ReplaySeconds"),
            ("GET", $"players?find={new string('a', 65)}", null, BadRequest, "64 characters"),
            ("GET", "players?find=%00", null, BadRequest, "64 characters"),
            ("GET", "players/Ada", null, BadRequest, "32 hexadecimal"),
            ("PUT", $"players/{Id}/ban", new SanctionRequest(0, "Why"), BadRequest, "minutes"),
            ("PUT", $"players/{Id}/ban", new SanctionRequest(long.MaxValue, "Why"), BadRequest, "minutes"),
            ("PUT", $"players/{Id}/ban", new SanctionRequest(1, null), BadRequest, "reason"),
            ("PUT", $"players/{Id}/mute", new SanctionRequest(1, new('a', 201)), BadRequest, "200"),
            ("POST", "rooms/(main)/close", reason, BadRequest, "only for rooms"),
            ("POST", "rooms/missing/close", reason, NotFound, "room"),
            ("POST", "announcements", new AnnouncementRequest("a\nb"), BadRequest, "one line"),
            ("POST", "announcements", new AnnouncementRequest("a", "missing"), NotFound, "not running"),
        ];
        foreach (var (method, path, body, status, says) in cases)
        {
            using var answer = await RequestAsync(server, method, path, body);
            Assert.Equal((path, status), (path, answer.StatusCode));
            var problem = await answer.Content.ReadFromJsonAsync<JsonElement>();
            Assert.Contains(says, problem.GetProperty("detail").GetString(), Ordinal);
        }

        Assert.Equal(["(main)"], (await GetAsync<RoomList>(server, "rooms")).Rooms.Select(room => room.Room));
        var flood = Enumerable
            .Range(0, 20)
            .Select(_ => SendAsync(server, "POST", "announcements", new AnnouncementRequest("a")));
        Assert.Contains(TooManyRequests, await Task.WhenAll(flood));
    }

    private static Task<TestServer> StartAsync(string? folder = null) =>
        TestServer.StartAsync(folder: folder, game: new StoreGame());

    private static async Task<T> GetAsync<T>(TestServer server, string path) =>
        (await server.Operator.GetFromJsonAsync<T>($"api/console/{path}"))!;

    private static async Task<AuditEntry[]> AuditAsync(TestServer server) =>
        (await server.Operator.GetFromJsonAsync<AuditEntry[]>("api/audit"))!;

    private static async Task<HttpStatusCode> SendAsync(
        TestServer server,
        string method,
        string path,
        object? body = null
    )
    {
        using var answer = await RequestAsync(server, method, path, body);
        return answer.StatusCode;
    }

    private static async Task<HttpResponseMessage> RequestAsync(
        TestServer server,
        string method,
        string path,
        object? body
    )
    {
        using var request = new HttpRequestMessage(new(method), $"api/console/{path}");
        request.Content = body is null ? null : JsonContent.Create(body);
        return await server.Operator.SendAsync(request);
    }

    private static async Task UntilAsync(Func<Task<bool>> isDone)
    {
        for (var since = Stopwatch.StartNew(); !await isDone(); await Task.Delay(50))
            Assert.True(since.Elapsed < TimeSpan.FromSeconds(30), "The state was never reached.");
    }
}
