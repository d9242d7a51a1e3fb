using System.Text;
using Egregore.Games;
using Egregore.Server;

namespace Egregore.Client.Tests;

/// <summary>Slots and files over HTTP, with rooms on SQLite.</summary>
public sealed class SaveTests
{
    private const string Secret = "the-ace-of-spades";

    [Fact]
    public async Task A_player_loads_its_slot_after_a_restart_and_a_friend_loads_its_file()
    {
        await using var server = await GameServer.StartAsync(() => new Cellar());
        var ada = await SaveAsync(server);
        var file = await GameClient.DownloadSaveAsync(server.Address, ada, slot: 1);
        await server.StopAsync();
        await server.StartAgainAsync();

        Assert.Equal("Day 3", Assert.Single(await GameClient.ListSavesAsync(server.Address, ada)).Title);
        await using var own = await server.JoinAsync("Ada", ada with { Room = RoomChoice.FromSlot(1) });
        Assert.Equal(Secret, own.Table<Cellar.Hand, PeerId>().Find(own.Self)?.Card);
        await using var friend = await server.JoinAsync("Bob", new() { Room = RoomChoice.FromFile(file) });
        Assert.NotEqual(own.Room, friend.Room);
        Assert.Equal(40, friend.Table<Cellar.Barrel, int>().Count);
        Assert.Equal("loaded by another", friend.Table<Cellar.Note, int>().Find(2)?.Text);
        Assert.Equal(0, friend.Table<Cellar.Hand, PeerId>().Count);
    }

    [Fact]
    public async Task A_player_cannot_read_or_forge_a_file_or_load_the_slot_of_another()
    {
        await using var server = await GameServer.StartAsync(() => new Cellar());
        await using var other = await GameServer.StartAsync(() => new Cellar());
        var file = await GameClient.DownloadSaveAsync(server.Address, await SaveAsync(server), slot: 1);
        var plain = await server.Worlds.SaveRoomAsync("a");
        Assert.Contains(Secret, Encoding.Latin1.GetString(plain));
        Assert.DoesNotContain(Secret, Encoding.Latin1.GetString(file));

        byte[] changed = [.. file[..^1], (byte)~file[^1]];
        Assert.Contains("was changed", await ErrorAsync(server, new() { Room = RoomChoice.FromFile(changed) }));
        Assert.Contains(
            "was changed",
            await ErrorAsync(server, new() { Room = RoomChoice.FromFile(file.AsMemory(..100)) })
        );
        Assert.Contains("another server", await ErrorAsync(other, new() { Room = RoomChoice.FromFile(file) }));
        Assert.Contains("not sealed", await ErrorAsync(server, new() { Room = RoomChoice.FromFile(plain) }));
        Assert.Contains(
            "not a saved room",
            await ErrorAsync(server, new() { Room = RoomChoice.FromFile(file.AsMemory(..30)) })
        );
        Assert.Contains(
            "at most 100064 bytes",
            await ErrorAsync(server, new() { Room = RoomChoice.FromFile(new byte[100_100]) })
        );
        Assert.Equal("Save slot 1 is empty.", await ErrorAsync(server, new() { Room = RoomChoice.FromSlot(1) }));

        using var http = new HttpClient { BaseAddress = server.Address };
        foreach (var path in (string[])["api/saves", "api/saves/1", "api/saves/rooms/a"])
            Assert.Equal(System.Net.HttpStatusCode.Unauthorized, (await http.GetAsync(path)).StatusCode);
        using var body = new ByteArrayContent(plain);
        Assert.Equal(
            System.Net.HttpStatusCode.Unauthorized,
            (await http.PostAsync("api/saves/rooms", body)).StatusCode
        );
    }

    [Fact]
    public async Task An_operator_moves_a_room_of_any_game_to_another_server()
    {
        await using var server = await GameServer.StartAsync();
        await using var other = await GameServer.StartAsync();
        await using var ada = await server.JoinAsync("Ada", new() { Room = "blue" });
        var file = await server.Worlds.SaveRoomAsync("blue");

        var room = await other.Worlds.LoadRoomAsync(file);
        Assert.Equal(
            await server.Worlds.RowsAsync<CoinRush.Coin>("blue"),
            await other.Worlds.RowsAsync<CoinRush.Coin>(room)
        );
        Assert.Contains(
            "does not allow save files",
            await ErrorAsync(other, new() { Room = RoomChoice.FromFile(file) })
        );
        await Assert.ThrowsAsync<RoomNotFoundException>(() => server.Worlds.SaveRoomAsync("red"));
        file[file.Length / 2] ^= 1;
        await Assert.ThrowsAsync<InvalidDataException>(() => other.Worlds.LoadRoomAsync(file));
    }

    private static async Task<GameClientOptions> SaveAsync(GameServer server)
    {
        var player = new GameClientOptions { KeyFile = server.FileOf("ada.key") };
        await using var ada = await server.JoinAsync("Ada", player with { Room = "a" });
        var calls = Task.WhenAll(
            ada.CallAsync(Cellar.Calls.Hold(Secret)),
            ada.CallAsync(Cellar.Calls.Fill(40, 1_000)),
            ada.CallAsync(Cellar.Calls.Save(1, "Day 3"))
        );
        await GameServer.UntilAsync(() => calls.IsCompleted, [ada]);
        await calls;
        return player;
    }

    private static async Task<string> ErrorAsync(GameServer server, GameClientOptions options) =>
        (await Assert.ThrowsAsync<HttpRequestException>(() => server.JoinAsync("Mallory", options))).Message;
}
