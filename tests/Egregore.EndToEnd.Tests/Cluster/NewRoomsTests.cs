using System.Net;
using System.Net.Http.Json;
using Egregore.Server;
using Egregore.Tools.Bench.Nodes;

namespace Egregore.Cluster.Tests;

[Trait("Suite", "Full")]
public sealed class NewRoomsTests(Postgres postgres) : IClassFixture<Postgres>
{
    [Fact]
    public async Task One_address_creates_at_most_half_of_the_rooms_and_locks_nobody_out()
    {
        var folder = Directory.CreateTempSubdirectory("egregore-node-");
        var options = new ServerOptions
        {
            Url = $"http://127.0.0.1:{Postgres.FreePort()}",
            DataFolder = folder.FullName,
            RoomsMax = 12,
            Log = false,
        };
        var cluster = new ClusterOptions
        {
            Database = postgres.Database,
            Endpoint = $"127.0.0.1:{Postgres.FreePort()}",
        };
        await using (await EgregoreCluster.StartAsync(new Tally(), options, cluster))
        {
            using HttpClient flood = From("203.0.113.1"),
                other = From("203.0.113.2");
            for (var i = 0; i < 20; i++)
                Assert.Equal(i < 6, await FindsAsync(flood, $"room-{i}"));
            using var refused = await flood.PostAsJsonAsync("api/rooms", new { Private = true });
            Assert.Equal(HttpStatusCode.ServiceUnavailable, refused.StatusCode);

            Assert.True(await FindsAsync(other, "room-19"));
            Assert.True(await FindsAsync(flood, "room-19"));
        }

        folder.Delete(recursive: true);

        HttpClient From(string address) =>
            new() { BaseAddress = new Uri(options.Url), DefaultRequestHeaders = { { "X-Forwarded-For", address } } };
    }

    private static async Task<bool> FindsAsync(HttpClient http, string room)
    {
        using var answer = await http.GetAsync(new Uri($"where/{room}", UriKind.Relative));
        return answer.IsSuccessStatusCode;
    }
}
