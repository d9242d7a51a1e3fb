using System.Buffers.Text;
using System.Net;
using System.Net.Http.Json;
using System.Text.Json;
using Egregore.Protocol;
using Egregore.Server.Rooms;
using Egregore.Server.Tests.Support;
using Egregore.World;

namespace Egregore.Server.Tests;

// Seats over reloads and restarts, room codes, and stuck rooms.
public sealed partial class GameRoomTests
{
    [Fact]
    public async Task A_reload_keeps_the_seat_and_a_stranger_gets_another_match()
    {
        await using var server = await StartAsync();
        var key = new TestKey();
        var room = await MatchAsync(server, key);
        await using var ada = await TestClient.JoinAsync(server, key, path: "/ws/" + room);
        await using var bob = await EnterAsync(server, room);
        Assert.Empty(await LobbyAsync(server));
        await bob.SendAsync(Kind.PeerLeave, new PeerLeave { Peer = bob.Key.Id, Reason = "reload" });
        await bob.ReceiveUntilClosedAsync();

        Assert.NotEqual(room, await MatchAsync(server));
        Assert.Equal(RefusalCode.Overloaded, (await RefusedAsync(server, room)).Code);
        var again = new RoomRequest(room, PublicKey: Base64Url.EncodeToString(bob.Key.PublicKey));
        Assert.Equal(room, (await RequestRoomAsync(server, again)).Room);
        await using var back = await TestClient.JoinAsync(server, bob.Key, path: "/ws/" + room);
    }

    [Fact]
    public async Task A_closed_match_survives_a_restart_and_its_players_resume()
    {
        using var folder = new TestFolder();
        string room;
        TestClient ada;
        await using (var server = await TestServer.StartAsync(folder: folder.Path, game: new SeatGame()))
        {
            room = await MatchAsync(server);
            ada = await EnterAsync(server, room);
            await ada.SendCallAsync(1, "close", new SetMark().ToArray());
            await ada.ReceiveAsync(Kind.CallResult);
            await ada.DisposeAsync();
        }

        await using (var server = await TestServer.StartAsync(folder: folder.Path, game: new SeatGame()))
        {
            Assert.NotEqual(room, await MatchAsync(server));
            Assert.Equal(RefusalCode.RoomLocked, (await RefusedAsync(server, room)).Code);
            await using var back = await TestClient.JoinAsync(
                server,
                ada.Key,
                ada.Welcome.Session,
                path: "/ws/" + room
            );
            Assert.Equal(ada.Welcome.Session, back.Welcome.Session);
        }
    }

    [Fact]
    public async Task After_a_restart_seats_are_held_until_the_time_to_resume_is_over()
    {
        using var folder = new TestFolder();
        await using (var server = await TestServer.StartAsync(folder: folder.Path, game: new SeatGame(2)))
        await using (await EnterAsync(server, "blue"))
        await using (await EnterAsync(server, "blue")) { }

        await using (var server = await TestServer.StartAsync(folder: folder.Path, game: new SeatGame(2)))
        {
            Assert.Equal(RefusalCode.Overloaded, (await RefusedAsync(server, "blue")).Code);
            server.Time.Advance(TimeSpan.FromSeconds(40));
            await using var eve = await EnterAsync(server, "blue");
            Assert.Equal(["seat 1"], await eve.MarksAsync());
        }
    }

    [Fact]
    public async Task One_address_takes_half_of_the_seats_of_a_large_room()
    {
        await using var server = await TestServer.StartAsync(game: new SeatGame());
        var room = "blue";
        var players = new List<TestClient>();
        for (var i = 0; i < 32; i++)
            players.Add(await EnterAsync(server, room));
        Assert.Equal("too many sessions from this address", (await RefusedAsync(server, room)).Text);
        players.Add(await TestClient.JoinAsync(server, address: "203.0.113.7", path: "/ws/" + room));
        foreach (var player in players)
            await player.DisposeAsync();
    }

    [Fact]
    public async Task A_room_cannot_have_a_Windows_device_name()
    {
        await using var server = await StartAsync();
        foreach (var name in "con PRN aux nul com1 lpt9".Split(' '))
        {
            using var answer = await server.Http.PostAsJsonAsync("/api/rooms", new RoomRequest(name));
            Assert.Contains("bad-room-name", await answer.Content.ReadAsStringAsync(), StringComparison.Ordinal);
        }

        foreach (var name in "console com10".Split(' '))
            Assert.Equal(name, (await RequestRoomAsync(server, new RoomRequest(name))).Room);
    }

