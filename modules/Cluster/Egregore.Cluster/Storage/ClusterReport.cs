using Egregore.Server.Nodes;
using Npgsql;

namespace Egregore.Cluster.Storage;

/// <summary>Reads the nodes, the running worlds and their recent moves from the database, for the console.</summary>
internal static class ClusterReport
{
    private const int WorldsMax = 1_000;
    private const int MovesMax = 50;

    // Each node's latest incarnation. The states are Orleans' SiloStatus, in which 6 is dead.
    private const string Nodes = """
        SELECT DISTINCT ON (silo_name) silo_name, status, s.started, alive, coalesce(build, ''), draining IS TRUE
        FROM cluster_silo AS s LEFT JOIN node ON url = silo_name
        WHERE status <> 6 OR alive > now() - interval '1 day' ORDER BY silo_name, generation DESC
        """;

    // The grain directory names a running world as 'type/name'.
    private const string Worlds = """
        SELECT name, node, epoch, taken FROM world
        WHERE name IN (SELECT substr(grain, strpos(grain, '/') + 1) FROM place)
        """;

    private const string Moves = "SELECT world, source, target, at FROM move ORDER BY number DESC LIMIT @MovesMax";

    public static async Task<NodesReport> ReadAsync(
        NpgsqlDataSource data,
        IReadOnlyDictionary<string, int> playersByWorld,
        CancellationToken cancel
    )
    {
        var nodes = await data.QueryAsync<(
            string Url,
            int Status,
            DateTime Since,
            DateTime Seen,
            string Build,
            bool Drains
        )>(Nodes, null, cancel);
        var worlds = await data.QueryAsync<(string Name, string Node, long Epoch, DateTime At)>(Worlds, null, cancel);
        var moves = await data.QueryAsync<(string World, string From, string To, DateTime At)>(
            Moves,
            new { MovesMax },
            cancel
        );
        var busiest =
            from world in worlds
            let players = playersByWorld.GetValueOrDefault(world.Name)
            select new NodeWorld(NameOf(world.Name), world.Node, world.Epoch, Ms(world.At), players);
        return new(
            nodes.ConvertAll(node => new NodeInfo(
                node.Url,
                StateOf(node.Status, node.Drains),
                Ms(node.Since),
                Ms(node.Seen),
                node.Build
            )),
            [
                .. busiest
                    .OrderByDescending(one => one.Players)
                    .ThenBy(one => one.Name, StringComparer.Ordinal)
                    .Take(WorldsMax),
            ],
            moves.ConvertAll(move => new WorldMove(NameOf(move.World), move.From, move.To, Ms(move.At)))
        );
    }

    private static long Ms(DateTime utc) => (long)(utc - DateTime.UnixEpoch).TotalMilliseconds;

    private static string NameOf(string world) => world == HostedWorlds.Main ? "" : world;

    private static string StateOf(int status, bool drains) =>
        (SiloStatus)status switch
        {
            SiloStatus.Active => drains ? "draining" : "up",
            SiloStatus.Dead => "ended",
            SiloStatus.Created or SiloStatus.Joining => "starting",
            _ => "stopping",
        };
}
