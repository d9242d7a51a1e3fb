using Egregore.Cluster;
using Egregore.Server;
using Egregore.Tools.Bench.Nodes;
using Npgsql;

namespace Egregore.Storage.Tests;

[Trait("Suite", "Full")]
public sealed class ClusterFormatTests
{
    [Fact]
    public async Task A_database_of_another_format_is_refused_and_not_changed()
    {
        using var postgres = new Postgres();
        await using var data = NpgsqlDataSource.Create(postgres.Database);
        await RunAsync("CREATE TABLE egregore AS SELECT 0 AS version, '1' AS seed");
        var cluster = new ClusterOptions
        {
            Database = postgres.Database,
            Endpoint = $"127.0.0.1:{Postgres.FreePort()}",
        };
        foreach (var (version, writer) in new[] { (8, "an unreleased version"), (99, "a newer version") })
        {
            await RunAsync($"UPDATE egregore SET version = {version}");
            var refusal = await Assert.ThrowsAsync<EgregoreEnvironmentException>(() =>
                EgregoreCluster.StartAsync(new Homestead(), new ServerOptions(), cluster)
            );
            Assert.StartsWith($"the cluster's database was written by {writer}", refusal.Message);
            Assert.Equal($"({version},1)", await RunAsync("SELECT egregore::text FROM egregore"));
            Assert.Equal(1L, await RunAsync("SELECT count(*) FROM pg_tables WHERE schemaname = 'public'"));
        }

        async Task<object?> RunAsync(string sql)
        {
            await using var command = data.CreateCommand(sql);
            return await command.ExecuteScalarAsync();
        }
    }
}
