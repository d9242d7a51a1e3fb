using System.Text;
using System.Text.RegularExpressions;
using Egregore.Markets;
using Egregore.Server.Internal;
using Egregore.Server.Sqlite;
using Egregore.Server.Tests.Support;
using Egregore.Tests;

namespace Egregore.Server.Tests;

public sealed class WorldBackupTests
{
    [Fact]
    public async Task A_backup_of_a_running_server_restores_the_world_and_its_rooms_to_any_time()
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
            Assert.Empty(WorldBackup.Copy(data, copy));
            await world.MarkAsync(3, "too late");
        }

        Assert.Equal("early, late; early too, late too", await RestoreAsync("all", null));
        Assert.Equal("early; early too", await RestoreAsync("some", between));
        var error = Assert.Throws<EgregoreEnvironmentException>(() => WorldBackup.Copy(copy, data));
        Assert.Contains("already exists", error.Message, StringComparison.Ordinal);

        Forget(Path.Combine(copy, "rooms", "blue", "world.db"));
        Assert.StartsWith(
            "Room blue keeps its latest state",
            Assert.Single(WorldBackup.Copy(copy, data + "1", between)),
            StringComparison.Ordinal
        );
        var zone = Path.Combine(copy, "rooms", "z-1-0");
        Directory.Move(Path.Combine(copy, "rooms", "blue"), zone);
        Assert.Throws<EgregoreEnvironmentException>(() => WorldBackup.Copy(copy, data + "2", between));
        Directory.Delete(zone, recursive: true);
        Forget(Path.Combine(copy, "world.db"));
        error = Assert.Throws<EgregoreEnvironmentException>(() => WorldBackup.Copy(copy, data + "2", between));
        Assert.Contains("use an earlier backup", error.Message, StringComparison.Ordinal);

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
    public async Task A_room_that_cannot_be_rolled_back_does_not_keep_the_coins_that_a_wallet_gets_back()
    {
        using var folder = new TestFolder();
        var (data, copy) = (Path.Combine(folder.Path, "data"), Path.Combine(folder.Path, "copy"));
        DateTimeOffset between;
        await using (var server = await TestServer.StartAsync(folder: data, game: new Market()))
        {
            await using var ada = await TestClient.JoinAsync(server, path: "/ws/early");
            await using var eve = await TestClient.JoinAsync(server, path: "/ws/late");
            await server.Worlds.CallAsync(Market.Calls.Move(ada.Key.Id, 30, 0), "early");
            await server.Worlds.CallAsync(Market.Calls.Audit(), "late");
            server.Time.Advance(TimeSpan.FromSeconds(10));
            between = server.Time.GetUtcNow();
            server.Time.Advance(TimeSpan.FromSeconds(10));
            await server.Worlds.CallAsync(Market.Calls.Move(eve.Key.Id, 100, 0), "late");
            await using var visitor = await TestClient.JoinAsync(server, key: eve.Key, path: "/ws/early");
        }
        foreach (var room in Directory.GetDirectories(Path.Combine(data, "rooms")))
            Forget(Path.Combine(room, "world.db"), new Market());

        var refusal = Assert.Throws<EgregoreEnvironmentException>(() => WorldBackup.Copy(data, copy, between));
        Assert.Contains("since: late. Use an earlier backup, or pass --drop-rooms", refusal.Message);
        Assert.Equal(
            ["Room early keeps its latest state", "Room late is left out"],
            WorldBackup.Copy(data, copy, between, dropsRooms: true).Select(line => line.Split(':')[0]).Order()
        );
        await using var restored = await TestServer.StartAsync(folder: copy, game: new Market());
        Assert.Equal(new(170, 0, 30, 0), await restored.Worlds.CallAsync(Market.Calls.Audit(), "early"));
        await using var bob = await TestClient.JoinAsync(restored, path: "/ws/late");
        Assert.Equal(0, (await restored.Worlds.CallAsync(Market.Calls.Audit(), "late")).PotCoins);
    }

    [Fact]
    public async Task The_zones_of_a_running_world_are_copied_as_they_were_at_one_instant()
    {
        using var folder = new TestFolder();
        using SqliteJournalStore main = Open("data"),
            zone = Open("data/rooms/z-1-0");
        GameRun from = new(new MarkGame(), main),
            to = new(new MarkGame(), zone);
        var copying = Task.Run(() =>
        {
            for (var i = 0; i < 20; i++)
                Assert.Empty(WorldBackup.Copy(Path.Combine(folder.Path, "data"), Path.Combine(folder.Path, $"{i}")));
        });
        // One player after the other leaves the main world, and arrives in the zone.
        while (!copying.IsCompleted)
        {
            from.Join(new PeerId(1, 1));
            to.Join(new PeerId(1, 1));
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

    [Fact]
    public void A_zone_whose_time_lags_is_cut_at_the_same_instant_as_the_others()
    {
        using var folder = new TestFolder();
        var time = new ManualTime();
        using SqliteJournalStore main = Open("data"),
            zone = Open("data/rooms/z-1-0");
        GameRun from = new(new MarkGame(), main),
            to = new(new MarkGame(), zone);
        from.Transactor.Tick(time.GetUtcNow().ToUnixTimeMilliseconds() + 1_000);
        var until = time.GetUtcNow();

        // A player leaves the main world after that instant, and arrives in a zone whose time is still before it.
        time.Advance(TimeSpan.FromSeconds(1));
        from.Join(new PeerId(1, 1));
        to.Join(new PeerId(1, 1));
        WorldBackup.Copy(Path.Combine(folder.Path, "data"), Path.Combine(folder.Path, "cut"), until);

        using SqliteJournalStore left = Open("cut"),
            arrived = Open("cut/rooms/z-1-0");
        Assert.Equal(left.ReadGroups(1).Count(), arrived.ReadGroups(1).Count());
        Assert.True(arrived.ReadGroups(1).Count() < zone.ReadGroups(1).Count());

        SqliteJournalStore Open(string world) =>
            new(Path.Combine(folder.Path, world, "world.db"), new() { Time = time });
    }

    [Fact]
    public async Task Damaged_journals_are_named_and_do_not_keep_the_others_from_being_copied()
    {
        using var folder = new TestFolder();
        var data = Path.Combine(folder.Path, "data");
        string[] rooms = ["changed", "deleted", "emptied", "intact", "shortened", "unreadable"];
        await using (var server = await TestServer.StartAsync(folder: data, game: new MarkGame()))
        {
            foreach (var room in rooms)
            {
                await using var ada = await TestClient.JoinAsync(server, path: $"/ws/{room}");
                if (room == "shortened")
                    SqliteBackup.Copy(JournalOf(data, room), data + ".db");
                await ada.MarkAsync(1, "a needle");
            }
        }

        var bytes = File.ReadAllBytes(JournalOf(data, "changed"));
        foreach (Match needle in Regex.Matches(Encoding.Latin1.GetString(bytes), "a needle"))
            bytes[needle.Index] ^= 1;
        File.WriteAllBytes(JournalOf(data, "changed"), bytes);
        File.WriteAllBytes(JournalOf(data, "emptied"), []);
        File.Delete(JournalOf(data, "deleted"));
        File.Copy(data + ".db", JournalOf(data, "shortened"), overwrite: true);
        File.WriteAllText(JournalOf(data, "unreadable"), new string('x', 10_000));

        // The backup, and then its restore.
        foreach (var (from, to) in new[] { (data, data + "1"), (data + "1", data + "2") })
        {
            Assert.Equal(
                rooms.Where(room => room != "intact").Select(room => JournalOf(from, room)),
                WorldBackup.Copy(from, to).Select(line => line.Split(" is damaged, and so")[0]).Order()
            );
        }

        await using var restored = await TestServer.StartAsync(folder: data + "2", game: new MarkGame());
        await using var bob = await TestClient.JoinAsync(restored, path: "/ws/intact");
        Assert.Equal(["a needle"], await bob.MarksAsync());

        static string JournalOf(string data, string room) => Path.Combine(data, "rooms", room, "world.db");
    }

    /// <summary>Simulates many changes: writes two more snapshots, so that the older ones are deleted.</summary>
    private static void Forget(string journal, Game? game = null)
    {
        using var store = new SqliteJournalStore(journal);
        var run = new GameRun(game ?? new MarkGame(), store);
        for (var i = 1ul; i <= 2; i++)
        {
            run.Join(new PeerId(1, i));
            run.TakeSnapshot();
        }
    }
}