    [Fact]
    public async Task Case_and_spaces_do_not_count_in_a_code_and_wrong_codes_are_limited()
    {
        await using var server = await StartAsync(change: options => options with { WrongCodesPerMinute = 2 });
        var room = (await RequestRoomAsync(server, new RoomRequest(Private: true))).Room;
        Assert.Equal(room, (await RequestRoomAsync(server, new RoomRequest($" {room.ToUpperInvariant()} "))).Room);
        Assert.Equal("bad-room-name", await CodeAsync("Küche"));
        Assert.Equal("room-not-found", await CodeAsync("p-222222"));
        using var second = await server.Http.GetAsync("/ws/p-222223");
        Assert.Equal(HttpStatusCode.NotFound, second.StatusCode);
        Assert.Equal("rate-limited", await CodeAsync(room));
        using var socket = await server.Http.GetAsync("/ws/" + room);
        Assert.Equal(HttpStatusCode.TooManyRequests, socket.StatusCode);

        async Task<string?> CodeAsync(string name)
        {
            using var answer = await server.Http.PostAsJsonAsync("/api/rooms", new RoomRequest(name));
            return (await answer.Content.ReadFromJsonAsync<JsonElement>()).GetProperty("code").GetString();
        }
    }

    [Fact]
    public async Task A_private_code_works_without_its_prefix_and_a_mistyped_one_is_not_listed()
    {
        await using var server = await StartAsync(change: options => options with { WrongCodesPerMinute = 1 });
        var room = (await RequestRoomAsync(server, new RoomRequest(Private: true))).Room;
        Assert.Equal(room, (await RequestRoomAsync(server, new RoomRequest(room["p-".Length..]))).Room);
        Assert.Equal("2222222222", (await RequestRoomAsync(server, new RoomRequest("2222222222"))).Room);
        Assert.Equal(HttpStatusCode.TooManyRequests, await StatusAsync(server, new RoomRequest("2222222224")));

        await using var mistaken = await EnterAsync(server, "2222222222");
        await using var other = await EnterAsync(server, "headstream");
        var listed = await server.Http.GetFromJsonAsync<RoomInfo[]>("/api/rooms");
        Assert.Equal("headstream", Assert.Single(listed!).Room);
    }

    [Fact]
    public async Task Health_fails_and_the_log_names_the_reducer_while_it_is_stuck_in_a_room()
    {
        using var log = new TestLog();
        await using var server = await TestServer.StartAsync(game: new SeatGame(), log: log);
        await using var ada = await EnterAsync(server, "blue");
        try
        {
            await ada.SendCallAsync(1, "hang", new SetMark().ToArray());
            await SeatGame.Hangs.Task.WaitAsync(TimeSpan.FromSeconds(20));
            server.Time.Advance(TimeSpan.FromSeconds(6));
            var nowMs = server.Time.GetUtcNow().ToUnixTimeMilliseconds();
            await server.WaitAsync(report => report.Stats.TimeMs >= nowMs);
            using var health = await server.Http.GetAsync("/health");
            Assert.Equal(HttpStatusCode.ServiceUnavailable, health.StatusCode);
            Assert.Contains("in a room or zone", await health.Content.ReadAsStringAsync(), StringComparison.Ordinal);
            using var again = await server.Http.GetAsync("/health");
            var line = Assert.Single(log.Lines, line => line.Contains("world blue", StringComparison.Ordinal));
            Assert.StartsWith("room blue: world blue has been stuck in reducer hang", line, StringComparison.Ordinal);
        }
        finally
        {
            SeatGame.Released.SetResult();
        }
    }

    /// <summary>Numbers its seats in the order in which players join.</summary>
    private sealed class SeatGame(int playersMax) : Game
    {
        public static readonly TaskCompletionSource Hangs = new(TaskCreationOptions.RunContinuationsAsynchronously);
        public static readonly TaskCompletionSource Released = new();

        public SeatGame()
            : this(64) { }

        public override int PlayersMax => playersMax;

        protected override void OnJoin(ReducerContext ctx)
        {
            var marks = ctx.Db.Table<Mark, uint>();
            marks.Put(new Mark { Id = (uint)ctx.Sender.Low, Text = $"seat {marks.Count + 1}" });
        }

        protected override void OnLeave(ReducerContext ctx) => ctx.Db.Table<Mark, uint>().Delete((uint)ctx.Sender.Low);

        protected override void Register(WorldBuilder world)
        {
            world.Table<Mark, uint>("marks", mark => mark.Id);
            world.Reducer<SetMark>("close", (ctx, _) => ctx.LockRoom());
            world.Reducer<SetMark>("hang", (_, _) =>
            {
                Hangs.SetResult();
                Released.Task.Wait();
            });
        }
    }
}
