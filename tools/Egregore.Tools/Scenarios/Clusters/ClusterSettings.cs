namespace Egregore.Scenarios.Clusters;

/// <summary>
/// The settings of <c>simulate cluster</c>. The same settings give the same report. docs/concepts/scale.md gives the
/// sources of the costs.
/// </summary>
public sealed record ClusterSettings
{
    /// <summary>The seed for all random choices.</summary>
    public ulong Seed { get; init; } = 1;

    /// <summary>Machines that run worlds. Default 100.</summary>
    public int Nodes { get; init; } = 100;

    /// <summary>Worlds, each on one node. Default 10,000.</summary>
    public int Worlds { get; init; } = 10_000;

    /// <summary>Players at the busiest hour. Default 1,000,000.</summary>
    public int Players { get; init; } = 1_000_000;

    /// <summary>
    /// The skew of popularity: the world of rank r gets a share proportional to 1/r^skew. Default 0.5.
    /// </summary>
    public double Skew { get; init; } = 0.5;

    /// <summary>The maximum number of players in one world; the rest join other worlds. Default 2,000.</summary>
    public int WorldPlayersMax { get; init; } = 2_000;

    /// <summary>Reducer calls per player and second. Default 0.1.</summary>
    public double Actions { get; init; } = 0.1;

    /// <summary>Minutes that a player stays in a world. Default 20.</summary>
    public double Stay { get; init; } = 20;

    /// <summary>A node's mean time between failures, in days. Default 30.</summary>
    public double FailureDays { get; init; } = 30;

    /// <summary>Databases that share the worlds. Default 1.</summary>
    public int Databases { get; init; } = 1;

    /// <summary>Group commits per second that one database can handle. Default 5,000.</summary>
    public double DatabaseCommits { get; init; } = 5_000;

    /// <summary>Cores per node. Default 4.</summary>
    public int Cores { get; init; } = 4;

    /// <summary>Memory per node, in GB. Default 16.</summary>
    public double Memory { get; init; } = 16;

    /// <summary>A node's outgoing bandwidth, in megabits per second. Default 1,000.</summary>
    public double Network { get; init; } = 1_000;

    /// <summary>The monthly price of a node. Default 60.</summary>
    public double NodePrice { get; init; } = 60;

    /// <summary>The monthly price of a database. Default 300.</summary>
    public double DatabasePrice { get; init; } = 300;

    /// <summary>The price per gigabyte of outgoing traffic. Default 0.01.</summary>
    public double TrafficPrice { get; init; } = 0.01;

    /// <summary>The command line that reproduces this run.</summary>
    public string ToCommandLine() => s_knobs.ToCommandLine(this, Seed);

    /// <summary>Parses numeric options. Returns false with an error message if one is invalid.</summary>
    public static bool TryParse(IReadOnlyList<string> arguments, out ClusterSettings settings, out string error)
    {
        settings = new ClusterSettings();
        error = s_knobs.Parse(arguments, ref settings);
        if (error.Length == 0)
            error = settings.Check();
        return error.Length == 0;
    }

    /// <summary>Returns an error message if a setting is out of range, or else an empty string.</summary>
    public string Check()
    {
        if (Nodes is < 2 or > 10_000)
            return "--nodes must be 2 to 10000";
        if (Worlds is < 1 or > 100_000)
            return "--worlds must be 1 to 100000";
        if (Players is < 1 or > 1_000_000)
            return "--players must be 1 to 1000000";
        double[] positive = [WorldPlayersMax, Stay, FailureDays, Databases, DatabaseCommits, Cores, Memory, Network];
        return
            Array.Exists(positive, value => !(value > 0))
            || !(Skew is >= 0 and <= 2)
            || !(Actions is >= 0 and <= 100)
            || !(Math.Min(NodePrice, Math.Min(DatabasePrice, TrafficPrice)) >= 0)
            ? "a value is out of range"
            : "";
    }

    private static readonly Knobs<ClusterSettings> s_knobs = new(
        "simulate cluster",
        (s, seed) => s with { Seed = seed },
        new("nodes", s => s.Nodes, (s, v) => s with { Nodes = (int)v }),
        new("worlds", s => s.Worlds, (s, v) => s with { Worlds = (int)v }),
        new("players", s => s.Players, (s, v) => s with { Players = (int)v }),
        new("skew", s => s.Skew, (s, v) => s with { Skew = v }),
        new("world-players", s => s.WorldPlayersMax, (s, v) => s with { WorldPlayersMax = (int)v }),
        new("actions", s => s.Actions, (s, v) => s with { Actions = v }),
        new("stay", s => s.Stay, (s, v) => s with { Stay = v }),
        new("failure-days", s => s.FailureDays, (s, v) => s with { FailureDays = v }),
        new("databases", s => s.Databases, (s, v) => s with { Databases = (int)v }),
        new("database-commits", s => s.DatabaseCommits, (s, v) => s with { DatabaseCommits = v }),
        new("cores", s => s.Cores, (s, v) => s with { Cores = (int)v }),
        new("memory", s => s.Memory, (s, v) => s with { Memory = v }),
        new("network", s => s.Network, (s, v) => s with { Network = v }),
        new("node-price", s => s.NodePrice, (s, v) => s with { NodePrice = v }),
        new("database-price", s => s.DatabasePrice, (s, v) => s with { DatabasePrice = v }),
        new("traffic-price", s => s.TrafficPrice, (s, v) => s with { TrafficPrice = v })
    );
}
