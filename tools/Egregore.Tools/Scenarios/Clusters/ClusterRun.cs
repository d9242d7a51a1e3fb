namespace Egregore.Scenarios.Clusters;

/// <summary>
/// Models one day of a cluster, minute by minute: players arrive in the evening and leave at night, some worlds are
/// more popular than others, and nodes fail. It adds up measured costs, and runs none of the engine's code.
/// </summary>
public sealed class ClusterRun
{
    private const int MinutesADay = 1_440;

    /// <summary>The player count at night, as a fraction of the peak.</summary>
    private const double NightShare = 0.25;

    /// <summary>The failover time when nothing is overloaded, in seconds.</summary>
    private const double NoticeSeconds = 4.5;

    private readonly ClusterSettings _settings;
    private readonly ClusterCosts _costs;
    private readonly double[] _shares;
    private readonly int[] _nodeOf;
    private readonly double[] _cpu;
    private readonly double[] _sent;
    private readonly double[] _memory;
    private readonly double[] _commits;
    private readonly double[] _playersOn;
    private SimulationRandom _random;

    private ClusterRun(ClusterSettings settings, ClusterCosts costs)
    {
        _settings = settings;
        _costs = costs;
        _random = new SimulationRandom(settings.Seed);
        _shares = Shares(settings);
        (_cpu, _sent, _memory, _playersOn) = (
            new double[settings.Nodes],
            new double[settings.Nodes],
            new double[settings.Nodes],
            new double[settings.Nodes]
        );
        _commits = new double[settings.Databases];
        _nodeOf = new int[settings.Worlds];
        for (var world = 0; world < _nodeOf.Length; world++)
            Place(world, settings.Players);
    }

    /// <summary>Runs a day.</summary>
    public static ClusterDay Run(ClusterSettings settings, ClusterCosts costs, CancellationToken cancel) =>
        new ClusterRun(settings, costs).Run(cancel);

    private ClusterDay Run(CancellationToken cancel)
    {
        var day = new ClusterDay();
        for (var minute = 0; minute < MinutesADay; minute++)
        {
            cancel.ThrowIfCancellationRequested();
            // Midnight is a minimum.
            var evening = (1 - Math.Cos(2 * Math.PI * minute / MinutesADay)) / 2;
            var players = _settings.Players * (NightShare + ((1 - NightShare) * evening));
            Add(players);
            day.Record(this, players);
            if (_random.Chance(_settings.Nodes / (_settings.FailureDays * MinutesADay)))
                day.RecoverySeconds = Math.Max(day.RecoverySeconds, Fail(_random.Next(_settings.Nodes), players));
        }

        return day;
    }

    internal double Cpu => _cpu.Max() / _settings.Cores;

    internal double Memory => _memory.Max() / (_settings.Memory * 1_024);

    internal double Network => _sent.Max() * 8 / (_settings.Network * 1_000_000);

    internal double Database => _commits.Max() / _settings.DatabaseCommits;

    /// <summary>The load of the busiest world's thread.</summary>
    internal double World { get; private set; }

    internal double BytesSent => _sent.Sum();

    private void Add(double players)
    {
        foreach (var load in (double[][])[_cpu, _sent, _memory, _commits, _playersOn])
            Array.Clear(load);
        World = 0;
        for (var world = 0; world < _nodeOf.Length; world++)
        {
            var here = Math.Min(players * _shares[world], _settings.WorldPlayersMax);
            var actions = here * _settings.Actions;
            var cpu = CpuOf(here);
            var node = _nodeOf[world];
            _cpu[node] += cpu;
            _sent[node] += here * _costs.PlayerBytes;
            _memory[node] += _costs.WorldMb + (here * _costs.PlayerMb);
            _playersOn[node] += here;
            // The reducer calls of one tick share a commit.
            _commits[world % _commits.Length] += _costs.WorldCommits * (1 - Math.Exp(-actions / _costs.WorldCommits));
            World = Math.Max(World, cpu);
        }
    }

    private double CpuOf(double players) =>
        _costs.WorldCpu
        + (players * (_costs.PlayerCpu + (_settings.Actions * _costs.ActionCpu)))
        + (players / (_settings.Stay * 60) * _costs.JoinCpu);

    /// <summary>Fails a node. Its worlds move to other nodes, and all its players rejoin at once.</summary>
    private double Fail(int node, double players)
    {
        var joins = _playersOn[node] * _costs.JoinCpu;
        var free = 0.05 * _settings.Nodes * _settings.Cores;
        for (var other = 0; other < _cpu.Length; other++)
            free += other == node ? 0 : Math.Max(0, (0.95 * _settings.Cores) - _cpu[other]);
        for (var world = 0; world < _nodeOf.Length; world++)
        {
            if (_nodeOf[world] == node)
                Place(world, players, but: node);
        }

        return NoticeSeconds + (joins / free);
    }

    /// <summary>
    /// Places a world on the less busy of two random nodes, which is nearly as good as the least busy one.
    /// </summary>
    private void Place(int world, double players, int but = -1)
    {
        var (one, other) = (Draw(but), Draw(but));
        var node = _cpu[one] <= _cpu[other] ? one : other;
        _nodeOf[world] = node;
        _cpu[node] += CpuOf(Math.Min(players * _shares[world], _settings.WorldPlayersMax));
    }

    private int Draw(int but)
    {
        int node;
        do node = _random.Next(_settings.Nodes);
        while (node == but);
        return node;
    }

    private static double[] Shares(ClusterSettings settings)
    {
        var shares = new double[settings.Worlds];
        for (var rank = 0; rank < shares.Length; rank++)
            shares[rank] = Math.Pow(rank + 1, -settings.Skew);
        var sum = shares.Sum();
        // Players who find a world full go to the next ones.
        var max = settings.WorldPlayersMax / (double)settings.Players;
        var (rest, restSum) = (1.0, sum);
        for (var rank = 0; rank < shares.Length; rank++)
        {
            var share = shares[rank];
            shares[rank] = Math.Min(max, rest * share / restSum);
            rest -= shares[rank];
            restSum -= share;
        }

        return shares;
    }
}
