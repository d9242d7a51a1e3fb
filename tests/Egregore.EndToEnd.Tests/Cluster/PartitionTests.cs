using System.Diagnostics;
using Dapper;
using Egregore.Client;
using Egregore.Server.Nodes;
using Egregore.Tools.Bench.Nodes;
using Npgsql;
using Xunit.Abstractions;

namespace Egregore.Cluster.Tests;

/// <summary>
/// Players pay each other in rooms, zones and shared tables, while nodes are killed, or cut off from each other and
/// from the database. Exactly the acknowledged payments must have run, and all coins must still exist.
/// </summary>
[Trait("Suite", "Full")]
public sealed class PartitionTests(ITestOutputHelper output) : IDisposable
{
    private const int PlayersCount = 4;
    private const int FrameMs = 20;

    private static readonly string?[] Rooms = [null, "a", "b"];

    private readonly string _folder = Directory.CreateTempSubdirectory("egregore-partitions-").FullName;
    private readonly Postgres _postgres = new();
    private readonly PartitionedCluster _cluster = new();
    private readonly Random _random = new(Soak.Seed);
    private readonly Dictionary<(string, Bank.Holding), Bank.Balance> _books = [];
    private readonly List<Payer> _payers = [];
    private PeerId[] _paying = [];
    private bool _restartsNodes = true;

    private enum Fault
    {
        Kill,
        CutFromNodes,
        CutFromOneNode,
        CutFromDatabase,
        CutFromEverything,
        CutAllFromDatabase,
    }

    [Fact]
    public async Task No_payment_is_lost_or_doubled()
    {
        await StartAsync();
        foreach (var fault in (Fault[])[Fault.CutFromNodes, Fault.CutFromDatabase, Fault.Kill])
            await SufferAsync(fault, await NodeOfMainWorldAsync(), seconds: 12);
        await CheckAsync();
    }

    [Fact]
    public async Task No_payment_is_lost_or_doubled_when_the_database_falls_back_or_turns_read_only()
    {
        await StartAsync();
        await PlayUntilAsync(Task.Run(_postgres.CutOffStandby));
        await WaitForProgressAsync();
        await PlayUntilAsync(Task.Run(_postgres.SwitchToStandby));
        await ResumeAfterAsync("the promotion", Task.Run(_postgres.Promote));
        Assert.All(_cluster.Nodes, node => Assert.Contains("and nothing is lost", node.Log));

        // Sessions that begin now stay read-only, as those of a demoted writer do.
        await using var admin = new NpgsqlConnection($"{_postgres.Database};Pooling=false");
        await admin.OpenAsync();
        await admin.ExecuteAsync("ALTER DATABASE postgres SET default_transaction_read_only = on");
        await admin.ExecuteAsync(
            "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE application_name = 'egregore'"
        );
        await PlayUntilAsync(Task.Delay(5_000));
        await ResumeAfterAsync("read-only", admin.ExecuteAsync("ALTER DATABASE postgres RESET ALL"));
        Assert.Equal(0, _cluster.Restarts);
        await CheckAsync();

        // Only the database has the balances after this.
        foreach (var node in Enumerable.Range(0, PartitionedCluster.NodesCount))
            await SufferAsync(Fault.Kill, node, seconds: 1);
        await CheckAsync();
    }

    /// <summary>The longest faults outlast the 20 s for which calls wait, and the players' grace period.</summary>
    [Fact]
    [Trait("Suite", "Soak")]
    public async Task No_payment_is_lost_or_doubled_under_random_faults()
    {
        var faults = Enum.GetValues<Fault>();
        _random.Shuffle(faults);
        var plan = Array.ConvertAll(faults, fault =>
            (Fault: fault, Node: _random.Next(PartitionedCluster.NodesCount), Seconds: _random.Next(2, 40))
        );
        await StartAsync();
        foreach (var (fault, node, seconds) in plan)
        {
            await SufferAsync(fault, node, seconds);
            await CheckAsync();
        }
    }

    public void Dispose()
    {
        _payers.ForEach(payer => payer.Client.Dispose());
        _cluster.Dispose();
        _postgres.Dispose();
        Directory.Delete(_folder, recursive: true);
    }

    private async Task StartAsync()
    {
        _cluster.Start(_postgres, typeof(Bank).Assembly.Location);
        await PlayUntilAsync(() => _cluster.IsWhole, "the nodes to start");
        for (var player = 0; player < PlayersCount; player++)
        {
            foreach (var room in Rooms)
                await JoinAsync(player, room);
        }

        await WaitForProgressAsync();
    }

    private async Task JoinAsync(int player, string? room)
    {
        var options = new GameClientOptions
        {
            Room = room,
            Direct = false,
            KeyFile = Path.Combine(_folder, $"{player}.key"),
        };
        var address = _cluster.Nodes[player % PartitionedCluster.NodesCount].Address;
        var joining = GameClient.JoinAsync(address, new Bank(), options);
        await PlayUntilAsync(() => joining.IsCompleted, "a join");
        // One player never leaves the central zone, so the other zone may not know where it is.
        var payer = new Payer(await joining, _books, _random) { StaysHome = player == 0 };
        _payers.Add(payer);
        foreach (var isWallet in (bool[])[false, true])
            _books[payer.KeyOf(new(payer.Client.Self, isWallet))] = new Bank.Balance(Bank.StartCoins, 0);
    }

