using System.Collections.Concurrent;
using Egregore.Tools.Bench.Nodes;
using Npgsql;

namespace Egregore.Cluster.Tests;

/// <summary>
/// Nodes whose connections to each other and to the database can be cut. Players always reach them. A node that ends is
/// started again, as by a supervisor.
/// </summary>
internal sealed class PartitionedCluster : IDisposable
{
    public const int NodesCount = 3;

    /// <summary>The database, as one end of a cut. The nodes are the numbers below it.</summary>
    public const int Database = NodesCount;

    private readonly ConcurrentDictionary<(int, int), bool> _cuts = [];
    private readonly List<CuttableProxy> _databaseProxies = [];
    private readonly Member?[] _members = new Member?[NodesCount];

    public IReadOnlyList<Node> Nodes => [.. _members.OfType<Member>().Select(member => member.Node)];

    /// <summary>Whether all nodes have started, and none has ended since.</summary>
    public bool IsWhole =>
        _members.All(member => member is { Start.IsCompletedSuccessfully: true, Node.IsDown: false });

    /// <summary>How often a node was started again.</summary>
    public int Restarts { get; private set; }

    public void Start(Postgres postgres, string game)
    {
        for (var number = 0; number < NodesCount; number++)
            Start(number, postgres, game);
    }

    public void Cut(int one, int other) => _cuts[(one, other)] = _cuts[(other, one)] = true;

    public void Heal() => _cuts.Clear();

    /// <summary>Closes the port of each node that has ended, as its machine would, and restarts it.</summary>
    /// <param name="mayRestart">False leaves them down.</param>
    public void Supervise(bool mayRestart)
    {
        foreach (var member in _members.OfType<Member>().Where(one => one.Start.IsCompleted && one.Node.HasEnded))
        {
            member.Proxy?.Dispose();
            member.Proxy = null;
            if (!mayRestart)
                continue;
            Restarts++;
            member.Launch();
        }
    }

    public void Dispose()
    {
        foreach (var member in _members.OfType<Member>())
        {
            member.Node.Dispose();
            member.Proxy?.Dispose();
        }

        _databaseProxies.ForEach(proxy => proxy.Dispose());
    }

    private void Start(int number, Postgres postgres, string game)
    {
        var database = new NpgsqlConnectionStringBuilder(postgres.Database);
        var databasePort = Postgres.FreePort();
        _databaseProxies.Add(new(databasePort, database.Port, _ => () => _cuts.ContainsKey((number, Database))));
        database.Port = databasePort;

        var listenPort = Postgres.FreePort();
        string[] flags = ["--set", $"Cluster:ListenEndpoint=127.0.0.1:{listenPort}"];
        var node = Node.Create(database.ConnectionString, game, flags);
        var member = new Member(node, () => new CuttableProxy(node.InternalPort, listenPort, IsCutFrom));
        member.Launch();
        _members[number] = member;

        Func<bool> IsCutFrom(int sourcePort)
        {
            var source = Array.FindIndex(_members, other => other?.Node.HasSocketOn(sourcePort) == true);
            return () => _cuts.ContainsKey((source, number));
        }
    }

    private sealed class Member(Node node, Func<CuttableProxy> openProxy)
    {
        public Node Node => node;

        public CuttableProxy? Proxy { get; set; }

        public Task Start { get; private set; } = Task.CompletedTask;

        public void Launch()
        {
            Proxy = openProxy();
            Start = node.StartAsync();
        }
    }
}
