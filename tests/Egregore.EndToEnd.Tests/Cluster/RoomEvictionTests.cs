using Egregore.Cluster.Storage;
using Egregore.Tools.Bench.Nodes;

namespace Egregore.Cluster.Tests;

[Trait("Suite", "Full")]
public sealed class RoomEvictionTests(Postgres postgres) : IClassFixture<Postgres>
{
    [Fact]
    public async Task Idle_rooms_are_evicted_as_on_a_single_server()
    {
        var options = new ClusterOptions { Database = postgres.Database, NodeUrl = "http://node" };
        var (data, _, _) = await ClusterDatabase.OpenAsync(options, seed: null, CancellationToken.None);
        await using (data)
        {
            string[] names = ["kept", "timed", "own", "h1", "h2", "h3", "h4", "h5", "h6"];
            foreach (var (age, name) in names.Index())
            {
                Assert.True(await CreateAsync(name, name == "own" ? "(server)" : name));
                using var store = new PgJournalStore(data, name, options);
                store.Append(1, [1]);
                await RunAsync($"UPDATE world SET taken = now() - interval '{20 - age} hours' WHERE name = '{name}'");
            }

            await RunAsync("UPDATE world SET retention = 2 WHERE name = 'kept'");
            await RunAsync("UPDATE world SET alarm = 1 WHERE name = 'timed'");

            for (var i = 1; i <= 5; i++)
                Assert.Equal(i <= 4, await CreateAsync($"p-{i}", "attacker"));
            await RunAsync("UPDATE world SET taken = taken - interval '1 hour' WHERE maker = 'attacker'");
            Assert.True(await CreateAsync("p-5", "attacker"));
            Assert.True(await CreateAsync("h7", "h7"));
            Assert.Equal("h5 h6 h7 kept own p-3 p-4 p-5 timed", await ListAsync("name", "world"));
            Assert.Equal("h5 h6 kept own timed", await ListAsync("world", "journal_group"));

            // An abandoned room is evicted first, but not for an address at its limit.
            await RunAsync("UPDATE world SET taken = now() - interval '8 days' WHERE name = 'h6'");
            Assert.True(await CreateAsync("p-6", "attacker", perAddressMax: 3));
            Assert.True(await CreateAsync("h8", "h8"));
            Assert.Equal("h5 h7 h8 kept own p-4 p-5 p-6 timed", await ListAsync("name", "world"));
            Assert.Equal(9, await new NewRooms(data, TimeProvider.System).CountAsync(CancellationToken.None));

            // The first address to request a name does not own that room.
            Assert.False(await CreateAsync("p-7", "h5", perAddressMax: 1));
            await RunAsync("UPDATE world SET taken = now() - interval '8 days' WHERE name = 'h5'");
            Assert.True(await CreateAsync("p-7", "h5", perAddressMax: 1));

            // A /56 gets one and a half times the quota, and its /48 twice.
            List<bool> created = [];
            foreach (var network in new[] { "0101", "0102", "0103", "0104", "0201", "0301" })
            {
                created.Add(
                    await new NewRooms(data, TimeProvider.System).TryCreateAsync(
                        $"n{network}",
                        $"2001:0db8:0001:{network}::",
                        roomsMax: 100,
                        perAddressMax: 2
                    )
                );
            }

            Assert.Equal([true, true, true, false, true, false], created);
        }

        // A new instance each time, since it remembers refusals for a second.
        Task<bool> CreateAsync(string room, string address, int perAddressMax = 250) =>
            new NewRooms(data, TimeProvider.System).TryCreateAsync(room, address, roomsMax: 9, perAddressMax);

        Task<object?> ListAsync(string column, string table) =>
            RunAsync($"SELECT string_agg({column}, ' ' ORDER BY {column}) FROM {table}");

        async Task<object?> RunAsync(string sql)
        {
            await using var command = data.CreateCommand(sql);
            return await command.ExecuteScalarAsync();
        }
    }
}
