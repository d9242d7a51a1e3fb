using System.Diagnostics.CodeAnalysis;
using System.Net;
using System.Net.Sockets;
using Egregore.Cluster.Failovers;
using Egregore.Cluster.Players;
using Egregore.Cluster.Storage;
using Egregore.Cluster.Worlds;
using Egregore.Server;
using Egregore.Server.Core.Identity;
using Egregore.Server.Core.Shared;
using Egregore.Server.Nodes;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Npgsql;
using Orleans.Configuration;
using Orleans.Dashboard;
using Orleans.Hosting;
using Orleans.Runtime.Hosting;
using Orleans.Serialization;

namespace Egregore.Cluster;

/// <summary>
/// Runs a server as one node of a cluster. The nodes share a database, and each world runs on one of them. When a node
/// fails, the others take its worlds over.
/// </summary>
[Experimental("EGPREVIEW002", Message = "Clusters have run only as three nodes on one machine.")]
public static class EgregoreCluster
{
    private const string Id = "egregore";

    /// <summary>How often a node reads the membership table. Nodes also gossip changes at once.</summary>
    private const int MembershipReadMs = 5_000;

    /// <summary>Starts a node, as <see cref="EgregoreServer.StartAsync"/> starts a single server.</summary>
    /// <param name="game">The game; the same one on all nodes.</param>
    /// <param name="options">The server's settings; the seed is <paramref name="seed"/>.</param>
    /// <param name="cluster">The node's settings.</param>
    /// <param name="seed">The worlds' seed; null for the one in the database.</param>
    /// <param name="cancellationToken">Cancels the start.</param>
    /// <exception cref="EgregoreEnvironmentException">An option, a port or the database is unusable.</exception>
    public static async Task<EgregoreServer> StartAsync(
        Game game,
        ServerOptions options,
        ClusterOptions cluster,
        ulong? seed = null,
        CancellationToken cancellationToken = default
    )
    {
        cluster = cluster.For(options);
        RequireFree(cluster.Listening);
        if (ClusterDatabase.IsOutdated(cluster.Database))
            RequireReadable(game, cluster.Database);
        var (data, storedSeed, key) = await ClusterDatabase.OpenAsync(cluster, seed, cancellationToken);
        var watch = Watch(data, cluster);
        return await EgregoreServer.StartAsync(
            game,
            (options with { Seed = storedSeed }).WithClusterKey(key),
            services => AddNode(services, cluster, watch),
            cancellationToken
        );
    }

    /// <summary>
    /// Checks that the port is free. Orleans would share it with another listener, and then mistake that node for an
    /// earlier incarnation of this one.
    /// </summary>
    private static void RequireFree(IPEndPoint endpoint)
    {
        try
        {
            using var listener = new TcpListener(endpoint);
            listener.Start();
        }
        catch (SocketException e)
        {
            throw new EgregoreEnvironmentException(
                $"cannot listen on {endpoint} for other nodes: {e.Message}; choose " + "another with --node-endpoint",
                e
            );
        }
    }

    /// <summary>
    /// Checks the game before the database is upgraded, so that a refusal leaves it to the old nodes.
    /// </summary>
    private static void RequireReadable(Game game, string database)
    {
        foreach (var (title, plan) in ClusterServer.Preview(game, database))
        {
            if (plan.IsRefused && plan.ToException(title) is var refusal)
                throw new EgregoreEnvironmentException(refusal.Message, refusal);
        }
    }

    private static FailoverWatch Watch(NpgsqlDataSource data, ClusterOptions options)
    {
        try
        {
            return new FailoverWatch(data, options, DeadNode.Exit);
        }
        catch (NpgsqlException e)
        {
            data.Dispose();
            throw new EgregoreEnvironmentException($"the cluster's database: {ClusterDatabase.Reason(e)}", e);
        }
    }

    private static void AddNode(IServiceCollection services, ClusterOptions options, FailoverWatch watch)
    {
        var data = watch.Redo.Data;
        services.AddSingleton(options);
        // Whatever uses the database is created after the watch, and so disposed of before it.
        services.AddSingleton(s => watch.Start(s.GetRequiredService<ILogger<FailoverWatch>>()));
        services.AddSingleton(s => s.GetRequiredService<FailoverWatch>().Redo);
        services.AddSingleton(s => s.GetRequiredService<RedoLog>().Data);
        services.AddSingleton<INodes, ClusterNodes>();
        services.AddSingleton<ISharedStore, PgSharedStore>();
        services.AddSingleton<GroupCommitter>();
        services.AddSingleton<ClusterLogins>();
        services.AddSingleton<IUsedNonces>(s => s.GetRequiredService<ClusterLogins>());
        services.AddSingleton<CrashDetector>();
        services.AddSingleton<ReputationSharer>();
        services.AddSingleton<SchemaCheck>();
        // Orleans would log a stack trace for each call to a failed node.
        services.AddLogging(log => log.AddFilter("Orleans", LogLevel.Critical).AddFilter("Polly", LogLevel.None));
        services.AddSerializer(serializer =>
            serializer.AddAssembly(typeof(IWorldGrain).Assembly).AddAssembly(typeof(DashboardOptions).Assembly)
        );
        // A grain's caller gets the database's errors.
        services.Configure<ExceptionSerializationOptions>(errors =>
            errors.SupportedNamespacePrefixes.UnionWith([nameof(Npgsql), nameof(Egregore)])
        );
        services.AddOrleans(silo => Configure(silo, options, data));
        services.AddSingleton<IFatalErrorHandler, DeadNode>();
        services.AddHostedService<WarmUp>();
        services.AddSingleton<LobbyReports>();
        services.AddSingleton<NodeRoster>();
        services.AddSingleton<WorldMover>();
        services.AddHostedService<NodeUpkeep>();
    }

    private static void Configure(ISiloBuilder silo, ClusterOptions options, NpgsqlDataSource data)
    {
        var endpoint = IPEndPoint.Parse(options.Endpoint);
        // No gateway: every caller is a node itself.
        silo.ConfigureEndpoints(endpoint.Address, endpoint.Port, gatewayPort: 0);
        silo.Configure<EndpointOptions>(endpoints => endpoints.SiloListeningEndpoint = options.Listening);
        silo.Configure<Orleans.Configuration.ClusterOptions>(cluster => cluster.ClusterId = cluster.ServiceId = Id);
        silo.Configure<SiloOptions>(named => named.SiloName = options.NodeUrl);
        silo.Configure<ClusterMembershipOptions>(membership =>
        {
            membership.ProbeTimeout = TimeSpan.FromMilliseconds(options.ProbeMs);
            membership.MaxProbeTimeout = TimeSpan.FromMilliseconds(2 * options.ProbeMs);
            membership.TableRefreshTimeout = TimeSpan.FromMilliseconds(MembershipReadMs);
            // After all nodes were killed at once, new ones wait until the old ones have missed three of these
            // heartbeats.
            membership.IAmAliveTablePublishTimeout = membership.TableRefreshTimeout;
        });
        silo.UseAdoNetClustering(clustering =>
        {
            clustering.Invariant = "Npgsql";
            clustering.DataSource = data;
        });
        // The log stays in the node's console.
        silo.AddDashboard(dashboard => dashboard.HideTrace = true);
        var directory = new WorldDirectory(data);
        silo.Services.AddSingleton(directory);
        silo.AddGrainDirectory(WorldDirectory.Name, (_, _) => directory);
        silo.AddPlacementDirector<WorldPlacementStrategy>(s => new WorldPlacement(
            directory,
            s.GetRequiredService<NodeRoster>()
        ));
    }
}
