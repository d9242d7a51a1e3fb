using Egregore.Server.Core.Lifecycle;
using Egregore.Server.Rooms;
using Egregore.Server.Tests.Support;
using Egregore.World;
using Microsoft.Extensions.DependencyInjection;

namespace Egregore.Server.Tests;

/// <summary>The schema check at the start covers sleeping rooms.</summary>
public sealed class RoomSchemaTests
{
    [Fact]
    public async Task A_version_that_would_lose_the_rows_of_a_sleeping_room_does_not_start()
    {
        using var folder = new TestFolder();
        await using (var server = await TestServer.StartAsync(folder: folder.Path, game: new MarkGame()))
        {
            await using var ada = await TestClient.JoinAsync(server, path: "/ws/blue");
            await ada.MarkAsync(1, "kept");
        }

        var before = Journals(folder);
        var refusal = await Assert.ThrowsAsync<EgregoreEnvironmentException>(() =>
            TestServer.StartAsync(folder: folder.Path, game: new GameWithoutMarks())
        );
        Assert.Contains(": blue. Nothing was changed", refusal.Message, StringComparison.Ordinal);
        Assert.Contains("marks: the table has 1 row,", refusal.Message, StringComparison.Ordinal);
        Assert.Equal(before, Journals(folder));

        await using (var server = await TestServer.StartAsync(folder: folder.Path, game: new MarkGame()))
        {
            await using var ada = await TestClient.JoinAsync(server, path: "/ws/blue");
            Assert.Equal(["kept"], await ada.MarksAsync());
        }
    }

    [Fact]
    public async Task One_refusal_covers_the_main_world_and_all_rooms_and_gives_its_advice_once()
    {
        using var folder = new TestFolder();
        await using (var server = await TestServer.StartAsync(folder: folder.Path, game: new MarkGame()))
        {
            foreach (var (path, marks) in new[] { ("/ws", 1u), ("/ws/blue", 2u), ("/ws/red", 3u) })
            {
                await using var ada = await TestClient.JoinAsync(server, path: path);
                for (var id = 1u; id <= marks; id++)
                    await ada.MarkAsync(id, "kept");
            }
        }

        var refusal = await Assert.ThrowsAsync<EgregoreEnvironmentException>(() =>
            TestServer.StartAsync(folder: folder.Path, game: new GameWithoutMarks())
        );
        Assert.Matches("its world, nor these rooms .*: blue, red\\. ", refusal.Message);
        Assert.Single(refusal.Message.Split('\n'), line => line.StartsWith("  marks:", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_restart_opens_no_sleeping_room_and_finds_each_one_at_once()
    {
        const int Rooms = 1_500;
        using var folder = new TestFolder();
        for (var start = 0; start < 2; start++)
        {
            await using var server = await TestServer.StartAsync(folder: folder.Path, game: new MarkGame());
            await using var ada = await TestClient.JoinAsync(server, path: "/ws/blue");
            await ada.MarkAsync(1, "kept");
        }

        // The check would log each of these journals as unreadable.
        for (var i = 0; i < Rooms; i++)
        {
            var room = Directory.CreateDirectory($"{folder.Path}/rooms/room-{i}");
            await File.WriteAllTextAsync($"{room}/world.db", "x");
            await File.WriteAllTextAsync($"{room}/room.json", """{ "DueMs": null, "IdleSinceMs": 1 }""");
        }

        using var log = new TestLog();
        await using var restarted = await TestServer.StartAsync(folder: folder.Path, game: new MarkGame(), log: log);

        var rooms = restarted.Server.Services.GetRequiredService<GameRooms>();
        for (var i = 0; i < Rooms; i++)
            Assert.Equal(RoomRefusal.None, rooms.Find($"room-{i}", "", creates: false));
        Assert.Empty(log.Lines);
    }

    private static string[] Journals(TestFolder folder) =>
        [
            .. Directory
                .EnumerateFiles(folder.Path, "world.db*", SearchOption.AllDirectories)
                .Order(StringComparer.Ordinal)
                .Select(path => $"{path} {Convert.ToHexString(File.ReadAllBytes(path))}"),
        ];

    private sealed class GameWithoutMarks : Game
    {
        protected override void Register(WorldBuilder world) { }
    }
}
