using Egregore.Server.Tests.Support;
using Egregore.Storage.Sqlite;

namespace Egregore.Server.Tests;

public sealed class WorldBackupTests
{
    [Fact]
    public async Task A_copy_made_beside_a_running_server_brings_back_the_world_and_its_rooms_at_any_time()
    {
        using var folder = new TestFolder();
        var data = Path.Combine(folder.Path, "data");
        var copy = Path.Combine(folder.Path, "copy");
        DateTimeOffset between;
        await using (var server = await TestServer.StartAsync(folder: data, game: new MarkGame()))
        {
            await using var world = await TestClient.JoinAsync(server);
            await using var room = await TestClient.JoinAsync(server, path: "/ws/blue");
            await world.MarkAsync(1, "early");
            await room.MarkAsync(1, "early too");
            server.Time.Advance(TimeSpan.FromSeconds(10));
            between = server.Time.GetUtcNow();
            server.Time.Advance(TimeSpan.FromSeconds(10));
            await world.MarkAsync(2, "late");
            await room.MarkAsync(2, "late too");
            WorldBackup.Copy(data, copy);
            await world.MarkAsync(3, "too late");
        }

        Assert.Equal("early, late; early too, late too", await RestoreAsync("all", null));
        Assert.Equal("early; early too", await RestoreAsync("some", between));
        var error = Assert.Throws<EgregoreEnvironmentException>(() => WorldBackup.Copy(copy, data));
        Assert.Contains("is there already", error.Message, StringComparison.Ordinal);

        Forget(Path.Combine(copy, "rooms", "blue", "world.db"));
        Assert.Equal(["blue"], WorldBackup.Copy(copy, data + "1", between));
        var zone = Path.Combine(copy, "rooms", "z-1-0");
        Directory.Move(Path.Combine(copy, "rooms", "blue"), zone);
        Assert.Throws<EgregoreEnvironmentException>(() => WorldBackup.Copy(copy, data + "2", between));
        Directory.Delete(zone, recursive: true);
        Forget(Path.Combine(copy, "world.db"));
        error = Assert.Throws<EgregoreEnvironmentException>(() => WorldBackup.Copy(copy, data + "2", between));
        Assert.Contains("take an earlier copy", error.Message, StringComparison.Ordinal);

        async Task<string> RestoreAsync(string name, DateTimeOffset? until)
        {
            var restored = Path.Combine(folder.Path, name);
            WorldBackup.Copy(copy, restored, until);
            await using var server = await TestServer.StartAsync(folder: restored, game: new MarkGame());
            await using var world = await TestClient.JoinAsync(server);
            await using var room = await TestClient.JoinAsync(server, path: "/ws/blue");
            return $"{string.Join(", ", await world.MarksAsync())}; {string.Join(", ", await room.MarksAsync())}";
        }
    }

    [Fact]
    public async Task The_zones_of_a_running_world_are_copied_as_they_were_at_one_instant()
    {
        using var folder = new TestFolder();
        using SqliteJournalStore main = Open("data"),
            zone = Open("data/rooms/z-1-0");
        main.CompleteSnapshot(1, 1, 1);
        zone.CompleteSnapshot(1, 1, 1);
        var copying = Task.Run(() =>
        {
            for (var i = 0; i < 20; i++)
                WorldBackup.Copy(Path.Combine(folder.Path, "data"), Path.Combine(folder.Path, $"{i}"));
        });
        // One player after the other leaves the main world, and arrives in the zone.
        for (ulong group = 1; !copying.IsCompleted; group++)
        {
            main.Append(group, [1]);
            zone.Append(group, [1]);
            Thread.Sleep(1);
        }

        await copying;
        for (var i = 0; i < 20; i++)
        {
            using SqliteJournalStore left = Open($"{i}"),
                arrived = Open($"{i}/rooms/z-1-0");
            Assert.InRange(left.ReadGroups(1).Count() - arrived.ReadGroups(1).Count(), 0, 1);
        }

        SqliteJournalStore Open(string world) => new(Path.Combine(folder.Path, world, "world.db"));
    }

    /// <summary>As after many changes, when the older snapshots are gone.</summary>
    private static void Forget(string journal)
    {
        using var store = new SqliteJournalStore(journal);
        store.CompleteSnapshot(snapshot: 1_000, keepGroupsFrom: 0, keepSnapshotsFrom: 1_000);
    }
}
