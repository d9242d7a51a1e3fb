using Egregore.Cluster.Failovers;
using Egregore.Cluster.Storage;
using Egregore.Server;
using Egregore.Server.Internal;
using Egregore.World.Journal;
using Microsoft.Extensions.DependencyInjection;

namespace Egregore.Cluster;

/// <summary>
/// Makes the default server a node of a cluster if <see cref="ClusterOptions.Database"/> is set in the configuration
/// section <c>Cluster</c>. Otherwise neither Orleans nor Npgsql is loaded.
/// </summary>
public sealed class ClusterServer : ServerModule, IServerStarter, IDatabaseRestorer
{
    private const string Section = "Cluster";

    /// <inheritdoc/>
    public override IEnumerable<ServeFlag> Flags =>
        [
            new(
                "--cluster",
                "Cluster:Database",
                "Join a cluster: the postgres:// address or the connection string of its database, such as "
                    + "\"Host=db.example;Database=egregore;Username=egregore\""
            ),
            new(
                "--node-url",
                "Cluster:NodeUrl",
                "With --cluster: address at which players reach this node [default: that of --url]"
            ),
            new(
                "--node-endpoint",
                "Cluster:Endpoint",
                "With --cluster: IP:PORT at which other nodes reach this one; do not expose it to the internet "
                    + "[default: the address of --url, and its port plus 10000]"
            ),
        ];

    /// <inheritdoc/>
    public override void ConfigureServices(IServiceCollection services) =>
        services.AddModuleOptions<ClusterOptions>(Section);

    /// <inheritdoc/>
    public Task<EgregoreServer>? StartInstead(
        Game game,
        ServerOptions options,
        ulong? seed,
        CancellationToken cancellationToken
    )
    {
        var cluster = options.ReadSection<ClusterOptions>(Section);
        return cluster.Database.Length == 0
            ? null
            : EgregoreCluster.StartAsync(game, options, cluster, seed, cancellationToken);
    }

    /// <inheritdoc/>
    public Task<IReadOnlyList<string>> RestoreAsync(
        string from,
        string database,
        CancellationToken cancellationToken
    ) => ClusterRestore.RunAsync(from, database, cancellationToken);

    /// <inheritdoc/>
    public override IReadOnlyList<(string Title, SchemaPlan Plan)>? PreviewMigration(
        Game game,
        CommandSettings settings,
        string? database
    )
    {
        database ??= settings.ReadSection<ClusterOptions>(Section).Database;
        return database.Length == 0 ? null : Preview(game, database);
    }

    /// <summary>
    /// What a version of the game would do with each world of a database, and with its shared tables.
    /// </summary>
    internal static IReadOnlyList<(string Title, SchemaPlan Plan)> Preview(Game game, string database) =>
        ClusterDatabase.Read(database, (data, seed) =>
            PreviewJournals(
                game,
                seed,
                new PgSharedStore(new RedoLog(data)),
                SchemaCheck.Journals(data),
                SchemaCheck.IsInUse(data)
            )
        );
}
