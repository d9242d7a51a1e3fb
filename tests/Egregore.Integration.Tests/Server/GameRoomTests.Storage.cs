using System.Buffers.Text;
using System.Net;
using System.Net.Http.Json;
using Egregore.Protocol;
using Egregore.Server.Api;
using Egregore.Server.Core.Lifecycle;
using Egregore.Server.Core.Matchmaking;
using Egregore.Server.Rooms;
using Egregore.Server.Tests.Support;
using Egregore.World;
using Microsoft.Extensions.DependencyInjection;

namespace Egregore.Server.Tests;

// Rooms expire from their folders, and no address can starve the others.
public sealed partial class GameRoomTests
{
    private const string Attacker = "203.0.113.66";

    [Fact]
    public async Task A_full_server_deletes_no_room_and_only_those_that_are_not_kept_expire()
    {
        using var folder = new TestFolder();
        await using (var server = await StartShedAsync(folder, roomsMax: 4))
        {
            await server.Worlds.CallAsync(new ReducerCall("play", new SetMark().ToArray()), "own");
            await PlayAsync(server, "kept", Address(1), "keep");
            await PlayAsync(server, "old", Address(2));
            await PlayAsync(server, "young", Address(3));

            Assert.Equal(HttpStatusCode.ServiceUnavailable, await StatusAsync(server, new RoomRequest("new")));
            Assert.Equal(["kept", "old", "own", "young"], RoomFolders(folder));
        }

        // As in a data folder of 0.1.0, or after a power cut: the journal says what a room is.
        File.Delete(Path.Combine(folder.Path, "rooms", "kept", "room.json"));
        await File.WriteAllTextAsync(Path.Combine(folder.Path, "rooms", "old", "room.json"), """{ "DueMs": nu""");
        await using (var server = await StartShedAsync(folder, roomsMax: 4))
        {
            await PassAndSleepAsync(server, TimeSpan.Zero);
            await PassAndSleepAsync(server, TimeSpan.FromDays(89));
            Assert.Equal(["kept", "old", "own", "young"], RoomFolders(folder));
            await PassAndSleepAsync(server, TimeSpan.FromDays(2));
            Assert.Equal(["kept", "own"], RoomFolders(folder));
        }
    }

    [Fact]
    public async Task No_folder_keeps_its_creators_address()
    {
        using var folder = new TestFolder();
        var (fresh, older) = (FileOf("new"), FileOf("old"));
        await using (var server = await StartShedAsync(folder, roomsMax: 4))
        {
            await PlayAsync(server, "new", Attacker);
            await PlayAsync(server, "old", Attacker);
        }

        Assert.Matches("^#[0-9a-f]{4}$", await File.ReadAllTextAsync(fresh));
        // As 0.1.0 has written it.
        await File.WriteAllTextAsync(older, Attacker);
        await using (var server = await StartShedAsync(folder, roomsMax: 4))
            await PassAndSleepAsync(server, TimeSpan.Zero);

        Assert.Equal(await File.ReadAllTextAsync(fresh), await File.ReadAllTextAsync(older));

        string FileOf(string room) => Path.Combine(folder.Path, "rooms", room, "creator");
    }

    [Fact]
    public async Task An_address_that_has_used_its_matches_keeps_no_opponent_from_one()
    {
        await using var server = await StartAsync(change: options => options with { RoomsPerAddressMax = 1 });
        var orders = server.Server.Services.GetRequiredService<RoomOrders>();
        Assert.Equal(RoomRefusal.None, await orders.CreateAsync("p-first", Attacker, CancellationToken.None));
        Assert.Equal(RoomRefusal.None, await orders.CreateAsync("m-1", Attacker, CancellationToken.None));
        Assert.Equal(RoomRefusal.TooMany, await orders.CreateAsync("m-2", Attacker, CancellationToken.None));

        var placed = new TaskCompletionSource<string>();
        ((IMatchmakerContext)orders).Place(null, [Attacker, Address(1)], new(), (room, _) => placed.SetResult(room));
        Assert.True(IsAwake(server, await placed.Task));
    }

    [Fact]
    public async Task The_log_and_health_warn_long_before_the_table_is_full()
    {
        using var folder = new TestFolder();
        using var log = new TestLog();
        await using var server = await StartShedAsync(folder, roomsMax: 4, log);
        await PlayAsync(server, "a", Address(1));
        await PlayAsync(server, "b", Address(2));
        await PassAsync(server, TimeSpan.Zero);
        Assert.Null((await HealthAsync()).Warning);

        await PlayAsync(server, "c", Address(3));
        await PassAsync(server, TimeSpan.Zero);

        var warning = (await HealthAsync()).Warning;
        Assert.StartsWith("3 of 4 rooms are in use.", warning, StringComparison.Ordinal);
        Assert.Contains(warning, log.Lines);

        async Task<HealthResponse> HealthAsync()
        {
            var nowMs = server.Time.GetUtcNow().ToUnixTimeMilliseconds();
            await server.WaitAsync(report => report.Stats.TimeMs >= nowMs);
            return (await server.Http.GetFromJsonAsync<HealthResponse>("/health"))!;
        }
    }

