using Egregore.Server.Nodes;
using Egregore.World;
using Egregore.World.Journal;
using Npgsql;

namespace Egregore.Cluster.Storage;

/// <summary>
/// Keeps a node from starting with a version of the game that cannot read the stored worlds. A node opens worlds only
/// on demand, so it would seem healthy, and a rolling upgrade would replace all the nodes that can.
/// </summary>
internal sealed class SchemaCheck(WorldDefinition definition, NpgsqlDataSource data)
{
    /// <summary>The journals of all worlds, named as <c>ServerModule.PreviewJournals</c> needs.</summary>
    public static IEnumerable<(string World, IJournalStore Store)> Journals(NpgsqlDataSource data) =>
        from world in data.Query<string>(
            "SELECT world FROM snapshot GROUP BY world ORDER BY world <> @Main, world",
            new { HostedWorlds.Main }
        )
        select (world == HostedWorlds.Main ? "" : world, (IJournalStore)PgJournalStore.OpenToRead(data, world));

    /// <summary>Whether a node is running. In Orleans' <c>SiloStatus</c>, 3 is active.</summary>
    public static bool IsInUse(NpgsqlDataSource data) =>
        data.Query<int>("SELECT 1 FROM cluster_silo WHERE status = 3 AND alive > now() - interval '1 minute'")
            is not [];

    /// <summary>Compares the game with the main world and with the worlds that were opened last.</summary>
    /// <exception cref="SchemaRefusedException">The game cannot read one of them.</exception>
    public async Task RunAsync(CancellationToken cancel)
    {
        const string Samples = """
            SELECT name FROM world WHERE epoch > 0 AND name NOT LIKE 'm-%'
            ORDER BY name = @Main DESC, taken DESC LIMIT 4
            """;
        var isInUse = IsInUse(data);
        foreach (var world in await data.QueryAsync<string>(Samples, new { HostedWorlds.Main }, cancel))
        {
            using var store = PgJournalStore.OpenToRead(data, world);
            if (WorldRecovery.Preview(definition, store, isInUse: isInUse) is { IsRefused: true } plan)
                throw plan.ToException($"the cluster's world {world}");
        }
    }
}
