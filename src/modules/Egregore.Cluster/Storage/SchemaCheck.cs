using Egregore.Server.Hosting;
using Egregore.Server.Nodes;
using Egregore.World;
using Egregore.World.Journal;
using Npgsql;

namespace Egregore.Cluster.Storage;

/// <summary>
/// A node opens worlds only when they are asked for. With a version of the game that cannot read them it would seem
/// healthy, and a rolling upgrade would go on until no node is left that can.
/// </summary>
internal sealed class SchemaCheck(WorldDefinition definition, NpgsqlDataSource data, ClusterOptions options)
{
    private const string Samples = """
        SELECT array(
          SELECT name FROM world WHERE epoch > 0 AND name NOT LIKE 'm-%' ORDER BY name = $1 DESC, taken DESC LIMIT 4)
        """;

    /// <summary>What a game would do to each journal, beginning with the shared tables. Nodes may be running.</summary>
    public static List<(string Title, SchemaPlan Plan)> PreviewAll(
        Game game,
        ulong seed,
        NpgsqlDataSource data,
        ClusterOptions options
    )
    {
        using var command = data.CreateCommand(
            "SELECT array(SELECT world FROM snapshot GROUP BY world ORDER BY world <> $1, world <> $2, world)",
            PgSharedJournal.Name,
            HostedWorlds.Main
        );
        var (own, shared) = OfflineMigration.DefinitionsOf(game, seed);
        return
        [
            .. ((string[])command.ExecuteScalar()!).Select(world =>
            {
                using var store = PgJournalStore.OpenToRead(data, world, options);
                var name =
                    world == PgSharedJournal.Name ? null
                    : world == HostedWorlds.Main ? ""
                    : world;
                return (OfflineMigration.TitleOf(name), SchemaPlan.Preview(name is null ? shared : own, store));
            }),
        ];
    }

    /// <summary>Compares the game with the main world and with the worlds that were opened last.</summary>
    /// <exception cref="SchemaRefusedException">It cannot take one of them over.</exception>
    public async Task RunAsync(CancellationToken cancel)
    {
        await using var command = data.CreateCommand(Samples, HostedWorlds.Main);
        foreach (var world in (string[])(await command.ExecuteScalarAsync(cancel))!)
        {
            using var store = PgJournalStore.OpenToRead(data, world, options);
            if (SchemaPlan.Preview(definition, store) is { IsRefused: true } plan)
                throw plan.ToException($"the cluster's world {world}");
        }
    }
}