    [Fact]
    public async Task A_room_in_which_nobody_has_played_lasts_a_day()
    {
        using var folder = new TestFolder();
        await using var server = await StartShedAsync(folder, roomsMax: 10);
        await PlayAsync(server, "played", Address(1));
        await PlayAsync(server, "entered", Address(1), reducer: null);
        await PassAsync(server, TimeSpan.FromHours(20));
        Assert.Equal(["entered", "played"], RoomFolders(folder));
        await PassAndSleepAsync(server, TimeSpan.FromHours(5));
        Assert.Equal(["played"], RoomFolders(folder));
    }

    [Fact]
    public async Task A_game_can_have_its_rooms_deleted_when_they_fall_asleep()
    {
        using var folder = new TestFolder();
        await using var server = await TestServer.StartAsync(folder: folder.Path, game: new Shed());
        await PlayAsync(server, "kept", Address(1), "keep");
        await PlayAsync(server, "over", Address(1));
        await PassAsync(server, TimeSpan.Zero);
        Assert.Equal(["kept"], RoomFolders(folder));
    }

    [Fact]
    public async Task One_address_does_not_fill_the_room_list()
    {
        await using var server = await StartAsync(change: options => options with { RoomsListedMax = 2 });
        await using var first = await TestClient.JoinAsync(server, address: Attacker, path: "/ws/0");
        await using var second = await TestClient.JoinAsync(server, address: Attacker, path: "/ws/1");
        await using var ada = await EnterAsync(server, "blue");
        Assert.Equal(["0 1/2", "blue 1/2"], (await LobbyAsync(server)).Select(Text));
    }

    [Fact]
    public async Task A_page_gets_into_a_room_that_keys_without_sockets_have_filled()
    {
        await using var server = await StartAsync();
        for (var i = 0; i < 2; i++)
        {
            await using var key = await TestClient.JoinAsync(server, address: Attacker, path: "/ws/blue");
            await key.SendAsync(Kind.PeerLeave, new PeerLeave { Peer = key.Key.Id, Reason = "reload" });
            await key.ReceiveUntilClosedAsync();
        }

        // Two reads: the room publishes its seats at the end of the iteration that runs the first, at the latest.
        await server.Worlds.ReadAsync(_ => 0, "blue");
        await server.Worlds.ReadAsync(_ => 0, "blue");
        var own = new TestKey();
        var request = new RoomRequest("blue", PublicKey: Base64Url.EncodeToString(own.PublicKey));
        Assert.Equal(HttpStatusCode.Conflict, await StatusAsync(server, request, Attacker));
        Assert.Equal(HttpStatusCode.OK, await StatusAsync(server, request));
        await using var ada = await TestClient.JoinAsync(server, own, path: "/ws/blue");
    }

    /// <summary>Lets time pass, and waits until the rooms that it has woken sleep again or have ended.</summary>
    private static async Task PassAndSleepAsync(TestServer server, TimeSpan time)
    {
        await PassAsync(server, time);
        foreach (var (room, _) in server.Server.Services.GetRequiredService<GameRooms>().Held())
            await SleepAsync(server, room);
    }

    private static string Address(int number) => $"198.51.100.{number}";

    private static Task<TestServer> StartShedAsync(TestFolder folder, int roomsMax, TestLog? log = null) =>
        TestServer.StartAsync(options => options with { RoomsMax = roomsMax }, folder.Path, game: new Shed(), log: log);

    /// <summary>Enters a room, calls a reducer, leaves, and lets the room fall asleep.</summary>
    private static async Task PlayAsync(TestServer server, string room, string address, string? reducer = "play")
    {
        await using (var player = await TestClient.JoinAsync(server, address: address, path: "/ws/" + room))
        {
            if (reducer is not null)
            {
                await player.SendCallAsync(1, reducer, new SetMark().ToArray());
                Assert.Equal(RefusalCode.None, (await player.ReceiveAsync(Kind.CallResult)).As<CallResult>().Code);
            }

            await player.SendAsync(Kind.PeerLeave, new PeerLeave { Peer = player.Key.Id });
            await player.ReceiveUntilClosedAsync();
        }

        await SleepAsync(server, room);
    }

    private sealed class Shed : Game
    {
        public override int? RoomKeepMinutes => Options.Room is "kept" or "over" ? 0 : null;

        protected override void Register(WorldBuilder world)
        {
            world.Reducer<SetMark>("play", (_, _) => { });
            world.Reducer<SetMark>("keep", (ctx, _) => ctx.KeepRoom());
        }
    }
}