    private async Task<int> NodeOfMainWorldAsync()
    {
        await using var data = NpgsqlDataSource.Create(_postgres.Database);
        await using var query = data.CreateCommand($"SELECT node FROM world WHERE name = '{HostedWorlds.Main}'");
        var url = (string?)await query.ExecuteScalarAsync();
        return _cluster.Nodes.Index().Single(node => node.Item.Url == url).Index;
    }

    private async Task SufferAsync(Fault fault, int node, int seconds)
    {
        output.WriteLine($"{fault}: node {node}, {seconds} s");
        await WaitForProgressAsync();
        _restartsNodes = false;
        Inflict(fault, node);
        var clock = Stopwatch.StartNew();
        await PlayUntilAsync(() => clock.Elapsed.TotalSeconds > seconds, "the fault to end");
        _cluster.Heal();
        _restartsNodes = true;
        clock.Restart();
        await WaitForProgressAsync();
        output.WriteLine($"  all pay again after {clock.Elapsed.TotalSeconds:0.0} s; {_cluster.Restarts} restarts");
    }

    private async Task ResumeAfterAsync(string what, Task end)
    {
        await PlayUntilAsync(end);
        var clock = Stopwatch.StartNew();
        await WaitForProgressAsync();
        output.WriteLine($"all have paid six times {clock.Elapsed.TotalSeconds:0.0} s after {what}");
    }

    private void Inflict(Fault fault, int node)
    {
        if (fault == Fault.Kill)
            _cluster.Nodes[node].Kill();
        var nodes = Enumerable.Range(0, PartitionedCluster.NodesCount).ToArray();
        int[] others = [.. nodes.Where(other => other != node)];
        var (end, otherEnds) = fault switch
        {
            Fault.CutFromNodes => (node, others),
            Fault.CutFromOneNode => (node, others[..1]),
            Fault.CutFromDatabase => (node, [PartitionedCluster.Database]),
            Fault.CutFromEverything => (node, [.. others, PartitionedCluster.Database]),
            Fault.CutAllFromDatabase => (PartitionedCluster.Database, nodes),
            _ => (node, []),
        };
        foreach (var other in otherEnds)
            _cluster.Cut(end, other);
    }

    private Task WaitForProgressAsync()
    {
        _paying = [.. _payers.Select(payer => payer.Client.Self).Distinct()];
        var before = _payers.ConvertAll(payer => payer.Payments);
        return PlayUntilAsync(
            () => _cluster.IsWhole && _payers.Zip(before).All(one => one.First.Payments > one.Second + 5),
            "all nodes to run, and all players to pay"
        );
    }

    private async Task CheckAsync()
    {
        _paying = [];
        await PlayUntilAsync(() => _payers.TrueForAll(payer => payer.IsIdle), "the last payments");
        var audits = Task.WhenAll(_payers.Select(payer => payer.AuditAsync()));
        await PlayUntilAsync(() => audits.IsCompleted, "the audits");
        Dictionary<(string, Bank.Holding), Bank.Balance> found = [];
        foreach (var (payer, statement) in _payers.Zip(await audits))
        {
            found[payer.KeyOf(new(payer.Client.Self, IsWallet: false))] = statement.Purse;
            var wallet = payer.KeyOf(new(payer.Client.Self, IsWallet: true));
            // All worlds must agree on a wallet.
            Assert.Equal(found.GetValueOrDefault(wallet, statement.Wallet), statement.Wallet);
            found[wallet] = statement.Wallet;
        }

        output.WriteLine($"  {_payers.Sum(payer => payer.Payments)} payments; refused: {Refusals()}");
        Assert.Equal(_books.Count * Bank.StartCoins, found.Values.Sum(balance => balance.Coins));
        Assert.All(_books, booked => Assert.Equal(booked.Value, found[booked.Key]));
    }

    private string Refusals() =>
        string.Join(
            "; ",
            from refusal in _payers.SelectMany(payer => payer.Refusals)
            group refusal.Value by refusal.Key into counts
            select $"{counts.Sum()} times '{counts.Key}'"
        );

    private async Task PlayUntilAsync(Task task)
    {
        await PlayUntilAsync(() => task.IsCompleted, "the database");
        await task;
    }

    private async Task PlayUntilAsync(Func<bool> isDone, string what)
    {
        for (var clock = Stopwatch.StartNew(); !isDone(); await Task.Delay(FrameMs))
        {
            if (clock.Elapsed > Patience.Time)
            {
                var logs = string.Join('\n', _cluster.Nodes.Select(node => $"{node.Url}:\n{node.Log}"));
                Assert.Fail($"Waited in vain for {what}. Refused: {Refusals()}\n{logs}");
            }

            _cluster.Supervise(_restartsNodes);
            _payers.ForEach(payer => payer.Step(_paying));
        }
    }
}
