using Egregore.Server.Nodes;
using Npgsql;

namespace Egregore.Cluster.Storage;

/// <summary>Nodes, worlds and moves, as the database has them.</summary>
internal static class ClusterReport
{
    private const int WorldsMax = 1_000;
    private const int MovesMax = 50;

    // A node's last life. States as Orleans numbers them (SiloStatus): 3 is active, 6 is dead.
    private const string Nodes =
        "SELECT DISTINCT ON (silo_name) silo_name, status, started, alive FROM cluster_silo "
        + "WHERE status <> 6 OR alive > now() - interval '1 day' ORDER BY silo_name, generation DESC";

    // Where a world runs is in the grain directory, by 'type/name'.
    private const string Worlds =
        "SELECT name, node, epoch, taken FROM world "
        + "WHERE name IN (SELECT substr(grain, strpos(grain, '/') + 1) FROM place)";

    /// <summary>Reads it.</summary>
    /// <param name="data">The database.</param>
    /// <param name="players">Players of the worlds in which somebody is.</param>
    /// <param name="cancel">Gives up.</param>
    public static async Task<NodesReport> ReadAsync(
        NpgsqlDataSource data,
        IReadOnlyDictionary<string, int> players,
        CancellationToken cancel
    )
    {
        var nodes = await ReadAsync(Nodes, row => new NodeInfo(
            Text(row, 0),
            StateOf(row.GetInt32(1)),
            Ms(row, 2),
            Ms(row, 3)
        ));
        var worlds = await ReadAsync(Worlds, row => new NodeWorld(
            NameOf(row),
            Text(row, 1),
            row.GetInt64(2),
            Ms(row, 3),
            players.GetValueOrDefault(Text(row, 0))
        ));
        var moves = await ReadAsync(
            $"SELECT world, source, target, at FROM move ORDER BY number DESC LIMIT {MovesMax}",
            row => new WorldMove(NameOf(row), Text(row, 1), Text(row, 2), Ms(row, 3))
        );
        return new NodesReport(
            nodes,
            [
                .. worlds
                    .OrderByDescending(world => world.Players)
                    .ThenBy(world => world.Name, StringComparer.Ordinal)
                    .Take(WorldsMax),
            ],
            moves
        );

        async Task<List<T>> ReadAsync<T>(string sql, Func<NpgsqlDataReader, T> read)
        {
            await using var command = data.CreateCommand(sql);
            await using var reader = await command.ExecuteReaderAsync(cancel);
            var rows = new List<T>();
            while (await reader.ReadAsync(cancel))
                rows.Add(read(reader));
            return rows;
        }
    }

    private static string Text(NpgsqlDataReader row, int column) => row.GetString(column);

    private static long Ms(NpgsqlDataReader row, int column) =>
        row.GetFieldValue<DateTimeOffset>(column).ToUnixTimeMilliseconds();

    private static string NameOf(NpgsqlDataReader row) =>
        Text(row, 0) is var name && name == HostedWorlds.Main ? "" : name;

    private static string StateOf(int status) =>
        (SiloStatus)status switch
        {
            SiloStatus.Active => "up",
            SiloStatus.Dead => "ended",
            SiloStatus.Created or SiloStatus.Joining => "starting",
            _ => "stopping",
        };
}
