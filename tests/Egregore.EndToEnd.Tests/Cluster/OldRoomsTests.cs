using Egregore.Cluster.Storage;
using Egregore.Server;
using Egregore.Server.Nodes;
using Egregore.Server.Rooms;
using Egregore.Tools.Bench.Nodes;
using Microsoft.Extensions.Logging.Abstractions;

namespace Egregore.Cluster.Tests;

/// <summary>Rooms that have been empty for a long time.</summary>
[Trait("Suite", "Full")]
public sealed class OldRoomsTests(Postgres postgres) : IClassFixture<Postgres>
{
    [Fact]
    public async Task An_abandoned_room_is_deleted_from_the_database_with_all_its_data()
    {
        var options = new ClusterOptions { Database = postgres.Database, NodeUrl = "http://node" };
        var (data, _, _) = await ClusterDatabase.OpenAsync(options, seed: null, CancellationToken.None);
        await using (data)
        {
            string[] names = [HostedWorlds.Main, "busy", "m-over", "old", "unplayed", "young", "z-1-n2"];
            foreach (var name in names)
            {
                using var store = new PgJournalStore(data, name, options);
                store.Append(1, [1]);
                store.WriteSnapshotPart(1, 0, [1]);
                store.CompleteSnapshot(1, keepGroupsFrom: 1, keepSnapshotsFrom: 1);
            }

            await RunAsync("UPDATE world SET taken = now() - interval '8 days' WHERE name <> 'young'");
            await RunAsync("UPDATE world SET taken = now() - interval '5 minutes' WHERE name = 'm-over'");
            await RunAsync("UPDATE world SET taken = now() - interval '2 days' WHERE name IN ('unplayed', 'young')");
            await RunAsync("UPDATE world SET retention = 0 WHERE name = 'unplayed'");
            var retention = new RoomRetention(
                new Tally(),
                new ServerOptions { RoomKeepDays = 7 },
                TimeProvider.System,
                NullLogger<RoomRetention>.Instance
            );
            await OldRooms.DeleteAsync(data, ["busy"], retention, CancellationToken.None);
            string[] kept = [HostedWorlds.Main, "busy", "young", "z-1-n2"];
            foreach (var table in (string[])["SELECT name FROM world", "SELECT world FROM journal_group"])
                Assert.Equal(kept, await RunAsync($"{table} ORDER BY 1"));
            Assert.Equal(4, (await RunAsync("SELECT world FROM snapshot_part")).Count);
            using var again = new PgJournalStore(data, "old", options);
            Assert.Empty(again.Snapshots());

            // A node that has lost a room must not delete what the next owner writes.
            using var next = new PgJournalStore(data, "old", options);
            OldRooms.DeleteIfOwned(data, again);
            Assert.Contains("old", await RunAsync("SELECT name FROM world"));
            OldRooms.DeleteIfOwned(data, next);
            Assert.DoesNotContain("old", await RunAsync("SELECT name FROM world"));
        }

        async Task<List<string>> RunAsync(string sql)
        {
            await using var command = data.CreateCommand(sql);
            await using var reader = await command.ExecuteReaderAsync();
            var names = new List<string>();
            while (await reader.ReadAsync())
                names.Add(reader.GetString(0));
            return names;
        }
    }
}
